package taskrun

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"millrace/crds"
)

const missingAccount = `pods "p" is forbidden: error looking up service account default/x: serviceaccount "x" not found`

func TestRepeatedCreateRejectionFailsTheRunUnlessTransient(t *testing.T) {
	for _, test := range []struct {
		claim bool
		err   error
		want  string
	}{
		{false, statusError(403, "Forbidden", missingAccount), "PodCreationFailed after 1m0s"},
		{false, statusError(403, "Forbidden", "no PriorityClass with name high was found"), "PodCreationFailed after 1m0s"},
		{false, statusError(500, "InternalError", `failed calling webhook "w"`), "Pending after 2m0s"},
		{false, statusError(403, "Forbidden", "failed quota: q: must specify limits.memory for: step-s"), "PodCreationFailed after 1m0s"},
		{false, statusError(403, "Forbidden", "maximum cpu usage per Pod is 1, but limit is 2"), "PodCreationFailed after 1m0s"},
		{false, statusError(400, "BadRequest", `admission webhook "w" denied the request: no`), "PodCreationFailed after 1m0s"},
		{false, statusError(403, "Forbidden", `violates PodSecurity "restricted:latest"`), "PodAdmissionFailed after 0s"},
		{true, statusError(422, "Invalid", "spec.accessModes: Required value"), "CouldntCreateWorkspacePVC after 0s"},
		{false, statusError(403, "Forbidden", "exceeded quota: q"), "ExceededResourceQuota after 2m0s"},
		{true, statusError(403, "Forbidden", "exceeded quota: q"), "ExceededResourceQuota after 2m0s"},
		{true, statusError(403, "Forbidden", "maximum storage usage per PersistentVolumeClaim is 1Mi"), "CouldntCreateWorkspacePVC after 1m0s"},
		{false, statusError(403, "Forbidden", "status unknown for quota: q"), "Pending after 2m0s"},
		{false, statusError(422, "Invalid", "spec.containers[0].ports: Invalid value"), "PodCreationFailed after 0s"},
		{false, statusError(403, "Forbidden", `User "u" cannot create resource "pods"`), "Pending after 2m0s"},
		{true, statusError(403, "Forbidden", `User "u" cannot create resource "persistentvolumeclaims"`), "Pending after 2m0s"},
		{false, statusError(401, "Unauthorized", "Unauthorized"), "Pending after 2m0s"},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t,
				"{metadata: {name: run}, spec: {workspaces: [{name: w, volumeClaimTemplate: {spec: {}}}], taskSpec: {steps: [{image: x, script: echo}]}}}")
			if test.claim {
				c.server.ClaimError = test.err
			} else {
				c.server.createErr = test.err
			}
			start := time.Now()
			for c.reconcile(); !c.server.run.IsDone() && time.Since(start) < 2*time.Minute; c.reconcile() {
				time.Sleep(time.Second)
			}
			got := c.server.run.Succeeded()
			if fmt.Sprint(got.Reason, " after ", time.Since(start)) != test.want || !strings.Contains(got.Message, test.err.Error()) {
				t.Errorf("want %s, got %+v after %s", test.want, got, time.Since(start))
			}
		})
	}
}

// The one-minute grace period starts at the missing ServiceAccount error, even if other errors delayed the run before.
func TestRunUsesAServiceAccountCreatedWithinTheGracePeriod(t *testing.T) {
	for _, earlier := range []error{nil, statusError(403, "Forbidden", "exceeded quota: q"), statusError(500, "InternalError", `failed calling webhook "w"`)} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, oneStep)
			if c.server.createErr = earlier; earlier != nil {
				c.reconcile()
				time.Sleep(10 * time.Minute)
			}
			c.server.createErr = statusError(403, "Forbidden", missingAccount)
			want := "pod creation was rejected and will be retried until " + time.Now().Add(time.Minute).UTC().Format(time.RFC3339) + ": " + missingAccount
			for range 59 {
				c.reconcile()
				if got := c.server.run.Succeeded(); got.Reason != "Pending" || got.Message != want {
					t.Fatalf("after %v: got %+v, want %s", earlier, got, want)
				}
				time.Sleep(time.Second)
			}
			c.server.createErr = nil
			time.Sleep(time.Second)
			if c.reconcile(); c.pod() == nil || c.server.run.IsDone() {
				t.Errorf("after %v: got %+v", earlier, c.server.run.Succeeded())
			}
		})
	}
}

// A retry must repeat the validation that failed. The expected reasons and messages match Tekton's.
func TestFailureBeforePodCreationIsRetried(t *testing.T) {
	const steps = "steps: [{name: s, image: x, script: echo}]"
	for spec, want := range map[string]string{
		"taskSpec: {params: [{name: p}], " + steps + "}":        "TaskRunValidationFailed true [User error] invalid input params",
		"taskSpec: {workspaces: [{name: w}], " + steps + "}":    "TaskRunValidationFailed true [User error] ",
		"stepSpecs: [{name: other}], taskSpec: {" + steps + "}": "TaskRunValidationFailed true [User error] spec.stepSpecs",
		"taskSpec: {steps: [{ref: {name: absent}}]}":            "TaskRunResolutionFailed true failed to resolve step ref",
		"taskRef: {name: absent}":                               "TaskRunResolutionFailed false error when listing tasks",
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, "{metadata: {name: run}, spec: {retries: 2, "+spec+"}}")
			time.Sleep(3 * time.Second) // a newly created run waits briefly for a missing definition
			c.settle(nil)
			status := c.server.run.Status
			if len(status.RetriesStatus) != 2 || len(c.server.pods) > 0 {
				t.Fatalf("%s: %d retries and %d pods", spec, len(status.RetriesStatus), len(c.server.pods))
			}
			for _, attempt := range append(status.RetriesStatus, status) {
				condition, _ := attempt.Conditions.Get(crds.ConditionSucceeded)
				if got := fmt.Sprint(condition.Reason, " ", attempt.TaskSpec != nil, " ", condition.Message); !strings.HasPrefix(got, want) {
					t.Errorf("%s: got %s, want %s", spec, got, want)
				}
			}
		})
	}
}

// The run is reconciled 20 times a second while a quota rejects its pod. The creates must still follow the backoff.
func TestRunUpdatesDoNotBypassThePodCreateBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.server.createErr = statusError(403, "Forbidden", `pods "run-pod" is forbidden: exceeded quota: compute`)
		begun := time.Now()
		for range 30 * 20 {
			c.reconcile()
			time.Sleep(50 * time.Millisecond)
		}
		if n := c.countCalls("create pod"); n < 4 || n > 30 {
			t.Errorf("in %s: got %d pod creates, want 4 to 30: %q", time.Since(begun), n, c.server.Calls)
		}
		c.server.createErr = nil
		c.settle(nil)
		if c.pod() == nil || !c.rec.runStates.getActiveState(c.key()).retryCreateAt.IsZero() {
			t.Errorf("the pod is %v, and the stored state is %v", c.pod(), c.rec.runStates.getActiveState(c.key()))
		}
	})
}
