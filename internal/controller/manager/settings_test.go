package manager

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/record"
	"k8s.io/klog/v2"
	"k8s.io/klog/v2/textlogger"

	"millrace/internal/controller/config"
	"millrace/internal/controller/metrics"
	"millrace/internal/controller/settings"
	"millrace/test/util/require"
)

func TestOnlyAConfigMapThatAffectsNoRunMayBeForbidden(t *testing.T) {
	for _, forbidden := range settings.Names() {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasSuffix(r.URL.Path, "/"+forbidden) {
				w.WriteHeader(http.StatusForbidden)
			} else {
				w.WriteHeader(http.StatusNotFound)
			}
		}))
		t.Cleanup(server.Close)
		_, err := GetConfigMaps(t.Context(), "tekton-pipelines", typedcorev1.NewForConfigOrDie(&rest.Config{Host: server.URL}))
		if (err == nil) != (forbidden == "config-artifact-storage") {
			t.Errorf("%s is forbidden: got the error %v", forbidden, err)
		}
	}
}

// A setting that is invalid at startup also fails /readyz. Once the setting is corrected, its error metric disappears and the new value is logged.
func TestInvalidSettingIsReportedInLogsMetricsAndEvents(t *testing.T) {
	var log strings.Builder
	ctx := klog.NewContext(t.Context(), textlogger.NewLogger(textlogger.NewConfig(textlogger.Output(&log))))
	registry, events := metrics.New(), record.NewFakeRecorder(10)
	found := map[string]*corev1.ConfigMap{"config-defaults": {
		ObjectMeta: metav1.ObjectMeta{UID: "u1"}, Data: map[string]string{"default-timeout-minutes": "1h", "default-timeout-minuets": "5"},
	}}
	s := newSettings(ctx, "tekton-pipelines", found, registry.Settings(), events)

	const gauge = `settings_invalid{configmap="config-defaults",key="default-timeout-minutes"} 1`
	require.Contains(t, log.String(), `key="default-timeout-minutes" value="1h"`, "number of minutes", "no runs are reconciled",
		`key="default-timeout-minuets"`)
	require.Contains(t, <-events.Events, "Warning InvalidSetting", `default-timeout-minutes: "1h"`, "number of minutes")
	require.Contains(t, scraped(registry), gauge)
	if err := invalidSettingError(s); err == nil {
		t.Error("/readyz ignores the invalid setting")
	} else {
		require.Contains(t, err.Error(), "config-defaults", "default-timeout-minutes", `"1h"`)
	}

	s.Take("config-defaults", "u1", map[string]string{"default-timeout-minutes": "7"})
	require.Contains(t, log.String(), `key="default-timeout-minutes" from="60" to="7"`, "for new runs")
	if err := invalidSettingError(s); err != nil || strings.Contains(scraped(registry), gauge) || !awaitValidSettings(t.Context(), s) {
		t.Errorf("after the correction: %v\n%s", err, scraped(registry))
	}

	s.Take("config-defaults", "u1", map[string]string{"default-timeout-minutes": "seven"})
	require.Contains(t, <-events.Events, `default-timeout-minutes: "seven"`, `the value in effect is "7"`)
	if err := invalidSettingError(s); err != nil {
		t.Errorf("not ready despite an earlier valid value: %v", err)
	}
}

func scraped(r *metrics.Registry) string {
	w := httptest.NewRecorder()
	r.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	return w.Body.String()
}

func TestAdmissionOptionsAreReadFromFeatureFlagsAndConfigDefaults(t *testing.T) {
	s := settings.New(settings.Trace{})
	s.Take(settings.FeatureFlags, "1", map[string]string{"enable-param-enum": "true", "enable-cel-in-whenexpression": "true"})
	s.Take(settings.ConfigDefaults, "2", map[string]string{
		"default-timeout-minutes": "7", "default-service-account": "builder", "default-managed-by-label-value": "us", "default-resolver-type": "git",
		"default-max-matrix-combinations-count": "12", "default-forbidden-env": "A,B", "default-pod-template": "nodeSelector: {disk: ssd}",
	})
	o := AdmissionOptions(config.Config{Resolvers: []string{"custom"}}, s.Now())
	d := o.Defaults
	if !o.ParamEnum || !o.CEL || o.MaxMatrix != 12 || len(o.ForbiddenEnv) != 2 || !o.Resolver("git") || !o.Resolver("custom") || o.Resolver("unknown") ||
		d.RunTimeout() != 7*time.Minute || d.ServiceAccount != "builder" || d.Manager() != "us" ||
		d.Resolver != "git" || d.PodTemplate.NodeSelector["disk"] != "ssd" {
		t.Errorf("AdmissionOptions = %+v, want every value of the two ConfigMaps", o)
	}
}
