package takeover

import (
	"context"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/notes"
	"millrace/internal/engine/legacy"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/placement"
	"millrace/internal/engine/taskrun"
	"millrace/internal/engine/taskrun/taskspec"
)

// detectTektonPVCs checks whether Tekton created the run's PVCs. If so, new pods mount those.
func detectTektonPVCs(ctx context.Context, p *taskrun.Pass) error {
	run, tektons := *p.Run, p.Workspaces
	tektons.ClaimName = placement.TektonClaimName
	if run.Status.TaskSpec == nil && run.Status.Annotations[crds.StatusTakenOver] != "" { // the task is being resolved again
		run.Status.TaskSpec = taskspec.Written(p.Run, p.Task)
	}
	claims := taskspec.Claims(&run, tektons)
	if len(claims) == 0 || p.DryRun {
		return nil
	}
	exists, err := p.API.HasClaim(ctx, p.Named(claims[0].Name))
	if exists {
		p.Workspaces = tektons
	}
	return err
}

// noTektonObjects notes that the API server has no PVC or affinity assistant that Tekton created for the run.
type noTektonObjects bool

// observeTektonObjects finds the PVCs and affinity assistants of a run that Tekton started.
func observeTektonObjects(ctx context.Context, p *pipelinerun.Pass) (held bool, _ error) {
	run := p.Run
	// Only Tekton creates a child before it stores the pipeline. A stale cache can look the same, so this is checked only beside Tekton.
	hasEarlyChild := run.Status.PipelineSpec == nil && len(p.Children) > 0
	mayBeTektons := legacy.IsUnsubstituted(run) || hasEarlyChild && run.Labels[crds.LabelEngine] != ""
	if !mayBeTektons || run.IsDone() || bool(notes.Get[noTektonObjects](p.Kept)) {
		return false, nil
	}
	var flags map[string]any
	if run.Status.Provenance != nil {
		flags = run.Status.Provenance.FeatureFlags
	}
	if legacy.HasOwnFlags(flags) {
		return false, nil
	}
	assistants, err := findAssistants(ctx, p)
	if err != nil {
		return false, err
	}
	annotations := tektonObjects{}
	if len(assistants) > 0 {
		annotations[crds.StatusAssistants] = strings.Join(assistants, ",")
	}
	for _, b := range run.Spec.Workspaces {
		if b.VolumeClaimTemplate == nil {
			continue
		}
		assistantClaim := placement.TektonAssistantClaimName(run, b)
		switch claim, found, err := p.FindFirstExisting(ctx, planner.KindPVC, placement.TektonClaimName(run.UID, b), assistantClaim); {
		case err != nil:
			return false, err
		case found:
			annotations[crds.StatusClaimOf+b.Name] = claim.Name
		case slices.Contains(assistants, placement.AssistantName(run.Name, "")): // the StatefulSet will create the PVC
			annotations[crds.StatusClaimOf+b.Name] = assistantClaim
		}
	}
	// Every release of Millrace sets observedGeneration, and Tekton never does.
	if len(flags)+len(annotations) == 0 && (run.Status.ObservedGeneration > 0 || run.Generation == 0) {
		p.Kept.Put(noTektonObjects(true))
	} else {
		p.Notes.Put(annotations)
	}
	return false, nil
}

func findAssistants(ctx context.Context, p *pipelinerun.Pass) (names []string, _ error) {
	run, workspaces := p.Run, []string{""}
	for _, b := range run.Spec.Workspaces {
		if runinfo.IsPVC(b) {
			workspaces = append(workspaces, b.Name)
		}
	}
	for _, workspace := range workspaces {
		set, found, err := p.FindFirstExisting(ctx, planner.KindStatefulSet, placement.AssistantName(run.Name, workspace))
		if err != nil {
			return nil, err
		}
		if found && set.DeletionTimestamp == nil && metav1.IsControlledBy(set, run) {
			names = append(names, set.Name)
		}
	}
	return names, nil
}
