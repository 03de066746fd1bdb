package yamlread

import (
	"strings"

	"millrace/internal/base/editdistance"
)

// Nearest returns the first of the names that is closest to a misspelled one, ignoring
// case. It returns "" if more than half of the written name would have to change.
func Nearest(written string, names []string) string {
	best, least := "", len(written)/2+1
	for _, name := range names {
		if len(written)-len(name) >= least {
			continue
		}
		if d := editdistance.Levenshtein(strings.ToLower(written), strings.ToLower(name)); d < least {
			best, least = name, d
		}
	}
	return best
}
