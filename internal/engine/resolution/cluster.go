package resolution

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// Cluster returns the key of the object that a cluster resolver reference names. As in Tekton, name
// is required, kind and namespace are optional, and other params are ignored.
func Cluster(ref crds.ResolverRef, kind, namespace string) (types.NamespacedName, error) {
	key := types.NamespacedName{Namespace: namespace}
	for _, param := range ref.Params {
		value := param.Value
		isString := value.Type == crds.ParamTypeString || value.Type == ""
		if (param.Name == "name" || param.Name == "namespace") && !isString {
			return key, fmt.Errorf("cluster resolver: param %q must be a string", param.Name)
		}
		switch param.Name {
		case "name":
			key.Name = value.StringVal
		case "namespace":
			key.Namespace = cmp.Or(value.StringVal, namespace)
		case "kind":
			if value.StringVal != "" && !strings.EqualFold(value.StringVal, kind) {
				return key, fmt.Errorf("cluster resolver: param kind must be %s, not %q", kind, value.StringVal)
			}
		}
	}
	if key.Name == "" || key.Namespace == "" {
		return key, fmt.Errorf("missing required cluster resolver params: set name and namespace")
	}
	return key, nil
}

// Within returns an error if key is outside the watched namespace. An empty watched allows all.
func Within(watched string, key types.NamespacedName) error {
	if watched == "" || watched == key.Namespace {
		return nil
	}
	return fmt.Errorf("cluster resolver: the controller watches only namespace %s, but %s is in %s: copy it to the watched namespace",
		watched, key.Name, key.Namespace)
}

// Provenance returns a copy of base, which may be nil, with RefSource set to resolved. If resolved
// is nil, RefSource identifies the given in-cluster object instead.
func Provenance(base *crds.Provenance, resolved *crds.RefSource, kind string, object metav1.Object, spec any) *crds.Provenance {
	var p crds.Provenance
	if base != nil {
		p = *base
	}
	p.RefSource = resolved
	if resolved == nil {
		p.RefSource, _ = Source(kind, object, spec) // nil if the spec cannot be encoded
	}
	return &p
}

// Source identifies one version of an in-cluster object by its UID and the digest of its spec.
func Source(kind string, object metav1.Object, spec any) (*crds.RefSource, error) {
	raw, err := json.Marshal(spec)
	if err != nil {
		return nil, fmt.Errorf("encode the spec of %s %s: %w", kind, object.GetName(), err)
	}
	digest := sha256.Sum256(raw)
	return &crds.RefSource{
		URI: fmt.Sprintf("/apis/%s/namespaces/%s/%s/%s@%s",
			crds.APIVersion, object.GetNamespace(), strings.ToLower(kind), object.GetName(), object.GetUID()),
		Digest: map[string]string{"sha256": hex.EncodeToString(digest[:])},
	}, nil
}
