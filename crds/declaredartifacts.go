package crds

import "strings"

// The types in this file declare artifacts. As in Tekton, a declaration moves no files and sets no status.
// Only a pipeline task's binding has an effect: the task waits for the task that it names.

// ArtifactType specifies who stores an artifact.
type ArtifactType string

const (
	ArtifactTypeContent   ArtifactType = "content"
	ArtifactTypeReference ArtifactType = "reference"
)

// ArtifactDeclarations declares the artifacts of a task.
type ArtifactDeclarations struct {
	// Inputs lists what the task uses.
	Inputs []ArtifactDeclaration `json:"inputs,omitempty"`
	// Outputs lists what the task produces.
	Outputs []ArtifactDeclaration `json:"outputs,omitempty"`
}

// ArtifactDeclaration declares one artifact.
type ArtifactDeclaration struct {
	// Name identifies the artifact.
	Name string `json:"name"`
	// Description documents the artifact.
	Description string `json:"description,omitempty"`
	// Type is content (default) or reference.
	Type ArtifactType `json:"type,omitempty"`
	// MediaType is the artifact's format.
	MediaType string `json:"mediaType,omitempty"`
	// Subject marks a task's main output.
	Subject bool `json:"subject,omitempty"`
	// Value is $(steps.STEP.artifacts.NAME).
	Value string `json:"value,omitempty"`
}

// StepArtifacts declares the artifacts of a step.
type StepArtifacts struct {
	// Outputs lists what the step produces.
	Outputs []ArtifactDeclaration `json:"outputs,omitempty"`
}

// PipelineArtifacts declares the artifacts of a pipeline.
type PipelineArtifacts struct {
	// Inputs lists what a run supplies.
	Inputs []ArtifactDeclaration `json:"inputs,omitempty"`
	// Outputs lists what the pipeline produces.
	Outputs []PipelineArtifactOutput `json:"outputs,omitempty"`
}

// PipelineArtifactOutput declares a task's artifact as an output of the pipeline.
type PipelineArtifactOutput struct {
	// Name identifies the output.
	Name string `json:"name"`
	// Description documents the output.
	Description string `json:"description,omitempty"`
	// From is tasks.TASK.outputs.NAME or finally.TASK.outputs.NAME.
	From string `json:"from"`
}

// PipelineTaskArtifacts binds the input artifacts of a pipeline task.
type PipelineTaskArtifacts struct {
	// Inputs lists the bindings.
	Inputs []ArtifactBinding `json:"inputs,omitempty"`
}

// ArtifactBinding names the source of a task's input artifact.
type ArtifactBinding struct {
	// Name is the input's name in the task.
	Name string `json:"name"`
	// From is artifacts.inputs.NAME, or tasks.TASK.outputs.NAME, which waits for TASK.
	From string `json:"from"`
}

// ArtifactBindings returns the bindings of the task's input artifacts.
func (t *PipelineTask) ArtifactBindings() []ArtifactBinding {
	if t.Artifacts == nil {
		return nil
	}
	return t.Artifacts.Inputs
}

// Producer returns the task whose output the binding names. ok is false for any other source.
func (b ArtifactBinding) Producer() (task string, ok bool) { return ArtifactProducer(b.From, "tasks") }

// ArtifactProducer returns the TASK of a source with the form LIST.TASK.outputs.NAME. list is "tasks" or "finally".
func ArtifactProducer(from, list string) (task string, ok bool) {
	parts := strings.Split(from, ".")
	if len(parts) != 4 || parts[0] != list || parts[2] != "outputs" {
		return "", false
	}
	return parts[1], true
}
