package prestart

import (
	"cmp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/internal/engine/placement"
)

const (
	// freshFor is how long waiting pods give way continuously to a real pod that has no node.
	freshFor = time.Minute
	// After freshFor, they give way for windowLength in each windowPeriod. Windows are aligned to
	// the clock, so that many unschedulable pods cost no more than one.
	windowLength = 20 * time.Second
	windowPeriod = 5 * time.Minute
)

// A shortageKind says what stops a real pod.
type shortageKind int

const (
	noShortage      shortageKind = iota
	exceedsQuota                 // a ResourceQuota rejects the pod
	unschedulable                // the scheduler finds no node
	awaitsAssistant              // the pod's affinity assistant, which is not cached, may have no node
	kubeletRejected              // the pod's node had no room for it
)

// Pseudo-resources for the limits that are not in a container's requests.
const (
	anyPod       = corev1.ResourcePods
	anyVolume    = corev1.ResourceName("(volumes)")        // a node's limit on attached volumes
	anyNeighbour = corev1.ResourceName("(same namespace)") // anti-affinity and topology spread
)

// A shortage describes a real pod that cannot start, and what it lacks.
type shortage struct {
	kind      shortageKind
	since     time.Time
	resources []corev1.ResourceName

	namespace, runUID, group string
	node                     string // set for kubeletRejected
	nodeSelector             map[string]string
}

// A footprint is what a waiting pod takes from other pods.
type footprint struct {
	namespace, runUID, group string
	node                     string // empty until the pod is bound
	nodeSelector             map[string]string
	resources                []corev1.ResourceName
}

func footprintOf(pod *corev1.Pod) footprint {
	f := footprint{
		namespace: pod.Namespace, runUID: pod.Labels[crds.LabelPipelineRunUID], group: pod.Labels[placement.LabelGroup],
		node: pod.Spec.NodeName, nodeSelector: pod.Spec.NodeSelector, resources: []corev1.ResourceName{anyPod},
	}
	lists := []corev1.ResourceList{pod.Spec.Overhead}
	if r := pod.Spec.Resources; r != nil {
		lists = append(lists, r.Requests, r.Limits)
	}
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		lists = append(lists, c.Resources.Requests, c.Resources.Limits)
	}
	for _, list := range lists {
		for name, quantity := range list {
			if !quantity.IsZero() && !slices.Contains(f.resources, name) {
				f.resources = append(f.resources, name)
			}
		}
	}
	if len(claimNames(pod)) > 0 {
		f.resources = append(f.resources, anyVolume)
	}
	return f
}

// concerns reports whether a waiting pod could be in the real pod's way.
func (s shortage) concerns(f footprint) bool {
	lacked := slices.ContainsFunc(s.resources, func(name corev1.ResourceName) bool {
		return slices.Contains(f.resources, name) || name == anyNeighbour && s.namespace == f.namespace
	})
	switch s.kind {
	case exceedsQuota:
		return lacked && s.namespace == f.namespace
	case kubeletRejected:
		return lacked && (f.node == "" || f.node == s.node)
	case unschedulable, awaitsAssistant:
		return s.sharesGroup(f) || lacked && mayShareNode(s.nodeSelector, f.nodeSelector)
	default:
		return false
	}
}

// sharesGroup reports whether the waiting pod ties the real pod to a node, by pod affinity.
func (s shortage) sharesGroup(f footprint) bool {
	return s.group != "" && s.group == f.group && s.namespace == f.namespace
}

func mayShareNode(a, b map[string]string) bool {
	for label, value := range a {
		if other, ok := b[label]; ok && other != value {
			return false
		}
	}
	return true
}

// mustGiveWay reports whether a waiting pod must not exist now. If it may exist, recheck is the time
// until that changes without any event, or zero.
func mustGiveWay(f footprint, shortages []shortage, now time.Time) (must bool, recheck time.Duration) {
	intoPeriod := now.Sub(now.Truncate(windowPeriod))
	for _, s := range shortages {
		if !s.concerns(f) {
			continue
		}
		fresh := now.Sub(s.since) < freshFor
		isRelated := s.runUID == f.runUID || s.sharesGroup(f)
		switch {
		case s.kind == exceedsQuota, s.kind == kubeletRejected && fresh:
			return true, 0
		case s.kind == kubeletRejected: // a rejected pod has failed, and waits for nothing
		case s.kind == unschedulable && (fresh || isRelated):
			return true, 0
		case !fresh && intoPeriod < windowLength: // not while fresh, because the first pod of a run often precedes its affinity assistant
			return true, 0
		default:
			recheck = windowPeriod - intoPeriod
		}
	}
	return false, recheck
}

// podShortage returns what an unschedulable or rejected real pod lacks.
func podShortage(pod *corev1.Pod) shortage {
	s := shortage{
		namespace: pod.Namespace, runUID: pod.Labels[crds.LabelPipelineRunUID], group: pod.Labels[placement.LabelGroup],
		since: pod.CreationTimestamp.Time, nodeSelector: pod.Spec.NodeSelector,
	}
	if name, ok := kubetext.OutOfResource(pod.Status.Reason); ok {
		s.kind, s.node, s.resources = kubeletRejected, pod.Spec.NodeName, []corev1.ResourceName{name}
		s.since = cmp.Or(pod.Status.StartTime, &pod.CreationTimestamp).Time
		return s
	}
	condition, ok := unschedulableCondition(pod)
	if !ok {
		return shortage{}
	}
	s.kind, s.resources = unschedulable, schedulerLacks(condition.Message)
	if condition.LastTransitionTime.After(s.since) {
		s.since = condition.LastTransitionTime.Time
	}
	if len(s.resources) == 0 && pod.Annotations[placement.AnnotationAssistant] != "" && kubetext.ViolatesPodAffinity(condition.Message) {
		s.kind, s.resources = awaitsAssistant, []corev1.ResourceName{anyPod}
	}
	return s
}

func unschedulableCondition(pod *corev1.Pod) (corev1.PodCondition, bool) {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Reason == corev1.PodReasonUnschedulable {
			return c, pod.Spec.NodeName == ""
		}
	}
	return corev1.PodCondition{}, false
}

// schedulerLacks returns the resources that the scheduler's message names, if deleting a pod could
// free them.
func schedulerLacks(message string) (names []corev1.ResourceName) {
	if kubetext.PreemptionCannotHelp(message) {
		return nil
	}
	names = kubetext.LackingResources(message)
	if kubetext.ExceedsPodLimit(message) {
		names = append(names, anyPod)
	}
	if kubetext.ExceedsVolumeLimit(message) {
		names = append(names, anyVolume)
	}
	if kubetext.ConflictsWithOtherPods(message) {
		names = append(names, anyNeighbour)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// quotaLacks returns the resources that a quota's rejection names. It returns none if the pod
// alone exceeds a limit, and anyPod if the message has an unknown format.
func quotaLacks(message string) (names []corev1.ResourceName) {
	unknown := []corev1.ResourceName{anyPod}
	rejection, ok := kubetext.ParseQuotaRejection(message)
	if !ok {
		return unknown
	}
	requested, limited := kubetext.ParseQuantities(rejection.Requested), kubetext.ParseQuantities(rejection.Limited)
	if len(requested) == 0 {
		return unknown
	}
	for name, quantity := range requested {
		if limit, ok := limited[name]; ok && quantity.Cmp(limit) > 0 {
			return nil
		}
		for _, prefix := range []string{"requests.", "limits.", "count/"} {
			name = strings.TrimPrefix(name, prefix)
		}
		names = append(names, corev1.ResourceName(name))
	}
	slices.Sort(names)
	return slices.Compact(names)
}
