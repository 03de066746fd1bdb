package prune

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/time/rate"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/record"
	"k8s.io/klog/v2"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/fifo"
	"millrace/indexer"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
	"millrace/wire"
)

const (
	ttlKey    = annotationPrefix + string(ttlAfterFinished)
	exemption = "annotations: {" + ttlKey + ": '-1'}"
)

func planOf(t *testing.T, p *policy, runs ...fixture) Plan {
	t.Helper()
	cache := indexer.New("pipelineruns")
	for _, f := range runs {
		put(t, cache, wire.NewScanner(Facets("pipelineruns")...), f.json(t))
	}
	return (&Pruner{Caches: []*indexer.Indexer{cache}}).planFromCaches(p, now)
}

// has reports whether problems is a single problem that contains text. If text is empty, problems must be empty.
func has(problems []Problem, text string) bool {
	return text == "" && len(problems) == 0 || text != "" && len(problems) == 1 && strings.Contains(problems[0].String(), text)
}

func TestRunWithUnrecognizedPrunerAnnotationIsNeverDeleted(t *testing.T) {
	cases := map[string]string{
		"labels: {" + ttlKey + ": '999'}":                              "label " + ttlKey + " has no effect",
		"labels: {pruner.tekton.dev/keep: 'true'}":                     "label pruner.tekton.dev/keep",
		"annotations: {pruner.tekton.dev/failedHistoryLimit: '-1'}":    `failedHistoryLimit: "-1" is invalid`,
		"annotations: {pruner.tekton.dev/ttlSecondsAfterFinish: '-1'}": "did you mean " + ttlKey + "?",

		"annotations: {pruner.tekton.dev/historyLimitCheckProcessed: '2000-01-01T00:00:00Z', pruner.tekton.dev/resourceNameLabelKey: app}": "",
		"labels: {pruner.tekton.dev/release: devel, pruner.tekton.dev/config-type: global, tekton.dev/pipeline: prune}":                    "",
		"annotations: {example.com/ttlSecondsAfterFinished: '9', chains.tekton.dev/signed: 'true', argocd.argoproj.io/prune: 'false'}":     "",
		"annotations: {" + ttlKey + ": '1'}": "",
	}
	for _, key := range []string{
		"pruner.tekton.dev/keep", "pruner.tekton.dev/historyLimit", "pruner.tekton.dev/TTLSecondsAfterFinished", "Pruner.Tekton.dev/ttlSecondsAfterFinished",
		"prunner.tekton.dev/keep", "prune.tekton.dev/ttl", "pruner.tekton.io/keep",
		"purner.tketon.dev/ttlSecondsAfterFinished", "pruner/ttlSecondsAfterFinished",
		"tekton.dev/ttlSecondsAfterFinished", "millrace.dev/failedHistoryLimit", "ttlSecondsAfterFinished",
		"ttl-seconds-after-finished", "pruner.tekton.dev.keep",
	} {
		cases["annotations: {"+key+": '-1'}"] = "annotation " + key + " is unknown"
	}
	for _, value := range []string{"", " -1", "never", "-2", "1.5", "1e9", "2147483648", "4294967296", "99999999999999999999"} {
		cases["annotations: {"+ttlKey+": '"+value+"'}"] = fmt.Sprintf("%q is invalid", value)
	}
	for metadata, problem := range cases {
		for _, level := range []string{levelGlobal, levelNamespace, levelResource} {
			plan := planOf(t, policyOf("ttlSecondsAfterFinished: 1, enforcedConfigLevel: "+level, ""),
				fixture{"marked", 2, "", metadata}, fixture{"plain", 1, "", ""})
			want := "plain"
			if problem == "" {
				want = "marked plain"
			}
			if names(plan) != want || !has(plan.Problems, problem) || len(plan.Ignored) > 0 {
				t.Errorf("%s at %s: deletes %q with %v and %v; want %q and %q", metadata, level, names(plan), plan.Problems, plan.Ignored, want, problem)
			}
		}
	}
}

func TestPrunerKeepsProtectedRunsAndReportsIgnoredSettings(t *testing.T) {
	const expire, global, byNamespace = "ttlSecondsAfterFinished: 1", ", enforcedConfigLevel: global", ", enforcedConfigLevel: namespace"
	childOf := func(parent string) string { return "ownerReferences: [{kind: PipelineRun, uid: " + parent + "}], " }
	one := func(metadata string) []fixture { return []fixture{{"a", 9, "", metadata}} }
	family := func(parent, child string) []fixture {
		return []fixture{{"a", 9, "", parent}, {"nested", 9, "", childOf("a") + parent}, {"leaf", 9, "", childOf("nested") + child}}
	}
	const typo, longer = "annotations: {pruner.tekton.dev/keep: 'true'}", "annotations: {" + ttlKey + ": '9999'}"
	for _, c := range []struct {
		name, global, namespace string
		runs                    []fixture
		want, problem, ignored  string
		notice                  bool // whether a warning Event must precede the deletion
	}{
		{name: "exempt descendant", global: expire, runs: family("", exemption)},
		{name: "exempt descendant takes no place in the history", global: "historyLimit: 1", runs: append(family("", exemption), fixture{"older", 10, "", ""})},
		{name: "typo on a descendant", global: expire, runs: family("", typo), problem: "ci/leaf: annotation pruner.tekton.dev/keep"},
		{name: "inherited typo", global: expire, runs: family(typo, typo), problem: "ci/a:"},
		{name: "unfinished descendant", global: expire, runs: append(family("", ""), fixture{"late", 1, "Unknown", childOf("nested")})},
		{name: "exempt descendant at the global level", global: expire + global, runs: family("", exemption)},
		{name: "TTL of a descendant", global: expire, runs: family("", "annotations: {"+ttlKey+": '9999'}"),
			want: "a", ignored: "deleted with its PipelineRun", notice: true},
		{name: "inherited TTL", global: expire + global, runs: family(longer, longer), want: "a", ignored: "ci/a:", notice: true},
		{name: "source of a new rerun", global: expire, runs: append(one(""), fixture{"b", 1, "Unknown", "annotations: {millrace.dev/rerun-of: a}"})},
		{name: "source of a failed rerun", global: expire,
			runs: append(one(""), fixture{"b", 1, "False", "annotations: {millrace.dev/rerun-of: a}"}), want: "a b"},

		{name: "exempt at the namespace level", global: expire + byNamespace, namespace: "historyLimit: 0", runs: one(exemption)},
		{name: "exempt at the global level", global: expire + global, runs: one(exemption)},
		{name: "ignored longer TTL", global: expire + byNamespace, runs: one(longer), want: "a",
			ignored: `"9999" is ignored because enforcedConfigLevel is namespace`, notice: true},
		{name: "ignored TTL of a running run", global: expire + global, runs: []fixture{{"a", 1, "Unknown", longer}}, ignored: ttlKey},
		{name: "ignored shorter TTL", global: "ttlSecondsAfterFinished: 9" + global,
			runs: one("annotations: {" + ttlKey + ": '5'}"), want: "a", ignored: ttlKey},
		{name: "ignored history", global: expire + global, runs: one("annotations: {pruner.tekton.dev/failedHistoryLimit: '5'}"),
			want: "a", ignored: "failedHistoryLimit", notice: true},
		{name: "ConfigMap at the default level", global: expire, namespace: "historyLimit: 5", want: "a",
			ignored: "ns-config is ignored because enforcedConfigLevel is resource", notice: true},
		{name: "ConfigMap at the global level", global: expire + global, namespace: "historyLimit: 5",
			want: "a", ignored: "ns-config is ignored", notice: true},
		{name: "entry at the global level", global: expire + global + ", namespaces: {ci: {}}", want: "a", ignored: "namespaces.ci is ignored", notice: true},
		{name: "entry of another namespace", global: expire + global + ", namespaces: {other: {}}", want: "a", ignored: "namespaces.other is ignored"},
		{name: "entry that only sets its level", global: expire + ", namespaces: {ci: {enforcedConfigLevel: global}}", want: "a"},
		{name: "an entry's group", global: "namespaces: {ci: {taskRuns: [{name: t}], " + expire + byNamespace + "}}",
			want: "a", ignored: "each group in", notice: true},
		{name: "level in a ConfigMap", global: expire + byNamespace, namespace: "enforcedConfigLevel: resource",
			want: "a", ignored: "ns-config.enforcedConfigLevel", notice: true},
		{name: "level in a group", global: "namespaces: {ci: {taskRuns: [{name: t" + global + "}], " + expire + "}}",
			want: "a", ignored: "taskRuns[0].enforcedConfigLevel", notice: true},

		{name: "empty entry", global: expire + ", namespaces: {ci: }"},
		{name: "empty list", global: expire + byNamespace, namespace: "taskRuns: ", want: "a"},
		{name: "null limit", global: expire + byNamespace, namespace: "ttlSecondsAfterFinished: null", problem: "ttlSecondsAfterFinished has no value"},
		{name: "empty level", global: expire + ", enforcedConfigLevel: ''", problem: "enforcedConfigLevel has no value"},
		{name: "miscased level", global: expire + ", enforcedConfigLevel: Resource", problem: `"Resource" is not a level`},
		{name: "null label", global: expire + byNamespace, namespace: "taskRuns: [{selector: [{matchLabels: {keep: }}]}]", problem: "keep has no value"},
		{name: "null labels", global: expire + byNamespace, namespace: "taskRuns: [{selector: [{matchLabels: }]}]", problem: "matchLabels has no value"},
		{name: "null selector", global: expire + byNamespace, namespace: "taskRuns: [{selector: [null]}]", problem: "selector[0] has no value"},
		{name: "octal", global: "ttlSecondsAfterFinished: 0600", problem: "0600 is read as an octal number"},
		{name: "overflow", global: "ttlSecondsAfterFinished: 4294967296", problem: "does not fit"},
		{name: "namespace name", global: expire + ", namespaces: {CI: {}}", problem: `"CI" is not a valid namespace name`},
		{name: "pattern in a name", global: expire + byNamespace, namespace: "taskRuns: [{name: 'release-*'}]", problem: "matches no run"},
		{name: "pattern in a label", global: expire + byNamespace, namespace: "taskRuns: [{selector: [{matchLabels: {env: '*'}}]}]", problem: "matches no run"},
		{name: "annotation name", global: expire + byNamespace, namespace: "taskRuns: [{selector: [{matchAnnotations: {a=b: c}}]}]", problem: "matches no run"},
		{name: "duplicate group", global: expire + byNamespace, namespace: "taskRuns: [{name: t}, {name: t}]", problem: "taskRuns[1].name"},
		{name: "missing name label", global: expire + byNamespace, namespace: "pipelineRuns: [{name: p}]",
			runs: one("annotations: {pruner.tekton.dev/resourceNameLabelKey: ap}"), problem: `no label "ap"`},
	} {
		if c.runs == nil {
			c.runs = one("")
		}
		plan := planOf(t, policyOf(c.global, c.namespace), c.runs...)
		notice := slices.ContainsFunc(plan.Deletions, func(d *Deletion) bool { return len(d.ignoredSettings) > 0 })
		if names(plan) != c.want || !has(plan.Problems, c.problem) || !has(plan.Ignored, c.ignored) || notice != c.notice {
			t.Errorf("%s: deletes %q (notice: %v) with problems %v and ignored settings %v", c.name, names(plan), notice, plan.Problems, plan.Ignored)
		}
	}
}

func TestUnknownConfigMapKeySuspendsCleanup(t *testing.T) {
	for key, problem := range map[string]string{"_example": "", "global_config": "the key global_config is unknown",
		namespaceConfigKey: "the key ns-config is unknown"} {
		c := configMap("system", globalConfigMap, globalConfigKey, "historyLimit: 0")
		c.Data[key] = "namespaces: {ci: {}}"
		if plan := planOf(t, newPolicy(c), fixture{"a", 1, "", ""}); !has(plan.Problems, problem) || (names(plan) == "a") != (problem == "") {
			t.Errorf("%s: deletes %q with problems %v", key, names(plan), plan.Problems)
		}
	}
}

// A testCluster is an API server with finished runs in the namespace ci.
type testCluster struct {
	*testing.T

	ctx    context.Context //nolint:containedctx // the context ends with the test
	server *testserver.Server
	pruner *Pruner
	events *record.FakeRecorder
}

func withCluster(t *testing.T, test func(c *testCluster)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := &testCluster{T: t, ctx: klog.NewContext(t.Context(), klog.Logger{}), server: testserver.Start(t, apiserver.Config{PageCap: 7})}
		c.restart()
		test(c)
	})
}

func (c *testCluster) must(_ any, err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

func (c *testCluster) restart() {
	client := typedcorev1.NewForConfigOrDie(c.server.Config())
	c.events = record.NewFakeRecorder(10)
	c.pruner = &Pruner{Cluster: Cluster{Client: client, SystemNamespace: "tekton-pipelines"}, Recorder: c.events,
		Trace: Trace{Deleted: func(string) {}, Invalid: func(int) {}}}
}

func (c *testCluster) finish(resource, name string) {
	c.must(c.server.Actor("user").Patch(resource, "status", types.NamespacedName{Namespace: "ci", Name: name},
		`{"status":{"completionTime":"1999-01-01T00:00:00Z","conditions":[{"type":"Succeeded","status":"True"}]}}`))
}

// apply creates the policy ConfigMap from the first YAML document, and a long-completed TaskRun from each of the others.
func (c *testCluster) apply(manifests string) {
	documents := strings.Split(manifests, "\n---\n")
	var policy corev1.ConfigMap
	c.must(nil, yaml.Unmarshal([]byte(documents[0]), &policy))
	c.must(c.server.Actor("user").Create("configmaps", &policy))
	for _, document := range documents[1:] {
		run := crds.TaskRun{Namespace: "ci"}
		c.must(nil, yaml.Unmarshal([]byte(document), &run))
		c.must(c.server.Actor("user").Create("taskruns", &run))
		c.finish("taskruns", run.Name)
	}
}

// sync fills the pruner's caches from the server.
func (c *testCluster) sync() {
	c.pruner.Caches = nil
	for _, resource := range []string{"pipelineruns", "taskruns"} {
		cache := indexer.New(resource)
		deltas := fifo.New(cache, fifo.Config{})
		deltas.Begin()
		deltas.Commit("1")
		deltas.Close()
		c.must(nil, cache.Run(c.ctx, deltas)) // an empty list marks the cache as synced
		for _, o := range c.server.Objects(resource) {
			put(c, cache, wire.NewScanner(Facets(resource)...), o.JSON())
		}
		c.pruner.Caches = append(c.pruner.Caches, cache)
	}
}

// pass runs the pruner once and checks which objects of the given resource remain.
func (c *testCluster) pass(resource, want string) {
	c.Helper()
	c.must(nil, c.pruner.pruneOnce(c.ctx, rate.NewLimiter(10, 1)))
	var left []string
	for _, o := range c.server.Objects(resource) {
		left = append(left, o.GetName())
	}
	if slices.Sort(left); strings.Join(left, " ") != want {
		c.Errorf("%s left: %q, want %q", resource, left, want)
	}
}

const plainRun = "\n---\n{metadata: {name: plain}, spec: {taskRef: {name: t}}}"

// longerTTL returns manifests in which a run asks for a longer TTL than the policy allows.
func longerTTL(t *testing.T) string {
	t.Helper()
	return strings.Replace(require.ReadFile(t, "testdata/keep-annotation.yaml"), `"-1"`, `"999999999"`, 1)
}

func TestExemptRunOutlivesAPolicyThatIgnoresAnnotations(t *testing.T) {
	withCluster(t, func(c *testCluster) {
		c.apply(require.ReadFile(t, "testdata/keep-annotation.yaml") + plainRun)
		for range 2 {
			c.sync()
			c.pass("taskruns", "keep keep-typo")
			time.Sleep(2 * noticePeriod)
		}
	})
}

func TestPrunerWarnsAnHourBeforeDeletingARunDespiteItsTTLAnnotation(t *testing.T) {
	withCluster(t, func(c *testCluster) {
		c.apply(longerTTL(t) + plainRun)
		plan, err := c.pruner.Cluster.DryRun(c.ctx)
		if err != nil || !has(plan.Ignored, "ci/keep: annotation "+ttlKey) ||
			!has(plan.Problems, "ci/keep-typo: annotation pruner.tekton.dev/ttlSecondsAfterFinish is unknown") {
			t.Errorf("dry run: %+v, %v", plan, err)
		}
		for range 2 { // Each restart resets the one-hour delay between the warning and the deletion.
			c.restart()
			c.sync()
			c.pass("taskruns", "keep keep-typo")
			time.Sleep(noticePeriod - time.Second)
			c.pass("taskruns", "keep keep-typo")
		}
		events := c.server.Objects("events")
		for _, o := range events {
			if e := apiserver.As[corev1.Event](o); e.Reason != "IgnoredSetting" || e.InvolvedObject.Name != "keep" || !strings.Contains(e.Message, ttlKey) {
				t.Errorf("got the Event %+v, want IgnoredSetting for the run keep, naming %s", e, ttlKey)
			}
		}
		if len(events) != 2 || len(c.events.Events) != 1 || !strings.Contains(<-c.events.Events, "ttlSecondsAfterFinish is unknown") {
			t.Errorf("got %d IgnoredSetting Events, want one from each process, and an Event about the typo", len(events))
		}
		time.Sleep(time.Second)
		c.pass("taskruns", "keep-typo")
	})
}

func TestPrunerDelaysDeletingARunUntilTheWarningEventIsCreated(t *testing.T) {
	withCluster(t, func(c *testCluster) {
		c.apply(longerTTL(t) + plainRun)
		c.sync()
		c.server.Forbid("POST .*/events$")
		for range 2 {
			if err := c.pruner.pruneOnce(c.ctx, rate.NewLimiter(10, 1)); err == nil || !strings.Contains(err.Error(), "create an Event") {
				t.Errorf("pruneOnce returned %v, want an error about creating an Event", err)
			}
			time.Sleep(2 * noticePeriod)
		}
		if left := len(c.server.Objects("taskruns")); left != 2 {
			t.Errorf("%d runs are left, want keep and keep-typo", left)
		}
	})
}

func TestDocumentedSamplePolicyKeepsRunsAnnotatedToBeKept(t *testing.T) {
	_, sample, _ := strings.Cut(require.ReadFile(t, "../../../docs/operate/cleanup.md"), "```yaml\n")
	sample, _, _ = strings.Cut(sample, "```")
	_, runs, _ := strings.Cut(require.ReadFile(t, "testdata/keep-annotation.yaml"), "\n---\n")
	withCluster(t, func(c *testCluster) {
		c.apply(sample + "\n---\n" + runs + plainRun)
		for range 2 {
			c.sync()
			c.pass("taskruns", "keep keep-typo")
			time.Sleep(2 * noticePeriod)
		}
	})
}

func TestSecondYAMLDocumentInPolicySuspendsCleanup(t *testing.T) {
	withCluster(t, func(c *testCluster) {
		c.apply(require.ReadFile(t, "testdata/second-document.yaml") + plainRun)
		c.sync()
		c.pass("taskruns", "plain")
		if plan, err := c.pruner.Cluster.DryRun(c.ctx); err != nil || names(plan) != "" || !has(plan.Problems, "line 2: a second YAML document") {
			t.Errorf("dry run: %+v, %v", plan, err)
		}
	})
}

func TestPrunerKeepsPipelineRunIfAChildTaskRunChangedSinceItWasCached(t *testing.T) {
	withCluster(t, func(c *testCluster) {
		user := c.server.Actor("user")
		c.must(user.Create("configmaps", configMap("tekton-pipelines", globalConfigMap, globalConfigKey, "historyLimit: 0")))
		parent, err := user.Create("pipelineruns", &crds.PipelineRun{Namespace: "ci", Name: "parent",
			Spec: crds.PipelineRunSpec{PipelineRef: &crds.PipelineRef{Name: "p"}}})
		c.must(nil, err)
		c.must(user.Create("taskruns", &crds.TaskRun{Spec: crds.TaskRunSpec{TaskRef: &crds.TaskRef{Name: "t"}},
			Namespace: "ci", Name: "child", Labels: map[string]string{crds.LabelPipelineRun: "parent"},
			OwnerReferences: []metav1.OwnerReference{{APIVersion: crds.APIVersion, Kind: crds.KindPipelineRun, Name: "parent", UID: parent.GetUID()}}}))
		c.finish("taskruns", "child")
		c.finish("pipelineruns", "parent")
		annotate := func(value string) {
			c.must(user.Patch("taskruns", "", types.NamespacedName{Namespace: "ci", Name: "child"}, `{"metadata":{"annotations":{"`+ttlKey+`":`+value+`}}}`))
		}
		c.sync()
		annotate(`"-1"`)
		c.pass("pipelineruns", "parent")
		c.sync()
		c.pass("pipelineruns", "parent")
		annotate("null")
		c.sync()
		c.pass("pipelineruns", "")
	})
}

func TestOriginalRunCanBePrunedOnceItsRerunHasStarted(t *testing.T) {
	o, err := wire.NewScanner().Scan(wire.JSON, []byte(`{"metadata":{"name":"b","uid":"b","resourceVersion":"1","annotations":{"millrace.dev/rerun-of":"a"}},
		"status":{"annotations":{"millrace.dev/origin":"a/a"}}}`))
	require.NoError(t, err)
	if m := parseAnnotations(o); m != nil {
		t.Errorf("annotations: %+v, want none", m)
	}
}

func TestOriginalRunIsKeptIfARerunIsCreatedDuringPruning(t *testing.T) {
	withCluster(t, func(c *testCluster) {
		user := c.server.Actor("user")
		c.must(user.Create("configmaps", configMap("tekton-pipelines", globalConfigMap, globalConfigKey, "historyLimit: 0")))
		for i := range 70 { // At ten deletions per second, pruning takes seven seconds.
			name := fmt.Sprintf("run-%02d", i)
			c.must(user.Create("pipelineruns", &crds.PipelineRun{Namespace: "ci", Name: name,
				Spec: crds.PipelineRunSpec{PipelineRef: &crds.PipelineRef{Name: "p"}}}))
			c.finish("pipelineruns", name)
		}
		c.sync()
		time.AfterFunc(time.Second, func() {
			put(c, c.pruner.Caches[0], wire.NewScanner(), fixture{"rerun", 0, "Unknown", "annotations: {millrace.dev/rerun-of: run-69}"}.json(c))
		})
		c.pass("pipelineruns", "run-69")
	})
}

func TestRunIsKeptUntilPipelinesAsCodeHasReportedIt(t *testing.T) {
	state := func(kind, value string) string { return kind + ": {pipelinesascode.tekton.dev/state: " + value + "}" }
	for _, limit := range []string{"ttlSecondsAfterFinished: 0", "historyLimit: 0"} {
		require.Equal(t, names(planOf(t, policyOf(limit, ""),
			fixture{name: "abandoned", age: 7 * 24 * 60, metadata: state("annotations", "started")},
			fixture{name: "reported", age: 5, metadata: state("annotations", "completed")},
			fixture{name: "given-up", age: 4, metadata: state("annotations", "failed")},
			fixture{name: "started", age: 3, metadata: state("annotations", "started")},
			fixture{name: "queued", age: 2, metadata: state("annotations", "queued")},
			fixture{name: "just-created", age: 1, metadata: state("labels", "started")},
		)), "abandoned reported")
	}
}
