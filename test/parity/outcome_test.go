//go:build e2e

package parity_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"millrace/crds"
	"millrace/test/util/testcluster"
)

var entrypointLogLine = regexp.MustCompile(`(?m)^(\d{4}/\d\d/\d\d \d\d:\d\d:\d\d |entrypoint: ).*\n?`)

type run = testcluster.Run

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
	t      *testing.T
	pods   typedcorev1.PodInterface
	runs   []run
	want   map[string]any
	values map[string]any
	paths  map[string]string // maps a run's name to its key prefix in expected.json, such as run0/build
}

func (o *outcome) add(r run, path string) {
	o.paths[r.Name] = path
	results := map[string]json.RawMessage{}
	var order []string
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

// finalPhase waits for the pod to complete and returns its phase.
func (o *outcome) finalPhase(name string) (phase corev1.PodPhase) {
	if err := wait.PollUntilContextTimeout(o.t.Context(), 500*time.Millisecond, *timeout, true, func(ctx context.Context) (bool, error) {
		pod, err := o.pods.Get(ctx, name, metav1.GetOptions{})
		if err != nil {
			return false, err
		}
		phase = pod.Status.Phase
		return phase != corev1.PodPending && phase != corev1.PodRunning, nil
	}); err != nil {
		o.t.Errorf("pod %s did not complete: %v", name, err)
	}
	return phase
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
	// A deleted pod, or a container that never started, counts as an empty log.
	if log, err := o.pods.GetLogs(pod, &corev1.PodLogOptions{Container: step.Container}).DoRaw(o.t.Context()); err == nil {
		for line := range strings.Lines(entrypointLogLine.ReplaceAllString(string(log), "")) {
			lines = append(lines, strings.TrimRight(line, "\r\n"))
		}
	}
	slices.Sort(lines) // stdout and stderr interleave freely
	o.values[path+" log"] = lines
}

// scriptSuffix matches the random end of Tekton's script paths, which a shell prints in its errors.
var scriptSuffix = regexp.MustCompile(`(/tekton/scripts/script-\d+)-[a-z0-9]{5}\b`)

// normalized replaces the namespace, UIDs and generated names with placeholders.
func (o *outcome) normalized(namespace string) (values map[string]any) {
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
	check(o.t, err)
	raw = scriptSuffix.ReplaceAll(raw, []byte("$1"))
	check(o.t, json.Unmarshal([]byte(strings.NewReplacer(pairs...).Replace(string(raw))), &values))
	return values
}
