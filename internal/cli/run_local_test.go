package cli

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
)

func TestRunRefusesACloneThatWouldReplaceTheUpload(t *testing.T) {
	args := []string{"run", "-f", "testdata/run/clone-replaces-upload.yaml", "-w", "source=" + t.TempDir(), "--kubeconfig=/nowhere"}
	code, out, errOut := runCLI(t, nil, append(args, "--dry-run=client", "-o", "json")...)
	require.Equal(t, []any{code, out}, []any{exitUsage, ""})
	require.Contains(t, errOut, `task "clone" would replace your files in workspace "source"`)
	for flag, clones := range map[string]bool{"--skip=clone": false, "--allow-clone": true} {
		if code, out, errOut := runCLI(t, nil, append(args, "--dry-run", flag)...); code != 0 || errOut != "" || strings.Contains(out, "rm -rf") != clones {
			t.Errorf("%s: exit code %d, stderr %q, stdout:\n%s", flag, code, errOut, out)
		}
	}
}

func TestErrorInAnOmittedTaskDoesNotStopTheRun(t *testing.T) {
	for flag, want := range map[string]int{"--skip=clone": 0, "--only=test": 0, "--skip=test": exitUsage} {
		code, out, errOut := runCLI(t, nil, "run", "-f", "testdata/run/skip-still-lints-skipped-task.yaml", "-w", "source="+t.TempDir(), "--dry-run", flag)
		if code != want || strings.Contains(out, "name: test") != (want == 0) || strings.Contains(errOut, ": warning: spec.tasks[0]") != (want == 0) {
			t.Errorf("%s: exit code %d, stderr %q, stdout:\n%s", flag, code, errOut, out)
		}
	}
}

func TestRunWarnsOfADefinitionThatTwoFilesHave(t *testing.T) {
	pipeline := require.ReadFile(t, "testdata/run/stale-duplicate-task.yaml")
	const task = "{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: check}, spec: {steps: [{image: %s}]}}"
	for kind, tc := range map[string]struct{ referrer, definition string }{
		"Task": {pipeline, task},
		"Pipeline": {
			"{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: r}, spec: {pipelineRef: {name: check}}}",
			"{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: check}, spec: {tasks: [{name: t, taskSpec: {steps: [{image: %s}]}}]}}",
		},
		"StepAction": {
			"{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: t}, spec: {steps: [{name: a, ref: {name: check}}, {name: b, ref: {name: check}}]}}",
			"{apiVersion: tekton.dev/v1beta1, kind: StepAction, metadata: {name: check}, spec: {image: %s}}",
		},
	} {
		t.Chdir(t.TempDir())
		require.WriteFile(t, "pipeline.yaml", tc.referrer)
		require.WriteFile(t, "check.old.yaml", fmt.Sprintf(tc.definition, "old"))
		for image, want := range map[string]string{
			"old": "",
			"new": "millrace: warning: " + kind + ` "check" is defined in check.old.yaml:1, which the run uses, and differently in tasks/check.yaml:1; ` +
				"remove one, or leave it out of -f\n",
		} {
			require.WriteFile(t, filepath.Join("tasks", "check.yaml"), fmt.Sprintf(tc.definition, image))
			if code, out, errOut := runCLI(t, nil, "run", "-f", ".", "--dry-run"); code != 0 || errOut != want || !strings.Contains(out, "image: old") {
				t.Errorf("%s, %s: exit code %d, stderr %q, stdout:\n%s", kind, image, code, errOut, out)
			}
		}
	}
}

func TestRunRepeatsItsDoubtsAfterTheSummary(t *testing.T) {
	server, kubeconfig := startCluster(t, apiserver.Config{})
	reconcileNewRuns(server, "taskruns", `status: {conditions: [{type: Succeeded, status: "True"}]}`)
	used := writeInput(t, localTask+"---\n{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: r}, spec: {taskRef: {name: t}}}")
	other := writeInput(t, strings.Replace(localTask, "image: i", "image: j", 1))
	code, _, errOut := runCLI(t, nil, "run", "-f", used, "-f", other, "-n", "ci", "--kubeconfig="+kubeconfig)
	warning := fmt.Sprintf(`millrace: warning: Task "t" is defined in %s:1, which the run uses, and differently in %s:1; `, used, other) +
		"remove one, or leave it out of -f\n"
	if want := warning + "Created TaskRun ci/r-00001\n" + warning; code != 0 || errOut != want {
		t.Errorf("exit code %d, stderr %q, want %q", code, errOut, want)
	}
}

func TestRerunOfAnUploadWarnsOrRefuses(t *testing.T) {
	const refusal = "millrace: PipelineRun ci/a cannot be rerun: %s; use millrace run to upload your files again\n"
	for want, change := range map[string]func(*rerunCluster){
		`Warning: the workspace "w" holds an earlier upload, which earlier tasks may have changed; ` +
			"to test your local files, use millrace run\n": func(*rerunCluster) {},
		fmt.Sprintf(refusal, `the PVC of the uploaded workspace "w" has been deleted`): func(c *rerunCluster) {
			c.Delete("persistentvolumeclaims/ci/pvc")
		},
		fmt.Sprintf(refusal, `a later run has reused the PVC of the uploaded workspace "w"`): func(c *rerunCluster) {
			c.put("pipelineruns/a", `metadata: {labels: {millrace.dev/upload: "1"}}`)
			c.put("persistentvolumeclaims/pvc", `metadata: {labels: {millrace.dev/upload: "2"}}`)
		},
		fmt.Sprintf(refusal, "its upload did not complete"): func(c *rerunCluster) {
			c.put("pipelineruns/a", `metadata: {labels: {millrace.dev/uploading: "true"}}`)
		},
	} {
		for _, flag := range []string{"--failed", "--failed=false"} {
			c, _ := failedRun(t)
			c.put("pipelineruns/a", "metadata: {annotations: {millrace.dev/local-source: w}}",
				"spec: {workspaces: [{name: w, persistentVolumeClaim: {claimName: pvc}}]}")
			change(c)
			code, _, errOut, created := c.rerun(t, flag)
			refused := strings.HasPrefix(want, "millrace:")
			if !strings.HasSuffix(errOut, want) || refused != (code == exitFailed) || refused != (created == 0) {
				t.Errorf("%s: exit code %d, created %d, stderr %q, want %q", flag, code, created, errOut, want)
			}
		}
	}
}

func TestMessagesShowAPlaceholderInANameAsWritten(t *testing.T) {
	t.Chdir(t.TempDir())
	const run = `{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: "%s-{{ pull_request_number }}",
		annotations: {pipelinesascode.tekton.dev/on-event: "[pull_request]"}}, spec: {pipelineRef: {name: p}}}`
	require.WriteFile(t, ".tekton/a.yaml", fmt.Sprintf(run, "a"))
	_, _, errOut := runCLI(t, nil, "run", "--dry-run", "--clone-task=none")
	require.Contains(t, errOut, `Running PipelineRun "a-{{ pull_request_number }}"`)
	require.WriteFile(t, ".tekton/b.yaml", fmt.Sprintf(run, "b"))
	_, _, errOut = runCLI(t, nil, "run", "-f", ".tekton", "--dry-run")
	require.Contains(t, errOut, "pipelinerun/b-{{ pull_request_number }}")
}
