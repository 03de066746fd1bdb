package lint

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/internal/base/editdistance"
	"millrace/internal/formats/pac"
)

// Pipelines-as-Code replaces {{ NAME }} in the text of a file, where a value can change the YAML
// structure. Here a token replaces the placeholder in the text, and the value replaces the token
// in the parsed strings. A token is valid without quotes, and as a name or label, so it can stay
// in place of a value that is missing.
var (
	placeholderPattern = regexp.MustCompile(`\{\{[^{}\n][^}\n]+\}\}`)
	tokenPattern       = regexp.MustCompile(`pac[0-9a-f]{12}`)
)

func (d *document) maskPlaceholders(isPlaceholder func(name string) bool) {
	if isPlaceholder == nil || !bytes.Contains(d.text, []byte("{{")) {
		return
	}
	d.placeholders = map[string]string{}
	d.text = placeholderPattern.ReplaceAllFunc(d.text, func(written []byte) []byte {
		name := bytes.TrimSpace(written[len("{{") : len(written)-len("}}")])
		if !isPlaceholder(string(name)) {
			return written
		}
		token := fmt.Sprintf("pac%.6x", sha256.Sum256(name))
		d.placeholders[token] = string(name)
		return []byte(token)
	})
}

// fillPlaceholders replaces each token from maskPlaceholders with its placeholder's value, in the strings and map keys of tree.
// A token stays if values has no entry for its placeholder.
func (d *document) fillPlaceholders(tree any, values map[string]string) any {
	if len(d.placeholders) == 0 {
		return tree
	}
	fill := func(text string) string {
		return tokenPattern.ReplaceAllStringFunc(text, func(token string) string {
			if value, ok := values[d.placeholders[token]]; ok {
				return value
			}
			return token
		})
	}
	switch node := tree.(type) {
	case string:
		return fill(node)
	case []any:
		for i, item := range node {
			node[i] = d.fillPlaceholders(item, values)
		}
	case map[string]any:
		filled := make(map[string]any, len(node))
		for _, key := range slices.Sorted(maps.Keys(node)) {
			filled[fill(key)] = d.fillPlaceholders(node[key], values)
		}
		return filled
	}
	return tree
}

// checkPlaceholders warns about a likely misspelling of a built-in placeholder. Any other name may be a param of the Repository.
func (o *Object) checkPlaceholders(text string, at *field.Path) {
	if !strings.Contains(text, "{{") || !o.isReadByPipelinesAsCode() {
		return
	}
	known := pac.Placeholders()
	for _, written := range placeholderPattern.FindAllString(text, -1) {
		name := strings.Trim(written, "{} ")
		i := slices.IndexFunc(known, func(builtIn string) bool { return editdistance.WithSwaps(strings.ToLower(name), builtIn) <= 1 })
		if i >= 0 && known[i] != name && !strings.ContainsAny(name, ".$") { // those characters belong to a Go template
			o.report(ruleUnknownVariable, Warning, at.String(),
				fmt.Sprintf("%s is not a built-in placeholder of Pipelines-as-Code: did you mean {{ %s }}?", written, known[i]))
		}
	}
}

// dropPlaceholderTimeouts removes the timeouts that Pipelines-as-Code fills in. A placeholder is a valid string, but not a valid duration.
func dropPlaceholderTimeouts(object map[string]any) {
	annotations, _, _ := unstructured.NestedFieldNoCopy(object, "metadata", "annotations")
	names, _ := annotations.(map[string]any)
	if !slices.ContainsFunc(slices.Collect(maps.Keys(names)), func(name string) bool { return strings.HasPrefix(name, pac.Prefix) }) {
		return
	}
	var drop func(node any)
	drop = func(node any) {
		items, _ := node.([]any)
		for _, item := range items {
			drop(item)
		}
		fields, _ := node.(map[string]any)
		for key, value := range fields {
			if (key == "timeout" || key == "timeouts") && placeholderPattern.MatchString(fmt.Sprint(value)) {
				delete(fields, key)
			}
			drop(value)
		}
	}
	drop(object["spec"])
}

// Placeholders returns the names of the placeholders in the object's document, in no fixed order.
func (o *Object) Placeholders() []string { return slices.Collect(maps.Values(o.document.placeholders)) }

// Unmask is like Inputs.Unmask, for a text from o.
func (o *Object) Unmask(text string) string {
	restored, _ := (&Inputs{Objects: []*Object{o}}).Unmask(text)
	return restored
}

// Unmask turns the tokens in text back into {{ NAME }} placeholders, and also returns the sorted names.
// A token is the generated word that Load leaves in place of a placeholder that has no value.
func (in *Inputs) Unmask(text string) (restored string, missing []string) {
	restored = tokenPattern.ReplaceAllStringFunc(text, func(token string) string {
		for _, o := range in.Objects {
			if name, ok := o.document.placeholders[token]; ok {
				missing = append(missing, name)
				return "{{ " + name + " }}"
			}
		}
		return token
	})
	slices.Sort(missing)
	return restored, slices.Compact(missing)
}
