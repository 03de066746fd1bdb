package adopt

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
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

// adopt reconciles the unlabelled PipelineRun "p", and returns the names of the objects that were labelled. The map named lists holds the fake
// API server's LIST responses. Each key is "RESOURCE SELECTOR", and each item is "NAME of OWNER".
func adopt(t *testing.T, metadata, rest string, stopped bool, lists map[string][]string, failing string) (labelled string, err error) {
	t.Helper()
	server := fake.CreateHTTPClient(func(r *http.Request) (*http.Response, error) {
		var items []string
		code, name := http.StatusOK, path.Base(r.URL.Path)
		switch {
		case name == failing:
			code = http.StatusInternalServerError
		case r.Method == http.MethodPatch:
			if patch, _ := io.ReadAll(r.Body); string(patch) == `{"metadata":{"uid":"`+name+`","labels":{"millrace.dev/engine":"millrace"}}}` {
				labelled = strings.TrimSpace(labelled + " " + name)
			}
		default:
			for _, item := range lists[name+" "+strings.TrimSuffix(r.URL.Query().Get("labelSelector"), ","+Unlabelled)] {
				child, owner, _ := strings.Cut(item, " of ")
				items = append(items, fmt.Sprintf(`{"metadata":{"name":%q,"uid":%[1]q,"ownerReferences":[{"uid":%q}]}}`, child, owner))
			}
		}
		body := `{"metadata":{"resourceVersion":"2"},"items":[` + strings.Join(items, ",") + `]}`
		return &http.Response{StatusCode: code, Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(strings.NewReader(body))}, nil
	})
	client := &fake.RESTClient{NegotiatedSerializer: scheme.Codecs.WithoutConversion(), Client: server}
	succeeded, managedBy := wire.NewFacet("status.conditions[type=Succeeded].status"), ManagedByFacet()
	a := Adopter{
		Tekton: client, TektonBeta: client, Core: client, ManagedByFacet: managedBy,
		TaskRuns: runs.NewActive(cacheOf(), succeeded), PipelineRuns: runs.NewActive(cacheOf(scan(t, "p", metadata, rest, succeeded, managedBy)), succeeded),
		OwnPipelineRuns: runs.NewActive(cacheOf(scan(t, "ours", "", "", succeeded)), succeeded),
		ManagedBy:       []string{crds.ManagedBy, "millrace.dev/controller"}, TektonStopped: func() bool { return stopped },
	}
	_, err = a.Reconcile(t.Context(), types.NamespacedName{Namespace: "ci", Name: "p"})
	return labelled, err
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
		"child of Tekton's run":        {metadata: childOf("theirs")},
		"late child of a Millrace run": {metadata: childOf("ours"), rest: done, want: "p"},
	} {
		if got, err := adopt(t, test.metadata, test.rest, test.stopped, nil, ""); got != test.want || err != nil {
			t.Errorf("%s: labelled %q (%v), want %q", name, got, err, test.want)
		}
	}
}

func TestRunIsLabelledAfterEverythingThatItOwns(t *testing.T) {
	lists := map[string][]string{
		"taskruns tekton.dev/pipelineRun=p":      {"a of p", "old of an-earlier-p"},
		"pods tekton.dev/taskRun=a":              {"a-pod of a", "a-retry of a"},
		"customruns tekton.dev/pipelineRun=p":    {"custom of p"},
		"pipelineruns tekton.dev/pipelineRun=p":  {"nested of p"},
		"taskruns tekton.dev/pipelineRun=nested": {"b of nested"},
		"pods tekton.dev/pipelineRun=p":          {"prestarted of p"},
	}
	if got, err := adopt(t, "", "", true, lists, ""); got != "a-pod a-retry a custom b nested prestarted p" || err != nil {
		t.Errorf("labelled %q (%v)", got, err)
	}
	if got, err := adopt(t, "", "", true, lists, "custom"); got != "a-pod a-retry a" || err == nil {
		t.Errorf("after a failure, labelled %q and returned %v; want an error before the parent", got, err)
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
