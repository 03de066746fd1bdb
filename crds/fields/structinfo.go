package fields

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
)

// A zone is a subtree's policy for unknown fields. The highest zone on a value's path applies.
type zone int

const (
	zonePruned   zone = iota // the API server removes unknown fields before admission
	zoneLenient              // Tekton's schema drops unknown fields
	zoneEmbedded             // Tekton's webhook ignores case and rejects unknown fields
)

// zoneOf returns the zone that starts at a field, given as TYPE.NAME.
func zoneOf(field string) zone {
	switch field {
	case "Task.spec", "TaskRun.spec", "Pipeline.spec", "PipelineRun.spec", "StepAction.spec", "CustomRun.spec":
		return zoneLenient
	case "TaskRunSpec.taskSpec", "PipelineRunSpec.pipelineSpec", "PipelineTask.taskSpec", "PipelineTask.pipelineSpec",
		"TaskSpec.volumes", "PodTemplate.affinity", "PodTemplate.securityContext", "PodTemplate.volumes",
		"WorkspaceBinding.volumeClaimTemplate":
		return zoneEmbedded
	default:
		return zonePruned
	}
}

// isRequired follows the JSON tag, except where the generated schema differs.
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

// A member is a JSON field of a struct.
type member struct {
	goType         reflect.Type
	zone           zone
	required       bool
	removedMessage string // the error message, if Tekton rejects this v1beta1 field
}

// A structInfo lists the JSON fields of a struct, including inlined fields.
type structInfo struct {
	members map[string]member
	names   []string // sorted keys of members
}

type structInfoKey struct {
	goType reflect.Type
	beta   bool
}

var structInfoCache sync.Map //nolint:gochecknoglobals // caches a structInfo per structInfoKey

func structInfoFor(t reflect.Type, beta bool) structInfo {
	cached, _ := structInfoCache.Load(structInfoKey{t, beta})
	if s, ok := cached.(structInfo); ok {
		return s
	}
	members := map[string]member{}
	for f := range t.Fields() {
		if name, options, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
			members[name] = member{goType: f.Type, zone: zoneOf(t.Name() + "." + name), required: isRequired(t.Name()+"."+name, options)}
		} else if f.Anonymous {
			maps.Copy(members, structInfoFor(f.Type, beta).members)
		}
	}
	if beta {
		toV1Beta1(t.Name(), members)
	}
	s := structInfo{members, slices.Sorted(maps.Keys(members))}
	structInfoCache.Store(structInfoKey{t, beta}, s)
	return s
}
