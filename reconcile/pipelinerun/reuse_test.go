package pipelinerun

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/reconcile/rerun"
)

func rerunInput(t *testing.T, name string) objectCluster {
	t.Helper()
	return newObjectCluster(t, "", string(must(os.ReadFile("testdata/rerun/"+name+".yaml"))))
}

// copyRun creates a copy of the run named from, with additional labels and annotations.
func (c objectCluster) copyRun(from, name string, labels, annotations map[string]string) {
	c.t.Helper()
	source := c.pipelineRun(from)
	run := crds.PipelineRun{TypeMeta: source.TypeMeta,
		ObjectMeta: metav1.ObjectMeta{Name: name, Labels: source.Labels, Annotations: source.Annotations}, Spec: source.Spec}
	run.Spec.Status = ""
	for key, value := range labels {
		metav1.SetMetaDataLabel(&run.ObjectMeta, key, value)
	}
	for key, value := range annotations {
		metav1.SetMetaDataAnnotation(&run.ObjectMeta, key, value)
	}
	c.apply(text(run))
}

func (c objectCluster) rerun(source, name string) {
	c.t.Helper()
	c.copyRun(source, name, nil, map[string]string{crds.AnnotationRerunOf: source})
}

// step reconciles a PipelineRun until it makes no more progress, and returns the names of the child runs that it created.
func (c objectCluster) step(name string) string {
	c.t.Helper()
	c.created = nil
	for range 5 {
		must(c.rec.Reconcile(c.t.Context(), keyInSameNamespace(runKey, name)))
	}
	return strings.Join(c.created, " ")
}

func (c objectCluster) succeeds(child string, results ...string) {
	c.t.Helper()
	var all []crds.TaskRunResult
	for _, name := range results {
		all = append(all, crds.TaskRunResult{Name: name, Value: crds.NewString(child)})
	}
	c.patch(crds.ResourceTaskRuns, child, fmt.Sprintf(`{"status":{"results":%s}}`, text(all)))
	c.setCondition(child, corev1.ConditionTrue, "Succeeded")
}

func wantText(t *testing.T, got, want string) {
	t.Helper()
	if got != want {
		t.Fatalf("\n got %s\nwant %s", got, want)
	}
}

func TestRerunDoesNotRepeatAnIgnoredFailureIfTheDependentTaskSucceeded(t *testing.T) {
	c := rerunInput(t, "rerun-onerror-continue")
	wantText(t, c.complete("oe", "lint", "notify"), "lint notify publish")
	c.rerun("oe", "second")
	wantText(t, c.complete("second", "notify"), "notify")
	c.rerun("second", "run")
	wantText(t, c.complete("run"), "notify")
	wantText(t, c.run().Succeeded().Message,
		`Tasks Completed: 3 (Failed: 1 (Ignored: 1), Cancelled 0), Skipped: 0; reused from PipelineRun "second": lint (ignored failure), publish`)
}

func TestFinallyTaskInARerunSeesAnIgnoredFailureFromTheOriginalRun(t *testing.T) {
	c := newObjectCluster(t, "", `
kind: PipelineRun
metadata: {name: first}
spec:
  pipelineSpec:
    tasks:
    - {name: lint, onError: continue, matrix: {params: [{name: os, value: [a, b]}]}, taskSpec: &task {results: [{name: r}], steps: [{image: x}]}}
    - {name: publish, runAfter: [lint], taskSpec: *task}
    finally:
    - {name: notify, params: [{name: p, value: $(tasks.lint.status) $(tasks.publish.status)}], taskSpec: *task}
`)
	c.complete("first", "lint-1", "notify")
	c.rerun("first", "run")
	wantText(t, c.complete("run"), "notify")
	wantText(t, c.taskRun("run-notify").Spec.Params[0].Value.StringVal, "Failed Succeeded")
}

func TestRerunExplainsWhyItRepeatsASucceededTaskAndKeepsDependencyOrder(t *testing.T) {
	c := newObjectCluster(t, "", `
kind: PipelineRun
metadata: {name: first}
spec:
  pipelineSpec:
    tasks:
    - {name: scan, onError: continue, taskSpec: {results: [{name: r}, {name: score}], steps: [{image: x}]}}
    - {name: upload, params: [{name: p, value: $(tasks.scan.results.r)}], taskSpec: &task {results: [{name: r}], steps: [{image: x}]}}
    - {name: publish, runAfter: [scan], taskSpec: *task}
    - {name: gate, runAfter: [publish, upload], params: [{name: p, value: $(tasks.scan.results.score)}], taskSpec: *task}
    - {name: tell, runAfter: [publish], taskSpec: *task}
`)
	wantText(t, c.complete("first", "scan"), "publish scan upload")
	c.rerun("first", "run")
	wantText(t, c.step("run"), "run-scan")
	wantText(t, c.run().Succeeded().Message,
		`Tasks Completed: 0 (Failed: 0, Cancelled 0), Incomplete: 5, Skipped: 0; reused from PipelineRun "first": publish; `+
			`repeated after success: upload (it succeeded, but it uses a result of scan, which runs again)`)
	c.succeeds("run-scan", "r", "score")
	wantText(t, c.complete("run"), "gate tell upload")
	wantText(t, c.run().Succeeded().Reason, "Succeeded")
}

func TestRerunRepeatsTasksWhoseTaskRunsWereDeleted(t *testing.T) {
	c := rerunInput(t, "dashboard-rerun")
	c.complete("src", "test")
	c.Remove(crds.ResourceTaskRuns, "src-test")
	c.rerun("src", "second")
	wantText(t, c.complete("second"), "test")
	c.Remove(crds.ResourceTaskRuns, "src-build")
	c.rerun("src", "run")
	wantText(t, c.complete("run"), "build test")
	wantText(t, c.run().Succeeded().Reason, "Succeeded")
}

func TestPipelineRunCopiedFromARerunRunsEveryTaskInsteadOfReusingResults(t *testing.T) {
	dashboard := map[string]string{rerun.LabelDashboardRerunOf: "second"}
	for name, test := range map[string]struct {
		labels   map[string]string
		unmarked bool // an earlier release completed the rerun
	}{"kubectl": {}, "dashboard": {labels: dashboard}, "dashboard, earlier release": {dashboard, true}} {
		for _, deleted := range []bool{false, true} {
			t.Run(fmt.Sprint(name, deleted), func(t *testing.T) {
				c := rerunInput(t, "dashboard-rerun")
				c.complete("src", "test")
				c.rerun("src", "second")
				wantText(t, c.complete("second", "test"), "test")
				wantText(t, c.taskRun("second-test").Annotations[crds.AnnotationReuseRequest], "")
				if test.unmarked {
					c.patch(crds.ResourcePipelineRuns, "second", `{"metadata":{"annotations":{"`+crds.AnnotationReuseRequest+`":null}}}`)
				}
				if deleted {
					c.Remove(crds.ResourcePipelineRuns, "src")
				}
				c.copyRun("second", "third", test.labels, nil)
				wantText(t, c.complete("third", "test"), "build test")
				c.copyRun("third", "fourth", nil, nil)
				wantText(t, c.complete("fourth"), "build test")
				c.rerun("third", "run") // an explicit rerun of the copy reuses tasks despite the inherited metadata
				wantText(t, c.complete("run"), "test")
			})
		}
	}
}

func TestPendingRerunCreatedBeforeAnUpgradeStillReusesTasks(t *testing.T) {
	c := failedRelease(t)
	c.apply(releaseRun("run", "first") + "  status: PipelineRunPending\n")
	c.complete("run")
	c.Remove(crds.ResourcePipelineRuns, "first")
	c.patch(crds.ResourcePipelineRuns, "run",
		fmt.Sprintf(`{"metadata":{"annotations":{%q:null}},"spec":{"status":null},"status":{"annotations":{%q:null,%q:%q}}}`,
			crds.AnnotationReuseRequest, rerun.AnnotationRepeated, rerun.AnnotationReused,
			`{"clone":[{"pipelineRun":"first","name":"first-clone","reason":"Succeeded","results":[{"name":"r","value":"bsd"}]}],`+
				`"test":[{"pipelineRun":"first","name":"first-test-2","reason":"Succeeded","matrix":{"os":"bsd"},"results":[{"name":"r","value":"x"}]}]}`))
	wantText(t, c.complete("run"), "deploy lint notify report test-0 test-1")
	wantText(t, c.run().Annotations[crds.AnnotationReuseRequest], "run/first")
}

func resultNames(results []crds.PipelineRunResult) string {
	var names []string
	for _, r := range results {
		names = append(names, r.Name+"="+r.Value.StringVal)
	}
	return strings.Join(names, " ")
}

// rerunWithImageResults completes a rerun that reuses the IMAGE_URL and IMAGE_DIGEST results of a build task. It first patches
// the named PipelineRun, which is either the original ("src") or the rerun ("run").
func rerunWithImageResults(t *testing.T, name, patch string) *crds.PipelineRun {
	t.Helper()
	c := rerunInput(t, "chains-rerun")
	c.step("src")
	c.succeeds("src-build", "IMAGE_URL", "IMAGE_DIGEST", "CHAINS-GIT_URL", "CHAINS-GIT_COMMIT")
	c.complete("src", "test")
	wantText(t, resultNames(c.pipelineRun("src").Status.Results), "IMAGE_URL=src-build IMAGE_DIGEST=src-build")
	c.rerun("src", "run")
	c.patch(crds.ResourcePipelineRuns, name, patch)
	wantText(t, c.complete("run"), "test")
	return c.run()
}

func TestRerunKeepsImageResultsAndDisablesSigningIfTektonChainsIsNotDetected(t *testing.T) {
	run := rerunWithImageResults(t, "src", `{"metadata":{"finalizers":["results.tekton.dev/pipelinerun"],"annotations":{"chains.tekton.dev/signed":"failed"}}}`)
	wantText(t, resultNames(run.Status.Results), "IMAGE_URL=src-build IMAGE_DIGEST=src-build")
	wantText(t, run.Status.Annotations[rerun.AnnotationWithheld]+run.Annotations["chains.tekton.dev/signed"], "failed")
	wantText(t, run.Succeeded().Message, `Tasks Completed: 2 (Failed: 0, Cancelled 0), Skipped: 0; reused from PipelineRun "src": build`)
}

func TestRerunHidesReusedImageResultsFromTektonChains(t *testing.T) {
	const finalizer = `{"metadata":{"finalizers":["chains.tekton.dev/pipelinerun"]}}`
	for _, run := range []*crds.PipelineRun{
		rerunWithImageResults(t, "run", finalizer),
		rerunWithImageResults(t, "src", finalizer),
		rerunWithImageResults(t, "src", `{"metadata":{"annotations":{"chains.tekton.dev/signed":"true"}}}`),
	} {
		var withheld []crds.PipelineRunResult
		mustSucceed(json.Unmarshal([]byte(run.Status.Annotations[rerun.AnnotationWithheld]), &withheld))
		wantText(t, resultNames(run.Status.Results)+run.Annotations["chains.tekton.dev/signed"], "")
		wantText(t, resultNames(withheld), "IMAGE_URL=src-build IMAGE_DIGEST=src-build")
		wantText(t, run.Succeeded().Message, `Tasks Completed: 2 (Failed: 0, Cancelled 0), Skipped: 0; reused from PipelineRun "src": build; `+
			`results moved to status.annotations[millrace.dev/withheld-results] because their provenance would lack the reused tasks: IMAGE_URL, IMAGE_DIGEST`)
	}
}

func TestRerunPreventsSigningOfArtifactsThatDependOnReusedTasks(t *testing.T) {
	for emitted, signed := range map[string]string{"r": "", "IMAGES": "failed"} {
		c := newObjectCluster(t, "", `
kind: PipelineRun
metadata: {name: first, finalizers: [chains.tekton.dev/pipelinerun]}
spec:
  pipelineSpec:
    results:
    - {name: commit, value: $(tasks.clone.results.r)}
    - {name: IMAGES, value: $(tasks.build.results.r)}
    - {name: jar-ARTIFACT_DIGEST, value: $(tasks.build.results.r)}
    - {name: docs-IMAGE_DIGEST, value: $(tasks.docs.results.r)}
    tasks:
    - {name: clone, taskSpec: &task {results: [{name: r}, {name: IMAGES}], steps: [{image: x}]}}
    - {name: docs, taskSpec: *task}
    - {name: build, runAfter: [clone], taskSpec: *task}
    - {name: push, runAfter: [clone], taskSpec: *task}
`)
		c.step("first")
		c.succeeds("first-clone", "r")
		c.complete("first", "build", "push")
		c.setCondition("first-docs", corev1.ConditionFalse, "Failed")
		c.step("first")
		c.rerun("first", "run")
		c.step("run")
		c.succeeds("run-docs", "r", "IMAGES")
		c.succeeds("run-build", "r")
		c.succeeds("run-push", emitted)
		c.step("run")
		wantText(t, resultNames(c.run().Status.Results), "commit=first-clone docs-IMAGE_DIGEST=run-docs")
		wantText(t, c.run().Annotations["chains.tekton.dev/signed"], signed)
	}
}

func TestPipelineChangeSinceTheOriginalRunIsDetected(t *testing.T) {
	document := strings.Replace(rerunPipeline, "steps: [{image: x}]",
		`steps: [{image: x, script: "$(params.version) $(context.pipelineRun.uid) $(context.pipeline.name)"}]`, 1)
	c := newObjectCluster(t, "", document, releaseRun("first", ""))
	c.complete("first", "deploy")
	c.rerun("first", "run")
	c.complete("run")
	for _, name := range []string{"first", "run"} {
		pipeline := must(c.GetPipeline(t.Context(), keyInSameNamespace(runKey, "release")))
		pipeline.Spec.Params[0].Type = crds.ParamTypeString // the admission webhook would set this default
		for _, task := range append(pipeline.Spec.Tasks, pipeline.Spec.Finally...) {
			task.TaskSpec.Results[0].Type = "string"
		}
		if !RanPipeline(c.pipelineRun(name), pipeline) {
			t.Errorf("%s did not run the unchanged Pipeline", name)
		}
		pipeline.Spec.Tasks[3].Params[0].Value.StringVal = "$(context.pipelineRun.name) $(tasks.clone.results.r)"
		if RanPipeline(c.pipelineRun(name), pipeline) {
			t.Errorf("%s ran the changed Pipeline", name)
		}
	}
}
