package pipelinerun

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/planner"
)

// Guarantee 3: tasks start in dependency order, and the run gets the correct outcome.
// The test generates random pipelines with failures, skips, retries and controller crashes. The planner must start the
// same tasks and reach the same outcome as a simple interpreter that re-evaluates every task until nothing changes.
func TestRandomGraphsMatchTheReferenceInterpreter(t *testing.T) {
	n := 300
	if testing.Short() {
		n = 100
	}
	for seed := range n {
		g := newRandomRun(t, uint64(seed))
		g.play()
		if t.Failed() {
			t.Fatalf("seed %d:\n%s", seed, text(g.w.run.Spec.PipelineSpec))
		}
	}
}

// FuzzGraphs compares the planner with the reference interpreter on pipelines generated from fuzzed seeds.
func FuzzGraphs(f *testing.F) {
	for seed := range uint64(20) {
		f.Add(seed * 7919)
	}
	f.Fuzz(func(t *testing.T, seed uint64) { newRandomRun(t, seed).play() })
}

// A modelTask holds a generated task, its predetermined outcome and its state in the reference interpreter.
type modelTask struct {
	*crds.PipelineTask

	final   bool
	needs   []string // dependencies, from runAfter and result references
	results []string // tasks whose results this task's params use
	when    string   // task whose result the when expression uses, if any
	static  string   // "no" if a when expression is always false

	outcome     string // condition reason that the child completes with
	emitsResult bool   // whether the task can emit result r
	runs        int

	state   string // "", running, succeeded, failed, cancelled, skipped, invalid
	reason  crds.SkippingReason
	emitted bool // whether the task has emitted result r
}

type randomRun struct {
	t     *testing.T
	r     *rand.Rand
	w     *world
	tasks []*modelTask
	by    map[string]*modelTask
	crash bool
}

func newRandomRun(t *testing.T, seed uint64) *randomRun {
	t.Helper()
	g := &randomRun{t: t, r: rand.New(rand.NewPCG(seed, 1)), by: map[string]*modelTask{}}
	g.crash = g.chance(2)
	spec := &crds.PipelineSpec{}
	n, finals := 1+g.r.IntN(10), g.r.IntN(4)
	names := make([]string, n)
	for i := range names {
		names[i] = fmt.Sprintf("t%d", i)
	}
	g.r.Shuffle(n, func(i, j int) { names[i], names[j] = names[j], names[i] })
	for i := range n + finals {
		f := g.newTask(names, i, n)
		g.tasks = append(g.tasks, f)
		g.by[f.Name] = f
	}
	order := slices.Clone(g.tasks[:n])
	g.r.Shuffle(n, func(i, j int) { order[i], order[j] = order[j], order[i] })
	for _, f := range order {
		spec.Tasks = append(spec.Tasks, *f.PipelineTask)
	}
	for _, f := range g.tasks[n:] {
		spec.Finally = append(spec.Finally, *f.PipelineTask)
	}
	run := &crds.PipelineRun{Spec: crds.PipelineRunSpec{PipelineSpec: spec}}
	run.Name = "run"
	g.w = newWorld(t, run)
	return g
}

func (g *randomRun) chance(of int) bool { return g.r.IntN(of) == 0 }

// newTask generates task i. It depends only on earlier tasks, which keeps the graph acyclic.
func (g *randomRun) newTask(names []string, i, n int) *modelTask {
	f := &modelTask{final: i >= n, runs: 1, emitsResult: !g.chance(4)}
	f.PipelineTask = &crds.PipelineTask{TaskSpec: &crds.EmbeddedTask{
		Steps: []crds.Step{{Image: "x"}}, Results: []crds.TaskResult{{Name: "r"}}}}
	f.outcome = []string{"Succeeded", "Succeeded", "Succeeded", "Succeeded", "Succeeded", "Failed", "TaskRunTimeout", "TaskRunCancelled"}[g.r.IntN(8)]
	before := names[:min(i, n)]
	f.Name = fmt.Sprintf("f%d", i)
	if !f.final {
		f.Name = names[i]
	}
	if g.chance(5) {
		f.OnError = crds.PipelineTaskContinue
	} else if g.chance(4) {
		f.Retries = 2
	}
	if g.chance(6) {
		f.runs = 2
		f.Matrix = &crds.Matrix{Params: crds.Params{{Name: "m", Value: crds.NewArray("a", "b")}}}
	}
	for _, name := range before {
		g.edge(f, name)
	}
	if g.chance(6) {
		f.static = "no"
		f.When = append(f.When, crds.WhenExpression{Input: "a", Operator: crds.WhenIn, Values: []string{"b"}})
	}
	if f.final && g.chance(2) {
		f.Params = append(f.Params, crds.Param{Name: "s", Value: crds.NewString("$(tasks.status) $(tasks." + names[0] + ".status)")})
	}
	return f
}

func (g *randomRun) edge(f *modelTask, name string) {
	reference := "$(tasks." + name + ".results.r)"
	if g.by[name].Matrix != nil {
		reference = "$(tasks." + name + ".results.r[*])"
	}
	switch g.r.IntN(8) {
	case 0:
		if !f.final {
			f.RunAfter = append(f.RunAfter, name)
			f.needs = append(f.needs, name)
		}
	case 1:
		f.Params = append(f.Params, crds.Param{Name: "p" + name, Value: crds.NewString(reference)})
		f.results, f.needs = append(f.results, name), append(f.needs, name)
	case 2:
		if f.when == "" && g.by[name].Matrix == nil {
			f.when, f.needs = name, append(f.needs, name)
			f.When = append(f.When, crds.WhenExpression{Input: reference, Operator: crds.WhenNotIn, Values: []string{"no"}})
		}
	}
}

// play applies random events until the run completes, and compares the planner with the interpreter after each.
func (g *randomRun) play() {
	for range 200 {
		g.reconcile()
		g.interpret()
		g.compare()
		if g.t.Failed() || g.w.run.IsDone() {
			break
		}
		if !g.event() {
			g.t.Errorf("nothing runs, and the run has not ended: %s", text(g.w.run.Status))
			return
		}
	}
	if !g.w.run.IsDone() && !g.t.Failed() {
		g.t.Error("the run has not ended")
	}
	if p := g.w.reconcile(); len(p) != 1 || len(p[0].Actions) > 0 {
		g.t.Errorf("got plans %v for a completed run, want no actions", p)
	}
	if most := 2 + 2*len(g.w.created); g.w.statuses > most && !g.crash {
		g.t.Errorf("%d writes of the status for %d children", g.w.statuses, len(g.w.created))
	}
}

// reconcile simulates controller crashes by applying only the first few planned actions, then runs a full reconcile.
func (g *randomRun) reconcile() {
	for g.crash && g.chance(2) {
		o := g.w.observe()
		for range 3 {
			p := plan(o, g.w.now, g.w.config)
			if planner.HasLookups(p) {
				g.w.answer(&o, p)
				continue
			}
			if len(p.Actions) > 0 {
				p.Actions = p.Actions[:g.r.IntN(len(p.Actions))]
			}
			g.w.act(&o, p)
			break
		}
	}
	g.w.reconcile()
}

// event completes or deletes random children, or cancels or stops the run. It returns false if no child is running.
func (g *randomRun) event() bool {
	var open []*dag.Child
	for i := range g.w.children {
		if !g.w.children[i].Done() {
			open = append(open, &g.w.children[i])
		}
	}
	if len(open) == 0 {
		return false
	}
	if g.w.run.Spec.Status == "" && g.chance(25) {
		g.w.run.Spec.Status = []crds.PipelineRunSpecStatus{crds.PipelineRunSpecStatusStoppedRunFinally,
			crds.PipelineRunSpecStatusCancelledRunFinally, crds.PipelineRunSpecStatusCancelled}[g.r.IntN(3)]
		return true
	}
	for range 1 + g.r.IntN(2) {
		c := open[g.r.IntN(len(open))]
		if c.Done() {
			continue
		}
		f := g.by[c.PipelineTask]
		var results []crds.TaskRunResult
		reason := f.outcome
		if c.Cancelled {
			reason = "TaskRunCancelled"
		}
		if f.emitsResult && (reason == "Succeeded" || g.chance(2)) {
			results = append(results, crds.TaskRunResult{Name: "r", Value: crds.NewString("v")})
			f.emitted = true
		}
		if reason != "Succeeded" && g.chance(10) && !f.emitted {
			g.w.deleteChild(c.Name)
			return true
		}
		g.w.end(c.Name, reason, results...)
	}
	return true
}

// interpret computes each task's expected state from the current child runs.
func (g *randomRun) interpret() {
	for _, f := range g.tasks {
		if f.state == "running" {
			f.state = g.stateOfRuns(f)
		}
	}
	if g.w.run.Spec.Status == crds.PipelineRunSpecStatusCancelled {
		return
	}
	settled := map[*modelTask]bool{}
	for _, f := range g.tasks {
		settled[f] = f.state != "" && f.state != "invalid"
	}
	for {
		stopping := g.stopping()
		for _, f := range g.tasks {
			if !settled[f] && f.state != "invalid" && f.state != "skipped" {
				f.state, f.reason = "", ""
			}
		}
		for changed := true; changed; {
			changed = false
			for _, f := range g.tasks {
				if f.state == "" && g.decide(f, stopping) {
					changed = true
				}
			}
		}
		if g.stopping() == stopping {
			break
		}
	}
	for _, f := range g.tasks {
		if f.state == "go" {
			f.state = "running"
		}
	}
}

func (g *randomRun) stateOfRuns(f *modelTask) string {
	found, failed, cancelled := 0, false, false
	for _, c := range g.w.children {
		if c.PipelineTask != f.Name {
			continue
		}
		found++
		if !c.Done() {
			return "running"
		}
		failed = failed || c.Status == corev1.ConditionFalse
		cancelled = cancelled || c.Reason == "TaskRunCancelled"
	}
	switch {
	case cancelled:
		return "cancelled"
	case failed || found < f.runs:
		return "failed"
	default:
		return "succeeded"
	}
}

func (f *modelTask) over() bool { return f.state != "" && f.state != "running" && f.state != "go" }

func (f *modelTask) bad() bool { return f.state == "failed" || f.state == "cancelled" }

func (g *randomRun) stopping() bool {
	return slices.ContainsFunc(g.tasks, func(f *modelTask) bool {
		return !f.final && (f.bad() && f.OnError == "" || f.state == "invalid")
	})
}

// decide starts a pending task, skips it, or marks it "invalid" because a result that it needs is missing. It returns false if the task must wait.
func (g *randomRun) decide(f *modelTask, stopping bool) bool {
	skip := func(reason crds.SkippingReason) bool {
		f.state, f.reason = "skipped", reason
		return true
	}
	waits, parent, parentFailed := false, false, false
	for _, name := range f.needs {
		p := g.by[name]
		waits = waits || !p.over() || p.state == "invalid" && !f.final
		parent = parent || p.state == "skipped" && p.reason != crds.SkippingReasonWhen && !f.final
		parentFailed = parentFailed || p.bad() && p.OnError == "" && !f.final
	}
	if f.final {
		for _, other := range g.tasks {
			waits = waits || !other.final && !other.over()
		}
	}
	runSkipReason := g.runSkipReason(f, stopping)
	switch {
	case (waits || parentFailed) && runSkipReason != "":
		return skip(runSkipReason)
	case waits && parent && len(f.When) == 0:
		return skip(crds.SkippingReasonParentTasks)
	case waits:
		return false
	}
	state, reason := g.readyState(f, parent)
	if runSkipReason != "" && state != "invalid" {
		return skip(runSkipReason)
	}
	f.state, f.reason = state, reason
	return true
}

// runSkipReason returns the reason for skipping f because the whole run is stopping, or "".
func (g *randomRun) runSkipReason(f *modelTask, stopping bool) crds.SkippingReason {
	switch {
	case f.final:
		return ""
	case stopping:
		return crds.SkippingReasonStopping
	case g.w.run.Spec.Status == crds.PipelineRunSpecStatusCancelledRunFinally:
		return crds.SkippingReasonGracefullyCancelled
	case g.w.run.Spec.Status == crds.PipelineRunSpecStatusStoppedRunFinally:
		return crds.SkippingReasonGracefullyStopped
	default:
		return ""
	}
}

// readyState returns the next state of a task whose dependencies have all finished.
func (g *randomRun) readyState(f *modelTask, parent bool) (state string, reason crds.SkippingReason) {
	unknown := ""
	if f.when != "" && !g.has(f.when) {
		unknown = f.when
	}
	for _, name := range f.results {
		if unknown == "" && !g.has(name) {
			unknown = name
		}
	}
	switch {
	case f.static == "no" && (unknown == "" || !f.final):
		return "skipped", crds.SkippingReasonWhen
	case parent:
		return "skipped", crds.SkippingReasonParentTasks
	case unknown == "":
		return "go", ""
	case f.final || f.OnError != "" || g.by[unknown].state == "skipped":
		return "skipped", crds.SkippingReasonMissingResults
	default:
		return "invalid", ""
	}
}

func (g *randomRun) has(name string) bool {
	f := g.by[name]
	return f.emitted && (f.bad() || f.state == "succeeded")
}

// compare checks the run's children, skipped tasks and condition against the interpreter.
func (g *randomRun) compare() {
	g.t.Helper()
	for _, f := range g.tasks {
		created := 0
		for _, name := range g.w.created {
			if name == "run-"+f.Name || strings.HasPrefix(name, "run-"+f.Name+"-") {
				created++
			}
		}
		want := 0
		if f.state == "running" || f.bad() || f.state == "succeeded" {
			want = f.runs
		}
		if created != want {
			g.t.Errorf("task %s has %d runs and must have %d: it is %s %s", f.Name, created, want, f.state, f.reason)
		}
	}
	if g.w.run.Spec.Status == crds.PipelineRunSpecStatusCancelled {
		return
	}
	for _, f := range g.tasks {
		i := slices.IndexFunc(g.w.run.Status.SkippedTasks, func(s crds.SkippedTask) bool { return s.Name == f.Name })
		var reason crds.SkippingReason
		if i >= 0 {
			reason = g.w.run.Status.SkippedTasks[i].Reason
		}
		if runSkipReason := g.runSkipReason(f, g.stopping()); g.w.run.IsDone() && f.state == "skipped" && runSkipReason != "" {
			f.reason = runSkipReason
		}
		if reason != f.reason {
			g.t.Errorf("task %s is skipped because %q, and the interpreter says %q", f.Name, reason, f.reason)
		}
	}
	if want, done := g.end(); done != g.w.run.IsDone() || done && want != g.w.run.Succeeded().Reason {
		g.t.Errorf("the run is done: %t, %s %s; the interpreter says %t, %s", g.w.run.IsDone(),
			g.w.run.Succeeded().Reason, g.w.run.Succeeded().Message, done, want)
	}
}

// end returns the run's expected final reason, and whether all tasks have finished.
func (g *randomRun) end() (reason string, done bool) {
	count := map[string]int{}
	for _, f := range g.tasks {
		if !f.over() {
			return "", false
		}
		state := f.state
		if state == "failed" && f.OnError != "" {
			state = "ignored"
		}
		count[state]++
	}
	switch {
	case count["invalid"] > 0:
		return "PipelineValidationFailed", true
	case count["failed"] > 0:
		return "Failed", true
	case g.w.run.Spec.Status != "" || count["cancelled"] > 0:
		return "Cancelled", true
	case count["skipped"] > 0:
		return "Completed", true
	default:
		return "Succeeded", true
	}
}
