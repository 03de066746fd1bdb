package lint

import (
	"fmt"
	"strings"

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
	best, least := "", min(len(written)/2, 2)+1
	for _, name := range known {
		if len(name)-len(written) >= least {
			continue
		}
		if d := yamlread.Distance(strings.ToLower(written), strings.ToLower(name)); d < least {
			best, least = name, d
		}
	}
	if best == "" {
		return fallback
	}
	return fmt.Sprintf("did you mean %q?", best)
}
