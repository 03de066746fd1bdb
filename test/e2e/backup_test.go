//go:build e2e

package e2e

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"millrace/test/util/fixture"
	"millrace/test/util/require"
)

const backedUp = "tasks,pipelines,stepactions,verificationpolicies,serviceaccounts,secrets,configmaps,roles,rolebindings"

// A backupSample draws objects whose keys and values resemble the metadata that a restore must change.
type backupSample struct {
	*rand.Rand

	count  int    // the objects of each kind
	origin string // the namespace that is backed up
	home   string // the namespace whose ServiceAccounts the RoleBindings treat as local
}

func (b backupSample) pick(from ...string) string { return from[b.IntN(len(from))] }

func (b backupSample) text() (text string) {
	for range 1 + b.IntN(4) {
		text += b.pick("\n    namespace: a\n", "\nuid: 1\n", "\n---\n", "true", "null", "010", "1e3", " ", "\t", "\r\n", `"\`, "'", "#", "<&>", "é😀",
			"\x1b[0m", "\u00a0", "\u2028", "\u0085", "\x7f", "\ufeff", b.origin, "system:serviceaccount:"+b.origin+":default")
	}
	return text
}

func (b backupSample) data() map[string]string {
	data := map[string]string{"namespace": b.text(), "uid": b.text()}
	for range b.IntN(4) {
		data[b.pick("resourceVersion", "ownerReferences", "metadata", "subjects", "type", "data", "items", "on", "1")] = b.text()
	}
	return data
}

func (b backupSample) subjects() []rbacv1.Subject {
	subjects := []rbacv1.Subject{{Kind: "ServiceAccount", Name: "default", Namespace: b.origin + "-release"}}
	for range 1 + b.IntN(5) {
		namespace := b.pick(b.home, b.origin+"-release", "x"+b.origin)
		subjects = append(subjects, []rbacv1.Subject{
			{Kind: "ServiceAccount", Name: "default", Namespace: namespace}, {Kind: "ServiceAccount", Name: b.origin},
			{Kind: "User", Name: "system:serviceaccount:" + namespace + ":" + b.origin}, {Kind: "Group", Name: "system:serviceaccounts:" + namespace},
			{Kind: "User", Name: b.origin},
		}[b.IntN(5)])
	}
	return subjects
}

// objects returns a List with objects of each kind that the backup holds.
func (b backupSample) objects(owners []metav1.OwnerReference) string {
	type fields = map[string]any
	const rbac = "rbac.authorization.k8s.io/v1"
	var items []fields
	for i := range b.count {
		name := fmt.Sprint("object-", i)
		add := func(apiVersion, kind string, object fields) {
			object["apiVersion"], object["kind"] = apiVersion, kind
			object["metadata"] = metav1.ObjectMeta{Name: name, Annotations: b.data(), Labels: map[string]string{"sample": "true", "namespace": b.origin},
				OwnerReferences: owners[:len(owners)*b.IntN(2)]}
			items = append(items, object)
		}
		step := fields{"image": "busybox", "script": "echo " + b.text(), "env": []corev1.EnvVar{{Name: "namespace", Value: b.text()}}}
		add("v1", "Secret", fields{"stringData": b.data(), "data": fields{"binary": []byte{0, 255, byte(b.IntN(256))}}, "immutable": b.IntN(2) == 0})
		add("v1", "ConfigMap", fields{"data": b.data(), "binaryData": fields{"binary": []byte{0, 255, byte(b.IntN(256))}}})
		add("v1", "ServiceAccount", fields{"secrets": []fields{{"name": name}}, "automountServiceAccountToken": b.IntN(2) == 0})
		add(rbac, "Role", fields{"rules": []rbacv1.PolicyRule{{APIGroups: []string{""}, Resources: []string{"secrets"}, Verbs: []string{"get"}}}})
		add(rbac, "RoleBinding", fields{"roleRef": rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: name}, "subjects": b.subjects()})
		add("tekton.dev/v1", "Task", fields{"spec": fields{"description": b.text(), "steps": []fields{step}}})
		add("tekton.dev/v1beta1", "StepAction", fields{"spec": step})
		add("tekton.dev/v1", "Pipeline", fields{"spec": fields{"tasks": []fields{
			{"name": "a", "taskRef": fields{"name": name}, "params": []fields{{"name": "namespace", "value": b.data()}}}}}})
		add("tekton.dev/v1alpha1", "VerificationPolicy", fields{"spec": fields{"resources": []fields{{"pattern": ".*"}},
			"authorities": []fields{{"name": "a", "key": fields{"secretRef": fields{"name": name, "namespace": b.origin + "-keys"}}}}}})
	}
	return string(fixture.Must(json.Marshal(fields{"apiVersion": "v1", "kind": "List", "items": items})))
}

// sampleContents returns the drawn objects of a namespace, without the metadata that the API server assigns.
func (s space) sampleContents() []unstructured.Unstructured {
	var list unstructured.UnstructuredList
	require.NoError(s.t, list.UnmarshalJSON([]byte(s.must("get", backedUp, "-l", "sample", "-o", "json"))))
	for _, o := range list.Items {
		for _, field := range []string{"uid", "resourceVersion", "creationTimestamp", "namespace", "generation"} {
			unstructured.RemoveNestedField(o.Object, "metadata", field)
		}
	}
	return list.Items
}

// The test compares the restored objects with those that the same seed creates directly in the target namespace.
func TestDocumentedBackupRestoresEqualData(t *testing.T) {
	t.Parallel()
	var backup, restore string
	for _, block := range pageBlock.FindAllStringSubmatch(readDoc(t, "operate/cleanup.md#Back up and restore"), -1) {
		if strings.Contains(block[4], "jq ") {
			restore = block[4]
		} else if strings.Contains(block[4], "backup.json") {
			backup = block[4]
		}
	}
	cli, seed, count := program(t), uint64(1), 2
	if !testing.Short() {
		seed, count = rand.Uint64(), 5
	}
	if text := os.Getenv("SEED"); text != "" {
		seed = fixture.Must(strconv.ParseUint(text, 10, 64))
	}
	t.Logf("SEED=%d", seed)
	from, other := newPageShell(t, cli), newPageShell(t, cli)
	other.dir = from.dir
	source := space{t, from.namespace}
	create := func(in string, owners ...metav1.OwnerReference) {
		objects := backupSample{rand.New(rand.NewPCG(seed, 0)), count, from.namespace, in}.objects(owners)
		if out, err := kubectl(objects, "-n", in, "create", "-f", "-"); err != nil {
			t.Fatal(out, err)
		}
	}
	var owner corev1.Service
	require.NoError(t, json.Unmarshal([]byte(source.must("create", "service", "externalname", "owner", "--external-name=example.com", "-o", "json")), &owner))
	create(from.namespace, metav1.OwnerReference{APIVersion: "v1", Kind: "Service", Name: owner.Name, UID: owner.UID})
	// Kubernetes creates this ServiceAccount in every namespace, so the restore must replace it.
	source.must("wait", "--for=create", "serviceaccount/default")
	source.must("annotate", "serviceaccount/default", "millrace.dev/fail-fast=true")
	from.run(backup)
	// A misspelled namespace must not replace the backup with an empty one.
	misspelled := from.command(`kubectl() { command kubectl --namespace no-such-namespace "$@"; }; ` + backup)
	if out, err := misspelled.CombinedOutput(); err == nil {
		t.Errorf("the backup of a missing namespace succeeded:\n%s", out)
	}
	from.run(restore) // while every object exists
	source.must("delete", backedUp, "--all", "--wait=false")
	source.must("delete", "service", "owner")

	for _, to := range []pageShell{from, other} {
		target := space{t, to.namespace}
		to.run(restore)
		require.Equal(t, target.field("serviceaccount/default", "{.metadata.annotations}"), `{"millrace.dev/fail-fast":"true"}`)
		got := target.sampleContents()
		target.must("delete", backedUp, "-l", "sample", "--wait=false")
		create(to.namespace)
		if diff := cmp.Diff(target.sampleContents(), got); diff != "" {
			t.Errorf("from %s to %s (-want +got):\n%s", from.namespace, to.namespace, diff)
		}
	}
}
