package fields

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/internal/api/fields/finding"
	"millrace/internal/base/editdistance"
)

// maxUnknownFields limits Report.Unknown, which bounds the time spent on suggestions.
const maxUnknownFields = 1000

// handleUnknownField drops, rejects or keeps a field that the struct type t does not have.
func (c *fieldChecker) handleUnknownField(members map[string]any, name string, t reflect.Type, fldPath *field.Path, policy unknownFieldPolicy) {
	if SignedByTkn(t.Name(), name, members[name]) {
		if c.Remote { // safe to drop: the signature of a resolved object is checked against the resolver's original document
			delete(members, name)
			c.Changed = true
		} else {
			c.addNonportable(fldPath, "tkn wrote this v1beta1 field, which Tekton rejects in v1: sign a v1beta1 file instead")
		}
		return // tkn signed the object with this field, so removing it would break the signature
	}
	if len(c.Unknown) == maxUnknownFields {
		c.reject(finding.Other, field.Forbidden(fldPath, fmt.Sprintf("more than %d unknown fields: remove them", maxUnknownFields)))
		return
	}
	if c.Unknown == nil {
		c.Unknown = map[string]bool{}
	}
	path := fldPath.String()
	c.Unknown[path] = true
	advice, harmful := c.suggestFix(name, members[name], t)
	problem := fmt.Sprintf("unknown field %.100q", name)
	detail := problem + ": " + advice
	// In the workspaces list of a step or sidecar, the CRD schema has always allowed unknown fields, even under strict validation.
	isWorkspaceUsage := t.Name() == workspaceUsageType
	switch {
	case c.Existing[path]:
		c.warn(finding.UnknownField, fldPath, "already present before this update: "+detail)
		return
	case c.Strict && !isWorkspaceUsage, harmful && policy != unknownPruned:
		c.reject(finding.UnknownField, field.Forbidden(fldPath, detail))
	case c.Remote, isWorkspaceUsage:
		c.warn(finding.UnknownField, fldPath, problem+" is dropped: "+advice)
	default:
		c.add(&c.Warnings, finding.Finding{Reason: finding.UnknownField, Certainty: finding.RejectedByKubectl, Field: path, Detail: problem, Fix: advice})
	}
	if policy == unknownEmbedded && !harmful {
		c.addNonportable(fldPath, "Tekton rejects an unknown field here from every client: correct or remove it")
	}
	delete(members, name)
	c.Changed = true
}

// SignedByTkn reports whether a field is one of the empty v1beta1 fields that "tkn task sign"
// and "tkn pipeline sign" write into a v1 file. typeName is the Go type that has the field.
func SignedByTkn(typeName, name string, value any) bool {
	switch typeName + "." + name {
	case "Step.resources", "StepTemplate.resources", "Sidecar.resources":
		resources, ok := value.(map[string]any)
		return ok && len(resources) == 0
	case "StepTemplate.name":
		return value == ""
	default:
		return false
	}
}

// fieldsOfOtherSystems maps the keys of other CI systems to Tekton's.
var fieldsOfOtherSystems = map[string]string{ //nolint:gochecknoglobals // a constant table
	"needs": "runAfter", "dependson": "runAfter", "depends_on": "runAfter", "requires": "runAfter",
	"run": "script", "commands": "script", "workdir": "workingDir", "working-directory": "workingDir", "if": "when", "with": "params",
}

// suggestFix returns advice for an unknown field. harmful is true if dropping the field could
// change what the user meant: the field is a typo, was removed, is a misplaced when or runAfter, or is another CI system's name for a field.
func (c *fieldChecker) suggestFix(name string, value any, t reflect.Type) (advice string, harmful bool) {
	if strings.EqualFold(name, "serviceAccountNames") && t.Name() == "PipelineRunSpec" {
		return "it was removed from v1beta1; use taskRunSpecs instead", true
	}
	if known := closestName(name, structInfoFor(t, c.V1Beta1).sortedNames); known != "" {
		return fmt.Sprintf("did you mean %q?", known), true
	}
	if list, isList := value.([]any); value != nil && (!isList || len(list) > 0) {
		switch guard := closestName(name, []string{"conditions", "when", "runAfter"}); {
		case guard == "conditions":
			return "it was removed from v1beta1; use when instead", true
		case guard != "":
			return fmt.Sprintf("%s has no effect here; check its indentation", guard), true
		}
	}
	if _, ok := structInfoFor(t, !c.V1Beta1).jsonFields[name]; ok {
		movedToTemplate := t.Name() == "PipelineRunSpec" && (name == "serviceAccountName" || name == "podTemplate")
		if !c.V1Beta1 && movedToTemplate {
			return "in v1, it belongs under taskRunTemplate", false
		}
		if !c.V1Beta1 && name == "resources" && slices.Contains([]string{"Step", "StepTemplate", "Sidecar"}, t.Name()) {
			return "it belongs to another API version; v1 calls it computeResources", false
		}
		return "it belongs to another API version; rename or remove it", false
	}
	if own := fieldsOfOtherSystems[strings.ToLower(name)]; slices.Contains(structInfoFor(t, c.V1Beta1).sortedNames, own) {
		return fmt.Sprintf("Tekton calls it %q", own), true
	}
	return "check its spelling and indentation, or remove it", false
}

// Resembles reports whether written is name or a likely misspelling of it.
func Resembles(written, name string) bool { return closestName(written, []string{name}) != "" }

// closestName returns the most similar known name, or "". Ignoring case, "-" and "_", it allows one
// edit, or two if the known name has at least eight letters.
func closestName(name string, known []string) (best string) {
	name = strings.ToLower(strings.ReplaceAll(strings.ReplaceAll(name, "-", ""), "_", ""))
	bestDistance := 3
	for _, candidate := range known {
		limit := 1
		if len(candidate) >= 8 {
			limit = 2
		}
		if max(len(name)-len(candidate), len(candidate)-len(name)) > limit {
			continue
		}
		if d := editdistance.WithSwaps(name, strings.ToLower(candidate)); d <= limit && d < bestDistance {
			best, bestDistance = candidate, d
		}
	}
	return best
}
