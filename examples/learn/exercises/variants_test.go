package main

import (
	"fmt"
	"go/ast"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"millrace/test/util/require"
)

// A variant is a chapter's solution with some text replaced, within one function.
type variant struct {
	chapter  int
	name     string
	old, new string
	problem  string // a substring of the expected failure message; empty if the variant must pass
}

var variants = []variant{
	{1, "adds the listed objects one by one", "r.Store.Replace(objects)", "for _, o := range objects { r.Store.Add(Delta{Object: o}) }",
		"pass the whole list to Store.Replace"},
	{1, "watches without a version", "r.Source.Watch(ctx, from)", `r.Source.Watch(ctx, "")`, "your watch starts elsewhere"},
	{1, "resumes from the list's version", "return version, ctx.Err()", "return from, ctx.Err()", "Resume from the version of the last event"},
	{1, "lists after every watch", "for err == nil {", "if err == nil {", "listed every pod again"},
	{1, "stores bookmarks", "event.Type != watch.Bookmark", "true", "passed a bookmark to the store"},
	{1, "ignores bookmarks", "version = object.GetResourceVersion()", "if event.Type != watch.Bookmark { version = object.GetResourceVersion() }",
		"including a deletion and a bookmark"},
	{1, "ignores 410", `return "", apierrors.FromObject(event.Object)`, "continue", "did not list again"},
	{1, "retries a watch that returns 410", "if err != nil {\n\t\treturn \"\", err", "if err != nil { pause(ctx); return from, ctx.Err()",
		"List after every error"},
	{1, "replaces after a failed list", "if err == nil {\n\t\t\tr.Store", "{\n\t\t\tr.Store", "would empty the cache"},
	{1, "does not wait after an error", "\t\tpause(ctx)\n\t}", "}", "Wait after an error"},
	{1, "does not wait after an empty watch", "version == from", "false", "every watch without an event"},
	{1, "ignores ctx", "for ctx.Err() == nil {", "for { ctx := context.WithoutCancel(ctx)", "did not return after ctx was cancelled"},
	{1, "asserts the type of an error event", "object, ok := event.Object.(Object)", "object, ok := event.Object.(Object), true",
		"crashed with panic: interface conversion: *v1.Status"},
	{1, "resumes after errors other than 410", "version, err = r.watch(ctx, version)",
		"next, failure := r.watch(ctx, version); if failure == nil { version = next } else if apierrors.IsResourceExpired(failure) || ctx.Err() != nil " +
			"{ err = failure } else { pause(ctx) }", "List after every error"},

	{2, "uses the name as the key", "key := Key(d.Object)", `key := "learn/" + d.Object.GetName()`, "two namespaces have a pod named web"},
	{2, "returns its own map", "maps.Clone(c.objects)", "c.objects", "Return a copy of the map"},
	{2, "stores deletions", "if d.Deleted {", "if false {", "web was deleted, and your cache still has it"},
	{2, "has no tombstones", "now == nil || now.GetUID()", "now != nil && now.GetUID()", "job was deleted during the disconnect, and your cache still has it"},
	{2, "does not mark tombstones", ", Tombstone: true", "", "must be marked as a tombstone"},
	{2, "does not mark tombstones as deleted", "Deleted: true, ", "", "also needs Deleted: true"},
	{2, "adds only new objects", "deltas = append(deltas, Delta{Object: object})",
		"if known[Key(object)] == nil { deltas = append(deltas, Delta{Object: object}) }", "web was updated during the disconnect"},
	{2, "ignores UIDs", " || now.GetUID() != last.GetUID()", "", "Compare the UIDs"},
	{2, "returns tombstones last", "append(deltas, Delta{Object: object})", "append([]Delta{{Object: object}}, deltas...)", "so it must come first"},
	{2, "skips unchanged objects", "deltas = append(deltas, Delta{Object: object})",
		"if last := known[Key(object)]; last == nil || last.GetResourceVersion() != object.GetResourceVersion() " +
			"{ deltas = append(deltas, Delta{Object: object}) }", ""},

	{3, "calls the handler before the cache", "old := i.Cache.Apply(d)", "old := i.Cache.Get(Key(d.Object)); defer i.Cache.Apply(d)", "Update the cache first"},
	{3, "transforms only the first list", "!d.Tombstone", "!f.listed", "reached the cache without the transform"},
	{3, "starts a goroutine per event", "i.process(d)", "go i.process(d)", "while an earlier call was running"},
	{3, "has a bounded queue", "f.push(d)", "for len(f.pending) > 1000 { time.Sleep(time.Second) }; f.push(d)",
		"stopped reading while the handler was blocked"},
	{3, "holds the lock during the handler", "i.process(d)", "i.fifo.mu.Lock(); i.process(d); i.fifo.mu.Unlock()",
		"is waiting for a mutex at ch3_informer.go"},
	{3, "forgets queued objects", "f.known.Apply(d)", "if !f.listed || d.Deleted { f.known.Apply(d) }", "Its creation was still queued"},
	{3, "is synced before the list is processed", "for _, d := range Diff(", "if !f.listed { f.listed = true; f.push(Delta{}) }; for _, d := range Diff(",
		"synced while the first list is still queued"},
	{3, "is not synced by an empty list", "if !f.listed {", "if !f.listed && len(listed) > 0 {", "the first list was empty"},
	{3, "closes the channel after every list", "f.listed = true", "", "crashed with panic: close of closed channel"},

	{4, "is a stack", "key := q.order[0]\n\tq.order = q.order[1:]", "key := q.order[len(q.order)-1]; q.order = q.order[:len(q.order)-1]", "waited longest"},
	{4, "keeps duplicates", "!q.dirty[key] && !q.processing[key]", "!q.processing[key]", "One reconcile covers all earlier changes"},
	{4, "has no processing set", "!q.dirty[key] && !q.processing[key]", "!q.dirty[key]", "two workers reconciled web at once"},
	{4, "drops an add during a reconcile", "q.dirty[key] = true", "q.dirty[key] = !q.processing[key]", "That change is lost"},
	{4, "does not release the key", "delete(q.processing, key)", "", "Done must release the key"},
	{4, "wakes one worker at shutdown", "q.cond.Broadcast()", "q.cond.Signal()", "Wake all of them"},
	{4, "polls", "q.cond.Wait()", "q.cond.L.Unlock(); time.Sleep(50 * time.Millisecond); q.cond.L.Lock()", ""},
	{4, "drains at shutdown", "if q.shutDown {", "if len(q.order) == 0 {", ""},

	{5, "does not retry", "if err == nil {", "if true {", "never retried"},
	{5, "retries at once", "time.AfterFunc(delay,", "time.AfterFunc(0,", "web was retried at once"},
	{5, "has a constant delay", "2*b.delays[key]", "0", "Double it after each failure"},
	{5, "has no limit", ", time.Minute)", ", 1000*time.Hour)", "Limit the delay to one minute"},
	{5, "overflows", "delay := min(max(2*b.delays[key], 5*time.Millisecond), time.Minute)\n\tb.delays[key] = delay",
		"delay := min(5*time.Millisecond<<b.delays[key], time.Minute); b.delays[key]++", "overflowed"},
	{5, "never forgets", "delete(b.delays, key)", "", "Forget the key after a success"},
	{5, "sleeps in the worker", "b.timers[key] = time.AfterFunc(delay, func() { b.queue.Add(key) })", "time.Sleep(delay); b.queue.Add(key)", "Use a timer"},
	{5, "shares one delay", "2*b.delays[key]", `2*max(b.delays[key], b.delays["web"])`, "Keep a delay for each key"},
	{5, "keeps old timers", "timer.Stop()", "", "Stop the key's earlier timer"},
	{5, "omits Done", "queue.Done(key)", "", "Call Done after each reconcile"},
	{5, "does not wait for the workers", "running.Wait()", "", "returned while a reconcile was running"},
	{5, "adds jitter", "time.AfterFunc(delay,", "time.AfterFunc(delay+delay/time.Duration(1+time.Now().UnixMicro()%7),", ""},

	{6, "generates names", `name := "badge-" + string(pod.UID)`, `name := fmt.Sprint("badge-", time.Now().Unix(), "-", pod.ResourceVersion)
		for _, child := range c.ConfigMaps.Cache.Snapshot() { if metav1.IsControlledBy(child, pod) { name = child.GetName() } }`,
		"Derive the name from the pod"},
	{6, "has no controller reference", ", Controller: new(true)", "", "Controller set to true"},
	{6, "modifies the cache", "badge = badge.DeepCopy()", "", "you modified the cached copy of learn/badge-"},
	{6, "drops an update's error", "_, err := api.Update(ctx, badge, metav1.UpdateOptions{})\n\treturn err",
		"api.Update(ctx, badge, metav1.UpdateOptions{}); return nil", "return the error if that fails"},
	{6, "assumes that Data exists", "badge.Data = map[string]string{TextKey: text}", "badge.Data[TextKey] = text", "assignment to entry in nil map"},
	{6, "updates without a version", "badge = badge.DeepCopy()", `badge = badge.DeepCopy(); badge.ResourceVersion, badge.UID = "", ""`,
		"Send the cached resourceVersion"},
	{6, "always writes", "badge.Data[TextKey] == text", "false", "the badge was already correct"},
	{6, "enqueues the owner's name", `child.GetNamespace() + "/" + owner.Name`, "owner.Name", "including its namespace"},
	{6, "ignores deleted badges", "[]Object{old, current}", "[]Object{current}", "finds the owner in old"},
	{6, "ignores the owner's kind", ` && owner.APIVersion == "v1" && owner.Kind == "Pod"`, "", "Check the owner's kind"},
	{6, "waits only for pods", "[]*Informer{c.Pods, c.ConfigMaps}", "[]*Informer{c.Pods}", "before the ConfigMap cache had synced"},
	{6, "cannot stop while it waits", "case <-ctx.Done():\n\t\t\treturn", "", "must also end on ctx.Done()"},
	{6, "overwrites another ConfigMap", "!metav1.IsControlledBy(badge, pod)", "false", "you overwrote it"},
	{6, "names the badge after the pod", `"badge-" + string(pod.UID)`, `pod.Name + "-badge"`, ""},

	{7, "registers first", "var err error", "err := c.Directory.Register(ctx, Key(pod))", "registered while it had no finalizer"},
	{7, "registers only with the finalizer", "return nil, err\n\t\t}\n\t}\n\treturn pod, c.Directory.Register(ctx, Key(pod))",
		"return nil, err }; return pod, c.Directory.Register(ctx, Key(pod)) }; return pod, nil", "does not prove that Register succeeded"},
	{7, "ignores a failed cleanup", "c.Directory.Unregister(ctx, Key(pod)); err != nil", "c.Directory.Unregister(ctx, Key(pod)); err != nil && false",
		"only after Unregister succeeds"},
	{7, "keeps its finalizer", "return name == Finalizer", "return false", "Remove your finalizer"},
	{7, "removes all finalizers", "return name == Finalizer", "return true", "Remove only your own"},
	{7, "patches without a version", `"resourceVersion": pod.ResourceVersion, `, "", "Send the pod's resourceVersion"},
	{7, "cleans up only on deletion", "!slices.Contains(pod.Finalizers, Finalizer) {\n\t\treturn nil", "pod.DeletionTimestamp == nil {\n\t\treturn nil",
		"even without a deletionTimestamp"},
	{7, "updates the pod", "patch, err := json.Marshal(",
		"pod = pod.DeepCopy(); pod.Finalizers = finalizers; return c.Client.Pods(pod.Namespace).Update(ctx, pod, metav1.UpdateOptions{}); " +
			"patch, err := json.Marshal(", ""},

	{8, "keeps old entries", "if old != nil {", "if old != nil && current == nil {", "remove its old entries"},
	{8, "keeps one key per value", "x.keys[value] == nil", "true", "Many objects can have the same value"},
	{8, "keeps deleted objects", "if old != nil {", "if old != nil && current != nil {", "Remove the entries of a deleted object"},
	{8, "does not watch templates", "c.Queue.Add(key)", "_ = key", "no owner reference to follow"},
	{8, "enqueues every pod", "for _, key := range c.PodsByTemplate.Keys(Key(template)) {", "for key := range c.Pods.Cache.Snapshot() {",
		"Enqueue only the keys that the index returns"},
	{8, "ignores new templates", "template := current", "template := current; if old == nil { return }", "for a creation too"},
	{8, "ignores deleted templates", "template = old", "return", "Use old if current is nil"},
	{8, "retries a missing template", `"%w: %s"`, `"%v: %s"`, "Wrap ErrNoTemplate"},

	{9, "writes without the subresource", `, "status")`, ")", "through the status subresource"},
	{9, "appends conditions", "return other.Type == BadgeReady", "return false", "Replace the existing one"},
	{9, "omits the generation", ", ObservedGeneration: pod.Generation", "", "observedGeneration is 0"},
	{9, "always sets the time", "want.Status != have.Status", "true", "although the status stayed True"},
	{9, "always writes", "want == have", "false", "the condition was already correct"},
	{9, "patches without a version", `"resourceVersion": pod.ResourceVersion`, "", "Keep the other conditions"},
	{9, "keeps the old message", "want.LastTransitionTime = have.LastTransitionTime",
		"want.LastTransitionTime = have.LastTransitionTime; if failure == nil { want.Message = have.Message }", "still has the failure's message"},
	{9, "passes every update", "return old.Generation", "return true || old.Generation", "needsReconcile passed the update"},
	{9, "ignores annotations", "!maps.Equal(old.Annotations, current.Annotations)", "false", "dropped a change of the annotation"},
	{9, "ignores finalizers", "!slices.Equal(old.Finalizers, current.Finalizers)", "false", "dropped the removal of your finalizer"},
	{9, "ignores its own condition", "before.String() != after.String()", "before == after && false", "dropped a change of your own condition"},

	{10, "calls the handlers directly", "l.push(notification{old: old, current: current})", "l.handler(old, current)", "It waits for the slow handler"},
	{10, "starts a goroutine per call", "l.handler(n.old, n.current)", "go l.handler(n.old, n.current)", "overlap"},
	{10, "holds the lock during a call", "l.handler(n.old, n.current)", "s.mu.Lock(); l.handler(n.old, n.current); s.mu.Unlock()",
		"hold no lock while you call"},
	{10, "drops changes when the buffer is full", "l.pending = append(l.pending, n)", "if len(l.pending) < 1024 { l.pending = append(l.pending, n) }",
		"the buffer must have no limit"},
	{10, "keeps deleted objects", "s.Cache.Apply(Delta{Object: old, Deleted: true})", "", "Apply each change to Cache"},
	{10, "gives a late handler nothing", "l.push(notification{current: object})", "_ = object", "must first get each cached object"},
	{10, "replays in AddHandler", "l.push(notification{current: object})", "handler(nil, object)", "AddHandler waits for a handler"},
	{10, "replays to every handler", "l.push(notification{current: object})",
		"l.push(notification{current: object}); for other := range s.listeners { other.push(notification{current: object}) }", "twice"},
	{10, "returns the informer's Synced", "return l.synced,", "return s.informer.Synced(),", "Each handler needs its own channel"},
	{10, "is synced before the list", "if s.listed {", "if true {", "close of closed channel"},
	{10, "never syncs a late handler", "s.listed = true", "", "A late handler needs the marker too"},
	{10, "resyncs every handler", "l.push(notification{old: object, current: object})",
		"for l := range s.listeners { l.push(notification{old: object, current: object}) }", "although it asked for none"},
	{10, "resyncs once", "time.Tick(resync)", "time.After(resync); if resync == 0 { ticks = nil }", "Give each handler its own ticker"},
	{10, "resyncs as creations", "notification{old: object, current: object}", "notification{current: object}", "as both old and current"},
	{10, "delivers after a removal", "delete(s.listeners, l)\n\t\tl.pending = nil", "", "was called after its removal"},
	{10, "cannot remove twice", "if s.listeners[l] {", "if true {", "can be closed only once"},
	{10, "keeps its handlers after Run", "for l := range s.listeners {\n\t\ts.removeLocked(l)\n\t}", "", "Remove every handler when ctx is done"},

	{11, "starts with an empty bucket", "tokens: float64(burst), ", "", "A new bucket is full"},
	{11, "reserves no future token", "b.tokens--", "b.tokens = max(b.tokens, 0) - 1", "Let the balance go below zero"},
	{11, "saves tokens without a limit", ", b.burst)", ", 1e9)", "holds exactly burst tokens"},
	{11, "counts whole seconds", "now.Sub(b.updated).Seconds()", "float64(now.Sub(b.updated)/time.Second)", "Keep fractions"},
	{11, "counts an interval twice", "b.updated = now", "", "Count each interval only once"},
	{11, "sleeps in Reserve", "b.tokens--", "if b.tokens--; b.tokens < 0 { time.Sleep(time.Millisecond) }", "Return the delay instead"},
	{11, "uses only the bucket", "max(r.backoffs[key], r.bucket.Reserve())", "max(1, r.bucket.Reserve())", "does not replace chapter 5's backoff"},
	{11, "uses only the backoff", "max(r.backoffs[key], r.bucket.Reserve())", "r.backoffs[key]", "Take a token for each retry"},
	{11, "adds the two delays", "max(r.backoffs[key], r.bucket.Reserve())", "r.backoffs[key] + r.bucket.Reserve()", "not their sum"},
	{11, "lets RunWorkers retry", "return nil // a retry", "return err // a retry", "Do not return the error to RunWorkers"},
	{11, "limits events", "r.queue.Add(key)", "time.AfterFunc(r.bucket.Reserve(), func() { r.queue.Add(key) })", "Only retries take tokens"},
	{11, "takes a token for RequeueAfter", "delete(r.backoffs, key)", "delete(r.backoffs, key); if delay > 0 { delay = max(delay, r.bucket.Reserve()) }",
		"RequeueAfter is a success"},
	{11, "prefers the duration to the error", "if err != nil {", "if err != nil && delay == 0 {", "ignore the duration"},
	{11, "keeps the backoff after RequeueAfter", "delete(r.backoffs, key)", "if delay == 0 { delete(r.backoffs, key) }", "resets the backoff too"},
	{11, "requeues after zero", "if delay > 0 {", "if delay >= 0 {", "only after an error or a positive duration"},
	{11, "keeps old timers", "timer.Stop()", "", "another series of requeues"},
	{11, "counts delayed keys", "len(r.dirty)", "len(r.dirty) + len(r.timers)", "waits for its timer is not in the queue"},
	{11, "counts running keys", "r.start(key)", "defer r.start(key)", "being reconciled is not waiting"},
	{11, "does not count requeued keys", "func() { r.Add(key) }", "func() { r.queue.Add(key) }", "must call the runner's Add"},
	{11, "counts only successes", "r.failures++", "r.failures++; r.reconciles--", "including one that fails"},
	{11, "resets the counters", "return MetricsScrape{QueueDepth", "defer func() { r.reconciles = 0 }(); return MetricsScrape{QueueDepth",
		"Never reset a counter"},
	{11, "reconciles without ctx", "reconcile(ctx, key)\n", "reconcile(context.WithoutCancel(ctx), key)\n", "the running reconcile ignores that"},
	{11, "fails to cause a backlog", "select {", "if ctx != nil { return 0, ErrNoTemplate }; select {", "errors do not cause a backlog"},
	{11, "sleeps without ctx", "case <-ctx.Done():", "", "your reconcile ignores its context"},
	{11, "fails to cause a hot loop", "writeStatus(time.Now().String())", "if writeStatus != nil { return 0, ErrNoTemplate }",
		"the backoff slows a failing key"},
	{11, "writes the same status", "time.Now().String()", `"ready"`, "write one that differs"},
	{11, "diagnoses from totals", "after.Reconciles < before.Reconciles", "true", "Use its increase"},
	{11, "ignores a restart", "after.Reconciles < before.Reconciles", "false", "the process restarted"},
	{11, "takes any deep queue for a backlog", "after.QueueDepth > reconciles", "after.QueueDepth > min(reconciles, 100)", "A deep queue is no backlog"},
	{11, "ignores the cache size", "10*after.CacheObjects", "100", "Many reconciles are normal for many objects"},
	{11, "divides by the cache size", "reconciles > 10*after.CacheObjects", "reconciles/after.CacheObjects > 10", "A count can be zero"},
}

// id selects the variant at run time, through the environment variable VARIANT.
func (v variant) id() string { return fmt.Sprint(v.chapter, " ", v.name) }

func TestChecksNameEachMistakeAndAcceptOtherSolutions(t *testing.T) {
	m, selected := newModule(t, len(chapters())), slices.Concat(variants, subtleVariants)
	spins := variant{chapter: 4, name: "spins", old: "q.cond.Wait()", new: "q.cond.L.Unlock(); q.cond.L.Lock()"}
	writeVariants(t, m, append(slices.Clone(selected), spins))
	binary, raceBinary := build(t, m), buildWithRace(t, m)

	for _, v := range selected {
		t.Run(v.id(), func(t *testing.T) {
			t.Setenv("VARIANT", v.id())
			switch v.problem {
			case "":
				affected := chapters()[v.chapter-1:]
				if !*thorough {
					affected = affected[:1]
				}
				if problem := firstProblem(t, binary, raceBinary, affected...); problem != "" {
					t.Errorf("a correct solution is rejected: %s", problem)
				}
			case dataRace:
				if !*thorough {
					t.Skip("needs the race detector; run make learn WHAT=mutants")
				}
				if r := mustRun(t, raceBinary, chapters()[v.chapter-1], 0); !strings.Contains(r.problem, dataRace) {
					t.Errorf("got %q, want a data race", r.problem)
				}
			default:
				only := fmt.Sprintf("-test.run=^TestChapter%d$/%s", v.chapter, provokedBy[v.id()])
				r, err := runChecks(t.Context(), binary, chapters()[v.chapter-1], 0, only)
				require.NoError(t, err)
				if !strings.Contains(r.problem, v.problem) {
					t.Errorf("got %q, want a message with %q", r.problem, v.problem)
				}
			}
		})
	}

	t.Run("busy loop", func(t *testing.T) {
		t.Setenv("VARIANT", spins.id())
		if r := mustRun(t, binary, chapters()[3], 300*time.Millisecond); !strings.Contains(r.problem, "your code is in a busy loop") {
			t.Errorf("got %q, want a message about a busy loop", r.problem)
		}
	})
}

// variantSwitch starts the copy of a function's body that a variant has edited.
const variantSwitch = "if variant == "

// writeVariants writes the solutions with all variants merged in, so that one build covers them.
// It starts each affected function with "if variant == ID { EDITED BODY } else", so the variable "variant" selects one at run time.
// The chain is one statement, so the number of variants does not affect the pauses of a random run.
func writeVariants(t *testing.T, m module, variants []variant) {
	t.Helper()
	require.WriteFile(t, filepath.Join(m.dir, "variant.go"), "package main\nimport \"os\"\nvar variant = os.Getenv(\"VARIANT\")\n")
	for _, c := range chapters() {
		source := require.ReadFile(t, filepath.Join(home, "program", c.file))
		all := functions(t, source)
		copies := make([]string, len(all))
		for _, v := range variants {
			if v.chapter != c.number {
				continue
			}
			if n := strings.Count(source, v.old); n != 1 {
				t.Fatalf("the text that the variant %q replaces occurs %d times in %s", v.name, n, c.file)
			}
			end := strings.Index(source, v.old) + len(v.old)
			i := slices.IndexFunc(all, func(f *ast.FuncDecl) bool { return end < int(f.End()) })
			body := strings.Replace(source, v.old, v.new, 1)[all[i].Body.Lbrace : int(all[i].Body.Rbrace)-1+len(v.new)-len(v.old)]
			if all[i].Type.Results == nil {
				body += "; return"
			}
			copies[i] += fmt.Sprintf("\n%s%q {%s} else", variantSwitch, v.id(), body)
		}
		for i, function := range slices.Backward(all) {
			source = source[:function.Body.Lbrace] + copies[i] + " {};" + source[function.Body.Lbrace:]
		}
		for name, path := range map[string]string{"time": "time", "slices": "slices", "errors": "errors", "apierrors": "k8s.io/apimachinery/pkg/api/errors"} {
			if regexp.MustCompile(`\b`+name+`\.[A-Z]`).MatchString(source) && !strings.Contains(source, `"`+path+`"`) {
				source = strings.Replace(source, "package main\n", fmt.Sprintf("package main\nimport %s %q\n", name, path), 1)
			}
		}
		require.WriteFile(t, filepath.Join(m.dir, c.file), source)
	}
}
