//go:build e2e

package e2efaults

import (
	"os"
	"testing"
	"testing/synctest"
	"time"

	"millrace/test/simulation"
)

// plans returns scenarios that replay the simulator's fault schedules on a real cluster. A schedule selects a controller write
// by number, and must assume only four writes per run, because the controller skips the Running status update for a fast step.
func plans() []scenario {
	return []scenario{
		planned("plan-three-steps-killed", []int{13}, `seed=1 workload="three steps, the middle one fails" crash=3:unanswered`),
		planned("plan-step-action-killed", []int{13}, `seed=1 workload="a StepAction and its results" crash=3:answered`),
		planned("plan-diamond-killed", []int{13}, `seed=1 workload="pipeline: diamond" crash=8:unanswered`),
		planned("plan-finally-killed", []int{13}, `seed=1 workload="pipeline: finally after a failure" crash=9:unsent`),
		planned("plan-retries-stale", []int{9, 13}, `seed=1 workload="pipeline: retries" stale=pipelineruns:4:7`),
		planned("plan-matrix-unseen", []int{3}, `seed=1 workload="pipeline: matrix" unseen=millrace-0.1:taskruns/blue/p-each-0#2:pipelineruns/blue/p#3`),
	}
}

func planned(name string, numbers []int, text string) scenario {
	return scenario{name: name, numbers: numbers, try: func(s *testEnv) {
		plan, err := simulation.ParsePlan(text)
		s.must(err)
		of, err := workloadOf(s.t, plan)
		s.must(err)
		replay(plan, of)(s)
	}}
}

// The PLAN environment variable holds the simulation plan to replay.
func TestAPlanOfSimulatedFaultsGivesTheSameOutcomeOnARealCluster(t *testing.T) {
	text := os.Getenv("PLAN")
	if text == "" {
		t.Skip("PLAN is not set")
	}
	if _, err := simulation.ParsePlan(text); err != nil {
		t.Fatal(err)
	}
	try(t, startCluster(t), planned("plan-"+time.Now().UTC().Format("150405"), nil, text))
}

// workloadOf returns the user actions of a simulation plan as a workload for the real cluster.
func workloadOf(t *testing.T, plan simulation.Plan) (of workload, err error) {
	t.Helper()
	synctest.Test(t, func(*testing.T) {
		all, failure := simulation.UserActions(plan)
		of, err = fromActions(all), failure
	})
	return of, err
}

// replay returns a scenario function that runs the workload with the plan's fault.
func replay(plan simulation.Plan, of workload) func(*testEnv) {
	switch {
	case plan.StaleRestart != nil:
		return stale(*plan.StaleRestart, of)
	case plan.MissedEvent != nil:
		return unseen(*plan.MissedEvent, of)
	case plan.Crash != nil:
		return crash(plan, of)
	default:
		return func(s *testEnv) { s.start(); of.begin(s); of.end(s); s.checkRecovery() }
	}
}
