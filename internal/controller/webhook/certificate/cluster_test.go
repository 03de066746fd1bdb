package certificate

import (
	"context"
	"errors"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/testserver"
)

const (
	service   = "millrace-webhook.tekton-pipelines.svc"
	namespace = "tekton-pipelines"
	secret    = "millrace-webhook-certs"
)

var errUnavailable = apierrors.NewServiceUnavailable("the API server is restarting")

// A cluster has an API server for the Secret, the objects that have a caBundle, and a manual clock.
type cluster struct {
	t           *testing.T
	clock       time.Time
	version     int
	server      *testserver.Server
	holders     []Holder
	history     []bundleAt  // every caBundle write, oldest first
	unavailable func() bool // decides whether a request fails
	writes      int         // how many times the Secret was written
}

type bundleAt struct {
	holder string
	from   time.Time
	pem    []byte
}

func newCluster(t *testing.T) *cluster {
	t.Helper()
	c := &cluster{t: t, clock: time.Date(2026, 11, 30, 9, 0, 0, 0, time.UTC), unavailable: func() bool { return false }}
	c.server = testserver.Start(t, apiserver.Config{OnExchange: func(e apiserver.Exchange) {
		if e.Committed() {
			c.writes++
		}
	}})
	c.server.Handle("", func(w http.ResponseWriter, r *http.Request) {
		if c.unavailable() {
			testserver.WriteError(w, errUnavailable)
			return
		}
		c.server.Model.ServeHTTP(w, r)
	})
	for _, name := range []string{"mutating", "validating", "tasks", "taskruns"} {
		c.holders = append(c.holders, Holder{Resource: "holders", Name: name, ResourceVersion: c.next(), Bundles: []Bundle{{Path: "/" + name}}})
	}
	return c
}

func (c *cluster) next() string {
	c.version++
	return strconv.Itoa(c.version)
}

// secret returns a copy of the stored Secret, or nil.
func (c *cluster) secret() *corev1.Secret {
	stored, exists := c.server.Object("secrets", types.NamespacedName{Namespace: namespace, Name: secret})
	if !exists {
		return nil
	}
	return apiserver.As[corev1.Secret](stored).DeepCopy()
}

func (c *cluster) deleteSecret() { c.server.Delete("secrets/" + namespace + "/" + secret) }

// overwrite replaces the named object's caBundle without checking its resourceVersion.
func (c *cluster) overwrite(name string, pem []byte) {
	for i := range c.holders {
		if c.holders[i].Name == name {
			c.holders[i] = Holder{"holders", name, c.next(), []Bundle{{"/" + name, pem}}}
			c.history = append(c.history, bundleAt{name, c.clock, pem})
		}
	}
}

// loadedBundle returns the caBundle that the object named holder had at the time c.clock - lag. That simulates an API server with a stale cache.
func (c *cluster) loadedBundle(holder string, lag time.Duration) (pem []byte) {
	for _, b := range c.history {
		if b.holder == holder && !b.from.After(c.clock.Add(-lag)) {
			pem = b.pem
		}
	}
	return pem
}

// A replica simulates one webhook pod's certificate manager (Keeper), with its own clock skew and a caBundle cache that can be stale.
type replica struct {
	*Keeper
	*cluster

	cache         []Holder
	nextReconcile time.Time
}

func (c *cluster) replica(cfg Config, skew time.Duration) *replica {
	r := &replica{cluster: c}
	cfg.DNSName, cfg.SecretName = service, secret
	r.Keeper = New(cfg, typedcorev1.NewForConfigOrDie(c.server.Config()).Secrets(namespace), r)
	r.now = func() time.Time { return c.clock.Add(skew) }
	r.sync()
	return r
}

// sync brings the cache up to date.
func (r *replica) sync() { r.cache = slices.Clone(r.holders) }

func (r *replica) List() ([]Holder, error) { return r.cache, nil }

func (r *replica) Publish(_ context.Context, h Holder, pem []byte) error {
	if r.unavailable() {
		return errUnavailable
	}
	i := slices.IndexFunc(r.holders, func(x Holder) bool { return x.Name == h.Name })
	if r.holders[i].ResourceVersion != h.ResourceVersion {
		return apierrors.NewConflict(corev1.Resource(h.Resource), h.Name, errors.New("resourceVersion mismatch"))
	}
	r.overwrite(h.Name, pem)
	return nil
}

// step reconciles once and schedules the next reconcile. An error is retried after one second.
func (r *replica) step() error {
	after, err := r.Reconcile(r.t.Context())
	if err != nil {
		after = time.Second
	}
	r.nextReconcile = r.clock.Add(after)
	return err
}

// settle reconciles, with an up-to-date cache, until there is nothing to write.
func (r *replica) settle() {
	r.t.Helper()
	for range 20 {
		r.sync()
		must(r.t, r.step())
		if r.nextReconcile.Sub(r.clock) > requeueAfterWrite {
			return
		}
	}
	r.t.Fatal("the replica is still writing after 20 reconciles")
}

// advanceDays advances the clock one day at a time, and reconciles each replica every day.
func (c *cluster) advanceDays(days int, replicas ...*replica) {
	c.t.Helper()
	for range days {
		c.clock = c.clock.Add(24 * time.Hour)
		for _, r := range replicas {
			r.settle()
		}
	}
}

// rejectedBy returns the names of the objects whose current caBundle does not trust the replica's serving certificate.
func (r *replica) rejectedBy() (holders []string) {
	r.t.Helper()
	for _, h := range r.holders {
		if !r.accepted(h.Name, 0) {
			holders = append(holders, h.Name)
		}
	}
	return holders
}

func (r *replica) accepted(holder string, lag time.Duration) bool {
	r.t.Helper()
	served, err := r.Certificate(nil)
	must(r.t, err)
	return isTrustedForName(parseCertificates(r.loadedBundle(holder, lag)), &keyPair{cert: served.Leaf}, service, r.clock)
}

func randomDuration(r *rand.Rand, limit time.Duration) time.Duration {
	return time.Duration(r.Int64N(int64(limit)))
}
