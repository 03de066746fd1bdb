package webhook

import (
	"encoding/json"
	"reflect"

	"millrace/internal/api/conversion"
	"millrace/internal/api/fields"
	"millrace/internal/base/fastjson"
)

// A normalizedObject is the JSON of an object after fields.Check, with its findings.
type normalizedObject struct {
	fields.Report

	raw []byte
}

// normalizeRequest normalizes the object of a request and, in an update, the old object.
func normalizeRequest[T any](req admissionRequest) (current, old normalizedObject) {
	o := fields.Options{V1Beta1: req.fromV1Beta1, Strict: req.strictFields, New: !req.isUpdate}
	if req.isUpdate {
		old = normalize[T](req.oldObject, o)
		o.ExistingRemoved = old.Removed
		if o.Existing = old.Unknown; len(old.Unknown) > 0 {
			old = normalize[T](req.oldObject, o) // the first pass removed the unknown fields; with o.Existing set, they are kept
		}
	}
	return normalize[T](req.object, o), old
}

// normalize runs fields.Check on the spec of a T, in the API version that the client sent. Input
// that is too large or not a JSON object is returned unchanged, and decoding rejects it later.
func normalize[T any](raw []byte, o fields.Options) normalizedObject {
	if hasTooManyValues(raw) {
		return normalizedObject{raw: raw}
	}
	object, err := fastjson.Object(raw, nil)
	if err != nil {
		return normalizedObject{raw: raw}
	}
	if o.V1Beta1 {
		sent, err := conversion.Convert(object, conversion.V1Beta1)
		if o.V1Beta1 = err == nil; o.V1Beta1 {
			object = sent
		}
	}
	report := fields.Check(map[string]any{"spec": object["spec"]}, reflect.TypeFor[T](), o)
	if !report.Changed {
		return normalizedObject{report, raw}
	}
	if o.V1Beta1 {
		if object, err = conversion.Convert(object, conversion.V1); err != nil {
			report.Rejected = append(report.Rejected, decodingFinding(err))
			return normalizedObject{report, raw}
		}
	}
	return normalizedObject{report, mustMarshal(object)}
}

// specOf returns the spec of an object, or nil if raw is not an object.
func specOf(raw []byte) json.RawMessage {
	var object partialObject
	if json.Unmarshal(raw, &object) != nil {
		return nil
	}
	return object.Spec
}
