// Package describe formats the text that the plans of both reconcilers share.
package describe

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"millrace/crds"
)

// UserError adds Tekton's prefix, which tools use to tell a mistake in a run from a platform fault.
func UserError(message string) string { return "[User error] " + message }

// MetadataPatch describes a metadata patch in a plan.
func MetadataPatch(labels, annotations map[string]string) string {
	return fmt.Sprintf("patch metadata: labels %v, annotations %v", slices.Sorted(maps.Keys(labels)), slices.Sorted(maps.Keys(annotations)))
}

// StatusPatch describes a status patch in a plan.
func StatusPatch(conditions crds.Conditions) string {
	c, _ := conditions.Get(crds.ConditionSucceeded)
	return strings.TrimSpace(fmt.Sprintf("patch status: Succeeded %s %s: %s", c.Status, c.Reason, c.Message))
}
