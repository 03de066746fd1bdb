package simulation

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// noEarlyStep checks part of invariant I21: a pod created ahead of its TaskRun runs no step until the TaskRun owns the pod and the preceding tasks
// have completed. The check observes when commands actually start, instead of reading the pod status.
func noEarlyStep(f *Facts, report report) Check {
	return Check{OnStep: func(s kubelet.StepStart) {
		pod := f.prestarted[s.UID]
		if pod == nil {
			return // not prestarted; invariant I3 checks the order of normal pods
		}
		parent := f.PipelineRuns[pod.parent]
		if parent == nil || parent.Children[pod.taskRun] == nil {
			report("%s of %s runs before a TaskRun of its PipelineRun has adopted the pod", s.Container, s.Pod)
			return
		}
		predecessors := predecessorsOf(specOf(parent), parent.Children[pod.taskRun].Task)
		for _, other := range parent.Children {
			if !other.Done && slices.Contains(predecessors, other.Task) {
				report("%s of %s runs before %s has completed", s.Container, s.Pod, other.Key)
			}
		}
	}}
}

// noEarlyDeadline checks part of invariant I21: a prestarted pod's activeDeadlineSeconds must include the time that the pod waited for its TaskRun,
// because the kubelet counts from the start of the pod.
func noEarlyDeadline(f *Facts, report report) Check {
	bound := map[types.UID]time.Time{}
	return Check{OnExchange: func(e apiserver.Exchange) {
		if e.Resource != "pods" || !e.Committed() || e.After == nil || f.prestarted[e.After.GetUID()] == nil {
			return
		}
		pod := apiserver.As[corev1.Pod](e.After)
		if pod.Spec.NodeName != "" && bound[pod.UID].IsZero() {
			bound[pod.UID] = e.At
		}
		adopter := f.Runs[controllerUID(pod)]
		if !isAdoption(e) || adopter == nil || bound[pod.UID].IsZero() || pod.Spec.ActiveDeadlineSeconds == nil {
			return
		}
		run := apiserver.As[crds.TaskRun](adopter.Last)
		if run.Spec.Timeout == nil || run.Status.StartTime == nil {
			return
		}
		deadline := bound[pod.UID].Add(time.Duration(*pod.Spec.ActiveDeadlineSeconds) * time.Second)
		if early := run.Status.StartTime.Add(run.Spec.Timeout.Duration).Sub(deadline); early > 0 {
			report("the deadline of %s expires %s before the timeout of its TaskRun", e.Key, early)
		}
	}}
}

// sameValues checks invariant I22: a step gets the same arguments and environment in a prestarted pod as in a normal pod. To confirm that the
// expected values are right, it also checks the normal pods of runs that enable prestart.
func sameValues(f *Facts, report report) Check {
	records := podRecords{}
	return Check{OnExchange: records.see, OnStep: func(s kubelet.StepStart) {
		record := records[s.UID]
		if record == nil || f.Runs[record.run] == nil {
			return
		}
		child := f.Runs[record.run].Last
		if parent := f.parent(child); parent == nil || parent.Last.GetAnnotations()[crds.AnnotationPrestart] != "true" {
			return
		}
		words, env, ok := expectedInputs(apiserver.As[crds.TaskRun](child), s)
		if !ok {
			return
		}
		if got := s.Words[max(0, len(s.Words)-len(words)):]; !slices.Equal(got, words) {
			report("%s of %s runs %q, want %q", s.Container, s.Pod, s.Words, words)
		}
		for name, want := range env {
			if s.Env[name] != want {
				report("%s of %s has %s=%q, want %q", s.Container, s.Pod, name, s.Env[name], want)
			}
		}
	}}
}

// expectedInputs computes the trailing arguments and the environment of a step from its TaskRun.
func expectedInputs(run *crds.TaskRun, s kubelet.StepStart) (words []string, env map[string]string, ok bool) {
	spec := cmp.Or(run.Spec.TaskSpec, run.Status.TaskSpec)
	if spec == nil {
		return nil, nil, false
	}
	i := slices.IndexFunc(spec.Steps, func(step crds.Step) bool { return "step-"+step.Name == s.Container })
	if i < 0 {
		return nil, nil, false
	}
	_, retry, _ := strings.Cut(s.Pod.Name, "-pod-retry")
	attempt, _ := strconv.Atoi(retry) // the first attempt's pod name has no retry suffix, which gives 0
	pairs := []string{"$(context.task.retry-count)", strconv.Itoa(attempt), "$(context.taskRun.uid)", string(run.UID)}
	for _, p := range run.Spec.Params {
		pairs = append(pairs, "$(params."+p.Name+")", p.Value.StringVal)
	}
	substitute, step := strings.NewReplacer(pairs...).Replace, spec.Steps[i]
	variables, args := slices.Clone(step.Env), slices.Clone(step.Args)
	for i := range variables {
		variables[i].Value = substitute(variables[i].Value)
	}
	for i := range args {
		args[i] = substitute(args[i])
	}
	env = kubelet.Environment(variables)
	return append(kubelet.Expand(args, env), strings.Fields(substitute(step.Script))...), env, true
}

// noRepeatedStep checks invariant I23: a step that ran in a prestarted pod does not run again in the same attempt. Pods that another API client
// deleted are left to startedPodNotRecreated.
func noRepeatedStep(f *Facts, report report) Check {
	type stepKey struct {
		run            types.UID
		pod, container string
	}
	records := podRecords{}
	ranIn := map[stepKey]types.UID{}
	firstDeleter := map[types.UID]string{}
	return Check{
		OnExchange: func(e apiserver.Exchange) {
			records.see(e)
			if e.Resource == "pods" && e.Verb == "delete" && e.Committed() {
				firstDeleter[e.Before.GetUID()] = cmp.Or(firstDeleter[e.Before.GetUID()], e.Actor)
			}
		},
		OnStep: func(s kubelet.StepStart) {
			record := records[s.UID]
			if record == nil {
				return
			}
			key := stepKey{record.run, s.Pod.Name, s.Container}
			if earlier := ranIn[key]; f.prestarted[earlier] != nil && (earlier == s.UID || isController(firstDeleter[earlier])) {
				report("%s of %s runs a second time", s.Container, s.Pod)
			}
			ranIn[key] = s.UID
		},
	}
}

// noLeakedPod checks invariant I24: no unadopted prestarted pod remains at the end. It ignores pods with damaged labels or owner references, which
// the controller cannot recognize.
func noLeakedPod(f *Facts, report report) Check {
	return Check{OnEnd: func() {
		for _, pod := range f.waitingPods() {
			if !pod.damaged {
				report("prestarted pod %s was neither adopted nor deleted", pod.last.Key())
			}
		}
	}}
}

// waitingPodsGiveWay checks invariant I25: once faults have stopped, an idle prestarted pod must promptly free its quota or node capacity when a
// TaskRun's pod needs it. Each namespace has its own quota or node.
func waitingPodsGiveWay(f *Facts, report report) Check {
	const maxDelay = 20 * time.Second
	blocked := map[string]apiserver.Exchange{} // by namespace: the API call that first showed a TaskRun's pod lacking quota or a node
	return Check{OnExchange: func(e apiserver.Exchange) {
		for ns, first := range blocked {
			if e.At.Sub(first.At) > maxDelay {
				report("pod %s has been blocked for %s, although deleting a prestarted pod would make room", first.Key, maxDelay)
				delete(blocked, ns)
			}
		}
		if e.Resource != "pods" || f.FaultsEnd.IsZero() || e.At.Sub(f.FaultsEnd) < recoveryTime {
			return
		}
		ns := e.Key.Namespace
		if _, known := blocked[ns]; !known && f.isBlocked(e) && slices.ContainsFunc(f.waitingPods(), func(p *prestartedPod) bool { return p.holdsRoomIn(ns) }) {
			blocked[ns] = e
		}
		if e.Committed() && e.Before != nil && e.After != nil && !isWaiting(e.After) && nodeOf(e.Before) == "" && nodeOf(e.After) != "" {
			delete(blocked, ns)
		}
	}}
}

// isBlocked reports whether the API call shows that a TaskRun's pod exceeds a quota or is unschedulable.
func (f *Facts) isBlocked(e apiserver.Exchange) bool {
	if e.Committed() {
		return e.After != nil && !isWaiting(e.After) && slices.ContainsFunc(apiserver.As[corev1.Pod](e.After).Status.Conditions,
			func(c corev1.PodCondition) bool { return c.Message == kubelet.NoRoom })
	}
	if !createsPod(e.Request) || e.Code != 403 {
		return false
	}
	for _, run := range f.Runs {
		if !run.Deleted && podOf(run.Last) == e.Key {
			return true
		}
	}
	return false
}

func (p *prestartedPod) holdsRoomIn(namespace string) bool {
	return !p.damaged && p.last.GetNamespace() == namespace && nodeOf(p.last) != "" && !stepsEnded(apiserver.As[corev1.Pod](p.last))
}

func nodeOf(pod *apiserver.Object) string { return apiserver.As[corev1.Pod](pod).Spec.NodeName }
