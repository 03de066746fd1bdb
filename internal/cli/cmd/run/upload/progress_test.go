package upload

import (
	"testing"

	"millrace/test/util/require"
)

func TestProgressBar(t *testing.T) {
	var lines []string
	bar := Uploader{ShowProgress: func(line string) { lines = append(lines, line) }}.newProgressBar("Uploading source", 4e6)
	bar.update(1e6)
	bar.clear()
	require.Equal(t, lines, []string{"Uploading source █████░░░░░░░░░░░░░░░ 1.0 MB of 4.0 MB", ""})
}
