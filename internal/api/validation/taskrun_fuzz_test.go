package validation

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/fields/finding"
	"millrace/test/util/cputime"
)

// FuzzTaskRun checks that defaulting keeps a TaskRun valid and does not count as a spec change in an update.
func FuzzTaskRun(f *testing.F) {
	seed(f, "taskrun.txt")
	f.Fuzz(func(t *testing.T, raw []byte, strict bool) {
		o := Options{Strict: strict, ParamEnum: strict, CEL: strict, ForbiddenEnv: []string{"X"}}
		o.Defaults = defaulting.Defaults{PodTemplate: &crds.PodTemplate{HostNetwork: true}, Resolver: "git"}
		run, ok := validateAndDefault(t, raw, TaskRun, o, o.Defaults.TaskRun)
		if !ok {
			return
		}
		if output := printed(finding.Rejections(RunningTaskRun(&run, o)...), nil); strings.Contains(output, "spec.taskSpec.") {
			t.Errorf("RunningTaskRun validated the embedded spec: %s", output)
		}
		var plain crds.TaskRun
		_ = json.Unmarshal(raw, &plain)
		if errs := TaskRunUpdate(&run, &plain, o); len(errs) > 0 && (plain.Status.StartTime == nil || !plain.IsPending()) {
			t.Errorf("an update that only adds defaults was rejected: %v", errs)
		}
	})
}

func FuzzTask(f *testing.F) {
	seed(f, "task.txt")
	seed(f, "variables.txt")
	f.Fuzz(func(t *testing.T, raw []byte, strict bool) {
		o := Options{Strict: strict, ParamEnum: strict, CEL: strict}
		task, ok := validateAndDefault(t, raw, Task, o, o.Defaults.Task)
		if ok {
			ResolvedTask(&task.Spec, field.NewPath("spec"), o)
		}
	})
}

func FuzzStepAction(f *testing.F) {
	seed(f, "stepaction.txt")
	f.Fuzz(func(t *testing.T, raw []byte, strict bool) {
		o := Options{Strict: strict}
		validateAndDefault(t, raw, StepAction, o, o.Defaults.StepAction)
	})
}

func TestDefaultingKeepsValidObjectsValid(t *testing.T) {
	forbidden := corev1.EnvVar{Name: "TEKTON_TOKEN", Value: "of the administrator"}
	for _, d := range []defaulting.Defaults{
		{},
		{Timeout: -1, ServiceAccount: "builder", ManagedBy: "us", Resolver: "git"},
		{Timeout: time.Second, PodTemplate: &crds.PodTemplate{HostNetwork: true, Env: []corev1.EnvVar{forbidden}}},
	} {
		o := Options{ParamEnum: true, CEL: true, ForbiddenEnv: []string{forbidden.Name}, Defaults: d}
		accepted := countValid(t, "taskrun.txt", TaskRun, o, d.TaskRun) + countValid(t, "task.txt", Task, o, d.Task) +
			countValid(t, "variables.txt", Task, o, d.Task) + countValid(t, "stepaction.txt", StepAction, o, d.StepAction)
		if accepted < 20 {
			t.Errorf("only %d objects were accepted", accepted)
		}
	}
}

// countValid returns the number of valid objects in a testdata file, and checks that each stays valid after defaulting.
func countValid[T any](t *testing.T, file string, validate func(*T, Options) (errs, warnings finding.List), o Options, fill func(*T),
) (n int) {
	t.Helper()
	for _, text := range objectsOf(t, file) {
		var object T
		parse(t, text, &object)
		if errs, _ := validate(&object, o); len(errs) > 0 {
			continue
		}
		n++
		fill(&object)
		if errs, _ := validate(&object, o); len(errs) > 0 {
			t.Errorf("with %+v the object is rejected: %v\n%s", o.Defaults, errs, text)
		}
	}
	return n
}

// objectsOf returns the YAML objects in a testdata file.
func objectsOf(tb testing.TB, file string) (objects []string) {
	tb.Helper()
	table, err := os.ReadFile("testdata/" + file)
	must(tb, err)
	for block := range strings.SplitSeq(string(table), "\n\n") {
		text, _, _ := strings.Cut(block, "\n----\n")
		objects = append(objects, text)
	}
	return objects
}

// seed adds the objects in a testdata file to the fuzz corpus.
func seed(f *testing.F, file string) {
	f.Helper()
	for _, text := range objectsOf(f, file) {
		raw, err := yaml.YAMLToJSON([]byte(text))
		must(f, err)
		f.Add(raw, len(raw)%2 == 0)
	}
}

// validateAndDefault checks that validation is fast and keeps to maxErrors and maxWarnings. It also checks that defaulting is idempotent
// and keeps the object valid. It returns the defaulted object, or false if raw does not decode.
func validateAndDefault[T any](
	t *testing.T, raw []byte, validate func(*T, Options) (errs, warnings finding.List), o Options, fill func(*T),
) (object T, ok bool) {
	t.Helper()
	if json.Unmarshal(raw, &object) != nil {
		return object, false
	}
	if _, err := json.Marshal(object); err != nil {
		return object, false
	}
	var before, warnings finding.List
	cputime.Within(t, 5*time.Second, "an object", func() { before, warnings = validate(&object, o) })
	if len(before) > maxErrors || len(warnings) > maxWarnings {
		t.Errorf("%d errors, %d warnings", len(before), len(warnings))
	}
	fill(&object)
	once := jsonOf(t, object)
	fill(&object)
	if twice := jsonOf(t, object); twice != once {
		t.Errorf("defaults filled in once and twice:\n%s\n%s", once, twice)
	}
	if after, _ := validate(&object, o); len(before) == 0 && len(after) > 0 {
		t.Errorf("with defaults the object is rejected: %v\n%s", after, once)
	}
	return object, true
}
