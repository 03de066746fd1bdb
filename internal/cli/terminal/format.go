package terminal

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// Summarize lists the first few names.
func Summarize(names []string) string {
	const limit = 10
	names = slices.Clone(names)
	for i, name := range names {
		if strings.ContainsFunc(name, unicode.IsControl) {
			names[i] = strconv.Quote(name)
		}
	}
	if len(names) > limit {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:limit], ", "), len(names)-limit)
	}
	return strings.Join(names, ", ")
}

// FileCount formats a number of files with their size.
func FileCount(files int, bytes int64) string {
	if files == 1 {
		return "1 file (" + ByteSize(bytes) + ")"
	}
	return fmt.Sprintf("%d files (%s)", files, ByteSize(bytes))
}

// ByteSize formats a size in decimal units.
func ByteSize(bytes int64) string {
	switch {
	case bytes < 1e3:
		return fmt.Sprintf("%d B", bytes)
	case bytes < 1e6:
		return fmt.Sprintf("%.1f kB", float64(bytes)/1e3)
	default:
		return fmt.Sprintf("%.1f MB", float64(bytes)/1e6)
	}
}
