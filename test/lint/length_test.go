package lint

import (
	"strings"
	"testing"
	"unicode"
)

// manualWordLimit keeps the manual short enough to read.
const manualWordLimit = 30_000

// countWords counts the whitespace-separated tokens that contain a letter or a digit, so that
// table borders and list markers are not words.
func countWords(text string) int {
	n := 0
	for token := range strings.FieldsSeq(text) {
		if strings.ContainsFunc(token, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }) {
			n++
		}
	}
	return n
}

func TestCountWordsSkipsMarkup(t *testing.T) {
	const page = "# Größe\n\n| Flag | Default |\n| --- | --: |\n| `--workers` | 16 |\n\n- a ─▶ b\n"
	if got := countWords(page); got != 7 {
		t.Errorf("countWords = %d, want 7", got)
	}
}

func TestManualStaysUnderWordLimit(t *testing.T) {
	pages, words := 0, 0
	for name, text := range sources(t, ".md") {
		if name == "README.md" || strings.HasPrefix(name, "docs/") {
			pages++
			words += countWords(text)
		}
	}
	t.Logf("%d words in %d pages", words, pages)
	if pages < 10 {
		t.Fatalf("found only %d pages; the subfolders of docs/ must be included", pages)
	}
	if words >= manualWordLimit {
		t.Errorf("README.md and docs/ have %d words, want fewer than %d: remove repeated or outdated text", words, manualWordLimit)
	}
}
