//go:build e2e

package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"millrace/crds"
	"millrace/internal/formats/cachespec"
	"millrace/internal/formats/runwarning"
	"millrace/internal/formats/stepusage"
	"millrace/test/util/require"
	"millrace/test/util/testimage"
)

// The same runs give the same values in a plain namespace and in two strict ones, and name each option that a policy has turned off.
func TestStrictNamespaceGivesTheSameValuesAsAPlainOne(t *testing.T) {
	needsKubernetes(t, "1.36", usesMutatingPolicy)
	t.Parallel()
	cli := program(t)
	for _, sidecar := range []string{"none", "classic", "native"} {
		t.Run(sidecar, func(t *testing.T) {
			t.Parallel()
			shell := newPageShell(t, cli)
			s, wantWarnings := space{t, shell.namespace}, plainWarnings
			if sidecar != "none" {
				s.makeStrict(sidecar == "native")
				wantWarnings = strictWarnings
			}
			image, repository := s.runStarter(shell), ""
			if !t.Run("AllOptions", func(t *testing.T) { // the registry stops when this subtest ends
				repository = serveCacheRegistry(t) + "/ci"
				space{t, s.ns}.runAllOptions(repository, image)
			}) {
				return
			}
			values, warnings := s.outcomes()
			s.expectLines("values", values, valuesOfAllOptions)
			s.expectLines("warnings", warnings, wantWarnings)
			if sidecar != "none" {
				s.meshProblemsAreNamed(cli, repository, sidecar == "native")
			}
			eventually(t, "every pod to stop", func() bool {
				phases := s.field("pods", "{.items[*].status.phase}")
				return !strings.Contains(phases, "Running") && !strings.Contains(phases, "Pending")
			})
		})
	}
}

const valuesOfAllOptions = `
first: Failed: Tasks Completed: 6 (Failed: 1, Cancelled 1), Skipped: 0; fail-fast: task "check" failed first
second: Failed: Tasks Completed: 6 (Failed: 1, Cancelled 0), Skipped: 0; fail-fast: task "slow" failed first; \
    reused from PipelineRun "first": build, hungry, test (2 of its combinations); repeated after success: report (finally tasks always run)
first-build: Succeeded: All Steps have completed executing
  result "limit 80\n"
  cache deps: hit false
  measured compile
  measured report
first-check: StepFailed: "step-s" exited with code 3: Error
  measured s
  kept log "denied ***\n"
first-hungry: Succeeded: All Steps have completed executing
  retried after StepOOM
  sidecar server
  result "served\n"
  measured s
first-report: Succeeded: All Steps have completed executing
  result "./same ./src/app ./stopped ./tested-a ./tested-b check: StepFailed: \"step-s\" exited with code 3: Error\n  | denied ***\n"
  measured s
first-slow: TaskRunCancelled: TaskRun "first-slow" was cancelled. TaskRun cancelled as task "check" failed (millrace.dev/fail-fast).
  measured s
first-test-0: Succeeded: All Steps have completed executing
  result "app built library 1400\n"
  cache deps: hit true
  measured s
first-test-1: Succeeded: All Steps have completed executing
  result "app built library 1400\n"
  cache deps: hit true
  measured s
second-check: Succeeded: All Steps have completed executing
  measured s
second-report: Succeeded: All Steps have completed executing
  result "./same ./src/app ./stopped ./tested-a ./tested-b slow: TaskRunTimeout: TaskRun \"second-slow\" failed to finish within \"1s\" It was in \
    step \"s\", whose last line was: hangs\n  | hangs\n"
  measured s
second-slow: TaskRunTimeout: TaskRun "second-slow" failed to finish within "1s"
It was in step "s", whose last line was: hangs
  measured s
  kept log "hangs\n"
`

const plainWarnings = `
first: NotPrestarted: task "hungry" is not prestarted, because it has a sidecar, which would start early; start that program in a step instead
`

const strictWarnings = `
first: NotPrestarted: task "check" is not prestarted, because a change to its inputs could go unnoticed: a webhook has added the container \
    "istio-validation"; exempt the run's pods from that webhook
first: NotPrestarted: task "hungry" is not prestarted, because it has a sidecar, which would start early; start that program in a step instead
first: NotPrestarted: task "slow" is not prestarted, because Pod Security or an SCC rejected its waiting pod; \
    for a task with a cache or a registry workspace, set runAsNonRoot in the pod template
first: NotPrestarted: task "test" is not prestarted, because Pod Security or an SCC rejected its waiting pod; \
    for a task with a cache or a registry workspace, set runAsNonRoot in the pod template
`

// expectLines compares two texts line by line. In want, a line that ends with a backslash continues in the next one.
func (s space) expectLines(what, got, want string) {
	s.t.Helper()
	want = strings.ReplaceAll(strings.TrimSpace(want), "\\\n    ", "")
	if diff := cmp.Diff(strings.Split(want, "\n"), strings.Split(got, "\n")); diff != "" {
		s.t.Errorf("the %s differ (-want +got):\n%s", what, diff)
	}
}

// makeStrict applies scenarios/strict.setup.yaml and the Pod Security level restricted.
func (s space) makeStrict(native bool) {
	list, restart := "containers", ""
	if native {
		list, restart = "initContainers", `"restartPolicy": dyn("Always"),`
	}
	s.kubectl("label", "namespace", s.ns, "pod-security.kubernetes.io/enforce=restricted")
	s.t.Cleanup(func() {
		s.kubectl("delete", "mutatingadmissionpolicy,mutatingadmissionpolicybinding", s.ns, "--ignore-not-found")
	})
	s.create(strings.NewReplacer("NAMESPACE", s.ns, "LIST", list, "RESTART", restart).Replace(scenario(s.t, "strict.setup")))
	eventually(s.t, "the policy and the quota to admit a pod", func() bool {
		out, _ := s.try("", "run", "probe", "--image=busybox", "--dry-run=server", "-o", "jsonpath={.spec."+list+"[*].name}")
		return strings.Contains(out, "istio-proxy")
	})
}

// runStarter tests a working tree with the pipeline of "millrace init". It returns the step's image with its digest, so that
// prestart does not depend on how fast a busy registry resolves a tag.
func (s space) runStarter(shell pageShell) (image string) {
	testimage.LoadGit(s.t)
	shell.run(`git init --quiet; mkdir cases; echo uploaded >cases/a; ln -s a cases/b
echo 'echo "saw $(cat cases/a cases/b | xargs)"; echo written >cases/a; echo "in group $(id -g) saw $(cat cases/b)"' >test.sh
millrace init
sed -i '/- name: test$/{n;s/buildpack-deps:scm/busybox/}; s/65534/65532/g' .tekton/ci.yaml # a user without a name, as a policy assigns`)
	s.expectParts(shell.run("millrace run --plain"), "[test : test] saw uploaded uploaded\n", "[test : test] in group 0 saw written\n")
	_, digest, _ := strings.Cut(s.field("taskruns", `{.items[?(@.metadata.labels.tekton\.dev/pipelineTask=="test")].status.steps[1].imageID}`), "@")
	return "busybox@" + digest
}

// runAllOptions runs scenarios/strict.yaml.tmpl twice. Two of its steps wait for the test, so that the order of events is always the same.
func (s space) runAllOptions(repository, image string) {
	gates := map[string]chan struct{}{"build": make(chan struct{}), "check": make(chan struct{})}
	server := serveOnNode(s.t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		select {
		case <-gates[path.Base(r.URL.Path)]:
		case <-r.Context().Done():
		}
	}))
	s.must("create", "secret", "generic", "token", "--from-literal=value=made-up-value")
	create := func(run string) {
		words := strings.NewReplacer("RUN", run, "REGISTRY", repository, "IMAGE", image, "GATES", server)
		s.create(words.Replace(require.ReadFile(s.t, "scenarios/strict.yaml.tmpl")))
	}
	create("first")
	s.until("first-build", "running", firstStepRuns)
	create("second")
	s.untilField("pipelinerun/second", "{.status.conditions[0].message}", "first")
	close(gates["build"])
	for _, task := range []string{"first-test-0", "first-test-1", "first-hungry"} {
		s.completes("taskrun/"+s.created(task), "", "Succeeded")
	}
	s.untilLogged("first-slow", "hangs")
	close(gates["check"])

	s.completes("taskrun/"+s.created("second-check"), "", "Succeeded")
	s.untilLogged("second-slow", "hangs")
	s.timeOut("taskrun/second-slow")
	s.completes("pipelinerun/second", "")
}

func (s space) created(taskRun string) string {
	s.t.Helper()
	s.until(taskRun, "created", func(run) bool { return true })
	return taskRun
}

func (s space) untilLogged(taskRun, text string) {
	s.t.Helper()
	s.until(taskRun, "running", firstStepRuns)
	eventually(s.t, taskRun+" to log "+text, func() bool {
		log, _ := s.try("", "logs", taskRun+"-pod", "-c", "step-s")
		return strings.Contains(log, text)
	})
}

// outcomes describes the runs of runAllOptions, and lists the warnings of all runs.
func (s space) outcomes() (values, warnings string) {
	var lines, warned []string
	add := func(name string, c crds.Condition, annotations map[string]string, details ...string) {
		for _, w := range runwarning.Of(annotations) {
			if w.Reason != runwarning.WaitingPodReplaced { // the pods of other tests can leave a waiting pod unschedulable
				warned = append(warned, fmt.Sprintf("%s: %s: %s", name, w.Reason, w.Message))
			}
		}
		if strings.HasPrefix(name, "first") || strings.HasPrefix(name, "second") {
			lines = append(lines, strings.Join(append([]string{fmt.Sprintf("%s: %s: %s", name, c.Reason, c.Message)}, details...), "\n  "))
		}
	}
	for _, run := range listOf[crds.PipelineRun](s, "pipelineruns") {
		add(run.Name, run.Succeeded(), run.Status.Annotations)
	}
	for _, run := range listOf[crds.TaskRun](s, "taskruns") {
		add(run.Name, run.Succeeded(), run.Status.Annotations, valuesOf(run.Status)...)
	}
	slices.Sort(warned)
	return strings.Join(lines, "\n"), strings.Join(warned, "\n")
}

func valuesOf(status crds.TaskRunStatus) (lines []string) {
	for _, attempt := range status.RetriesStatus {
		condition, _ := attempt.Conditions.Get(crds.ConditionSucceeded)
		lines = append(lines, "retried after "+condition.Reason)
	}
	for _, sidecar := range status.Sidecars {
		lines = append(lines, "sidecar "+sidecar.Name)
	}
	for _, result := range status.Results {
		if result.Name == "out" {
			lines = append(lines, fmt.Sprintf("result %q", result.Value.StringVal))
		}
	}
	var caches []cachespec.Report
	_ = json.Unmarshal([]byte(status.Annotations[crds.StatusCaches]), &caches) // most tasks have none
	for _, cache := range caches {
		lines = append(lines, fmt.Sprintf("cache %s: hit %t", cache.Name, cache.Hit))
	}
	var usage []stepusage.Step
	_ = json.Unmarshal([]byte(status.Annotations[crds.StatusStepUsage]), &usage) // a missing entry shows in the lines
	for _, step := range usage {
		lines = append(lines, "measured "+step.Name)
	}
	if log := status.Annotations[crds.StatusFailedLog]; log != "" {
		lines = append(lines, fmt.Sprintf("kept log %q", log))
	}
	return lines
}

// meshProblemsAreNamed runs a task whose proxy is never ready. With a classic proxy, the stopped registry also stands in for
// the missing network of init containers.
func (s space) meshProblemsAreNamed(cli, stoppedRepository string, native bool) {
	const (
		remedy = `init containers have no network, because Istio redirects their connections to the sidecar istio-proxy, which starts after them; ` +
			`give the run the annotation sidecar.istio.io/nativeSidecar: "true"`
		unready = `no step has started, because the injected sidecar "istio-proxy" is not ready`
	)
	create := func(name, annotations, workspaces string) {
		s.create(fmt.Sprintf(`{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: %s, annotations: {%s}},
  spec: {workspaces: [%s], taskSpec: {workspaces: [{name: w, optional: true}], steps: [{image: busybox, script: "true"}]}}}`, name, annotations, workspaces))
	}
	create("unready", "unready: always", "")
	if !native {
		create("pull", `millrace.dev/workspace-inputs: '{"repository": "`+stoppedRepository+`", `+
			`"workspaces": [{"name": "w", "bindings": ["w"], "inputs": ["sha256:`+strings.Repeat("0", 64)+`"]}]}'`, "{name: w, emptyDir: {}}")
		create("cache", "millrace.dev/cache: deps=/deps, millrace.dev/cache-repository: '"+stoppedRepository+"/caches'", "")
		s.completes("taskrun/cache", "", "Succeeded")
		s.expectParts(strings.Join(strings.Fields(s.cliOutput(cli, 0, "describe", "cache")), " "), "CacheFailed", remedy)
		s.untilField("taskrun/pull", "{.status.conditions[0].message}", remedy)
		// End the retries early. On a slow machine the pull may have given up already, so the patch may be rejected.
		_, _ = s.try("", "patch", "taskrun/pull", "--type=merge", "--as="+controller, "-p", `{"spec": {"timeout": "1s"}}`)
		s.completes("taskrun/pull", "", "WorkspacePullFailed", remedy)
	}
	s.untilField("taskrun/unready", "{.status.conditions[0].message}", unready)
	s.expectParts(s.cliOutput(cli, 0, "describe", "unready"), "waiting for sidecar istio-proxy to be ready")
	s.timeOut("taskrun/unready")
	s.completes("taskrun/unready", "", "TaskRunTimeout", unready)
}
