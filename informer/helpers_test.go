package informer_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/informer"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

// Widget is a handwritten custom resource.
type Widget struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Size   int64             `json:"size,omitempty"`
		Parts  []string          `json:"parts,omitempty"`
		Colors map[string]string `json:"colors,omitempty"`
	} `json:"spec"`
	Status struct {
		Phase string `json:"phase,omitempty"`
	} `json:"status,omitzero"`
}

var (
	widgetResource = schema.GroupVersionResource{Group: "example.com", Version: "v1", Resource: "widgets"}
	gadgetResource = schema.GroupVersionResource{Group: "example.com", Version: "v1", Resource: "gadgets"}
	web            = types.NamespacedName{Namespace: "default", Name: "web"}
)

// cluster is a simulated API server and a group that has not started.
type cluster struct {
	*testserver.Server

	group *informer.Group
	// secretLag delays every watch event of a Secret. Set it before start.
	secretLag time.Duration
	writes    recorder // the group's write requests, such as `patch widgets {"spec":…}`
}

func (*cluster) Request(apiserver.Request) apiserver.Verdict { return apiserver.Verdict{} }

func (c *cluster) Event(e apiserver.Event) apiserver.EventVerdict {
	if e.Watch.Resource == "secrets" {
		return apiserver.EventVerdict{Delay: c.secretLag}
	}
	return apiserver.EventVerdict{}
}

func newCluster(t *testing.T) *cluster {
	t.Helper()
	c := &cluster{}
	c.Server = testserver.Start(t, apiserver.Config{
		Interference: c,
		Custom: []*apiserver.Resource{
			apiserver.Custom(widgetResource, "Widget", func() any { return new(Widget) }),
			apiserver.Custom(gadgetResource, "gadget", func() any { return new(gadget) }),
		},
		OnExchange: func(e apiserver.Exchange) {
			if e.Actor == "test" && (e.Verb == "create" || e.Verb == "patch" || e.Verb == "delete") {
				c.writes.add(strings.TrimSpace(e.Verb + " " + strings.TrimSuffix(e.Resource+"/"+e.Subresource, "/") + " " + string(e.Body)))
			}
		},
	})
	c.group = informer.NewGroup(c.Config())
	return c
}

// start runs the group until the test ends, and waits until it is idle.
func (c *cluster) start() {
	c.Go(c.group.Run)
	pass(time.Second)
}

// runBriefly runs the group for a minute, and returns its error.
func (c *cluster) runBriefly(t *testing.T) error {
	t.Helper()
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	return c.group.Run(ctx)
}

func pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// cached returns the cached object default/web.
func cached[T any](t *testing.T, from *informer.Informer[T]) *T {
	t.Helper()
	object, found, err := from.Get(web)
	require.NoError(t, err)
	require.Equal(t, found, true)
	return &object
}

type recorder struct {
	mu     sync.Mutex
	values []string
}

func (r *recorder) add(value string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.values = append(r.values, value)
}

// take returns the values that were added since the previous call, separated by semicolons.
func (r *recorder) take() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	text := strings.Join(r.values, "; ")
	r.values = nil
	return text
}
