package server

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// appendConfigMap appends a ConfigMap with one label and one short value. Each version is another object.
func appendConfigMap(b []byte, f wire.Format, version uint64) []byte {
	random := rand.New(rand.NewPCG(version, 0))
	m := &corev1.ConfigMap{
		Kind: "ConfigMap", APIVersion: "v1",
		Namespace: "default", Name: fmt.Sprint("settings-", version), ResourceVersion: fmt.Sprint(version),
		UID: types.UID(fmt.Sprintf("%018x%018x", random.Uint64(), random.Uint64())), Labels: map[string]string{"app": fmt.Sprint("app-", version)},
		ManagedFields: []metav1.ManagedFieldsEntry{{Manager: "kubectl", Operation: metav1.ManagedFieldsOperationUpdate, APIVersion: "v1"}},
		Data:          map[string]string{"key": fmt.Sprintf("%x", random.Uint64())},
	}
	if f == wire.JSON {
		return append(b, must(json.Marshal(m))...)
	}
	return append(b, envelope(m.Kind, m.APIVersion, must(m.Marshal()))...)
}
