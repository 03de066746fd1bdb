package pipelinerun_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	random "math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/resolution"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

type pinCluster struct {
	*testing.T

	server    *testserver.Server
	api       *pipelinerun.APIClient
	pins      *resolution.SharedPins
	next      http.RoundTripper
	intercept func() error // runs before each request of pins
}

func withPinCluster(t *testing.T, test func(*pinCluster)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := &pinCluster{T: t, server: testserver.Start(t, apiserver.Config{}), intercept: func() error { return nil }}
		c.api = pinClient(t, c.server.Config())
		config := c.server.Config()
		config.Wrap(func(next http.RoundTripper) http.RoundTripper { c.next = next; return c })
		c.pins = resolution.NewSharedPins(pinClient(t, config))
		test(c)
	})
}

func pinClient(t *testing.T, config *rest.Config) *pipelinerun.APIClient {
	t.Helper()
	config.APIPath, config.GroupVersion, config.NegotiatedSerializer = "/apis", &schema.GroupVersion{Group: crds.Group, Version: "v1"}, scheme.Codecs
	client, err := rest.RESTClientFor(config)
	require.NoError(t, err)
	return pipelinerun.NewAPIClient(client, client, typedcorev1.New(client))
}

func (c *pinCluster) RoundTrip(r *http.Request) (*http.Response, error) {
	if err := c.intercept(); err != nil {
		return nil, err
	}
	return c.next.RoundTrip(r)
}

func (c *pinCluster) start(namespace, name, text string) (*apiserver.Object, bool) {
	run, err := c.server.Actor("user").Create("pipelineruns", &crds.PipelineRun{
		Namespace: namespace, Name: name, Spec: crds.PipelineRunSpec{PipelineRef: &crds.PipelineRef{Name: "p"}},
	})
	require.NoError(c, err)
	stored, _ := c.store(run, text)
	return run, stored
}

func (c *pinCluster) store(run *apiserver.Object, text string) (bool, error) {
	return c.pins.Store(c.Context(), &metav1.ObjectMeta{Namespace: run.GetNamespace(), Name: run.GetName()},
		metav1.OwnerReference{APIVersion: crds.APIVersion, Kind: crds.KindPipelineRun, Name: run.GetName(), UID: run.GetUID(), Controller: new(true)},
		[]resolution.Pin{{Document: resolution.Document{Kind: crds.KindTask, Raw: []byte(text), Source: &crds.RefSource{URI: "from "}}}})
}

func (c *pinCluster) read(run *apiserver.Object) string {
	s := resolution.Scope{SharedPins: c.pins, Run: &metav1.ObjectMeta{Namespace: run.GetNamespace()}}
	s.GetRequest = c.api.GetRequest
	raw, out, err := s.ReadPin(c.Context(), run.GetUID(), crds.KindTask, crds.ResolverRef{})
	if require.NoError(c, err); !out.Pinned || out.Err != nil {
		return ""
	}
	return out.Source.URI + string(raw)
}

func (c *pinCluster) delete(resource string, key types.NamespacedName) {
	_, _ = c.server.Actor("user").Delete(resource, key, metav1.DeleteOptions{})
}

func (c *pinCluster) collectGarbage() {
	for len(c.server.Orphans()) > 0 {
		c.server.Actor("collector").Collect()
	}
}

func TestConcurrentRunsShareASetWithinTheirNamespace(t *testing.T) {
	withPinCluster(t, func(c *pinCluster) {
		var runs sync.WaitGroup
		for i := range 50 {
			runs.Go(func() { c.start("a", fmt.Sprint("run-", i), "text") })
		}
		runs.Wait()
		c.start("b", "run", "text")
		require.Equal(c, len(c.server.Objects("resolutionrequests")), 51+3) // links and sets
		for _, run := range c.server.Objects("pipelineruns") {
			require.Equal(c, c.read(run), "from text")
			c.delete("pipelineruns", run.Key())
			c.collectGarbage()
		}
		require.Equal(c, len(c.server.Objects("resolutionrequests")), 0)
	})
}

func TestPinsSurviveLostRequestsRestoresAndASlowGarbageCollector(t *testing.T) {
	for seed := range uint64(8) {
		withPinCluster(t, func(c *pinCluster) {
			r, want, backup := random.New(random.NewPCG(seed, 0)), map[types.UID]string{}, c.server.Backup()
			doomed := c.server.Orphans() // older Kubernetes versions delete these even if they have gained an owner since
			sweep := func() {
				for _, o := range doomed {
					c.delete(o.Resource, o.Key)
				}
				doomed = c.server.Orphans()
			}
			c.intercept = func() error {
				switch runs, n := c.server.Objects("pipelineruns"), r.IntN(12); {
				case n == 0:
					return errors.New("lost")
				case n < 3 && len(runs) > 1:
					c.delete("pipelineruns", runs[r.IntN(len(runs)-1)].Key())
					fallthrough
				case n < 4:
					sweep()
				}
				return nil
			}
			for i := range 40 {
				text := fmt.Sprint(r.IntN(2))
				if run, stored := c.start("a", fmt.Sprintf("run-%02d", i), text); stored {
					want[run.GetUID()] = "from " + text
				}
				if n := r.IntN(8); n == 0 {
					backup = c.server.Backup()
				} else if n == 1 {
					c.server.Restore(backup, 1000)
					doomed = nil
				}
				c.checkPins(want)
			}
		})
	}
}

func (c *pinCluster) checkPins(want map[types.UID]string) {
	for _, run := range c.server.Objects("pipelineruns") {
		require.Equal(c, c.read(run), want[run.GetUID()])
	}
}

func TestSeparatePinIsReadIfThereIsNoSet(t *testing.T) {
	withPinCluster(t, func(c *pinCluster) {
		var large strings.Builder
		for large.Len() < 2<<20 {
			large.WriteString(rand.Text())
		}
		run, stored := c.start("a", "run", large.String())
		require.Equal(c, stored, false)
		pin := resolution.NewPin(metav1.OwnerReference{APIVersion: crds.APIVersion, Kind: crds.KindPipelineRun, Name: "run", UID: run.GetUID()},
			crds.ResolverRef{}, resolution.Document{Namespace: "a", Kind: crds.KindTask, Raw: []byte("text")}, metav1.Now())
		created, err := c.server.Actor("controller").Create("resolutionrequests", pin)
		require.NoError(c, err)
		status := fmt.Sprintf(`{"status": {"data": %q, "refSource": {"uri": "from "}}}`, pin.Status.Data)
		_, err = c.server.Actor("controller").Patch("resolutionrequests", "status", created.Key(), status)
		require.NoError(c, err)
		require.Equal(c, c.read(run), "from text")
		require.Equal(c, len(c.server.Objects("resolutionrequests")), 1)
	})
}

func TestFailedSharingLeavesTheWholeQuotaForSeparatePins(t *testing.T) {
	lost, denied := errors.New("lost"), apierrors.NewBadRequest("denied")
	for name, fault := range map[string]struct {
		request int
		err     error
	}{
		"link rejected": {1, denied}, "set rejected": {2, denied}, "status rejected": {3, denied}, "set lost": {2, lost}, "status lost": {3, lost},
	} {
		t.Run(name, func(t *testing.T) {
			withPinCluster(t, func(c *pinCluster) {
				requests := 0
				c.intercept = func() error {
					if requests++; requests == fault.request || fault.request == 1 && requests == 3 { // the retry's link is rejected too
						return fault.err
					}
					return nil
				}
				run, _ := c.start("a", "run", "text")
				stored, err := c.store(run, "text")
				require.NoError(c, err)
				require.Equal(c, stored, false)
				require.Equal(c, len(c.server.Objects("resolutionrequests")), 0)
			})
		})
	}
}

func TestRepeatedStartKeepsACompleteSet(t *testing.T) {
	withPinCluster(t, func(c *pinCluster) {
		first, _ := c.start("a", "first", "text")
		second, _ := c.start("a", "second", "text")
		for _, run := range []*apiserver.Object{first, second} {
			stored, err := c.store(run, "a Task that was added to the Pipeline")
			require.NoError(c, err)
			require.Equal(c, stored, false)
		}
		require.Equal(c, []string{c.read(first), c.read(second)}, []string{"from text", "from text"})
	})
}

func TestPinHasTheFieldsThatTektonsCRDRequires(t *testing.T) {
	status := resolution.NewPin(metav1.OwnerReference{}, crds.ResolverRef{}, resolution.Document{}, metav1.Now()).Status
	require.Equal(t, []bool{status.Data != "", status.Source != nil, status.RefSource != nil}, []bool{true, true, true})
}
