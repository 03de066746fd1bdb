//go:build e2e

package e2efaults

import (
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"

	"millrace/crds"
	"millrace/test/faultproxy"
)

// webhooks returns the scenarios in which a third-party admission webhook rejects the controller's writes or is unavailable.
func webhooks() []scenario {
	return []scenario{
		{name: "another-webhook-refuses-pods", numbers: []int{17}, try: webhookRefusesPods},
		{name: "another-webhook-refuses-statuses", numbers: []int{17}, try: webhookRefusesStatuses},
		{name: "another-webhook-refuses-the-taskruns-of-a-pipeline", numbers: []int{17}, try: webhookRefusesChildren},
		{name: "another-webhook-is-away", numbers: []int{21}, try: webhookUnavailable},
		{name: "another-webhook-does-not-answer", numbers: []int{21}, try: webhookSilent},
		{name: "another-webhooks-certificate-has-expired", numbers: []int{21}, try: webhookExpired},
		{name: "another-webhooks-ca-bundle-is-stale", numbers: []int{21}, try: webhookStaleCABundle},
	}
}

func createsPods() admissionregistrationv1.RuleWithOperations {
	return on("", "pods", admissionregistrationv1.Create)
}

func webhookRefusesPods(s *testEnv) {
	f := s.startWebhook("not on a Friday", createsPods())
	s.start()
	s.checkRejectedPod(403, "not on a Friday", func() { f.setResponse("", 0) })
}

// webhookRefusesStatuses rejects status updates during a run. The step keeps running, and the controller must
// record its result once updates are allowed again.
func webhookRefusesStatuses(s *testEnv) {
	f := s.startWebhook("", on(crds.Group, "taskruns/status", admissionregistrationv1.Update))
	s.start()
	s.create("a", sleep15s)
	s.awaitRunning("a")
	from := time.Now()
	f.setResponse("the books are closed", 0)
	s.create("b", quick)
	s.forbidden(from)
	s.sleep(20 * time.Second) // long enough for the step of run "a" to complete
	s.checkBackoff(from)
	if run := s.mustGet("b"); len(run.Status.Conditions) > 0 {
		s.fatalf("run b has a status although status updates are rejected: %+v", run.Status.Conditions)
	}
	f.setResponse("", 0)
	s.succeeds("a")
	s.succeeds("b")
	s.checkRecovery()
}

func webhookRefusesChildren(s *testEnv) {
	f := s.startWebhook("no more today", on(crds.Group, crds.ResourceTaskRuns, admissionregistrationv1.Create))
	s.start()
	from := time.Now()
	s.createPipeline()
	s.forbidden(from)
	s.sleep(10 * time.Second)
	s.checkBackoff(from)
	f.setResponse("", 0)
	s.pipelineSucceeds()
	s.checkRecovery()
}

func webhookUnavailable(s *testEnv) {
	f := s.startWebhook("", createsPods())
	away, err := s.cluster.listen("127.0.0.1:0")
	s.must(err)
	f.setAddress(away.Addr().String())
	s.must(away.Close()) // connections to the webhook are now refused
	s.start()
	s.checkRejectedPod(500, "failed calling webhook", func() {
		l, err := s.cluster.listen(away.Addr().String())
		s.must(err)
		f.serve(l)
	})
}

// webhookSilent makes the webhook respond more slowly than its 2 s timeout.
func webhookSilent(s *testEnv) {
	f := s.startWebhook("", createsPods())
	f.setResponse("", 5*time.Second)
	s.start()
	s.checkRejectedPod(500, "failed calling webhook", func() { f.setResponse("", 0) })
}

func webhookExpired(s *testEnv) {
	f := s.startWebhook("", createsPods())
	f.certify(time.Now().Add(-time.Minute))
	s.start()
	s.checkRejectedPod(500, "certificate has expired", func() { f.certify(time.Now().Add(time.Hour)) })
}

// webhookStaleCABundle configures a caBundle that does not match the CA of the webhook's certificate.
func webhookStaleCABundle(s *testEnv) {
	f := s.startWebhook("", createsPods())
	another, err := faultproxy.NewCA()
	s.must(err)
	f.setCABundle(another)
	s.start()
	s.checkRejectedPod(500, "unknown authority", func() { f.setCABundle(f.authority) })
}
