package fields

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
)

// A zone is a part of an object with one policy for unknown fields. A value is in the
// highest zone of the fields that lead to it.
type zone int

const (
	pruned   zone = iota // the API server removes unknown fields before admission
	lenient              // Tekton's schema drops unknown fields
	embedded             // Tekton's webhook ignores case and rejects unknown fields
)

// zoneOf returns the zone that starts at a field, given as TYPE.NAME.
func zoneOf(field string) zone {
	switch field {
	case "Task.spec", "TaskRun.spec", "Pipeline.spec", "PipelineRun.spec", "StepAction.spec", "CustomRun.spec":
		return lenient
	case "TaskRunSpec.taskSpec", "PipelineRunSpec.pipelineSpec", "PipelineTask.taskSpec", "PipelineTask.pipelineSpec",
		"TaskSpec.volumes", "PodTemplate.affinity", "PodTemplate.securityContext", "PodTemplate.volumes",
		"WorkspaceBinding.volumeClaimTemplate":
		return embedded
	default:
		return pruned
	}
}

// isRequired follows the JSON tag, except where a marker comment, a default or a missing
// schema overrides it.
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
	goType   reflect.Type
	zone     zone
	required bool
	removed  string // for a v1beta1 field that Tekton rejects, the error
}

// A shape lists the JSON fields of a struct, inlined ones included.
type shape struct {
	members map[string]member
	names   []string // sorted
}

type shapeKey struct {
	goType reflect.Type
	beta   bool
}

var shapes sync.Map //nolint:gochecknoglobals // a cache from shapeKey to shape

func shapeOf(t reflect.Type, beta bool) shape {
	cached, _ := shapes.Load(shapeKey{t, beta})
	if s, ok := cached.(shape); ok {
		return s
	}
	members := map[string]member{}
	for f := range t.Fields() {
		if name, options, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
			members[name] = member{goType: f.Type, zone: zoneOf(t.Name() + "." + name), required: isRequired(t.Name()+"."+name, options)}
		} else if f.Anonymous {
			maps.Copy(members, shapeOf(f.Type, beta).members)
		}
	}
	if beta {
		toV1Beta1(t.Name(), members)
	}
	s := shape{members, slices.Sorted(maps.Keys(members))}
	shapes.Store(shapeKey{t, beta}, s)
	return s
}
