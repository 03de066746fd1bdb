package simulation

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/schedule"
)

// This file holds the actions from which workloads are built. They ignore API errors, because a fault may have removed any object.

// dice makes the random choices for one name. Each choice depends only on the seed, that name and what the choice is for.
type dice struct {
	seed schedule.Seed
	name string
}

func (w *World) dice(name string) dice { return dice{w.Plan.Seed, name} }

func (d dice) happens(chance float64, what string) bool { return d.seed.Happens(chance, what, d.name) }
func (d dice) below(n int, what string) int             { return d.seed.Below(n, what, d.name) }

func (d dice) delay(low, high time.Duration, what string) time.Duration {
	return d.seed.Between(low, high, what, d.name)
}

func pick[T any](d dice, what string, options ...T) T { return options[d.below(len(options), what)] }

// drawn builds a run from a template. The template's random durations depend on the seed, and on the run's namespace and name.
func (w *World) drawn(ns, name string, what template) manifest {
	return what(func(low, high time.Duration, purpose string) time.Duration {
		return w.Plan.Seed.Between(low, high, "recipe", ns+"/"+name, purpose)
	})
}

// does schedules a user action, unless Plan.Only excludes it. It adds up to a millisecond of jitter, so that no two actions are simultaneous.
func (w *World) does(at time.Duration, kind, name string, do func()) {
	w.Agenda.After(at+w.Plan.Seed.Between(0, time.Millisecond, kind, name), func() {
		if w.draws.fires(kind, name) {
			do()
		}
	})
}

// A userRun identifies one run. Its methods schedule user actions on that run, such as cancelling it.
type userRun struct {
	w        *World
	resource string
	key      types.NamespacedName
}

func (w *World) run(resource, ns, name string) userRun { return userRun{w, resource, keyOf(ns, name)} }

func keyOf(ns, name string) types.NamespacedName {
	return types.NamespacedName{Namespace: ns, Name: name}
}
func named(ns, name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: ns, Name: name} }

// creates schedules the creation of a run from a template.
func (w *World) creates(at time.Duration, ns, name string, what template) userRun {
	return w.submits(at, ns, name, w.drawn(ns, name, what))
}

// submits sets up the namespace immediately, and schedules the creation of a run in it. The callbacks are called once the run is created.
func (w *World) submits(at time.Duration, ns, name string, m manifest, then ...func()) userRun {
	w.namespace(ns)
	w.does(at, "user run", ns+"/"+name, func() {
		w.create(ns, name, m)
		for _, do := range then {
			do()
		}
	})
	return w.run(m.resource(), ns, name)
}

// create creates a run now.
func (w *World) create(ns, name string, m manifest) userRun {
	_, _ = w.user.Create(m.resource(), m.object(ns, name))
	return w.run(m.resource(), ns, name)
}

func (r userRun) does(at time.Duration, kind string, do func()) {
	r.w.does(at, kind, r.key.String(), do)
}

func (r userRun) patch(patch string) { _, _ = r.w.user.Patch(r.resource, "", r.key, patch) }
func (r userRun) dropFinalizers()    { r.patch(`{"metadata":{"finalizers":null}}`) }

func (r userRun) delete() { _, _ = r.w.user.Delete(r.resource, r.key, metav1.DeleteOptions{}) }

func (r userRun) deletes(at time.Duration) { r.does(at, "user deletes a run", r.delete) }

// cancels cancels a TaskRun.
func (r userRun) cancels(at time.Duration) { r.stops(at, string(crds.TaskRunSpecStatusCancelled)) }

// The values of spec.status that stop a PipelineRun.
const (
	cancelAll        = string(crds.PipelineRunSpecStatusCancelled)
	cancelRunFinally = string(crds.PipelineRunSpecStatusCancelledRunFinally)
	stopRunFinally   = string(crds.PipelineRunSpecStatusStoppedRunFinally)
)

// stops sets the run's spec.status.
func (r userRun) stops(at time.Duration, status string) {
	r.does(at, "user cancels a run", func() { r.patch(fmt.Sprintf(`{"spec":{"status":%q}}`, status)) })
}

// interrupts schedules an action on a PipelineRun. Choices 0, 1 and 2 set spec.status to Cancelled, CancelledRunFinally and StoppedRunFinally.
// Choice 3 deletes the run. A higher choice does nothing.
func (r userRun) interrupts(at time.Duration, choice int) {
	switch statuses := []string{cancelAll, cancelRunFinally, stopRunFinally}; {
	case choice < len(statuses):
		r.stops(at, statuses[choice])
	case choice == len(statuses):
		r.deletes(at)
	}
}

// recreates deletes the run and immediately creates the run m with the same name. The old run's pods and children still exist at that point.
func (r userRun) recreates(at time.Duration, m manifest) {
	r.does(at, "user recreates a run", func() {
		if _, err := r.w.user.Delete(r.resource, r.key, metav1.DeleteOptions{}); err == nil {
			r.w.create(r.key.Namespace, r.key.Name, m)
		}
	})
}

// orphans deletes a TaskRun and leaves its pod without an owner.
func (r userRun) orphans(at time.Duration) {
	r.does(at, "user orphans a pod", func() {
		if run, ok := r.w.Server.Object(r.resource, r.key); ok {
			_ = r.w.user.Release("pods", podOf(run), run.GetUID())
			r.delete()
		}
	})
}

// deletesPod deletes a TaskRun's pod.
func (r userRun) deletesPod(at time.Duration) {
	r.does(at, "user deletes a pod", func() {
		run, ok := r.w.Server.Object(r.resource, r.key)
		if !ok {
			return
		}
		if pod, ok := r.w.Server.Object("pods", podOf(run)); ok {
			r.w.record(func(f *Facts) { f.ownerOf(pod).disturb("its pod was deleted") })
			_, _ = r.w.user.Delete("pods", pod.Key(), metav1.DeleteOptions{})
		}
	})
}

// afterUpdate waits for the controller to update the run in a way that satisfies matches. It then calls do once, after the given delay.
func (r userRun) afterUpdate(matches func(apiserver.Exchange) bool, wait time.Duration, do func(apiserver.Exchange)) {
	r.w.afterNext(func(e apiserver.Exchange) bool {
		return e.Resource == r.resource && e.Key == r.key && runUpdated(e) && matches(e)
	}, wait, do)
}

// afterCompletion calls do once, some time after the run has completed.
func (r userRun) afterCompletion(wait time.Duration, do func(apiserver.Exchange)) {
	r.afterUpdate(func(e apiserver.Exchange) bool { return stateOf(e.After).done }, wait, do)
}

// namespace creates the default ServiceAccount of a namespace, the first time it is called for that namespace.
func (w *World) namespace(ns string) {
	if !w.namespaces[ns] {
		w.namespaces[ns] = true
		w.createAccount(ns)
	}
}

func (w *World) createAccount(ns string) {
	_, _ = w.Server.Actor("cluster").Create("serviceaccounts", &corev1.ServiceAccount{ObjectMeta: named(ns, "default")})
}

// definitions creates the Task, StepAction, Pipeline and PVC that runs in these namespaces refer to.
func (w *World) definitions(namespaces ...string) {
	for _, ns := range namespaces {
		w.namespace(ns)
		w.provides(0, "action", ns, "stepactions", greetAction(ns))
		w.providesSharedPVC(0, ns)
		w.provides(0, "pipeline", ns, "pipelines", releasePipeline(ns))
		w.provides(0, "task", ns, "tasks", buildTask(ns, 1))
	}
}

// provides schedules the creation of an object that runs refer to. Unlike other user actions, the creation cannot be excluded with Plan.Only.
func (w *World) provides(at time.Duration, what, ns, resource string, object any) {
	w.Agenda.After(at+w.dice(ns).delay(0, time.Millisecond, what), func() { _, _ = w.user.Create(resource, object) })
}

func (w *World) providesSharedPVC(at time.Duration, ns string) {
	w.provides(at, "claim", ns, "persistentvolumeclaims", &corev1.PersistentVolumeClaim{ObjectMeta: named(ns, "shared"), Spec: minimalPVC().Spec})
}

func (w *World) editsTask(at time.Duration, ns string, edition int) {
	w.does(at, "user edits a Task", fmt.Sprint(ns, " edition ", edition), func() {
		edited := buildTask(ns, edition)
		if _, err := apiserver.Change(w.user.Actor, "tasks", "", keyOf(ns, edited.Name), func(t *crds.Task) { t.Spec = edited.Spec }); err != nil {
			_, _ = w.user.Create("tasks", edited)
		}
	})
}

// editsPod schedules a change to the pod of the TaskRun blue/a.
func (w *World) editsPod(at time.Duration, kind string, change func(*corev1.Pod)) {
	key := keyOf("blue", "a-pod")
	w.does(at, kind, key.String(), func() { _, _ = apiserver.Change(w.user.Actor, "pods", "", key, change) })
}

func (w *World) configMap(ns, name string, data map[string]string) {
	_, _ = w.Server.Actor("cluster").Create("configmaps", &corev1.ConfigMap{ObjectMeta: named(ns, name), Data: data})
}

// flag creates the feature-flags ConfigMap with one flag. Only the first call has an effect, because the ConfigMap is never updated here.
func (w *World) flag(name, value string) {
	w.configMap(namespace, "feature-flags", map[string]string{name: value})
}

func (w *World) allowNestedPipelines() { w.flag("enable-api-fields", "alpha") }

const settingsConfigMap = "config-defaults"

// setsDefaults schedules a write of config-defaults with only default-timeout-minutes. An empty value deletes the ConfigMap.
func (w *World) setsDefaults(at time.Duration, minutes string) {
	key, data := keyOf(namespace, settingsConfigMap), map[string]string{"default-timeout-minutes": minutes}
	w.does(at, "user changes a setting", "default-timeout-minutes "+minutes, func() {
		if minutes == "" {
			_, _ = w.user.Delete("configmaps", key, metav1.DeleteOptions{})
		} else if _, err := apiserver.Change(w.user.Actor, "configmaps", "", key, func(c *corev1.ConfigMap) { c.Data = data }); err != nil {
			_, _ = w.user.Create("configmaps", &corev1.ConfigMap{ObjectMeta: named(namespace, key.Name), Data: data})
		}
	})
}
