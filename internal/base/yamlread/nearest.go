package yamlread

import "strings"

// Nearest returns the first of the names that is closest to a misspelled one, ignoring
// case. It returns "" if more than half of the written name would have to change.
func Nearest(written string, names []string) string {
	best, least := "", len(written)/2+1
	for _, name := range names {
		if len(written)-len(name) >= least {
			continue
		}
		if d := Distance(strings.ToLower(written), strings.ToLower(name)); d < least {
			best, least = name, d
		}
	}
	return best
}

// Distance is the Levenshtein distance in bytes.
func Distance(a, b string) int {
	above := make([]int, len(b)+1)
	for j := range above {
		above[j] = j
	}
	for i := range len(a) {
		row := make([]int, len(b)+1)
		row[0] = i + 1
		for j := range len(b) {
			change := above[j]
			if a[i] != b[j] {
				change++
			}
			row[j+1] = min(change, above[j+1]+1, row[j]+1)
		}
		above = row
	}
	return above[len(b)]
}
