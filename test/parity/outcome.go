package parity

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/test/util/testcluster"
)

var entrypointLogLine = regexp.MustCompile(`(?m)^(\d{4}/\d\d/\d\d \d\d:\d\d:\d\d |entrypoint: ).*\n?`)

type run = testcluster.Run

// A createdRun is a run that an input file contains. Its path, such as run0, gives its position in the file.
type createdRun struct{ path, kind, name string }

func (c createdRun) is(r run) bool { return r.Kind == c.kind && r.Name == c.name }

func includes(created []createdRun, r run) bool {
	return slices.ContainsFunc(created, func(c createdRun) bool { return c.is(r) })
}

// isSettled reports whether a run has completed, or is neither a child run nor one of the awaited runs.
func isSettled(r run, awaited []createdRun) bool {
	return r.Status.Done() || len(r.OwnerReferences) == 0 && !includes(awaited, r)
}

// sortKey returns a run's params, which give the TaskRuns of a matrix a stable order.
func sortKey(r run) (params []string) {
	for _, p := range r.Spec.Params {
		params = append(params, string(p))
	}
	slices.Sort(params)
	return params
}

// An outcome describes runs in the format of expected.json. Each key is "PATH PROPERTY". For example, the path
// run0/build#1/compile means step "compile" in the first TaskRun of task "build" in the file's first run.
type outcome struct {
	runs       []run
	want       map[string]any
	log        func(pod, container string) string
	finalPhase func(pod string) corev1.PodPhase // waits for the pod to complete

	values map[string]any
	paths  map[string]string // maps a run's name to its key prefix in expected.json, such as run0/build
}

// of returns the values of the runs that a file created in a namespace.
func (o *outcome) of(t *testing.T, namespace string, created []createdRun) map[string]any {
	t.Helper()
	o.values, o.paths = map[string]any{"created": true}, map[string]string{}
	for _, c := range created {
		if i := slices.IndexFunc(o.runs, c.is); i >= 0 {
			o.add(o.runs[i], c.path)
		}
	}
	return o.normalized(t, namespace)
}

func (o *outcome) add(r run, path string) {
	o.paths[r.Name] = path
	results := map[string]json.RawMessage{}
	order := make([]string, 0, len(r.Status.Results))
	for _, result := range r.Status.Results {
		order = append(order, result.Name)
		results[result.Name] = result.Value
	}
	o.values[path+" succeeded"], o.values[path+" results"] = r.Status.Succeeded().Status, results
	if len(r.Status.Conditions) > 0 {
		o.values[path+" reason"] = r.Status.Conditions[0].Reason
	}
	if r.Labels["tekton.dev/memberOf"] == "finally" {
		o.values[path+" finally"] = true
	}
	if r.Kind == crds.KindTaskRun {
		o.values[path+" retries"] = len(r.Status.RetriesStatus)
		if len(r.Status.Artifacts) > len("{}") {
			o.values[path+" artifacts"] = r.Status.Artifacts
		}
		if len(order) > 1 {
			o.values[path+" result order"] = order
		}
		// A pod with sidecars can complete later than its TaskRun. Wait for the pod only if the expected outcome includes the pod's phase.
		if key := path + " pod phase"; o.want[key] != nil && len(r.Status.Sidecars) > 0 && r.Status.Succeeded().Status == "True" {
			o.values[key] = o.finalPhase(r.Status.PodName)
		}
		for _, step := range r.Status.Steps {
			o.addStep(r.Status.PodName, step, path+"/"+step.Name)
		}
		return
	}
	skipped, counts := []string{}, map[string]int{}
	for _, task := range r.Status.SkippedTasks {
		skipped = append(skipped, task.Name)
		o.values[path+"/"+task.Name+" skip reason"] = task.Reason
	}
	slices.Sort(skipped)
	for _, child := range slices.SortedStableFunc(slices.Values(o.runs), func(a, b run) int { return slices.Compare(sortKey(a), sortKey(b)) }) {
		if metav1.IsControlledBy(&child, &r) {
			task := child.Labels["tekton.dev/pipelineTask"]
			counts[task]++
			o.add(child, fmt.Sprintf("%s/%s#%d", path, task, counts[task]))
		}
	}
	o.values[path+" skipped"], o.values[path+" children"] = skipped, counts
}

func (o *outcome) addStep(pod string, step crds.StepState, path string) {
	if step.Container == "" { // the run had no pod
		return
	}
	if step.TerminationReason == "Skipped" {
		o.values[path+" skipped"] = true
		return
	}
	if step.Terminated != nil {
		o.values[path+" exit"] = step.Terminated.ExitCode
	}
	for _, result := range step.Results {
		o.values[path+" result "+result.Name] = result.Value
	}
	if len(step.Inputs)+len(step.Outputs) > 0 {
		o.values[path+" artifacts"] = crds.Artifacts{Inputs: step.Inputs, Outputs: step.Outputs}
	}
	lines := []string{}
	for line := range strings.Lines(entrypointLogLine.ReplaceAllString(o.log(pod, step.Container), "")) {
		lines = append(lines, strings.TrimRight(line, "\r\n"))
	}
	slices.Sort(lines) // stdout and stderr interleave freely
	o.values[path+" log"] = lines
}

// scriptSuffix matches the random end of Tekton's script paths, which a shell prints in its errors.
var scriptSuffix = regexp.MustCompile(`(/tekton/scripts/script-\d+)-[a-z0-9]{5}\b`)

// normalized replaces the namespace, UIDs and generated names with placeholders.
func (o *outcome) normalized(t *testing.T, namespace string) (values map[string]any) {
	t.Helper()
	pairs := []string{namespace, "<namespace>"}
	if slices.ContainsFunc(o.runs, func(r run) bool { return r.GenerateName != "" }) {
		for _, name := range slices.SortedFunc(maps.Keys(o.paths), func(a, b string) int { return len(b) - len(a) }) {
			pairs = append(pairs, name, "<"+o.paths[name]+">")
		}
	}
	for _, r := range o.runs {
		pairs = append(pairs, string(r.UID), "<uid>")
	}
	raw, err := json.Marshal(o.values)
	check(t, err)
	raw = scriptSuffix.ReplaceAll(raw, []byte("$1"))
	check(t, json.Unmarshal([]byte(strings.NewReplacer(pairs...).Replace(string(raw))), &values))
	return values
}
