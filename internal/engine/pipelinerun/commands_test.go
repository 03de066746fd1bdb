package pipelinerun

// The transcripts in testdata have the commands of package reconciletest, and these:
//
//	complete KIND NAME... [reason=REASON] [steps=(START,END)]
//	    Completes child runs, as their controller would. They fail for any reason but Succeeded, which is the default.
//	    The input, if any, has further fields of their status, such as results. The option steps gives a TaskRun a step
//	    that ran between these times since midnight, by the node's clock, and a completionTime of now.
//	pod NAME... [finished]
//	    Gives each TaskRun a pod on a node, or replaces that pod. Its step is running, or has exited with 0.
//	start NAME...
//	    Copies the Task of each TaskRun into its status, as the TaskRun reconciler does before it creates a pod.
//	finish NAME [failing=(TASKRUN,...)] [writing=(TASKRUN,...)]
//	    Reconciles a PipelineRun to its end, and completes each new TaskRun with its own name as the result "r".
//	    Each reports that it has read nothing, and that its pipeline's PVCs are unchanged unless it is writing.
//	copy NAME NEW-NAME
//	    Creates a PipelineRun with the labels, annotations and spec of another, without spec.status. The input is merged into it.
//	rerun NAME NEW-NAME
//	    Is like copy, and adds the annotation millrace.dev/rerun-of.
//	config
//	    Restarts the reconciler with the input merged into its settings. Nested pipelines are enabled from the start.
//	remote NAME [commit=N] [pending]
//	    Makes the built-in resolvers return the input for references whose first param is NAME. Without input, they fail.
//	remote-task NAME...
//	    Prints which version of its remote Task each TaskRun gets.
//	prestart [has-pods] [fails]
//	    Prints the TaskRuns that the reconciler last announced for prestart, or else changes the fake Prestarter.
//	groups
//	    Enforces concurrency groups until the next restart.
//	memory NAME
//	    Prints what the reconciler keeps in memory about a PipelineRun.
//
// The command "reconcile" has four more topics. "decodes" prints each decoding of a cached run, "plans" each call of the
// planner, "actions" what each of those calls returns, and "done" each call of Trace.Done.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/variables"
	"millrace/test/util/reconciletest"
	"millrace/test/util/transcript"
)

func (h *harness) addCommands() {
	h.Topics = append(h.Topics, "actions", "decodes", "plans", "done")
	maps.Copy(h.Commands, map[string]reconciletest.Handler{
		"complete":    {Run: h.doComplete, Options: []string{"reason", "steps"}, TakesInput: true},
		"start":       {Run: h.doStart},
		"finish":      {Run: h.doFinish, Options: []string{"failing", "writing"}, Reconciles: true},
		"copy":        {Run: h.doCopy, TakesInput: true},
		"rerun":       {Run: h.doCopy, TakesInput: true},
		"config":      {Run: h.doConfig, TakesInput: true},
		"remote":      {Run: h.doRemote, Options: []string{"commit"}, TakesInput: true},
		"remote-task": {Run: h.doRemoteTask},
		"prestart":    {Run: h.doPrestart},
		"groups":      {Run: h.doGroups},
		"memory":      {Run: h.doMemory},
	})
}

func (h *harness) doGroups(transcript.Command) error {
	h.reconciler().features = h.features(h.caches.PipelineRuns.(*indexer.Indexer))
	return nil
}

func (h *harness) doComplete(c transcript.Command) error {
	kind, names, err := h.Objects(c.Words())
	for _, name := range names {
		err = errors.Join(err, h.complete(kind, name, cmp.Or(c.Value("reason"), "Succeeded"), c.Input))
		if times := c.Values("steps"); len(times) > 0 {
			err = errors.Join(err, h.setStepTimes(name, times[0], times[1]))
		}
	}
	return err
}

func (h *harness) setStepTimes(name, start, end string) error {
	at := func(sinceMidnight string) metav1.Time {
		return metav1.NewTime(time.Now().Truncate(24 * time.Hour).Add(must(time.ParseDuration(sinceMidnight))))
	}
	step := crds.StepState{Name: "s",
		Terminated: &corev1.ContainerStateTerminated{StartedAt: at(start), FinishedAt: at(end)}}
	status := crds.TaskRunStatus{StartTime: &h.taskRun(name).CreationTimestamp, CompletionTime: new(metav1.Now()), Steps: []crds.StepState{step}}
	return h.Patch(crds.KindTaskRun, name, `{"status":`+text(status)+`}`)
}

// complete sets a child's condition, and merges the YAML in fields into its status.
func (h *harness) complete(kind, name, reason, fields string) error {
	status := map[string]any{}
	if err := yaml.Unmarshal([]byte(cmp.Or(fields, "{}")), &status); err != nil {
		return err
	}
	succeeded := corev1.ConditionFalse
	if reason == "Succeeded" {
		succeeded = corev1.ConditionTrue
	}
	status["conditions"] = crds.Conditions{{Type: crds.ConditionSucceeded, Status: succeeded, Reason: reason}}
	return h.Patch(kind, name, `{"status":`+text(status)+`}`)
}

func (h *harness) doStart(c transcript.Command) (err error) {
	for _, name := range c.Words() {
		err = errors.Join(err, h.Patch(crds.KindTaskRun, name, `{"status":{"taskSpec":`+text(h.taskRun(name).Spec.TaskSpec)+`}}`))
	}
	return err
}

func (h *harness) doFinish(c transcript.Command) error {
	name := c.Word(0)
	for progress := true; progress; {
		earlier := h.Names(crds.KindTaskRun)
		err := h.Settle(name)
		progress = false
		for _, child := range h.Names(crds.KindTaskRun) {
			if slices.Contains(earlier, child) {
				continue
			}
			reason := "Succeeded"
			if slices.Contains(c.Values("failing"), child) {
				reason = "Failed"
			}
			progress = true
			reports := text(h.reuseReports(child, slices.Contains(c.Values("writing"), child)))
			err = errors.Join(err, h.complete(crds.KindTaskRun, child, reason, "{results: [{name: r, value: "+child+"}], annotations: "+reports+"}"))
		}
		if err != nil {
			return err
		}
	}
	h.Printf("pipelinerun %s %s", name, reconciletest.DescribeCondition(h.Object(crds.KindPipelineRun, name)))
	return nil
}

func (h *harness) reuseReports(child string, writing bool) map[string]string {
	report, lines := " unchanged\n", ""
	if writing {
		report = " changed /workspace/file\n"
	}
	for _, b := range h.taskRun(child).Spec.Workspaces {
		if b.PersistentVolumeClaim != nil {
			lines += b.PersistentVolumeClaim.ClaimName + report
		}
	}
	return map[string]string{crds.StatusReads: "{}", crds.StatusWrites: lines}
}

func (h *harness) doCopy(c transcript.Command) error {
	source := h.pipelineRun(c.Word(0))
	run := crds.PipelineRun{TypeMeta: source.TypeMeta, Spec: source.Spec}
	run.Name, run.Labels, run.Annotations, run.Spec.Status = c.Word(1), source.Labels, source.Annotations, ""
	if c.Verb == "rerun" {
		metav1.SetMetaDataAnnotation(&run.ObjectMeta, crds.AnnotationRerunOf, source.Name)
	}
	_, err := h.Serve(&reconciletest.Request{Verb: "create", Kind: crds.KindPipelineRun, Name: run.Name, Body: []byte(text(run))})
	return errors.Join(err, h.Patch(crds.KindPipelineRun, run.Name, cmp.Or(c.Input, "{}")))
}

func (h *harness) doConfig(c transcript.Command) error {
	h.Restart()
	return yaml.UnmarshalStrict([]byte(c.Input), &h.settings)
}

func (h *harness) doMemory(c transcript.Command) error {
	r, key := h.reconciler(), reconciletest.Key(c.Word(0))
	if _, ok := r.store.records[key]; !ok {
		h.Printf("nothing")
		return nil
	}
	hasControls := r.HasControls(key)
	r.store.with(key, func(record *runRecord) {
		if record.decoded != nil {
			h.Printf("the decoded run")
		}
		if hasControls {
			h.Printf("that the run has fail-fast or a parallelism limit")
		}
		if record.completedVersion != "" {
			h.Printf("that the run has completed")
		}
		for _, child := range record.unused.sorted() {
			h.Printf("that the submitted child %s has not been created", child.Name)
		}
	})
	return nil
}

// A remote is the fake response of the built-in resolvers for one Task or Pipeline reference.
type remote struct {
	document, commit string
	pending          bool
}

func (h *harness) doRemote(c transcript.Command) error {
	h.remotes[c.Word(0)] = remote{document: c.Input, commit: cmp.Or(c.Value("commit"), "1"), pending: c.Has("pending")}
	return nil
}

func (h *harness) fetch(_ context.Context, q resolution.Query) ([]byte, resolution.Outcome, error) {
	var r remote
	if len(q.Ref.Params) > 0 {
		r = h.remotes[q.Ref.Params[0].Value.StringVal]
	}
	switch {
	case r.pending:
		return nil, resolution.Outcome{Pending: true}, nil
	case r.document == "":
		return nil, resolution.Outcome{Err: errors.New("the file does not exist")}, nil
	default:
		return []byte(r.document), resolution.Outcome{Source: &crds.RefSource{URI: "git", Digest: map[string]string{"sha1": r.commit}}}, nil
	}
}

func (h *harness) verify(_ context.Context, d resolution.Document) (verdict resolution.Verdict, _ error) {
	if h.settings.TrustedKey == "" {
		return verdict, nil
	}
	verdict.Condition = &crds.Condition{Type: "Verified", Status: corev1.ConditionTrue}
	if !strings.Contains(string(d.Raw), fmt.Sprintf(`"signature":%q`, h.settings.TrustedKey)) {
		verdict.Condition.Status = corev1.ConditionFalse
		if !h.settings.OnlyWarn {
			verdict.Rejected = errors.New("no key verifies the signature")
		}
	}
	return verdict, nil
}

// doRemoteTask loads Tasks as the TaskRun reconciler does. It calls the fake API server directly, so injected faults do not affect it.
func (h *harness) doRemoteTask(c transcript.Command) error {
	for _, name := range c.Words() {
		run := h.taskRun(name)
		scope := &resolution.Scope{Hooks: h.reconciler().parts.Resolution, Run: run}
		scope.GetRequest = func(_ context.Context, key types.NamespacedName) (*crds.ResolutionRequest, error) {
			if _, err := h.Serve(&reconciletest.Request{Verb: "get", Kind: crds.KindResolutionRequest, Name: key.Name}); err != nil {
				return nil, err
			}
			return stored[crds.ResolutionRequest](h, crds.KindResolutionRequest, key.Name), nil
		}
		ref := resolution.Reference[crds.Task]{Remote: run.Spec.TaskRef.ResolverRef, PinnedBy: run.OwnerReferences[0].UID}
		task, outcome, err := resolution.Load(h.tb.Context(), scope, crds.KindTask, ref, nil)
		if task == nil {
			return fmt.Errorf("%s has no Task: %w", name, errors.Join(outcome.Err, err))
		}
		h.Printf("%s gets the Task with the description %q, from commit %s", name, task.Spec.Description, outcome.Source.Digest["sha1"])
	}
	return nil
}

// A fakePrestarter records the last call of Sync.
type fakePrestarter struct {
	upcoming        []Upcoming
	called, hasPods bool
	err             error
}

func (f *fakePrestarter) Sync(_ context.Context, _ *crds.PipelineRun, upcoming []Upcoming) (time.Duration, error) {
	f.upcoming, f.called = upcoming, true
	return 0, f.err
}

func (f *fakePrestarter) HasPods(types.UID) bool { return f.hasPods }

func (h *harness) doPrestart(c transcript.Command) error {
	switch f := &h.prestarter; {
	case c.Has("has-pods"):
		f.hasPods = true
	case c.Has("fails"):
		f.err = errors.New("the API server is unavailable")
	case !f.called:
		h.Printf("the reconciler has not called the Prestarter")
	case len(f.upcoming) == 0:
		h.Printf("no TaskRun is upcoming")
	default:
		for _, u := range f.upcoming {
			line := u.Run.Name + " starts after " + strings.Join(u.After, " and ")
			for _, p := range u.Run.Spec.Params {
				line += ", with " + p.Name + "=" + strings.ReplaceAll(text(p.Value), variables.Pending, "<unknown>")
			}
			h.Printf("%s", line)
		}
	}
	return nil
}
