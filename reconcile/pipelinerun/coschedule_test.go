package pipelinerun

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/reconcile/coschedule"
	"millrace/reconcile/pipelinerun/internal/planner"
	"millrace/reconcile/pipelinerun/internal/runinfo"
	"millrace/test/util/fakeapi"
)

func TestRunStartedByTektonOrAnOlderReleaseKeepsItsPVC(t *testing.T) {
	for name, tc := range map[string]struct {
		flags, claim, assistant string
		legacy, deleted         bool
	}{
		"Tekton, workspaces": {flags: `{"coschedule":"workspaces"}`, claim: "pvc-aeebf92110", assistant: "affinity-assistant-23a94215da"},
		"Tekton, disabled":   {flags: `{"coschedule":"disabled"}`, claim: "pvc-aeebf92110"},
		"Tekton, pipelineruns": {flags: `{"coschedule":"pipelineruns"}`, claim: "pvc-aeebf92110-affinity-assistant-acba255121-0",
			assistant: "affinity-assistant-acba255121", deleted: true},
		"Tekton, no provenance":   {flags: "null", claim: "pvc-aeebf92110"},
		"Millrace":                {flags: `{"keepPodOnCancel":false}`, claim: "pvc-8e45afad37", legacy: true},
		"Millrace, no provenance": {flags: "null", claim: "pvc-8e45afad37", legacy: true},
	} {
		t.Run(name, func(t *testing.T) {
			c := newObjectCluster(t, "", withClaim)
			c.patch(crds.ResourcePipelineRuns, "run", fmt.Sprintf(`{"status":{"startTime":%s,"pipelineSpec":%s,"provenance":{"featureFlags":%s}}}`,
				text(metav1.Now()), text(c.run().Spec.PipelineSpec), tc.flags))
			mustSucceed(c.CreateClaim(t.Context(), &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: tc.claim}}))
			if tc.assistant != "" {
				meta := metav1.ObjectMeta{Name: tc.assistant, OwnerReferences: []metav1.OwnerReference{runinfo.OwnerReference(c.run())}}
				mustSucceed(c.CreateObject(t.Context(), planner.KindStatefulSet, &metav1.PartialObjectMetadata{ObjectMeta: meta}))
			}
			must(c.rec.Reconcile(t.Context(), runKey))
			c.restart()
			must(c.rec.Reconcile(t.Context(), runKey))
			child := c.taskRun("run-a")
			if got := child.Spec.Workspaces[0].PersistentVolumeClaim.ClaimName; got != tc.claim || len(c.names(planner.KindPVC)) != 1 {
				t.Errorf("the task mounts %s of %v, want only %s", got, c.names(planner.KindPVC), tc.claim)
			}
			if got := child.Annotations[coschedule.AnnotationAssistant]; got != tc.assistant || runinfo.IsLegacy(c.run()) != tc.legacy {
				t.Errorf("assistant %q, legacy %t", got, runinfo.IsLegacy(c.run()))
			}
			c.setCondition("run-a", corev1.ConditionTrue, "Succeeded")
			c.settle(nil)
			if sets, claims := c.names(planner.KindStatefulSet), c.names(planner.KindPVC); len(sets) > 0 || (len(claims) == 0) != tc.deleted {
				t.Errorf("left %v and %v", sets, claims)
			}
		})
	}
}

func TestAffinityAssistantAndPVCAreCleanedUpDespiteACrashAtAnyAPICall(t *testing.T) {
	for _, tc := range []struct {
		mode, annotation string
		sets, claimsLeft int
	}{
		{coschedule.Workspaces, "", 0, 1},
		{coschedule.Workspaces, "yes", 0, 1},
		{coschedule.Workspaces, "true", 0, 0},
		{coschedule.Disabled, "true", 0, 1},
		{coschedule.PipelineRuns, "", 1, 0},
		{coschedule.Isolate, "", 1, 0},
	} {
		for call := range 28 {
			c := newObjectCluster(t, tc.mode, withClaim)
			c.patch(crds.ResourcePipelineRuns, "run", fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, crds.AnnotationAutoCleanupPVC, tc.annotation))
			c.Faults[call/2] = []fakeapi.Fault{fakeapi.LostRequest, fakeapi.LostReply}[call%2]
			c.settle(c.restart)
			got := []int{len(c.names(planner.KindStatefulSet)), len(c.names(planner.KindPVC))}
			c.setCondition("run-a", corev1.ConditionTrue, "Succeeded")
			c.settle(c.restart)
			got = append(got, len(c.names(planner.KindStatefulSet)), len(c.names(planner.KindPVC)))
			if want := []int{tc.sets, 1, 0, tc.claimsLeft}; !slices.Equal(got, want) || !c.run().IsSuccessful() {
				t.Fatalf("%+v, fault %d: StatefulSets and PVCs during and after the run: %v, want %v", tc, call, got, want)
			}
		}
	}
}

func TestRunSucceedsWithAWarningIfDeletingItsAffinityAssistantIsForbidden(t *testing.T) {
	c := newObjectCluster(t, coschedule.PipelineRuns, withClaim)
	c.settle(nil)
	c.setCondition("run-a", corev1.ConditionTrue, "Succeeded")
	c.Faults[len(c.Calls)+1] = fakeapi.Forbidden
	c.settle(nil)
	if events := strings.Join(c.events, "\n"); !c.run().IsSuccessful() || !strings.Contains(events, "Warning CleanupFailed: cannot delete StatefulSet") {
		t.Errorf("%+v\n%s", c.run().Succeeded(), events)
	}
}

func TestCoscheduleModeDeterminesWhichTasksShareANode(t *testing.T) {
	// want has one character per task: the name of the first task that it must share a node with, or "-" if it can run on any node.
	for _, tc := range []struct{ mode, last, want string }{
		{coschedule.Workspaces, "[{name: alias}]", "aac-c"},
		{coschedule.Workspaces, "[{name: one}, {name: two}]", "aaa-a"},
		{coschedule.PipelineRuns, "[]", "aaaaa"},
		{coschedule.Disabled, "[]", "-----"},
	} {
		c := newObjectCluster(t, tc.mode, `
kind: PipelineRun
metadata: {name: run}
spec:
  params: [{name: claim, value: mine}]
  workspaces:
  - {name: one, volumeClaimTemplate: {spec: {}}}
  - {name: two, persistentVolumeClaim: {claimName: mine}}
  - {name: alias, persistentVolumeClaim: {claimName: $(params.claim)}}
  - {name: scratch, emptyDir: {}}
  pipelineSpec:
    tasks:
    - {name: a, workspaces: [{name: one}], taskSpec: &task {steps: [{image: x}]}}
    - {name: b, taskSpec: {steps: [{image: x, workingDir: $(workspaces.one.path)}]}}
    - {name: c, workspaces: [{name: two}], taskSpec: *task}
    - {name: d, workspaces: [{name: scratch}], taskSpec: *task}
    - {name: e, workspaces: `+tc.last+`, taskSpec: *task}
`)
		c.settle(nil)
		first := map[string]rune{"": '-'}
		got := strings.Map(func(task rune) rune {
			child := c.taskRun("run-" + string(task))
			group := child.Labels[coschedule.LabelGroup] + child.Annotations[coschedule.AnnotationAssistant]
			if first[group] == 0 {
				first[group] = task
			}
			return first[group]
		}, "abcde")
		if got != tc.want {
			t.Errorf("%+v: got %s", tc, got)
		}
	}
}
