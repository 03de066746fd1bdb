package simulation

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// In these namespaces, cleanup deletes each finished run after cleanupTTL, unless an annotation, label or ConfigMap protects the run.
const (
	marked     = "marked"     // runs in this namespace have annotations or labels to protect them from cleanup
	enforced   = "enforced"   // in this namespace, the cleanup policy ignores the TTL annotations of runs
	overruled  = "overruled"  // in this namespace, the global cleanup policy overrides the namespace's ConfigMap
	misreading = "misreading" // prefix of the namespaces with an invalid ConfigMap

	notice = time.Hour // minimum time between the warning that a run's retention setting is ignored and the deletion of that run
)

// keepingLevels returns the pruner's enforcedConfigLevel setting for each namespace in which users try to protect runs from cleanup.
func keepingLevels() map[string]string {
	levels := map[string]string{marked: "resource", enforced: "namespace", overruled: "resource"}
	for ns := range invalidConfigMaps() {
		levels[ns] = "namespace"
	}
	return levels
}

func keepingEntries() string {
	entries := make([]string, 0, len(keepingLevels()))
	for ns, level := range keepingLevels() {
		entries = append(entries, fmt.Sprintf("%s: {enforcedConfigLevel: %s, ttlSecondsAfterFinished: %d}", ns, level, cleanupTTL/time.Second))
	}
	slices.Sort(entries)
	return strings.Join(entries, ", ")
}

func invalidConfigMaps() map[string]map[string]string {
	return map[string]map[string]string{
		misreading + "-ceiling": {"ns-config": "pipelineRuns: [{name: release, ttlSecondsAfterFinished: 2592001}]"},
		misreading + "-null":    {"ns-config": "ttlSecondsAfterFinished:"},
		misreading + "-key":     {"ns-config": "{}", "ns_config": "ttlSecondsAfterFinished: 86400"},
	}
}

// A keepMark is a label or annotation that a user sets to protect a run from cleanup.
type keepMark struct {
	name, key, value string
	label            bool
}

func keepMarks() []keepMark {
	return []keepMark{
		{name: "exempt", key: exemption, value: "-1"},
		{name: "typo", key: "pruner.tekton.dev/ttlSecondsAfterFinish", value: "-1"},
		{name: "prefix", key: "prunner.tekton.dev/ttlSecondsAfterFinished", value: "-1"},
		{name: "empty", key: exemption},
		{name: "label", key: exemption, value: "86400", label: true},
	}
}

func (m keepMark) metadata() (labels, annotations map[string]string) {
	if m.label {
		return map[string]string{m.key: m.value}, nil
	}
	return nil, map[string]string{m.key: m.value}
}

func (m keepMark) isOn(o *apiserver.Object) bool {
	value, ok := o.GetAnnotations()[m.key]
	if m.label {
		value, ok = o.GetLabels()[m.key]
	}
	return ok && value == m.value
}

// keepUsers creates runs that users try to protect from cleanup. Where the cleanup policy overrides the protection, the controller warns and
// deletes the run an hour later. Those runs are created late, so that the deletion cannot disturb the check that an idle controller writes nothing.
func keepUsers(w *World) {
	seed, late := w.Plan.Seed, w.workload.Duration-10*time.Minute
	at := func(from time.Duration, ns, name string) time.Duration {
		return seed.Between(from, w.workload.Duration-3*time.Minute, "created", ns, name)
	}
	for _, ns := range slices.Sorted(maps.Keys(keepingLevels())) {
		w.account(ns)
		if data, ok := invalidConfigMaps()[ns]; ok {
			w.configMap(ns, "tekton-pruner-namespace-spec", data)
			w.creates(at(0, ns, "run"), ns, "run", oneStep)
		}
	}
	for i, m := range keepMarks() {
		w.createsKept(at(0, marked, m.name), marked, m)
		if i < 2 {
			w.createsKeptChild(at(0, marked, "child-"+m.name), marked, m)
		}
	}
	w.createsKept(at(late, enforced, "run"), enforced, keepMarks()[0])
	w.createsKeptChild(at(late, enforced, "child"), enforced, keepMarks()[0])
	w.Agenda.After(late-5*time.Minute, func() {
		w.configMap(overruled, "tekton-pruner-namespace-spec", map[string]string{"ns-config": "ttlSecondsAfterFinished: 86400"})
	})
	w.creates(at(late, overruled, "run"), overruled, "run", oneStep)
}

// createsKept creates a TaskRun with a label or annotation that prevents cleanup. The run may randomly get a finalizer or be copied.
func (w *World) createsKept(at time.Duration, ns string, m keepMark) {
	seed, key := w.Plan.Seed, types.NamespacedName{Namespace: ns, Name: m.name}
	spec, expect := oneStep(drawer(seed, key.String()))
	w.does(at, "user run", key.String(), func() {
		labels, annotations := m.metadata()
		run := &crds.TaskRun{ObjectMeta: runMeta(ns, m.name, expect, annotations), Spec: spec}
		run.Labels = labels
		_, _ = w.user.Create("taskruns", run)
	})
	if seed.Happens(0.3, "finalizer", key.String()) {
		w.addsFinalizer(at, "taskruns", ns, m.name)
	}
	if seed.Happens(0.3, "copied", key.String()) {
		w.does(at+cleanupTTL, "user run", key.String()+"-copy", func() {
			if o, ok := w.Server.Object("taskruns", key); ok {
				meta := runMeta(ns, m.name+"-copy", expect, o.GetAnnotations())
				meta.Labels = maps.Clone(o.GetLabels())
				_, _ = w.user.Create("taskruns", &crds.TaskRun{ObjectMeta: meta, Spec: spec})
			}
		})
	}
}

// createsKeptChild creates a PipelineRun whose first task has a label or annotation that prevents cleanup.
func (w *World) createsKeptChild(at time.Duration, ns string, m keepMark) {
	name := "child-" + m.name
	w.does(at, "user run", ns+"/"+name, func() {
		spec, expect := failsWithFinally(drawer(w.Plan.Seed, ns+"/"+name))
		task := &spec.PipelineSpec.Tasks[0].TaskSpec.Metadata
		task.Labels, task.Annotations = m.metadata()
		_, _ = w.user.Create("pipelineruns", &crds.PipelineRun{ObjectMeta: runMeta(ns, name, expect, nil), Spec: spec})
	})
}

// addsFinalizer gives a new run a finalizer for two minutes, as Tekton Results does.
func (w *World) addsFinalizer(created time.Duration, resource, ns, name string) {
	set := func(finalizers string) func() {
		return func() {
			_, _ = w.user.Patch(resource, "", types.NamespacedName{Namespace: ns, Name: name}, `{"metadata":{"finalizers":`+finalizers+`}}`)
		}
	}
	w.does(created+5*time.Millisecond, "user adds a finalizer", ns+"/"+name, set(`["results.tekton.dev/run"]`))
	w.Agenda.After(created+2*time.Minute+w.Plan.Seed.Between(0, time.Millisecond, "finalized", ns, name), set("null"))
}

// keptRuns holds the runs and Events seen so far, for the check that cleanup deletes no protected run.
type keptRuns struct {
	runs             map[types.UID]*apiserver.Object
	reported         map[types.UID]time.Time // the first IgnoredSetting Event of each object
	ignoredConfigMap types.UID
	report           report
}

// noKeptRunDeleted checks invariant I20b: cleanup never deletes a run that a user tried to protect, unless an Event warned at least an hour earlier
// that the protection is ignored.
func noKeptRunDeleted(_ *Facts, report report) Check {
	k := &keptRuns{runs: map[types.UID]*apiserver.Object{}, reported: map[types.UID]time.Time{}, report: report}
	return Check{OnExchange: k.see}
}

func (k *keptRuns) see(e apiserver.Exchange) {
	switch {
	case !e.Committed() || keepingLevels()[e.Key.Namespace] == "":
	case e.Resource == "configmaps" && e.Key.Namespace == overruled && e.After != nil:
		k.ignoredConfigMap = e.After.GetUID()
	case e.Resource == "events" && e.After != nil:
		if event := apiserver.As[corev1.Event](e.After); event.Reason == "IgnoredSetting" && k.reported[event.InvolvedObject.UID].IsZero() {
			k.reported[event.InvolvedObject.UID] = e.At
		}
	case e.Resource == "taskruns" || e.Resource == "pipelineruns":
		if e.Verb == "delete" && isController(e.Actor) {
			k.checkDeletion(e)
		}
		if e.After == nil {
			delete(k.runs, e.Before.GetUID())
		} else {
			k.runs[e.After.GetUID()] = e.After
		}
	}
}

// checkDeletion reports a violation if the deleted run, or one of its child runs, was protected from cleanup.
func (k *keptRuns) checkDeletion(e apiserver.Exchange) {
	early := func(uid types.UID) bool { return k.reported[uid].IsZero() || e.At.Sub(k.reported[uid]) < notice }
	if strings.HasPrefix(e.Key.Namespace, misreading) || e.Key.Namespace == overruled && early(k.ignoredConfigMap) {
		k.report("%s: the namespace's ConfigMap is invalid, or ignored without notice", e.Request)
	}
	for _, uid := range slices.Sorted(maps.Keys(k.runs)) {
		run := k.runs[uid]
		if owner := metav1.GetControllerOf(run); uid != e.Before.GetUID() && (owner == nil || owner.UID != e.Before.GetUID()) {
			continue
		}
		for _, m := range keepMarks() {
			if ignored := m.name == "exempt" && e.Key.Namespace == enforced; m.isOn(run) && (!ignored || early(uid)) {
				k.report("%s deletes %s, which has %s: %q", e.Request, run.GetName(), m.key, m.value)
			}
		}
	}
}
