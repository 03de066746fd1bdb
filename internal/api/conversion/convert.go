package conversion

import (
	"fmt"
	"maps"

	"millrace/crds"
)

// V1Beta1 and V1 are the apiVersions that Convert supports.
const (
	V1Beta1 = crds.Group + "/v1beta1"
	V1      = crds.APIVersion
)

// maxAnnotationsBytes is the API server's limit on the total bytes of an object's annotations.
const maxAnnotationsBytes = 256 << 10

// A FieldError names the field that keeps an object from being converted.
type FieldError struct {
	Field  string // a path such as metadata.annotations
	Detail string // for display only
}

func (e *FieldError) Error() string { return e.Field + ": " + e.Detail }

func fieldErrorf(path, format string, args ...any) error {
	return &FieldError{Field: path, Detail: fmt.Sprintf(format, args...)}
}

// Convert returns a copy of object in the version V1Beta1 or V1. The object is a JSON tree as
// decoded by k8s.io/apimachinery/pkg/util/json. Empty annotations are dropped. Every error is a *[FieldError].
func Convert(object map[string]any, to string) (map[string]any, error) {
	from, err := validateInput(object, to)
	if err != nil {
		return nil, err
	}
	if from == to {
		return cloneMap(object), nil
	}
	converted, err := converter{toV1: to == V1}.convert(object)
	if err != nil {
		return nil, err
	}
	if size := annotationsSize(converted); size > maxAnnotationsBytes {
		return nil, fieldErrorf("metadata.annotations", "%d bytes after saving in an annotation the fields that %s does not support, "+
			"over the limit of %d: remove deprecated fields or annotations", size, to, maxAnnotationsBytes)
	}
	return converted, nil
}

// convert returns a new object in the target version.
func (conv converter) convert(object map[string]any) (map[string]any, error) {
	object = maps.Clone(object)
	object["metadata"] = cloneJSON(object["metadata"]) // copied because the next two calls modify the annotations in place
	dropEmptyAnnotations(object)
	preserved := takePreservedFields(object, conv.inputPreservedAnnotation())
	converted := conv.applyRules(cloneMap(object))
	restorePreserved(converted, preserved)
	return converted, conv.preserveLostFields(converted, object)
}

// applyRules converts the object's fields to the target version, without restoring preserved
// fields. It removes the annotations of earlier conversions, which hold those fields.
func (conv converter) applyRules(object map[string]any) map[string]any {
	if conv.toV1 {
		moveToAnnotations(object)
	}
	conv.convertObject(object)
	object["apiVersion"] = conv.targetVersion()
	if !conv.toV1 {
		moveFromAnnotations(object)
	}
	takePreservedFields(object, conv.inputPreservedAnnotation())
	takePreservedFields(object, conv.outputPreservedAnnotation())
	return object
}

func (conv converter) targetVersion() string {
	if conv.toV1 {
		return V1
	}
	return V1Beta1
}

// validateInput checks Convert's arguments and returns the object's version.
func validateInput(object map[string]any, to string) (from string, err error) {
	if to != V1Beta1 && to != V1 {
		return "", fieldErrorf("apiVersion", "no conversion to %q, only to %s and %s", to, V1Beta1, V1)
	}
	from, _ = object["apiVersion"].(string)
	if from != V1Beta1 && from != V1 {
		return "", fieldErrorf("apiVersion", "no conversion from %q, only from %s and %s", object["apiVersion"], V1Beta1, V1)
	}
	switch object["kind"] {
	case crds.KindTask, crds.KindTaskRun, crds.KindPipeline, crds.KindPipelineRun:
	default:
		return "", fieldErrorf("kind", "%q has no other version; want Task, TaskRun, Pipeline or PipelineRun", object["kind"])
	}
	return from, validateTopLevelFields(object)
}

func validateTopLevelFields(object map[string]any) error {
	for _, field := range []string{"spec", "status"} {
		if !isObjectOrNil(object[field]) {
			return fieldErrorf(field, "want an object, have %T", object[field])
		}
	}
	metadata, ok := object["metadata"].(map[string]any)
	if !ok {
		return fieldErrorf("metadata", "want an object, have %T", object["metadata"])
	}
	if !isStringMapOrNil(metadata["annotations"]) {
		return fieldErrorf("metadata.annotations", "want an object whose values are strings")
	}
	return nil
}
