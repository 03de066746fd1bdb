package simulation

import (
	"encoding/base64"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// This file simulates the other controllers that a run may wait for: remote resolvers and the controller of custom tasks.

const (
	gitResolver      = "git"      // a fake resolver whose repository has the files task.yaml and pipeline.yaml
	unsteadyResolver = "unsteady" // answers slowly with task.yaml, and randomly fails requests whose "fails" param is true

	resolutionFailed = `{"status":{"conditions":[{"type":"Succeeded","status":"False","reason":"ResolutionFailed","message":"no such file"}]}}`
)

// resolves fakes the remote resolver that ref names. It answers each ResolutionRequest in which some param has the same value as ref's first param. The
// callback returns a delay, and the status patch to apply after that delay.
func (w *World) resolves(ref crds.ResolverRef, answer func(*crds.ResolutionRequest) (time.Duration, string)) {
	w.listen(func(e apiserver.Exchange) {
		if e.Resource != "resolutionrequests" || !created(e) {
			return
		}
		request := apiserver.As[crds.ResolutionRequest](e.After)
		if request.Labels[crds.LabelResolver] == ref.Resolver && hasParamValue(request, ref.Params[0].Value.StringVal) {
			delay, patch := answer(request)
			w.Agenda.After(delay, func() { _, _ = w.Server.Actor("resolver").Patch(e.Resource, "status", e.Key, patch) })
		}
	})
}

func hasParamValue(request *crds.ResolutionRequest, value string) bool {
	return slices.ContainsFunc(request.Spec.Params, func(p crds.Param) bool { return p.Value.StringVal == value })
}

// definitionOf returns a standalone Task or Pipeline object with the spec that is embedded in the run m.
func definitionOf(m manifest, ns, name string, annotations map[string]string) any {
	meta := metav1.ObjectMeta{Namespace: ns, Name: name, Annotations: annotations}
	if m.task != nil {
		return &crds.Task{APIVersion: crds.APIVersion, Kind: crds.KindTask, ObjectMeta: meta, Spec: *m.task.TaskSpec}
	}
	return &crds.Pipeline{APIVersion: crds.APIVersion, Kind: crds.KindPipeline, ObjectMeta: meta, Spec: *m.spec()}
}

// resolvedAs returns a status patch that only sets the data of a ResolutionRequest.
func resolvedAs(definition any) string {
	return fmt.Sprintf(`{"status":{"data":%q}}`, encoded(definition))
}

func encoded(definition any) string {
	return base64.StdEncoding.EncodeToString([]byte(text(definition)))
}

// fetched returns the status patch with which the fake git resolver answers a request for the given path. The file task.yaml holds a Task, and any other file
// holds a Pipeline that uses that Task.
func fetched(path string) string {
	m := pipelineRun(remoteTask("by-git", gitResolver)).withResult("r", "$(tasks.by-git.results.r)")
	if path == "task.yaml" {
		m = pipelineTask("", "sleep=1s", "result=r=fetched").alone()
	}
	const status = `{"status":{"data":%q,"conditions":[{"type":"Succeeded","status":"True"}],"refSource":{"uri":"git+https://example.com/repository"}}}`
	return fmt.Sprintf(status, encoded(definitionOf(m, "", "fetched", nil)))
}

// alone returns a standalone TaskRun that executes the pipeline task's embedded Task.
func (t taskBuilder) alone() manifest {
	return manifest{task: &crds.TaskRunSpec{TaskSpec: &t.TaskSpec.TaskSpec}}
}

func repositoryFile(resolver, path string) crds.ResolverRef {
	return crds.ResolverRef{Resolver: resolver, Params: params("path", path)}
}

func remoteTask(name, resolver string) taskBuilder {
	return referringTask(name, crds.TaskRef{ResolverRef: repositoryFile(resolver, "task.yaml")})
}

func remotePipeline(ref crds.ResolverRef) manifest {
	return manifest{pipeline: &crds.PipelineRunSpec{PipelineRef: &crds.PipelineRef{ResolverRef: ref}}}
}

func (w *World) startGitResolver() {
	for _, path := range []string{"pipeline.yaml", "task.yaml"} {
		w.resolves(repositoryFile(gitResolver, path), func(*crds.ResolutionRequest) (time.Duration, string) { return 500 * time.Millisecond, fetched(path) })
	}
}

func (w *World) startUnsteadyResolver() {
	w.resolves(repositoryFile(unsteadyResolver, "task.yaml"), func(request *crds.ResolutionRequest) (time.Duration, string) {
		d, patch := w.dice(request.Name), fetched("task.yaml")
		if hasParamValue(request, "true") && d.happens(0.3, "resolver fails") {
			patch = resolutionFailed
		}
		return d.delay(0, 15*time.Second, "resolves"), patch
	})
}

// startCustomTasks starts the controller of custom tasks. A CustomRun succeeds after some seconds, unless it is cancelled first.
func (w *World) startCustomTasks() {
	complete := func(run *apiserver.Object, status, reason string) func() {
		return func() {
			if now, ok := w.Server.Object("customruns", run.Key()); ok && now.GetUID() == run.GetUID() && !stateOf(now).done {
				_, _ = w.Server.Actor("custom task controller").Patch("customruns", "status", run.Key(), fmt.Sprintf(
					`{"status":{"completionTime":%q,"conditions":[{"type":"Succeeded","status":%q,"reason":%q}]}}`,
					time.Now().UTC().Format(time.RFC3339), status, reason))
			}
		}
	}
	w.listen(func(e apiserver.Exchange) {
		switch d := w.dice(e.Key.Name); {
		case e.Resource != "customruns" || !e.Committed():
		case e.Before == nil:
			w.Agenda.After(d.delay(time.Second, 20*time.Second, "custom task"), complete(e.After, "True", succeeded))
		case stateOf(e.After).cancelled:
			w.Agenda.After(d.delay(0, 2*time.Second, "custom task stops"), complete(e.After, "False", "CustomRunCancelled"))
		}
	})
}
