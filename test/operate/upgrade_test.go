//go:build e2e

package operate

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/test/util/testcluster"
)

const (
	// firstRelease is the oldest release's commit. It lacks concurrency groups and reruns, and lets a Task default override a pipeline param.
	firstRelease = "383e0e7"
	// secondRelease is the commit of Millrace's second release. That release lacks parallelism limits, and accepts some YAML that the third rejects.
	secondRelease = "a227d94"
	// heldNamespace contains the runs that the test keeps blocked or queued until the upgrade is complete.
	heldNamespace = "held"
)

// upgradedFrom upgrades an installed older version under load, rolls back, and upgrades again.
func (p *installTest) upgradedFrom(old docRunner, upgrade, preflight string) {
	p.t.Helper()
	ns := "upgrade-" + old.tag
	logf("%s is installed; starting runs", old.tag)
	audited := newAuditRecorder(p.t, p.c, ns)
	w := newWorkload(p.t, p.c, ns, 8)
	p.c.Namespace(p.t, metav1.ObjectMeta{Name: heldNamespace})
	checks := []func(){p.holdParamRun(old)}
	if old.tag != firstRelease {
		checks = append(checks, p.holdQueuedRun(), p.holdRerun(old))
	}
	if old.tag == secondRelease {
		checks = append(checks, p.holdGatedRuns())
	}
	checks = append(checks, func() { p.checkRollbackPreflight(preflight) })
	p.createAction("v1beta1", "beta", "old")
	drain := begin(p.t, w)
	more := func() {
		p.t.Helper()
		n := w.ended() + 8
		testcluster.Eventually(p.t, patience, "runs to end", func() bool { must(p.t, w.failed()); return w.ended() >= n })
	}
	more()
	logf("upgrade, with %d runs in flight", w.inFlight())
	p.new.run(upgrade)
	testcluster.Eventually(p.t, patience, "the old controller's pod to be gone", func() bool {
		return !strings.Contains(sh(p.t, p.new.dir, "kubectl -n tekton-pipelines get pods -o jsonpath={..image}"), ":"+old.tag)
	})
	more()
	for _, check := range checks {
		check()
	}
	p.createAction("v1", "stable", "new")
	logf("rolling back with %d runs in flight", w.inFlight())
	p.storeStepActionsAsBeta(preflight)
	old.run(upgrade)
	p.wantHeld(listActions, "beta=old stable=new")
	more()
	logf("upgrading again with %d runs in flight", w.inFlight())
	p.new.run(upgrade)
	more()
	p.wantHeld(listActions, "beta=old stable=new")
	drain()
	w.checkExactlyOnce(p.t, audited)
	audited.checkOnlyLeaderWrote(p.t)
	sh(p.t, p.new.dir, "kubectl delete namespace "+ns+" "+heldNamespace)
}

const listActions = `get stepactions.v1beta1.tekton.dev -o jsonpath='{range .items[*]}{.metadata.name}={.spec.image} {end}'`

func (p *installTest) createAction(version, name, image string) {
	p.t.Helper()
	p.held(fmt.Sprintf(`create -f - <<<'{"apiVersion": "tekton.dev/%s", "kind": "StepAction", "metadata": {"name": %q}, "spec": {"image": %q}}'`,
		version, name, image))
}

// withBuiltCLI returns the documented preflight command for a rollback to a version, run with this checkout's program.
func withBuiltCLI(preflight, version string) string {
	return "go build -o .build/millrace . && .build/" + strings.Replace(preflight, "VERSION", version, 1)
}

// storeStepActionsAsBeta follows the advice of `millrace preflight` for the StepActions, which must then block the rollback no longer.
func (p *installTest) storeStepActionsAsBeta(preflight string) {
	p.t.Helper()
	preflight = withBuiltCLI(preflight, "0.8.0")
	advice := regexp.MustCompile(`fix  run: (.*)`).FindStringSubmatch(shell(p.t, p.new.dir, preflight).out)
	if advice == nil {
		p.t.Fatalf("%s: got no command that stores the StepActions as v1beta1", preflight)
	}
	p.new.run(advice[1])
	sh(p.t, p.new.dir, preflight)
}

// holdParamRun starts a two-task PipelineRun that blocks in its first task. The returned function, called after the upgrade,
// unblocks the run and checks that both tasks received the same param value.
func (p *installTest) holdParamRun(old docRunner) (check func()) {
	p.t.Helper()
	p.createHeld("upgrade-param-default.yaml")
	p.awaitLog("fly-a", "p=")
	want := "p=from-run"
	if old.tag == firstRelease {
		want = "p=dflt"
	}
	return func() {
		p.t.Helper()
		p.release("fly-a")
		p.awaitReason("fly", "Succeeded")
		p.wantHeld("logs fly-a-pod -c step-s", want)
		p.wantHeld("logs fly-b-pod -c step-s", want)
		logf("both tasks of a run from %s logged %s", old.tag, want)
	}
}

// holdQueuedRun starts two runs in one concurrency group. The returned function checks that the second run is
// still queued, lets the first run complete, and waits for the second to succeed.
func (p *installTest) holdQueuedRun() (check func()) {
	p.t.Helper()
	p.createHeld("upgrade-holder.yaml")
	p.awaitLog("holder-a", "holding")
	p.createHeld("upgrade-queued.yaml")
	p.awaitReason("queued", "Queued")
	return func() {
		p.t.Helper()
		p.wantHeld("get pipelinerun queued -o jsonpath={.status.conditions[0].reason}{.status.childReferences}", "Queued")
		p.release("holder-a")
		p.awaitReason("holder", "Succeeded")
		p.awaitReason("queued", "Succeeded")
		logf("the queued run waited for its slot")
	}
}

// holdRerun reruns a failed PipelineRun with the older release's CLI, and blocks the rerun midway. The returned function unblocks the
// rerun. It checks that the rerun reuses the result of the task "build" from the failed PipelineRun, instead of running that task again.
func (p *installTest) holdRerun(old docRunner) (check func()) {
	p.t.Helper()
	p.createHeld("upgrade-rerun.yaml")
	p.awaitLog("source-flaky", "trying")
	p.held("exec source-flaky-pod -c step-s -- touch /tmp/fail")
	p.release("source-flaky")
	p.awaitReason("source", "Failed")
	out := sh(p.t, old.dir, "go run . rerun "+heldNamespace+"/source --failed")
	rerun := filepath.Base(strings.Fields(out)[0])
	p.awaitLog(rerun+"-flaky", "trying")
	return func() {
		p.t.Helper()
		p.release(rerun + "-flaky")
		p.awaitReason(rerun, "Succeeded")
		p.wantHeld("logs "+rerun+"-deploy-pod -c step-s", "deploying source-build")
		p.wantHeld("get taskruns -l tekton.dev/pipelineTask=build -o jsonpath={.items[*].metadata.name}", "source-build")
		logf("the rerun completed without repeating its reused task")
	}
}

// held runs kubectl in heldNamespace and returns its output.
func (p *installTest) held(args string) string {
	p.t.Helper()
	return sh(p.t, p.new.dir, "kubectl -n "+heldNamespace+" "+args)
}

func (p *installTest) wantHeld(args, want string) {
	p.t.Helper()
	p.wantOutput("kubectl -n "+heldNamespace+" "+args, want)
}

func (p *installTest) createHeld(file string) {
	p.t.Helper()
	dir, err := os.Getwd()
	must(p.t, err)
	p.held("create -f " + filepath.Join(dir, "testdata", file))
}

func (p *installTest) awaitLog(taskRun, text string) {
	p.t.Helper()
	testcluster.Eventually(p.t, patience, taskRun+" to log "+text, func() bool {
		time.Sleep(time.Second)
		return strings.Contains(shell(p.t, p.new.dir, "kubectl -n "+heldNamespace+" logs "+taskRun+"-pod -c step-s").out, text)
	})
}

func (p *installTest) awaitReason(pipelineRun, reason string) {
	p.t.Helper()
	p.held("wait pipelinerun/" + pipelineRun + " --for=jsonpath={.status.conditions[0].reason}=" + reason + " --timeout=5m")
}

// release lets a waiting step complete. The step can exit before kubectl exec returns,
// so the caller checks the run instead of kubectl's exit code.
func (p *installTest) release(taskRun string) {
	p.t.Helper()
	if s := shell(p.t, p.new.dir, "kubectl -n "+heldNamespace+" exec "+taskRun+"-pod -c step-s -- touch /tmp/go"); s.err != nil {
		logf("releasing %s: %v: %s", taskRun, s.err, s.stderr)
	}
}
