package mutation

import "millrace/test/simulation"

func quotaMutations() []Mutation {
	return []Mutation{
		{
			Name: "quota-matrix-succeeds", Description: "a matrix succeeds when the combinations that a quota admitted have", CaughtBy: "I29",
			Dir: "internal/engine/pipelinerun", Plans: workloadOnly(simulation.PartialMatrix),
			Old: "\tif size > 1 {\n",
			New: "\tif size > 1 && !mutated(\"quota-matrix-succeeds\") {\n",
		},
		{
			Name: "finally-waits-for-quota", Description: "timeouts.finally counts only once a finally task has a child", CaughtBy: "I30",
			Dir: "internal/engine/pipelinerun", Plans: workloadOnly("quota: finally is blocked"),
			Old: `t.Recorded || t.State == Ready ||`,
			New: `t.Recorded || t.State == Ready && !mutated("finally-waits-for-quota") ||`,
		},
		{
			Name: "rejection-unreported", Description: "a run fails for a rejected pod without the rejection in its message", CaughtBy: "fault 17",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("refused: namespace"),
			Old: `	hint := "invalid TaskSpec"
`,
			New: `	hint := "invalid TaskSpec"
	if mutated("rejection-unreported") {
		err = fmt.Errorf("forbidden")
	}
`,
		},
	}
}
