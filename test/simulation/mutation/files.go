package mutation

import "millrace/test/simulation"

func fileMutations() []Mutation {
	lostFiles := workloadOnly(simulation.LostFilesScenario)
	return []Mutation{
		{
			Name: "files-dropped", Description: "a task gets none of the workspace files of earlier tasks", CaughtBy: "I31",
			Dir: "internal/engine/features/registryworkspaces", Plans: []simulation.Plan{{Seed: seed, Workload: "rerun", Registry: true}},
			Old: `if len(digests) == 0 {`, New: `if len(digests) == 0 || mutated("files-dropped") {`,
		},
		{
			Name: "loss-unchecked", Description: "a task starts although the files of an ignored failure are lost", CaughtBy: "I31",
			Dir: "internal/engine/features/registryworkspaces", Plans: lostFiles,
			Old: `files.missing != "" &&`, New: `files.missing != "" && !mutated("loss-unchecked") &&`,
		},
		{
			Name: "loss-stays-nested", Description: "a nested pipeline does not report the files that it lost", CaughtBy: "I31",
			Dir: "internal/engine/features/registryworkspaces", Plans: lostFiles,
			Old: `crds.WorkspaceProblems{Lost: files.Lost,`,
			New: `crds.WorkspaceProblems{Lost: map[bool][]crds.LostFiles{false: files.Lost}[mutated("loss-stays-nested")],`,
		},
		{
			Name: "finally-trusted", Description: "a run succeeds although finally ran on lost or conflicting files", CaughtBy: "I31",
			Dir: "internal/engine/lostfiles", Plans: lostFiles,
			Old: `case r.Incomplete != "":`, New: `case r.Incomplete != "" && !mutated("finally-trusted"):`,
		},
		{
			Name: "pull-ignored", Description: "onError: continue ignores a failed pull", CaughtBy: "I31",
			Dir: "internal/engine/features/registryworkspaces", Plans: lostFiles,
			Old: `transferFailed := !saved &&`, New: `transferFailed := !mutated("pull-ignored") && !saved &&`,
		},
		{
			Name: "save-unrecorded", Description: "a stopped attempt pushes its files, but later tasks do not get them", CaughtBy: "I31",
			Dir: "internal/engine/features/registryworkspaces", Plans: lostFiles,
			Old: `runStatus, saved = pushed, failed == nil`,
			New: `if mutated("save-unrecorded") {
	pushed = runStatus
}
runStatus, saved = pushed, failed == nil`,
		},
		{
			Name: "stop-saves-nothing", Description: "a timeout loses files that the pod could have pushed", CaughtBy: "I16",
			Dir: "internal/engine/taskrun/planner", Plans: lostFiles,
			Old: `ok {
		return p
	}
	if pl.isCausedByTimer(reason) {`,
			New: `ok && !mutated("stop-saves-nothing") {
		return p
	}
	if pl.isCausedByTimer(reason) && !mutated("stop-saves-nothing") {`,
		},
	}
}
