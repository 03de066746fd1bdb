package resolution

import (
	"cmp"
	"errors"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kjson "k8s.io/apimachinery/pkg/util/json"

	"millrace/crds"
	"millrace/crds/conversion"
	"millrace/internal/yamlread"
)

// decodeDocument parses a resolved document. It returns the v1 object and the unconverted JSON.
// Like Tekton, it matches field names exactly and rejects unknown and duplicate fields.
//
// Errors quote the document only if it is a Tekton object. Otherwise they could leak the response
// of any server that the controller can reach.
func decodeDocument[T any](data []byte, kind string) (object *T, raw []byte, err error) {
	raw, err = yamlread.ToJSON(data)
	if invalid, ok := errors.AsType[*yamlread.Error](err); ok {
		return nil, nil, fmt.Errorf("cannot read the resolved document: %s", invalid.Redacted())
	} else if err != nil {
		return nil, nil, err
	}
	version, err := checkKind(raw, kind)
	if err != nil {
		return nil, nil, err
	}
	current, err := toCurrentVersion(raw, kind, version)
	if err != nil {
		return nil, nil, fmt.Errorf("convert the resolved object: %w", err)
	}
	object = new(T)
	if err := cmp.Or[error](conversion.Removed(current).ToAggregate(), yamlread.DecodeJSON(current, object)); err != nil {
		return nil, nil, fmt.Errorf("decode the resolved object: %w", err)
	}
	return object, raw, nil
}

// checkKind verifies that the document has the expected kind, and returns its API version.
func checkKind(raw []byte, kind string) (version string, err error) {
	var meta metav1.TypeMeta
	switch {
	case kjson.Unmarshal(raw, &meta) != nil:
		return "", errors.New("the resolver did not return a Kubernetes object: check the resolver's params")
	case meta.GroupVersionKind().Group != crds.Group:
		return "", fmt.Errorf("expected a %s but the resolver returned a document outside the group %s: check the resolver's params", kind, crds.Group)
	case meta.Kind != kind:
		return "", fmt.Errorf("expected a %s but the resolver returned kind %.63q of %.63q: check the resolver's params", kind, meta.Kind, meta.APIVersion)
	default:
		return meta.GroupVersionKind().Version, nil
	}
}
