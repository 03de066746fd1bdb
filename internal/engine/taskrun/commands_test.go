package taskrun

// The transcripts in testdata have the commands of package reconciletest, and these:
//
//	config
//	    Merges the input into the settings; see the type settings.
//	pod CLAUSE, ... [phase=PHASE] [reason=REASON] [node=NAME] [ago=DURATION]
//	    Updates the status of the current attempt's pod, as the kubelet would. A clause is "CONTAINER waits [REASON]",
//	    "CONTAINER runs [ready]" or "CONTAINER exits CODE [signalled|killed|uncreated|REASON]". The input, if any, is the termination
//	    message of the first container that exits. For any other status, use "patch pod".
//	container NAME
//	    Merges the input into a container of that pod.
//	log
//	    Makes the input the log of every container.
//	prestart [value=VALUE]
//	    Creates the waiting pod for the TaskRun in the input, which does not exist yet. VALUE is its annotation millrace.dev/prestart.
//	result [repeat=N]
//	    Creates the prestarted TaskRun, with N copies of the input as its param "r".
//	notify pod-deleted|run-deleted|run-ended
//	    Calls the reconciler as the handler of that watch event would.
//	before VERB KIND [NAME]
//	    Runs the command in the input just before the next matching API request.
//	poll every=DURATION for=DURATION [count]
//	    Reconciles repeatedly, and prints each change of the condition. With "count", it also counts the API requests.
//	pods
//	    Prints how many pods were created, and which exist.
//	memory
//	    Prints what the reconciler keeps in memory about the run.
//
// The command "reconcile" has five more topics. "actions" prints each plan, "discards" only the actions that discard a pod,
// "hooks" the calls of Trace's hooks, "settings" each read of the settings, and "decodes" each decoding of a cached object.

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/variables"
	"millrace/test/util/fixture"
	"millrace/test/util/reconciletest"
	"millrace/test/util/transcript"
)

func (w *world) addCommands() {
	w.Topics = append(w.Topics, "actions", "discards", "hooks", "settings", "decodes")
	maps.Copy(w.Commands, map[string]reconciletest.Handler{
		"config":    {Run: w.doConfig, TakesInput: true},
		"pod":       {Run: w.doPod, Options: []string{"phase", "reason", "node", "ago"}, TakesInput: true},
		"container": {Run: w.doContainer, TakesInput: true},
		"log":       {Run: w.doLog, TakesInput: true},
		"prestart":  {Run: w.doPrestart, Options: []string{"value"}, TakesInput: true, Reconciles: true},
		"result":    {Run: w.doResult, Options: []string{"repeat"}, TakesInput: true},
		"notify":    {Run: w.doNotify},
		"before":    {Run: w.doBefore, TakesInput: true, InputIsCommand: true},
		"poll":      {Run: w.doPoll, Options: []string{"every", "for"}, Reconciles: true},
		"pods":      {Run: w.doPods},
		"memory":    {Run: w.doMemory},
	})
}

func (w *world) doConfig(command transcript.Command) error {
	return yaml.UnmarshalStrict([]byte(command.Input), &w.settings)
}

func (w *world) doContainer(command transcript.Command) (err error) {
	w.editPod(func(pod *corev1.Pod) {
		if i := slices.IndexFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == command.Word(0) }); i >= 0 {
			err = yaml.UnmarshalStrict([]byte(command.Input), &pod.Spec.Containers[i])
		} else {
			err = fmt.Errorf("the pod has no container %q", command.Word(0))
		}
	})
	return err
}

func (w *world) doLog(command transcript.Command) error {
	if w.log = command.Input; w.log != "" {
		w.log += "\n"
	}
	return nil
}

// doPrestart runs the command "prestart": it creates the pod of a TaskRun that does not exist yet. It checks that WaitingPod has no side effects.
func (w *world) doPrestart(command transcript.Command) error {
	if err := yaml.UnmarshalStrict([]byte(command.Input), &w.predicted); err != nil {
		return err
	}
	run := w.childRun(variables.Pending)
	if value := command.Value("value"); value != "" {
		metav1.SetMetaDataAnnotation(&run.ObjectMeta, crds.AnnotationPrestart, value)
	}
	before, firstRequest := fixture.Must(yaml.Marshal(run)), len(w.Requests)
	w.reconciler().parts.Images = w
	pod, inputs, err := w.buildWaitingPod(run)
	if err != nil { // the Manager also tries again
		pod, inputs, err = w.buildWaitingPod(run)
	}
	switch after := fixture.Must(yaml.Marshal(run)); {
	case IsUnverifiable(err):
		w.Printf("the task cannot be prestarted, because %v", err)
		return nil
	case err != nil:
		return err
	case slices.ContainsFunc(w.Requests[firstRequest:], func(r *reconciletest.Request) bool { return r.Verb != "get" && r.Verb != "list" }):
		return fmt.Errorf("WaitingPod made the requests %q, want only reads", w.Requests[firstRequest:])
	case !slices.Equal(before, after):
		return fmt.Errorf("WaitingPod changed its argument to:\n%s\nwant:\n%s", after, before)
	case len(w.reconciler().store.records) > 0:
		return fmt.Errorf("WaitingPod kept the state %v, want none", w.reconciler().store.records)
	case pod == nil:
		w.Printf("the task cannot be prestarted")
		return nil
	case len(pod.OwnerReferences) > 0:
		return fmt.Errorf("WaitingPod set the owners %v, want none", pod.OwnerReferences)
	}
	pod.OwnerReferences, pod.Annotations[crds.AnnotationPodInputs] = run.OwnerReferences, inputs
	w.create("Pod", pod)
	w.Printf("pod %s is prestarted", pod.Name)
	return nil
}

func (w *world) buildWaitingPod(run *crds.TaskRun) (pod *corev1.Pod, inputs string, err error) {
	return WaitingPod(w.t.Context(), w.reconciler(), w.parts.Client.Core(), run)
}

func (w *world) doResult(command transcript.Command) error {
	var result string
	repeat, err := strconv.Atoi(cmp.Or(command.Value("repeat"), "1"))
	if err := errors.Join(err, yaml.UnmarshalStrict([]byte(command.Input), &result)); err != nil {
		return err
	}
	w.create(crds.KindTaskRun, w.childRun(strings.Repeat(result, repeat)))
	return nil
}

// childRun returns the predicted TaskRun as its PipelineRun would create it. Its param "r" holds the result of another task.
func (w *world) childRun(result string) *crds.TaskRun {
	run := *w.predicted
	run.ObjectMeta = *run.DeepCopy() // copies only the metadata
	run.APIVersion, run.Namespace, run.Name, run.UID = crds.APIVersion, reconciletest.Namespace, "run", "run-uid"
	run.OwnerReferences = []metav1.OwnerReference{
		{APIVersion: crds.APIVersion, Kind: crds.KindPipelineRun, Name: "parent", UID: "parent-uid", Controller: new(true)},
	}
	run.Spec.Params = crds.Params{{Name: "r", Value: crds.NewString(result)}}
	fixture.ParamsFromResults(&run)
	return &run
}

func (w *world) doNotify(command transcript.Command) error {
	switch run := w.run(); command.Word(0) {
	case "pod-deleted":
		var pod corev1.Pod
		fixture.Check(json.Unmarshal(w.LastDeleted("Pod", PodSelector), &pod))
		w.reconciler().PodGone(&pod, true)
	case "run-deleted", "run-ended":
		w.reconciler().Forget(runKey(run), run.UID)
	default:
		return fmt.Errorf("unknown event %q: want pod-deleted, run-deleted or run-ended", command.Word(0))
	}
	return nil
}

// An interruption is a command that runs in the middle of a reconcile.
type interruption struct {
	request string // the command runs just before the API request whose description starts with these words
	command transcript.Command
}

func (w *world) doBefore(command transcript.Command) error {
	inner, err := transcript.Parse(command.Input)
	if _, ok := w.Commands[inner.Verb]; !ok {
		return fmt.Errorf("the input %q is not a command", command.Input)
	}
	w.interruptions = append(w.interruptions, interruption{strings.Join(command.Words(), " "), inner})
	return err
}

// interrupt runs and removes the commands that are scheduled to run before the request r.
func (w *world) interrupt(r *reconciletest.Request) {
	w.interruptions = slices.DeleteFunc(w.interruptions, func(i interruption) bool {
		due := strings.HasPrefix(r.String()+" ", i.request+" ")
		if due {
			w.Printf("(the %s command runs now)", i.command.Verb)
			fixture.Check(w.Commands[i.command.Verb].Run(i.command))
		}
		return due
	})
}

func (w *world) doPoll(command transcript.Command) error {
	duration, err := time.ParseDuration(command.Value("for"))
	if err != nil {
		return err
	}
	var changes []string
	condition, firstRequest := w.Do("get taskrun"), len(w.Requests)
	for start := time.Now(); time.Since(start) < duration; w.Do("advance " + command.Value("every")) {
		if _, err := w.reconciler().Reconcile(w.t.Context(), runKey(w.run())); err != nil {
			return err
		}
		if current := w.Do("get taskrun"); current != condition {
			condition, changes = current, append(changes, fmt.Sprintf("after %s: taskrun %s", time.Since(start), current))
		}
	}
	for _, change := range changes { // printed last, because each Do clears the output
		w.Printf("%s", change)
	}
	if command.Has("count") {
		w.printCounts(w.Requests[firstRequest:])
	}
	return nil
}

func (w *world) printCounts(requests []*reconciletest.Request) {
	counts := map[string]int{}
	for _, r := range requests {
		counts[r.String()]++
	}
	for _, request := range slices.Sorted(maps.Keys(counts)) {
		w.Printf("%d × %s", counts[request], request)
	}
	if len(counts) == 0 {
		w.Printf("no requests")
	}
}

func (w *world) doPods(transcript.Command) error {
	w.Printf("%d created; existing: %s", w.podsCreated, cmp.Or(strings.Join(w.Names("Pod"), ", "), "none"))
	return nil
}

func (w *world) doMemory(transcript.Command) error {
	r, key := w.reconciler(), runKey(w.run())
	record, active := r.store.records[key], r.store.getActiveState(key)
	fallsBack := func(namespace string) bool {
		mode, _ := r.modeSelector.selectMode(ModeAuto, namespace, time.Now())
		return mode == ModeInitContainer
	}
	var facts []string
	add := func(holds bool, fact string) {
		if holds {
			facts = append(facts, fact)
		}
	}
	add(record.active != nil, "the run is active")
	add(record.finished != finishedRun{}, "the run needs no more work")
	add(record.finished.missingPodName != "", "its pod was not in the cache")
	add(record.deletion != nil, "the run is deleted but still cached")
	add(!active.backoff.until.IsZero(), "pod creation is in backoff")
	add(len(active.secrets.secretNames) > 0, "its credentials are cached")
	add(active.lastEventCheck != planner.EventCheck{}, "its pod's events were read")
	add(w.Gate.InDoubt(key), "the caches are untrusted")
	add(fallsBack(key.Namespace), "new pods in this namespace use an init container")
	add(fallsBack("other"), "so do those in other namespaces")
	w.Printf("%s", cmp.Or(strings.Join(facts, "; "), "nothing"))
	return nil
}
