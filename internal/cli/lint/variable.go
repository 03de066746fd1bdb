package lint

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	crdfields "millrace/internal/api/fields"
	"millrace/internal/api/reference"
)

// scanVariables records the params that the object uses, and warns about misspelt variables.
func (o *Object) scanVariables(fields map[string]any) {
	o.usedParams = map[string]bool{}
	o.scanValue(fields["spec"], field.NewPath("spec"))
	reference.Each(o.Typed.GetAnnotations()[crds.AnnotationConcurrencyGroup], o.recordParam)
	reference.Each(o.Typed.GetAnnotations()[crds.AnnotationReuseKey], o.recordParam)
	reference.Each(o.Typed.GetAnnotations()[crds.AnnotationCache], o.recordParam)
}

func (o *Object) scanValue(value any, at *field.Path) {
	switch value := value.(type) {
	case string:
		o.checkPortableVariables(value, at)
		o.checkPlaceholders(value, at)
		if m := foreignVariable.FindStringSubmatch(value); m != nil {
			o.report(ruleUnknownVariable, Warning, at.String(), fmt.Sprintf("%s is not a variable, so it is not replaced: did you mean $(%s)?", m[0], m[1]))
		} else if expression := gitHubExpression.FindString(value); expression != "" {
			o.report(ruleUnknownVariable, Warning, at.String(),
				expression+" is not replaced outside GitHub Actions: use a param, or a Secret in env; "+SeeWorkflowGuide)
		}
		reference.Each(value, func(name string) {
			o.recordParam(name)
			if advice := variableAdvice(name); advice != "" {
				o.report(ruleUnknownVariable, Warning, at.String(), fmt.Sprintf("$(%s) is not a variable, so it is not replaced: %s", name, advice))
			}
		})
	case []any:
		for i, item := range value {
			o.scanValue(item, at.Index(i))
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			reference.Each(key, o.recordParam)
			if key != "description" {
				o.scanValue(value[key], at.Child(key))
			}
		}
	}
}

func (o *Object) recordParam(name string) {
	if v, ok := reference.Of("params", strings.TrimPrefix(name, "inputs.")); ok {
		o.usedParams[v.Name], o.usedParams[v.Name+v.Rest] = true, true // the second is a name with dots
	}
}

// foreignVariable matches a variable in the syntax of a shell, or of GitHub Actions.
var foreignVariable = regexp.MustCompile(`\$\{\{? *((?:params|workspaces|results|tasks|context)\.[\w.-]+) *\}\}?`)

var gitHubExpression = regexp.MustCompile(`\$\{\{ *(secrets|github|inputs|env|vars|matrix|needs|steps)\.[\w.-]+ *\}\}`)

// variablePattern matches dotted names, which shell commands such as $(cat a.txt) are not.
var variablePattern = regexp.MustCompile(`^[A-Za-z]+(\.[\w-]+)+(\[(\*|\d+)\])?$`)

// variableKeywords returns the position and valid values of the keyword that follows a scope, if any.
func variableKeywords(scope string) (position int, words []string) {
	switch scope {
	case "tasks":
		return 2, []string{"results", "status", "reason", "matrix", "inputs", "outputs"}
	case "steps":
		return 2, []string{"results", "exitCode", "inputs", "outputs"}
	case "workspaces":
		return 2, []string{"path", "bound", "claim", "volume"}
	case "step":
		return 1, []string{"results", "artifacts"}
	case "context":
		return 1, []string{"pipelineRun", "pipeline", "pipelineTask", "taskRun", "task"}
	case "credentials":
		return 1, []string{"path"}
	default:
		return 0, nil
	}
}

// variableAdvice returns the fix for a reference whose keywords are misspelt, or else "". Admission
// checks the names in a variable, but takes one with a wrong keyword for plain text.
func variableAdvice(name string) string {
	if len(name) > 256 || name == "tasks.status" || !variablePattern.MatchString(name) {
		return ""
	}
	parts := strings.Split(name, ".")
	corrected := func(position int, words []string) string {
		i := slices.IndexFunc(words, func(word string) bool { return crdfields.Resembles(parts[position], word) })
		if i < 0 {
			return ""
		}
		parts[position] = words[i]
		return fmt.Sprintf("did you mean $(%s)?", strings.Join(parts, "."))
	}
	scopes := []string{"params", "tasks", "results", "workspaces", "context", "steps", "step", "credentials", "artifacts"}
	if parts[0] == "matrix" {
		return "a task gets each value of its matrix as a param, so declare it in the task's params, and use $(params." + parts[1] + ")"
	} else if !slices.Contains(scopes, parts[0]) {
		return corrected(0, scopes)
	}
	position, words := variableKeywords(parts[0])
	switch {
	case words == nil:
		return ""
	case len(parts) <= position:
		return "add one of ." + strings.Join(words, ", .")
	case parts[0] == "tasks" && len(parts) == 3 && parts[2] == "results":
		return "add the result's name"
	case slices.Contains(words, parts[position]):
		return ""
	default:
		return cmp.Or(corrected(position, words), fmt.Sprintf("replace %s with one of %s", parts[position], strings.Join(words, ", ")))
	}
}
