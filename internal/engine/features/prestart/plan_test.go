package prestart

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

// Guarantees 1, 2 and 4: a task's pod is created early, once the preceding tasks' pods are scheduled. An unusable pod is deleted. Retries are limited.
func TestPlanCreatesAndDeletesPrestartedPods(t *testing.T) {
	now := time.Unix(1000, 0)
	b := []Upcoming{upcoming("b", "a")}
	for name, tc := range map[string]struct {
		o    observation
		want string
	}{
		"predecessor is bound":     {observation{upcoming: b}, "try b, room 10"},
		"one predecessor is not":   {observation{upcoming: []Upcoming{upcoming("b", "a", "unbound"), upcoming("c", "a")}}, "try c, room 10"},
		"pod exists":               {observation{upcoming: b, pods: pods(waitingPod("b"))}, "room 9"},
		"pod is not cached yet":    {observation{upcoming: b, attempts: map[string]attempt{"b": {uncached: true, closed: true}}}, "room 9"},
		"pod was given up":         {observation{upcoming: b, attempts: map[string]attempt{"b": {closed: true}}}, "room 10"},
		"too many tries":           {observation{upcoming: b, attempts: map[string]attempt{"b": {tries: maxTries}}}, "room 10"},
		"paused":                   {observation{upcoming: b, attempts: map[string]attempt{"b": {notBefore: now.Add(time.Second)}}}, "room 10, requeue 1s"},
		"task was skipped":         {observation{pods: pods(waitingPod("b"))}, "delete b-pod: unneeded, room 10"},
		"TaskRun will adopt it":    {observation{pods: pods(waitingPod("b")), adoptable: map[string]bool{"b": true}}, "room 9"},
		"pod failed":               {observation{upcoming: b, pods: pods(waitingPod("b", rejectedBy("n1", "Evicted")))}, "delete b-pod: failed, room 10"},
		"pod is unschedulable":     {observation{upcoming: b, pods: pods(waitingPod("b", pending(noCPU)))}, "delete b-pod: unschedulable, room 10"},
		"group's predecessor left": {observation{upcoming: b, pods: pods(waitingPod("b", inGroup))}, "delete b-pod: gave_way, room 10"},
	} {
		tc.o.predecessors = map[string]podPlacement{"a": {node: "n1"}}
		a := plan(tc.o, now)
		var got []string
		for _, d := range a.deletions {
			got = append(got, fmt.Sprintf("delete %s: %s", d.pod.Name, d.why))
		}
		for _, u := range a.candidates {
			got = append(got, "try "+u.Run.Name)
		}
		if got = append(got, fmt.Sprint("room ", a.room)); a.requeue != 0 {
			got = append(got, fmt.Sprint("requeue ", a.requeue))
		}
		if got := strings.Join(got, ", "); got != tc.want {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

func pods(list ...*corev1.Pod) []*corev1.Pod { return list }

// Guarantee 7: a prestarted pod may mount a ReadWriteOnce PVC only if a preceding task's pod mounts it on the same node.
func TestPrestartedPodMountsAReadWriteOncePVCOnlyOnThePrecedingTasksNode(t *testing.T) {
	claims := map[string]claimUse{"rwo": onItsNode, "other": onItsNode, "rwx": onAnyNode, "rwop": notAtAll}
	for name, tc := range map[string]struct {
		pod, predecessor []option
		want             bool
	}{
		"no PVC":                       {nil, nil, true},
		"same group and PVC":           {[]option{inGroup, mounts("rwo")}, []option{inGroup, mounts("rwo")}, true},
		"same assistant and PVC":       {[]option{assisted, mounts("rwo")}, []option{assisted, mounts("rwo")}, true},
		"first pod of its group":       {[]option{inGroup, mounts("rwx")}, nil, false},
		"first pod to mount a PVC":     {[]option{inGroup, mounts("rwo"), mounts("other")}, []option{inGroup, mounts("rwo")}, false},
		"bound to another node":        {[]option{inGroup, mounts("rwo"), boundTo("n2")}, []option{inGroup, mounts("rwo")}, false},
		"coscheduling off":             {[]option{mounts("rwo")}, []option{mounts("rwo")}, false},
		"coscheduling off, shared PVC": {[]option{mounts("rwx")}, nil, true},
		"ReadWriteOncePod":             {[]option{inGroup, mounts("rwop")}, []option{inGroup, mounts("rwop")}, false},
		"missing PVC":                  {[]option{mounts("missing")}, nil, false},
	} {
		predecessor := placementOf(realPod("a", append(tc.predecessor, boundTo("n1"))...))
		if got := followsPredecessors(waitingPod("b", tc.pod...), []podPlacement{predecessor}, claims); got != tc.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestPVCAccessModeLimitsTheNodesThatAPrestartedPodCanUse(t *testing.T) {
	for _, tc := range []struct {
		mode  corev1.PersistentVolumeAccessMode
		phase corev1.PersistentVolumeClaimPhase
		want  claimUse
	}{
		{corev1.ReadWriteOnce, corev1.ClaimBound, onItsNode},
		{corev1.ReadWriteOncePod, corev1.ClaimBound, notAtAll},
		{corev1.ReadWriteMany, corev1.ClaimBound, onAnyNode},
		{corev1.ReadOnlyMany, corev1.ClaimBound, onAnyNode},
		{corev1.ReadWriteMany, corev1.ClaimPending, onItsNode},
	} {
		claim := &corev1.PersistentVolumeClaim{}
		claim.Spec.AccessModes, claim.Status.Phase = []corev1.PersistentVolumeAccessMode{tc.mode}, tc.phase
		if got := claimUseOf(claim); got != tc.want {
			t.Errorf("%s, %s: got %d, want %d", tc.mode, tc.phase, got, tc.want)
		}
		if claim.DeletionTimestamp = new(metav1.Now()); claimUseOf(claim) != notAtAll {
			t.Errorf("%s: a PVC that is being deleted may be mounted", tc.mode)
		}
	}
}

// These messages have the formats of the scheduler's FitError and of the ResourceQuota admission plugin.
const (
	noVictims  = " preemption: 0/3 nodes are available: 1 Preemption is not helpful for scheduling, 2 No preemption victims found for incoming pod."
	notHelpful = " preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling."
	noCPU      = "0/3 nodes are available: 1 node(s) were unschedulable, 2 Insufficient cpu." + noVictims
	tooBig     = "0/3 nodes are available: 3 Insufficient cpu." + notHelpful
	noSuchNode = "0/3 nodes are available: 3 node(s) didn't match Pod's node affinity/selector." + notHelpful
	noPeer     = "0/3 nodes are available: 3 node(s) didn't match pod affinity rules." + notHelpful
	overQuota  = `TaskRun Pod exceeded available resources: pods "p" is forbidden: exceeded quota: q, `
	noPodQuota = overQuota + "requested: pods=1, used: pods=2, limited: pods=2"
)

func TestLackingResourcesAreParsedFromSchedulerAndQuotaMessages(t *testing.T) {
	for _, tc := range []struct {
		parse         func(string) []corev1.ResourceName
		message, want string
	}{
		{schedulerLacks, noCPU, "[cpu]"},
		{schedulerLacks, "0/2 nodes are available: 1 Insufficient memory, 1 Too many pods, 2 Insufficient nvidia.com/gpu.", "[memory nvidia.com/gpu pods]"},
		{schedulerLacks, "0/1 nodes are available: 1 node(s) exceed max volume count.", "[(volumes)]"},
		{schedulerLacks, "0/1 nodes are available: 1 node(s) didn't satisfy existing pods anti-affinity rules.", "[(same namespace)]"},
		{schedulerLacks, tooBig, "[]"},
		{schedulerLacks, noSuchNode, "[]"},
		{quotaLacks, noPodQuota, "[pods]"},
		{quotaLacks, overQuota + "requested: count/pods=1,limits.memory=1Gi,requests.cpu=500m, used: count/pods=9,limits.memory=2Gi,requests.cpu=1, " +
			"limited: count/pods=9,limits.memory=2Gi,requests.cpu=1", "[cpu memory pods]"},
		{quotaLacks, overQuota + "requested: requests.cpu=2, used: requests.cpu=500m, limited: requests.cpu=1500m", "[]"},
		{quotaLacks, overQuota + "requested: cpu=1e999999999, used: cpu=1, limited: cpu=1", "[pods]"},
		{quotaLacks, "exceeded quota", "[pods]"},
	} {
		if got := fmt.Sprint(tc.parse(tc.message)); got != tc.want {
			t.Errorf("%s: got %s, want %s", tc.message, got, tc.want)
		}
	}
}

func FuzzLackingResources(f *testing.F) {
	f.Add(noCPU)
	f.Add(noPodQuota)
	f.Fuzz(func(t *testing.T, message string) {
		for _, name := range slices.Concat(schedulerLacks(message), quotaLacks(message)) {
			if !strings.Contains(message, string(name)) && name != anyPod && name != anyVolume && name != anyNeighbour {
				t.Errorf("%q is not in the message", name)
			}
		}
	})
}

// Guarantees 5 and 6: a prestarted pod is deleted only if that could free resources that a blocked pod needs.
func TestPrestartedPodIsDeletedIfItMayBlockAnotherPod(t *testing.T) {
	start := time.Unix(0, 0).Truncate(windowPeriod)
	blocked := func(options ...option) shortage {
		pod := realPod("x", append([]option{ofOtherRun}, options...)...)
		pod.CreationTimestamp.Time = start
		return podShortage(pod)
	}
	selects := func(pool string) option {
		return func(p *corev1.Pod) { p.Spec.NodeSelector = map[string]string{"pool": pool} }
	}
	sameRun := func(p *corev1.Pod) { p.Labels[crds.LabelPipelineRunUID] = "run-uid" }
	elsewhere := func(p *corev1.Pod) { p.Namespace = "elsewhere" }
	quota := shortage{kind: exceedsQuota, namespace: "ci", resources: []corev1.ResourceName{anyPod}}
	const late = 2 * time.Minute
	for name, tc := range map[string]struct {
		shortage shortage
		pod      []option
		after    time.Duration
		want     string
	}{
		"quota":                         {quota, nil, time.Hour + late, "true 0s"},
		"quota of another namespace":    {quota, []option{elsewhere}, 0, "false 0s"},
		"no CPU":                        {blocked(pending(noCPU)), []option{usesCPU, elsewhere}, 59 * time.Second, "true 0s"},
		"no CPU, none requested":        {blocked(pending(noCPU)), nil, 0, "false 0s"},
		"no CPU in another pool":        {blocked(pending(noCPU), selects("a")), []option{usesCPU, selects("b")}, 0, "false 0s"},
		"no CPU for long":               {blocked(pending(noCPU)), []option{usesCPU}, late, "false 3m0s"},
		"no CPU for long, in a window":  {blocked(pending(noCPU)), []option{usesCPU}, time.Hour + 19*time.Second, "true 0s"},
		"no CPU for long, same run":     {blocked(pending(noCPU), sameRun), []option{usesCPU}, late, "true 0s"},
		"too big for any node":          {blocked(pending(tooBig)), []option{usesCPU}, 0, "false 0s"},
		"no such node":                  {blocked(pending(noSuchNode)), []option{usesCPU}, 0, "false 0s"},
		"same coscheduling group":       {blocked(pending(noPeer), inGroup), []option{inGroup}, late, "true 0s"},
		"assistant is starting":         {blocked(pending(noPeer), assisted), nil, 0, "false 5m0s"},
		"assistant has no node":         {blocked(pending(noPeer), assisted), nil, windowPeriod, "true 0s"},
		"kubelet":                       {blocked(rejectedBy("n1", "OutOfpods")), []option{boundTo("n1")}, 0, "true 0s"},
		"kubelet of another node":       {blocked(rejectedBy("n1", "OutOfpods")), []option{boundTo("n2")}, 0, "false 0s"},
		"kubelet, pod has no node":      {blocked(rejectedBy("n1", "OutOfcpu")), []option{usesCPU}, 0, "true 0s"},
		"kubelet, long ago":             {blocked(rejectedBy("n1", "OutOfpods")), []option{boundTo("n1")}, windowPeriod, "false 0s"},
		"kubelet, for another resource": {blocked(rejectedBy("n1", "OutOfmemory")), []option{usesCPU}, 0, "false 0s"},
	} {
		must, recheck := mustGiveWay(footprintOf(waitingPod("b", tc.pod...)), []shortage{tc.shortage}, start.Add(tc.after))
		if got := fmt.Sprint(must, recheck); got != tc.want {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}
