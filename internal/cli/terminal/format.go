package terminal

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"millrace/internal/base/collect"
)

// Cell formats a value on one line, and makes an empty value visible.
func Cell(text string) string {
	if text == "" || strings.ContainsFunc(text, unicode.IsControl) {
		return strconv.Quote(text)
	}
	return text
}

// Summarize lists the first few names.
func Summarize(names []string) string { return collect.List(collect.Map(names, Cell)) }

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
