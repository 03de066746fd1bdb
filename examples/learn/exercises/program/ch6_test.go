package main_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	program "millrace/examples/learn/exercises/program"
	"millrace/examples/learn/lab"
)

// startWithBadge creates the pod "web", starts a controller, and checks that the pod gets its badge. The controller keeps running.
func (s *scenario) startWithBadge(directory *testDirectory) (*background, *corev1.ConfigMap) {
	s.createPod("web", "")
	running := s.startController(directory)
	s.requiref(s.Count("controller: reconciles") > 0, "web was never reconciled. Run must start both informers, and then the workers.")
	s.requiref(len(s.ConfigMaps()) == 0 || len(s.badges("web")) > 0,
		"you created a ConfigMap that web does not control, so it would never be garbage collected. "+
			"It needs an owner reference with the pod's UID and Controller set to true.")
	return running, s.requireBadge("web", "v1", "syncBadge must create it.")
}

func TestChapter6(t *testing.T) {
	check(t, "creates a badge", func(s *scenario) {
		_, badge := s.startWithBadge(nil)
		owner := metav1.GetControllerOf(badge)
		s.requiref(owner.APIVersion == "v1" && owner.Kind == "Pod" && owner.Name == "web",
			`the garbage collector cannot find the owner %+v. It needs APIVersion "v1", Kind "Pod" and the pod's name.`, *owner)
		s.createPod("other/web", "")
		s.settle()
		s.requireBadge("other/web", "v1", "Create it in the pod's namespace.")
	})

	check(t, "creates one badge although the cache is stale", func(s *scenario) {
		s.startController(nil)
		release := s.holdEvents("configmaps")
		s.createPod("web", "")
		s.settle()
		s.SetImage("web", "v2")
		s.settle()
		release()
		s.requireBadge("web", "v2", "The image changed before the badge reached the cache. Update the badge when it arrives.")
	})

	check(t, "updates the badge, and retries a rejected write", func(s *scenario) {
		s.startWithBadge(nil)
		accept := s.rejectWrites("configmaps")
		s.SetImage("web", "v2")
		s.settle()
		accept()
		s.requireBadge("web", "v2", "Update a badge whose text is wrong, and return the error if that fails.")
	})

	check(t, "repairs the badge", func(s *scenario) {
		_, badge := s.startWithBadge(nil)
		s.setTemplate(badge.Name, "forged")
		s.settle()
		s.requireBadge("web", "v1", "The pod did not change, so enqueueOwner must add the key of the badge's owner, including its namespace.")
		s.Printf("user: removes all data from the badge")
		must(s.Server.Actor("user").Patch("configmaps", "", keyOf(badge.Name), `{"data":null}`))
		s.settle()
		s.requireBadge("web", "v1", "Its Data may be nil.")
		s.deleteConfigMap(badge.Name)
		s.settle()
		s.requireBadge("web", "v1", "For a deletion, enqueueOwner finds the owner in old, because current is nil.")
	})

	check(t, "keeps the badge's other metadata", func(s *scenario) {
		_, badge := s.startWithBadge(nil)
		s.changeConfigMap(badge.Name, "user: gives the badge more metadata, and changes its text", func(c *corev1.ConfigMap) {
			c.Labels, c.Annotations, c.Data = map[string]string{"team": "a"}, map[string]string{"note": "b"}, nil
			c.Finalizers = []string{"example.com/backup"}
			c.OwnerReferences = slices.Insert(c.OwnerReferences, 0, metav1.OwnerReference{APIVersion: "v1", Kind: "Service", Name: "web", UID: "1"})
		})
		s.settle()
		badge = s.requireBadge("web", "v1", "Its controller need not be its first owner.")
		s.requiref(badge.Labels["team"] == "a" && badge.Annotations["note"] == "b" && len(badge.Finalizers) == 1 && len(badge.OwnerReferences) == 2,
			"your update removed a user's label, annotation, finalizer or owner. "+
				"An update replaces the whole object, so start from a DeepCopy of the cached one.")
		s.changeConfigMap(badge.Name, "user: removes the finalizer", func(c *corev1.ConfigMap) { c.Finalizers = nil })
		s.deleteConfigMap(badge.Name)
		s.settle()
		s.requireBadge("web", "v1", "Its controller need not be its first owner. Use metav1.GetControllerOf.")
	})

	check(t, "enqueues the old and the new controller", func(s *scenario) {
		s.createPod("job", "")
		s.createPod("web", "")
		s.startController(nil)
		owner := func(name string) metav1.OwnerReference {
			return metav1.OwnerReference{APIVersion: "v1", Kind: "Pod", Name: name, UID: s.pod(name).UID, Controller: new(true)}
		}
		s.requiref(s.reconciles("web", func() { s.createConfigMap("extra", "", owner("web")) }) > 0,
			"a ConfigMap that web controls was created, and web was not reconciled. For a creation, old is nil.")
		var current int
		old := s.reconciles("web", func() {
			current = s.reconciles("job", func() {
				s.changeConfigMap("extra", "user: makes job the controller of extra", func(c *corev1.ConfigMap) { c.OwnerReferences[0] = owner("job") })
			})
		})
		s.requiref(old > 0 && current > 0, "a ConfigMap moved from web to job, and one of them was not reconciled. Enqueue the owners of both old and current.")
	})

	check(t, "ignores other owners", func(s *scenario) {
		s.startWithBadge(nil)
		for n, other := range []struct {
			apiVersion, kind string
			controller       bool
			advice           string
		}{
			{"apps/v1", "Deployment", true, "Check the owner's kind."},
			{"v1", "ReplicationController", true, "Check the owner's kind."},
			{"example.com/v1", "Pod", true, "Check the owner's APIVersion too, because another API group can have the same kind."},
			{"v1", "Pod", false, "Follow only the reference that has Controller set to true."},
		} {
			owner := metav1.OwnerReference{APIVersion: other.apiVersion, Kind: other.kind, Name: "web", UID: "1", Controller: &other.controller}
			s.requiref(s.reconciles("web", func() { s.createConfigMap(fmt.Sprint("settings-", n), "", owner) }) == 0,
				"the pod web was reconciled because of a ConfigMap that it does not control. %s", other.advice)
		}
	})

	check(t, "runs two workers", func(s *scenario) {
		s.Printf("server: is slow to create ConfigMaps")
		s.Hold("create configmaps")
		for _, name := range []string{"web", "job", "db"} {
			s.createPod(name, "")
		}
		s.startController(nil)
		s.requiref(s.Count("controller: reconciles") == 2, "%d reconciles run at once. Run two workers, and do not hold a lock during a request.",
			s.Count("controller: reconciles"))
	})

	check(t, "waits for the pod cache", func(s *scenario) {
		s.Printf("server: is slow to list pods")
		s.Hold("list pods")
		s.startController(nil)
		queue := testQueue{s, s.controller.Load().Queue}
		queue.add("learn/web")
		s.settle()
		s.requiref(queue.get()() == "learn/web",
			"a worker took a key before the pod cache had synced, when every pod seems to be deleted. Wait for both informers.")
	})

	check(t, "waits for both caches, and then writes nothing", func(s *scenario) {
		running, _ := s.startWithBadge(nil)
		s.stop(running, "Controller.Run")
		badgeWrites := func() int {
			return s.Count("served create configmaps") + s.Count("served update configmaps") + s.Count("served patch configmaps")
		}
		release, writes, gets := s.Hold("list configmaps"), badgeWrites(), s.Count("program: gets")
		s.Printf("server: is slow to list ConfigMaps")
		s.requiref(s.reconciles("web", func() { s.startController(nil) }) == 0,
			"web was reconciled before the ConfigMap cache had synced, when every badge seems to be missing. Wait for both informers.")
		release()
		s.settle()
		s.requiref(badgeWrites() == writes,
			"the badge was already correct, and you wrote it again. With many pods, each restart would flood the server. Compare with the cache first.")
		s.requiref(s.Count("program: gets") == gets, "you read from the server, although the object is in the cache. That costs a request for every reconcile.")
	})

	check(t, "stops while it waits for the caches", func(s *scenario) {
		s.Hold("list configmaps")
		s.Printf("server: is slow to list ConfigMaps")
		s.createPod("web", "")
		defer lab.Shuffle(1)()
		for range 20 { // a worker that starts after the cancellation takes a key only if it runs before ShutDown
			s.stop(s.startController(nil), "Controller.Run")
		}
		s.requiref(s.Count("controller: reconciles") == 0, "web was reconciled although a cache never synced. If ctx is done first, return without workers.")
	})

	check(t, "does not overwrite what the cache has not seen", func(s *scenario) {
		_, badge := s.startWithBadge(nil)
		s.holdEvents("configmaps")
		s.deleteConfigMap(badge.Name)
		s.setTemplate(badge.Name, "precious")
		s.SetImage("web", "v2")
		s.settle()
		s.requiref(s.ConfigMaps()[0].Data[program.TextKey] == "precious",
			"a user replaced the badge with their own ConfigMap, and you overwrote it. Send the cached resourceVersion, so that a stale write fails.")
	})

	check(t, "leaves another user's ConfigMap alone", func(s *scenario) {
		running, badge := s.startWithBadge(nil)
		s.stop(running, "Controller.Run")
		s.deleteConfigMap(badge.Name)
		s.setTemplate(badge.Name, "precious")
		s.startController(nil)
		all := s.ConfigMaps()
		s.requiref(len(all) == 1 && all[0].Data[program.TextKey] == "precious" && len(all[0].OwnerReferences) == 0,
			"a user's ConfigMap had the badge's name, and you overwrote it. Check that the pod controls a ConfigMap before you change it.")
		s.deleteConfigMap(badge.Name)
		s.wait(5 * time.Minute)
		s.requireBadge("web", "v1", "The other ConfigMap had no owner, so its deletion enqueued nothing. Return an error while the name is taken.")
	})

	check(t, "leaves the badge of an earlier pod alone", func(s *scenario) {
		running, badge := s.startWithBadge(nil)
		s.stop(running, "Controller.Run")
		s.changeConfigMap(badge.Name, "user: gives the badge another text, and the UID of an earlier pod named web", func(c *corev1.ConfigMap) {
			c.OwnerReferences[0].UID, c.Data[program.TextKey] = "earlier", "precious"
		})
		s.startController(nil)
		s.requiref(s.ConfigMaps()[0].Data[program.TextKey] == "precious",
			"you took over a ConfigMap of an earlier pod, which the garbage collector will delete. Compare the owner's UID, not its name.")
	})

	check(t, "retries after AlreadyExists", func(s *scenario) {
		_, badge := s.startWithBadge(nil)
		accept := s.rejectWrites("configmaps")
		s.deleteConfigMap(badge.Name)
		s.settle()
		deliver := s.holdEvents("configmaps")
		s.createConfigMap(badge.Name, "precious")
		accept()
		deliver()
		s.requiref(s.ConfigMaps()[0].Data[program.TextKey] == "precious",
			"Create returned AlreadyExists for a user's ConfigMap, and you overwrote it. Return the error, and decide when the cache has the object.")
		s.deleteConfigMap(badge.Name)
		s.wait(5 * time.Minute)
		s.requireBadge("web", "v1", "AlreadyExists does not mean that the ConfigMap is yours, or that its text is right. Return that error too.")
	})

	check(t, "creates one badge although a response is lost", func(s *scenario) {
		accept := s.rejectWrites("configmaps")
		s.createPod("web", "")
		running := s.startController(nil)
		s.holdEvents("configmaps")
		s.Printf("network: loses the responses to writes")
		s.lossy.Store(true)
		accept()
		s.stop(running, "Controller.Run")
		s.requireBadge("web", "v1", "Return the error of Create, so that the pod is retried.")
	})
}
