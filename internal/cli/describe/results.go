package describe

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/terminal"
)

// maxResultLines is the maximum number of lines that the text output shows for one result.
const maxResultLines = 20

// resultList formats the run's results. A short string is printed on the same line as the result's name. Other values are
// indented below the name. Lines are never wrapped, so that the user can copy a digest or URL.
func (r *renderer) resultList() []string {
	if len(r.Results) == 0 {
		return nil
	}
	lines := []string{r.paint(bold, "Results:")}
	for _, result := range r.Results {
		label := "  " + plain(result.Name) + ":"
		value, block := resultLines(result.Value)
		if !block && columns(label+" "+value[0]) <= r.width {
			lines = append(lines, label+" "+value[0])
			continue
		}
		lines = append(lines, label)
		truncated := len(value) > maxResultLines
		for _, line := range value[:min(len(value), maxResultLines)] {
			truncated = truncated || columns(line) > maxLogColumns
			lines = append(lines, strings.TrimRight("    "+truncate(line, maxLogColumns), " "))
		}
		if truncated {
			lines = append(lines, r.paint(dim, "    [truncated; describe -o json prints the whole value]"))
		}
	}
	return lines
}

// resultLines formats value as one or more lines, with control characters escaped. If block is true, they go below the result's name, not beside it.
func resultLines(value crds.ParamValue) (lines []string, block bool) {
	oneLine := func(text string) string { return cmp.Or(terminal.Plain(text, ""), `""`) }
	switch value.Type {
	case crds.ParamTypeArray:
		if len(value.ArrayVal) == 0 {
			return []string{"[]"}, false
		}
		return collect.Map(value.ArrayVal, func(element string) string { return "- " + oneLine(element) }), true
	case crds.ParamTypeObject:
		if len(value.ObjectVal) == 0 {
			return []string{"{}"}, false
		}
		keys := slices.Sorted(maps.Keys(value.ObjectVal))
		return collect.Map(keys, func(key string) string { return oneLine(key) + ": " + oneLine(value.ObjectVal[key]) }), true
	default:
		text := strings.ReplaceAll(strings.TrimSuffix(value.StringVal, "\n"), "\t", "    ")
		lines = strings.Split(cmp.Or(terminal.Plain(text, "\n"), `""`), "\n")
		return lines, len(lines) > 1
	}
}
