package adopt

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/engine/placement"
	"millrace/reconcile/call"
)

const pods, claims, statefulSets = "pods", "persistentvolumeclaims", "statefulsets"

// An object holds the fields that a takeover reads from a run, or from an object that a run owns.
type object struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Status     string                  `json:"status"`
		Workspaces []crds.WorkspaceBinding `json:"workspaces"`
	} `json:"spec"`
	Status struct {
		Conditions     crds.Conditions   `json:"conditions"`
		StartTime      *metav1.Time      `json:"startTime"`
		CompletionTime *metav1.Time      `json:"completionTime"`
		RetriesStatus  []json.RawMessage `json:"retriesStatus"`
	} `json:"status"`

	resource string
	owned    []*object // see findOwned
}

func (o *object) String() string { return o.resource + "/" + o.Name }

// unlabelled returns the objects in o's tree that lack crds.LabelEngine. Each comes before its owner.
func (o *object) unlabelled() (found []*object) {
	for _, dependent := range o.owned {
		found = append(found, dependent.unlabelled()...)
	}
	if o.Labels[crds.LabelEngine] == "" {
		found = append(found, o)
	}
	return found
}

// findOwned reads everything that o owns, recursively, into o.owned.
func (a *Adopter) findOwned(ctx context.Context, o *object) error {
	ownerLabel, resources := dependentsOf(o.resource)
	for _, resource := range resources {
		listed, err := a.list(ctx, resource, o.Namespace, metav1.ListOptions{LabelSelector: ownerLabel + "=" + o.Name})
		if resource == statefulSets && apierrors.IsForbidden(err) {
			continue // the manifests of the mode full do not permit this list
		}
		if err != nil {
			return err
		}
		for _, dependent := range listed {
			if !slices.ContainsFunc(dependent.OwnerReferences, func(owner metav1.OwnerReference) bool { return owner.UID == o.UID }) {
				continue
			}
			if err := a.findOwned(ctx, dependent); err != nil {
				return err
			}
			o.owned = append(o.owned, dependent)
		}
	}
	for _, name := range claimNames(o) {
		switch claim, err := a.get(ctx, claims, types.NamespacedName{Namespace: o.Namespace, Name: name}); {
		case err == nil:
			o.owned = append(o.owned, claim)
		case !apierrors.IsNotFound(err):
			return err
		}
	}
	return nil
}

// dependentsOf returns the resources that an object can own, and the key of the label that holds its name on them.
// A PipelineRun can own pods directly: these are prestarted pods, which are created before their TaskRuns.
func dependentsOf(resource string) (ownerLabel string, dependents []string) {
	switch resource {
	case crds.ResourcePipelineRuns:
		return crds.LabelPipelineRun, []string{crds.ResourceTaskRuns, crds.ResourceCustomRuns, crds.ResourcePipelineRuns, pods, statefulSets}
	case crds.ResourceTaskRuns:
		return crds.LabelTaskRun, []string{pods}
	case statefulSets:
		return "app.kubernetes.io/instance", []string{pods}
	default:
		return "", nil
	}
}

// claimNames returns the names that Tekton gives to a run's PVCs in any coschedule mode. Tekton deletes PVCs by these names, which
// depend on the run's UID. Some of the PVCs have no owner reference, and the others have no label.
func claimNames(run *object) (names []string) {
	for _, b := range run.Spec.Workspaces {
		if b.VolumeClaimTemplate != nil {
			names = append(names, placement.TektonClaimName(run.UID, b), placement.TektonAssistantClaimName(run, b))
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return len(validation.IsDNS1123Subdomain(name)) > 0 })
}

func (a *Adopter) get(ctx context.Context, resource string, key types.NamespacedName) (*object, error) {
	request := a.client(resource).Get().Namespace(key.Namespace).Resource(resource).Name(key.Name).SetHeader("Accept", "application/json")
	raw, err := call.Body(request.MaxRetries(0).Do(ctx))
	if err != nil {
		return nil, fmt.Errorf("get %s/%s: %w", resource, key.Name, err)
	}
	return decode(resource, raw)
}

func (a *Adopter) list(ctx context.Context, resource, namespace string, options metav1.ListOptions) ([]*object, error) {
	request := a.client(resource).Get().Namespace(namespace).Resource(resource).SetHeader("Accept", "application/json").
		Param("labelSelector", options.LabelSelector).Param("fieldSelector", options.FieldSelector)
	if resource == pods {
		request.SetHeader("Accept", "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1")
	}
	var list struct {
		Items []json.RawMessage `json:"items"`
	}
	raw, err := call.Body(request.MaxRetries(0).Do(ctx))
	if err == nil {
		err = json.Unmarshal(raw, &list)
	}
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", resource, err)
	}
	objects := make([]*object, len(list.Items))
	for i, item := range list.Items {
		if objects[i], err = decode(resource, item); err != nil {
			return nil, err
		}
	}
	return objects, nil
}

// decode keeps only the metadata of a malformed run. That run is taken over too, so that its reconciler can fail it.
func decode(resource string, raw []byte) (*object, error) {
	if o := (&object{resource: resource}); json.Unmarshal(raw, o) == nil {
		return o, nil
	}
	var partial metav1.PartialObjectMetadata
	err := json.Unmarshal(raw, &partial)
	return &object{ObjectMeta: partial.ObjectMeta, resource: resource}, err
}

func (a *Adopter) patchRequest(o *object) *rest.Request {
	return a.client(o.resource).Patch(types.MergePatchType).Namespace(o.Namespace).Resource(o.resource).Name(o.Name).SetHeader("Accept", "application/json")
}

// patchMetadata merges values into o's labels or annotations. The UID keeps it from changing a recreated object.
func patchMetadata(ctx context.Context, request *rest.Request, o *object, field string, values map[string]any) error {
	return send(ctx, request, o, map[string]any{"metadata": map[string]any{"uid": o.UID, field: values}})
}

// send writes body for o. It is no error if o has been deleted.
func send(ctx context.Context, request *rest.Request, o *object, body any) error {
	raw, err := json.Marshal(body)
	if err == nil {
		_, err = call.Body(request.MaxRetries(0).Body(raw).Do(ctx))
	}
	if err = call.UnlessGone(err); err != nil {
		return fmt.Errorf("write %s: %w", o, err)
	}
	return nil
}

func (a *Adopter) client(resource string) rest.Interface {
	switch resource {
	case pods, claims:
		return a.Core
	case statefulSets:
		return a.Apps
	case crds.ResourceCustomRuns:
		return a.TektonBeta
	default:
		return a.Tekton
	}
}
