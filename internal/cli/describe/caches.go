package describe

import (
	"fmt"
	"strings"

	"millrace/internal/cli/terminal"
)

// cacheNotes returns a line for each cache of each task, and the caches' warnings.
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
			if !strings.HasPrefix(c.Warning, "not used") {
				notes = append(notes, fmt.Sprintf("%s%s, %.1fs", title, outcome, c.Seconds))
			}
			if c.Warning != "" {
				warnings = append(warnings, title+c.Warning)
			}
		}
	})
	return notes, warnings
}
