package main

import (
	"encoding/json"
	"errors"
	"path/filepath"
	"slices"
	"strings"
)

// artifactsFile is the path of an artifacts file. It is relative to a step's status directory or,
// for the task's artifacts, to the parent of the results directory.
const artifactsFile = "artifacts/provenance.json"

type artifact struct {
	Name   string `json:"name"`
	Values []struct {
		Digest map[string]string `json:"digest,omitempty"`
		URI    string            `json:"uri,omitempty"`
		Ref    json.RawMessage   `json:"ref,omitempty"`
		Size   int64             `json:"size,omitempty"`
		Inline string            `json:"inline,omitempty"`
	} `json:"values"`
}

// artifactFiles returns the step's and the task's artifact files, which are reported like results.
func (r *resultStore) artifactFiles() []resultFile {
	if !r.artifactsEnabled {
		return nil
	}
	stepFile, taskFile := filepath.Join(r.layout.metadataDir, artifactsFile), filepath.Join(filepath.Dir(r.dir), artifactsFile)
	return []resultFile{{stepFile, stepFile, 2, stepArtifactsEntry}, {taskFile, taskFile, 1, taskArtifactsEntry}}
}

// artifactText returns the JSON values for steps.STEP.outputs.NAME or steps.STEP.inputs.NAME.
// As in Tekton, a missing artifact is logged and its reference stays as text.
func (r *resultStore) artifactText(ref string) string {
	if ref == "" {
		return ""
	}
	values, err := r.artifactValues(ref)
	if err != nil {
		logf("cannot substitute the artifact reference $(%s): %v", ref, err)
		return "$(" + ref + ")"
	}
	return string(values)
}

func (r *resultStore) artifactValues(ref string) ([]byte, error) {
	stepName, rest, _ := strings.Cut(strings.TrimPrefix(ref, "steps."), ".")
	direction, name, _ := strings.Cut(rest, ".")
	const maxContainerName = 63
	container := "step-" + stepName
	i := slices.Index(r.layout.stepContainers, strings.TrimRight(container[:min(len(container), maxContainerName)], "-"))
	if i < 0 {
		return nil, errors.New("the task has no such step")
	}
	raw, _, err := r.readFile(filepath.Join(r.layout.stepPath(i, statusDir), artifactsFile), 2)
	if err != nil {
		return nil, err
	}
	var file struct {
		Inputs  []artifact `json:"inputs"`
		Outputs []artifact `json:"outputs"`
	}
	if err := json.Unmarshal(raw, &file); err != nil {
		return nil, err
	}
	list := file.Outputs
	if direction == "inputs" {
		list = file.Inputs
	}
	for _, a := range list {
		if a.Name == name {
			return json.Marshal(a.Values)
		}
	}
	return nil, errors.New("the step wrote no artifact with this name")
}

// printArtifacts prints each artifact file as a result named artifactsFile.
func (c resultCollector) printArtifacts(out *json.Encoder) error {
	for i, container := range c.stepContainers {
		if err := c.printResult(out, c.stepPath(i, statusDir), container, artifactsFile); err != nil {
			return err
		}
	}
	return c.printResult(out, filepath.Dir(c.resultsDir), "", artifactsFile)
}
