package lint

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"millrace/internal/api/reference"
)

const triggersGroup = "triggers.tekton.dev"

// triggerPlaceholder replaces Triggers' variables. It is a valid name, label, duration and quantity.
const triggerPlaceholder = "0"

var triggerVariablePattern = regexp.MustCompile(`\$\((uid|tt\.params\.[^()]*)\)`)

// A triggerTemplate is a TriggerTemplate, or a Trigger or EventListener that embeds some.
type triggerTemplate struct {
	namespace string
	// legacyParams are the params of a v1alpha1 template. Early releases of Triggers replaced
	// $(params.NAME) with them, and later ones leave it to the run.
	legacyParams map[string]bool
}

// addResourceTemplates adds the Tekton objects that an object of Tekton Triggers would create.
func (d *document) addResourceTemplates(fields map[string]any, pathPrefix string, cfg Config) {
	var template triggerTemplate
	metadata, _ := fields["metadata"].(map[string]any)
	template.namespace, _ = metadata["namespace"].(string)
	if spec, ok := fields["spec"].(map[string]any); ok && fields["apiVersion"] == triggersGroup+"/v1alpha1" {
		params, _ := spec["params"].([]any)
		template.legacyParams = namesOf(params, func(item any) string {
			param, _ := item.(map[string]any)
			return fmt.Sprint("params.", param["name"])
		})
	}
	var search func(value any, path string)
	search = func(value any, path string) {
		switch value := value.(type) {
		case []any:
			for i, item := range value {
				search(item, fmt.Sprintf("%s%d.", path, i))
			}
		case map[string]any:
			for _, key := range slices.Sorted(maps.Keys(value)) {
				items, _ := value[key].([]any)
				switch strings.ToLower(key) {
				case "spec", "triggers", "template":
					search(value[key], path+key+".")
				case "resourcetemplates":
					for i, item := range items {
						d.addObjects(item, fmt.Sprintf("%s%s[%d].", path, key, i), &template, cfg)
					}
				}
			}
		}
	}
	search(fields, pathPrefix)
}

// render replaces Triggers' variables in the fields of o, and records where they were.
func (t *triggerTemplate) render(o *Object, fields map[string]any) {
	o.Namespace, o.templated = t.namespace, map[string]bool{}
	var replace func(value any, path []string) any
	replace = func(value any, path []string) any {
		switch value := value.(type) {
		case string:
			isTemplated := triggerVariablePattern.MatchString(value)
			reference.Each(value, func(name string) { isTemplated = isTemplated || t.legacyParams[name] })
			if isTemplated {
				o.templated[strings.Join(path, ".")+"."] = true
				return triggerVariablePattern.ReplaceAllLiteralString(value, triggerPlaceholder)
			}
		case []any:
			for i, item := range value {
				value[i] = replace(item, append(path, strconv.Itoa(i)))
			}
		case map[string]any:
			for _, key := range slices.Sorted(maps.Keys(value)) {
				item, rendered := value[key], triggerVariablePattern.ReplaceAllLiteralString(key, triggerPlaceholder)
				delete(value, key)
				value[rendered] = replace(item, append(path, rendered))
			}
		}
		return value
	}
	replace(fields, nil)
}
