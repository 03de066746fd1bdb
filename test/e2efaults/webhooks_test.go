//go:build e2e

package e2efaults

import (
	"fmt"
	"time"

	"millrace/crds"
	"millrace/test/faultproxy"
	"millrace/test/util/testcluster"
)

// These rules select the requests that a webhook reviews.
const (
	podCreates     = `{operations: [CREATE], apiGroups: [""], apiVersions: ["*"], resources: [pods]}`
	taskRunCreates = `{operations: [CREATE], apiGroups: [tekton.dev], apiVersions: ["*"], resources: [taskruns]}`
	statusUpdates  = `{operations: [UPDATE], apiGroups: [tekton.dev], apiVersions: ["*"], resources: [taskruns/status]}`
)

func webhookRejectsPods(s *testEnv) {
	webhook := s.startWebhook(podCreates)
	webhook.deny("not on a Friday")
	s.start()
	s.checkRejectedPod(403, "not on a Friday", webhook.allow)
}

// webhookRejectsStatuses rejects status updates during a run. The run's step keeps running, and the controller must
// record the step's outcome once updates are allowed again.
func webhookRejectsStatuses(s *testEnv) {
	webhook := s.startWebhook(statusUpdates)
	s.start()
	s.createRunning("a", sleeps(15))
	from := time.Now()
	webhook.deny("the books are closed")
	s.create("b", quick)
	s.awaitStatusCode(from, 403)
	time.Sleep(20 * time.Second) // long enough for the step of run "a" to complete
	s.checkBackoff(from)
	s.wantNoStatus("b", "status updates are rejected")
	webhook.allow()
	s.succeeds("a", "b")
}

// webhookRejectsChildren rejects the TaskRuns of a PipelineRun for a while. Each task must then get exactly one TaskRun.
func webhookRejectsChildren(s *testEnv) {
	webhook := s.startWebhook(taskRunCreates)
	webhook.deny("no more today")
	s.start()
	from := time.Now()
	s.post(s.ns, crds.ResourcePipelineRuns, fmt.Sprintf(`{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: p},
	  spec: {managedBy: %s, pipelineSpec: {tasks: [{name: one, %s}, {name: two, runAfter: [one], %[2]s}]}}}`, s.ns, quick))
	s.wantPods["p-one"], s.wantPods["p-two"] = 1, 1
	s.awaitStatusCode(from, 403)
	time.Sleep(10 * time.Second)
	s.checkBackoff(from)
	webhook.allow()

	var status testcluster.RunStatus
	s.eventually("the PipelineRun to complete", func() bool {
		run, err := testcluster.Get[testcluster.Run](s.ctx, s.cluster.Tekton, s.ns, crds.ResourcePipelineRuns, "p")
		status = run.Status
		return err == nil && status.Done()
	})
	children := 0
	for _, x := range s.proxy.Exchanges() {
		if x.Verb == "create" && x.Resource == crds.ResourceTaskRuns && x.Committed() {
			children++
		}
	}
	if status.Succeeded().Status != "True" || children != 2 {
		s.t.Errorf("the PipelineRun created %d TaskRuns and completed with %s, want 2 and success (I3)", children, status.Succeeded())
	}
}

func webhookUnavailable(s *testEnv) {
	webhook := s.startWebhook(podCreates)
	s.must(webhook.listener.Close())
	s.start()
	s.checkRejectedPod(500, "failed calling webhook", func() { webhook.listen(webhook.listener.Addr().String()) })
}

func webhookTimesOut(s *testEnv) {
	webhook := s.startWebhook(podCreates)
	webhook.hangs.Store(true)
	s.start()
	s.checkRejectedPod(500, "failed calling webhook", func() { webhook.hangs.Store(false) })
}

func webhookCertificateExpired(s *testEnv) {
	webhook := s.startWebhook(podCreates)
	webhook.present(webhook.ca, -time.Minute)
	s.start()
	s.checkRejectedPod(500, "certificate has expired", func() { webhook.present(webhook.ca, time.Hour) })
}

// webhookCAUnknown gives the webhook a certificate from a CA that the API server does not trust, because the CA is not in the caBundle.
func webhookCAUnknown(s *testEnv) {
	webhook := s.startWebhook(podCreates)
	unknown, err := faultproxy.NewCA()
	s.must(err)
	webhook.present(unknown, time.Hour)
	s.start()
	s.checkRejectedPod(500, "unknown authority", func() { webhook.present(webhook.ca, time.Hour) })
}
