package describe

import (
	"fmt"
	"strings"

	"millrace/internal/cli/terminal"
)

// cacheNotes returns a line for each cache of each task, and the warnings in the reports of a run that has no warnings of its own.
// Releases up to 0.7 stored them only there.
func cacheNotes(root *Task) (notes, warnings []string) {
	walkWithRoot(root, root.Name, func(path string, t *Task) {
		for _, c := range t.Caches {
			title, outcome := fmt.Sprintf("Cache %s of %s: ", c.Name, path), "miss"
			if c.Hit {
				outcome = fmt.Sprintf("hit from %s, restored %s", c.From, terminal.ByteSize(c.RestoredBytes))
			}
			if c.Digest != "" {
				outcome += ", saved " + terminal.ByteSize(c.SavedBytes)
			}
			if !c.Unused() {
				notes = append(notes, strings.TrimSuffix(fmt.Sprintf("%s%s, %.1fs; %s", title, outcome, c.Seconds, c.Note), "; "))
			}
			if c.Warning != "" && !t.hasRunWarnings {
				warnings = append(warnings, title+c.Warning)
			}
		}
	})
	return notes, warnings
}
