// Package editdistance counts the edits that turn one string into another, to find the name that a user has misspelled.
// It compares bytes, and takes time proportional to the product of the lengths.
package editdistance

// Levenshtein counts insertions, deletions and substitutions.
func Levenshtein(a, b string) int { return distance(a, b, false) }

// WithSwaps also counts a swap of two adjacent bytes as one edit. This is the optimal string alignment distance.
func WithSwaps(a, b string) int { return distance(a, b, true) }

// distance fills a table row by row. In row i, element j is the distance between a[:i] and b[:j].
func distance(a, b string, swaps bool) int {
	var twoAbove []int
	above := make([]int, len(b)+1)
	for j := range above {
		above[j] = j
	}
	for i := range len(a) {
		row := make([]int, len(b)+1)
		row[0] = i + 1
		for j := range len(b) {
			substitution := above[j]
			if a[i] != b[j] {
				substitution++
			}
			row[j+1] = min(substitution, above[j+1]+1, row[j]+1)
			if swaps && i > 0 && j > 0 && a[i] == b[j-1] && a[i-1] == b[j] {
				row[j+1] = min(row[j+1], twoAbove[j-1]+1)
			}
		}
		twoAbove, above = above, row
	}
	return above[len(b)]
}
