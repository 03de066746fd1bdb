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
	"millrace/internal/testing/simulation/apiserver"
	"millrace/internal/testing/simulation/kubelet"
)

// noEarlyStep is part of I21. It checks when commands really start, not what pods report.
func noEarlyStep(f *Facts, report report) Check {
	return Check{OnStep: func(s kubelet.StepStart) {
		pod := f.prestarted[s.UID]
		if pod == nil {
			return // I3 checks that its TaskRun was created in turn
		}
		parent := f.PipelineRuns[pod.parent]
		if parent == nil || parent.Children[pod.taskRun] == nil {
			report("%s of %s runs before a TaskRun of its PipelineRun has adopted the pod", s.Container, s.Pod)
			return
		}
		predecessors := follows(specOf(parent), parent.Children[pod.taskRun].Task)
		for _, other := range parent.Children {
			if !other.Done && slices.Contains(predecessors, other.Task) {
				report("%s of %s runs before %s has completed", s.Container, s.Pod, other.Key)
			}
		}
	}}
}

// noEarlyDeadline is part of I21. A kubelet counts activeDeadlineSeconds from the start of the
// pod, so an adopted pod's deadline must allow for the time that the pod waited.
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

// sameValues is I22. It also checks the normal pods of opted-in runs, which shows that the
// expected values are those of a normal pod.
func sameValues(f *Facts, report report) Check {
	lives := podLives{}
	return Check{OnExchange: lives.see, OnStep: func(s kubelet.StepStart) {
		life := lives[s.UID]
		if life == nil || f.Runs[life.run] == nil {
			return
		}
		child := f.Runs[life.run].Last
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

// expectedInputs computes the last words of a step's command, and its variables, from the TaskRun.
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
	attempt, _ := strconv.Atoi(retry) // 0 for the first pod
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

// noRepeatedStep is I23. If another actor deleted the earlier pod, I3 decides whether the
// controller could know that the step had run.
func noRepeatedStep(f *Facts, report report) Check {
	type stepKey struct {
		run            types.UID
		pod, container string
	}
	lives := podLives{}
	ranIn := map[stepKey]types.UID{}
	firstDeleter := map[types.UID]string{}
	return Check{
		OnExchange: func(e apiserver.Exchange) {
			lives.see(e)
			if e.Resource == "pods" && e.Verb == "delete" && e.Committed() {
				firstDeleter[e.Before.GetUID()] = cmp.Or(firstDeleter[e.Before.GetUID()], e.Actor)
			}
		},
		OnStep: func(s kubelet.StepStart) {
			life := lives[s.UID]
			if life == nil {
				return
			}
			key := stepKey{life.run, s.Pod.Name, s.Container}
			if earlier := ranIn[key]; f.prestarted[earlier] != nil && (earlier == s.UID || program(firstDeleter[earlier])) {
				report("%s of %s runs a second time", s.Container, s.Pod)
			}
			ranIn[key] = s.UID
		},
	}
}

// noLeakedPod is I24. The controller cannot recognize a pod whose labels or owner were damaged.
func noLeakedPod(f *Facts, report report) Check {
	return Check{OnEnd: func() {
		for _, pod := range f.waitingPods() {
			if !pod.damaged {
				report("%s is still waiting", pod.last.Key())
			}
		}
	}}
}

// waitingPodsGiveWay is I25: once the faults have stopped, a TaskRun's pod promptly gets the quota
// or the room on a node that a waiting pod holds. Each namespace has its own quota or node.
func waitingPodsGiveWay(f *Facts, report report) Check {
	const patience = 20 * time.Second
	blocked := map[string]apiserver.Exchange{} // by namespace: the first rejection since a TaskRun's pod got a node
	return Check{OnExchange: func(e apiserver.Exchange) {
		for ns, first := range blocked {
			if e.At.Sub(first.At) > patience {
				report("%s has had no room for %s, although a waiting pod could give way", first.Key, patience)
				delete(blocked, ns)
			}
		}
		if e.Resource != "pods" || f.FaultsEnd.IsZero() || e.At.Sub(f.FaultsEnd) < healing {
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

// isBlocked reports whether the exchange denies a TaskRun's pod its quota or a node.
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
