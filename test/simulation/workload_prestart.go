package simulation

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// prestartWorkloads returns short workloads that create pods ahead of their TaskRuns.
func prestartWorkloads() []Workload {
	one := func(what template) func(*World) {
		return func(w *World) { w.submits(soon, "blue", "p", w.drawn("blue", "p", what).annotated(prestarting())) }
	}
	return []Workload{
		{Name: "prestart: results", Users: one(chainOfResults)},
		{Name: "prestart: a replaced pod", Users: one(resultWithReference)},
		{Name: "prestart: a failure", Users: one(failureBeforeTwoTasks)},
		{Name: "prestart: changed inputs", Users: func(w *World) {
			for _, what := range deployments() {
				w.deploysBeforeVerifying(soon, what, what)
			}
		}},
		{Name: "prestart: quota", Users: func(w *World) { w.competesWithWaitingPod(time.Minute, w.limitsPods(true)) }},
		{Name: "prestart: a full node", Users: func(w *World) { w.competesWithWaitingPod(time.Minute, w.limitsPods(false)) }},
	}
}

func prestarting() map[string]string {
	return map[string]string{crds.AnnotationPrestart: crds.PrestartSharedFiles}
}

// prestartUsers creates PipelineRuns that prestart their pods. Some also use a randomly chosen feature: concurrency groups, reruns or cleanup.
func prestartUsers(w *World) {
	const ns = "early"
	at := func(name string) time.Duration {
		return w.dice(name).delay(soon, prestartDuration-time.Minute, "created")
	}
	w.definitions(ns)
	for i := range 4 {
		name := fmt.Sprint("p-", i)
		w.prestartsAndInterferes(at(name), ns, name)
	}
	switch w.Plan.Seed.Below(4, "feature") {
	case 0:
		for _, name := range []string{"q-0", "q-1", "q-2"} {
			w.joins(at("queue")+w.dice(name).delay(0, 10*time.Second, "joins"), ns, name, true, merged(prestarting(), group(1, w.randomPolicy())))
		}
	case 1:
		w.reruns(at("rerun")/2, ns, "rerun", prestarting())
	case 2:
		w.submits(at("tidy"), ns, "tidy", cleansUp().annotated(prestarting()))
	case 3:
		w.submits(at("expires"), expiring, "expires", w.drawn(expiring, "expires", failsWithFinally).annotated(prestarting()))
		w.setCleanupPolicy()
	}
	pods := w.limitsPods(w.Plan.Seed.Below(2, "scarcity") == 0)
	for i, what := range []template{fanIn, withSkippedTask} {
		name := fmt.Sprint("t-", i)
		w.prestartsInTight(at("tight")+time.Duration(i)*3*time.Second, name, w.drawn(tight, name, what), pods)
	}
	w.competesWithWaitingPod(prestartDuration-time.Second, pods)
	w.deploysBeforeVerifying(at("deploy"), "deploys", pick(w.dice("deploy"), "what", deployments()...))
	w.racesDeadline(at("deadline"), "deadlines", "race")
	w.crashesNearWaitingPod(at("crash"), 0)
	w.crashesNearWaitingPod(at("failover")/2, time.Minute)
}

// deployments returns what the first task of deploysBeforeVerifying can change.
func deployments() []string { return []string{"configmaps", "secrets", "services", "image"} }

// deploysBeforeVerifying creates a PipelineRun with the tasks "deploy" and "verify". While the pod of "verify" waits, it changes an
// input of that pod, as "deploy" would.
func (w *World) deploysBeforeVerifying(at time.Duration, ns, what string) {
	app, verify := keyOf(ns, "app"), pipelineTask("verify").after("deploy")
	step, ref := &verify.TaskSpec.Steps[0], corev1.LocalObjectReference{Name: app.Name}
	step.Image = "registry.example.com/app-" + ns
	step.EnvFrom = []corev1.EnvFromSource{
		{ConfigMapRef: &corev1.ConfigMapEnvSource{LocalObjectReference: ref}}, {SecretRef: &corev1.SecretEnvSource{LocalObjectReference: ref}},
	}
	w.configMap(ns, app.Name, nil)
	w.provides(0, "secret", ns, "secrets", &corev1.Secret{ObjectMeta: named(ns, app.Name)})
	const work = 6 * time.Second
	w.submits(at, ns, "p", pipelineRun(pipelineTask("deploy", sleeping(work)), verify).annotated(prestarting()).
		expecting(Expect{Reason: succeeded, Work: work, TaskWork: work, Runs: once("deploy", "verify")}))
	waits := func(e apiserver.Exchange) bool { return podCreated(e) && e.Key.Namespace == ns && isWaiting(e.After) }
	w.afterNext(waits, w.dice(ns).delay(0, work/2, "deployed"), func(apiserver.Exchange) {
		switch what {
		case "image":
			w.pushImage("app-" + ns)
		case "services":
			spec := corev1.ServiceSpec{ClusterIP: "10.96.0.2", Ports: []corev1.ServicePort{{Port: 80}}}
			_, _ = w.user.Create(what, &corev1.Service{ObjectMeta: named(ns, app.Name), Spec: spec})
		default:
			_, _ = w.user.Patch(what, "", app, `{"data":{"version":"Mg=="}}`)
		}
	})
}

// prestartsAndInterferes creates a PipelineRun, and often cancels, deletes or recreates it.
func (w *World) prestartsAndInterferes(at time.Duration, ns, name string) {
	d := w.dice(name)
	m := w.drawn(ns, name, pick(d, "kind", prestartTemplates()...)).annotated(prestarting())
	run := w.submits(at, ns, name, m)
	at += d.delay(time.Second, 12*time.Second, "soon")
	switch then := d.below(14, "then"); then {
	case 4: // the old run's prestarted pods occupy the names that the new run needs
		run.recreates(at, m)
	case 5:
		w.editsTask(at, ns, 2)
	default:
		run.interrupts(at, then)
	}
}

// crashesNearWaitingPod may kill the leader soon after its next write to a prestarted pod that no TaskRun has adopted.
func (w *World) crashesNearWaitingPod(at, downtime time.Duration) {
	const kind = "killed near a waiting pod"
	waits := func(e apiserver.Exchange) bool {
		return e.Resource == "pods" && (isWaiting(e.Before) || isWaiting(e.After))
	}
	w.crashesAfter(kind, waits, at, w.dice("down for "+downtime.String()).delay(0, 3*time.Second, kind), downtime)
}

// LateQuota names the scenario in which a pod lacks quota just over recoveryTime after the controller's first writes. If a plan restarts the
// controller at those, invariant I25 applies again only seconds before that pod arrives.
const LateQuota = "prestart: quota after a late start"

func lateQuota(w *World) {
	w.competesWithWaitingPod(w.workload.Duration-10*time.Second, w.limitsPods(true))
}

// tight is the namespace in which only two pods can run at once.
const tight = "tight"

// limitsPods limits how many pods can run in the namespace "tight", with either a ResourceQuota or a small node. It returns the pod template
// that selects the small node, or nil for a quota.
func (w *World) limitsPods(byQuota bool) *crds.PodTemplate {
	if byQuota {
		w.Server.SetQuota(tight, "pods", kubelet.SmallNodePods)
		return nil
	}
	return &crds.PodTemplate{NodeSelector: map[string]string{kubelet.SmallNode: "true"}}
}

func (w *World) prestartsInTight(at time.Duration, name string, m manifest, pods *crds.PodTemplate) {
	const others = time.Minute // extra time allowed for waiting while other runs occupy the quota or node
	m.pipeline.TaskRunTemplate.PodTemplate = pods
	m.expect.Work, m.expect.TaskWork = m.expect.Work+others, m.expect.TaskWork+others
	w.submits(at, tight, name, m.annotated(prestarting()))
}

// competesWithWaitingPod fills a namespace's pod capacity with two pods. One runs a long task. The other was created in advance for the next task,
// and waits. After fault injection ends, a new TaskRun arrives. It can start only if the controller deletes the waiting pod.
func (w *World) competesWithWaitingPod(at time.Duration, pods *crds.PodTemplate) {
	const long = 6 * time.Minute
	m := pipelineRun(pipelineTask("a", sleeping(long)), pipelineTask("b").after("a"))
	w.prestartsInTight(at, "long", m.expecting(Expect{Reason: succeeded, Work: long, TaskWork: long, Runs: once("a", "b")}), pods)
	w.Agenda.After(w.workload.Duration+time.Second, w.deleteOrphanedPods)
	urgent := w.drawn(tight, "urgent", oneStep)
	urgent.task.PodTemplate = pods
	w.submits(w.workload.Duration+recoveryTime+5*time.Second, tight, "urgent", urgent)
}

// deleteOrphanedPods frees capacity in the namespace "tight" by deleting pods that lost their owner reference to an injected fault. The controller
// never deletes such pods. Prestarted pods are skipped, because the controller is responsible for deleting those.
func (w *World) deleteOrphanedPods() {
	for _, pod := range w.Server.Objects("pods") {
		if pod.GetNamespace() == tight && metav1.GetControllerOf(pod) == nil && !isWaiting(pod) {
			_, _ = w.user.Delete("pods", pod.Key(), metav1.DeleteOptions{GracePeriodSeconds: new(int64(0))})
		}
	}
}
