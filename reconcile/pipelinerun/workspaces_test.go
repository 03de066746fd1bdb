package pipelinerun

import (
	"testing"
	"testing/synctest"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

func TestSubPathCannotEscapeTheWorkspace(t *testing.T) {
	for asked, want := range map[string]string{
		"":              "team/a",
		"src":           "team/a/src",
		"src/../lib":    "team/a/lib",
		"../b":          "team/a/b",
		"src/../../../": "team/a",
		"/etc":          "team/a/etc",
		"..":            "team/a",
	} {
		w := newWorld(t, parse(t, `
metadata: {name: run}
spec:
  params: [{name: dir, value: "`+asked+`"}]
  workspaces: [{name: w, subPath: team/a, emptyDir: {}}]
  pipelineSpec:
    params: [{name: dir}]
    workspaces: [{name: w}]
    tasks:
    - name: a
      workspaces: [{name: w, subPath: $(params.dir)}]
      taskSpec: {workspaces: [{name: w}], steps: [{image: x}]}
`))
		w.reconcile()
		created := w.taskRuns["run-a"]
		if created == nil || len(created.Spec.Workspaces) != 1 || created.Spec.Workspaces[0].SubPath != want {
			t.Errorf("%q: %+v, want %q", asked, created, want)
		}
	}
}

// The annotation lists the PVCs that a parent PipelineRun created from templates. A TaskRun whose PVC is missing
// uses it to decide whether the PVC can still appear.
func TestChildIsAnnotatedWithItsPipelinesPVCs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: run}
spec:
  workspaces:
  - {name: source, volumeClaimTemplate: {metadata: {name: src}}}
  - {name: cache, volumeClaimTemplate: {metadata: {name: big}}}
  - {name: theirs, persistentVolumeClaim: {claimName: shared}}
  pipelineSpec:
    workspaces: [{name: source}, {name: cache}, {name: theirs}]
    tasks:
    - {name: both, workspaces: [{name: source}, {name: cache}], taskSpec: {steps: [{image: x}]}}
    - {name: none, workspaces: [{name: theirs}], taskSpec: {steps: [{image: x}]}}
    - name: within
      workspaces: [{name: source}]
      pipelineSpec:
        workspaces: [{name: source}]
        tasks: [{name: one, workspaces: [{name: source}], taskSpec: {steps: [{image: x}]}}]
`)
		c.settleAll()
		claim := func(name, template string) string {
			return templateClaimName(c.pipelineRun("run"),
				crds.WorkspaceBinding{Name: name, VolumeClaimTemplate: &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: template}}})
		}
		source, cache := claim("source", "src"), claim("cache", "big")
		for name, want := range map[string]string{"run-both": source + "," + cache, "run-none": "", "run-within-one": source} {
			if got := c.taskRun(name).Annotations["millrace.dev/pipeline-claims"]; got != want {
				t.Errorf("%s has the annotation %q, want %q", name, got, want)
			}
		}
	})
}
