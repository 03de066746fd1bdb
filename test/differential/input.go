package differential

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// A Profile selects the Tekton features that the generated runs may use.
type Profile string

// The profiles. Alpha adds nested pipelines, CEL, enums and artifacts in any definition to Default.
// Mounts varies volumes, workspaces, users, credentials, sidecars and name lengths, instead of params and results.
// Fields puts params, results and $(NAME) references into every field that takes them.
const (
	Default Profile = "default"
	Alpha   Profile = "alpha"
	Mounts  Profile = "mounts"
	Fields  Profile = "fields"
)

// FeatureFlags returns the feature-flags ConfigMap entries that must be set to run the YAML generated for this profile.
func (p Profile) FeatureFlags() map[string]string {
	if p != Alpha {
		return nil
	}
	return map[string]string{"enable-api-fields": "alpha", "enable-artifacts": "true", "enable-cel-in-whenexpression": "true", "enable-param-enum": "true"}
}

// Options configure Generate.
type Options struct {
	Profile       Profile
	PipelinesOnly bool // never generate a standalone TaskRun, and let tasks run long enough for the next to be prestarted
	GenerateName  bool // give the run a generateName instead of a name, as millrace run does
	Claims        bool // bind a writable volumeClaimTemplate workspace, and add the KeepsClaims annotation to the run
	// NamespaceSettings sometimes adds ConfigMaps that override settings. The cluster needs the feature flag per-namespace-configuration.
	NamespaceSettings bool
}

// KeepsClaims is an annotation, as a line of YAML, that keeps a generated run's workspaces on PVCs. To store the workspaces in an
// OCI registry instead, replace "none" with the name of an OCI repository.
const KeepsClaims = "millrace.dev/workspace-repository: none"

// An Input is a generated test case: one TaskRun or PipelineRun, and the objects that it refers to.
type Input struct {
	YAML []byte
	// HidesWorkspace is set if a container mounts a workspace and another volume at the same path. Millrace 0.4.0 and earlier did not
	// mount the workspace in such a container. The run may therefore succeed on those releases but fail on the current one.
	HidesWorkspace bool
	// EnablesArtifacts is set if the input turns enable-artifacts on for its namespace.
	EnablesArtifacts bool

	seed    int
	options Options
	choices []string
}

// Generate returns a random test case. The same seed and options always produce the same YAML.
func Generate(seed int, options Options) Input {
	return generate(seed, options, func(string) bool { return true })
}

func generate(seed int, options Options, allowed func(path string) bool) Input {
	c := chooser{choiceLog: &choiceLog{seed: seed, allowed: allowed}}
	g := &generator{alpha: options.Profile == Alpha, claims: options.Claims, pipelinesOnly: options.PipelinesOnly}
	g.enums = g.alpha && c.chance("enums", 60)
	if options.Profile != Mounts && options.Profile != Fields {
		g.cleansUp = c.chance("cleanup", 15)
		if options.NamespaceSettings {
			g.addNamespaceSettings(c.at("namespace"))
		}
	}
	switch {
	case options.Profile == Mounts:
		g.mountRun(c)
	case options.Profile == Fields:
		g.fieldRun(c)
	case options.PipelinesOnly || c.hash("pipeline")%100 < 60:
		g.pipelineRun(c)
	default:
		g.taskRun(c)
	}
	if options.GenerateName {
		g.objects[len(g.objects)-1]["metadata"] = object{"generateName": "r-"} // the run is the last object
	}
	annotations := object{}
	if options.Claims {
		key, value, _ := strings.Cut(KeepsClaims, ": ")
		annotations[key] = value
	}
	if g.cleansUp {
		annotations[cleanupAnnotation] = "true"
	}
	if len(annotations) > 0 {
		metadata, _ := g.objects[len(g.objects)-1]["metadata"].(object)
		metadata["annotations"] = annotations
	}
	objects := slices.Concat(g.configObjects(), g.objects)
	documents := make([][]byte, 0, len(objects))
	for _, o := range objects {
		document, err := yaml.Marshal(o)
		if err != nil {
			panic(err) // the objects hold only maps, lists, strings and numbers
		}
		documents = append(documents, document)
	}
	return Input{
		YAML: bytes.Join(documents, []byte("---\n")), HidesWorkspace: g.hidesWorkspace, EnablesArtifacts: g.inlineArtifacts,
		seed: seed, options: options, choices: c.taken,
	}
}

// Shrink minimizes a failing test case by removing parts of its YAML, large parts first. It keeps a removal only if
// the callback reports that the smaller test case still fails.
func (in Input) Shrink(differs func(Input) bool) Input {
	tried := map[string]bool{}
	for size, shrunk := max(len(in.choices)/2, 1), false; ; shrunk = false {
		for end := len(in.choices); end > 0; end -= size {
			end = min(end, len(in.choices))
			kept := slices.Delete(slices.Clone(in.choices), max(end-size, 0), end)
			candidate := generate(in.seed, in.options, func(path string) bool { return slices.Contains(kept, path) })
			text := string(candidate.YAML)
			if text == string(in.YAML) || !tried[text] && differs(candidate) {
				in, shrunk = candidate, true
			}
			tried[text] = true
		}
		if size == 1 && !shrunk || len(in.choices) == 0 {
			return in
		}
		size = max(size/2, 1)
	}
}

// An object is a Kubernetes object, or a part of one.
type object map[string]any

// add appends items to the list in a field.
func (o object) add(field string, items ...any) {
	if list, _ := o[field].([]any); len(items) > 0 {
		o[field] = append(list, items...)
	}
}

// A generator accumulates the Kubernetes objects of one generated test case.
type generator struct {
	alpha      bool
	claims     bool // see Options.Claims
	enums      bool // repeat a param's enum in every declaration of the param, because Tekton and Millrace differ if only the Task has the enum
	explicit   bool // give every param a type, because Tekton and Millrace differ on untyped params in an embedded nested Pipeline
	objects    []object
	usesConfig bool // the generated run refers to ConfigMaps, so they must be created too

	pipelinesOnly  bool // see Options.PipelinesOnly
	hidesWorkspace bool // see Input.HidesWorkspace

	inlineArtifacts bool // see Input.EnablesArtifacts
	cleansUp        bool // the run has cleanupAnnotation, and each step prints whether its pod has it too
}

const cleanupAnnotation = "tekton.dev/auto-cleanup-pvc"

func (g *generator) create(kind, name string, spec object) {
	g.objects = append(g.objects, object{"apiVersion": "tekton.dev/v1", "kind": kind, "metadata": object{"name": name}, "spec": spec})
}

func (g *generator) createStepAction(c chooser, name string, spec object) {
	g.create("StepAction", name, spec)
	g.objects[len(g.objects)-1]["apiVersion"] = pick(c, "apiVersion", "tekton.dev/v1beta1", "tekton.dev/v1")
}

// configObjects returns the ConfigMaps that the generated run may refer to, or nil if the run uses none.
func (g *generator) configObjects() (objects []object) {
	for _, name := range configNames() {
		if g.usesConfig {
			data := object{"A": name + "-A", "C": fmt.Sprintf("%s $$ C", name)}
			objects = append(objects, object{"apiVersion": "v1", "kind": "ConfigMap", "metadata": object{"name": name}, "data": data})
		}
	}
	return objects
}
