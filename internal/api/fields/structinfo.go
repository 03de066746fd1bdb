package fields

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
)

// An unknownFieldPolicy specifies how unknown fields in part of an object are handled. Nested
// fields inherit the policy, and the highest value wins.
type unknownFieldPolicy int

const (
	unknownPruned   unknownFieldPolicy = iota // the API server removes unknown fields before admission
	unknownDropped                            // Tekton's schema drops unknown fields
	unknownEmbedded                           // Tekton's webhook ignores case and rejects unknown fields
)

// unknownFieldPolicyOf returns the policy for the contents of a field, given as TYPE.NAME.
func unknownFieldPolicyOf(field string) unknownFieldPolicy {
	switch field {
	case "Task.spec", "TaskRun.spec", "Pipeline.spec", "PipelineRun.spec", "StepAction.spec", "CustomRun.spec":
		return unknownDropped
	case "TaskRunSpec.taskSpec", "PipelineRunSpec.pipelineSpec", "PipelineTask.taskSpec", "PipelineTask.pipelineSpec",
		"TaskSpec.volumes", "PodTemplate.affinity", "PodTemplate.securityContext", "PodTemplate.volumes",
		"WorkspaceBinding.volumeClaimTemplate":
		return unknownEmbedded
	default:
		return unknownPruned
	}
}

// isRequired reports whether the CRD schema requires a field. Apart from a few exceptions, it does
// unless the JSON tag has omitempty or omitzero.
func isRequired(field, tagOptions string) bool {
	switch field {
	case "GRPCAction.service", "ProjectedVolumeSource.sources", "TypedLocalObjectReference.apiGroup", "TypedObjectReference.apiGroup",
		"OwnerReference.apiVersion", "OwnerReference.kind", "OwnerReference.name", "OwnerReference.uid":
		return false
	case "PodCertificateProjection.keyType", "PodCertificateProjection.signerName":
		return true
	default:
		return !strings.Contains(tagOptions, "omit")
	}
}

type jsonField struct {
	goType          reflect.Type
	unknownPolicy   unknownFieldPolicy
	required        bool
	portableForm    string // if Tekton's v1beta1 lacks this field, a message that tells the user what to write instead; otherwise ""
	isTaskResources bool   // true for the "resources" field (PipelineResources) of a v1beta1 pipeline task
}

// A structInfo lists the JSON fields of a struct, including inlined fields.
type structInfo struct {
	jsonFields  map[string]jsonField
	sortedNames []string // sorted keys of jsonFields
}

type structInfoKey struct {
	goType    reflect.Type
	isV1Beta1 bool
}

var structInfoCache sync.Map //nolint:gochecknoglobals // caches a structInfo per structInfoKey

func structInfoFor(t reflect.Type, isV1Beta1 bool) structInfo {
	cached, _ := structInfoCache.Load(structInfoKey{t, isV1Beta1})
	if s, ok := cached.(structInfo); ok {
		return s
	}
	members := map[string]jsonField{}
	for f := range t.Fields() {
		if name, options, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
			qualified := t.Name() + "." + name
			members[name] = jsonField{goType: f.Type, unknownPolicy: unknownFieldPolicyOf(qualified), required: isRequired(qualified, options)}
		} else if f.Anonymous {
			maps.Copy(members, structInfoFor(f.Type, isV1Beta1).jsonFields)
		}
	}
	if isV1Beta1 {
		adjustFieldsForV1Beta1(t.Name(), members)
	}
	s := structInfo{members, slices.Sorted(maps.Keys(members))}
	structInfoCache.Store(structInfoKey{t, isV1Beta1}, s)
	return s
}
