package simulation

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// creates schedules the creation of a TaskRun by a user.
func (w *World) creates(at time.Duration, ns, name string, what runTemplate) {
	w.does(at, "user run", ns+"/"+name, func() { w.create(ns, name, what) })
}

func (w *World) create(ns, name string, what runTemplate) {
	spec, expect := what(drawer(w.Plan.Seed, ns+"/"+name))
	run := &crds.TaskRun{Spec: spec}
	run.Namespace, run.Name, run.Annotations = ns, name, expect.annotation()
	_, _ = w.user.Create("taskruns", run)
}

// createsPipeline schedules the creation of a PipelineRun by a user.
func (w *World) createsPipeline(at time.Duration, ns, name string, what pipelineTemplate) {
	w.does(at, "user run", ns+"/"+name, func() { w.createPipeline(ns, name, ns+"/"+name, what) })
}

func (w *World) createPipeline(ns, name, drawn string, what pipelineTemplate) {
	spec, expect := what(drawer(w.Plan.Seed, drawn))
	run := &crds.PipelineRun{Spec: spec}
	run.Namespace, run.Name, run.Annotations = ns, name, expect.annotation()
	_, _ = w.user.Create("pipelineruns", run)
}

// does schedules a user action, unless Plan.Only excludes it. It adds up to a millisecond of jitter, so that no two actions are simultaneous.
func (w *World) does(at time.Duration, kind, name string, do func()) {
	w.Agenda.After(at+w.Plan.Seed.Between(0, time.Millisecond, kind, name), func() {
		if w.Plan.Only != nil && !w.Plan.Only[kind+": "+name] {
			return
		}
		w.draws.fires(kind, kind+": "+name)
		do()
	})
}

// account creates the default ServiceAccount of a namespace.
func (w *World) account(ns string) {
	account := &corev1.ServiceAccount{}
	account.Namespace, account.Name = ns, "default"
	_, _ = w.Server.Actor("cluster").Create("serviceaccounts", account)
}

// tasks creates the ServiceAccount, Task, StepAction, Pipeline and PVC that runs in these namespaces refer to.
func (w *World) tasks(namespaces ...string) {
	for _, ns := range namespaces {
		w.account(ns)
		w.Agenda.After(w.Plan.Seed.Between(0, time.Millisecond, "action", ns), func() { _, _ = w.user.Create("stepactions", greet(ns)) })
		w.claims(0, ns)
		w.Agenda.After(w.Plan.Seed.Between(0, time.Millisecond, "pipeline", ns), func() { _, _ = w.user.Create("pipelines", releasePipeline(ns)) })
		w.Agenda.After(w.Plan.Seed.Between(0, time.Millisecond, "task", ns), func() { _, _ = w.user.Create("tasks", buildTask(ns, 1)) })
	}
}

func (w *World) editsTask(at time.Duration, ns string, edition int) {
	w.does(at, "user edits a Task", fmt.Sprint(ns, " edition ", edition), func() {
		key := types.NamespacedName{Namespace: ns, Name: "build"}
		_, err := apiserver.Change(w.user.Actor, "tasks", "", key, func(t *crds.Task) { t.Spec = buildTask(ns, edition).Spec })
		if err != nil {
			_, _ = w.user.Create("tasks", buildTask(ns, edition))
		}
	})
}

// claims schedules the creation of the PVC "shared" in a namespace.
func (w *World) claims(at time.Duration, ns string) {
	w.Agenda.After(at+w.Plan.Seed.Between(0, time.Millisecond, "claim", ns), func() {
		claim := &corev1.PersistentVolumeClaim{Spec: minimalPVCSpec()}
		claim.Namespace, claim.Name = ns, "shared"
		_, _ = w.user.Create("persistentvolumeclaims", claim)
	})
}

// fullQuota answers a duplicate PVC create with a quota error instead of AlreadyExists. A real server does that when
// the quota is full, because it checks the quota first.
func (w *World) fullQuota() {
	again := func(r apiserver.Request) bool {
		return r.Verb == "create" && r.Resource == "persistentvolumeclaims" && w.facts.claims[r.Key]
	}
	w.forbid("the quota is used up", again, apiserver.Verdict{Reject: statusError(403, metav1.StatusReasonForbidden,
		`persistentvolumeclaims "x" is forbidden: exceeded quota: claims, requested: persistentvolumeclaims=1, `+
			`used: persistentvolumeclaims=1, limited: persistentvolumeclaims=1`)})
}

func (w *World) cancels(at time.Duration, ns, name string) {
	w.does(at, "user cancels a run", ns+"/"+name, func() {
		_, _ = w.user.Patch("taskruns", "", types.NamespacedName{Namespace: ns, Name: name}, `{"spec":{"status":"TaskRunCancelled"}}`)
	})
}

func (w *World) cancelsPipeline(at time.Duration, ns, name string, how crds.PipelineRunSpecStatus) {
	w.does(at, "user cancels a run", ns+"/"+name, func() {
		_, _ = w.user.Patch("pipelineruns", "", types.NamespacedName{Namespace: ns, Name: name}, fmt.Sprintf(`{"spec":{"status":%q}}`, how))
	})
}

func (w *World) deletes(at time.Duration, ns, name string) { w.deletesA("taskruns", at, ns, name) }

func (w *World) deletesA(resource string, at time.Duration, ns, name string) {
	w.does(at, "user deletes a run", ns+"/"+name, func() {
		_, _ = w.user.Delete(resource, types.NamespacedName{Namespace: ns, Name: name}, metav1.DeleteOptions{})
	})
}

// recreatesPipeline deletes a PipelineRun and immediately recreates it, while the old TaskRuns still exist.
func (w *World) recreatesPipeline(at time.Duration, ns, name string, what pipelineTemplate) {
	w.does(at, "user recreates a run", ns+"/"+name, func() {
		if _, err := w.user.Delete("pipelineruns", types.NamespacedName{Namespace: ns, Name: name}, metav1.DeleteOptions{}); err == nil {
			w.createPipeline(ns, name, ns+"/"+name+"/again", what)
		}
	})
}

// orphans deletes a TaskRun and leaves its pod without an owner.
func (w *World) orphans(at time.Duration, ns, name string) {
	w.does(at, "user orphans a pod", ns+"/"+name, func() {
		key := types.NamespacedName{Namespace: ns, Name: name}
		run, ok := w.Server.Object("taskruns", key)
		if !ok {
			return
		}
		_ = w.user.Release("pods", podOf(run), run.GetUID())
		_, _ = w.user.Delete("taskruns", key, metav1.DeleteOptions{})
	})
}

// recreates deletes a TaskRun and immediately recreates it with the same name.
func (w *World) recreates(at time.Duration, ns, name string, what runTemplate) {
	w.does(at, "user recreates a run", ns+"/"+name, func() {
		key := types.NamespacedName{Namespace: ns, Name: name}
		if _, err := w.user.Delete("taskruns", key, metav1.DeleteOptions{}); err != nil {
			return
		}
		spec, expect := what(drawer(w.Plan.Seed, ns+"/"+name+"/again"))
		run := &crds.TaskRun{Spec: spec}
		run.Namespace, run.Name, run.Annotations = ns, name, expect.annotation()
		_, _ = w.user.Create("taskruns", run)
	})
}

// podOf is the pod of a run's current attempt.
func podOf(run *apiserver.Object) types.NamespacedName {
	return types.NamespacedName{Namespace: run.GetNamespace(), Name: podName(run.GetName(), len(apiserver.As[crds.TaskRun](run).Status.RetriesStatus))}
}

// deletesPod deletes a run's pod.
func (w *World) deletesPod(at time.Duration, ns, name string) {
	w.does(at, "user deletes a pod", ns+"/"+name, func() {
		run, ok := w.Server.Object("taskruns", types.NamespacedName{Namespace: ns, Name: name})
		if !ok {
			return
		}
		key := podOf(run)
		if o, ok := w.Server.Object("pods", key); ok {
			w.mu.Lock()
			w.facts.disturbOwner(o, "its pod was deleted")
			w.mu.Unlock()
			_, _ = w.user.Delete("pods", key, metav1.DeleteOptions{})
		}
	})
}
