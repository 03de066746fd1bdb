package defaulting

import (
	"encoding/json"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

// MergePodTemplate fills the unset fields of template from defaults, and merges env and volumes by
// name. Other empty, non-nil lists count as set. It modifies neither argument, and the result
// shares no memory with defaults. It returns nil if both are nil.
func MergePodTemplate(template, defaults *crds.PodTemplate) *crds.PodTemplate {
	if defaults == nil {
		return template
	}
	copied := clonePodTemplate(*defaults)
	if template == nil {
		return &copied
	}
	merged := *template
	env := mergeByName(template.Env, copied.Env, func(e corev1.EnvVar) string { return e.Name })
	volumes := mergeByName(template.Volumes, copied.Volumes, func(v corev1.Volume) string { return v.Name })
	fields, defaultFields := reflect.ValueOf(&merged).Elem(), reflect.ValueOf(copied)
	for i := range fields.NumField() {
		if fields.Field(i).IsZero() {
			fields.Field(i).Set(defaultFields.Field(i))
		}
	}
	merged.Env, merged.Volumes = env, volumes
	return &merged
}

// mergeByName returns primary followed by the defaults whose names are not in primary.
func mergeByName[T any](primary, defaults []T, name func(T) string) []T {
	all := slices.Clip(primary)
	for _, candidate := range defaults {
		if !slices.ContainsFunc(primary, func(o T) bool { return name(o) == name(candidate) }) {
			all = append(all, candidate)
		}
	}
	return all
}

// clonePodTemplate copies through JSON, because the types have no DeepCopy.
func clonePodTemplate(template crds.PodTemplate) (out crds.PodTemplate) {
	raw, err := json.Marshal(template)
	if err == nil {
		err = json.Unmarshal(raw, &out)
	}
	if err != nil {
		panic(err) // the template was decoded from JSON, so it encodes
	}
	return out
}
