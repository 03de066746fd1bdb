package adopt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"regexp"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest/fake"

	"millrace/crds"
	"millrace/fifo"
	"millrace/indexer"
	"millrace/internal/controller/runs"
	"millrace/wire"
)

func scan(t *testing.T, name, metadata, rest string, facets ...wire.Facet) *wire.Object {
	t.Helper()
	o, err := wire.NewScanner(facets...).Scan(wire.JSON,
		fmt.Appendf(nil, `{"metadata":{"namespace":"ci","name":%q,"uid":%[1]q,"resourceVersion":"1"%s}%s}`, name, metadata, rest))
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func cacheOf(objects ...*wire.Object) *indexer.Indexer {
	cache := indexer.New("runs")
	for _, o := range objects {
		cache.Apply(fifo.Entry{Key: o.Key(), Deltas: []fifo.Delta{{Type: fifo.Added, Object: o, UID: o.UID()}}})
	}
	return cache
}

// A fakeCluster holds the unlabelled PipelineRun "p", and records the writes of a takeover.
type fakeCluster struct {
	metadata, rest string              // of p
	stopped        bool                // Tekton is scaled to zero
	lists          map[string][]string // "RESOURCE SELECTOR" to items of the form "NAME of OWNER"
	failing        string              // writes to this object fail, but their dry runs succeed
	rejected       string              // admission rejects the label on this object

	writes eventLog // only the name for the engine label; otherwise also what was written
}

func (c *fakeCluster) respond(r *http.Request) (code int, body string) {
	name := path.Base(r.URL.Path)
	switch {
	case r.Method != http.MethodGet:
		patch, _ := io.ReadAll(r.Body)
		return c.write(r, name, string(patch)), "{}"
	case name == statefulSets && c.lists == nil: // as with the permissions of the mode full
		return http.StatusForbidden, "{}"
	case name == "p":
		return http.StatusOK, `{"metadata":{"namespace":"ci","name":"p","uid":"p"` + c.metadata + "}" + c.rest + "}"
	case strings.HasPrefix(name, "pvc-") && c.lists[name] == nil:
		return http.StatusNotFound, "{}"
	}
	var items []string
	for _, item := range c.lists[name+" "+r.URL.Query().Get("labelSelector")] {
		child, owner, _ := strings.Cut(item, " of ")
		items = append(items, fmt.Sprintf(`{"metadata":{"namespace":"ci","name":%q,"uid":%[1]q,"ownerReferences":[{"uid":%q}]}}`, child, owner))
	}
	return http.StatusOK, fmt.Sprintf(`{"metadata":{"namespace":"ci","name":%q,"uid":%[1]q},"items":[%s]}`, name, strings.Join(items, ","))
}

func (c *fakeCluster) write(r *http.Request, name, patch string) (code int) {
	switch labels := patch == `{"metadata":{"labels":{"millrace.dev/engine":"millrace","millrace.dev/takeover":null},"uid":"`+name+`"}}`; {
	case labels && name == c.rejected:
		return http.StatusBadRequest
	case r.URL.Query().Has("dryRun"):
	case name == c.failing:
		return http.StatusInternalServerError
	case labels:
		c.writes = append(c.writes, name)
	default:
		c.writes = append(c.writes, name+":"+cmp.Or(regexp.MustCompile(`takeover|Verified|\w*Cancelled|r.example/ci`).FindString(patch), r.Method))
	}
	return http.StatusOK
}

// adopt reconciles p, and returns the writes and Events.
func adopt(t *testing.T, c fakeCluster) (string, error) {
	t.Helper()
	server := fake.CreateHTTPClient(func(r *http.Request) (*http.Response, error) {
		code, body := c.respond(r)
		return &http.Response{StatusCode: code, Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(strings.NewReader(body))}, nil
	})
	client := &fake.RESTClient{NegotiatedSerializer: scheme.Codecs.WithoutConversion(), Client: server}
	succeeded, managedBy := wire.NewFacet("status.conditions[type=Succeeded].status"), ManagedByFacet()
	a := Adopter{
		Tekton: client, TektonBeta: client, Core: client, Apps: client, ManagedByFacet: managedBy, Recorder: &c.writes,
		TaskRuns:        runs.NewActive(cacheOf(), succeeded),
		PipelineRuns:    runs.NewActive(cacheOf(scan(t, "p", c.metadata, c.rest, succeeded, managedBy)), succeeded),
		OwnPipelineRuns: runs.NewActive(cacheOf(scan(t, "ours", "", "", succeeded)), succeeded),
		ManagedBy:       []string{crds.ManagedBy, "millrace.dev/controller"}, TektonStopped: func() bool { return c.stopped },
		DefaultRepository: func() string { return "r.example/$(context.namespace)" },
	}
	_, err := a.Reconcile(t.Context(), types.NamespacedName{Namespace: "ci", Name: "p"})
	return strings.Join(c.writes, " "), err
}

func TestOnlyRunsThatNoOtherControllerWillFinishAreAdopted(t *testing.T) {
	const done = `,"status":{"conditions":[{"type":"Succeeded","status":"True"}]}`
	childOf := func(parent string) string {
		return fmt.Sprintf(`,"ownerReferences":[{"apiVersion":"tekton.dev/v1","kind":"PipelineRun","name":%q,"uid":%[1]q,"controller":true}]`, parent)
	}
	for name, test := range map[string]struct {
		metadata, rest string
		stopped        bool
		want           string
	}{
		"Tekton runs":                  {},
		"Tekton is stopped":            {stopped: true, want: "p"},
		"completed":                    {stopped: true, rest: done},
		"managed by Millrace":          {rest: `,"spec":{"managedBy":"millrace.dev/controller"}`, want: "p"},
		"managed by a third":           {stopped: true, rest: `,"spec":{"managedBy":"example.com/other"}`},
		"interrupted takeover":         {metadata: `,"labels":{"millrace.dev/takeover":"p"}`, want: "p"},
		"child of such a run":          {metadata: childOf("parent") + `,"labels":{"millrace.dev/takeover":"parent"}`, want: "p"},
		"copy of such a run":           {metadata: `,"labels":{"millrace.dev/takeover":"original"}`},
		"child of Tekton's run":        {metadata: childOf("theirs")},
		"late child of a Millrace run": {metadata: childOf("ours"), rest: done, want: "p"},
	} {
		if got, err := adopt(t, fakeCluster{metadata: test.metadata, rest: test.rest, stopped: test.stopped}); got != test.want || err != nil {
			t.Errorf("%s: labelled %q (%v), want %q", name, got, err, test.want)
		}
	}
}

func TestRunIsLabelledAfterEverythingThatItOwns(t *testing.T) {
	const claim = "pvc-bd2b8a407c-affinity-assistant-148de9c5a7-0"
	lists := map[string][]string{
		"taskruns tekton.dev/pipelineRun=p":      {"a of p", "old of an-earlier-p"},
		"pods tekton.dev/taskRun=a":              {"a-pod of a", "a-retry of a"},
		"customruns tekton.dev/pipelineRun=p":    {"custom of p"},
		"pipelineruns tekton.dev/pipelineRun=p":  {"nested of p"},
		"taskruns tekton.dev/pipelineRun=nested": {"b of nested"},
		"pods tekton.dev/pipelineRun=p":          {"prestarted of p"},
		"statefulsets tekton.dev/pipelineRun=p":  {"set of p"},
		"pods app.kubernetes.io/instance=set":    {"set-0 of set"},
		claim:                                    {},
	}
	const spec = `,"spec":{"workspaces":[{"name":"w","volumeClaimTemplate":{}}],"status":%q}`
	for _, test := range []struct{ status, conditions, failing, rejected, want string }{
		{want: "p:takeover a-pod a-retry a custom b nested prestarted set-0 set " + claim + " p"},
		{failing: "custom", want: "p:takeover a-pod a-retry a"},
		{rejected: "custom", want: "Warning TakeoverFailed"},
		{rejected: "p", status: "Cancelled", want: "Warning TakeoverFailed a:TaskRunCancelled custom:RunCancelled nested:Cancelled " +
			"prestarted:DELETE set:DELETE " + claim + ":DELETE status:Cancelled"},
		{rejected: "p", status: "Cancelled", conditions: `{"type":"Verified"}`, want: "Warning TakeoverFailed a:TaskRunCancelled custom:RunCancelled " +
			"nested:Cancelled prestarted:DELETE set:DELETE " + claim + ":DELETE status:Verified"},
	} {
		rest := fmt.Sprintf(spec, test.status) + `,"status":{"conditions":[` + test.conditions + `]}`
		got, err := adopt(t, fakeCluster{rest: rest, stopped: true, lists: lists, failing: test.failing, rejected: test.rejected})
		if got != test.want || (err != nil) != (test.failing != "") {
			t.Errorf("%+v: got %q (%v)", test, got, err)
		}
	}
}

func TestTakeoverWaitsForTektonsPodToExit(t *testing.T) {
	if got, err := adopt(t, fakeCluster{stopped: true, lists: map[string][]string{"pods app=tekton-pipelines-controller": {"pod"}}}); got != "" || err != nil {
		t.Errorf("wrote %q (%v)", got, err)
	}
}

func TestControllerIsStoppedOnlyWithoutWantedOrRemainingReplicas(t *testing.T) {
	for workload, want := range map[string]bool{
		`,"spec":{"replicas":0},"status":{}`: true, `,"spec":{"replicas":0},"status":{"replicas":0}`: true,
		`,"spec":{"replicas":0},"status":{"replicas":1}`: false, `,"spec":{"replicas":1},"status":{}`: false,
	} {
		cache := indexer.New("deployments")
		w := Workloads{Namespace: "ci", Caches: []*indexer.Indexer{cache}, Replicas: ReplicaFacets()}
		if w.Stopped("absent") {
			t.Error("a cache that has not synced shows no absence")
		}
		deltas := fifo.New(cache, fifo.Config{})
		deltas.Begin()
		err := deltas.Item(scan(t, "controller", "", workload, ReplicaFacets()...))
		deltas.Commit("1")
		ctx, stop := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- cache.Run(ctx, deltas) }()
		<-cache.Synced()
		if stop(); errors.Join(err, <-done) != nil {
			t.Fatal("the cache has failed")
		}
		if got := w.Stopped("controller"); got != want || !w.Stopped("absent") {
			t.Errorf("%s: stopped is %t", workload, got)
		}
	}
}

type eventLog []string

func (l *eventLog) Event(_ runtime.Object, eventType, reason, _ string) {
	*l = append(*l, eventType+" "+reason)
}

func TestSecondWriterOfAStatusIsReportedOnce(t *testing.T) {
	const ours, metadataOnly, theirs = `{"manager":"kubectl"},{"manager":"millrace","subresource":"status"}`, `,{"manager":"chains"}`,
		`,{"manager":"controller","subresource":"status"}`
	for manager, want := range map[string]string{"millrace.dev/controller": "[Warning AnotherController]", crds.ManagedBy: "[]"} {
		var events eventLog
		c := NewConflicts([]string{crds.ManagedBy, "millrace.dev/controller"}, &events)
		var old *wire.Object
		for _, fields := range []string{ours, ours + metadataOnly, ours + theirs, ours + theirs + metadataOnly} {
			run := scan(t, "p", `,"managedFields":[`+fields+`]`, `,"spec":{"managedBy":"`+manager+`"}`, c.Facets()...)
			c.Handler(crds.KindPipelineRun)(indexer.Change{Old: old, New: run})
			old = run
		}
		if fmt.Sprint(events) != want {
			t.Errorf("%s: got the events %v, want %s", manager, events, want)
		}
	}
}

func TestGroupWaitsOnlyForItsOwnRunsWhileTektonIsStopped(t *testing.T) {
	succeeded, managedBy, stopped := wire.NewFacet("status.conditions[type=Succeeded].status"), ManagedByFacet(), true
	a := Adopter{
		TaskRuns:     runs.NewActive(cacheOf(), succeeded),
		PipelineRuns: runs.NewActive(cacheOf(scan(t, "p", `,"labels":{"group":"g"}`, "", succeeded, managedBy)), succeeded),
		ManagedBy:    []string{crds.ManagedBy}, ManagedByFacet: managedBy, TektonStopped: func() bool { return stopped },
	}
	got := []bool{a.WillAdopt("ci", "group", "g"), a.WillAdopt("ci", "group", "other"), a.WillAdopt("other", "group", "g")}
	stopped = false
	if got := fmt.Sprint(got, a.WillAdopt("ci", "group", "g")); got != "[true false false] false" {
		t.Errorf("got %s", got)
	}
}
