package cluster

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/testserver"
)

func TestWaitRetriesAnOutageForFiveMinutes(t *testing.T) {
	for _, c := range []struct {
		code           int // 0 for a refused connection
		outage, waited time.Duration
		succeeds       bool
	}{
		{0, time.Minute, time.Minute, true},
		{http.StatusInternalServerError, time.Second, time.Second, true},
		{http.StatusServiceUnavailable, time.Hour, 5*time.Minute + time.Second, false},
		{http.StatusNotFound, time.Hour, 0, false},
		{http.StatusForbidden, time.Hour, 0, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			server := testserver.Start(t, apiserver.Config{})
			server.Apply("taskruns/ci/run", `status: {conditions: [{type: Succeeded, status: "True"}]}`)
			server.SetDown(c.code == 0)
			restore := server.Handle("", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(c.code) })
			time.AfterFunc(c.outage-time.Millisecond, func() { // end the outage just before a poll
				server.SetDown(false)
				restore()
			})
			start, api := time.Now(), typedcorev1.NewForConfigOrDie(server.Config())
			client := &Client{API: api.RESTClient(), Namespace: "ci"}
			run, err := client.AwaitRun(t.Context(), &crds.TaskRun{Name: "run"})
			if succeeded := err == nil && run.Succeeded().Status == "True"; succeeded != c.succeeds || time.Since(start) != c.waited {
				t.Errorf("%+v: got %v, %v after %s", c, run, err, time.Since(start))
			}
		})
	}
}
