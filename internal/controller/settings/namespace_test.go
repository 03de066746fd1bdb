package settings_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/controller/settings"
	"millrace/test/util/require"
)

type data = map[string]string

// clusterWith returns the values of a cluster that has per-namespace-configuration on, unless flags turns it off.
func clusterWith(flags, defaults data) *settings.Values {
	all := data{"per-namespace-configuration": "true"}
	maps.Copy(all, flags)
	s := settings.New(settings.Trace{})
	s.Take(settings.FeatureFlags, "1", all)
	s.Take(settings.ConfigDefaults, "2", defaults)
	return s.Now()
}

func teamConfigMaps(flags, defaults data) []corev1.ConfigMap {
	return []corev1.ConfigMap{
		{Namespace: "team", Name: settings.NamespaceConfigDefaults, Labels: settings.NamespaceLabels(), Data: defaults},
		{Namespace: "team", Name: settings.NamespaceFeatureFlags, Labels: settings.NamespaceLabels(), Data: flags},
	}
}

func forNewRun(t *testing.T, n *settings.Namespace, kind string, account data) (data, []string) {
	t.Helper()
	annotations, warnings, err := n.ForNewRun(func(types.NamespacedName) (corev1.ServiceAccount, bool, error) {
		return corev1.ServiceAccount{Annotations: account}, true, nil
	}, "team", kind)
	require.NoError(t, err)
	return annotations, warnings
}

func TestNamespaceReplacesWholeValuesAndLeavesTheClustersAlone(t *testing.T) {
	cluster := clusterWith(data{"keep-pod-on-cancel": "true", "set-security-context": "true"}, data{
		"default-pod-template": "{schedulerName: shared, nodeSelector: {pool: all}}", "default-task-run-workspace-binding": "emptyDir: {}",
	})
	n := cluster.InNamespace(teamConfigMaps(data{"coschedule": "Disabled", "_example": "text"}, data{
		"default-timeout-minutes": "20", "default-pod-template": "nodeSelector: {disk: ssd}", "default-task-run-workspace-binding": "",
	}), "tekton-pipelines")
	require.Equal(t, len(n.Problems), 0)
	v := n.Values
	if v.Coschedule != "disabled" || v.DefaultTimeout != 20*time.Minute || v.WorkspaceBinding != nil || !v.KeepPodOnCancel || !v.ForbidRoot {
		t.Errorf("the namespace has %+v", v)
	}
	require.Equal(t, v.PodTemplate, &crds.PodTemplate{NodeSelector: data{"disk": "ssd"}})
	require.Equal(t, cluster.PodTemplate, &crds.PodTemplate{SchedulerName: "shared", NodeSelector: data{"pool": "all"}})
	require.Equal(t, cluster.DefaultTimeout, time.Hour)
}

func TestNamespaceCanSetOnlyTheDocumentedKeys(t *testing.T) {
	_, table, _ := strings.Cut(require.ReadFile(t, "../../../docs/operate/configuration.md"), "## Keys")
	table, _, _ = strings.Cut(table, "\nThe keys of")
	overridable := 0
	for _, k := range settings.Keys() {
		entry, empty := data{k.Name: k.Text()}, data{}
		if k.ConfigMap != settings.FeatureFlags {
			entry, empty = empty, entry
		}
		_, applied := clusterWith(nil, nil).InNamespace(teamConfigMaps(entry, empty), "").Overrides[k.Name]
		if documented := strings.Contains(table, "`"+k.Name+"`"); applied != documented {
			t.Errorf("%s: applied is %v, but documented is %v", k.Name, applied, documented)
		}
		if k.Overridable() {
			overridable++
		}
	}
	require.Equal(t, overridable, 18) // as in Tekton v1.20
	for _, key := range settings.AnnotationKeys() {
		require.Contains(t, table, "`"+key+"`")
	}
}

func TestEachIgnoredKeyIsReportedAndTheOthersApply(t *testing.T) {
	for entry, want := range map[string]string{
		"coshedule=disabled":         "coshedule is not a known setting",
		"coschedule=disabled":        "non-overridable-fields lists it",
		"prestart=true":              "non-overridable-fields lists it",
		"enable-api-fields=alpha":    "a namespace cannot set it",
		"require-mask-secrets=":      "a namespace cannot set it",
		"non-overridable-fields=":    "a namespace cannot set it",
		"default-service-account=ci": "move it to the ConfigMap tekton-config-defaults",
		"max-result-size=big":        `max-result-size: "big" is not valid: want an integer`,
		"keep-pod-on-cancel=":        "want true or false",
		"fail-fast=yes":              "fail-fast is not a valid default",
	} {
		key, value, _ := strings.Cut(entry, "=")
		cluster := clusterWith(data{"non-overridable-fields": "coschedule, prestart"}, nil)
		n := cluster.InNamespace(teamConfigMaps(data{key: value, "enable-param-enum": "true"}, nil), "")
		require.Equal(t, slices.Collect(maps.Keys(n.Overrides)), []string{"enable-param-enum"})
		if _, warnings := forNewRun(t, n, crds.KindTaskRun, nil); len(warnings) != 1 || !strings.Contains(warnings[0], want) || !n.Values.ParamEnum {
			t.Errorf("%s: got the warnings %q, want one with %q", entry, warnings, want)
		}
	}
}

func TestConfigMapsThatDoNotApplyAreReported(t *testing.T) {
	for _, c := range []struct {
		namespace, flag, want string
		unlabelled            bool
	}{
		{namespace: "team", flag: "false", want: "set per-namespace-configuration"},
		{namespace: "team", flag: "true", unlabelled: true, want: "add the labels"},
		{namespace: "tekton-pipelines", flag: "true", want: "always has the cluster's settings"},
		{namespace: "kube-system", flag: "true", want: "always has the cluster's settings"},
		{namespace: "kube-public", flag: "true", want: "always has the cluster's settings"},
	} {
		configMaps := teamConfigMaps(nil, data{"default-timeout-minutes": "20"})[:1]
		configMaps[0].Namespace = c.namespace
		if c.unlabelled {
			delete(configMaps[0].Labels, "app.kubernetes.io/part-of")
		}
		n := clusterWith(data{"per-namespace-configuration": c.flag}, nil).InNamespace(configMaps, "tekton-pipelines")
		if n.Values.DefaultTimeout != time.Hour || len(n.Problems) != 1 || !strings.Contains(n.Problems[0].Message, c.want) {
			t.Errorf("%+v: got the timeout %s and %+v", c, n.Values.DefaultTimeout, n.Problems)
		}
	}
}

func TestConfigMapsTakePrecedenceOverTheServiceAccount(t *testing.T) {
	n := clusterWith(data{"non-overridable-fields": "prestart"}, nil).InNamespace(
		teamConfigMaps(data{"fail-fast": "false", "mask-secrets": "of"}, data{"fail-fast": "true", "max-parallel": "many", "cache-branch": ""}), "")
	account := data{
		crds.AnnotationFailFast: "true", crds.AnnotationMaxParallel: "3", crds.AnnotationPrestart: "true",
		crds.AnnotationCacheBranch: "main", crds.AnnotationMaskSecrets: "false",
	}
	annotations, warnings := forNewRun(t, n, crds.KindPipelineRun, account)
	require.Equal(t, annotations, data{crds.AnnotationFailFast: "false", crds.AnnotationMaxParallel: "3", crds.AnnotationCacheBranch: ""})
	require.Equal(t, len(warnings), 4) // mask-secrets, the second fail-fast, max-parallel and prestart
	annotations, _ = forNewRun(t, n, crds.KindTaskRun, account)
	require.Equal(t, annotations, data{crds.AnnotationMaskSecrets: "true", crds.AnnotationCacheBranch: ""})
}

func TestMisspelledLockIsReportedAndTheOthersHold(t *testing.T) {
	flags := data{"non-overridable-fields": "coshedule,max-result-size,default-step-ref-concurrency-limit"}
	c, _, complaints := load(flags, nil)
	if len(complaints) != 1 || complaints[0].NeverGood || !strings.Contains(complaints[0].Wants, "no setting is named coshedule:") {
		t.Errorf("got %+v, want one complaint that does not block startup", complaints)
	}
	require.Equal(t, c.Provenance.FeatureFlags["nonOverridableFields"], any(flags["non-overridable-fields"]))
	require.Equal(t, clusterWith(flags, nil).InNamespace(teamConfigMaps(data{"max-result-size": "1"}, nil), "").Values.MaxResultSize, 4096)
}

func TestActiveKeysOfArtifactStorageAreReportedAsUnsupported(t *testing.T) {
	s := settings.New(settings.Trace{})
	s.Take(settings.ConfigArtifactStorage, "1", data{"_example": "enabled: true", "enabled": "false", "oci.tagPattern": "x"})
	require.Equal(t, s.Complaints(), []settings.Complaint{
		{ConfigMap: settings.ConfigArtifactStorage, Key: "oci.tagPattern", Value: "x", UID: "1", Fault: settings.NotServed},
	})
}

func TestInvalidLabelValueIsIgnored(t *testing.T) {
	invalid := data{"default-managed-by-label-value": "team a"}
	n := clusterWith(nil, data{"default-managed-by-label-value": "ci"}).InNamespace(teamConfigMaps(nil, invalid), "")
	require.Equal(t, n.Values.ManagedByLabel, "ci")
	require.Contains(t, n.Problems[0].Message, "want a label value")

	c, _, complaints := load(nil, invalid)
	if len(complaints) != 1 || complaints[0].NeverGood || c.ManagedByLabel != "tekton-pipelines" {
		t.Errorf("got %q and %+v, want the default and one complaint that does not block startup", c.ManagedByLabel, complaints)
	}
}

func TestLabelledConfigMapWithAnotherNameIsReported(t *testing.T) {
	n := clusterWith(nil, nil).InNamespace([]corev1.ConfigMap{
		{Namespace: "team", Name: "config-defaults", Labels: settings.NamespaceLabels(), Data: data{"default-timeout-minutes": "20"}},
		{Namespace: "team", Name: "kube-root-ca.crt"},
	}, "")
	require.Equal(t, n.Values.DefaultTimeout, time.Hour)
	_, warnings := forNewRun(t, n, crds.KindTaskRun, nil)
	require.Equal(t, warnings, []string{"ConfigMap config-defaults: it has no effect: name it tekton-feature-flags or tekton-config-defaults"})
}
