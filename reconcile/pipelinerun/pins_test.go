package pipelinerun

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"millrace/crds"
	"millrace/reconcile/resolution"
	"millrace/test/util/fakeapi"
)

// A remoteCluster is a fake cluster with a Git resolver that serves one branch, and a fake signature verifier.
type remoteCluster struct {
	objectCluster

	commit  int  // the branch's head; 0 if the repository was deleted
	revoked bool // the verifier rejects every Pipeline
	signed  bool // the verifier rejects Pipelines without the annotation "signature"
}

const remoteRun = "{kind: PipelineRun, metadata: {name: %s, labels: {%s}, annotations: {%s}}, spec: {pipelineRef: {resolver: git}}}"

func newRemoteCluster(t *testing.T, name string) *remoteCluster {
	t.Helper()
	c := &remoteCluster{objectCluster: newObjectCluster(t, "", fmt.Sprintf(remoteRun, name, "trigger: push", "")), commit: 1}
	c.restart()
	return c
}

func (c *remoteCluster) restart() {
	c.objectCluster.restart()
	c.rec.parts.Pins, c.rec.parts.Resolution = c, resolution.Hooks{Fetch: c.fetch, Verify: c.verify}
}

func (c *remoteCluster) fetch(_ context.Context, q resolution.Query) ([]byte, resolution.Outcome, error) {
	if c.commit == 0 {
		return nil, resolution.Outcome{Err: errors.New("repository not found")}, nil
	}
	document := fmt.Sprintf("{apiVersion: tekton.dev/v1, kind: Task, spec: {description: commit %d, steps: [{image: x}]}}", c.commit)
	if q.Kind == crds.KindPipeline {
		document = `{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: p, labels: {team: a}, annotations: {signature: s}}, spec: {
  tasks: [{name: a, taskRef: &ref {resolver: git, params: [{name: path, value: t}]}}, ` +
			`{name: b, runAfter: [a], taskRef: *ref, matrix: {params: [{name: os, value: [one, two]}]}}],
  finally: [{name: cleanup, taskRef: *ref}]}}`
		if c.signed && c.commit > 1 {
			document = strings.Replace(document, "team: a", "team: b", 1)
		}
	}
	return []byte(document), resolution.Outcome{Source: &crds.RefSource{URI: "git", Digest: map[string]string{"sha1": strconv.Itoa(c.commit)}}}, nil
}

func (c *remoteCluster) verify(_ context.Context, d resolution.Document) (resolution.Verdict, error) {
	if d.Kind == crds.KindPipeline && (c.revoked || c.signed && !strings.Contains(string(d.Raw), `"signature"`)) {
		return resolution.Verdict{Rejected: errors.New("no key verifies the signature")}, nil
	}
	return resolution.Verdict{}, nil
}

func (c *remoteCluster) PatchRequestStatus(_ context.Context, request *crds.ResolutionRequest) error {
	done, err := c.Begin("patch resolutionrequest/status", nil)
	if done {
		stored := c.Objects[crds.ResourceResolutionRequests][request.Name]
		c.Put(crds.ResourceResolutionRequests, request.Name, must(jsonpatch.MergePatch(stored, must(json.Marshal(map[string]any{"status": request.Status})))))
	}
	return err
}

// taskOf loads the Task of a child as the TaskRun reconciler does.
func (c *remoteCluster) taskOf(child string) string {
	run := c.taskRun(child)
	scope := &resolution.Scope{Hooks: c.rec.parts.Resolution, Run: run, GetRequest: c.GetRequest}
	ref := resolution.Reference[crds.Task]{Remote: run.Spec.TaskRef.ResolverRef, PinnedBy: run.OwnerReferences[0].UID}
	task, out, err := resolution.Load(c.t.Context(), scope, crds.KindTask, ref, nil)
	if task == nil {
		return fmt.Sprint(out.Err, err)
	}
	return task.Spec.Description + " from " + out.Source.Digest["sha1"]
}

func TestChildrenUseTheTaskVersionResolvedByTheirParentDespiteACrash(t *testing.T) {
	for _, f := range []fakeapi.Fault{fakeapi.LostRequest, fakeapi.LostReply} {
		for call := range 12 {
			c := newRemoteCluster(t, "run")
			c.Faults[call] = f
			c.settle(c.restart)
			clear(c.Faults)
			c.commit = 0
			c.restart()
			c.setCondition("run-a", "True", "Succeeded")
			c.complete("run")
			for _, child := range []string{"run-a", "run-b-0", "run-b-1", "run-cleanup"} {
				if got := c.taskOf(child); got != "commit 1 from 1" {
					t.Errorf("fault %d at call %d: %s has %s", f, call, child, got)
				}
			}
			if pins := c.names(crds.ResourceResolutionRequests); len(pins) != 2 {
				t.Errorf("fault %d at call %d: want one pin for the Pipeline and one for the Task, got %v", f, call, pins)
			}
		}
	}
}

// Earlier releases did not store (pin) resolved Tasks, so the children of their runs must fetch the Task themselves.
func TestTaskRunFetchesRemoteTaskIfThePipelineRunDidNotStoreTheTask(t *testing.T) {
	c := newRemoteCluster(t, "run")
	c.rec.parts.Pins = nil
	c.settle(nil)
	c.commit = 2
	c.restart()
	c.setCondition("run-a", "True", "Succeeded")
	c.complete("run")
	if got, reason := c.taskOf("run-cleanup"), c.run().Succeeded().Reason; got != "commit 2 from 2" || reason != "Succeeded" {
		t.Errorf("cleanup has %s, and the run is %s", got, reason)
	}
}

func TestRunWaitsIfAQuotaPreventsSavingACopyOfItsRemoteTask(t *testing.T) {
	c := newRemoteCluster(t, "run")
	c.createErr = apierrors.NewForbidden(schema.GroupResource{}, "pin", errors.New("exceeded quota"))
	must(c.rec.Reconcile(t.Context(), runKey))
	if run := c.run(); run.HasStarted() || !strings.Contains(run.Succeeded().Message, "exceeded quota") {
		t.Fatalf("got %+v", run.Status)
	}
	c.createErr = nil
	if ran := c.complete("run"); ran != "a b-0 b-1 cleanup" {
		t.Errorf("ran %s", ran)
	}
}

func TestRerunVerifiesThePipelineSignatureAgain(t *testing.T) {
	const started, rejected = "Succeeded b-1 cleanup ", "ResourceVerificationFailed  "
	for name, test := range map[string]struct {
		unpinned, signed, revoked bool
		commit                    int
		want                      string
	}{
		"unchanged":                      {signed: true, commit: 1, want: started + "map[team:a tekton.dev/pipeline:p]"},
		"branch moved":                   {signed: true, commit: 2, want: started + "map[team:a tekton.dev/pipeline:p]"},
		"key revoked":                    {revoked: true, commit: 1, want: rejected},
		"no pin, unchanged":              {unpinned: true, signed: true, commit: 1, want: started + "map[team:a tekton.dev/pipeline:p]"},
		"no pin, key revoked":            {unpinned: true, revoked: true, commit: 1, want: rejected},
		"no pin, branch moved":           {unpinned: true, signed: true, commit: 2, want: rejected},
		"no pin, branch moved, unsigned": {unpinned: true, commit: 2, want: started + "map[team:a tekton.dev/pipeline:p]"},
	} {
		c := newRemoteCluster(t, "first")
		if test.unpinned {
			c.rec.parts.Pins = nil
		}
		c.complete("first", "b-1")
		c.commit, c.signed, c.revoked = test.commit, test.signed, test.revoked
		c.restart()

		// Delete the original run and its stored definitions (pins) while the rerun is pending.
		sourcePins := c.names(crds.ResourceResolutionRequests)
		c.apply(fmt.Sprintf(remoteRun, "run", "", crds.AnnotationRerunOf+": first"))
		c.patch(crds.ResourcePipelineRuns, "run", `{"spec":{"status":"PipelineRunPending"}}`)
		c.complete("run")
		c.Remove(crds.ResourcePipelineRuns, "first")
		for _, pin := range sourcePins {
			c.Remove(crds.ResourceResolutionRequests, pin)
		}
		c.patch(crds.ResourcePipelineRuns, "run", `{"spec":{"status":null}}`)

		ran, run := c.complete("run"), c.run()
		if got := fmt.Sprint(run.Succeeded().Reason, " ", ran, " ", run.Labels); !strings.HasPrefix(got, test.want) {
			t.Errorf("%s: got %s, want %s: %s", name, got, test.want, run.Succeeded().Message)
		}
		if ran != "" && (run.Status.Provenance.RefSource.Digest["sha1"] != "1" || c.taskOf("run-b-1") != fmt.Sprintf("commit %d from %[1]d", test.commit)) {
			t.Errorf("%s: the Pipeline is from %v and the Task is %s", name, run.Status.Provenance.RefSource, c.taskOf("run-b-1"))
		}
	}
}

func TestRerunInheritsMetadata(t *testing.T) {
	const (
		spec     = "{tasks: [{name: a, taskSpec: {steps: [{image: x}]}}]}"
		pipeline = "{kind: Pipeline, metadata: {name: p, labels: {team: a}, annotations: {owner: b}}, spec: " + spec + "}"
	)
	for _, test := range []struct {
		spec    string
		deleted bool
		want    string
	}{
		{"pipelineRef: {name: p}", false, "a b "},
		{"pipelineRef: {name: p}", true, "a b push"}, // without the Pipeline, the rerun inherits all of the original run's labels
		{"pipelineSpec: " + spec, false, "  "},
	} {
		c := newObjectCluster(t, "", pipeline,
			"{kind: PipelineRun, metadata: {name: first, labels: {trigger: push}, annotations: {chains.tekton.dev/signed: 'true'}}, spec: {"+test.spec+"}}")
		c.complete("first", "a")
		if test.deleted {
			c.Remove(crds.ResourcePipelines, "p")
		}
		c.apply("{kind: PipelineRun, metadata: {name: run, annotations: {" + crds.AnnotationRerunOf + ": first}}, spec: {" + test.spec + "}}")
		c.complete("run")
		child := c.taskRun("run-a")
		if got := child.Labels["team"] + " " + child.Annotations["owner"] + " " + child.Labels["trigger"]; got != test.want ||
			c.run().Annotations["chains.tekton.dev/signed"] != "" {
			t.Errorf("%+v: got %q and %v", test, got, c.run().Annotations)
		}
	}
}
