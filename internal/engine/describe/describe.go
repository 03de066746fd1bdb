// Package describe formats the text that the plans of both reconcilers share.
package describe

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"millrace/crds"
)

// UserError prefixes a message with "[User error]", so tools can tell it from a platform error.
func UserError(message string) string { return "[User error] " + message }

// MetadataPatch returns the line that a printed plan shows for a metadata patch.
func MetadataPatch(labels, annotations map[string]string) string {
	return fmt.Sprintf("patch metadata: labels %v, annotations %v", slices.Sorted(maps.Keys(labels)), slices.Sorted(maps.Keys(annotations)))
}

// StatusPatch returns the line that a printed plan shows for a status patch.
func StatusPatch(conditions crds.Conditions) string {
	c, _ := conditions.Get(crds.ConditionSucceeded)
	return strings.TrimSpace(fmt.Sprintf("patch status: Succeeded %s %s: %s", c.Status, c.Reason, c.Message))
}
