package preflight

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"sigs.k8s.io/yaml"

	"millrace/test/util/golden"
	"millrace/test/util/require"
)

func tektonWorkload(namespace, version string, replicas int, owner string) string {
	return fmt.Sprintf(`{metadata: {namespace: %s, name: tekton-pipelines-controller, ownerReferences: [%s],
    labels: {app.kubernetes.io/name: controller, app.kubernetes.io/part-of: tekton-pipelines, app.kubernetes.io/version: %s}},
  spec: {replicas: %d, template: {spec: {serviceAccountName: tekton-pipelines-controller}}}}`, namespace, owner, version, replicas)
}

func eventsWorkload(namespace string, replicas int) string {
	return fmt.Sprintf(`{metadata: {namespace: %s, name: tekton-events-controller,
    labels: {app.kubernetes.io/name: events, app.kubernetes.io/part-of: tekton-pipelines}}, spec: {replicas: %d}}`, namespace, replicas)
}

func millraceWorkload(podSpec string) string {
	return `{metadata: {namespace: tekton-pipelines, name: millrace-controller, labels: {app.kubernetes.io/name: millrace}},
  spec: {replicas: 1, template: {spec: {` + podSpec + `}}}, status: {readyReplicas: 1}}`
}

func millraceIn(mode string) string {
	return millraceWorkload("containers: [{args: [--mode=" + mode + "]}]")
}

func withHelm(workload string) string {
	return strings.Replace(workload, "labels:", "annotations: {meta.helm.sh/release-name: ci, meta.helm.sh/release-namespace: tekton-pipelines}, labels:", 1)
}

func listOf(path string, items ...string) string {
	return path + ": {items: [" + strings.Join(items, ", ") + "]}\n"
}

func deployments(items ...string) string { return listOf("/apis/apps/v1/deployments", items...) }

func tektonWith(replicas int, others ...string) string {
	return deployments(append(others, tektonWorkload(defaultNamespace, "v1.20.0", replicas, ""), eventsWorkload(defaultNamespace, min(replicas, 1)))...)
}

const (
	installerSet  = "{kind: TektonInstallerSet, name: main}"
	tektonConfig  = "/apis/operator.tekton.dev/v1alpha1/tektonconfigs/config: {}\n"
	teamALabelled = "/api/v1/namespaces: {items: [{metadata: {name: team-a}}]}\n"
	millraceRuns  = `
/apis/tekton.dev/v1/pipelineruns:
  items:
  - {kind: PipelineRun, metadata: {namespace: team-a, name: build, labels: &engine {millrace.dev/engine: millrace}}, spec: &p {pipelineRef: {name: p}}}
  - {kind: PipelineRun, metadata: {namespace: team-a, name: done, labels: *engine}, spec: *p, status: {completionTime: "2026-01-01T00:00:00Z"}}
/apis/tekton.dev/v1/taskruns:
  items:
  - kind: TaskRun
    metadata: {namespace: team-a, name: build-a, labels: *engine, ownerReferences: [{kind: PipelineRun, name: build, controller: true}]}
    spec: &t {taskRef: {name: t}}
  - kind: TaskRun
    metadata: {namespace: team-a, name: done-a, labels: *engine, ownerReferences: [{kind: PipelineRun, name: done, controller: true}]}
    spec: *t
  - {kind: TaskRun, metadata: {namespace: team-b, name: chosen, labels: *engine}, spec: {managedBy: millrace.dev/controller, taskRef: {name: t}}}
  - {kind: TaskRun, metadata: {namespace: team-b, name: tektons}, spec: *t}
`
)

func invalidTaskIn(namespace string) string {
	return listOf("/apis/tekton.dev/v1/tasks", `{kind: Task, metadata: {namespace: `+namespace+`, name: w}, spec: {steps: [{image: a, script: "#!win"}]}}`)
}

// check runs the preflight checks against a fake API server. The argument cluster is YAML that maps request paths to responses.
func check(t *testing.T, cluster string, options Options) *Report {
	t.Helper()
	var responses map[string]any
	require.NoError(t, yaml.Unmarshal([]byte("/version: {gitVersion: v1.34.0}\n"+cluster), &responses))
	report, err := Check(t.Context(), typedcorev1.NewForConfigOrDie(serveResponses(t, responses)).RESTClient(), options)
	require.NoError(t, err)
	return report
}

func TestEachProblemBlocksOnlyItsSteps(t *testing.T) {
	const all = "trial controller-only full"
	inTrial := tektonWith(1, millraceIn("trial")) + teamALabelled
	for name, c := range map[string]struct{ cluster, namespace, current, blocked string }{
		"no Tekton":         {blocked: "trial controller-only"},
		"Tekton":            {cluster: tektonWith(1)},
		"operator":          {cluster: deployments(tektonWorkload(defaultNamespace, "v1.15.0", 1, installerSet)), blocked: "full"},
		"unknown operator":  {cluster: deployments(tektonWorkload(defaultNamespace, "v1.15.0", 1, "{kind: X, name: x}")), blocked: "controller-only full"},
		"other namespace":   {cluster: deployments(tektonWorkload("ci", "v1.15.0", 1, "")), blocked: "full"},
		"confirmed":         {cluster: deployments(tektonWorkload("ci", "v1.15.0", 1, "")), namespace: "ci"},
		"wrong --namespace": {cluster: tektonWith(1), namespace: "ci", blocked: all},
		"installed apart":   {cluster: deployments(tektonWorkload("ci", "v1.15.0", 1, ""), millraceIn("trial")), current: "trial", blocked: all},
		"other account":     {cluster: strings.Replace(tektonWith(1), "AccountName: tekton-", "AccountName: ", 1), blocked: "trial controller-only"},
		"other name":        {cluster: strings.Replace(tektonWith(1), "name: tekton-pipelines-", "name: ", 1), blocked: "controller-only"},
		"no StatefulSets":   {cluster: "/apis/apps/v1/statefulsets: 403", blocked: "trial controller-only"},
		"invalid elsewhere": {cluster: inTrial + invalidTaskIn("b"), current: "trial", blocked: "controller-only full"},
		"invalid in trial":  {cluster: inTrial + invalidTaskIn("team-a"), current: "trial", blocked: all},
		"not yet scaled":    {cluster: tektonWith(1, millraceIn("controller-only")), current: "trial"},
		"scaled to zero":    {cluster: tektonWith(0, millraceIn("controller-only")), current: "controller-only"},
		"Tekton deleted":    {cluster: deployments(millraceIn("controller-only")), current: "controller-only", blocked: "trial"},
		"replaced":          {cluster: deployments(millraceWorkload("containers: [{}]")), current: "full", blocked: "trial controller-only"},
		"Tekton left over":  {cluster: tektonWith(0, millraceIn("full")), current: "full", blocked: "trial controller-only"},
		"held back":         {cluster: tektonWith(1, strings.Replace(millraceIn("full"), "ready", "unavailable", 1)), current: "full", blocked: "full"},
		"skipped a deletion": {
			cluster: deployments(millraceIn("full")) +
				"/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations/webhook.pipeline.tekton.dev: {webhooks: [{}]}",
			current: "full", blocked: all,
		},
		"a CRD was not applied": {
			cluster: deployments(millraceIn("full")) + `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/taskruns.tekton.dev:
  {metadata: {labels: {app.kubernetes.io/part-of: tekton-pipelines}}, spec: {versions: [{name: v1, served: true}]}}`,
			current: "full", blocked: all,
		},
		"variable":       {cluster: tektonWith(1, millraceWorkload("containers: [{env: [{name: MILLRACE_MODE, value: trial}]}]")), current: "trial"},
		"separate value": {cluster: tektonWith(1, millraceWorkload("containers: [{args: [--mode, trial]}]")), current: "trial"},
	} {
		var blocked []string
		byDefault := check(t, c.cluster, Options{Namespace: c.namespace})
		for i, mode := range modes() {
			report := check(t, c.cluster, Options{Namespace: c.namespace, Mode: mode})
			if report.Blockers > 0 {
				blocked = append(blocked, mode)
			}
			if report.Blockers != byDefault.Steps[i].Blockers || report.Blockers > 0 && len(report.Steps[i].Forward) > 0 {
				t.Errorf("%s: %s has %d blockers, but the step is %+v", name, mode, report.Blockers, byDefault.Steps[i])
			}
		}
		if got := strings.Join(blocked, " "); got != c.blocked || byDefault.Current != c.current || byDefault.Blockers != byDefault.Steps[2].Blockers {
			t.Errorf("%s: at step %q with %q blocked and %d blockers, want %q and %q", name, byDefault.Current, got, byDefault.Blockers, c.current, c.blocked)
		}
	}
}

func TestPrintedCommandsMatchGoldenFile(t *testing.T) {
	const openShift = "openshift-pipelines"
	statefulSet := listOf("/apis/apps/v1/statefulsets", tektonWorkload(openShift, "v1.15.0", 2, installerSet))
	var got strings.Builder
	for _, c := range []struct {
		name, cluster string
		options       Options
	}{
		{"Tekton alone", tektonWith(1) + invalidTaskIn("legacy"), Options{}},
		{"Tekton alone, --mode full", tektonWith(1), Options{Mode: "full"}},
		{"operator and StatefulSet, --mode controller-only", statefulSet + deployments(eventsWorkload(openShift, 1)) + tektonConfig,
			Options{Mode: "controller-only", KubectlFlags: "--context prod"}},
		{"operator without TektonConfig or events controller, --mode controller-only",
			deployments(tektonWorkload(openShift, "v1.15.0", 1, installerSet), eventsWorkload(openShift, 0)), Options{Mode: "controller-only"}},
		{"step 1 with runs in flight", tektonWith(3, millraceIn("trial")) + teamALabelled + millraceRuns, Options{}},
		{"step 1 with nothing left, --mode trial", tektonWith(1, millraceIn("trial")), Options{Mode: "trial"}},
		{"step 2", tektonWith(0, millraceIn("controller-only")), Options{}},
		{"step 1 with Helm", tektonWith(1, withHelm(millraceIn("trial"))), Options{KubectlFlags: "--kubeconfig k --context prod"}},
		{"step 2 with Helm", tektonWith(0, withHelm(millraceIn("controller-only"))), Options{}},
		{"step 3", deployments(millraceIn("full")), Options{}},
	} {
		fmt.Fprintf(&got, "==== %s\n", c.name)
		require.NoError(t, check(t, c.cluster, c.options).Print(&got))
	}
	golden.Compare(t, "testdata/commands.txt", got.String())
}

func TestRemovalIsOfferedOnlyWhenNoRunCanBeStranded(t *testing.T) {
	inTrial := tektonWith(1, millraceIn("trial"))
	for cluster, want := range map[string]bool{
		inTrial:                 true,
		inTrial + teamALabelled: false,
		inTrial + millraceRuns:  false,
		inTrial + "/apis/tekton.dev/v1/taskruns: 403": false,
		tektonWith(0, millraceIn("controller-only")):  false,
		tektonWith(1, millraceIn("full")):             false,
	} {
		if back := strings.Join(check(t, cluster, Options{}).Steps[0].Back, "\n"); strings.Contains(back, "kubectl delete") != want {
			t.Errorf("want removal %t, got:\n%s\nfor:\n%s", want, back, cluster)
		}
	}
}

func TestReplacementRemovesTektonsWebhookIfOnlyItsControllerIsGone(t *testing.T) {
	webhook := strings.ReplaceAll(eventsWorkload(defaultNamespace, 1), "events", "webhook")
	for cluster, want := range map[string]bool{deployments(webhook): true, deployments(): false} {
		if forward := strings.Join(check(t, cluster, Options{}).Steps[2].Forward, "\n"); strings.Contains(forward, "tekton-pipelines-webhook") != want {
			t.Errorf("want removal %t, got:\n%s", want, forward)
		}
	}
}

func problems(report *Report) (found []string) {
	for _, f := range report.Findings {
		found = append(found, fmt.Sprintf("%s: %s: %s", f.Severity, strings.Join(f.Objects, ", "), f.Problem))
	}
	return found
}

func TestPreflightWarnsIfRunsHaveNoControllerOrTwo(t *testing.T) {
	for cluster, want := range map[string]string{
		tektonWith(0):                      "no run starts",
		tektonWith(0, millraceIn("trial")): "runs outside the trial never start",
		tektonWith(1, millraceIn("full")):  "both can reconcile a run",
	} {
		if got := problems(check(t, cluster, Options{})); len(got) != 1 || !strings.HasSuffix(got[0], want) {
			t.Errorf("got %q, want one warning that ends with %q", got, want)
		}
	}
}

func TestPreflightNamesTheMistakesOfAFirstTrial(t *testing.T) {
	const child = `{kind: TaskRun, spec: {taskRef: {name: t}}, metadata: {namespace: a, name: p-a, annotations: {millrace.dev/fail-fast: "true"},
    ownerReferences: [{kind: PipelineRun, name: p, controller: true}]}}`
	installed := millraceIn("trial")
	labelled := func(label string) string {
		return tektonWith(1) + listOf("/api/v1/namespaces", "{metadata: {name: a, labels: {"+label+"}}}")
	}
	for cluster, want := range map[string]string{
		tektonWith(1, strings.Replace(installed, "readyReplicas: 1", "", 1)):               "no ready replica",
		tektonWith(1, strings.Replace(installed, defaultNamespace, "wrong", 1), installed): "wrong/millrace-controller and Deployment",
		labelled("millrace.dev/engine: Millrace"):                                          "millrace.dev/engine=Millrace does not select Millrace",
		labelled("milrace.dev/engine: millrace"):                                           "milrace.dev/engine=millrace does not select Millrace",
		labelled("millrace.dev/engine: tekton, app: millrace"):                             "",
		tektonWith(1) + listOf("/apis/tekton.dev/v1/taskruns", child):                      "",
	} {
		if got := strings.Join(problems(check(t, cluster, Options{Mode: "trial"})), "; "); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestPreflightWarnsOfResolverSettingsThatMillraceWouldNotRead(t *testing.T) {
	in := func(namespace string) string {
		return "/api/v1/namespaces/" + namespace + "/configmaps/resolvers-feature-flags: {}\n"
	}
	for cluster, want := range map[string]int{"": 0, in(defaultNamespace): 1, in(defaultNamespace) + in("tekton-pipelines-resolvers"): 0} {
		if got := problems(check(t, tektonWith(1)+cluster, Options{})); len(got) != want {
			t.Errorf("%sgot %q, want %d warnings", cluster, got, want)
		}
	}
}

func TestOldTektonWithASinkWarnsOfFalseCloudEventsInATrial(t *testing.T) {
	const sink = "/api/v1/namespaces/tekton-pipelines/configmaps/config-events: {data: {sink: 'http://sink.test'}}"
	for _, c := range []struct {
		version, settings, mode string
		want                    bool
	}{
		{"v1.11.3", sink, "trial", true}, {"v1.11.3", sink, "", true}, {"v1.11.3", sink, "full", false},
		{"v1.11.3", "", "", false}, {"v1.12.0", sink, "", false},
	} {
		report := check(t, deployments(tektonWorkload(defaultNamespace, c.version, 1, ""))+c.settings, Options{Mode: c.mode})
		if got := strings.Join(problems(report), "\n"); strings.Contains(got, "false events") != c.want || report.Blockers > 0 {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestDryRunFindsTheRunsThatAdmissionRejects(t *testing.T) {
	for denial, want := range map[string]string{
		"User a cannot patch resource taskruns": "0 the takeover of unfinished runs could not be tested",
		"unknown label":                         "1 Millrace could not take over the run: unknown label",
	} {
		cluster := tektonWith(1, millraceIn("trial")) + millraceRuns + "/apis/tekton.dev/v1/namespaces/team-b/taskruns/tektons: " + denial
		report := check(t, cluster, Options{Mode: "controller-only"})
		if !slices.ContainsFunc(report.Findings, func(f *Finding) bool {
			return strings.HasPrefix(fmt.Sprint(report.Blockers, " ", f.Problem), want) && slices.Equal(f.Objects, []string{"TaskRun team-b/tektons"})
		}) {
			t.Errorf("%s: got %d blockers and no finding %q", denial, report.Blockers, want)
		}
	}
}

func TestRunThatLacksTektonsDefaultsCanBeTakenOver(t *testing.T) {
	const denial = "Once the TaskRun has started, only status and statusMessage updates are allowed"
	cluster := tektonWith(1, millraceIn("trial")) + millraceRuns
	denied := check(t, cluster+"/apis/tekton.dev/v1/namespaces/team-b/taskruns/tektons: "+denial, Options{Mode: "controller-only"})
	require.Equal(t, problems(denied), problems(check(t, cluster, Options{Mode: "controller-only"})))
}

func TestTypoInAResolversConfigMapIsAWarning(t *testing.T) {
	const typo = "/api/v1/namespaces/tekton-pipelines-resolvers/configmaps/cluster-resolver-config: {data: {blocked-namespace: b}}"
	report := check(t, tektonWith(1)+typo, Options{})
	if len(report.Findings) != 1 {
		t.Fatalf("got %d findings, want 1", len(report.Findings))
	}
	require.Contains(t, report.Findings[0].Problem, "did you mean blocked-namespaces?")
}
