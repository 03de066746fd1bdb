package main_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"

	program "millrace/examples/learn/exercises/program"
	"millrace/test/simulation/apiserver"
)

// A clusterModel makes random changes to a cluster, and knows the state that the controller must reach.
type clusterModel struct {
	*scenario

	random     *rand.Rand
	directory  *testDirectory
	running    *background
	finalized  map[string]bool // the pods that must have otherFinalizer
	ready      map[string]bool // the pods that must have the kubelet's condition
	lastChange int
}

var randomPods = []string{"web", "job", "other/web"}

// randomCluster runs the whole program. Each round changes the cluster during a fault, ends the fault, and compares the cluster with the model.
func randomCluster(s *scenario, random *rand.Rand) {
	m := &clusterModel{scenario: s, random: random, directory: &testDirectory{s: s}, finalized: map[string]bool{}, ready: map[string]bool{}}
	m.running = s.startController(m.directory)
	faults := m.faults()
	for _, n := range random.Perm(2 * len(faults)) {
		end := faults[n%len(faults)]()
		for range 2 + random.IntN(6) {
			m.change(pick(random, randomPods...))
			time.Sleep(pick(random, 0, microseconds(random), 20*time.Millisecond))
		}
		s.Server.Actor("garbage collector").Collect()
		end()
		s.Server.Actor("garbage collector").Collect()
		s.wait(reconnectTime)
		for _, name := range randomPods {
			m.verify(name)
		}
	}
}

// faults returns functions that each start a fault, and return the function that ends it.
func (m *clusterModel) faults() []func() (end func()) {
	return []func() func(){
		func() func() { return m.settle },
		func() func() { return m.holdEvents("pods") },
		func() func() { return m.holdEvents("configmaps") },
		func() func() { return m.rejectWrites(pick(m.random, "pods", "pods/status", "configmaps")) },
		func() func() {
			m.Printf("network: loses the responses to writes")
			m.lossy.Store(true)
			return func() { m.Printf("network: recovers"); m.lossy.Store(false) }
		},
		func() func() {
			m.Printf("directory: goes down")
			m.directory.down.Store(true)
			return func() { m.Printf("directory: is back"); m.directory.down.Store(false) }
		},
		func() func() {
			m.Printf("server: ends the watches with 410 Gone")
			m.Server.EndWatches(apiserver.Expire)
			return m.settle
		},
		func() func() {
			m.stop(m.running, "Controller.Run")
			return func() { m.running = m.startController(m.directory) }
		},
	}
}

func (m *clusterModel) change(name string) {
	synctest.Wait() // otherwise the controller could finish a pod's deletion between this read and this write
	m.lastChange++
	pod, template := m.pod(name), pick(m.random, "", "style", "plain")
	if pod == nil {
		m.finalized[name], m.ready[name] = false, false
		m.createPod(name, template)
		return
	}
	switch m.random.IntN(8) {
	case 0:
		image := fmt.Sprint("v", m.lastChange)
		m.changePod(name, fmt.Sprintf("user: updates %s to %s", name, image), func(p *corev1.Pod) { p.Spec.Containers[0].Image = image })
	case 1:
		annotations := pick(m.random, nil, map[string]string{program.BadgeAnnotation: template}, map[string]string{program.BadgeAnnotation: template})
		m.changePod(name, fmt.Sprintf("user: sets the annotations of %s to %q", name, annotations), func(p *corev1.Pod) { p.Annotations = annotations })
	case 2:
		m.finalized[name] = !m.finalized[name] && pod.DeletionTimestamp == nil
		m.setFinalizer(name, otherFinalizer, m.finalized[name])
	case 3:
		m.deletePod(name)
	case 4:
		m.ready[name] = true
		m.markReady(name)
	case 5:
		m.damageBadge(name)
	default:
		template = pod.Namespace + "/" + pick(m.random, "style", "plain")
		if _, exists := m.Server.Object("configmaps", keyOf(template)); exists && m.random.IntN(3) == 0 {
			m.deleteConfigMap(template)
		} else {
			m.setTemplate(template, fmt.Sprint("{image} in style ", m.lastChange))
		}
	}
}

// damageBadge changes or deletes a badge. It skips a badge that the cache has not seen, because no informer could report that deletion after a relist.
func (m *clusterModel) damageBadge(name string) {
	remove := m.random.IntN(2) == 0
	for _, badge := range m.badges(name) {
		key := program.Key(badge)
		if !remove {
			m.setTemplate(key, fmt.Sprint("forged ", m.lastChange))
		} else if cached := m.controller.Load().ConfigMaps.Cache.Get(key); cached != nil && cached.GetUID() == badge.UID {
			m.deleteConfigMap(key)
		}
	}
}

func (m *clusterModel) verify(name string) {
	const advice = "Look in the log for an error that was not retried, or a change that was not enqueued."
	pod := m.pod(name)
	if pod == nil {
		m.requiref(!m.directory.has(name), "%s is gone, but it is still in the directory.", name)
		m.requiref(!m.finalized[name], "%s is gone, so you removed another controller's finalizer.", name)
		return
	}
	m.requiref(slices.Contains(pod.Finalizers, otherFinalizer) == m.finalized[name], "you undid another controller's change to the finalizers of %s.", name)
	m.requiref(!m.ready[name] || len(m.conditions(name, corev1.PodReady)) == 1, "you removed the kubelet's Ready condition from %s.", name)
	template, wanted := pod.Annotations[program.BadgeAnnotation]
	wanted = wanted && pod.DeletionTimestamp == nil
	m.requiref(slices.Contains(pod.Finalizers, program.Finalizer) == wanted && m.directory.has(name) == wanted,
		"%s has the finalizers %q. In the directory: %t. Wants a badge: %t. %s", name, pod.Finalizers, m.directory.has(name), wanted, advice)
	if !wanted {
		return
	}
	text, status := "{image}", corev1.ConditionTrue
	if stored, exists := m.Server.Object("configmaps", keyOf(pod.Namespace+"/"+template)); exists {
		text = apiserver.As[corev1.ConfigMap](stored).Data[program.TextKey]
	} else if template != "" {
		status = corev1.ConditionFalse
	}
	if status == corev1.ConditionTrue {
		m.requireBadge(name, strings.ReplaceAll(text, "{image}", pod.Spec.Containers[0].Image), advice)
	}
	condition := m.requireCondition(name, status, advice)
	m.requiref(condition.ObservedGeneration == pod.Generation, "the condition of %s has an old observedGeneration. %s", name, advice)
}
