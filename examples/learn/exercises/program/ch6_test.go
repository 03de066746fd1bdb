package main_test

import (
	"context"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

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

	check(t, "gives pods with similar names their own badges", func(s *scenario) {
		long := strings.Repeat("w", 62)
		names := []string{"web.a", "web-a", "web-b", long + "1", long + "2"}
		for _, name := range names {
			s.createPod(name, "")
		}
		s.startController(nil)
		for _, name := range names {
			s.requireBadge(name, "v1", "No two pods may get the same name for their badges. The pod's UID is short and unique.")
		}
	})

	check(t, "enqueues the old and the new controller, and no other owner", everyChangeOfOwner)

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
		running := s.startController(nil)
		queue := testQueue{s, s.controller.Load().Queue}
		queue.add("learn/web")
		s.wait(15 * time.Minute)
		s.requiref(queue.get()() == "learn/web",
			"a worker took a key before the pod cache had synced, when every pod seems to be deleted. Wait for both informers, without a timeout.")
		s.stop(running, "Controller.Run")
	})

	check(t, "waits for both caches, and then writes nothing", func(s *scenario) {
		running, _ := s.startWithBadge(nil)
		s.stop(running, "Controller.Run")
		watches := s.Count("program: watches")
		s.disconnect()()
		s.requiref(s.Count("program: watches") == watches, "Controller.Run returned, but an informer is still running. Pass ctx to both.")
		badgeWrites := func() int {
			return s.Count("served create configmaps") + s.Count("served update configmaps") + s.Count("served patch configmaps")
		}
		release, writes, gets := s.Hold("list configmaps"), badgeWrites(), s.Count("program: gets")
		s.Printf("server: is slow to list ConfigMaps")
		s.requiref(s.reconciles("web", func() { s.startController(nil); s.wait(15 * time.Minute) }) == 0,
			"web was reconciled before the ConfigMap cache had synced, when every badge seems to be missing. Wait for both informers.")
		s.requiref(s.reconciles("web", func() { release(); s.wait(reconnectTime) }) > 0, "both caches have synced, but web was not reconciled.")
		s.requiref(badgeWrites() == writes,
			"the badge was already correct, and you wrote it again. With many pods, each restart would flood the server. Compare with the cache first.")
		s.requiref(s.Count("program: gets") == gets, "you read from the server, although the object is in the cache. That costs a request for every reconcile.")
	})

	check(t, "stops while it waits for the caches", func(s *scenario) {
		s.Hold("list configmaps")
		s.Printf("server: is slow to list ConfigMaps")
		s.createPod("web", "")
		defer lab.Shuffle(1)()
		for range 100 { // a worker that starts after the cancellation takes a key only if it runs before ShutDown
			s.stop(s.startController(nil), "Controller.Run")
		}
		s.requiref(s.Count("controller: reconciles") == 0, "web was reconciled although a cache never synced. If ctx is done first, return without workers.")
	})

	check(t, "changes only the text, and only in its own badge", badgeContract.inEverySituation)
	check(t, "does not overwrite what the cache has not seen", badgeContract.underEveryRace(2))
	check(t, "cancels the running reconciles", func(s *scenario) {
		s.createPod("web", "")
		s.requireCancellation(func(ctx context.Context, block func(context.Context)) {
			s.beforeWrite.Store(new(func(ctx context.Context, _ string) error { block(ctx); return ctx.Err() }))
			s.newController(&testDirectory{s: s}).Run(ctx)
		})
	})

	check(t, "returns every kind of error", badgeContract.underEveryError(2))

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
