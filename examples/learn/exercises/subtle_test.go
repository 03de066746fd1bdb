package main

// dataRace is the problem of a variant that only the race detector always finds. Such a variant needs the flag -thorough.
const dataRace = "your program has a data race"

// provokedBy names the check that provokes a variant's race between goroutines. Only that check runs, because an earlier one can meet the race
// by chance, and then fails with another message.
var provokedBy = map[string]string{
	"3 signals before it queues":                  "loses_no_delta",
	"3 empties the queue in two steps":            "loses_no_delta",
	"3 forgets an object on its way to the cache": "leaving_the_queue",
	"4 waits in an if":                            "random_run",
	"4 marks the key in a second step":            "random_run",
	"4 wakes a worker only for the first key":     "random_run",
	"4 shuts down without the lock":               "random_run",
	"5 calls Done before it records the outcome":  "random_run",
	"5 waits for reconciles instead of workers":   "any_moment",
}

// subtleVariants are mistakes that work in most runs, and that need a particular timing, fault or input to show.
var subtleVariants = []variant{
	{1, "keeps the version at a deletion", "version = object.GetResourceVersion()", "if event.Type != watch.Deleted { version = object.GetResourceVersion() }",
		"including a deletion"},
	{1, "loses the version in an empty watch", "version := from", `version := ""`, "did not resume from version"},
	{1, "leaks a failed watch", "defer w.Stop()", "", "Call Stop on a watch that you abandon"},
	{1, "stores on a goroutine", "r.Store.Add(Delta{", "go r.Store.Add(Delta{", "while an earlier call was running"},
	{1, "waits only after a failed list", "for err == nil {\n\t\t\tversion, err = r.watch(ctx, version)\n\t\t}",
		"if err == nil { for err == nil { version, err = r.watch(ctx, version) }; continue }", "Wait about a second after every error"},
	{1, "sleeps without ctx", "case <-ctx.Done():", "", "delays a shutdown"},
	{1, "returns after a timeout", "\t\tpause(ctx)\n\t}", "if errors.Is(err, context.DeadlineExceeded) { return }; pause(ctx) }", "only ctx.Err() shows"},
	{1, "keeps the greater version", "version = object.GetResourceVersion()", "version = max(version, object.GetResourceVersion())", "Do not compare versions"},
	{1, "skips an empty list", "if err == nil {\n\t\t\tr.Store", "if len(objects) > 0 {\n\t\t\tr.Store", "even an empty one"},

	{2, "skips an equal generation", "deltas = append(deltas, Delta{Object: object})",
		"if last := known[Key(object)]; last == nil || last.GetUID() != object.GetUID() || last.GetGeneration() != object.GetGeneration() " +
			"{ deltas = append(deltas, Delta{Object: object}) }", "The generation ignores the status"},
	{2, "orders versions as strings", "deltas = append(deltas, Delta{Object: object})",
		"if last := known[Key(object)]; last == nil || last.GetResourceVersion() < object.GetResourceVersion() " +
			"{ deltas = append(deltas, Delta{Object: object}) }", "not ordered as strings"},
	{2, "puts the new object in a tombstone", "deltas = append(deltas, Delta{Object: last,",
		"if now != nil { last = now }; deltas = append(deltas, Delta{Object: last,",
		"and not the listed one"},
	{2, "finds one deletion", "Tombstone: true})", "Tombstone: true}); break", "Diff returned no tombstone"},
	{2, "applies in two steps", "old := c.objects[key]", "old := c.objects[key]; c.mu.Unlock(); c.mu.Lock()", "under one lock"},
	{2, "reads without the lock", "c.mu.RLock()\n\tdefer c.mu.RUnlock()\n\treturn c.objects[key]", "return c.objects[key]", dataRace},
	{2, "clones without the lock", "c.mu.RLock()\n\tdefer c.mu.RUnlock()\n\treturn maps", "return maps", dataRace},

	{3, "transforms tombstones", "!d.Tombstone", "true", "you called transform on the cached copy"},
	{3, "does not transform deletions", "!d.Tombstone", "!d.Deleted", "DELETED events without the transform"},
	{3, "signals before it queues", "f.mu.Lock()\n\tdefer f.mu.Unlock()\n\tf.pending = append(f.pending, d)",
		"defer func() { f.mu.Lock(); defer f.mu.Unlock(); f.pending = append(f.pending, d) }()", "finds the queue empty"},
	{3, "empties the queue in two steps", "deltas := f.pending", "deltas := f.pending; f.mu.Unlock(); f.mu.Lock()", "was lost"},
	{3, "forgets an object on its way to the cache", "old := i.Cache.Apply(d)",
		"known := i.fifo.known; leaving := known.Get(Key(d.Object)) == d.Object; if leaving { known.Apply(Delta{Object: d.Object, Deleted: true}) }; " +
			"old := i.Cache.Apply(d); if leaving { known.Apply(d) }", "has left the queue but is not yet in the cache"},
	{3, "merges a deletion away", "f.pending = append(f.pending, d)",
		"f.pending = append(slices.DeleteFunc(f.pending, func(o Delta) bool { " +
			"return o.Object != nil && d.Object != nil && Key(o.Object) == Key(d.Object) }), d)",
		"Do not merge a deletion away"},
	{3, "is synced when the queue is empty", "close(i.synced)",
		"i.fifo.mu.Lock(); busy := len(i.fifo.pending) > 0; i.fifo.mu.Unlock(); if busy { i.fifo.push(d) } else { close(i.synced) }", "may never be empty"},
	{3, "is synced at shutdown", "case <-ctx.Done():", "case <-ctx.Done(): select { case <-i.synced: default: close(i.synced) }", "Nothing else may close"},
	{3, "reports an unknown deletion", "old != nil {", "true {", "two nil objects"},
	{3, "queues without the lock", "f.mu.Lock()\n\tdefer f.mu.Unlock()\n\tf.pending = append", "f.pending = append", dataRace},

	{4, "waits in an if", "for len(q.order) == 0 && !q.shutDown {", "if len(q.order) == 0 && !q.shutDown {", "in a for loop, not in an if"},
	{4, "wakes a worker only for the first key", "q.order = append(q.order, key)\n\t\tq.cond.Signal()\n\t}\n\tq.dirty",
		"if q.order = append(q.order, key); len(q.order) == 1 { q.cond.Signal() } }; q.dirty", "Get is still waiting"},
	{4, "marks the key in a second step", "q.processing[key] = true", "q.cond.L.Unlock(); q.cond.L.Lock(); q.processing[key] = true", "two workers hold"},
	{4, "requeues at the front", "if q.dirty[key] {\n\t\tq.order = append(q.order, key)", "if q.dirty[key] { q.order = append([]string{key}, q.order...)",
		"starves the others"},
	{4, "cleans a requeued key", "if q.dirty[key] {", "if q.dirty[key] { delete(q.dirty, key)", "is still dirty"},
	{4, "keeps finished keys", "delete(q.processing, key)", "q.processing[key] = false", "keeps finished keys in memory"},
	{4, "shuts down without the lock", "q.cond.L.Lock()\n\tdefer q.cond.L.Unlock()\n\tq.shutDown", "q.shutDown", "Get is still waiting"},

	{5, "calls Done first", "retries.record(key, reconcile(ctx, key))\n\t\t\t\tqueue.Done(key)", "queue.Done(key); retries.record(key, reconcile(ctx, key))",
		"Call Done only after"},
	{5, "calls Done before it records the outcome", "retries.record(key, reconcile(ctx, key))\n\t\t\t\tqueue.Done(key)",
		"err := reconcile(ctx, key); queue.Done(key); retries.record(key, err)", "Record the outcome before you call Done"},
	{5, "waits for reconciles instead of workers", "running.Go(func() {",
		"reconcile := func(ctx context.Context, key string) error { running.Add(1); defer running.Done(); return reconcile(ctx, key) }; " +
			"go func(f func()) { f() }(func() {", "Wait for the workers themselves"},
	{5, "keeps a retry after a success", "timer != nil {", "timer != nil && err != nil {", "A success must stop the pending retry"},
	{5, "limits the delay before it doubles", "min(max(2*b.delays[key], 5*time.Millisecond), time.Minute)",
		"max(2*min(b.delays[key], time.Minute), 5*time.Millisecond)", "and then limit it"},
	{5, "keeps the earlier of two retries", "if timer := b.timers[key]; timer != nil {",
		"if err != nil { b.delays[key] = min(max(2*b.delays[key], 5*time.Millisecond), time.Minute); if b.timers[key] == nil { var t *time.Timer; " +
			"t = time.AfterFunc(b.delays[key], func() { b.mu.Lock(); if b.timers[key] == t { delete(b.timers, key) }; b.mu.Unlock(); b.queue.Add(key) }); " +
			"b.timers[key] = t }; return }; if timer := b.timers[key]; timer != nil {", ""},
	{5, "does not retry a timeout", "if err == nil {", "if err == nil || errors.Is(err, context.DeadlineExceeded) {", "never retried"},
	{5, "does not retry a conflict", "if err == nil {", "if err == nil || apierrors.IsConflict(err) {", "every kind of error"},
	{5, "gives up", "if err == nil {", "if err == nil || b.delays[key] == time.Minute {", "your workers gave up"},
	{5, "resets every key", "delete(b.delays, key)", "clear(b.delays)", "Only a success of web"},
	{5, "keeps fired timers", "delete(b.timers, key)", "", "Delete its delay and its timer"},
	{5, "reconciles without ctx", "reconcile(ctx, key))", "reconcile(context.Background(), key))", "the running reconcile ignores that"},
	{5, "has no lock", "b.mu.Lock()\n\tdefer b.mu.Unlock()", "", dataRace},

	{6, "swallows AlreadyExists", "_, err := api.Create(ctx, badge, metav1.CreateOptions{})",
		"_, err := api.Create(ctx, badge, metav1.CreateOptions{}); if apierrors.IsAlreadyExists(err) { err = nil }", "AlreadyExists does not mean"},
	{6, "updates after AlreadyExists", "_, err := api.Create(ctx, badge, metav1.CreateOptions{})",
		"_, err := api.Create(ctx, badge, metav1.CreateOptions{}); if apierrors.IsAlreadyExists(err) " +
			"{ _, err = api.Update(ctx, badge, metav1.UpdateOptions{}) }",
		"you overwrote it"},
	{6, "shares the cached map", "badge = badge.DeepCopy()\n\tbadge.Data = map[string]string{TextKey: text}",
		"badge = new(*badge); if badge.Data == nil { badge.Data = map[string]string{} }; badge.Data[TextKey] = text", "A plain copy shares"},
	{6, "updates with a UID but no version", "badge = badge.DeepCopy()", `badge = badge.DeepCopy(); badge.ResourceVersion = ""`,
		"Send the cached resourceVersion"},
	{6, "creates without ctx", "api.Create(ctx,", "api.Create(context.Background(),", "Pass ctx to every call"},
	{6, "updates with a context of its own", "_, err := api.Update(ctx,",
		"own, cancel := context.WithTimeout(context.Background(), time.Second); defer cancel(); _, err := api.Update(own,", "ignores the reconcile's context"},
	{6, "reconciles without ctx", "2, c.Reconcile)", "2, func(_ context.Context, key string) error { return c.Reconcile(context.Background(), key) })",
		"the running reconcile ignores that"},
	{6, "drops labels", "badge = badge.DeepCopy()", "badge = badge.DeepCopy(); badge.Labels = nil", "removed a user's label"},
	{6, "drops annotations", "badge = badge.DeepCopy()", "badge = badge.DeepCopy(); badge.Annotations = nil", "removed a user's label"},
	{6, "drops finalizers", "badge = badge.DeepCopy()", "badge = badge.DeepCopy(); badge.Finalizers = nil", "removed a user's label"},
	{6, "compares the owner's name", "!metav1.IsControlledBy(badge, pod)",
		"metav1.GetControllerOf(badge) == nil || metav1.GetControllerOf(badge).Name != pod.Name",
		"Compare the owner's UID"},
	{6, "enqueues one owner", `c.Queue.Add(child.GetNamespace() + "/" + owner.Name)`, `c.Queue.Add(child.GetNamespace() + "/" + owner.Name); return`,
		"both old and current"},
	{6, "waits only for ConfigMaps", "[]*Informer{c.Pods, c.ConfigMaps}", "[]*Informer{c.ConfigMaps}", "before the pod cache had synced"},

	{7, "adds to the cached pod", "var err error", "var err error; pod.Finalizers = append(pod.Finalizers, Finalizer)", "you modified the cached copy"},
	{7, "registers without ctx", "Register(ctx, Key(pod))", "Register(context.Background(), Key(pod))", "Pass ctx to every call"},
	{7, "appends to the cached slice", "append(slices.Clone(pod.Finalizers),", "append(pod.Finalizers,", "spare capacity"},
	{7, "deletes from the cached slice", "slices.DeleteFunc(slices.Clone(pod.Finalizers)", "slices.DeleteFunc((pod.Finalizers)",
		"you modified the cached copy"},
	{7, "swallows a conflict", "_, err := c.setFinalizers(ctx, pod, others)",
		"_, err := c.setFinalizers(ctx, pod, others); if apierrors.IsConflict(err) { err = nil }",
		"failed with a conflict"},
	{7, "removes without a version", "_, err := c.setFinalizers(ctx, pod, others)",
		`pod = pod.DeepCopy(); pod.ResourceVersion, pod.Finalizers = "", others; ` +
			"_, err := c.Client.Pods(pod.Namespace).Update(ctx, pod, metav1.UpdateOptions{})",
		"when you remove your finalizer too"},
	{7, "removes with a strategic merge patch", "_, err := c.setFinalizers(ctx, pod, others)",
		"_ = others; _, err := c.Client.Pods(pod.Namespace).Patch(ctx, pod.Name, types.StrategicMergePatchType, " +
			"[]byte(`{\"metadata\":{\"$deleteFromPrimitiveList/finalizers\":[\"`+Finalizer+`\"]}}`), metav1.PatchOptions{}); " +
			"if apierrors.IsNotFound(err) { err = nil }", ""},
	{7, "takes any finalizer for its own", "if !slices.Contains(pod.Finalizers, Finalizer) {\n\t\tvar", "if len(pod.Finalizers) == 0 {\n\t\tvar",
		"registered while it had no finalizer"},

	{8, "updates in two steps", "if current != nil {", "x.mu.Unlock(); x.mu.Lock(); if current != nil {", "all of an update or none"},
	{8, "scans the index", "return slices.Collect(maps.Keys(x.keys[value]))",
		"var found []string; for v, keys := range x.keys { if v == value { found = slices.Collect(maps.Keys(keys)) } }; return found", "looks at every object"},
	{8, "keeps empty sets", "delete(x.keys, value)", "", "Delete the empty set"},
	{8, "trusts the generation", "if old != nil {", "if old != nil && current != nil && old.GetGeneration() > 0 && " +
		"old.GetGeneration() == current.GetGeneration() { return }; if old != nil {", "a template that it no longer uses"},
	{8, "fills in the cached template", `return strings.ReplaceAll(template.Data[TextKey], "{image}", image), nil`,
		`template.Data[TextKey] = strings.ReplaceAll(template.Data[TextKey], "{image}", image); return template.Data[TextKey], nil`,
		"you modified the cached copy"},
	{8, "rejects an empty template", "if !exists {", `if !exists || template.Data[TextKey] == "" {`, "gives an empty badge"},
	{8, "reads without the lock", "x.mu.Lock()\n\tdefer x.mu.Unlock()\n\treturn", "return", dataRace},

	{9, "deletes from the cached conditions", "slices.Clone(pod.Status.Conditions)", "pod.Status.Conditions", "you modified the cached copy"},
	{9, "ignores the message", "want == have", "want.Status == have.Status && want.ObservedGeneration == have.ObservedGeneration", "Compare the message too"},
	{9, "sets the time at each failure", "want.Status != have.Status", "want.Status != have.Status || failure != nil", "the status stayed False"},
	{9, "swallows a conflict", "\"status\")\n\treturn err", `"status"); if apierrors.IsConflict(err) { err = nil }; return err`,
		"return the error if that write fails"},
	{9, "reads the first condition", "return condition\n\t\t}", "return condition }; break", "the condition was already correct"},
	{9, "counts finalizers", "!slices.Equal(old.Finalizers, current.Finalizers)", "len(old.Finalizers) != len(current.Finalizers)",
		"the replacement of your finalizer"},
	{9, "compares only its status", "before.String() != after.String()", "before.Status != after.Status", "your own condition's message"},
	{9, "trusts the generation", "!old.DeletionTimestamp.Equal(current.DeletionTimestamp)", "false", "dropped a new deletionTimestamp"},

	{10, "replays the Informer's cache", "for _, object := range s.Cache.Snapshot() {\n\t\tl.push(notification{current",
		"for _, object := range s.informer.Cache.Snapshot() {\n\t\tl.push(notification{current", "Hold one lock"},
	{10, "joins in two steps", "s.listeners[l] = true", "s.mu.Unlock(); s.mu.Lock(); s.listeners[l] = true", "Hold one lock"},
	{10, "applies and buffers in two steps", "for l := range s.listeners {\n\t\tl.push(notification{old",
		"s.mu.Unlock(); s.mu.Lock(); for l := range s.listeners {\n\t\tl.push(notification{old", "Hold one lock"},
	{10, "resyncs from an old snapshot", "l.push(notification{old: object, current: object})",
		"s.mu.Unlock(); s.mu.Lock(); l.push(notification{old: object, current: object})", "A resync must stay in order"},
	{10, "leaks a removed handler's goroutine", "close(l.removed)", "", "End its goroutine"},

	{11, "has a bucket without a lock", "b.mu.Lock()\n\tdefer b.mu.Unlock()", "", dataRace},
	{11, "scrapes without the lock", "r.mu.Lock()\n\tdefer r.mu.Unlock()\n\treturn", "return", dataRace},
}
