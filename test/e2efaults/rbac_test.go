//go:build e2e

package e2efaults

import (
	"slices"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

// withoutPermission revokes a permission during a run. The controller must back off, and recover once the permission is restored.
func withoutPermission(resource string, verbs ...string) func(*testEnv) {
	return func(s *testEnv) {
		s.start()
		s.createRunning("before", sleeps(15))
		restore := s.revokeVerbs(resource, verbs...)
		from := time.Now()
		s.proxy.Reset() // drop the open watches, because RBAC is checked only when a watch starts
		s.create("during", quick)
		s.awaitStatusCode(from, 403)
		time.Sleep(15 * time.Second)
		s.checkBackoff(from)
		restore()
		s.succeeds("before", "during")
	}
}

// withoutCreatingPods revokes the controller's permission to create pods. A run must wait, and succeed once the permission is restored.
func withoutCreatingPods(s *testEnv) {
	s.start()
	restore := s.revokeVerbs("pods", "create")
	s.checkRejectedPod(403, "cannot create resource", restore)
}

// withoutDeletingPods cancels a run while the controller may not delete pods. The pod must be deleted once the
// permission is restored.
func withoutDeletingPods(s *testEnv) {
	s.start()
	s.createRunning("a", sleeps(600))
	restore := s.revokeVerbs("pods", "delete")
	from := time.Now()
	s.kubectl("", "patch", "taskrun", "a", "--type=merge", "--patch", `{"spec":{"status":"TaskRunCancelled"}}`)
	s.awaitStatusCode(from, 403)
	time.Sleep(10 * time.Second)
	restore()
	s.completes("a", "TaskRunCancelled")
	s.awaitPodDeleted("a")
}

// revokeVerbs removes verbs on a resource from the scenario's ClusterRole, and returns a function that restores them.
func (s *testEnv) revokeVerbs(resource string, verbs ...string) (restore func()) {
	s.t.Helper()
	roles := s.cluster.RbacV1().ClusterRoles()
	role, err := roles.Get(s.ctx, s.account(), metav1.GetOptions{})
	s.must(err)
	setRules := func(rules []rbacv1.PolicyRule) {
		role.Rules = rules
		role, err = roles.Update(s.ctx, role, metav1.UpdateOptions{})
		s.must(err)
		time.Sleep(propagationDelay)
	}
	shipped := role.Rules
	setRules(withoutVerbs(shipped, resource, verbs))
	return func() { setRules(shipped) }
}

// withoutVerbs returns the RBAC rules without the given verbs for one resource. A rule for several resources is split, so that the others keep the verbs.
func withoutVerbs(rules []rbacv1.PolicyRule, resource string, verbs []string) (remaining []rbacv1.PolicyRule) {
	for _, rule := range rules {
		for _, name := range rule.Resources {
			single := *rule.DeepCopy()
			single.Resources = []string{name}
			if name == resource {
				single.Verbs = slices.DeleteFunc(single.Verbs, func(verb string) bool { return slices.Contains(verbs, verb) })
			}
			if len(single.Verbs) > 0 {
				remaining = append(remaining, single)
			}
		}
	}
	return remaining
}

// tokenRotated replaces the token file before the old token becomes invalid, as the kubelet does. The controller
// must keep working without a restart.
func tokenRotated(s *testEnv) {
	revoke := s.useRevocableToken()
	s.start()
	s.createRunning("a", sleeps(100))
	s.writeToken(s.replica, nil)
	time.Sleep(70 * time.Second) // client-go reads the file once a minute
	revoke()
	time.Sleep(12 * time.Second) // the API server caches successful authentication for 10 s
	s.create("b", quick)
	s.succeeds("a", "b")
	from := time.Now()
	s.proxy.Reset() // force the watches to authenticate again
	s.awaitWatch(crds.ResourceTaskRuns, from, waitLimit)
}

// tokenRevoked revokes the controller's token, and provides a new one only after a delay. During the delay, the controller loses its Lease.
func tokenRevoked(s *testEnv) {
	revoke := s.useRevocableToken()
	s.start()
	s.createRunning("a", sleeps(15))
	revoke()
	from := time.Now()
	s.proxy.Reset()
	s.create("b", quick)
	s.awaitStatusCode(from, 401)
	time.Sleep(20 * time.Second)
	s.writeToken(s.replica, nil)
	s.succeeds("a", "b")
}

// useRevocableToken gives the controller a token that is bound to a Secret. The returned function revokes the token by
// deleting the Secret.
func (s *testEnv) useRevocableToken() (revoke func()) {
	s.t.Helper()
	secrets := s.cluster.CoreV1().Secrets(s.ns)
	secret, err := secrets.Create(s.ctx, &corev1.Secret{Name: "token"}, metav1.CreateOptions{})
	s.must(err)
	s.writeToken(s.replica, &authenticationv1.BoundObjectReference{Kind: "Secret", APIVersion: "v1", Name: secret.Name, UID: secret.UID})
	return func() { s.must(secrets.Delete(s.ctx, secret.Name, metav1.DeleteOptions{})) }
}
