//go:build e2e

package e2efaults

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"runtime"
	"sync"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"golang.org/x/sys/unix"

	"millrace/test/faultproxy"
)

// A policyWebhook imitates a third-party validating webhook for the scenario's namespace. It listens on the node's
// loopback interface, where the API server can reach it.
type policyWebhook struct {
	testEnv   *testEnv
	authority *faultproxy.CA
	address   string

	mu          sync.Mutex
	message     string // the denial message; empty to allow requests
	delay       time.Duration
	certificate *tls.Certificate
}

// startWebhook starts and registers a webhook. It denies matching requests with message, or allows them if message is empty.
func (s *testEnv) startWebhook(message string, rules ...admissionregistrationv1.RuleWithOperations) *policyWebhook {
	s.t.Helper()
	authority, err := faultproxy.NewCA()
	s.must(err)
	f := &policyWebhook{testEnv: s, authority: authority, address: "127.0.0.1:0", message: message}
	f.certify(time.Now().Add(24 * time.Hour))
	l, err := s.cluster.listen(f.address)
	s.must(err)
	f.address = l.Addr().String()
	f.serve(l)
	f.register(rules)
	return f
}

// on returns a webhook rule that matches the given operations on a resource.
func on(group, resource string, does ...admissionregistrationv1.OperationType) admissionregistrationv1.RuleWithOperations {
	return admissionregistrationv1.RuleWithOperations{
		Operations: does,
		Rule:       admissionregistrationv1.Rule{APIGroups: []string{group}, APIVersions: []string{"*"}, Resources: []string{resource}},
	}
}

// register creates the ValidatingWebhookConfiguration, with a 2 s timeout and failurePolicy Fail.
func (f *policyWebhook) register(rules []admissionregistrationv1.RuleWithOperations) {
	s := f.testEnv
	s.t.Helper()
	url, none, fail, seconds := "https://"+f.address, admissionregistrationv1.SideEffectClassNone, admissionregistrationv1.Fail, int32(2)
	hooks := s.cluster.hooks.ValidatingWebhookConfigurations()
	_, err := hooks.Create(s.ctx, &admissionregistrationv1.ValidatingWebhookConfiguration{
		ObjectMeta: metav1.ObjectMeta{Name: s.ns},
		Webhooks: []admissionregistrationv1.ValidatingWebhook{{
			Name: "policy.example.com", Rules: rules, SideEffects: &none, FailurePolicy: &fail, TimeoutSeconds: &seconds,
			AdmissionReviewVersions: []string{"v1"},
			ClientConfig:            admissionregistrationv1.WebhookClientConfig{URL: &url, CABundle: f.authority.PEM()},
			NamespaceSelector:       &metav1.LabelSelector{MatchLabels: map[string]string{"kubernetes.io/metadata.name": s.ns}},
		}},
	}, metav1.CreateOptions{})
	s.must(err)
	s.t.Cleanup(func() {
		if err := hooks.Delete(context.WithoutCancel(s.ctx), s.ns, metav1.DeleteOptions{}); err != nil {
			s.t.Logf("cleaning up: %v", err)
		}
	})
	s.sleep(2 * time.Second) // wait for the API server to load the configuration
}

// setCABundle sets the CA that the API server trusts for this webhook.
func (f *policyWebhook) setCABundle(authority *faultproxy.CA) {
	f.testEnv.t.Helper()
	f.configure(func(c *admissionregistrationv1.WebhookClientConfig) { c.CABundle = authority.PEM() })
}

func (f *policyWebhook) configure(change func(*admissionregistrationv1.WebhookClientConfig)) {
	s := f.testEnv
	s.t.Helper()
	hooks := s.cluster.hooks.ValidatingWebhookConfigurations()
	s.eventually("the webhook's configuration to be written", func() bool {
		config, err := hooks.Get(s.ctx, s.ns, metav1.GetOptions{})
		if err != nil {
			return false
		}
		change(&config.Webhooks[0].ClientConfig)
		_, err = hooks.Update(s.ctx, config, metav1.UpdateOptions{})
		return err == nil
	})
	s.sleep(2 * time.Second)
}

// setAddress changes the address at which the API server calls the webhook.
func (f *policyWebhook) setAddress(address string) {
	f.testEnv.t.Helper()
	f.configure(func(c *admissionregistrationv1.WebhookClientConfig) {
		url := "https://" + address
		c.URL = &url
	})
}

// certify gives the webhook a serving certificate that expires at the given time.
func (f *policyWebhook) certify(until time.Time) {
	f.testEnv.t.Helper()
	certificate, err := f.authority.Sign(until)
	f.testEnv.must(err)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.certificate = certificate
}

// setResponse sets the webhook's denial message and response delay. An empty message allows requests.
func (f *policyWebhook) setResponse(message string, delay time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.message, f.delay = message, delay
}

// serve handles admission requests until the scenario ends or the returned function is called.
func (f *policyWebhook) serve(l net.Listener) (away func()) {
	server := &http.Server{
		Handler: http.HandlerFunc(f.review), ReadHeaderTimeout: time.Minute, ErrorLog: log.New(io.Discard, "", 0),
		TLSConfig: &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			f.mu.Lock()
			defer f.mu.Unlock()
			return f.certificate, nil
		}},
	}
	server.SetKeepAlivesEnabled(false)                        // make the API server verify the certificate on every request
	f.testEnv.parts.Go(func() { server.ServeTLS(l, "", "") }) //nolint:errcheck // returns ErrServerClosed on shutdown
	away = func() { server.Close() }                          //nolint:errcheck // shutting down
	context.AfterFunc(f.testEnv.ctx, away)
	return away
}

func (f *policyWebhook) review(w http.ResponseWriter, r *http.Request) {
	f.mu.Lock()
	message, delay := f.message, f.delay
	f.mu.Unlock()
	var review admissionv1.AdmissionReview
	if err := json.NewDecoder(r.Body).Decode(&review); err != nil || review.Request == nil {
		http.Error(w, fmt.Sprint("no review: ", err), http.StatusBadRequest)
		return
	}
	select {
	case <-time.After(delay):
	case <-r.Context().Done():
	}
	review.Response = &admissionv1.AdmissionResponse{UID: review.Request.UID, Allowed: message == ""}
	if message != "" {
		review.Response.Result = &metav1.Status{Message: message, Code: http.StatusForbidden}
	}
	review.Request = nil
	answer, err := json.Marshal(review)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.Write(answer) //nolint:errcheck // the API server may have timed out
}

// listen opens a listener in the node's network namespace, and then returns the OS thread to its original namespace.
// The thread must stay alive: if it exited, Pdeathsig would kill the controller processes started from that thread.
func (c *cluster) listen(address string) (l net.Listener, err error) {
	node, err := c.pid("node")
	if err != nil {
		return nil, err
	}
	there, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", node))
	if err != nil {
		return nil, err
	}
	defer there.Close()
	runtime.LockOSThread()
	here, err := os.Open("/proc/thread-self/ns/net")
	if err != nil {
		return nil, err
	}
	defer here.Close()
	if err := unix.Setns(int(there.Fd()), unix.CLONE_NEWNET); err != nil {
		return nil, fmt.Errorf("enter the node's network namespace: %w", err)
	}
	l, err = net.Listen("tcp", address)
	if back := unix.Setns(int(here.Fd()), unix.CLONE_NEWNET); back != nil {
		panic(back) // the thread is stuck in the wrong network namespace
	}
	runtime.UnlockOSThread()
	return l, err
}
