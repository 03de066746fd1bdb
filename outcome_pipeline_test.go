package main

import (
	"fmt"
	"math/rand/v2"
	"path"
	"slices"
	"strings"

	"millrace/internal/base/collect"
	"millrace/test/simulation/kubelet"
)

// This file draws the pipelines of TestRegistryRunEndsAsOnASharedVolume.

// A fileTask is a pipeline task that first reads some files, then writes some, and then may fail.
type fileTask struct {
	name      string
	runAfter  []string
	ancestors map[*fileTask]bool
	inner     []*fileTask // the tasks of this task's nested pipeline, which run one after another

	final, ignoreFailure, matrix bool
	retries                      int

	bound, readOnly bool
	subPath         string
	user            int
	reads           []string // files to read; the task fails on an unreadable file, or if more than t.tolerated lines say FAIL
	tolerated       int
	writes          []fileWrite

	failure       string // how the task fails: one of stepFailures or podFaults, or neverStarts
	failures      int    // how many attempts fail that way
	registryFault string // one of registryFaults; injected into the first attempt after those failures, or the last attempt if all fail
}

type fileWrite struct{ op, name, line string }

var (
	// stepFailures are the ways in which a step can fail. The files that the step wrote must still reach later tasks.
	stepFailures = []string{"exit=1", "hang", "oom"}
	podFaults    = []string{"deleted", "drained", "evicted", "over its storage limit", kubelet.NodeLost, kubelet.NodeDeleted, kubelet.NodeRebooted}
	// registryFaults are the faults in pulling or pushing a workspace. The first three are temporary, and must not fail the run.
	registryFaults = []string{kubelet.PullIsSlow, kubelet.PushIsSlow, briefOutage, kubelet.PullFails, kubelet.PushFails, expiredLayers, deniedPush}
)

const neverStarts, briefOutage, expiredLayers, deniedPush = "refused by the node", "503", "404", "403"

type filePipeline struct {
	tasks, leaves []*fileTask // tasks is the top level; in leaves, each nested pipeline is replaced by its own tasks
	annotations   string
}

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

func drawFilePipeline(r *rand.Rand, users []int) *filePipeline {
	p := &filePipeline{annotations: pick(r, "", "", "", `millrace.dev/max-parallel: "1"`, `millrace.dev/fail-fast: "true"`)}
	regular := 2 + r.IntN(2)
	for i := range regular + min(r.IntN(3), 1) {
		t := &fileTask{name: fmt.Sprint("t", i), final: i == regular, ancestors: map[*fileTask]bool{}}
		for _, earlier := range p.tasks {
			if t.final || r.IntN(3) > 0 {
				t.follow(earlier)
			}
		}
		if p.tasks = append(p.tasks, t); t.final || r.IntN(7) > 0 {
			p.leaves = append(p.leaves, t)
			continue
		}
		t.ignoreFailure = r.IntN(2) == 0
		for j := range 2 {
			inner := &fileTask{name: fmt.Sprint(t.name, "n", j), ancestors: t.ancestors}
			if j > 0 {
				inner.ancestors = map[*fileTask]bool{}
				inner.follow(t.inner[0])
			}
			t.inner, p.leaves = append(t.inner, inner), append(p.leaves, inner)
		}
	}
	for _, t := range p.leaves {
		t.drawBehaviour(r, users)
	}
	if first := p.leaves[0]; r.IntN(2) == 0 { // in half of the pipelines, the first task creates all files, as git-clone would
		*first = fileTask{name: first.name, ancestors: first.ancestors, bound: true, user: first.user}
		for _, name := range first.visibleFiles() {
			first.writes = append(first.writes, fileWrite{pick(r, "empty", "write"), name, "ok"})
		}
	}
	// Keep the outcome independent of timing. A task does not remove or append to a file if a parallel
	// task changes that file in another way. A task also does not read a file that a parallel task writes.
	for _, t := range p.leaves {
		t.writes = slices.DeleteFunc(slices.Clone(t.writes), func(w fileWrite) bool {
			return (w.op == "remove" || w.addsLine()) && p.parallelWrite(t, w.name, func(other fileWrite) bool { return other.op != w.op })
		})
	}
	for _, t := range p.leaves {
		for _, name := range t.visibleFiles() {
			rereads := t.retries > 0 && slices.ContainsFunc(t.writes, func(w fileWrite) bool { return w.name == name })
			if r.IntN(3) > 0 && !rereads && !p.parallelWrite(t, name, func(fileWrite) bool { return true }) {
				t.reads = append(t.reads, name)
			}
		}
	}
	return p
}

func (t *fileTask) follow(earlier *fileTask) {
	t.runAfter = append(t.runAfter, earlier.name)
	for _, direct := range append([]*fileTask{earlier}, earlier.inner...) {
		t.ancestors[direct] = true
	}
	for ancestor := range earlier.ancestors {
		t.ancestors[ancestor] = true
	}
}

func (t *fileTask) drawBehaviour(r *rand.Rand, users []int) {
	t.bound, t.readOnly, t.subPath, t.user = r.IntN(8) > 0, r.IntN(6) == 0, pick(r, "", "", "x", "y"), pick(r, users...)
	t.matrix, t.retries, t.tolerated = r.IntN(5) == 0, pick(r, 0, 0, 0, 1), pick(r, 0, 1, 1, 9)
	if t.ignoreFailure = r.IntN(6) == 0; r.IntN(3) == 0 {
		t.failure, t.failures, t.ignoreFailure = pick(r, pick(r, stepFailures...), pick(r, podFaults...)), 1+r.IntN(2), r.IntN(10) > 0
		if t.retries == 0 && r.IntN(8) == 0 {
			t.failure = neverStarts
		}
	}
	if r.IntN(8) == 0 {
		t.registryFault = pick(r, registryFaults...)
	}
	for _, name := range t.visibleFiles() {
		if t.readOnly || r.IntN(5) >= 2 {
			continue
		}
		// A task with retries never appends. A shared volume keeps the line that a failed attempt appended, but a registry workspace may lose it.
		op := pick(r, "write", "write", "write", "append", "append", "rewrite", "empty", "private", "remove")
		if (op == "append" || op == "rewrite") && t.retries > 0 {
			op = "write"
		}
		t.writes = append(t.writes, fileWrite{op, name, pick(r, "FAIL", "FAIL", "ok", t.name)})
	}
}

func (t *fileTask) visibleFiles() []string {
	return slices.DeleteFunc([]string{"x/a", "x/b", "y/a"}, func(name string) bool { return !t.bound || t.subPath != "" && path.Dir(name) != t.subPath })
}

// parallelWrite reports whether a task that can run in parallel with t writes to the named file.
// A write w counts only if such(w) is true. A matrix task runs in parallel with itself.
func (p *filePipeline) parallelWrite(t *fileTask, name string, such func(fileWrite) bool) bool {
	return slices.ContainsFunc(p.leaves, func(other *fileTask) bool {
		return (t != other || t.matrix) && !t.ancestors[other] && !other.ancestors[t] &&
			slices.ContainsFunc(other.writes, func(w fileWrite) bool { return w.name == name && such(w) })
	})
}

// mayFailInRegistry reports whether the pipeline may fail with its workspace in a registry, even if it succeeds on a shared volume. The
// allowed causes are a permanent registry fault, parallel changes to one file, and the loss of a pod whose files a later task could read.
func (p *filePipeline) mayFailInRegistry() bool {
	return slices.ContainsFunc(p.leaves, func(t *fileTask) bool {
		collides := func(w fileWrite) bool { return p.parallelWrite(t, w.name, func(fileWrite) bool { return true }) }
		follows := func(later *fileTask) bool {
			return later.ancestors[t] && slices.ContainsFunc(t.visibleFiles(), func(name string) bool { return slices.Contains(later.visibleFiles(), name) })
		}
		return t.bound && slices.Index(registryFaults, t.registryFault) >= 3 || slices.ContainsFunc(t.writes, collides) ||
			!t.readOnly && slices.Contains(podFaults, t.failure) && slices.ContainsFunc(p.leaves, follows)
	})
}

func (p *filePipeline) yaml(namespace, repository string) string {
	regular := collect.Filter(p.tasks, func(t *fileTask) bool { return !t.final })
	return fmt.Sprintf(`{apiVersion: tekton.dev/v1, kind: PipelineRun,
 metadata: {name: r, namespace: %s, annotations: {millrace.dev/workspace-repository: %s, %s}},
 spec: {workspaces: [{name: w, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}],
  pipelineSpec: {workspaces: [{name: w}], tasks: [%s], finally: [%s]}}}`,
		namespace, repository, p.annotations, tasksYAML(regular), tasksYAML(p.tasks[len(regular):]))
}

func tasksYAML(tasks []*fileTask) (text string) {
	for _, t := range tasks {
		fields := []string{"name: " + t.name}
		add := func(wanted bool, format string, args ...any) {
			if wanted {
				fields = append(fields, fmt.Sprintf(format, args...))
			}
		}
		add(!t.final, "runAfter: [%s]", strings.Join(t.runAfter, ", "))
		add(t.ignoreFailure, "onError: continue")
		add(t.inner != nil, "workspaces: [{name: w}], pipelineSpec: {workspaces: [{name: w}], tasks: [%s]}", tasksYAML(t.inner))
		add(t.matrix, "matrix: {params: [{name: p, value: [a, b]}]}")
		add(t.bound, "workspaces: [{name: w, subPath: %q}]", t.subPath)
		script, declared := fmt.Sprintf("task=%s attempt=$(context.task.retry-count) sleep=1m until=%d", t.name, t.failures), ""
		if slices.Contains(stepFailures, t.failure) {
			script += " " + t.failure
		}
		if t.bound {
			declared = fmt.Sprintf("{name: w, readOnly: %t}", t.readOnly)
		}
		add(t.inner == nil, "retries: %d, timeout: 5m, taskSpec: {params: [{name: p, default: a}], workspaces: [%s], "+
			"steps: [{image: x, securityContext: {runAsUser: %d}, script: %q}]}", t.retries, declared, t.user, script)
		text += "\n   {" + strings.Join(fields, ", ") + "},"
	}
	return text
}

func (p *filePipeline) String() (text string) {
	for _, t := range p.leaves {
		text += fmt.Sprintf("%s reads %v, tolerates %d, writes %v; %d×%q, registry %q\n",
			t.name, t.reads, t.tolerated, t.writes, t.failures, t.failure, t.registryFault)
	}
	return text + p.yaml("registry", "REPOSITORY")
}
