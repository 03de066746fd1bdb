//go:build e2e

package parity

import (
	"flag"
	"regexp"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"millrace/internal/base/collect"
	"millrace/test/differential"
)

var (
	dirs         = flag.String("dirs", "", "space-separated folders that have an expected.json (default: this repository's inputs)")
	all          = flag.Bool("all", false, "run this repository's inputs as well as those of -dirs")
	only         = flag.String("only", "", "run only the files whose path matches this regular expression")
	skipReplayed = flag.Bool("skip-replayed", false, "submit the inputs that the replay covers only as a dry run")
)

// Each input runs once. Its outcome is compared with expected.json and with the recorded outcomes of earlier releases.
func TestRunsMatchRecordedOutcomes(t *testing.T) {
	client := newClient(t)
	requireWebhooks(t, client)
	recordings, entrypoint := loadSteps(t, fromRoot(stepsFile)), entrypointDigest(t)
	var replayed, ordinary, alpha []*input
	outdated := 0
	inputs := selectedInputs(t)
	expectRuntime(t, client, inputs)
	for _, in := range inputs {
		recording := recordings[in.digest]
		if recording != nil && recording.Entrypoint != entrypoint {
			outdated++
		}
		switch {
		case recording != nil && (in.fakeClock || *skipReplayed && recording.Entrypoint == entrypoint):
			replayed = append(replayed, in)
		case in.alpha:
			alpha = append(alpha, in)
		default:
			ordinary = append(ordinary, in)
		}
	}
	t.Logf("%d inputs run on the cluster, and %d are left to the replay", len(ordinary)+len(alpha), len(replayed))
	if outdated > 0 {
		t.Logf("the entrypoint has changed since %d inputs were recorded; to leave them to the replay again, run make generate WHAT=steps", outdated)
	}
	t.Run("replayed", func(t *testing.T) { checkAdmitted(t, client, replayed) })
	runAll := func(p differential.Profile, inputs []*input) func(*testing.T) {
		return func(t *testing.T) {
			t.Helper()
			if len(inputs) > 0 {
				setFeatureFlags(t, client, p.FeatureFlags())
			}
			for _, in := range inputs {
				t.Run(in.name, func(t *testing.T) {
					t.Parallel()
					e := newExecutionOf(t, client, in.text)
					defer e.cleanUp(t)
					checkOutcome(t, e, in)
				})
			}
		}
	}
	t.Run("alpha", runAll(differential.Alpha, alpha))
	t.Run("default", runAll(selectedProfile(t), ordinary))
}

// expectKilledEntrypoint adjusts the exit code of the step that runs out of memory, if the kernel has also killed its entrypoint before that
// could write a termination message. This always happens on cgroup v2, and rarely on cgroup v1, where the outcome was recorded.
func expectKilledEntrypoint(t *testing.T, e *execution, in *input, got map[string]any) {
	t.Helper()
	if in.name != "test/parity/outcome/step-out-of-memory.yaml" || got["run0/s exit"] == nil {
		return
	}
	pod, err := e.client.CoreV1().Pods(e.namespace).Get(t.Context(), e.runs[0].Status.PodName, metav1.GetOptions{})
	check(t, err)
	if exit := pod.Status.ContainerStatuses[0].State.Terminated; exit.Reason == "OOMKilled" && exit.Message == "" {
		t.Log("the kernel has also killed the entrypoint")
		in.expected[in.name]["run0/s exit"] = 137.0
	}
}

// checkOutcome runs an input and checks its outcome, which it returns.
func checkOutcome(t *testing.T, e *execution, in *input) map[string]any {
	t.Helper()
	if in.stated {
		checkExpectation(t, e)
	} else {
		e.mustSucceed = in.mustSucceed
		if err := e.create(t); err != nil {
			t.Log(err) // a rejection may be the expected outcome; if it is not, the comparison below fails the test
		}
		if err := e.await(t, in.awaited(e.created)); err != nil {
			t.Errorf("runs did not complete: %v", err)
		}
	}
	got := e.outcome(t, in.want())
	expectKilledEntrypoint(t, e, in, got)
	for _, problem := range in.problems(got) {
		t.Error(problem)
	}
	return got
}

// checkAdmitted submits the inputs as a dry run, because the replay's API server does not enforce the CRDs' schemas.
func checkAdmitted(t *testing.T, client cluster, inputs []*input) {
	t.Helper()
	namespace := client.Namespace(t, metav1.ObjectMeta{GenerateName: "parity"})
	options := metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}, FieldValidation: metav1.FieldValidationStrict}
	for _, in := range inputs {
		if err := eachObject(inNamespace(in.text, namespace), func(object *unstructured.Unstructured) error {
			_, err := client.createAdmitted(t, namespace, object, options)
			return err
		}); err != nil {
			t.Errorf("%s: %v", in.name, err)
		}
	}
}

// selectedInputs returns the inputs that the flags select, and fails the test if there are none.
func selectedInputs(t *testing.T) []*input {
	t.Helper()
	inputs := loadInputs(t, strings.Fields(*dirs), *dirs == "" || *all)
	var files []string
	for _, in := range inputs {
		for file := range in.expected {
			files = append(files, file)
		}
	}
	files = selected(t, files)
	return slices.DeleteFunc(inputs, func(in *input) bool {
		return !slices.ContainsFunc(files, func(file string) bool { _, ok := in.expected[file]; return ok })
	})
}

// selected returns the files that match -only, and fails the test if there are none.
func selected(t *testing.T, files []string) []string {
	t.Helper()
	pattern, err := regexp.Compile(*only)
	check(t, err)
	files = collect.Filter(files, func(file string) bool { return pattern.MatchString(file) })
	if len(files) == 0 {
		t.Fatalf("no input matches %q", *only)
	}
	return files
}
