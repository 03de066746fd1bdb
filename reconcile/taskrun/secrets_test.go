package taskrun

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/reconcile"
	"millrace/test/util/fakeapi"
)

// A ServiceAccount can list a Secret twice or with an empty name. Duplicates are used once, and empty names are skipped.
func TestDuplicateAndUnnamedSecretsAreTolerated(t *testing.T) {
	c := newCluster(t,
		"metadata: {name: run}\nspec: {serviceAccountName: builder, taskSpec: {steps: [{name: a, image: x, script: x}, {name: b, image: unknown}]}}")
	c.rec.deps.Images = goldenConfig{Images: map[string]fakeImage{"unknown": {Entrypoint: []string{"run"}}}}
	c.server.accounts = map[string]*corev1.ServiceAccount{"builder": {
		Secrets:          []corev1.ObjectReference{{Name: "git"}, {}, {Name: "git"}},
		ImagePullSecrets: []corev1.LocalObjectReference{{}},
	}}
	c.server.secrets = map[string]*corev1.Secret{"git": {ObjectMeta: metav1.ObjectMeta{Name: "git",
		Annotations: map[string]string{"tekton.dev/git-0": "https://x"}}, Type: corev1.SecretTypeBasicAuth}}
	c.settle(nil)
	pod := c.pod()
	if pod == nil {
		t.Fatal("no pod", c.server.run.Status.Conditions)
	}
	if n := strings.Count(fmt.Sprint(pod.Spec.Containers[0].Args), "-basic-git"); n != 1 {
		t.Errorf("the secret is named %d times", n)
	}
	if c.reads("") > 0 {
		t.Error("the reconciler read a Secret with an empty name, which always fails")
	}
}

// reads returns the number of API reads of a Secret.
func (c *cluster) reads(secret string) int { return c.countCalls("get secret " + secret) }

// countCalls returns the number of recorded API calls that equal verb.
func (c *cluster) countCalls(verb string) int {
	n := 0
	for _, call := range c.server.Calls {
		if call == verb {
			n++
		}
	}
	return n
}

// reconcile runs one reconcile and fails the test on an error.
func (c *cluster) reconcile() reconcile.Result {
	c.t.Helper()
	result, err := c.rec.Reconcile(c.t.Context(), c.key())
	if err != nil {
		c.t.Fatal(err)
	}
	return result
}

// If RBAC forbids reading a Secret, the run stays Pending and its message names the missing permission.
func TestForbiddenSecretIsReported(t *testing.T) {
	c := newCluster(t, "metadata: {name: run}\nspec: {serviceAccountName: builder, taskSpec: {steps: [{name: a, image: x, script: x}]}}")
	c.server.accounts = map[string]*corev1.ServiceAccount{"builder": {ObjectMeta: metav1.ObjectMeta{Name: "builder"},
		Secrets: []corev1.ObjectReference{{Name: "git"}}}}
	c.server.Faults[0] = fakeapi.Forbidden
	result := c.reconcile()
	reported := c.server.run.Succeeded()
	if reported.Status != corev1.ConditionUnknown || reported.Reason != "Pending" ||
		!strings.Contains(reported.Message, `RBAC permission to get the Secrets that ServiceAccount "builder" lists: not for you`) {
		t.Errorf("%+v", reported)
	}
	if result.RequeueAfter <= 0 || c.pod() != nil {
		t.Errorf("%+v, pod %v", result, c.pod())
	}
	c.settle(nil)
	if c.pod() == nil {
		t.Error("no pod, though the secrets may be read now")
	}
}

func TestRunWaitsForPermissionToReadASecret(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "metadata: {name: run}\nspec: {serviceAccountName: builder, taskSpec: {steps: [{name: a, image: x, script: x}]}}")
		c.server.accounts = map[string]*corev1.ServiceAccount{"builder": {ObjectMeta: metav1.ObjectMeta{Name: "builder"},
			Secrets: []corev1.ObjectReference{{Name: "git"}}}}
		c.server.Faults[0] = fakeapi.Forbidden
		c.reconcile()
		time.Sleep(10 * time.Minute)
		c.server.Faults[len(c.server.Calls)+1] = fakeapi.Forbidden // fails the Secret read, which follows the TaskRun read
		c.reconcile()
		if got := c.server.run.Succeeded(); got.Reason != "Pending" || !strings.Contains(got.Message, "RBAC permission") {
			t.Errorf("%+v", got)
		}
	})
}

func TestForbiddenPullSecretIsReported(t *testing.T) {
	c := newCluster(t, "metadata: {name: run}\nspec: {podTemplate: {imagePullSecrets: [{name: pull}]}, taskSpec: {steps: [{name: a, image: private}]}}")
	c.rec.deps.Images = goldenConfig{Images: map[string]fakeImage{"private": {Entrypoint: []string{"run"}}}}
	c.server.secrets = map[string]*corev1.Secret{"pull": {ObjectMeta: metav1.ObjectMeta{Name: "pull"}}}
	c.server.forbidSecrets = true
	result := c.reconcile()
	reported := c.server.run.Succeeded()
	if reported.Reason != "Pending" || !strings.Contains(reported.Message, `get the pull secret "pull": not for you`) || result.RequeueAfter <= 0 {
		t.Errorf("%+v, %+v", reported, result)
	}
	c.server.forbidSecrets = false
	c.settle(nil)
	if c.pod() == nil {
		t.Error("no pod, though the secret may be read now")
	}
}

// A run that waits for quota is reconciled often, so its Secrets are cached for a minute.
func TestWaitingRunReadsSecretsOncePerMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "metadata: {name: run}\nspec: {serviceAccountName: builder, taskSpec: {steps: [{name: a, image: x, script: x}]}}")
		account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: "builder"}, Secrets: []corev1.ObjectReference{{Name: "git"}}}
		c.server.accounts = map[string]*corev1.ServiceAccount{"builder": account}
		git := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "git", Annotations: map[string]string{"tekton.dev/git-0": "https://x"}},
			Type: corev1.SecretTypeBasicAuth}
		c.server.secrets = map[string]*corev1.Secret{"git": git, "more": {ObjectMeta: metav1.ObjectMeta{Name: "more"}}}
		c.server.createErr = statusError(403, "Forbidden", `pods "run-pod" is forbidden: exceeded quota: compute`)
		for range 12 {
			c.reconcile()
			time.Sleep(10 * time.Second)
		}
		if n := c.reads("git"); n != 2 {
			t.Errorf("in two minutes the secret was read %d times", n)
		}
		account.Secrets = append(account.Secrets, corev1.ObjectReference{Name: "more"}) // invalidates the cached Secrets
		time.Sleep(30 * time.Second)                                                    // waits out the create backoff
		c.reconcile()
		if n := c.reads("more"); n != 1 {
			t.Errorf("another secret was read %d times", n)
		}
		c.server.createErr = nil
		c.settle(nil)
		if pod := c.pod(); pod == nil || !strings.Contains(fmt.Sprint(pod.Spec.Containers[0].Args), "-basic-git git=https://x") {
			t.Errorf("the pod lacks the cached credentials: %v", pod)
		}
		if len(c.rec.runStates.getActiveState(c.key()).secrets.secretNames) != 0 {
			t.Errorf("Secrets %v are still cached after the pod was created", c.rec.runStates.getActiveState(c.key()).secrets.secretNames)
		}
	})
}

func TestEveryStepHasItsOwnCredentialsDir(t *testing.T) {
	for disabled, want := range map[bool][]string{false: {"tekton-creds-init-home-0", "tekton-creds-init-home-1"}, true: nil} {
		c := configuredCluster(t, Config{DisableCredentials: disabled}, "taskSpec: {steps: [{image: x, script: x}, {image: x, script: x}]}")
		c.settle(nil)
		var got []string
		for _, step := range c.pod().Spec.Containers {
			for _, mount := range step.VolumeMounts {
				if mount.MountPath == "/tekton/creds" && !mount.ReadOnly {
					got = append(got, mount.Name)
				}
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("disable-creds-init=%v: volumes %q, want %q", disabled, got, want)
		}
	}
}
