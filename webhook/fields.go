package webhook

import (
	"encoding/json"
	"reflect"

	kjson "k8s.io/apimachinery/pkg/util/json"

	"millrace/crds/conversion"
	"millrace/crds/fields"
)

// A normalized object is the JSON of an object after fields.Check, with its findings.
type normalized struct {
	fields.Report

	raw []byte
}

// normalizeRequest normalizes the object of a request and, in an update, the old object.
func normalizeRequest[T any](a asked) (now, old normalized) {
	o := fields.Options{V1Beta1: a.beta, Strict: a.strict}
	if a.update {
		old = normalize[T](a.old, o)
		o.ExistingRemoved = old.Removed
		if o.Existing = old.Unknown; len(old.Unknown) > 0 {
			old = normalize[T](a.old, o) // keep the same fields in both objects
		}
	}
	return normalize[T](a.object, o), old
}

// normalize checks the spec of an object of type T, in the version that the client sent.
// It finds nothing in input that is too large or not an object; decoding reports those.
func normalize[T any](raw []byte, o fields.Options) normalized {
	var object map[string]any
	if values(raw) > mostValues || kjson.Unmarshal(raw, &object) != nil {
		return normalized{raw: raw}
	}
	if o.V1Beta1 {
		sent, err := conversion.Convert(object, conversion.V1Beta1)
		if o.V1Beta1 = err == nil; o.V1Beta1 {
			object = sent
		}
	}
	report := fields.Check(map[string]any{"spec": object["spec"]}, reflect.TypeFor[T](), o)
	if !report.Changed {
		return normalized{report, raw}
	}
	if o.V1Beta1 {
		var err error
		if object, err = conversion.Convert(object, conversion.V1); err != nil {
			report.Rejected = append(report.Rejected, misfit(err))
			return normalized{report, raw}
		}
	}
	return normalized{report, encode(object)}
}

// specOf returns the spec of an object, or nil if raw is not an object.
func specOf(raw []byte) json.RawMessage {
	var object outline
	if json.Unmarshal(raw, &object) != nil {
		return nil
	}
	return object.Spec
}
