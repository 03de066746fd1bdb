package lint

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"millrace/internal/base/collect"
	"millrace/test/util/require"
)

// A folder that has moved, or a misspelled suite, would otherwise leave a change without its long suites.
func TestLongSuitesAreChosenByPathsThatExist(t *testing.T) {
	files := slices.Collect(maps.Keys(sources(t, "")))
	unchosen := map[string]bool{}
	for _, match := range regexp.MustCompile(`(?m)(?:^|echo ')([a-z0-9-]+) {2,}[a-z-]`).FindAllStringSubmatch(require.ReadFile(t, "../e2e/long.sh"), -1) {
		unchosen[match[1]] = true
	}
	suites := maps.Clone(unchosen)
	for line := range strings.Lines(require.ReadFile(t, "../e2e/suites.txt")) {
		fields := strings.Fields(line)
		if len(fields) == 0 || fields[0] == "#" {
			continue
		}
		paths := regexp.MustCompile("^(" + fields[0] + ")")
		matched := strings.Join(collect.Filter(files, paths.MatchString), " ")
		for _, folder := range regexp.MustCompile(`[a-z]{2,}`).FindAllString(fields[0], -1) {
			if !strings.Contains(matched, folder) {
				t.Errorf("suites.txt: %s matches no file with %q in its path", fields[0], folder)
			}
		}
		for _, suite := range fields[1:] {
			if delete(unchosen, suite); !suites[suite] {
				t.Errorf("suites.txt: long.sh has no suite %s", suite)
			}
		}
	}
	for suite := range unchosen {
		t.Errorf("no path in suites.txt chooses the suite %s", suite)
	}
}
