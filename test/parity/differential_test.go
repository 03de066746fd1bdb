//go:build e2e

package parity

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/cli/lint"
	"millrace/test/differential"
)

var (
	reference    = flag.String("reference", "", "the kubeconfig of the cluster that TestDifferential compares with")
	firstSeed    = flag.Int("from", 1, "the first seed")
	seeds        = flag.Int("seeds", 100, "the number of seeds")
	shrink       = flag.Bool("shrink", true, "shrink each input that differs")
	onlyPromises = flag.Bool("only-promises", false, "the reference is an earlier release: values may differ, but runs that succeeded there must succeed")
	cli          = flag.String("cli", "", "the millrace binary whose run command starts each input on the cluster under test")
	repository   = flag.String("repository", "", "the OCI repository that replaces the PVCs on the cluster under test")
	outDir       = flag.String("out", "", "the folder for the inputs that differ, and an expected.json with the reference's outcomes")
)

// TestDifferential runs generated inputs on two clusters and compares their outcomes.
func TestDifferential(t *testing.T) {
	if *reference == "" {
		t.Skip("run make differential")
	}
	options := differential.Options{Profile: selectedProfile(t), PipelinesOnly: *prestart, GenerateName: *cli != "", NamespaceSettings: !*onlyPromises}
	sides := [2]cluster{connect(t, *reference), newClient(t)}
	sides[1].cli = *cli
	// This label assigns a namespace's runs to Millrace. So one cluster with both Tekton and Millrace can serve as both sides of the comparison.
	sides[1].namespaceLabels = map[string]string{crds.LabelEngine: crds.EngineMillrace}
	flags := map[string]string{}
	maps.Copy(flags, options.Profile.FeatureFlags())
	if options.NamespaceSettings {
		flags["per-namespace-configuration"] = "true"
	}
	setFeatureFlags(t, sides[1], flags)
	flags["set-security-context"] = "false" // otherwise Tekton cannot start a pod whose template has runAsUser: 0
	setFeatureFlags(t, sides[0], flags)
	check(t, os.MkdirAll(*outDir, 0o755))
	var mu sync.Mutex
	counts := map[string]int{}
	t.Cleanup(func() { t.Logf("profile %s, seeds %d to %d: %v", *profile, *firstSeed, *firstSeed+*seeds-1, counts) })
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		name := fmt.Sprint(*profile, "-", seed)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			options := options
			options.Claims = *repository != ""
			input := differential.Generate(seed, options)
			if *onlyPromises && input.HidesWorkspace {
				t.Skip("the release's success was wrong")
			}
			c := compare(t, sides, input)
			if len(c.differences) > 0 && *shrink {
				input = input.Shrink(func(smaller differential.Input) bool {
					next := compare(t, sides, smaller)
					same := len(next.differences) > 0 && (next.want["created"] == true || c.want["created"] == false)
					if same {
						c = next
					}
					return same
				})
			}
			mu.Lock()
			defer mu.Unlock()
			counts[c.summary()]++
			counts["prestarted pods"] += c.prestarted
			if len(c.differences) > 0 {
				t.Errorf("%s:\n%s", save(t, name+".yaml", input, c.want), strings.Join(c.differences, "\n"))
			}
		})
	}
}

// A comparison holds the result of running one input on both clusters.
type comparison struct {
	want        map[string]any // the outcome on the reference cluster, which the cluster under test must match
	differences []string
	prestarted  int
}

func (c comparison) summary() string {
	switch {
	case len(c.differences) > 0:
		return "different"
	case c.want["run0 succeeded"] == "True":
		return "succeeded"
	default:
		return "not succeeded"
	}
}

func compare(t *testing.T, sides [2]cluster, input differential.Input) comparison {
	t.Helper()
	var executions [2]*execution
	var outcomes [2]map[string]any
	var notes []string
	inRegistry := strings.Replace(string(input.YAML), differential.KeepsClaims, strings.Replace(differential.KeepsClaims, "none", *repository, 1), 1)
	for i, text := range [][]byte{input.YAML, []byte(inRegistry)} {
		side := sides[i]
		executions[i] = newExecutionOf(t, side, text)
		defer executions[i].cleanUp(t)
		if err := executions[i].create(t); err != nil {
			notes = append(notes, fmt.Sprintf("%s: %v", side.Kubeconfig, err))
		}
	}
	for i, e := range executions {
		if err := e.await(t, e.created); err != nil {
			notes = append(notes, e.client.Kubeconfig+": the run did not complete")
		}
		outcomes[i] = e.outcome(t, nil)
		for _, r := range e.runs {
			if r.Status.Succeeded().Status != "True" && len(r.Status.Conditions) > 0 {
				notes = append(notes, fmt.Sprintf("%s: %s: %s", e.client.Kubeconfig, r.Name, r.Status.Conditions[0].Message))
			}
		}
	}
	c := comparison{want: outcomes[0], differences: differences(outcomes[0], outcomes[1]), prestarted: executions[1].prestarted}
	if problem := checkLint(t, input, outcomes[1], len(c.differences) == 0); problem != "" {
		c.differences = append(c.differences, problem)
	}
	if len(c.differences) > 0 {
		c.differences = append(c.differences, notes...)
	}
	return c
}

// checkLint returns a problem if the exit code of millrace lint contradicts the outcome on the cluster under test.
func checkLint(t *testing.T, input differential.Input, got map[string]any, hasRightValues bool) string {
	t.Helper()
	alpha := selectedProfile(t) == differential.Alpha
	config := lint.Config{Strict: true, Admission: validation.Options{Alpha: alpha, Artifacts: alpha || input.EnablesArtifacts, ParamEnum: alpha, CEL: alpha}}
	in, err := lint.Load([]string{"-"}, bytes.NewReader(input.YAML), config)
	check(t, err)
	errs := slices.DeleteFunc(in.Report.Findings, func(f lint.Finding) bool { return f.Severity != lint.Error })
	switch {
	case len(errs) > 0 && hasRightValues && got["run0 succeeded"] == "True":
		return fmt.Sprintf("the run succeeds, but lint reports errors: %v", errs)
	case len(errs) == 0 && got["created"] == false:
		return "admission rejects the input, but lint reports no error"
	case len(errs) == 0 && failedValidationBeforeStarting(got):
		return fmt.Sprintf("the run fails with %v before it starts, but lint reports no error", got["run0 reason"])
	default:
		return ""
	}
}

// failedValidationBeforeStarting reports whether validation failed a run that has no child and no step. A generated input holds all the
// objects that its run refers to, so the cause is in the file.
func failedValidationBeforeStarting(outcome map[string]any) bool {
	reasons := []string{
		"TaskRunValidationFailed", "TaskRunResolutionFailed", "PipelineValidationFailed", "PipelineInvalidGraph", "InvalidParamValue",
		"ParameterMissing", "ParameterTypeMismatch", "ObjectParameterMissKeys", "ParamArrayIndexingInvalid", "InvalidMatrixParameterTypes",
		"InvalidWorkspaceBindings", "RequiredWorkspaceMarkedOptional", "InvalidTaskRunSpecs", "InvalidTaskResultReference", "InvalidPipelineResultReference",
	}
	started := slices.ContainsFunc(slices.Collect(maps.Keys(outcome)), func(key string) bool { return strings.HasPrefix(key, "run0/") })
	return !started && slices.Contains(reasons, fmt.Sprint(outcome["run0 reason"]))
}

// differences describes how the outcome on the cluster under test (got) differs from that on the reference cluster (want).
func differences(want, got map[string]any) (problems []string) {
	if *onlyPromises {
		var promises []promise
		for _, fact := range factsOf(want) {
			if isPromise(fact) {
				promises = append(promises, promise{*reference, fact})
			}
		}
		return brokenPromises(promises, got)
	}
	if want["created"] == false {
		return []string{"the reference rejects the input"}
	}
	all := maps.Clone(want)
	maps.Copy(all, got)
	for _, key := range slices.Sorted(maps.Keys(all)) {
		if diff := cmp.Diff(want[key], got[key]); diff != "" {
			problems = append(problems, fmt.Sprintf("%s (-reference +got):\n%s", key, diff))
		}
	}
	return problems
}

// save writes a generated input and its expected outcome to files, in the layout that "make parity" reads.
func save(t *testing.T, name string, input differential.Input, want map[string]any) (path string) {
	t.Helper()
	path, recording := filepath.Join(*outDir, name), filepath.Join(*outDir, "expected.json")
	expected := map[string]map[string]any{}
	if _, err := os.Stat(recording); err == nil {
		expected = readValues(t, recording)
	}
	expected[name] = want
	raw, err := json.MarshalIndent(expected, "", " ")
	check(t, err)
	check(t, os.WriteFile(recording, append(raw, '\n'), 0o644))
	check(t, os.WriteFile(path, input.YAML, 0o644))
	return path
}
