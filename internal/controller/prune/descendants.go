package prune

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/validate/content"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/indexer"
)

var errKeptByCustomRun = errors.New("a child CustomRun is exempt from cleanup, has an invalid cleanup annotation, or awaits Tekton Results")

// checkDescendants returns errCacheStale if a descendant of a PipelineRun has changed since the pruner last chose the runs to delete.
// This check is needed because a new annotation on a descendant can protect the PipelineRun from deletion.
// The DELETE's preconditions would miss that annotation, because they cover only the PipelineRun itself.
func (p *Pruner) checkDescendants(ctx context.Context, policy *policy, run types.NamespacedName, uid types.UID) error {
	references := p.childReferences(run)
	for _, kind := range [][2]string{
		{crds.KindTaskRun, crds.ResourceTaskRuns}, {crds.KindPipelineRun, crds.ResourcePipelineRuns}, {crds.KindCustomRun, crds.ResourceCustomRuns},
	} {
		if kind[0] == crds.KindCustomRun && len(references[kind[0]]) == 0 { // the CRD is optional
			continue
		}
		children, err := p.Cluster.readChildren(ctx, run, kind[1], references[kind[0]])
		if err != nil {
			return fmt.Errorf("list the run's child %s: %w", kind[1], err)
		}
		for _, child := range children {
			if i := slices.IndexFunc(child.OwnerReferences, func(o metav1.OwnerReference) bool { return o.Kind == crds.KindPipelineRun }); i < 0 ||
				child.OwnerReferences[i].UID != uid {
				continue
			}
			if err := p.checkChild(ctx, policy, kind[0], &child.ObjectMeta); err != nil {
				return err
			}
		}
	}
	return nil
}

func (p *Pruner) checkChild(ctx context.Context, policy *policy, kind string, child *metav1.ObjectMeta) error {
	switch {
	case kind == crds.KindCustomRun: // the plan does not cover CustomRuns
		// Older versions of Results store no CustomRuns, so only one that Results has marked is awaited.
		m := parseMetadata(child.UID, child.Labels, child.Annotations)
		if m.exemptFromCleanup() || m.invalidMessage != "" || m.results == seenByResults && !policy.ignoresResults() {
			return errKeptByCustomRun
		}
	case p.annotationsByUID[child.UID].resourceVersion != child.ResourceVersion:
		return errCacheStale
	case kind == crds.KindPipelineRun:
		return p.checkDescendants(ctx, policy, types.NamespacedName{Namespace: child.Namespace, Name: child.Name}, child.UID)
	}
	return nil
}

// childReferences returns the names in a cached PipelineRun's status.childReferences, by kind.
func (p *Pruner) childReferences(run types.NamespacedName) map[string][]string {
	type references struct {
		Status struct {
			ChildReferences []struct {
				Kind string `json:"kind"`
				Name string `json:"name"`
			} `json:"childReferences"`
		} `json:"status"`
	}
	names := map[string][]string{}
	for _, cache := range p.Caches {
		if cache.Name() == crds.ResourcePipelineRuns {
			cached, _, _ := indexer.Read[references](cache).Get(run) // on an error, readChildren still finds the children by label
			for _, ref := range cached.Status.ChildReferences {
				names[ref.Kind] = append(names[ref.Kind], ref.Name)
			}
		}
	}
	return names
}

// readChildren lists the runs that are labelled with a PipelineRun's name. The argument names holds the expected children.
// If one is not in the list, it may have lost the label, so it is read with a GET.
func (c Cluster) readChildren(ctx context.Context, run types.NamespacedName, resource string, names []string) ([]metav1.PartialObjectMetadata, error) {
	path := tektonAPIPath
	if resource == crds.ResourceCustomRuns {
		path = "/apis/" + crds.APIVersionCustomRuns
	}
	read := func(request *rest.Request, kind string, into any) error {
		raw, err := request.AbsPath(path).Namespace(run.Namespace).
			SetHeader("Accept", "application/json;as="+kind+";g=meta.k8s.io;v=v1,application/json").MaxRetries(0).Do(ctx).Raw()
		if err != nil {
			return err
		}
		return json.Unmarshal(raw, into)
	}
	var list metav1.PartialObjectMetadataList
	if len(content.IsLabelValue(run.Name)) == 0 {
		request := c.Client.RESTClient().Get().Resource(resource).Param("labelSelector", crds.LabelPipelineRun+"="+run.Name)
		if err := read(request, "PartialObjectMetadataList", &list); err != nil {
			return nil, err
		}
	}
	listed := map[string]bool{}
	for _, child := range list.Items {
		listed[child.Name] = true
	}
	for _, name := range names {
		if listed[name] {
			continue
		}
		var child metav1.PartialObjectMetadata
		if err := read(c.Client.RESTClient().Get().Resource(resource).Name(name), "PartialObjectMetadata", &child); err == nil {
			list.Items = append(list.Items, child)
		} else if !apierrors.IsNotFound(err) {
			return nil, err
		}
	}
	return list.Items, nil
}
