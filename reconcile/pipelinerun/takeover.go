package pipelinerun

import (
	"context"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/reconcile/call"
	"millrace/reconcile/coschedule"
)

// observeTakeover recognizes a running PipelineRun that Tekton started, and finds its
// PVCs and affinity assistants. Such a run lacks annotationSubstituted, like a legacy run.
func (r *Reconciler) observeTakeover(ctx context.Context, o *observation) error {
	run := o.Run
	if r.parts.Objects == nil || run.IsDone() || !isLegacy(run) {
		return nil
	}
	var flags map[string]any
	if run.Status.Provenance != nil {
		flags = run.Status.Provenance.FeatureFlags
	}
	if _, legacy := flags["keepPodOnCancel"]; legacy { // Tekton's key is enableKeepPodOnCancel
		return nil
	}
	assistants, err := r.findAssistants(ctx, run)
	if err != nil {
		return err
	}
	record := map[string]string{}
	if len(assistants) > 0 {
		record[annotationAssistants] = strings.Join(assistants, ",")
	}
	for _, b := range run.Spec.Workspaces {
		if b.VolumeClaimTemplate == nil {
			continue
		}
		ofAssistant := coschedule.TektonAssistantClaimName(run, b)
		switch claim, found, err := r.findObject(ctx, kindClaim, run.Namespace, coschedule.TektonClaimName(run.UID, b), ofAssistant); {
		case err != nil:
			return err
		case found:
			record[annotationClaimOf+b.Name] = claim.Name
		case slices.Contains(assistants, coschedule.AssistantName(run.Name, "")): // it is about to create the PVC
			record[annotationClaimOf+b.Name] = ofAssistant
		}
	}
	if len(flags)+len(record) > 0 {
		record[annotationSubstituted] = "true"
		o.Takeover = record
	}
	return nil
}

func (r *Reconciler) findAssistants(ctx context.Context, run *crds.PipelineRun) (names []string, _ error) {
	workspaces := []string{""}
	for _, b := range run.Spec.Workspaces {
		if isClaim(b) {
			workspaces = append(workspaces, b.Name)
		}
	}
	for _, workspace := range workspaces {
		set, found, err := r.findObject(ctx, kindStatefulSet, run.Namespace, coschedule.AssistantName(run.Name, workspace))
		if err != nil {
			return nil, err
		}
		if found && set.DeletionTimestamp == nil && metav1.IsControlledBy(set, run) {
			names = append(names, set.Name)
		}
	}
	return names, nil
}

// annotate plans to add status annotations. The run continues in the next reconcile.
func (d *decision) annotate(why string, annotations map[string]string) Plan {
	status := d.Run.Status
	status.Annotations = call.Merged(status.Annotations, annotations)
	p := d.write(why, status)
	p.Requeue = time.Millisecond
	return p
}
