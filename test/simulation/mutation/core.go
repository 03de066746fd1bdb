package mutation

import (
	"slices"

	"millrace/test/simulation"
)

// Mutations returns all the deliberate controller bugs that the simulation must detect.
func Mutations() []Mutation {
	return append([]Mutation{
		{
			Name: "stale-lister", Description: "a lister always returns the first version of an object", CaughtBy: "I2",
			Dir: "indexer", Plans: workloadOnly("one step"),
			Old: `	o, wasIdle := r.indexer.readKey(key)
`,
			New: `	o, wasIdle := r.indexer.readKey(key)
	if mutated("stale-lister") && o != nil {
		o = mutationFirstValue([3]any{r.indexer, key, o.UID()}, o)
	}
`,
		},
		{
			Name: "already-exists-fatal", Description: "AlreadyExists for its own TaskRun fails the PipelineRun", CaughtBy: "I16",
			Dir: "internal/engine/pipelinerun", Plans: staleRestarts("pipeline: cancel", "taskruns", 6),
			Old: `	case apierrors.IsAlreadyExists(err):
		return true, p.adoptExistingChild(ctx, c, err)
`,
			New: `	case apierrors.IsAlreadyExists(err) && mutated("already-exists-fatal"):
		p.Rejected[c.Name] = fmt.Errorf("%v", err) // not wrapped: AlreadyExists would fail only the task
		return true, nil
	case apierrors.IsAlreadyExists(err):
		return true, p.adoptExistingChild(ctx, c, err)
`,
		},
		{
			Name: "adopt-by-name", Description: "a run adopts a pod by the owner's name and ignores the owner's UID", CaughtBy: "I1",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("run made again under its name"),
			Old: `	case controller != nil && controller.UID == run.UID:
`,
			New: `	case controller != nil && (controller.UID == run.UID || mutated("adopt-by-name") && controller.Name == run.Name):
`,
		},
		{
			Name: "lost-done", Description: "a worker never calls Done for its key", CaughtBy: "I2",
			Dir: "reconcile", Plans: workloadOnly("one step"),
			Old: `	defer p.queue.Done(key)
`,
			New: `	defer func() {
		if !mutated("lost-done") {
			p.queue.Done(key)
		}
	}()
`,
		},
		{
			Name: "first-owner-only", Description: "an event for a child enqueues only its first owner", CaughtBy: "I2",
			Dir: "handler", Plans: workloadOnly("pod gets another owner"),
			Old: `	return o.Owners()
`,
			New: `	owners := o.Owners()
	if mutated("first-owner-only") && len(owners) > 1 {
		owners = owners[:1]
	}
	return owners
`,
		},
		{
			Name: "restless-condition", Description: "every reconcile resets lastTransitionTime", CaughtBy: "I4b",
			Dir: "crds", Plans: workloadOnly("three steps, the middle one fails"),
			Old: `	if old.Status == condition.Status {
`,
			New: `	if old.Status == condition.Status && !mutated("restless-condition") {
`,
		},
		{
			Name: "restless-start", Description: "every reconcile of a run with a pod resets startTime", CaughtBy: "I4",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("three steps, the middle one fails"),
			Old: `		runStatus.StartTime = pl.Clock.podCreationTime(pl.Pod)
	}
`,
			New: `		runStatus.StartTime = pl.Clock.podCreationTime(pl.Pod)
	}
	if mutated("restless-start") {
		start := *runStatus.StartTime
		start.Time = pl.Clock.Now.Truncate(time.Second)
		runStatus.StartTime = &start
	}
`,
		},
		{
			Name: "relist-forgets", Description: "a relist does not delete objects that are missing from the list", CaughtBy: "I7",
			Dir: "fifo", Plans: workloadOnly("compaction while cut off"),
			Old: `	for _, key := range sortedKeys(maps.Keys(f.notYetListed)) {
`,
			New: `	for _, key := range sortedKeys(maps.Keys(f.notYetListed)) {
		if mutated("relist-forgets") {
			continue
		}
`,
		},
		{
			Name: "lost-deletion", Description: "the FIFO drops delete events", CaughtBy: "I7",
			Dir: "fifo", Plans: workloadOnly("run deleted while running"),
			Old: `	f.queueDeletionLocked(o.Key(), transformed)
`,
			New: `	if !mutated("lost-deletion") {
		f.queueDeletionLocked(o.Key(), transformed)
	}
`,
		},
		{
			Name: "works-without-lease", Description: "a leader keeps reconciling after it loses its Lease", CaughtBy: "I8",
			Dir: "internal/controller/leader", Plans: workloadOnly("Lease cannot be renewed"),
			Old: `func(err error) { onLost(err); stop(err) }`,
			New: `func(err error) {
		if !mutated("works-without-lease") {
			onLost(err)
			stop(err)
		}
	}`,
		},
		{
			Name: "writes-between-terms", Description: "a timer starts a reconcile after the Lease was lost", CaughtBy: "I8",
			Dir: "internal/controller/leader", Plans: workloadOnly("the only replica loses its Lease"),
			Old: `		held, ok := t.enter()
`,
			New: `		if mutated("writes-between-terms") {
			return fn(ctx, key)
		}
		held, ok := t.enter()
`,
		},
		{
			Name: "remembers-last-term", Description: "a returning leader trusts what it knew in its last term", CaughtBy: "I17",
			Dir: "internal/controller/manager", Plans: workloadOnly("a leader returns to a concurrency group"),
			Old: `		forget()
`,
			New: `		if !mutated("remembers-last-term") {
			forget()
		}
`,
		},
		{
			Name: "standby-works", Description: "a standby starts reconciling after 20 s without the Lease", CaughtBy: "I8",
			Dir: "internal/controller/leader", Plans: workloadOnly("two replicas"),
			Old: `	case <-standby.Done():
`,
			New: `	case <-standby.Done():
	case <-mutatedAfter("standby-works", 20e9):
`,
		},
		{
			Name: "standby-hoards", Description: "a standby enqueues every key", CaughtBy: "I10",
			Dir: "internal/controller/runs", Plans: workloadOnly("two replicas"),
			Old: `return s.isLeader.Load()`,
			New: `return s.isLeader.Load() || mutated("standby-hoards")`,
		},
		{
			Name: "former-leader-hoards", Description: "a replica keeps enqueuing keys after it loses the Lease", CaughtBy: "I10",
			Dir: "internal/controller/runs", Plans: workloadOnly("a term without workers"),
			Old: `s.isLeader.Store(false)`,
			New: `s.isLeader.Store(mutated("former-leader-hoards"))`,
		},
		{
			Name: "delete-whoever", Description: "a pod is deleted without a UID precondition", CaughtBy: "I8",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("cancel"),
			Old: `	options := &metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &uid}}
`,
			New: `	options := &metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &uid}}
	if mutated("delete-whoever") {
		options = &metav1.DeleteOptions{}
	}
`,
		},
		{
			Name: "patch-whatever", Description: "a status is patched without a resourceVersion precondition", CaughtBy: "I8",
			Dir: "internal/engine/runclient", Plans: workloadOnly("one step"),
			Old: `	metadata, err := json.Marshal(map[string]string{"resourceVersion": resourceVersion})
`,
			New: `	precondition := map[string]string{"resourceVersion": resourceVersion}
	if mutated("patch-whatever") {
		precondition = map[string]string{}
	}
	metadata, err := json.Marshal(precondition)
`,
		},
		{
			Name: "random-pod-name", Description: "a pod's name gets a different suffix on each create", CaughtBy: "I1",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("one step"),
			Old: `	var created *corev1.Pod
`,
			New: `	if n := mutationCount(); mutated("random-pod-name") && n < 10 {
		pod.Name += fmt.Sprint("-", n)
	}
	var created *corev1.Pod
`,
		},
		{
			Name: "pod-of-nobody", Description: "a pod has no owner reference", CaughtBy: "I3",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("one step"),
			Old: `		OwnerReferences: []metav1.OwnerReference{layout.Owner(b.Run)},
`,
			New: `		OwnerReferences: []metav1.OwnerReference{layout.Owner(b.Run)}[:map[bool]int{false: 1}[mutated("pod-of-nobody")]],
`,
		},
		{
			Name: "unwitnessed", Description: "the controller forgets that a deleted pod had started", CaughtBy: "I3",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("pod goes while its run cannot be written"),
			Old: `p.DeletedPod != nil && status.NeverStarted(p.DeletedPod)`,
			New: `p.DeletedPod != nil && (status.NeverStarted(p.DeletedPod) || mutated("unwitnessed"))`,
		},
		{
			Name: "unseen-means-unstarted", Description: "a missing pod whose history is gone is created again", CaughtBy: "I3",
			Dir: "internal/engine/taskrun/planner", Plans: workloadOnly(simulation.LateReports),
			Old: `return PodSubmitted(o.Run) && !o.StartRuledOut`,
			New: `return PodSubmitted(o.Run) && !o.StartRuledOut && (o.DeletedPod != nil || !mutated("unseen-means-unstarted"))`,
		},
		{
			Name: "child-made-anew", Description: "a submitted child run that is missing is created again", CaughtBy: "I3",
			Dir: "internal/engine/pipelinerun", Plans: []simulation.Plan{{Seed: seed, Workload: "only a watch shows a child", Sharded: true}},
			Old: `history.complete && !history.names[s.Name] {`,
			New: `history.complete && !history.names[s.Name] || mutated("child-made-anew") {`,
		},
		{
			Name: "claim-made-anew", Description: "a retry recreates a lost PVC that an earlier attempt used", CaughtBy: "I3",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("a claim that is lost"),
			Old: `	used := run.Status.Annotations[crds.StatusWorkspaceClaims] == claimsInUse
`,
			New: `	used := run.Status.Annotations[crds.StatusWorkspaceClaims] == claimsInUse && !mutated("claim-made-anew")
`,
		},
		{
			Name: "submission-unwritten", Description: "a pod is created although the status does not mark it as submitted", CaughtBy: "I3",
			Dir: "internal/engine/taskrun/planner", Plans: workloadOnly(simulation.LateReports),
			Old: `	if !try {`, New: `	if !try && !mutated("submission-unwritten") {`,
		},
		{
			Name: "secret-logged", Description: "the controller logs a run's params", CaughtBy: "I12",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("params from a Task"),
			Old: `	p.Pod = created
`,
			New: `	p.Pod = created
		if mutated("secret-logged") {
			klog.FromContext(ctx).Info("Reconciling", "params", p.Run.Spec.Params)
		}
`,
		},
		{
			Name: "secret-in-event", Description: "an Event contains a run's results", CaughtBy: "I12",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("results"),
			Old: `	p.Run.Status = action.Status
`,
			New: `	p.Run.Status = action.Status
		if mutated("secret-in-event") {
			p.r.runClient.Event(p.Run, "Normal", "Results", fmt.Sprint(action.Status.Results))
			<-time.After(time.Millisecond) // events at the same virtual time would share a name
		}
`,
		},
		{
			Name: "secret-in-status", Description: "a run's condition message contains its results", CaughtBy: "I12",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("results"),
			Old: `	return pl.PatchStatus("the run ends: "+condition.Reason, withRetryCount(pl.Run, pl.completedStatus(runStatus, condition)))
`,
			New: `	if mutated("secret-in-status") {
		condition.Message += failure.Invalid("%v", runStatus.Results).Message
	}
	return pl.PatchStatus("the run ends: "+condition.Reason, withRetryCount(pl.Run, pl.completedStatus(runStatus, condition)))
`,
		},
		{
			Name: "never-relists", Description: "the reflector retries the same watch after 410 Gone", CaughtBy: "I2",
			Dir: "reflector", Plans: workloadOnly("compaction while cut off"),
			Old: `	case endExpired: // 410 Gone
		return m.afterExpiry(o)
`,
			New: `	case endExpired: // 410 Gone
		if mutated("never-relists") {
			return m.backOffThen(Watching, o)
		}
		return m.afterExpiry(o)
`,
		},
		{
			Name: "fatal-410", Description: "410 Gone makes the controller exit and restart", CaughtBy: "I9b",
			Dir: "reflector", Plans: workloadOnly("compaction while cut off"),
			Old: `		m = r.runStep(ctx, m)
`,
			New: `		m = r.runStep(ctx, m)
		if mutated("fatal-410") && m.nextList.cause == CauseExpired {
			return m.err
		}
`,
		},
		{
			Name: "deaf-watch", Description: "an idle watch does not time out", CaughtBy: "I2",
			Dir: "reflector", Plans: workloadOnly("watches fall silent"),
			Old: `orDefault(c.SilenceTimeout, 90*time.Second)`,
			New: `orDefault(c.SilenceTimeout, map[bool]time.Duration{false: 90 * time.Second, true: 24 * time.Hour}[mutated("deaf-watch")])`,
		},
		{
			Name: "slow-to-reconnect", Description: "an idle watch is dropped after twice its timeout", CaughtBy: "fault 5",
			Dir: "reflector", Plans: workloadOnly("watches fall silent"),
			Old: `s.idleTimer.Reset(s.idleTimeout)`,
			New: `s.idleTimer.Reset(s.idleTimeout * map[bool]time.Duration{false: 1, true: 2}[mutated("slow-to-reconnect")])`,
		},
		{
			Name: "impatient-reflector", Description: "the reflector retries a failed request without backoff", CaughtBy: "I11",
			Dir: "reflector", Plans: workloadOnly("server in trouble"),
			Old: `	return max(retryAfter, step) + jitter
`,
			New: `	if mutated("impatient-reflector") {
		return 10 * time.Millisecond
	}
	return max(retryAfter, step) + jitter
`,
		},
		{
			Name: "impatient-queue", Description: "the workqueue retries a failed key without backoff", CaughtBy: "I11b",
			Dir: "workqueue", Plans: workloadOnly("server in trouble"),
			Old: `	delay = max(min(delay, atMost), atLeast, 0)
`,
			New: `	delay = max(min(delay, atMost), atLeast, 0)
	if mutated("impatient-queue") {
		delay = 10 * time.Millisecond
	}
`,
		},
		{
			Name: "impatient-worker", Description: "a worker retries a refused connection without backoff", CaughtBy: "I11",
			Dir: "reconcile", Plans: workloadOnly("server down"),
			Old: `	case serverError:
`,
			New: `	case serverError && mutated("impatient-worker") && errors.As(err, new(*net.OpError)):
		p.queue.AddTroubled(key, 0, 10*time.Millisecond, p.newCause("retry"))
		return
	case serverError:
`,
		},
		{
			Name: "lost-timer", Description: "AddAfter drops the key", CaughtBy: "I2",
			Dir: "workqueue", Plans: workloadOnly("quota refuses at first"),
			Old: `	q.stats.Delays++
`,
			New: `	q.stats.Delays++
	if mutated("lost-timer") && state != BackingOff {
		return
	}
`,
		},
		{
			Name: "leak", Description: "a worker leaks a goroutine", CaughtBy: "I9",
			Dir: "reconcile", Plans: workloadOnly("one step"),
			Old: `		workers.Go(func() { p.runWorker(ctx, workCtx) })
`,
			New: `		workers.Go(func() {
			p.runWorker(ctx, workCtx)
			if mutated("leak") {
				go time.Sleep(time.Hour)
			}
		})
`,
		},
		{
			Name: "written-again", Description: "a completed run gets a new completionTime", CaughtBy: "I5",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("burst of 50"),
			Old: `		return pl.cleanUpCompletedRun()
`,
			New: `		if mutated("written-again") {
			return pl.CompleteRun(pl.Run.Status, pl.Run.Succeeded())
		}
		return pl.cleanUpCompletedRun()
`,
		},
		{
			Name: "resync-writes", Description: "a resync patches a run that completed long ago", CaughtBy: "I6",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("one step"),
			Old: `	uid, version, _ := r.parts.Caches.Known(key)
`,
			New: `	if mutated("resync-writes") && mutationCount() < 50 {
		o := r.newPass(key)
		err := o.observe(ctx)
		if err == nil && o.Run != nil && o.Run.IsDone() && time.Since(o.Run.Status.CompletionTime.Time) > 6*time.Minute {
			_, err := r.parts.Client.PatchTaskRun(ctx, key, []byte("{\"metadata\":{\"resourceVersion\":\""+o.Run.ResourceVersion+
			"\",\"annotations\":{\"seen\":\""+time.Now().String()+"\"}}}"))
			return reconcile.Result{}, err
		}
	}
	uid, version, _ := r.parts.Caches.Known(key)
`,
		},
		{
			Name: "transient-is-fatal", Description: "a 500 response to a pod creation fails the run", CaughtBy: "I16",
			Dir: "reconcile", Plans: workloadOnly("no pod can be made for a while"),
			Old: `	return status.Status().Code >= http.StatusInternalServerError ||`,
			New: `	return status.Status().Code >= http.StatusInternalServerError && !mutated("transient-is-fatal") ||`,
		},
		{
			Name: "quota-is-fatal", Description: "an exceeded quota fails the run", CaughtBy: "fault 17",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("quota refuses at first"),
			Old: `		return pl.awaitQuota(runStatus, err)
`,
			New: `		if mutated("quota-is-fatal") {
			return pl.failAttempt(&failure.Error{Reason: crds.TaskRunReasonPodCreationFailed, Message: err.Error()})
		}
		return pl.awaitQuota(runStatus, err)
`,
		},
		{
			Name: "timeout-from-creation", Description: "a run's timeout counts from its creation instead of its start", CaughtBy: "I4b",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("quota refuses at first"),
			Old: `	deadline := c.Deadline(c.run.Status.StartTime)
`,
			New: `	deadline := c.Deadline(c.run.Status.StartTime)
	if mutated("timeout-from-creation") {
		deadline = c.run.CreationTimestamp.Add(c.Timeout)
	}
`,
		},
		{
			Name: "early-results", Description: "a run reports results before it completes", CaughtBy: "I4b",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("results"),
			Old: `	condition := InProgress(crds.TaskRunReasonRunning, cmp.Or(InjectedSidecarWait(pod), "Not all Steps in the Task have finished executing"))
`,
			New: `	condition := InProgress(crds.TaskRunReasonRunning, cmp.Or(InjectedSidecarWait(pod), "Not all Steps in the Task have finished executing"))
	if mutated("early-results") && status.TaskSpec != nil {
		status.Results = parseTaskResults(status.TaskSpec, readResults(pod, nil)).results
	}
`,
		},
		{
			Name: "pod-outlives-run", Description: "the pod of a cancelled run keeps running", CaughtBy: "I5b",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("cancel of a long run"),
			Old: `	isEnding := HasFinalPhase(pod) ||`,
			New: `	isEnding := mutated("pod-outlives-run") || HasFinalPhase(pod) ||`,
		},
		{
			Name: "logs-deleted", Description: "a completed run's pod is deleted to stop its sidecars", CaughtBy: "I5c",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("sidecars"),
			Old: "StopPod{Name: pl.Pod.Name, UID: pl.Pod.UID}\n\t}\n\tp := pl.CompleteAttempt(",
			New: `map[bool]Action{false: StopPod{Name: pl.Pod.Name, UID: pl.Pod.UID},
	true: DeletePod{Name: pl.Pod.Name, UID: pl.Pod.UID}}[mutated("logs-deleted")]
	}
	p := pl.CompleteAttempt(`,
		},
		{
			Name: "invalid-ends-early", Description: "an invalid task completes its PipelineRun while other tasks run", CaughtBy: "I5",
			Dir: "internal/engine/pipelinerun", Plans: workloadOnly("pipeline: a result is too short"),
			Old: `func (p *Planner) scheduleTasks() Plan {
`,
			New: `func (p *Planner) scheduleTasks() Plan {
	if mutated("invalid-ends-early") && slices.ContainsFunc(p.DAG.Tasks, func(t *dag.Task) bool { return t.State == dag.Invalid }) {
		return p.PatchStatus("", p.StatusBuilder().Failed(failure.Invalid("a task is invalid"), p.Run.Status.ChildReferences))
	}
`,
		},
		{
			Name: "lists-secrets", Description: "the controller lists a namespace's Secrets before it creates a pod", CaughtBy: "I13",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("one step"),
			Old: `	created := &corev1.Pod{}
`,
			New: `	if mutated("lists-secrets") {
		c.Core().Get().Namespace(pod.Namespace).Resource("secrets").Do(ctx)
	}
	created := &corev1.Pod{}
`,
		},
		{
			Name: "busy", Description: "a waiting run is reconciled ten times per second", CaughtBy: "I6b",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("three steps, the middle one fails"),
			Old: `	if p.isFinalPlan(next) {
`,
			New: `	if mutated("busy") && next.Requeue > 0 {
		next.Requeue = 100 * time.Millisecond
	}
	if p.isFinalPlan(next) {
`,
		},
		{
			Name: "one-handler-at-a-time", Description: "the handlers of all resources share one lock", CaughtBy: "a handler stalls",
			Dir: "indexer", Plans: workloadOnly("a handler stalls"),
			Old: `			handle(c)
`,
			New: `			if mutated("one-handler-at-a-time") {
				turn := mutationFirstValue("turn", make(chan struct{}, 1)) // blocking on a mutex would stop virtual time
				turn <- struct{}{}
				handle(c)
				<-turn
				continue
			}
			handle(c)
`,
		},
		{
			Name: "jam-drops", Description: "the FIFO drops updates while ten objects are queued", CaughtBy: "I7",
			Dir: "fifo", Plans: workloadOnly("a handler stalls"),
			Old: `	transformed, err := f.transform(o)
	f.mu.Lock()
`,
			New: `	if mutated("jam-drops") && f.Len() >= 10 {
		return nil
	}
	transformed, err := f.transform(o)
	f.mu.Lock()
`,
		},
	}, slices.Concat(concurrencyMutations(), fileMutations(), rerunMutations(), trustMutations(), cleanupMutations(),
		prestartMutations(), controlMutations(), quotaMutations(), timeoutMutations(), edgeMutations())...)
}

// distinctPlans returns the simulation plans that the given mutations are tested with, without duplicates.
func distinctPlans(mutations []Mutation) []simulation.Plan {
	var all []simulation.Plan
	added := map[string]bool{}
	for _, m := range mutations {
		for _, p := range m.Plans {
			if !added[p.String()] {
				added[p.String()] = true
				all = append(all, p)
			}
		}
	}
	return all
}
