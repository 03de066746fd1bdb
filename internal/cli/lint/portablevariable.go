package lint

import (
	"fmt"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/reference"
)

// The patterns for fields match paths without list indexes.
var (
	listIndex      = regexp.MustCompile(`\[\d+\]`)
	tektonVariable = regexp.MustCompile(`^(params|inputs\.params|context|workspaces|results|credentials|steps?|tasks)[.\[]`)
	statusVariable = regexp.MustCompile(`^tasks\.(status|[^.]+\.(status|reason))$`)
	resultElement  = regexp.MustCompile(`^tasks\.[^.]+\.results\.[^.]+\[\d+\]$`)

	// taskField splits the path of a field in a task into three groups. For spec.tasks.taskSpec.steps.env.value, they are ".tasks.taskSpec",
	// "steps" and "env.value".
	taskField = regexp.MustCompile(`^spec((?:\.(?:pipelineSpec|tasks|finally|taskSpec))*)\.(steps|stepTemplate|sidecars|volumes)\.(.+)$`)

	// pipelineTaskValue matches the fields in which Tekton rejects any $(name) with an unknown prefix.
	pipelineTaskValue = regexp.MustCompile(`\.(tasks|finally)\.((matrix\.(include\.)?)?params\.value|when\.(input|values))(\.|$)`)
	variableLike      = regexp.MustCompile(`\$\(([\w.-]+(\[(\d+|\*)\])?)\)`)
	// knownPrefix matches the variable prefixes that Tekton accepts. It also matches uid, which Tekton Triggers replaces before it creates a run.
	knownPrefix = regexp.MustCompile(`^(params|tasks|finally|context|workspaces|results|tt\.params|uid)(\.|$)`)

	// These match the fields in which Tekton and Millrace treat variables alike.
	portableContainerField = regexp.MustCompile(`^(name|displayName|image|imagePullPolicy|command|args|script|workingDir|onError|std(out|err)Config\.path` +
		`|env\.(value|valueFrom\.(secret|configMap)KeyRef\.(name|key))|envFrom\.(prefix|(secret|configMap)Ref\.name)` +
		`|volumeMounts\.(name|mountPath|subPath)|(when|params|ref|results)\..*)$`)
	portableVolumeField = regexp.MustCompile(
		`^(name|configMap\.name|secret\.secretName|(configMap|secret)\.items\.(key|path)|persistentVolumeClaim\.claimName` +
			`|projected\.sources\.((configMap|secret)\.name|serviceAccountToken\.audience)|csi\.(nodePublishSecretRef\.name|volumeAttributes\..*))$`)
)

// checkPortableVariables warns if text contains a variable that Millrace expands in this field but Tekton does not. It reports only the first one.
func (o *Object) checkPortableVariables(text string, at *field.Path) {
	if !strings.Contains(text, "$(") {
		return
	}
	path := listIndex.ReplaceAllString(at.String(), "")
	if name := unknownPrefixIn(text); name != "" && pipelineTaskValue.MatchString(path) {
		o.report(RulePortability, Warning, at.String(),
			fmt.Sprintf("Tekton rejects $(%.80s), which is not a pipeline variable: correct it, or write ${NAME} or $( command ) for the shell", name))
	}
	place := newVariablePlace(o.Kind, path)
	found := false
	reference.Each(text, func(name string) {
		if advice := place.portableForm(name); advice != "" && !found {
			found = true
			o.report(RulePortability, Warning, at.String(), fmt.Sprintf("Tekton does not expand $(%.80s) in this field: %s", name, advice))
		}
	})
}

// unknownPrefixIn returns the first $(name) that starts with none of Tekton's prefixes, or "".
func unknownPrefixIn(text string) string {
	for _, match := range variableLike.FindAllStringSubmatch(text, -1) {
		if !knownPrefix.MatchString(match[1]) {
			return match[1]
		}
	}
	return ""
}

// A variablePlace records which kinds of variables Tekton leaves unexpanded in one YAML field.
type variablePlace struct{ noVariables, noContext, noTaskStatus, noResultIndex, noArtifacts bool }

func newVariablePlace(kind, path string) variablePlace {
	if kind == crds.KindStepAction {
		path = strings.Replace(path, "spec.", "spec.steps.", 1)
	}
	match := taskField.FindStringSubmatch(path)
	if match == nil {
		return variablePlace{
			noContext:    kind == crds.KindTaskRun && strings.HasPrefix(path, "spec.workspaces."),
			noTaskStatus: strings.Contains(path, ".finally.matrix."),
			noArtifacts:  pipelineTaskValue.MatchString(path),
		}
	}
	enclosing, part, name := match[1], match[2], match[3]
	portable := portableContainerField
	if part == "volumes" {
		portable = portableVolumeField
	}
	return variablePlace{
		noVariables:   !portable.MatchString(name),
		noContext:     (kind == crds.KindTaskRun || kind == crds.KindTask) && strings.HasPrefix(name, "ref."),
		noTaskStatus:  strings.HasSuffix(enclosing, ".finally.taskSpec"),
		noResultIndex: strings.HasSuffix(enclosing, ".taskSpec"),
	}
}

// portableForm returns advice on how to avoid the variable $(name), or "" if Tekton expands that variable in this field.
func (p variablePlace) portableForm(name string) string {
	switch {
	case p.noVariables && tektonVariable.MatchString(name):
		return "write the value itself"
	case p.noContext && strings.HasPrefix(name, "context."):
		return "use a param, or write the value itself"
	case p.noTaskStatus && statusVariable.MatchString(name), p.noResultIndex && resultElement.MatchString(name):
		return "pass it to the task as a param"
	case p.noArtifacts && reference.IsArtifact(name):
		return "use it in the steps of an embedded task, with runAfter"
	default:
		return ""
	}
}
