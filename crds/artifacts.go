package crds

import (
	"fmt"
	"slices"
)

// MergeArtifacts combines artifacts by name, in order of appearance and without repeated values. A
// merged output has BuildOutput set if any of the outputs with that name has it set.
func MergeArtifacts(parts ...Artifacts) Artifacts {
	var all Artifacts
	for _, part := range parts {
		all.Inputs = append(all.Inputs, part.Inputs...)
		all.Outputs = append(all.Outputs, part.Outputs...)
	}
	for i := range all.Inputs {
		all.Inputs[i].BuildOutput = false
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
		into.BuildOutput = into.BuildOutput || artifact.BuildOutput
		for _, value := range artifact.Values {
			if id := fmt.Sprintf("%q %q", artifact.Name, value); !seen[id] {
				seen[id] = true
				into.Values = append(into.Values, value)
			}
		}
	}
	return slices.Clip(merged)
}
