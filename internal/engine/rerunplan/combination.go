package rerunplan

import (
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"
	"unicode"

	"millrace/internal/formats/secretmarks"
)

// CombinationName formats the result of MatrixValues as a name, such as test[os=linux python=3.13]. It hides the marked secrets.
func CombinationName(task string, values map[string]string, secrets secretmarks.Set) string {
	pairs := make([]string, 0, len(values))
	for _, name := range slices.Sorted(maps.Keys(values)) {
		pairs = append(pairs, name+"="+ShownValue(secrets.Hide(values[name])))
	}
	return task + "[" + strings.Join(pairs, " ") + "]"
}

// ShownValue returns a value as it appears in the name of a combination: short, and on one line.
// A long value keeps both ends, and gets a checksum, so that values that differ only in the middle have different names.
func ShownValue(value string) string {
	const maxRunes, keptRunes = 48, 20
	runes := []rune(value)
	for i, r := range runes {
		if !unicode.IsPrint(r) {
			runes[i] = ' '
		}
	}
	if len(runes) <= maxRunes {
		return string(runes)
	}
	return fmt.Sprintf("%s…%s~%04x", string(runes[:keptRunes]), string(runes[len(runes)-keptRunes:]), crc32.ChecksumIEEE([]byte(value))>>16)
}
