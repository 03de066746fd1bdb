package simulation

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// noEarlyStep checks part of invariant I21: a pod created ahead of its TaskRun runs no step until the TaskRun owns the pod and the preceding tasks
// have completed. The check observes when commands actually start, instead of reading the pod status.
func noEarlyStep(c checker) {
	c.onStep(func(s kubelet.StepStart, pod *Pod) {
		switch {
		case !pod.prestarted: // tasksRunOnceInOrder covers pods that were not created ahead of their TaskRun
		case pod.run == nil || pod.run.parent == nil || pod.run.parent != pod.prestartedBy:
			c.reportf("%s of %s runs before a TaskRun of its PipelineRun has adopted the pod", s.Container, pod)
		default:
			for _, other := range pod.run.predecessors() {
				if !other.hasEnded() {
					c.reportf("%s of %s runs before %s has completed", s.Container, pod, other)
				}
			}
		}
	})
}

// noEarlyDeadline checks part of invariant I21: if a pod was created before its TaskRun, its activeDeadlineSeconds must include the time that it waited. This
// is because the kubelet counts from the start of the pod.
func noEarlyDeadline(c checker) {
	c.onPodCreated(func(_ apiserver.Exchange, run *Run, pod *Pod) {
		seconds, timeout, start := pod.last.Spec.ActiveDeadlineSeconds, run.taskRun().Spec.Timeout, run.taskRun().Status.StartTime
		if !pod.prestarted || pod.bound.IsZero() || seconds == nil || timeout == nil || start == nil {
			return
		}
		if early := start.Add(timeout.Duration).Sub(pod.bound.Add(time.Duration(*seconds) * time.Second)); early > 0 {
			c.reportf("the deadline of %s expires %s before the timeout of its TaskRun", pod, early)
		}
	})
}

// sameValues checks invariant I22: a step gets the same arguments and environment whether or not its pod was prestarted (created ahead of its TaskRun). It
// checks every pod of a PipelineRun that enables prestart. The pods that were not prestarted confirm that the test computes the expected values correctly.
func sameValues(c checker) {
	c.onStep(func(s kubelet.StepStart, pod *Pod) {
		if pod.run == nil || pod.run.parent == nil || !crds.UsesPrestart(pod.run.parent.pipelineRun().Annotations) {
			return
		}
		words, env := expectedInputs(pod.run.taskRun(), s)
		if got := s.Words[max(0, len(s.Words)-len(words)):]; !slices.Equal(got, words) {
			c.reportf("%s of %s runs %q, want it to end in %q", s.Container, pod, s.Words, words)
		}
		for name, want := range env {
			if s.Env[name] != want {
				c.reportf("%s of %s has %s=%q, want %q", s.Container, pod, name, s.Env[name], want)
			}
		}
	})
}

// sameInputs checks invariant I22b. A waiting pod may read an object at any time after its creation, so no change may fall between that and
// the creation of its TaskRun. The pod must also pull by digest, or its node would keep the old image under the tag.
func sameInputs(c checker) {
	changes := map[string][]time.Time{} // by resource and key; Services have no name in the key, because a pod reads them all
	c.on(apiserver.Exchange.Committed, func(e apiserver.Exchange) {
		switch e.Resource {
		case "configmaps", "secrets":
			changes[e.Resource+" "+e.Key.String()] = append(changes[e.Resource+" "+e.Key.String()], e.At)
		case "services":
			changes["services "+e.Key.Namespace] = append(changes["services "+e.Key.Namespace], e.At)
		}
	})
	c.onRestore(func(apiserver.Backup) { clear(changes) }) // a restore erases the evidence of a change
	c.onStep(func(s kubelet.StepStart, pod *Pod) {
		if !pod.prestarted || pod.run == nil {
			return
		}
		step := pod.last.Spec.Containers[slices.IndexFunc(pod.last.Spec.Containers, func(c corev1.Container) bool { return c.Name == s.Container })]
		read := []string{"services " + pod.key.Namespace}
		for _, from := range step.EnvFrom {
			if from.ConfigMapRef != nil {
				read = append(read, "configmaps "+keyOf(pod.key.Namespace, from.ConfigMapRef.Name).String())
			} else {
				read = append(read, "secrets "+keyOf(pod.key.Namespace, from.SecretRef.Name).String())
			}
		}
		for _, object := range read {
			if slices.ContainsFunc(changes[object], func(at time.Time) bool { return at.After(pod.created) && at.Before(pod.run.created) }) {
				c.reportf("%s of %s runs, although %s changed while the pod waited", s.Container, pod, object)
			}
		}
		if name, push := parseImage(step.Image); push < count(c.imagePushes[name], pod.run.created.After) {
			c.reportf("%s of %s runs %s, want the digest of the last push before its TaskRun", s.Container, pod, step.Image)
		}
	})
}

// expectedInputs computes from a TaskRun what a step must receive: its args followed by the words of its script, and its env. Both are nil for an unknown step.
func expectedInputs(run *crds.TaskRun, s kubelet.StepStart) (words []string, env map[string]string) {
	steps := cmp.Or(run.Spec.TaskSpec, run.Status.TaskSpec, &crds.TaskSpec{}).Steps
	i := slices.IndexFunc(steps, func(step crds.Step) bool { return "step-"+step.Name == s.Container })
	if i < 0 {
		return nil, nil
	}
	_, retry, _ := strings.Cut(s.Pod.Name, "-pod-retry")
	attempt, _ := strconv.Atoi(retry) // the first attempt's pod name has no retry suffix, which gives 0
	pairs := []string{"$(context.task.retry-count)", strconv.Itoa(attempt), "$(context.taskRun.uid)", string(run.UID)}
	for _, p := range run.Spec.Params {
		pairs = append(pairs, "$(params."+p.Name+")", p.Value.StringVal)
	}
	substitute, step := strings.NewReplacer(pairs...).Replace, steps[i]
	variables, args := slices.Clone(step.Env), slices.Clone(step.Args)
	for i := range variables {
		variables[i].Value = substitute(variables[i].Value)
	}
	for i := range args {
		args[i] = substitute(args[i])
	}
	env = kubelet.Environment(variables)
	return append(kubelet.Expand(args, env), strings.Fields(substitute(step.Script))...), env
}

// noRepeatedStep checks invariant I23: a step that ran in a prestarted pod (one created before its TaskRun) does not run again in the same attempt. If someone
// other than the controller deleted the pod, startedPodNotRecreated checks it instead.
func noRepeatedStep(c checker) {
	c.onStep(func(s kubelet.StepStart, pod *Pod) {
		ranItBefore := func(other *Pod) bool {
			starts := count(other.commands, func(start kubelet.StepStart) bool { return start.Container == s.Container })
			return other.prestarted && other.key == pod.key && (starts > 1 || starts == 1 && other != pod && isController(other.deletedBy))
		}
		if pod.run != nil && slices.ContainsFunc(pod.run.Pods, ranItBefore) {
			c.reportf("%s of %s runs a second time", s.Container, pod)
		}
	})
}

// noLeakedPod checks invariant I24: by the end of the simulation, every prestarted pod has been adopted or deleted. It ignores a pod whose labels or owner
// references a fault has changed, because the controller cannot recognize that pod.
func noLeakedPod(c checker) {
	c.onEnd(func() {
		for _, pod := range c.pods {
			if pod.waiting() && !pod.damaged {
				c.reportf("prestarted pod %s was neither adopted nor deleted", pod)
			}
		}
	})
}

// waitingPodsGiveWay checks invariant I25, once faults have stopped. If a TaskRun's pod lacks quota or a node, the controller must promptly make room by
// deleting a pod that is still waiting for its TaskRun. Each namespace has its own quota or node, and is checked on its own.
func waitingPodsGiveWay(c checker) {
	const maxDelay = 20 * time.Second
	blocked := map[string]apiserver.Exchange{} // by namespace: the API call that first showed a TaskRun's pod lacking quota or a node
	var stale time.Time                        // Plan.StaleRestart can strike after the other faults have stopped, and needs the same time to recover
	c.onExchange(func(e apiserver.Exchange) {
		if e.Fault == staleList {
			stale = e.At
			clear(blocked)
		}
		for ns, first := range blocked {
			if e.At.Sub(first.At) > maxDelay {
				c.reportf("pod %s has been blocked for %s, although deleting a prestarted pod would make room", first.Key, maxDelay)
				delete(blocked, ns)
			}
		}
		if e.Resource != "pods" || c.faultsEnd.IsZero() || e.At.Sub(c.faultsEnd) < recoveryTime || e.At.Sub(stale) < recoveryTime {
			return
		}
		ns := e.Key.Namespace
		holdsRoom := func(p *Pod) bool {
			return p.waiting() && !p.damaged && p.key.Namespace == ns && !p.bound.IsZero() && !stepsEnded(p.last)
		}
		if _, known := blocked[ns]; !known && c.isBlocked(e) && slices.ContainsFunc(c.pods, holdsRoom) {
			blocked[ns] = e
		}
		if e.Before != nil && e.After != nil && !isWaiting(e.After) && nodeOf(e.Before) == "" && nodeOf(e.After) != "" {
			delete(blocked, ns)
		}
	})
}

// isBlocked reports whether the API call shows that a TaskRun's pod exceeds a quota or is unschedulable.
func (f *Facts) isBlocked(e apiserver.Exchange) bool {
	if e.Committed() {
		return e.After != nil && !isWaiting(e.After) && slices.ContainsFunc(apiserver.As[corev1.Pod](e.After).Status.Conditions,
			func(c corev1.PodCondition) bool { return c.Message == kubelet.NoRoom })
	}
	return createsPod(e.Request) && e.Code == 403 && slices.ContainsFunc(f.TaskRuns, func(run *Run) bool { return !run.Deleted && podOf(run.last) == e.Key })
}

func nodeOf(pod *apiserver.Object) string { return apiserver.As[corev1.Pod](pod).Spec.NodeName }
