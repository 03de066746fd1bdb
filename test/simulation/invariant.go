package simulation

import "slices"

// An Invariant is a property that must hold under every fault. List a new invariant in Invariants, and test it in invariant_test.go.
type Invariant struct {
	ID          string
	Description string

	// check registers the callbacks that look for violations. It is called once, before the simulation starts.
	check func(checker)
}

// Invariants returns the properties that every simulation checks. docs/contribute/reliability.md summarizes them.
func Invariants() []Invariant {
	return []Invariant{
		{"I1", "an attempt has at most one live pod and never adopts another run's pod", atMostOneLivePod},
		{"I1b", "a retry gets no pod while the previous attempt's pod may still run, even on an unreachable node", noOverlappingAttempts},
		{"I2", "every accepted run completes soon after the faults stop", runsComplete},
		{"I3", "a pod that has started is never recreated, nor is its PVC; pipeline tasks run once, in dependency order",
			combine(startedPodNotRecreated, usedPVCNotRecreated, tasksRunOnceInOrder)},
		{"I4", "a status never regresses", combine(conditionIsFinal, taskRunStatusMonotonic, pipelineRunStatusMonotonic)},
		{"I5", "a completed run gets no writes or new children; a PipelineRun completes after its tasks have completed or been cancelled",
			combine(completedRunIsFinal, completedTaskRunGetsNothing, pipelineRunCompletesLast)},
		{"I6", "an idle controller writes nothing", noWritesWhenIdle},
		{"I7", "caches converge to the server's state, and queues drain", cachesConverge},
		{"I8", "only the leader writes, using UID or resourceVersion preconditions", combine(writesHavePreconditions, onlyLeaderWrites)},
		{"I9", "a stopped process leaks no goroutines", shutdownIsClean},
		{"I10", "cache and queue sizes are bounded by the number of objects", memoryIsBounded},
		{"I11", "requests back off during an outage", backsOff},
		{"I12", "Secret contents are never disclosed", secretsAreNotDisclosed},
		{"I13", "the shipped RBAC rules permit every request", requestsArePermitted},
		{"I16", "a run has the same outcome as without faults", combine(sameTaskRunOutcomes, samePipelineRunOutcomes)},
		{"I17", "a concurrency group never exceeds its limit, counting completed runs whose steps still run", withinLimit},
		{"I17b", "the runs of a concurrency group start oldest first, however long they take to resolve", oldestStartsFirst},
		{"I17c", "tasks of one PipelineRun do not supersede each other", ownTasksAreNotSuperseded},
		{"I18", "no queued run starves", noStarvation},
		{"I19", "a rerun repeats no succeeded task unannounced and keeps the source's PVC; a copy of a rerun runs every task", reusedOnce},
		{"I20", "cleanup deletes exactly the runs that its policy selects", cleanupFollowsPolicy},
		{"I20b", "cleanup deletes no run that is exempt, has an invalid setting, or has an ignored setting that was not reported an hour earlier",
			noKeptRunDeleted},
		{"I21", "a prestarted pod runs no step before its TaskRun exists and its predecessors have completed, and its deadline does not expire early",
			combine(noEarlyStep, noEarlyDeadline)},
		{"I22", "a step of a prestarted pod gets the values that a normal pod would", sameValues},
		{"I22b", "a step of a prestarted pod gets no ConfigMap, Secret, Service or image from before its TaskRun was created", sameInputs},
		{"I23", "a step of a prestarted pod runs once", noRepeatedStep},
		{"I24", "no waiting pod remains when all runs have completed", noLeakedPod},
		{"I25", "a waiting pod gives way to a TaskRun's pod", waitingPodsGiveWay},
		{"I26", "with fail fast, and only then, a failure or a missing result cancels the other tasks and starts no more; " +
			"finally runs, and the run fails and names the task", failsFast},
		{"I27", "a run and a matrix never have more unfinished children than their limits", withinParallelism},
		{"I27b", "a free slot is used promptly, in pipeline order", noIdleSlot},
		{"I27c", "a partly started matrix never counts as succeeded, and a failed combination stops it only with fail fast", wholeMatrices},
		{"I28", "a failed attempt is retried if and only if the retry policy lists its cause", retriesListedCauses},
		{"I28b", "a retry starts when its backoff ends; until then the run reports the wait and can be cancelled", retriesAfterBackoff},
		{"I29", "a task that a user can see as succeeded ran every combination in the user's spec", noFalseSuccess},
		{"I30", "timeouts.finally expires on time, even if a quota blocks the finally tasks", finallyTimesOut},
		{"I30b", "a run times out if its steps finished after a deadline, and not if all succeeded before it, whenever the controller hears of them",
			combine(pipelineVerdictFollowsSteps, taskVerdictFollowsSteps)},
		{"I31", "with a registry, only finally runs without the files of an earlier attempt, and no run succeeds after that or a failed transfer",
			ancestorsFilesArrive},
		{"I32", "a run's tasks use the remote definitions that it started with, and no pin outlives the last run", pinsLastAsLongAsTheirRuns},
		{"I33", "a run with caches or a reuse key tests its own commit, and has the verdict of a full run", sameVerdictAsFullRun},
		{"I34", "no file moves to a more trusted run, or to another pull request or project", filesKeepTheirTrust},
		{"I35", "without faults, a retest of the guide's pipeline reuses its clone, and what main saves is restored", combine(cloneIsReused, mainIsRestored)},
		{"I36", "a retest, a nightly run or a rerun after an edit has the verdict of a full run, although steps deploy to a server", deploysLikeAFullRun},
		{"I37", "without faults, a push cancels the run of the previous commit, and a redelivery cancels no run", newestCommitIsTested},
		{"fault 5", "a silent watch is dropped within 90 s", silentWatchIsDropped},
		{"fault 17", "a TaskRun waits while a quota, RBAC or an unavailable webhook blocks its pod, " +
			"and fails for another rejection only with that in its message", rejectionsAreAwaitedOrReported},
		{"I4b", "timestamps match state changes, results appear at completion, and no timeout fires early", timestampsAreConsistent},
		{"I5b", "the pod of a completed run stops", completedRunPodStops},
		{"I5c", "a started pod and its logs are kept unless the run is cancelled or times out", podLogsAreKept},
		{"I6b", "without faults, an attempt takes at most 20 reconciles", reconcilesAreBounded},
		{"I9b", "a process exits only on request", noUnexpectedExit},
		{"I11b", "a rejected request is retried at most once per second", retriesAreRateLimited},
	}
}

// ShardedInvariants returns the invariants for sharded replicas, which have no leader and each cache only their own namespaces.
func ShardedInvariants() []Invariant {
	needsLeader := func(i Invariant) bool { return slices.Contains([]string{"I7", "I8"}, i.ID) }
	return append(slices.DeleteFunc(Invariants(), needsLeader),
		Invariant{"I7s", "the caches of all replicas together have as many objects as the server, and the queues are empty", shardCachesConverge},
		Invariant{"I8s", "only the shard that owns a namespace writes to it, using UID or resourceVersion preconditions",
			combine(writesHavePreconditions, shardsWriteOwnNamespaces)},
	)
}

// combine merges several checks into one invariant.
func combine(checks ...func(checker)) func(checker) {
	return func(c checker) {
		for _, check := range checks {
			check(c)
		}
	}
}
