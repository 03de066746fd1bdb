package lint

import (
	"fmt"
	"strings"

	"millrace/internal/base/editdistance"
	"millrace/internal/base/yamlread"
)

// These limits keep the cost of one suggestion constant.
const (
	maxSuggestionCandidates = 200
	maxSuggestionBytes      = 64
)

// suggest returns a question that offers the known name that written probably misspells. If there is
// none, it returns fallback.
func suggest(written string, known []string, fallback string) string {
	if len(known) > maxSuggestionCandidates || len(written) > maxSuggestionBytes {
		return fallback
	}
	best := yamlread.Nearest(written, known)
	if best == "" || editdistance.Levenshtein(strings.ToLower(written), strings.ToLower(best)) > 2 {
		return fallback
	}
	return fmt.Sprintf("did you mean %q?", best)
}
