package conversion

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"io"

	"k8s.io/apimachinery/pkg/util/json"

	"millrace/crds"
)

// A fieldInAnnotation is a v1beta1 field that v1 stores in a dedicated annotation. The format
// matches Tekton's, so a cluster can migrate in either direction.
type fieldInAnnotation struct{ parentField, field, annotation string }

func fieldsInAnnotations(kind any) []fieldInAnnotation {
	resources := fieldInAnnotation{parentField: "spec", field: "resources", annotation: "tekton.dev/v1beta1Resources"}
	switch kind {
	case crds.KindTask, crds.KindPipeline:
		return []fieldInAnnotation{resources}
	case crds.KindTaskRun:
		return []fieldInAnnotation{resources,
			{parentField: "status", field: "cloudEvents", annotation: "tekton.dev/v1beta1CloudEvents"},
			{parentField: "status", field: "resourcesResult", annotation: "tekton.dev/v1beta1ResourcesResult"}}
	case crds.KindPipelineRun:
		return []fieldInAnnotation{resources,
			{parentField: "status", field: "taskRuns", annotation: "tekton.dev/v1beta1TaskRuns"},
			{parentField: "status", field: "runs", annotation: "tekton.dev/v1beta1Runs"}}
	default:
		return nil
	}
}

// moveToAnnotations moves each fieldInAnnotation into its annotation. A field that cannot be encoded
// is left in place, and is later preserved as a fieldDiff.
func moveToAnnotations(object map[string]any) {
	for _, f := range fieldsInAnnotations(object["kind"]) {
		parent, _ := object[f.parentField].(map[string]any)
		value, ok := parent[f.field]
		if !ok {
			continue
		}
		if text, err := encodeField(value); err == nil {
			setAnnotation(object, f.annotation, text)
			delete(parent, f.field)
		}
	}
}

// moveFromAnnotations reverses moveToAnnotations and leaves unreadable annotations in place.
func moveFromAnnotations(object map[string]any) {
	for _, f := range fieldsInAnnotations(object["kind"]) {
		text, ok := getAnnotation(object, f.annotation)
		if !ok {
			continue
		}
		value, err := decodeField(text)
		if err != nil {
			continue
		}
		parent, ok := object[f.parentField].(map[string]any)
		if !ok {
			parent = map[string]any{}
			object[f.parentField] = parent
		}
		parent[f.field] = value
		deleteAnnotation(object, f.annotation)
	}
}

// maxUncompressedBytes is the largest field stored as plain JSON. All annotations share 256 KiB.
const maxUncompressedBytes = 32 << 10

// encodeField encodes a value as JSON, which Tekton can read. It compresses a large value.
func encodeField(value any) (string, error) {
	text, err := json.Marshal(value)
	if len(text) > maxUncompressedBytes {
		return compressField(value)
	}
	return string(text), err
}

// compressField encodes a value as JSON, gzip and base64.
func compressField(value any) (string, error) {
	text, err := json.Marshal(value)
	if err != nil {
		return "", err
	}
	if len(text) > maxDecodedBytes {
		return "", io.ErrShortBuffer
	}
	var packed bytes.Buffer
	zip := gzip.NewWriter(&packed)
	if _, err := zip.Write(text); err != nil {
		return "", err
	}
	if err := zip.Close(); err != nil {
		return "", err
	}
	return base64.StdEncoding.EncodeToString(packed.Bytes()), nil
}

// maxDecodedBytes guards against decompression bombs. It is close to etcd's 1.5 MiB limit.
const maxDecodedBytes = 1 << 20

// decodeField decodes JSON or the output of compressField.
func decodeField(text string) (value any, err error) {
	if json.Unmarshal([]byte(text), &value) == nil {
		return value, nil
	}
	packed, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return nil, err
	}
	zip, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	raw, err := io.ReadAll(io.LimitReader(zip, maxDecodedBytes+1))
	if err != nil {
		return nil, err
	}
	if len(raw) > maxDecodedBytes {
		return nil, io.ErrShortBuffer
	}
	return value, json.Unmarshal(raw, &value)
}
