package pipelinerun

// These tests need the Go API of the Reconciler. Its other tests are the transcripts in testdata.

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/api/defaulting"
)

var twoTasks = runOfTasks("", `
    - {name: a, taskSpec: &task {results: [{name: r}], steps: [{image: x}]}}
    - {name: b, params: [{name: p, value: $(tasks.a.results.r)}], taskSpec: *task}`)

// Reading the settings once keeps a reconcile consistent if the configuration changes while it runs.
func TestReconcileReadsSettingsOnce(t *testing.T) {
	h, reads := newHarness(t, twoTasks), 0
	h.reconciler().parts.Settings = func(_ string, config *Config) {
		reads++
		config.Release = "from-the-settings"
	}
	if h.Do("reconcile once"); reads != 1 {
		t.Errorf("one reconcile read the settings %d times, want once", reads)
	}
	h.wantOutput("get taskrun run-a .metadata.annotations[pipeline.tekton.dev/release]", "from-the-settings")
}

func TestReconcilerNeedsOnlyCachesClientAndGate(t *testing.T) {
	h := newHarness(t, twoTasks)
	h.Do("patch pipelinerun run\nspec: {workspaces: [{name: w, volumeClaimTemplate: {}}]}")
	r := New(Config{}, Parts{Caches: h.caches, Client: h.reconciler().parts.Client, Gate: h.Gate}, AllFeatures(FeatureParts{}))
	for _, child := range []string{"run-a", "run-b"} {
		must(r.Reconcile(t.Context(), runKey))
		h.Do("complete taskrun " + child + "\nresults: [{name: r, value: x}]")
	}
	must(r.Reconcile(t.Context(), runKey))
	if run := h.pipelineRun("run"); !run.IsSuccessful() {
		t.Errorf("after both tasks succeeded: got the condition %+v, want success", run.Succeeded())
	}
}

// A restart empties the cache of decoded runs, so the test compares the final status with and without restarts.
func TestCachedDecodedRunMatchesAFreshDecode(t *testing.T) {
	finalStatus := func(restart bool) (status crds.PipelineRunStatus) {
		synctest.Test(t, func(t *testing.T) {
			h := newHarness(t, twoTasks)
			for _, child := range []string{"run-a", "run-b"} {
				h.Do("reconcile")
				if restart {
					h.Restart()
				}
				h.Do("complete taskrun " + child + "\nresults: [{name: r, value: x}]")
			}
			h.Do("reconcile")
			status = h.pipelineRun("run").Status
		})
		return status
	}
	if diff := cmp.Diff(finalStatus(true), finalStatus(false)); diff != "" {
		t.Errorf("with restarts (-), without (+):\n%s", diff)
	}
}

// A read from the API server shows that the child completed. Meanwhile the cache gets an older copy of the child, without results.
func TestResultsComeFromTheLiveReadWhenTheCachedChildIsStale(t *testing.T) {
	h := newHarness(t, twoTasks)
	h.Do("reconcile")
	old := *h.taskRun("run-a")
	h.Do("cache forget taskrun run-a")
	h.Do("complete taskrun run-a\nresults: [{name: r, value: x}]")
	h.reconciler().parts.Caches.TaskRun = func(types.NamespacedName) (crds.TaskRun, bool, error) { return old, true, nil }
	h.Do("reconcile once")
	h.wantOutput("get taskrun run-b .spec.params[p].value", "x")
	h.wantOutput("get pipelinerun run .status.conditions[0].reason", "Running")
}

func TestHasUnendedReportsARunningChildOfEachKind(t *testing.T) {
	for _, kind := range []string{crds.KindTaskRun, crds.KindCustomRun, crds.KindPipelineRun} {
		h := newHarness(t)
		before := h.reconciler().HasUnended("parent")
		h.Do("apply\n{kind: " + kind + ", metadata: {name: child, ownerReferences: [{controller: true, kind: PipelineRun, name: run, uid: parent}]}}")
		if after := h.reconciler().HasUnended("parent"); before || !after {
			t.Errorf("HasUnended is %t without children and %t with a running %s, want false and true", before, after, kind)
		}
	}
}

// HasUnended must stay true until a cancelled child TaskRun has completed, so that the parent is still reconciled.
func TestHasUnendedHoldsUntilACancelledChildCompletes(t *testing.T) {
	h := newHarness(t, twoTasks)
	h.Do("reconcile")
	h.Do("patch pipelinerun run\nspec: {status: Cancelled}")
	h.Do("reconcile")
	uid := h.pipelineRun("run").UID
	if cancelled, unended := h.taskRun("run-a").IsCancelled(), h.reconciler().HasUnended(uid); !cancelled || !unended {
		t.Errorf("after the run's cancellation: the child's IsCancelled is %t and HasUnended is %t, want both true", cancelled, unended)
	}
	if h.Do("complete taskrun run-a reason=TaskRunCancelled"); h.reconciler().HasUnended(uid) {
		t.Error("after the child's completion: HasUnended is true, want false")
	}
}

func TestStatusOmitsDescriptionsUnlessConfiguredToKeepThem(t *testing.T) {
	for omit, want := range map[string]struct {
		inStatus int
		inChild  string
	}{"true": {0, "not set"}, "false": {4, "prose"}} {
		h := newHarness(t, runOfTasks("", `
    - {name: a, description: prose, taskSpec: {description: prose, results: [{name: r}], steps: [{image: $(params.p)}]}}
    description: prose
    results: [{name: r, description: prose, value: $(tasks.a.results.r)}]
    params: [{name: p, default: x}]`))
		h.Do("config\nomitDescriptions: " + omit)
		h.Do("reconcile")
		h.wantOutput("get taskrun run-a .spec.taskSpec.description", want.inChild)
		run := h.pipelineRun("run")
		if got := strings.Count(text(run.Status.PipelineSpec), "prose"); got != want.inStatus {
			t.Errorf("omitDescriptions=%s: got %d descriptions in the status, want %d", omit, got, want.inStatus)
		}
		defaulting.Defaults{}.PipelineSpec(run.Spec.PipelineSpec)
		if !RanPipeline(run, &crds.Pipeline{Spec: *run.Spec.PipelineSpec}) {
			t.Errorf("omitDescriptions=%s: RanPipeline is false for the run's own pipeline, want true", omit)
		}
	}
}

func TestPipelineChangeSinceTheOriginalRunIsDetected(t *testing.T) {
	h := newHarness(t, `
kind: Pipeline
metadata: {name: release}
spec:
  params: [{name: version}]
  workspaces: [{name: w}]
  tasks:
  - name: clone
    taskSpec: &task {results: [{name: r}], steps: [{image: x, script: $(params.version) $(context.pipelineRun.uid) $(context.pipeline.name)}]}
  - {name: deploy, workspaces: [{name: w}], params: [{name: p, value: $(params.version) $(tasks.clone.results.r)}], taskSpec: *task}
  - {name: never, when: [{input: a, operator: in, values: [b]}], taskSpec: *task}
  - {name: test, matrix: {params: [{name: os, value: [linux, $(tasks.clone.results.r)]}]}, taskSpec: *task}
  finally:
  - {name: notify, params: [{name: p, value: $(tasks.clone.status)}], taskSpec: *task}
---
kind: PipelineRun
metadata: {name: first}
spec:
  pipelineRef: {name: release}
  params: [{name: version, value: v1}]
  workspaces: [{name: w, subPath: $(context.pipelineRun.name), volumeClaimTemplate: {spec: {}}}]`)
	h.Do("finish first failing=first-deploy")
	h.Do("rerun first second")
	h.Do("finish second")
	for _, name := range []string{"first", "second"} {
		pipeline := stored[crds.Pipeline](h, crds.KindPipeline, "release")
		defaulting.Defaults{}.PipelineSpec(&pipeline.Spec) // as the admission webhook would
		if !RanPipeline(h.pipelineRun(name), pipeline) {
			t.Errorf("RanPipeline is false for %s and the unchanged Pipeline, want true", name)
		}
		pipeline.Spec.Tasks[1].Params[0].Value.StringVal = "$(context.pipelineRun.name) $(tasks.clone.results.r)"
		if RanPipeline(h.pipelineRun(name), pipeline) {
			t.Errorf("RanPipeline is true for %s and a changed Pipeline, want false", name)
		}
	}
}
