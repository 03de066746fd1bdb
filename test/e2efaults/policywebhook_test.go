//go:build e2e

package e2efaults

import (
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"runtime"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/test/faultproxy"
)

// A policyWebhook imitates a third-party validating webhook for the scenario's namespace.
type policyWebhook struct {
	env      *testEnv
	ca       *faultproxy.CA // the CA that the API server trusts
	server   *http.Server
	listener net.Listener

	certificate atomic.Pointer[tls.Certificate]
	denial      atomic.Pointer[metav1.Status] // the status with which the webhook denies requests; nil allows them
	hangs       atomic.Bool
}

// startWebhook starts and registers a webhook for the requests that match an admission rule. Initially, the webhook allows every request.
func (s *testEnv) startWebhook(rule string) *policyWebhook {
	s.t.Helper()
	ca, err := faultproxy.NewCA()
	s.must(err)
	w := &policyWebhook{env: s, ca: ca}
	w.present(ca, time.Hour)
	w.server = &http.Server{
		Handler:   http.HandlerFunc(w.review),
		ErrorLog:  log.New(io.Discard, "", 0), // handshakes fail on purpose
		TLSConfig: &tls.Config{GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return w.certificate.Load(), nil }},
	}
	w.server.SetKeepAlivesEnabled(false) // make the API server verify the certificate on every request
	s.t.Cleanup(func() { s.must(w.server.Close()) })
	w.listen("127.0.0.1:0")
	s.createObjects(fmt.Sprintf(`
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: %[1]s}
webhooks:
- name: policy.example.com
  namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}
  rules: [%s]
  clientConfig: {url: "https://%s", caBundle: %s}
  failurePolicy: Fail
  timeoutSeconds: 2
  sideEffects: None
  admissionReviewVersions: [v1]
`, s.ns, rule, w.listener.Addr(), base64.StdEncoding.EncodeToString(ca.PEM())))
	time.Sleep(propagationDelay)
	return w
}

func (w *policyWebhook) allow() { w.denial.Store(nil) }

func (w *policyWebhook) deny(message string) {
	w.denial.Store(&metav1.Status{Message: message, Code: http.StatusForbidden})
}

// present gives the webhook a new serving certificate.
func (w *policyWebhook) present(ca *faultproxy.CA, validFor time.Duration) {
	certificate, err := ca.Sign(time.Now().Add(validFor))
	w.env.must(err)
	w.certificate.Store(certificate)
}

func (w *policyWebhook) review(response http.ResponseWriter, request *http.Request) {
	var review admissionv1.AdmissionReview
	if err := json.NewDecoder(request.Body).Decode(&review); err != nil || review.Request == nil {
		http.Error(response, fmt.Sprint("no review: ", err), http.StatusBadRequest)
		return
	}
	if w.hangs.Load() {
		<-request.Context().Done()
		return
	}
	denial := w.denial.Load()
	review.Request, review.Response = nil, &admissionv1.AdmissionResponse{UID: review.Request.UID, Allowed: denial == nil, Result: denial}
	response.Header().Set("Content-Type", "application/json")
	json.NewEncoder(response).Encode(review) //nolint:errcheck,errchkjson // the API server may have timed out
}

// listen serves the webhook at an address in the node's network namespace, where the API server can reach it.
//
// To open the socket, it moves its OS thread into that namespace and back. It must not discard the thread instead: when a thread
// exits, Linux kills any controller process that the thread started (see Pdeathsig in runProcess).
func (w *policyWebhook) listen(address string) {
	s := w.env
	pid, err := s.cluster.Process("node")
	s.must(err)
	node, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", pid))
	s.must(err)
	defer node.Close()

	runtime.LockOSThread()
	host, err := os.Open("/proc/thread-self/ns/net")
	s.must(err)
	defer host.Close()
	s.must(unix.Setns(int(node.Fd()), unix.CLONE_NEWNET))
	w.listener, err = net.Listen("tcp", address)
	s.must(unix.Setns(int(host.Fd()), unix.CLONE_NEWNET))
	runtime.UnlockOSThread()

	s.must(err)
	go w.server.ServeTLS(w.listener, "", "") //nolint:errcheck // ServeTLS always returns an error
}
