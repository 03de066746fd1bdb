package taskrun

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/formats/layout"
	"millrace/test/util/fixture"
	"millrace/test/util/reconciletest"
)

// Guarantee 11: steps get the same args and env in a prestarted pod as in a pod created normally.
func TestPrestartedStepsGetTheSameArgsAndEnvAsOrdinarySteps(t *testing.T) {
	const run = `
spec:
  taskSpec:
    params: [{name: r}]
    results: [{name: out}]
    stepTemplate: {env: [{name: T, value: "$(params.r)"}]}
    steps:
    - {name: a, image: busybox, results: [{name: s}], script: "echo '$(params.r)' $$ > $(step.results.s.path)"}
    - name: b
      image: busybox
      when: [{input: "$(params.r)", operator: notin, values: ["$(steps.a.results.s)"]}]
      env: [{name: E, value: "$(params.r)$(steps.a.results.s)"}]
      command: ["echo$(params.r)"]
      args: ["$(params.r)", "$(steps.a.results.s)$(params.r)", "$(context.taskRun.uid)"]
    - {name: c, image: busybox, script: "true"}`
	results := []string{"", "$(HOME)", "$$ $", "$(params.r) $(steps.a.results.s)", "\"'`\\",
		"a\r\nb\n", "é\u2028<&>", "-entrypoint", strings.Repeat("long ", 800)}
	for _, resultsFrom := range []ResultsFrom{ResultsFromMessages, ResultsFromLogs} {
		for _, result := range results {
			prestarted, ordinary := newWorld(t), newWorld(t)
			prestarted.settings.ResultsFrom, ordinary.settings.ResultsFrom = resultsFrom, resultsFrom
			prestarted.Do("prestart" + run)
			for _, w := range []*world{prestarted, ordinary} {
				w.create(crds.KindTaskRun, prestarted.childRun(result))
				w.Do("reconcile")
			}
			if prestarted.podsCreated != 1 || !layout.WasAdopted(prestarted.pod()) {
				t.Fatalf("result %q: got the requests %q, want the prestarted pod to be adopted", result, prestarted.Requests)
			}
			for step := range 3 {
				args, env := releasedStep(prestarted.pod(), step)
				wantArgs, wantEnv := ordinaryStep(ordinary.pod(), step)
				if !slices.Equal(args, wantArgs) || !maps.Equal(env, wantEnv) {
					t.Errorf("result %q, step %d:\ngot  %q %q\nwant %q %q", result, step, args, env, wantArgs, wantEnv)
				}
			}
		}
	}
}

// releasedStep returns the arguments and environment of an adopted pod's step, as the entrypoint sees them.
func releasedStep(pod *corev1.Pod, step int) (args []string, env map[string]string) {
	args, env = ordinaryStep(pod, step)
	var late []struct {
		Args []any
		Env  map[string]string
	}
	fixture.Check(json.Unmarshal([]byte(pod.Annotations[crds.AnnotationLateValues]), &late))
	maps.Copy(env, late[step].Env)
	if late[step].Args == nil {
		return args, env
	}
	var final []string
	for _, element := range late[step].Args {
		if index, ok := element.(float64); ok {
			element = args[int(index)]
		}
		final = append(final, element.(string))
	}
	return final, env
}

// ordinaryStep returns a step's args and env with $$ unescaped. It does not expand $(VAR) references.
func ordinaryStep(pod *corev1.Pod, step int) (args []string, env map[string]string) {
	env = map[string]string{}
	for _, argument := range pod.Spec.Containers[step].Args {
		args = append(args, strings.ReplaceAll(argument, "$$", "$"))
	}
	for _, variable := range pod.Spec.Containers[step].Env {
		env[variable.Name] = strings.ReplaceAll(variable.Value, "$$", "$")
	}
	return args, env
}

func TestRunDeletedDuringAReconcileAdoptsNoPod(t *testing.T) {
	w := newWorld(t)
	w.parts.Trace.Started = func(key types.NamespacedName) { // called after the first status write, before the run adopts the prestarted pod
		w.reconciler().Forget(key, w.run().UID)
		w.Remove(crds.KindTaskRun, key.Name)
	}
	w.Do("prestart\nspec: {" + inlineTask + "}")
	w.Do("result\nvalue")
	w.Do("reconcile once")
	writes := slices.DeleteFunc(w.Requests, func(r *reconciletest.Request) bool { return r.Verb == "get" || r.Verb == "list" })
	if got, want := fmt.Sprint(writes), "[patch taskrun/status run]"; got != want {
		t.Errorf("got the writes %s, want %s", got, want)
	}
}
