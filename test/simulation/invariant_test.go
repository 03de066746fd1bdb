package simulation

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// These are the beginnings and parts that several scripts share.
const (
	withPod    = "taskrun a; pod a; "
	retried    = "retry a start=0 end=0 exit=1; "
	sequence   = "pipeline a-then-b; "
	afterA     = sequence + "create a; succeed a; "
	afterBoth  = afterA + "create b; succeed b; "
	succeeds   = "set p end=9 result=r is=Succeeded; "
	fails      = "set p end=9 result=r is=Failed; "
	prestarted = "pipeline prestarting; create a; prestart b; "
	queued     = "taskrun a ours; set a is=Queued; "
	dequeued   = "set a image=x is=Running"

	// In beforeFailover, the old leader creates the TaskRun of task a. In afterFailover, the new leader marks that TaskRun as failed, starts the finally task
	// c, and fails the PipelineRun without running task b.
	beforeFailover = "pipeline failing; set p tasks=a,b finally=c; create a; "
	afterFailover  = "successor: fail a; successor: create c; successor: set p children=a,c end=9 is=Failed"

	failedFast = "pipeline fail-fast; create a; create b; fail a; cancel b a; fail b; "
	// allButMatrix runs the tasks that do not depend on the matrix task. It also runs the first of the two matrix combinations.
	allButMatrix = "pipeline plain; run a; run b; run ignored; run t-matrix-0; "
)

// scripts holds the test scripts of each invariant. A script with {x|y} has two variants: the one with x satisfies the invariant, and the one with y violates
// it. script_test.go defines the commands.
var scripts = map[string][]string{
	"I1": {
		withPod + "{|pod a -again}",
		// A retry may get a pod once the previous pod has been asked to stop.
		withPod + "{stop-pod a|}; " + retried + "pod a",
		prestarted + "succeed a; create b; {|pod b -retry1}; adopt b",
	},
	"I1b": {withPod + "bind a; delete-pod a; report a {Failed|Running}; pod a -retry1"},
	"I2":  {"taskrun a; {succeed a|}", afterBoth + "{" + succeeds + "|}"},
	"I3": {
		withPod + "{|report a Running running}; lose-pod a; pod a",
		// It does not matter whether the process could have seen the start.
		withPod + "{|report a Running running}; standby: assign others; lose-pod a; standby: assign blue; standby: pod a",
		"taskrun a; {" + retried + "pod a|pod a -retry1}",
		"taskrun a; {pvc a one|}; pod-with-pvc a one",
		// A PVC may be recreated as long as no step of any attempt has started.
		"taskrun a; pvc a one; pod-with-pvc a one; report a {Pending waiting|Failed exit=1}; retry a pod=a-pod {waiting|exit=1}; " +
			"lose-pod a; lose-pvc one; pvc a one",
		"taskrun a; pvc a one; {|pvc a two}",
		afterA + "create b; {|create b-again}",
		sequence + "create a; {succeed a|}; create b",
		// A deleted child run is not recreated, whether or not any process could have seen it.
		sequence + "create a; delete a; {|successor: create a}",
		afterA + "unanswered: create b; delete b; {|create b}",
	},
	"I4": {
		"taskrun a; set a start={0|7}; succeed a",
		"taskrun a; set a start=0 exit=1 is=Running; " + retried + "{succeed a|set a no-retries}",
		// A terminated step's exit code must not change when its attempt moves to retriesStatus.
		"taskrun a; set a start=0 exit=1 is=Running; retry a start=0 end=0 exit={1|2}",
		"taskrun a; " + retried + "{|" + retried + "}", // a third attempt exceeds spec.retries
		"taskrun a; set a image=x; {succeed a|set a image=y}",
		sequence + "set p start=5; set p {children=a,b|start=6}; " + succeeds,
		sequence + "set p start=5; " + succeeds + "{|set p is=Running}",
		sequence + "set p start=5; set p end={9|4} is=Succeeded",
		sequence + "set p tasks=a,b; set p {children=a,b|tasks=a}",
		sequence + "set p children=a,b; {" + succeeds + "|set p children=a}",
	},
	"I4b": {
		"taskrun a; set a is=Running since=1; set a is=Running since={1|2}",
		"taskrun a; set a result=x {end=9 is=Succeeded|}",
	},
	"I5": {
		"taskrun a; succeed a; {|set a pod=another}",
		"taskrun a; {pvc a one; pod a; succeed a|succeed a; pvc a one}",
		"taskrun a; {pod a; succeed a|succeed a; pod a}",
		sequence + "create a; {succeed a|}; " + succeeds,
		sequence + "create a; {succeed a|}; set p is=PipelineValidationFailed",
		sequence + "{set p children=a,b|}; " + succeeds + "{|set p children=a,b}",
		prestarted + "succeed a; create b; {adopt b; succeed b|succeed b; adopt b}",
	},
	"I5b": {withPod + "{report a Succeeded|}; succeed a"},
	"I5c": {
		withPod + "report a Running running; delete-pod a; set a is={TaskRunCancelled|StepFailed}",
		withPod + "report a Running {waiting|exit=0}; delete-pod a; fail a",
		withPod + "report a Running running; delete-pod a; retry a {is=TaskRunTimeout|}",
	},
	"I6": {"taskrun a; {succeed a; idle|idle; succeed a}"},
	"I6b": {
		"taskrun a; scrape reconciles={20|21}",
		withPod + "pod a -retry1; scrape reconciles={40|41}",
		"taskrun a; over-quota {taskruns|pods}; scrape reconciles=21",
		"taskrun a; over-quota taskruns; scrape reconciles={21|22}",
	},
	"I7": {"exist 2 pods; scrape cached-pods={2|3} version=9", "exist 0 pods; scrape {cached-pods=0|queue=0}"},
	"I8": {
		"taskrun a; {set|unguarded} a pod=a-pod",
		sequence + "{set|unguarded} p children=a,b",
		prestarted + "{discard|discard-by-uid} b",
	},
	"I8s": {
		"taskrun a; assign {blue|others}; wait 1s; pod a",
		"taskrun a; assign blue; assign {blue|others}; wait 1s; pod a",
		"taskrun a; assign blue; {|standby:} assign blue; wait 1s; pod a",
		"taskrun a; assign blue; wait {1s|31s}; pod a",
	},
	"I9":  {"{stop 1s|leak}", "stop {1s|31s}"},
	"I9b": {"list-pipelines; wait 1m; {stop 1s|exit}"},
	"I10": {
		"exist 1 taskruns; scrape queue={1|2}",
		"exist 1 pipelineruns; scrape pipeline-queue={1|2}",
		// A work queue may keep the key of a run that was deleted long ago, but only while the leader is waiting for an informer's initial list.
		sequence + "create a; delete a; wait 1h; sample queue=1 cached-pods=0 leading=1 first-lists={0|1}",
		// A former leader may keep only the keys from its term. Each script acquires the Lease at its start.
		sequence + "wait 2m; create a; delete a; wait 1h; sample queue=1 cached-pods=0 leading={1|0} first-lists=0",
		sequence + "wait {1s|2m}; create a; delete a; wait 1h; sample queue=1 cached-pods=0 leading=0 first-lists=0",
		sequence + "create a; delete a; wait 1h; sample queue=1 cached-pods=0 leading=0 first-lists={0|1}",
	},
	"I11": {"rejected watch {20|40}", "outage 40 {12|24}", "outage 1 {400|500}"},
	"I11b": {
		"rejected patch {20|40}",
		"taskrun a; edit-often a {1|2}",
		"taskrun a; wait {2s|4s}; edit-often a 1",
	},
	"I12": {"log {vague|secret}", sequence + "set p start=5 is=Running quotes={vague|secret}"},
	"I13": {"grant {pods|persistentvolumeclaims}; " + withPod},
	"I16": {
		"taskrun a; {succeed a|fail a end=9}",
		"taskrun a; {|" + retried + "}; succeed a", // a retry is a violation here, because no fault was injected
		// A fault affected the pod of a deleted run. A new run with the same name needs the same pod name, so the new run is allowed to fail.
		"taskrun a; delete a; taskrun a; damage-pod a {0|1}; set a end=9 is=PodCreationFailed",
		afterA + "{create b; succeed b|}; set p children=a,b; " + succeeds,
		afterBoth + "{set p children=a,b|}; " + succeeds,
		afterBoth + "set p children=a,b; {" + succeeds + "|" + fails + "}",
		afterBoth + "set p children=a,b; set p end=9 {result=r|} is=Succeeded",
		// childReferences lists a deleted child, even if the response to its create was lost.
		afterA + "unanswered: create b; delete b; set p children={a,b|a}; " + fails,
		// childReferences may omit a child whose create request was in flight when the PipelineRun completed.
		afterA + "set p children=a; " + succeeds + "{slow:|} create b",
		// If task a fails during a controller restart, task b need not start. But b must start if the new leader had already seen the PipelineRun, or if the
		// old leader made another write after creating the TaskRun of task a.
		beforeFailover + "{|successor: show p}; " + afterFailover,
		beforeFailover + "{|successor: list-pipelines}; " + afterFailover,
		beforeFailover + "{|set p is=Running}; " + afterFailover,
		beforeFailover + "successor: fail a; {successor: create c|}; successor: set p children={a,c|a} end=9 is=Failed",
		"pipeline failing; set p tasks=a,b finally=c {|ignoring-first}; create a; " + afterFailover,
	},
	// A queued run may have to wait while another run resolves its remote Task. This is allowed only if the other run is older and could join the same
	// concurrency group.
	"I18": {
		queued + "clock {-1m|1m}; taskrun r; set r is=ResolvingTaskRef; set r is=Running; " + dequeued,
		queued + "clock -1m; taskrun r {ours|another}; set r is=ResolvingTaskRef; set r is=Running; " + dequeued,
		queued + "clock -1m; taskrun r; set r is=ResolvingTaskRef; label r {millrace.dev/queue|team}; " + dequeued,
	},
	// When the global cleanup policy overrides a namespace's ConfigMap, the controller must warn before it deletes runs in that namespace. No warning is needed
	// if restoring a backup has erased the ConfigMap.
	"I20b": {"{back-up; ignored-policy|ignored-policy; back-up}; restore; prune"},
	"I21": {
		prestarted + "succeed a; create b; {adopt b|}; step b",
		prestarted + "create b; adopt b; {succeed a|}; step b",
		prestarted + "bind b; succeed a; create b; timeout b {1m|2h}; start b; adopt b",
	},
	"I22": {
		prestarted + "succeed a; create b; late-value b; adopt b; step b {a$b|a$$b} a$b",
		prestarted + "succeed a; create b; late-value b; adopt b; step b a$b {a$b|pending}",
	},
	"I23": {prestarted + "succeed a; create b; {|adopt b; step b}; discard b; pod b; step b"},
	"I24": {prestarted + "{discard b|}; " + fails},
	"I25": {
		prestarted + "bind b; create c; reject-pod c quota; discard b; {pod c; bind c|}; wait 1m; list-pipelines",
		prestarted + "{discard|bind} b; create c; reject-pod c quota; wait 1m; list-pipelines",
	},
	"I26": {
		"pipeline fail-fast; create a; create b; {fail|succeed} a; cancel b a",
		"pipeline fail-fast; create {a|ignored}; create b; fail {a|ignored}; cancel b {a|ignored}",
		"pipeline plain; create a; create b; fail a; {succeed b|cancel b a}",
		"pipeline fail-fast; create a; create b; fail a; cancel b {a|b}",
		"pipeline fail-fast; create a; create b; fail a; wait {500ms|2s}; cancel b a",
		"pipeline fail-fast; create a; create b; fail a; {cancel b a|wait 2s}",
		failedFast + "create {f-report Failed|ignored}",
		failedFast + "create f-report {Failed|Completed}",
		failedFast + "create f-report Failed; {succeed f-report|cancel f-report a}",
		failedFast + "{create f-report Failed|wait 1s}; set p is=Failed blames=a",
		failedFast + "create f-report Failed; set p is={Failed|Cancelled} blames=a",
		failedFast + "create f-report Failed; set p is=Failed blames={a|b}",
		failedFast + "create f-report Failed; set p is={Failed|PipelineValidationFailed} blames=a",
		"pipeline invalid-b; create a; create ignored; {succeed a|wait 1s}; cancel ignored b",
		"pipeline invalid-b; create a; succeed a; {create f-report Failed|wait 1s}; set p is=PipelineValidationFailed blames=b",
		"pipeline invalid-b; create a; succeed a; create f-report Failed; set p is=PipelineValidationFailed blames={b|a}",
	},
	"I27": {
		"pipeline limit-1; create a; {succeed a|wait 1s}; create b",
		"pipeline limit-1; create a; cancel a a; {fail a|wait 1s}; create f-report Failed",
		"pipeline matrix-limit-1; create t-matrix-0; create {a|t-matrix-1}",
	},
	"I27b": {
		"pipeline limit-1; create a; wait 1m; succeed a; wait {1s|5s}; create b",
		"pipeline limit-2; create a; wait {1s|1m}; succeed a; create b",
		"pipeline limit-1; create {a|b}; wait 1m; succeed {a|b}; create {b|a}",
		"pipeline limit-1; create t-matrix-{0|1}; wait 1m; succeed t-matrix-{0|1}; create t-matrix-{1|0}",
		"pipeline limit-1; create a; succeed a; reject b; wait {30s|1m}; create b",
	},
	"I27c": {
		"pipeline limit-1; create t-matrix-0; create {t-matrix-1|a}; set p is=Succeeded",
		"pipeline limit-1; create t-matrix-0; create f-report Failed {Failed|Succeeded}",
		"pipeline limit-1; create t-matrix-0; fail t-matrix-0; create {t-matrix-1|a}; set p is=Failed",
		"pipeline limit-1; create t-gather {x x|x}",
	},
	"I29": {
		"pipeline plain; run t-matrix-0; {run|create} t-matrix-1; create t-gather",
		"pipeline plain; run t-matrix-0; run t-matrix-{1|0-again}; create t-gather",
		"pipeline plain; run t-matrix-0; create t-matrix-1; {run|fail} t-matrix-1; create t-gather",
		"pipeline plain; run t-matrix-0; create f-report Failed {None|Succeeded}",
		allButMatrix + "run t-matrix-1; {run|create} t-gather; create f-report Succeeded",
		allButMatrix + "run f-report; set p skipped=t-gather; {run t-matrix-1|wait 1s}; set p is=Succeeded",
		allButMatrix + "run t-matrix-1; run f-report; {set p skipped=t-gather|create t-gather}; set p is=Succeeded",
		allButMatrix + "run f-report; set p skipped=t-gather,t-matrix; set p is={Failed|Succeeded}",
		"pipeline plain; run t-matrix-0; create t-matrix-1; {fail t-matrix-1|wait 1s}; set p result=all; set p is=Failed",
		// With onError: continue, a task that ran no step is acceptable only if its TaskRun failed.
		"pipeline plain; run a; run b; run t-matrix-0; run t-matrix-1; run t-gather; run f-report; create ignored; " +
			"{fail ignored|wait 1s}; set p is=Succeeded",
		// A rerun may reuse the matrix TaskRuns that succeeded in the original run.
		"pipeline plain; {run|create} t-matrix-0; set p is=Failed; rerun p; run t-matrix-1; create t-gather",
	},
	"I30": {
		"pipeline plain; finally-timeout p 10s; create f-report; wait {10s|20s}; set p is=Failed",
		"pipeline plain; finally-timeout p 10s; reject f-report; wait {10s|20s}; set p is=Failed",
	},
	"I28": {
		"pipeline retry-on-75; create a; retry a exit={75|1} end=9",
		"pipeline retry-on-75; create a; fail a exit={1|75} end=9",
		"pipeline retry-on-eviction; create a; fail a is={StepFailed|PodDeleted} exit=143 end=9",
		"pipeline retry-on-eviction; create a; retry a is={PodEvicted|StepOOM} exit=137 end=9",
		"pipeline retry-on-eviction; create a; fail a is={StepOOM|PodEvicted} exit=137 end=9",
		"pipeline retry-on-75; create a; {wait 1s|cancel a a}; retry a exit=75 end=9",
	},
	"I28b": {
		"pipeline backoff-10s; create a; retry a exit=1 end=9; wait {10s|7s}; pod a",
		"pipeline backoff-10s; create a; retry a exit=1 end=9; wait {10s|15s}; pod a",
		"pipeline backoff-10s; create a; retry a exit=1 end=9; wait 10s; pod a; retry a exit=1 end=9; wait {20s|10s}; pod a",
		"pipeline backoff-10s; create a; retry a exit=1 end=9; wait {10s|1s}; start a",
		"pipeline backoff-10s; create a; retry a exit=1 end=9; cancel a a; wait {100ms|9s}; fail a",
		"pipeline backoff-10s; create a; start a; hold a; wait {10s|7s}; retry a exit=1 end=9; pod a",
		"pipeline backoff-10s; create a; start a; hold a; wait {10s|15s}; retry a exit=1 end=9; pod a",
		"pipeline backoff-10s; create a; start a; hold a; wait {10s|2s}; start a",
	},
	"fault 5": {"silence {91s|2m}"},
	"fault 17": {
		"taskrun a; reject-pod a quota; {pod a; succeed a|set a is=PodCreationFailed quotes=quota}",
		"taskrun a; reject-pod a limit-range; set a is=PodCreationFailed quotes={limit-range|vague}",
		"taskrun a; reject-pod a {denied|unavailable}; set a is=PodCreationFailed quotes={denied|unavailable}",
	},
}

var choice = regexp.MustCompile(`\{([^|]*)\|([^}]*)\}`)

func TestEachInvariantPassesOnCorrectAPICallsAndFailsOnIncorrectOnes(t *testing.T) {
	for id, all := range scripts {
		for _, both := range all {
			valid, violating := choice.ReplaceAllString(both, "$1"), choice.ReplaceAllString(both, "$2")
			if got := play(t, id, valid).violations; len(got) > 0 {
				t.Errorf("%s reports %q for the script %q, want no violation", id, got, valid)
			}
			if len(play(t, id, violating).violations) == 0 {
				t.Errorf("%s reports nothing for the script %q, want a violation", id, violating)
			}
		}
	}
}

func TestAScriptOrAMutationViolatesEachInvariant(t *testing.T) {
	mutations, err := os.ReadFile("mutation/testdata/caught.golden")
	if err != nil {
		t.Fatal(err)
	}
	for _, i := range Invariants() {
		if len(scripts[i.ID]) == 0 && !strings.Contains(string(mutations), "| "+i.ID+"\n") {
			t.Errorf("no script or mutation violates %s (%s)", i.ID, i.Description)
		}
	}
}

func TestInvariantDetectsWriteByReplicaThatLostTheLeaderLease(t *testing.T) {
	if got := play(t, "I8", "taskrun a; standby: lease; wait 40s; set a is=Running").violations; len(got) != 2 {
		t.Errorf("got violations %q, want two: the writer's Lease had expired, and another replica held it", got)
	}
}

func TestViolationSaysThatARunHasNotCompleted(t *testing.T) {
	want := []string{`blue/p-a has not completed (Succeeded=Unknown, reason "Running", message ""), want it to complete within 2m31s`}
	if got := play(t, "I2", "taskrun a; set a is=Running").violations; !slices.Equal(got, want) {
		t.Errorf("got violations %q, want %q", got, want)
	}
}

func TestOutcomeCheckAllowsSkippedTaskWhenAnotherTaskFailsDuringControllerRestart(t *testing.T) {
	for meanwhile, want := range map[string]string{"": notStarted, "set p is=Running;": ""} {
		s := play(t, "I16", beforeFailover+meanwhile+afterFailover)
		if got := (&Result{Facts: s.Facts}).outcomes()["blue/p-b"].Reason; got != want {
			t.Errorf("with %q before the failover, task b has the outcome %q, want %q", meanwhile, got, want)
		}
	}
	if x := (exception{workload: "w", reason: notStarted, pods: -1}); x.covers("w", outcome{Reason: succeeded, Attempts: 1, Pods: 1}, outcome{}) {
		t.Error("the exception for an excused task also covers a missing TaskRun")
	}
}
