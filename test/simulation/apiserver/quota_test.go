package apiserver_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

func TestQuotaRejectsCreatesUntilItIsRaised(t *testing.T) {
	meta := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: "default", Name: name} }
	for _, test := range []struct {
		resource string
		object   func(name string) any
		want     string
	}{
		{"pods", func(name string) any { return pod(name) },
			`pods "a" is forbidden: exceeded quota: pods, requested: pods=1, used: pods=1, limited: pods=1`},
		{"persistentvolumeclaims", func(name string) any {
			return &corev1.PersistentVolumeClaim{ObjectMeta: meta(name), Spec: corev1.PersistentVolumeClaimSpec{
				AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
				Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}},
			}}
		}, `persistentvolumeclaims "a" is forbidden: exceeded quota: persistentvolumeclaims, requested: ` +
			`persistentvolumeclaims=1, used: persistentvolumeclaims=1, limited: persistentvolumeclaims=1`},
		{"taskruns", func(name string) any { return &crds.TaskRun{ObjectMeta: meta(name)} },
			`taskruns.tekton.dev "a" is forbidden: exceeded quota: taskruns, requested: count/taskruns.tekton.dev=1, ` +
				`used: count/taskruns.tekton.dev=1, limited: count/taskruns.tekton.dev=1`},
	} {
		server := apiserver.New(apiserver.Config{})
		server.SetQuota("default", test.resource, 1)
		server.SetQuota("other", test.resource, 0)
		user := server.Actor("user")
		if _, err := user.Create(test.resource, test.object("a")); err != nil {
			t.Fatal(err)
		}
		// The quota is checked first, so a duplicate name gets Forbidden instead of AlreadyExists.
		if _, err := user.Create(test.resource, test.object("a")); !apierrors.IsForbidden(err) || err.Error() != test.want {
			t.Errorf("got %v, want %s", err, test.want)
		}
		server.SetQuota("default", test.resource, 2)
		if _, err := user.Create(test.resource, test.object("a")); !apierrors.IsAlreadyExists(err) {
			t.Errorf("%s: got %v after the quota was raised, want AlreadyExists", test.resource, err)
		}
	}
}

func TestCompletedPodUsesNoQuota(t *testing.T) {
	server := apiserver.New(apiserver.Config{})
	server.SetQuota("default", "pods", 1)
	user := server.Actor("user")
	if _, err := user.Create("pods", pod("a")); err != nil {
		t.Fatal(err)
	}
	if _, err := user.Patch("pods", "status", types.NamespacedName{Namespace: "default", Name: "a"}, `{"status":{"phase":"Succeeded"}}`); err != nil {
		t.Fatal(err)
	}
	if _, err := user.Create("pods", pod("b")); err != nil {
		t.Errorf("a completed pod still uses the quota: %v", err)
	}
}
