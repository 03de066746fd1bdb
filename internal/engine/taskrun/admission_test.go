package taskrun

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/engine/placement"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/taskrun/taskspec"
	"millrace/internal/engine/taskrun/workspace"
	"millrace/test/util/fixture"
	"millrace/test/util/verdicts"
)

// This test runs the admission webhook's test cases through the reconciler's validation. The reconciler must fail a run if the
// webhook rejects it or warns that it will fail. The reconciler must accept every other run.
func TestReconcilerAndWebhookAgreeOnWhichTaskRunsAreInvalid(t *testing.T) {
	verdicts.Play(t, []string{"task", "variables", "taskrun"}, map[string]string{
		"# In the dotted way a name ends at the dot.": "the reconciler supports it",
		"# A word about that comes with it.":          "it does no harm",
		"# Some variables an administrator keeps.":    "the pod goes without them",
		"# What is given beside a task is named":      "the reconciler supports it",
	}, playVerdict)
}

func playVerdict(t *testing.T, text string, verdict verdicts.Verdict) {
	t.Helper()
	run, task, config := runOf(t, text)
	config.Resolver = resolution.IsCustom
	_, refused := taskspec.Source(run, config.taskConfig(run))
	if refused == nil {
		_, refused = taskspec.Resolve(run, task, someActions(), config.taskConfig(run))
	}
	if (refused != nil) != (verdict != verdicts.Begins) {
		t.Errorf("admission verdict %s, but the reconciler returned %v\n%s", verdict, refused, text)
	}
}

// runOf parses an admission test case. For a Task, it builds a run that supplies all params and workspaces.
func runOf(t *testing.T, text string) (*crds.TaskRun, *crds.Task, Config) {
	t.Helper()
	var in struct{ Options struct{ ParamEnum, CEL bool } }
	var task crds.Task
	fixture.Check(yaml.Unmarshal([]byte(text), &in))
	config := Config{ParamEnum: in.Options.ParamEnum, CEL: in.Options.CEL}
	var run crds.TaskRun
	fixture.Check(yaml.Unmarshal([]byte(text), &run))
	if run.Name == "" {
		run.Name = "run"
	}
	if run.Spec.TaskSpec != nil {
		return &run, nil, config
	}
	if run.Spec.TaskRef != nil {
		return &run, &crds.Task{Spec: crds.TaskSpec{Steps: []crds.Step{{Name: "a", Image: "i"}}}}, config
	}
	fixture.Check(yaml.Unmarshal([]byte(text), &task))
	run.Spec = crds.TaskRunSpec{TaskRef: &crds.TaskRef{Name: "task"}}
	for _, p := range task.Spec.Params {
		run.Spec.Params = append(run.Spec.Params, crds.Param{Name: p.Name, Value: someValue(p)})
	}
	for _, w := range task.Spec.Workspaces {
		run.Spec.Workspaces = append(run.Spec.Workspaces, crds.WorkspaceBinding{Name: w.Name, EmptyDir: &corev1.EmptyDirVolumeSource{}})
	}
	return &run, &task, config
}

func someValue(p crds.ParamSpec) crds.ParamValue {
	switch defaulting.ParamType(p) {
	case crds.ParamTypeArray:
		return crds.NewArray("x", "y")
	case crds.ParamTypeObject:
		keys := map[string]string{}
		for key := range p.Properties {
			keys[key] = "x"
		}
		return crds.NewObject(keys)
	default:
		if len(p.Enum) > 0 {
			return crds.NewString(p.Enum[0])
		}
		return crds.NewString("continue")
	}
}

func someActions() taskspec.Actions {
	nothing, none := crds.NewString(""), crds.NewArray()
	keys := crds.NewObject(map[string]string{"k": ""})
	action := &crds.StepAction{Spec: crds.StepActionSpec{Image: "i", Results: []crds.StepResult{{Name: "r"}}, Params: crds.ParamSpecs{
		{Name: "p", Default: &nothing}, {Name: "a", Default: &none}, {Name: "o", Default: &keys},
	}}}
	action.Name = "action"
	return taskspec.Actions{"action": {Action: action}}
}

func (c Config) taskConfig(run *crds.TaskRun) taskspec.Config {
	return c.plannerConfig(workspace.Config{DefaultBinding: c.WorkspaceBinding, ClaimName: placement.ClaimName}).Task
}
