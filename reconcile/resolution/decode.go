package resolution

import (
	"encoding/json"
	"errors"
	"fmt"

	yamlv3 "go.yaml.in/yaml/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kjson "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/crds/conversion"
	"millrace/crds/defaulting"
)

// Limits on a YAML document after its aliases are expanded.
const (
	maxExpandedBytes = 4 << 20
	maxDepth         = 200
)

// decode returns a document as a converted, defaulted object, and as unconverted JSON.
// Until the document proves to be Tekton's, errors do not quote it: it could be the
// reply of any server that the controller can reach.
func decode[T any](data []byte, kind string) (object *T, raw []byte, err error) {
	if raw, err = toJSON(data); err != nil {
		return nil, nil, err
	}
	var meta metav1.TypeMeta
	if kjson.Unmarshal(raw, &meta) != nil {
		return nil, nil, errors.New("the resolver did not return a Kubernetes object: check the resolver's params")
	}
	current := raw
	switch version := meta.GroupVersionKind().Version; {
	case meta.GroupVersionKind().Group != crds.Group:
		err = fmt.Errorf("expected a %s but the resolver returned a document outside the group %s: check the resolver's params", kind, crds.Group)
	case meta.Kind != kind:
		err = fmt.Errorf("expected a %s but the resolver returned kind %.63q of %.63q: check the resolver's params", kind, meta.Kind, meta.APIVersion)
	case kind == crds.KindStepAction && (version == "v1alpha1" || version == crds.VersionStepActions):
	case version != crds.Version:
		current, err = toV1(raw)
	}
	if err != nil {
		return nil, nil, err
	}
	object = new(T)
	if err := kjson.Unmarshal(current, object); err != nil {
		return nil, nil, fmt.Errorf("decode the resolved object: %w", err)
	}
	switch o := any(object).(type) {
	case *crds.Task:
		defaulting.Defaults{}.Task(o)
	case *crds.Pipeline:
		defaulting.Defaults{}.Pipeline(o)
	case *crds.StepAction:
		defaulting.Defaults{}.StepAction(o)
	}
	return object, raw, nil
}

// toJSON also normalizes JSON input, so that the verifier and the decoder cannot
// disagree about duplicate keys.
func toJSON(data []byte) ([]byte, error) {
	var tree any
	if kjson.Unmarshal(data, &tree) == nil {
		return json.Marshal(tree)
	}
	var root yamlv3.Node
	if err := yamlv3.Unmarshal(data, &root); err != nil {
		return nil, invalidYAML(err)
	}
	if remainingBudget(&root, maxExpandedBytes, maxDepth) < 0 {
		return nil, fmt.Errorf("the resolved YAML expands to more than %d MiB or %d levels: use fewer aliases", maxExpandedBytes>>20, maxDepth)
	}
	raw, err := yaml.YAMLToJSON(data)
	if err != nil {
		return nil, invalidYAML(err)
	}
	return raw, nil
}

// invalidYAML keeps only the line number of a parser's error.
func invalidYAML(cause error) error {
	var line int
	if _, err := fmt.Sscanf(cause.Error(), "yaml: line %d:", &line); err == nil {
		return fmt.Errorf("the resolver returned invalid YAML: check line %d", line)
	}
	return errors.New("the resolver returned invalid YAML: check the resolver's params")
}

// remainingBudget subtracts the expanded size of node. It stops once budget is negative.
func remainingBudget(node *yamlv3.Node, budget, depth int) int {
	if budget < 0 || depth == 0 {
		return -1
	}
	if node.Alias != nil {
		return remainingBudget(node.Alias, budget, depth-1)
	}
	budget -= len(node.Value) + 16
	for _, child := range node.Content {
		budget = remainingBudget(child, budget, depth-1)
	}
	return budget
}

func toV1(raw []byte) ([]byte, error) {
	var tree map[string]any
	if err := kjson.Unmarshal(raw, &tree); err != nil {
		return nil, fmt.Errorf("decode the resolved object: %w", err)
	}
	if tree["metadata"] == nil {
		tree["metadata"] = map[string]any{}
	}
	converted, err := conversion.Convert(tree, conversion.V1)
	if err != nil {
		return nil, fmt.Errorf("convert the resolved object: %w", err)
	}
	return json.Marshal(converted)
}
