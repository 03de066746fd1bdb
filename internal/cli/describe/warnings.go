package describe

import (
	"fmt"

	"millrace/internal/base/collect"
	"millrace/internal/formats/runwarning"
)

// runWarnings returns a line for each warning that the controller has stored on the run or on a run below it. Tasks that have the same
// warning share one line.
func runWarnings(root *Task) []string {
	var warnings runwarning.List
	var isFull bool
	paths := map[runwarning.Warning][]string{}
	walkWithRoot(root, "", func(path string, t *Task) {
		for _, w := range t.warnings {
			isFull = isFull || !t.warnings.HasRoomFor(w.Reason)
			if paths[w] = append(paths[w], path); len(paths[w]) == 1 {
				warnings = append(warnings, w)
			}
		}
	})
	lines := collect.Map(warnings, func(w runwarning.Warning) string {
		if paths[w][0] == "" { // the root comes first
			return fmt.Sprintf("%s: %s", w.Reason, w.Message)
		}
		return fmt.Sprintf("%s in %s: %s", w.Reason, collect.List(paths[w]), w.Message)
	})
	if isFull {
		lines = append(lines, "A run keeps only its first warnings, so there may be more. Fix these, and run it again.")
	}
	return lines
}
