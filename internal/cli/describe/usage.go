package describe

import (
	"cmp"
	"fmt"
	"slices"

	"millrace/internal/cli/usage"
)

// maxUsageRows keeps a large run on one screen.
const maxUsageRows = 12

// usageTable shows what the steps have used. Of too many steps, it shows those with a note, and then those with the most memory.
func (r *renderer) usageTable(wanted bool) []string {
	var rows []usage.Row
	walkWithRoot(r.Task, "", func(path string, t *Task) {
		for _, step := range t.Usage {
			rows = append(rows, usage.Row{Label: truncateMiddle(plain(joinNonEmpty(" : ", path, step.Name)), 2*keptNameWidth), Step: step})
		}
	})
	if !wanted || len(rows) == 0 {
		return nil
	}
	omitted := max(0, len(rows)-maxUsageRows)
	if omitted > 0 {
		slices.SortStableFunc(rows, func(a, b usage.Row) int {
			return cmp.Or(falseFirst(usage.Note(a.Step) == "", usage.Note(b.Step) == ""), cmp.Compare(b.MemoryBytes, a.MemoryBytes))
		})
		rows = rows[:maxUsageRows]
	}
	lines := usage.Table(rows)
	lines[0] = r.paint(dim, lines[0])
	for i, row := range rows {
		if usage.Note(row.Step) != "" {
			lines[i+1] = r.paint(yellow, lines[i+1])
		}
	}
	if omitted > 0 {
		lines = append(lines, r.paint(dim, fmt.Sprintf("not shown: %d more; describe -o json has every step", omitted)))
	}
	return lines
}
