package taskrun

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
)

// minDisownedBytes is how much smaller a pod must become to make the patch worth its write.
const minDisownedBytes = 5 << 10

// disownImmutableFields removes a new pod's volumes and the immutable fields of its containers from its managedFields. Nobody can change
// those fields, so their owner does not matter. Their entries are a third of a large pod, and each status update stores them again.
//
// Errors are ignored, because the pod runs the same without the patch.
func (c *APIClient) disownImmutableFields(ctx context.Context, pod *corev1.Pod) {
	if len(pod.ManagedFields) != 1 || pod.ManagedFields[0].FieldsV1 == nil {
		return
	}
	entry := pod.ManagedFields[0]
	fields, err := withoutImmutableFields(entry.FieldsV1.GetRawBytes())
	if err != nil || len(entry.FieldsV1.GetRawBytes())-len(fields) < minDisownedBytes {
		return
	}
	key := types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name}
	// The patch leaves other managers' entries alone. The kubelet may already have added one, which can sort first.
	for index := range 2 {
		path := fmt.Sprint("/metadata/managedFields/", index)
		patch, err := json.Marshal([]map[string]any{
			{"op": "test", "path": "/metadata/uid", "value": pod.UID},
			{"op": "test", "path": path + "/manager", "value": entry.Manager},
			{"op": "replace", "path": path + "/fieldsV1", "value": fields},
		})
		if err == nil {
			err = c.podRequest(c.Core().Patch(types.JSONPatchType), key).Body(patch).Do(ctx).Error()
		}
		if !apierrors.IsInvalid(err) { // a failed test operation has this reason
			return
		}
	}
}

// withoutImmutableFields filters a pod's field set, which is in the FieldsV1 format.
func withoutImmutableFields(fieldsV1 []byte) (json.RawMessage, error) {
	type fieldSet map[string]fieldSet
	var fields fieldSet
	if err := json.Unmarshal(fieldsV1, &fields); err != nil {
		return nil, err
	}
	spec := fields["f:spec"]
	delete(spec, "f:volumes")
	for _, list := range []string{"f:initContainers", "f:containers"} {
		for _, container := range spec[list] {
			maps.DeleteFunc(container, func(field string, _ fieldSet) bool {
				return !slices.Contains([]string{".", "f:name", "f:image", "f:resources", "f:resizePolicy"}, field)
			})
		}
	}
	return json.Marshal(fields)
}
