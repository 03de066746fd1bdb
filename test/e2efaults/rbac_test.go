//go:build e2e

package e2efaults

import (
	"slices"
	"strconv"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/test/faultproxy"
)

// permissions returns the scenarios that revoke and restore the controller's RBAC permissions or token.
func permissions() []scenario {
	return []scenario{
		{name: "rbac-patch-taskruns-status-taken-and-given-back", numbers: []int{22}, try: withoutPermission("taskruns/status", "patch")},
		{name: "rbac-create-pods-taken-and-given-back", numbers: []int{22}, try: withoutCreatingPods},
		{name: "rbac-watch-taskruns-taken-and-given-back", numbers: []int{22}, try: withoutPermission("taskruns", "list", "watch")},
		{name: "rbac-watch-pods-taken-and-given-back", numbers: []int{22}, try: withoutPermission("pods", "list", "watch")},
		{name: "rbac-delete-pods-taken-and-given-back", numbers: []int{22}, try: withoutDeletingPods},
		{name: "token-rotated", numbers: []int{22}, try: tokenRotated, long: true},
		{name: "token-revoked-and-replaced-later", numbers: []int{22}, try: tokenRevoked, long: true},
	}
}

// revokeVerbs removes verbs on a resource from the scenario's ClusterRole, and returns a function that restores them.
func (s *testEnv) revokeVerbs(resource string, verbs ...string) (restoreVerbs func()) {
	s.t.Helper()
	role, err := s.cluster.rbac.ClusterRoles().Get(s.ctx, s.ns, metav1.GetOptions{})
	s.must(err)
	before := role.DeepCopy().Rules
	role.Rules = slices.DeleteFunc(without(role.Rules, resource, verbs), func(r rbacv1.PolicyRule) bool { return len(r.Verbs) == 0 })
	_, err = s.cluster.rbac.ClusterRoles().Update(s.ctx, role, metav1.UpdateOptions{})
	s.must(err)
	return func() {
		s.t.Helper()
		role, err := s.cluster.rbac.ClusterRoles().Get(s.ctx, s.ns, metav1.GetOptions{})
		s.must(err)
		role.Rules = before
		_, err = s.cluster.rbac.ClusterRoles().Update(s.ctx, role, metav1.UpdateOptions{})
		s.must(err)
	}
}

// without removes verbs from one resource. It splits the rules by resource, so that other resources keep those verbs.
func without(rules []rbacv1.PolicyRule, resource string, verbs []string) (all []rbacv1.PolicyRule) {
	for _, r := range rules {
		for _, one := range r.Resources {
			single := *r.DeepCopy()
			single.Resources = []string{one}
			if one == resource {
				single.Verbs = slices.DeleteFunc(single.Verbs, func(v string) bool { return slices.Contains(verbs, v) })
			}
			all = append(all, single)
		}
	}
	return all
}

func withoutPermission(resource string, verbs ...string) func(*testEnv) {
	return func(s *testEnv) {
		s.start()
		s.create("before", sleep15s)
		s.awaitRunning("before")
		restoreVerbs := s.revokeVerbs(resource, verbs...)
		s.sleep(2 * time.Second) // wait for the RBAC authorizer to see the change
		from := time.Now()
		s.proxy.Reset() // drop the open watches, because RBAC is checked only when a watch starts
		s.create("amidst", quick)
		s.forbidden(from)
		s.sleep(15 * time.Second)
		s.checkBackoff(from)
		restoreVerbs()
		s.succeeds("before")
		s.succeeds("amidst")
		s.checkRecovery()
	}
}

// checkBackoff fails if the controller retried a request that got HTTP 403 too often to have used exponential backoff.
func (s *testEnv) checkBackoff(from time.Time) {
	s.t.Helper()
	counts := map[string]int{}
	for _, x := range s.proxy.Exchanges() {
		if x.Code != 403 || x.Sent.Before(from) {
			continue
		}
		same := x.Request
		same.Nth = 0
		if counts[same.String()]++; counts[same.String()] > 18 {
			s.fatalf("a forbidden request was sent %d times in %v (I11): %s", counts[same.String()], time.Since(from).Round(time.Second), x)
		}
	}
}

// forbidden waits until a request sent after the given time gets HTTP 403.
func (s *testEnv) forbidden(from time.Time) { s.t.Helper(); s.awaitStatusCode(from, 403) }

func (s *testEnv) awaitStatusCode(from time.Time, code int) {
	s.t.Helper()
	s.eventually("the server to answer "+strconv.Itoa(code), func() bool {
		return slices.ContainsFunc(s.proxy.Exchanges(), func(x faultproxy.Exchange) bool { return x.Code == code && x.Sent.After(from) })
	})
}

// withoutCreatingPods revokes the controller's permission to create pods. A run must wait, and succeed once the permission is restored.
func withoutCreatingPods(s *testEnv) {
	s.start()
	restoreVerbs := s.revokeVerbs("pods", "create")
	s.sleep(2 * time.Second) // wait for the RBAC authorizer to see the change
	s.checkRejectedPod(403, "cannot create resource", func() {
		restoreVerbs()
		s.sleep(2 * time.Second)
	})
}

// withoutDeletingPods cancels a run while the controller may not delete pods. The pod must be deleted once the
// permission is restored.
func withoutDeletingPods(s *testEnv) {
	s.start()
	s.create("a", slow(600))
	s.awaitRunning("a")
	restoreVerbs := s.revokeVerbs("pods", "delete")
	s.sleep(2 * time.Second)
	from := time.Now()
	s.must(s.patch("a", `{"spec":{"status":"TaskRunCancelled"}}`))
	s.forbidden(from)
	s.sleep(10 * time.Second)
	restoreVerbs()
	s.ends("a", "TaskRunCancelled")
	s.awaitPodDeleted("a-pod")
	s.checkRecovery()
}

// revocable gives the controller a token that is bound to a Secret. The returned function revokes the token by
// deleting the Secret.
func (s *testEnv) revocable() (revoke func()) {
	s.t.Helper()
	secret, err := s.cluster.core.Secrets(s.ns).Create(s.ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "token"}}, metav1.CreateOptions{})
	s.must(err)
	s.giveToken(s.replica, &authenticationv1.BoundObjectReference{Kind: "Secret", APIVersion: "v1", Name: "token", UID: secret.UID})
	return func() {
		s.t.Helper()
		s.must(s.cluster.core.Secrets(s.ns).Delete(s.ctx, "token", metav1.DeleteOptions{}))
	}
}

// tokenRotated replaces the token file before the old token becomes invalid, as the kubelet does. The controller
// must keep working without a restart.
func tokenRotated(s *testEnv) {
	revoke := s.revocable()
	s.start()
	s.create("a", slow(100))
	s.awaitRunning("a")
	s.giveToken(s.replica, nil)
	s.sleep(70 * time.Second) // client-go reads the file once a minute
	revoke()
	s.sleep(12 * time.Second) // the API server caches successful authentication for 10 s
	from := time.Now()
	s.create("b", quick)
	s.succeeds("a")
	s.succeeds("b")
	s.proxy.Reset() // force the watches to authenticate again
	s.awaitRequest(from, waitLimit, faultproxy.Selector{Verb: "watch", Resource: "taskruns"})
	s.checkRecovery()
}

// tokenRevoked revokes the controller's token and replaces it only later. In between, the controller loses its
// Lease and cannot start.
func tokenRevoked(s *testEnv) {
	revoke := s.revocable()
	s.allowedExits = 1000
	s.start()
	s.create("a", sleep15s)
	s.awaitRunning("a")
	revoke()
	from := time.Now()
	s.proxy.Reset()
	s.create("b", quick)
	s.awaitStatusCode(from, 401) // the API server caches successful authentication for 10 s
	s.sleep(20 * time.Second)
	s.giveToken(s.replica, nil)
	s.succeeds("a")
	s.succeeds("b")
	s.checkRecovery()
}
