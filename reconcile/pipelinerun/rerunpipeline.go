package pipelinerun

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/reconcile/call"
	"millrace/reconcile/resolution"
)

// RanPipeline reports whether a started run executes this version of its Pipeline: whether
// the Pipeline, with the run's params and context, gives the run's status.pipelineSpec.
func RanPipeline(run *crds.PipelineRun, pipeline *crds.Pipeline) bool {
	first := *run
	first.Name, first.UID = origin(run)
	first.Status.Annotations = map[string]string{annotationSubstituted: "true"}
	first.Status.ChildReferences = nil
	d := &decision{observation: observation{Run: &first}}
	if r := d.load(&pipeline.Spec); r != nil {
		return false
	}
	spec, err := d.substitute()
	return err == nil && call.Same(spec, run.Status.PipelineSpec)
}

// loadSourcePipeline returns the pipeline that a rerun copied from its source.
//
// The copy has its variables replaced, so no signature covers it. The rerun therefore
// loads the original like any other run, which applies today's keys and policies. The
// original also supplies the labels and annotations.
func (r *Reconciler) loadSourcePipeline(ctx context.Context, o *observation) error {
	var copied sourcePipeline
	if err := json.Unmarshal([]byte(o.Run.Status.Annotations[annotationPipeline]), &copied); err != nil {
		o.Lookup.Err = fmt.Errorf("status.annotations[%s] was modified: %w; create the rerun again", annotationPipeline, err)
		return nil
	}
	if err := r.loadPipeline(ctx, o); err != nil {
		return err
	}
	original, ref := o.Pipeline, o.Run.Spec.PipelineRef
	remote := ref != nil && ref.Resolver != ""
	if remote && (o.Lookup.Pending || !resolvesNow(o.Run)) {
		return nil // the run does not start now
	}
	o.Pipeline = &crds.Pipeline{ObjectMeta: copied.metadata(original, ref == nil), Spec: copied.Pipeline.Spec}
	switch lookup := o.Lookup; {
	case !remote:
		o.Lookup = resolution.Outcome{} // the original may have been deleted
	case lookup.Pinned, sameContent(lookup.Source, copied.RefSource):
		o.Lookup.Source = copied.RefSource
	default:
		return r.verifyCopy(ctx, o, copied)
	}
	return nil
}

func sameContent(a, b *crds.RefSource) bool {
	return a != nil && b != nil && len(a.Digest) > 0 && maps.Equal(a.Digest, b.Digest)
}

// verifyCopy handles a source without a pin whose remote Pipeline has changed or is gone.
// The copy is verified as an unsigned document, so it runs only if no policy requires a
// signature.
func (r *Reconciler) verifyCopy(ctx context.Context, o *observation, copied sourcePipeline) (err error) {
	source := copied.RefSource
	if source == nil { // provenance is disabled
		source = o.Lookup.Source
	}
	o.Lookup = resolution.Outcome{Source: copied.RefSource}
	if r.parts.Resolution.Verify == nil {
		return nil
	}
	raw, err := json.Marshal(crds.Pipeline{
		TypeMeta: metav1.TypeMeta{APIVersion: crds.APIVersion, Kind: crds.KindPipeline}, ObjectMeta: metav1.ObjectMeta{Name: copied.Pipeline.Name}, Spec: copied.Pipeline.Spec,
	})
	if err != nil {
		return err
	}
	o.Lookup.Verdict, err = r.parts.Resolution.Verify(ctx, resolution.Document{Namespace: o.Run.Namespace, Kind: crds.KindPipeline, Raw: raw, Source: source})
	if o.Lookup.Rejected != nil {
		o.Lookup.Rejected = fmt.Errorf("the version of the Pipeline that the source ran is no longer available for verification%s: %w", rerunAll, o.Lookup.Rejected)
	}
	return err
}

// metadata returns what the rerun inherits: the original's labels and annotations, or the
// source run's if the original is gone. The concurrency settings are always the source's.
func (s sourcePipeline) metadata(original *crds.Pipeline, embedded bool) metav1.ObjectMeta {
	if original == nil && !embedded {
		return s.Pipeline.ObjectMeta
	}
	meta := metav1.ObjectMeta{Name: s.Pipeline.Name}
	if original != nil {
		meta.Labels, meta.Annotations = original.Labels, original.Annotations
	}
	meta.Annotations = call.Merged(meta.Annotations, nil)
	maps.DeleteFunc(meta.Annotations, func(name, _ string) bool { return isConcurrencySetting(name) })
	for name, value := range s.Pipeline.Annotations {
		if isConcurrencySetting(name) {
			meta.Annotations[name] = value
		}
	}
	return meta
}

func isConcurrencySetting(annotation string) bool {
	return strings.HasPrefix(annotation, crds.AnnotationConcurrencyPrefix)
}
