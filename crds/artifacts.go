package crds

import (
	"fmt"
	"slices"
)

// MergeArtifacts combines artifacts by name, in order of appearance and without repeated values. A
// merged output is a subject if any of the outputs with that name is one.
func MergeArtifacts(parts ...Artifacts) Artifacts {
	var all Artifacts
	for _, part := range parts {
		all.Inputs = append(all.Inputs, part.Inputs...)
		all.Outputs = append(all.Outputs, part.Outputs...)
	}
	for i := range all.Inputs {
		all.Inputs[i].Subject, all.Inputs[i].BuildOutput = false, false
	}
	return Artifacts{Inputs: mergeByName(all.Inputs), Outputs: mergeByName(all.Outputs)}
}

func mergeByName(artifacts []Artifact) []Artifact {
	var merged []Artifact
	index, seen := map[string]int{}, map[string]bool{}
	for _, artifact := range artifacts {
		if _, ok := index[artifact.Name]; !ok {
			index[artifact.Name] = len(merged)
			merged = append(merged, Artifact{Name: artifact.Name})
		}
		into := &merged[index[artifact.Name]]
		into.Subject = into.Subject || artifact.Subject
		into.BuildOutput = into.BuildOutput || artifact.BuildOutput
		for _, value := range artifact.Values {
			if id := fmt.Sprintf("%q %#v", artifact.Name, value); !seen[id] {
				seen[id] = true
				into.Values = append(into.Values, value)
			}
		}
	}
	return slices.Clip(merged)
}

// MarkSubjects sets Subject on each output that has BuildOutput. A cluster has Tekton's CRD during a migration, and that CRD stores only
// one of the two fields, so the status needs both.
func (a *Artifacts) MarkSubjects() {
	for i := range a.Outputs {
		a.Outputs[i].Subject = a.Outputs[i].Subject || a.Outputs[i].BuildOutput
	}
}

// AsEarlierAttempt returns the status as an entry of RetriesStatus. The API server does not prune such an entry, and Tekton's webhook
// rejects every update of a run that has a field it does not know. So the entry omits the fields that only some releases of Tekton have.
func (s TaskRunStatus) AsEarlierAttempt() TaskRunStatus {
	s.RetriesStatus, s.ResolvedTaskNamespace = nil, ""
	if s.Artifacts != nil {
		s.Artifacts = &Artifacts{Inputs: onlyURIsAndDigests(s.Artifacts.Inputs), Outputs: onlyURIsAndDigests(s.Artifacts.Outputs)}
	}
	s.Steps = editedCopy(s.Steps, func(step *StepState) {
		step.Inputs, step.Outputs = onlyURIsAndDigests(step.Inputs), onlyURIsAndDigests(step.Outputs)
	})
	return s
}

func onlyURIsAndDigests(artifacts []Artifact) []Artifact {
	return editedCopy(artifacts, func(a *Artifact) {
		*a = Artifact{Name: a.Name, Values: editedCopy(a.Values, func(v *ArtifactValue) { *v = ArtifactValue{Digest: v.Digest, URI: v.URI} })}
	})
}
