package webhook_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"millrace/internal/controller/webhook"
	"millrace/internal/controller/webhook/certificate"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/race"
	"millrace/test/util/testserver"
)

const dnsName = "millrace-webhook.tekton-pipelines.svc"

// A cluster has the certificate Secret, and the history of caBundle writes, which API servers see after a delay.
type cluster struct {
	secrets certificate.Secrets

	mu      sync.Mutex
	bundle  []byte
	written []bundleWrite
}

type bundleWrite struct {
	at  time.Time
	pem []byte
}

func (c *cluster) List() ([]certificate.Holder, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return []certificate.Holder{{Resource: "holders", Name: "only", ResourceVersion: fmt.Sprint(len(c.written)),
		Bundles: []certificate.Bundle{{PEM: c.bundle}}}}, nil
}

func (c *cluster) Publish(_ context.Context, h certificate.Holder, pem []byte) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if h.ResourceVersion != fmt.Sprint(len(c.written)) {
		return apierrors.NewConflict(corev1.Resource("holders"), h.Name, errors.New("another was faster"))
	}
	c.bundle = pem
	c.written = append(c.written, bundleWrite{time.Now(), pem})
	return nil
}

// bundleAsOf returns the CA bundle seen by an API server whose configuration lags by the given duration.
func (c *cluster) bundleAsOf(late time.Duration) (pem []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, w := range c.written {
		if time.Since(w.at) >= late {
			pem = w.pem
		}
	}
	return pem
}

// A replica is a webhook server with its own certificate keeper and listener.
type replica struct {
	*certificate.Keeper
	*testserver.Listener
}

func (c *cluster) replica(ctx context.Context, t *testing.T, parts *sync.WaitGroup, cfg certificate.Config, trace webhook.Trace) replica {
	t.Helper()
	listener := testserver.NewListener()
	k := certificate.New(cfg, c.secrets, c)
	parts.Go(func() {
		for ctx.Err() == nil {
			after, err := k.Reconcile(ctx)
			if err != nil && !apierrors.IsConflict(err) && !apierrors.IsAlreadyExists(err) && ctx.Err() == nil {
				t.Errorf("reconcile: %v", err)
			}
			wait := time.NewTimer(min(after, 100*time.Millisecond) + time.Millisecond)
			select {
			case <-wait.C:
			case <-ctx.Done():
			}
		}
	})
	parts.Go(func() {
		if err := webhook.Serve(ctx, listener, webhook.NewHandler(webhook.Config{Trace: trace}), k.Certificate, trace); err != nil {
			t.Errorf("serve: %v", err)
		}
	})
	return replica{k, listener}
}

// An apiServer calls the webhook and verifies its certificate against a cached, possibly outdated CA bundle.
type apiServer struct {
	cluster *cluster
	late    time.Duration

	mu    sync.Mutex
	pem   []byte
	roots *x509.CertPool
}

func (a *apiServer) trusted() *x509.CertPool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if pem := a.cluster.bundleAsOf(a.late); a.roots == nil || !bytes.Equal(pem, a.pem) {
		a.pem, a.roots = pem, x509.NewCertPool()
		a.roots.AppendCertsFromPEM(pem)
	}
	return a.roots
}

const admissionRequest = `{"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","request":{"uid":"7","operation":"CREATE","name":"build",
	"kind":{"group":"tekton.dev","version":"v1","kind":"TaskRun"},"object":{"metadata":{"name":"build"},"spec":{"taskRef":{"name":"build"}}}}}`

// admit sends an admission request, and returns the serving certificate's serial number and the key ID of its CA.
func (a *apiServer) admit(to replica) (serving, authority string, err error) {
	client := http.Client{Transport: &http.Transport{
		DialContext:       to.Dial,
		DisableKeepAlives: true, // Force a TLS handshake for every request.
		TLSClientConfig:   &tls.Config{RootCAs: a.trusted(), ServerName: dnsName, MinVersion: tls.VersionTLS12},
	}}
	resp, err := client.Post("https://"+dnsName+webhook.PathValidate, "application/json", strings.NewReader(admissionRequest))
	if err != nil {
		return "", "", err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return "", "", err
	}
	var review admissionv1.AdmissionReview
	if err := json.Unmarshal(body, &review); err != nil || review.Response == nil || !review.Response.Allowed {
		return "", "", fmt.Errorf("HTTP %d, %w: %s", resp.StatusCode, err, body)
	}
	shown := resp.TLS.PeerCertificates[0]
	return shown.SerialNumber.String(), string(shown.AuthorityKeyId), nil
}

// Two API servers, one with a lagging CA bundle, keep calling two webhook replicas while the CA is rotated twice.
func TestNoRequestFailsDuringCertificateRotation(t *testing.T) {
	synctest.Test(t, rotateUnderLoad)
}

func rotateUnderLoad(t *testing.T) {
	c := &cluster{secrets: typedcorev1.NewForConfigOrDie(testserver.Start(t, apiserver.Config{}).Config()).Secrets("tekton-pipelines")}
	cfg := certificate.Config{
		DNSName: dnsName, SecretName: "certs",
		ServingLifetime: 24 * time.Second, AuthorityLifetime: 24 * time.Second,
		Propagation: 5 * time.Second, Skew: time.Second,
	}
	var handshakes atomic.Int64
	ctx, stop := context.WithCancel(t.Context())
	var parts sync.WaitGroup
	defer parts.Wait()
	defer stop()
	trace := webhook.Trace{HandshakeFailed: func() { handshakes.Add(1) }}
	replicas := []replica{c.replica(ctx, t, &parts, cfg, trace), c.replica(ctx, t, &parts, cfg, trace)}
	servers := []*apiServer{{cluster: c, late: 0}, {cluster: c, late: time.Second}}
	began := time.Now()
	for replicas[0].Ready() != nil || replicas[1].Ready() != nil || c.bundleAsOf(time.Second) == nil {
		if time.Sleep(10 * time.Millisecond); time.Since(began) > time.Minute {
			t.Fatalf("after a minute, the replicas' Ready returns %v and %v, want nil", replicas[0].Ready(), replicas[1].Ready())
		}
	}

	var mu sync.Mutex
	var refused []error
	servings, authorities := map[string]bool{}, map[string]bool{}
	began = time.Now()
	rotated := func() bool {
		mu.Lock()
		defer mu.Unlock()
		return len(authorities) > 2 // Three distinct CAs mean two rotations.
	}
	asked, pause := 0, 20*time.Millisecond
	if testing.Short() || race.Enabled { // each request costs a TLS handshake
		pause *= 5
	}
	var clients sync.WaitGroup
	for n := range 4 {
		clients.Go(func() {
			for i := n; !rotated() && time.Since(began) < 3*time.Minute; i++ {
				time.Sleep(pause)
				serving, authority, err := servers[i%2].admit(replicas[i/2%2])
				mu.Lock()
				asked++
				if err != nil {
					refused = append(refused, err)
				}
				servings[serving], authorities[authority] = true, true
				mu.Unlock()
			}
		})
	}
	clients.Wait()
	t.Logf("%d requests in %s, each with a handshake, by %d serving certificates of %d authorities: %d refused, %d handshakes failed",
		asked, time.Since(began), len(servings), len(authorities), len(refused), handshakes.Load())
	if len(refused) > 0 || handshakes.Load() > 0 {
		t.Errorf("refused: %v", refused[:min(3, len(refused))])
	}
	if len(servings) < 3 || len(authorities) < 3 {
		t.Error("fewer than two rotations happened")
	}
}
