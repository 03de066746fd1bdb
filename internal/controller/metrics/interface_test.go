package metrics

import (
	"fmt"
	"strings"
	"testing"

	"millrace/test/util/golden"
)

func TestMetricsMatchGoldenList(t *testing.T) {
	var entries []string
	for _, f := range own(t) {
		entries = append(entries, fmt.Sprintf("%s{%s} %s", f.GetName(), strings.Join(labelsOf(f), ","), strings.ToLower(f.GetType().String())))
	}
	golden.CompareList(t, "testdata/metrics.txt", entries)
}
