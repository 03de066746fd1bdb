//go:build e2e

package e2e

import (
	"strings"
	"testing"
)

// The expected condition reasons and message prefixes match Tekton's.
func TestInvalidRunsFailWithTheSameReasonsAsInTekton(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(scenario(t, "user-errors") + "---\n" + scenario(t, "stepspecs-unknown-step"))
	s.untilPipelineRun("r", "Failed")
	s.untilPipelineRun("task-workspace", "Failed")
	for object, want := range map[string]string{
		"pipelinerun/no-pipeline":         "CouldntGetPipeline Error retrieving",
		"pipelinerun/no-task":             "CouldntGetTask Pipeline ",
		"pipelinerun/bad-result":          "InvalidTaskResultReference invalid result reference",
		"pipelinerun/bad-pipeline-result": "InvalidPipelineResultReference invalid pipeline result",
		"pipelinerun/no-param":            "ParameterMissing [User error] ",
		"pipelinerun/no-workspace":        "InvalidWorkspaceBindings [User error] ",
		"pipelinerun/wrong-type":          "ParameterTypeMismatch [User error] ",
		"pipelinerun/task-param":          "PipelineValidationFailed [User error] ",
		"pipelinerun/q":                   "InvalidTaskRunSpecs [User error] ",
		"taskrun/r-a":                     "TaskRunValidationFailed [User error] ",
		"taskrun/task-workspace-a":        "TaskRunValidationFailed [User error] ",
	} {
		s.completes(object, "", want)
		kind, name, _ := strings.Cut(object, "/")
		if kind == "taskrun" {
			s.wantField(object, ".status.taskSpec.steps[*].name", "s")
		}
		eventually(t, "the Started event of "+object, func() bool {
			return s.must("get", "events", "--field-selector=reason=Started,involvedObject.name="+name, "-o", "name") != ""
		})
	}
}

func TestRunFailsIfQuotaRequiresLimitsThatItsPodLacks(t *testing.T) {
	slow(t)
	t.Parallel()
	s := newSpace(t)
	s.must("create", "quota", "q", "--hard=limits.memory=4Gi")
	eventually(t, "the quota to apply", func() bool {
		out, _ := s.try("", "run", "probe", "--image=busybox", "--dry-run=server")
		return strings.Contains(out, "must specify limits.memory")
	})
	s.create(runYAML("TaskRun", "r", "taskSpec: {steps: [{image: busybox, script: echo}]}"))
	s.completes("taskrun/r", "", "PodCreationFailed", "must specify limits.memory")
}
