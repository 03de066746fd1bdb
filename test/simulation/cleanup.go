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

// Cleanup deletes finished runs after a TTL in the namespace "expiring", and beyond a history limit in the namespace "limited".
const (
	expiring, cleanupTTL    = "expiring", 40 * time.Second
	limited, cleanupHistory = "limited", 1

	// exemption is the TTL annotation. A run that sets it to -1 or to an invalid value must never be cleaned up.
	exemption = "pruner.tekton.dev/ttlSecondsAfterFinished"
)

// cleanupUsers configures automatic cleanup and creates runs. Some runs are recreated with the same name around the time that their TTL expires.
func cleanupUsers(w *World) {
	policy := func(ns, name, key, format string, args ...any) {
		w.configMap(ns, name, map[string]string{key: fmt.Sprintf(format, args...)})
	}
	policy(namespace, "tekton-pruner-default-spec", "global-config",
		"namespaces: {%s: {ttlSecondsAfterFinished: %d}, %s: {enforcedConfigLevel: namespace}, %s}", expiring,
		cleanupTTL/time.Second, limited, keepingEntries())
	policy(limited, "tekton-pruner-namespace-spec", "ns-config",
		"{historyLimit: %d, taskRuns: [{selector: [{matchAnnotations: {%s: '-1'}}, {matchAnnotations: {%[2]s: never}}], historyLimit: 100}]}",
		cleanupHistory, exemption)
	keepUsers(w)
	w.tasks(expiring, limited)
	seed := w.Plan.Seed
	for _, ns := range []string{expiring, limited} {
		at := func(name string) time.Duration {
			return seed.Between(0, w.workload.Duration-3*time.Minute, "created", ns, name)
		}
		for i, what := range []runTemplate{oneStep, oneStep, failingMiddle, failingMiddle, lasting(2 * cleanupTTL)} {
			name := fmt.Sprint("run-", i)
			w.creates(at(name), ns, name, what)
		}
		w.addsFinalizer(at("run-1"), "taskruns", ns, "run-1")
		w.recreates(at("run-0")+seed.Between(cleanupTTL, 2*cleanupTTL, "recreated", ns), ns, "run-0", lasting(cleanupTTL))
		for _, name := range []string{"pipe-0", "pipe-1"} {
			w.createsPipeline(at(name), ns, name, pipelineTemplates()[0])
		}
		w.addsFinalizer(at("pipe-1"), "pipelineruns", ns, "pipe-1")
		for _, value := range []string{"-1", "never"} {
			name := "exempt" + value
			w.does(at(name), "user run", ns+"/"+name, func() {
				spec, expect := oneStep(drawer(seed, ns+"/"+name))
				run := &crds.TaskRun{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name, Annotations: expect.annotation()}, Spec: spec}
				run.Annotations[exemption] = value
				_, _ = w.user.Create("taskruns", run)
			})
		}
	}
}

func (w *World) configMap(ns, name string, data map[string]string) {
	_, _ = w.Server.Actor("cluster").Create("configmaps", &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name}, Data: data})
}

// A finishedRun is a completed run that cleanup may delete: no PipelineRun owns it, and no annotation exempts it.
type finishedRun struct {
	key                types.NamespacedName
	resource           string
	outcome            corev1.ConditionStatus
	created, completed time.Time
	gone               bool
}

// asFinishedRun returns nil for a run that cleanup must never delete.
func asFinishedRun(resource string, o *apiserver.Object) *finishedRun {
	if len(o.GetOwnerReferences()) > 0 || o.GetAnnotations()[exemption] != "" {
		return nil
	}
	r := &finishedRun{key: types.NamespacedName{Namespace: o.GetNamespace(), Name: o.GetName()}, resource: resource, created: o.GetCreationTimestamp().Time}
	if resource == "taskruns" {
		if run := apiserver.As[crds.TaskRun](o); run.IsDone() {
			r.outcome, r.completed = run.Succeeded().Status, run.Status.CompletionTime.Time
			return r
		}
	} else if run := apiserver.As[crds.PipelineRun](o); run.IsDone() {
		r.outcome, r.completed = run.Succeeded().Status, run.Status.CompletionTime.Time
		return r
	}
	return nil
}

type finishedRuns map[types.UID]*finishedRun

// selects reports whether run r exceeds the cleanup TTL or history limit. If stale is true, runs that are already deleted still count towards
// the history limit, because the controller's cache may still contain them.
func (all finishedRuns) selects(r *finishedRun, now time.Time, stale bool) bool {
	newer := 0
	for _, other := range all {
		if other != r && other.key.Namespace == limited && other.resource == r.resource && other.outcome == r.outcome &&
			!other.created.Before(r.created) && (stale || !other.gone) {
			newer++
		}
	}
	return r.key.Namespace == expiring && now.Sub(r.completed) >= cleanupTTL || r.key.Namespace == limited && newer >= cleanupHistory
}

func (all finishedRuns) see(e apiserver.Exchange, report report) {
	if !e.Committed() || e.Resource != "taskruns" && e.Resource != "pipelineruns" || keepingLevels()[e.Key.Namespace] != "" {
		return
	}
	if e.Verb == "delete" && isController(e.Actor) {
		if r := all[e.Before.GetUID()]; r == nil || !all.selects(r, e.At, true) {
			report("%s: the cleanup policy does not select this run", e.Request)
		}
		if e.UID == "" {
			report("%s has no UID precondition", e.Request)
		}
	}
	if e.After == nil {
		if r := all[e.Before.GetUID()]; r != nil {
			r.gone = true
		}
	} else if r := asFinishedRun(e.Resource, e.After); r != nil {
		all[e.After.GetUID()] = r
	}
}

// cleanupFollowsPolicy checks that the controller deletes only runs that exceed the TTL or history limit, and that no such run remains at the end.
func cleanupFollowsPolicy(f *Facts, report report) Check {
	all := finishedRuns{}
	return Check{
		OnExchange: func(e apiserver.Exchange) { all.see(e, report) },
		OnEnd: func() {
			for _, r := range all {
				if !r.gone && all.selects(r, f.QuietStart, false) {
					report("the cleanup policy selects %s %s, which still exists", r.resource, r.key)
				}
			}
		},
	}
}
