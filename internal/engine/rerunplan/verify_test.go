package rerunplan

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/test/util/require"
)

// failedRun is a cluster in which the task test has failed after clone, and no task but clone has written to the PVC.
const failedRun = `
source:
  metadata: {name: src, uid: src}
  spec: {workspaces: [{name: w, volumeClaimTemplate: {}}, {name: settings, configMap: {name: flags}}]}
  status:
    conditions: [{type: Succeeded, status: "False"}]
    completionTime: "2026-01-01T00:01:00Z"
    pipelineSpec:
      tasks:
      - {name: clone, workspaces: [{name: w}, {name: settings}]}
      - {name: lint, runAfter: [clone], workspaces: [{name: w}]}
      - {name: test, runAfter: [clone], workspaces: [{name: w}]}
      - {name: notify, runAfter: [test]}
      finally: [{name: last, workspaces: [{name: w}]}]
    childReferences:
    - {kind: TaskRun, name: clone, pipelineTaskName: clone}
    - {kind: TaskRun, name: lint, pipelineTaskName: lint}
    - {kind: TaskRun, name: test, pipelineTaskName: test}
    - {kind: TaskRun, name: last, pipelineTaskName: last}
claim: {metadata: {name: pvc, ownerReferences: [{kind: PipelineRun, name: src, uid: src}]}}
versions: {ConfigMap/flags: "1", Task/clone: "1"}
children:
  clone:
    spec: &mounts {workspaces: [{name: w, persistentVolumeClaim: {claimName: pvc}}]}
    status:
      conditions: &succeeded [{type: Succeeded, status: "True"}]
      annotations: {millrace.dev/writes: pvc changed /code, millrace.dev/reads: '{"ConfigMap/flags": "1", "Task/clone": "1"}'}
  lint:
    spec: *mounts
    status: {conditions: *succeeded, completionTime: "2026-01-01T00:00:30Z", annotations: &unchanged {millrace.dev/writes: pvc unchanged}}
  test:
    spec: *mounts
    status:
      conditions: [{type: Succeeded, status: "False"}]
      startTime: "2026-01-01T00:00:10Z"
      completionTime: "2026-01-01T00:00:20Z"
      annotations: *unchanged
  last:
    spec: *mounts
    status: {conditions: *succeeded, annotations: *unchanged}
`

// verifyWith merges patches into failedRun, and describes the verdict.
func verifyWith(t *testing.T, patches ...string) string {
	t.Helper()
	var cluster struct {
		Source   *crds.PipelineRun
		Run      *crds.PipelineRun
		Claim    *metav1.PartialObjectMetadata
		Versions Reads
		Children map[string]*crds.TaskRun
	}
	merged := []byte("{}")
	for _, text := range append([]string{failedRun}, patches...) {
		patch, err := yaml.YAMLToJSON([]byte(text))
		require.NoError(t, err)
		merged, err = jsonpatch.MergePatch(merged, patch)
		require.NoError(t, err)
	}
	require.NoError(t, json.Unmarshal(merged, &cluster))
	facts := Facts{
		Run:     cmp.Or(cluster.Run, &crds.PipelineRun{UID: "new", Spec: cluster.Source.Spec}),
		Claims:  map[string]*metav1.PartialObjectMetadata{"w": cluster.Claim},
		Version: func(kind, name string) (string, error) { return cluster.Versions[kind+"/"+name], nil },
		Child: func(_, name string) (record *Record, _ error) {
			if run := cluster.Children[name]; run != nil {
				run.OwnerReferences = []metav1.OwnerReference{{UID: "src", Controller: new(true)}}
				record = &Record{Object: run, Status: run.Succeeded().Status, Cancelled: run.IsCancelled()}
			}
			return record, nil
		},
	}
	plan, err := Decide(cluster.Source, facts.Child)
	require.NoError(t, err)
	verdict, err := Verify(cluster.Source, plan, facts)
	if errors.As(err, new(UploadError)) {
		return "refused: " + err.Error()
	}
	require.NoError(t, err)
	return cmp.Or(verdict.Obstacle, fmt.Sprint("reuse with ", slices.Sorted(maps.Keys(verdict.Claims)), slices.Sorted(maps.Keys(verdict.Reads))))
}

func TestVerifyAllowsReuseOnlyIfAFullRunWouldFindTheSame(t *testing.T) {
	const (
		reuse    = "reuse with [w] [ConfigMap/flags Logins/default Task/clone]"
		readOnly = "; if the task only reads, declare its workspace readOnly"
		upload   = "source: {metadata: {annotations: {millrace.dev/local-source: w}}, spec: {workspaces: [{name: w, persistentVolumeClaim: {claimName: pvc}}]}}"
		isRerun  = `source: {status: {annotations: {millrace.dev/origin: old/old, millrace.dev/pvc.w: pvc,
  millrace.dev/reused: '{"clone": [{"name": "gone"}]}'},
  childReferences: [{kind: TaskRun, name: test, pipelineTaskName: test}]}}`
	)
	child := func(name, fields string) string { return "children: {" + name + ": " + fields + "}" }
	reports := func(name, writes string) string {
		return child(name, "{status: {annotations: {millrace.dev/writes: "+writes+"}}}")
	}
	mounts := func(name, fields string) string {
		return child(name, "{spec: {workspaces: [{name: w, persistentVolumeClaim: {claimName: pvc}, "+fields+"}]}}")
	}
	const onlyRemaining = "; use taskRunSpecs to change only those of the remaining tasks"
	withSpec := func(fields string) string {
		return "run: {spec: {workspaces: [{name: w, volumeClaimTemplate: {}}, {name: settings, configMap: {name: flags}}], " + fields + "}}"
	}
	changedBy := func(task string) string { return `"/code" in the workspace "w" changed while task "` + task + `" ran` }
	silent := func(task string) string {
		return `task "` + task + `" may have changed the workspace "w": TaskRun "` + task + `" did not report its changes` + readOnly
	}
	for _, c := range []struct {
		name, want string
		patches    []string
	}{
		{"a flaky test that wrote nothing", reuse, nil},
		{"a formatter that corrects a file and fails", changedBy("test"), []string{reports("test", "pvc changed /code")}},
		{"a change through the second mount", changedBy("test"), []string{reports("test", `"pvc unchanged\npvc changed /code\npvc unchanged"`)}},
		{"a change by an earlier attempt", changedBy("test"), []string{
			child("test", "{status: {retriesStatus: [{annotations: {millrace.dev/writes: pvc changed /code}}]}}"),
		}},
		{"a report about another PVC", silent("test"), []string{reports("test", "pvc-2 unchanged")}},
		{"a lost pod", silent("test"), []string{reports("test", "null")}},
		{"a lost pod that could only read", reuse, []string{
			reports("test", "null"), child("test", "{status: {taskSpec: {workspaces: [{name: w, readOnly: true}]}}}"),
		}},
		{"a cancelled task that still runs", silent("test"), []string{
			child("test", "{spec: {status: TaskRunCancelled}, status: {conditions: [{type: Succeeded, status: Unknown}]}}"),
		}},
		{"a finally task that empties the PVC", changedBy("last"), []string{reports("last", "pvc changed /code")}},
		{"a deleted finally task", `TaskRun "last" has been deleted, and may have changed the workspace "w"`, []string{child("last", "null")}},
		{"a change to a PVC that no reused task had", "reuse with [] [ConfigMap/flags Logins/default Task/clone]", []string{
			reports("test", "pvc changed /code"), child("clone", "{spec: null}"), child("lint", "{spec: null}"),
		}},

		{"a parallel task that wrote", `task "test" does not wait for task "lint", and ` + changedBy("lint"), []string{reports("lint", "pvc changed /code")}},
		{"a parallel task that wrote to another directory", reuse, []string{
			reports("lint", "pvc changed /code"), mounts("lint", "subPath: a"), mounts("test", "subPath: ab"),
		}},
		{"a parallel task that wrote to a directory inside", `task "test" does not wait for task "lint", and ` + changedBy("lint"), []string{
			reports("lint", "pvc changed /code"), mounts("lint", "subPath: a/b"), mounts("test", "subPath: a/"),
		}},
		{"a parallel task that had completed in time", reuse, []string{
			reports("lint", "pvc changed /code"), child("lint", `{status: {completionTime: "2026-01-01T00:00:09Z"}}`),
		}},

		{"a PVC that other runs share",
			`other runs may have changed the files of task "clone" in the workspace "w"; use a workspace with a volumeClaimTemplate`,
			[]string{"source: {spec: {workspaces: [{name: w, persistentVolumeClaim: {claimName: pvc}}]}}"}},
		{"a shared volume that only the failed task has", reuse, []string{child("test", "{spec: {podTemplate: {volumes: [{name: v, hostPath: {path: /}}]}}}")}},
		{"a secret from a CSI driver", `a CSI driver may have changed the files of task "lint" in the volume "v"; use a volumeClaimTemplate or a Secret`,
			[]string{child("lint", "{spec: {podTemplate: {volumes: [{name: v, csi: {driver: secrets-store.csi.k8s.io}}]}}}")}},
		{"a later owner", `the later PipelineRun "b" has used the PVC of the workspace "w"`, []string{
			"claim: {metadata: {ownerReferences: [{kind: PipelineRun, uid: src}, {kind: PipelineRun, name: b, uid: b}]}}",
		}},
		{"a deleted rerun", `the later PipelineRun "b" has used the PVC of the workspace "w"`, []string{
			"claim: {metadata: {annotations: {millrace.dev/last-run: b/b}}}",
		}},
		{"the new run's own earlier patch", reuse, []string{
			"claim: {metadata: {annotations: {millrace.dev/last-run: n/new}, ownerReferences: [{kind: PipelineRun, uid: src}, {kind: PipelineRun, uid: new}]}}",
		}},

		{"a changed ConfigMap", `ConfigMap "flags" has changed since a succeeded task read it`, []string{`versions: {ConfigMap/flags: "2"}`}},
		{"a deleted ConfigMap", `ConfigMap "flags" has changed since a succeeded task read it`, []string{`versions: {ConfigMap/flags: null}`}},
		{"a forbidden ConfigMap", `ConfigMap "flags" may have changed; the controller needs RBAC permission to get it`, []string{
			`versions: {ConfigMap/flags: unreadable}`,
		}},
		{"a changed Secret that only the failed task read", reuse, []string{
			child("test", `{status: {annotations: {millrace.dev/reads: '{"Secret/token": "1"}'}}}`),
		}},
		{"a first login", `ServiceAccount "default" has a login that a succeeded task did not record`, []string{`versions: {Logins/default: "1"}`}},
		{"an edited Task", `Task "clone" has changed since a succeeded task read it`, []string{`versions: {Task/clone: "2"}`}},
		{"a deleted Task", reuse, []string{`versions: {Task/clone: null}`}},
		{"a Secret of a task that an earlier release ran", `TaskRun "lint" did not record which definitions, ConfigMaps and Secrets it read`, []string{
			child("lint", "{status: {taskSpec: {steps: [{envFrom: [{secretRef: {name: token}}]}]}}}"),
		}},
		{"the git Secret of Pipelines-as-Code", reuse, []string{child("lint", `{
  metadata: {annotations: {pipelinesascode.tekton.dev/git-auth-secret: pac-gitauth-a}},
  status: {taskSpec: {volumes: [{name: v, secret: {secretName: pac-gitauth-a}}]}}}`)}},
		{"another ConfigMap in a workspace", `task "clone" had another binding of the workspace "settings"`, []string{
			"run: {spec: {workspaces: [{name: w, volumeClaimTemplate: {}}, {name: settings, configMap: {name: other}}]}}",
		}},

		{"a variable for all tasks", `task "clone" had another ServiceAccount or pod template` + onlyRemaining, []string{
			withSpec("taskRunTemplate: {podTemplate: {env: [{name: STRICT, value: a}]}}"),
		}},
		{"another ServiceAccount for a reused task", `task "lint" had another ServiceAccount or pod template` + onlyRemaining, []string{
			withSpec("taskRunSpecs: [{pipelineTaskName: lint, serviceAccountName: other}]"),
		}},
		{"a variable for the failed task", reuse, []string{withSpec("taskRunSpecs: [{pipelineTaskName: test, podTemplate: {env: [{name: A}]}}]")}},
		{"more time for a reused task", reuse, []string{withSpec("taskRunSpecs: [{pipelineTaskName: lint, timeout: 2h}]")}},

		{"a rerun of a rerun", "reuse with [w] [Task/clone]",
			[]string{isRerun, `source: {status: {annotations: {millrace.dev/reads: '{"Task/clone": "1"}'}}}`}},
		{"a rerun of a rerun by an earlier release", `PipelineRun "src" reused tasks without recording what they had read`, []string{isRerun}},
		{"an upload", "reuse with [] [ConfigMap/flags Logins/default Task/clone]", []string{upload}},
		{"a shared PVC that the run calls an upload",
			`other runs may have changed the files of task "clone" in the workspace "w"; use a workspace with a volumeClaimTemplate`,
			[]string{upload, "claim: {metadata: {ownerReferences: null}}"}},
		{"an upload that the failed task has changed", "refused: " + changedBy("test") + "; use millrace run to upload your files again", []string{
			upload, reports("test", "pvc changed /code"),
		}},
	} {
		if got := verifyWith(t, c.patches...); strings.TrimSpace(got) != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
		}
	}
}
