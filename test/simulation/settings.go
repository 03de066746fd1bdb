package simulation

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

const settingsConfigMap = "config-defaults"

// setsDefaults schedules a write of config-defaults with only default-timeout-minutes. An empty value deletes the ConfigMap.
func (w *World) setsDefaults(at time.Duration, minutes string) {
	w.does(at, "user changes a setting", "default-timeout-minutes "+minutes, func() {
		key := types.NamespacedName{Namespace: namespace, Name: settingsConfigMap}
		if minutes == "" {
			_, _ = w.user.Delete("configmaps", key, metav1.DeleteOptions{})
			return
		}
		data := map[string]string{"default-timeout-minutes": minutes}
		if _, err := apiserver.Change(w.user.Actor, "configmaps", "", key, func(c *corev1.ConfigMap) { c.Data = data }); err != nil {
			configMap := &corev1.ConfigMap{Data: data}
			configMap.Namespace, configMap.Name = key.Namespace, key.Name
			_, _ = w.user.Create("configmaps", configMap)
		}
	})
}

// flags creates the ConfigMap feature-flags before the controller starts.
func (w *World) flags(data map[string]string) {
	flags := &corev1.ConfigMap{Data: data}
	flags.Namespace, flags.Name = namespace, "feature-flags"
	_, _ = w.Server.Actor("cluster").Create("configmaps", flags)
}

// hitsDefaultTimeout returns an hour-long run without a timeout, which the default timeout must end after the given time.
func hitsDefaultTimeout(after time.Duration) runTemplate {
	return func(draw) (crds.TaskRunSpec, Expect) {
		return embedded(stepOf("endless", sleeping(time.Hour))), Expect{Reason: timedOut, Work: after}
	}
}

func lasting(work time.Duration) runTemplate {
	return func(draw) (crds.TaskRunSpec, Expect) {
		return embedded(stepOf("only", sleeping(work))), Expect{Reason: succeeded, Work: work}
	}
}

// aShorterTimeout lowers the default timeout to one minute when a run is already 65 s old. That run must keep its original timeout, and the next
// run must get the new timeout. The 65 s leave time for the controller to recover from an injected crash.
func aShorterTimeout(w *World) {
	w.account("blue")
	w.creates(soon, "blue", "before", lasting(2*time.Minute+30*time.Second))
	w.setsDefaults(soon+65*time.Second, "1")
	w.creates(soon+70*time.Second, "blue", "after", hitsDefaultTimeout(time.Minute))
}

// settingBecomesInvalid sets an invalid default timeout, and expects runs to keep the last valid value. It then deletes the ConfigMap, and expects
// runs to get Tekton's default.
func settingBecomesInvalid(w *World) {
	w.account("blue")
	w.setsDefaults(soon, "1")
	w.setsDefaults(soon+10*time.Second, "1 minute")
	w.creates(soon+20*time.Second, "blue", "mistyped", hitsDefaultTimeout(time.Minute))
	w.setsDefaults(soon+2*time.Minute, "")
	w.creates(soon+2*time.Minute+10*time.Second, "blue", "deleted", lasting(3*time.Minute))
}

// invalidSettingAtStartup starts the controller with an invalid default timeout, and corrects it a minute later.
func invalidSettingAtStartup(w *World) {
	w.account("blue")
	w.setsDefaults(0, "soon")
	w.creates(soon, "blue", "waits", lasting(2*time.Second))
	w.setsDefaults(settingFixedAt, "5")
}

const settingFixedAt = soon + time.Minute

// reportsInvalidSetting checks that an Event on the ConfigMap names the invalid key and value, and that no pod is created before the given time.
func reportsInvalidSetting(wrong string, until time.Duration) func(*Facts, report) Check {
	return func(f *Facts, report report) Check {
		told := false
		return Check{
			OnExchange: func(e apiserver.Exchange) {
				switch {
				case podCreated(e) && e.At.Sub(f.Start) < until:
					report("a pod was created before the default timeout had a valid value")
				case e.Verb == "create" && e.Resource == "events" && e.Committed() && e.Key.Namespace == namespace:
					event := apiserver.As[corev1.Event](e.After)
					told = told || event.Reason == "InvalidSetting" && event.InvolvedObject.Name == settingsConfigMap &&
						strings.Contains(event.Message, "default-timeout-minutes") && strings.Contains(event.Message, wrong)
				}
			},
			OnEnd: func() {
				if !told {
					report("no Event reports the invalid timeout %q", wrong)
				}
			},
		}
	}
}
