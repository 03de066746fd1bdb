package main_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	program "millrace/examples/learn/exercises/program"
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
		s.Printf("server: rejects writes of ConfigMaps")
		s.Reject("update configmaps", always)
		s.Reject("patch configmaps", always)
		s.SetImage("web", "v2")
		s.settle()
		s.Printf("server: accepts writes again")
		s.Reject("update configmaps", 0)
		s.Reject("patch configmaps", 0)
		s.wait(reconnectTime)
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

	check(t, "ignores owners of other kinds", func(s *scenario) {
		s.startWithBadge(nil)
		s.requiref(s.reconciles("web", func() {
			s.Printf("user: creates a ConfigMap that the Deployment web controls")
			owner := metav1.OwnerReference{APIVersion: "apps/v1", Kind: "Deployment", Name: "web", UID: "1", Controller: new(true)}
			must(s.Server.Actor("user").Create("configmaps", &corev1.ConfigMap{
				ObjectMeta: metav1.ObjectMeta{Namespace: "learn", Name: "settings", OwnerReferences: []metav1.OwnerReference{owner}},
			}))
		}) == 0, "the pod web was reconciled because of an owner that is a Deployment. Check the owner's kind.")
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
		s.stop(s.startController(nil), "Controller.Run")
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
}
