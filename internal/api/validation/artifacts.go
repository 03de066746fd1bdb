package validation

import (
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

var (
	artifactFieldPattern = regexp.MustCompile(`^tasks\.[^.]+\.[^.]+\.[^.]+\.(uri|digest)$`)
	artifactNamePattern  = regexp.MustCompile(`^[a-zA-Z0-9][a-zA-Z0-9._-]*$`)
	artifactValuePattern = regexp.MustCompile(`^\$\(steps\.([^.]+)\.artifacts\.[^.)]+\)$`)
)

// artifactsAreEnabled adds an error for the field artifacts at fldPath unless enable-artifacts is on.
func (r *validationReport) artifactsAreEnabled(fldPath *field.Path) bool {
	if !r.Artifacts {
		r.addForbiddenf(fldPath, artifactsDisabledMessage)
	}
	return r.Artifacts
}

func (r *validationReport) validateTaskArtifacts(spec *crds.TaskSpec, fldPath *field.Path) {
	if spec.Artifacts == nil || !r.artifactsAreEnabled(fldPath) {
		return
	}
	r.validatePlainArtifacts(spec.Artifacts.Inputs, fldPath.Child("inputs"))
	r.validateArtifactDeclarations(spec.Artifacts.Outputs, fldPath.Child("outputs"))
	steps := nameSet(spec.Steps, func(step crds.Step) string { return step.Name })
	for i, output := range spec.Artifacts.Outputs {
		switch match, at := artifactValuePattern.FindStringSubmatch(output.Value), fldPath.Child("outputs").Index(i).Child("value"); {
		case output.Value == "":
		case match == nil:
			r.addInvalidf(at, output.Value, "use $(steps.STEP.artifacts.NAME), or remove the value")
		case !steps[match[1]]:
			r.warnf(at, "the task has no step %q: use the name of one of its steps", truncate(match[1]))
		}
	}
}

func (r *validationReport) validateStepArtifacts(artifacts *crds.StepArtifacts, fldPath *field.Path) {
	if artifacts != nil && r.artifactsAreEnabled(fldPath) {
		r.validatePlainArtifacts(artifacts.Outputs, fldPath.Child("outputs"))
	}
}

// validatePlainArtifacts checks any declarations other than a task's outputs. Only those can have subject and value.
func (r *validationReport) validatePlainArtifacts(declared []crds.ArtifactDeclaration, fldPath *field.Path) {
	r.validateArtifactDeclarations(declared, fldPath)
	for i, artifact := range declared {
		if artifact.Subject {
			r.addForbiddenf(fldPath.Index(i).Child("subject"), onlyOnTaskOutputs)
		}
		if artifact.Value != "" {
			r.addForbiddenf(fldPath.Index(i).Child("value"), onlyOnTaskOutputs)
		}
	}
}

const onlyOnTaskOutputs = "only an output of a task can have this field: move it to the task's artifacts.outputs, or remove it"

func (r *validationReport) validateArtifactDeclarations(declared []crds.ArtifactDeclaration, fldPath *field.Path) {
	validateArtifactNames(r, declared, func(a crds.ArtifactDeclaration) string { return a.Name }, fldPath)
	known := []crds.ArtifactType{crds.ArtifactTypeContent, crds.ArtifactTypeReference}
	for i, artifact := range declared {
		if artifact.Type != "" && !slices.Contains(known, artifact.Type) {
			addUnsupportedValue(r, fldPath.Index(i).Child("type"), artifact.Type, known)
		}
	}
}

func validateArtifactNames[T any](r *validationReport, list []T, name func(T) string, fldPath *field.Path) {
	for i, item := range list {
		r.validateArtifactName(name(item), fldPath.Index(i).Child("name"))
	}
	forEachDuplicate(list, name, func(i int, name string) {
		r.addInvalidf(fldPath.Index(i).Child("name"), name, "duplicate artifact: rename or remove one of them")
	})
}

func (r *validationReport) validateArtifactName(name string, fldPath *field.Path) {
	if !artifactNamePattern.MatchString(name) || strings.Contains(name, "..") {
		r.addInvalidf(fldPath, name, "invalid artifact name: use letters, digits, -, _ and single dots, starting with a letter or digit")
	}
}

// artifactSources holds the names that a pipeline's bindings and outputs can refer to.
type artifactSources struct {
	tasks, finally map[string]bool
	inputs         map[string]bool // nil if the pipeline declares no artifacts
}

// validatePipelineArtifacts checks a pipeline's declarations and its tasks' bindings. Package graph checks the tasks that bindings wait for.
func (r *validationReport) validatePipelineArtifacts(spec *crds.PipelineSpec, fldPath *field.Path) {
	if spec.Artifacts == nil && !hasTask(spec, func(t crds.PipelineTask) bool { return t.Artifacts != nil }) {
		return
	}
	taskName := func(t crds.PipelineTask) string { return t.Name }
	sources := artifactSources{tasks: nameSet(spec.Tasks, taskName), finally: nameSet(spec.Finally, taskName)}
	if spec.Artifacts != nil {
		sources.inputs = nameSet(spec.Artifacts.Inputs, func(a crds.ArtifactDeclaration) string { return a.Name })
	}
	for i := range spec.Tasks {
		r.validateArtifactBindings(sources, &spec.Tasks[i], fldPath.Child("tasks").Index(i).Child("artifacts"))
	}
	for i := range spec.Finally {
		at := fldPath.Child("finally").Index(i).Child("artifacts")
		r.validateArtifactBindings(sources, &spec.Finally[i], at)
		for j, binding := range spec.Finally[i].ArtifactBindings() {
			if task, ok := binding.Producer(); ok && !sources.tasks[task] { // Tekton runs such a finally task
				r.warnf(at.Child("inputs").Index(j).Child("from"), noSuchProducer, "tasks", truncate(task))
			}
		}
	}
	fldPath = fldPath.Child("artifacts")
	if spec.Artifacts == nil || !r.artifactsAreEnabled(fldPath) {
		return
	}
	r.validatePlainArtifacts(spec.Artifacts.Inputs, fldPath.Child("inputs"))
	validateArtifactNames(r, spec.Artifacts.Outputs, func(a crds.PipelineArtifactOutput) string { return a.Name }, fldPath.Child("outputs"))
	for i, output := range spec.Artifacts.Outputs {
		r.validateOutputSource(sources, output.From, fldPath.Child("outputs").Index(i).Child("from"))
	}
}

const noSuchProducer = "the pipeline's list %s has no task %q: add it, or correct the name"

func (r *validationReport) validateOutputSource(sources artifactSources, from string, fldPath *field.Path) {
	list, tasks := "tasks", sources.tasks
	if strings.HasPrefix(from, "finally.") {
		list, tasks = "finally", sources.finally
	}
	switch task, ok := crds.ArtifactProducer(from, list); {
	case !ok:
		r.addInvalidf(fldPath, from, "use tasks.TASK.outputs.NAME or finally.TASK.outputs.NAME, without $( )")
	case !tasks[task]:
		r.addInvalidf(fldPath, from, noSuchProducer, list, truncate(task))
	}
}

func (r *validationReport) validateArtifactBindings(sources artifactSources, t *crds.PipelineTask, fldPath *field.Path) {
	if t.Artifacts == nil || !r.artifactsAreEnabled(fldPath) {
		return
	}
	const undeclared = "the pipeline declares no input %q: add it to artifacts.inputs, or correct the name"
	for i, binding := range t.Artifacts.Inputs {
		at := fldPath.Child("inputs").Index(i)
		r.validateArtifactName(binding.Name, at.Child("name"))
		_, fromTask := binding.Producer()
		input, fromRun := strings.CutPrefix(binding.From, "artifacts.inputs.")
		switch at := at.Child("from"); {
		case fromTask:
		case !fromRun || strings.Contains(input, "."):
			r.addInvalidf(at, binding.From, "use tasks.TASK.outputs.NAME or artifacts.inputs.NAME, without $( )")
		case sources.inputs == nil: // Tekton checks the name only if the pipeline declares artifacts
			r.warnf(at, undeclared, truncate(input))
		case !sources.inputs[input]:
			r.addInvalidf(at, binding.From, undeclared, truncate(input))
		}
	}
}

func (r *validationReport) validateRunArtifacts(artifacts *crds.Artifacts, fldPath *field.Path) {
	if artifacts == nil || !r.artifactsAreEnabled(fldPath) {
		return
	}
	if len(artifacts.Outputs) > 0 {
		r.addForbiddenf(fldPath.Child("outputs"), "a run supplies only inputs: declare outputs in the pipeline's artifacts")
	}
	validateArtifactNames(r, artifacts.Inputs, func(a crds.Artifact) string { return a.Name }, fldPath.Child("inputs"))
	for i, input := range artifacts.Inputs {
		at := fldPath.Child("inputs").Index(i)
		if input.Subject {
			r.addForbiddenf(at.Child("subject"), onlyOnTaskOutputs)
		}
		if input.BuildOutput {
			r.addForbiddenf(at.Child("buildOutput"), "an input is not an output of the build: remove this field")
		}
		if len(input.Values) == 0 {
			r.addRequiredf(at.Child("values"), "specify at least one uri and its digest")
		}
		for j, value := range input.Values {
			if value.URI == "" {
				r.addRequiredf(at.Child("values").Index(j).Child("uri"), "specify where the artifact is")
			}
			if len(value.Digest) == 0 {
				r.addRequiredf(at.Child("values").Index(j).Child("digest"), "specify a digest, such as {sha256: HASH}")
			}
		}
	}
}

// warnAboutArtifactStorage names the annotations that configure Tekton's artifact storage.
func (r *validationReport) warnAboutArtifactStorage(annotations map[string]string) {
	for _, name := range []string{"tekton.dev/artifact-storage-inline-threshold", "tekton.dev/artifact-storage-oci-repository"} {
		if _, ok := annotations[name]; ok {
			r.warnf(annotationPath(nil, name), "has no effect, because artifact storage is not supported: pass files in a workspace")
		}
	}
}
