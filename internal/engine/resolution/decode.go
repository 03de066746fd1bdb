package resolution

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kjson "k8s.io/apimachinery/pkg/util/json"

	"millrace/crds"
	"millrace/internal/api/conversion"
	"millrace/internal/api/fields"
	"millrace/internal/base/yamlread"
)

// A decodedDocument is a resolver's output as a v1 object.
type decodedDocument[T any] struct {
	object   *T
	raw      []byte   // the unconverted JSON
	warnings []string // the parts of the document that have no effect
}

// decodeDocument parses a resolver's output. It warns about and ignores unknown fields and extra YAML documents. For a duplicate key, it warns
// and uses the last value. It fails if an unknown field looks like a misspelling, or if a duplicate key would discard a when or runAfter list.
//
// Errors quote the document only if it is a Tekton object. Otherwise they could leak the response of any server that the controller can reach.
func decodeDocument[T any](data []byte, kind string) (d decodedDocument[T], err error) {
	read, err := yamlread.Read(data)
	if invalid, ok := errors.AsType[*yamlread.Error](err); ok {
		return d, fmt.Errorf("cannot read the resolved document: %s", invalid.Redacted())
	} else if err != nil {
		return d, err
	}
	version, err := checkKind(read.JSON, kind)
	if err != nil {
		return d, err
	}
	for _, guard := range []string{"when", "runAfter"} {
		if line, lost := read.LostLists[guard]; lost {
			return d, fmt.Errorf("cannot read the resolved document: line %d: a duplicate %s key overrides this one: merge the two lists", line, guard)
		}
	}
	current, warnings, err := toCurrentVersion(read.JSON, reflect.TypeFor[T](), kind, version)
	object := new(T)
	if err == nil {
		err = cmp.Or[error](conversion.Removed(current).ToAggregate(), yamlread.DecodeJSON(current, object))
	}
	if err != nil {
		return d, fmt.Errorf("decode the resolved object: %w", err)
	}
	for _, ignored := range read.Ignored {
		warnings = append(warnings, ignored.Error())
	}
	return decodedDocument[T]{object, read.JSON, warnings}, nil
}

// toCurrentVersion removes unknown fields from a document whose Go type is t, and converts the document to the API
// version that package crds implements.
func toCurrentVersion(raw []byte, t reflect.Type, kind, version string) (current []byte, warnings []string, err error) {
	var tree map[string]any
	if err := kjson.Unmarshal(raw, &tree); err != nil {
		return nil, nil, err
	}
	isOlderStepAction := kind == crds.KindStepAction && (version == "v1alpha1" || version == crds.VersionStepActions) // it has the fields of v1
	isCurrent := version == crds.Version || isOlderStepAction
	report := fields.Check(tree, t, fields.Options{V1Beta1: !isCurrent, Remote: true})
	if len(report.Rejected) > 0 {
		return nil, nil, errors.New(summarize(report.Rejected))
	}
	if isCurrent {
		current, err = json.Marshal(tree)
		return current, report.Warnings.Strings(), err
	}
	if tree["metadata"] == nil {
		tree["metadata"] = map[string]any{}
	}
	if tree, err = conversion.Convert(tree, conversion.V1); err != nil {
		return nil, nil, err
	}
	current, err = json.Marshal(tree)
	return current, append(report.Warnings, conversion.WithoutEffect(current)...).Strings(), err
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
