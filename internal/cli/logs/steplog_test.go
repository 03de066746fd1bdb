package logs

import (
	"bufio"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"time"
	"unicode/utf8"

	"sigs.k8s.io/yaml"

	"millrace/crds"
)

func TestOnlyTheStepThatFailedAnAttemptCountsAsFailed(t *testing.T) {
	const (
		exited  = `steps: [{container: a, terminated: {exitCode: 1}}, {container: b, terminated: {exitCode: 1}}]`
		running = `steps: [{container: a, running: {}}, {container: b, running: {}}]`
	)
	ended := func(reason string) string {
		return `conditions: [{type: Succeeded, status: "False", reason: ` + reason + `}], `
	}
	for run, want := range map[string]string{
		`{status: {` + running + `}}`:                                         "",
		`{status: {` + exited + `}}`:                                          "a",
		`{status: {` + ended("TaskRunTimeout") + running + `}}`:               "a",
		`{status: {` + ended("TaskRunCancelled") + exited + `}}`:              "",
		`{status: {retriesStatus: [{` + ended("Failed") + exited + `}]}}`:     "a",
		`{status: {steps: [{container: a, terminated: {}}, {container: b}]}}`: "",
		`{spec: {statusMessage: Cancelled as the PipelineRun it belongs to has timed out.}, status: {` + ended("TaskRunCancelled") + exited + `}}`: "a",
	} {
		var decoded crds.TaskRun
		if err := yaml.Unmarshal([]byte(run), &decoded); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"a", "b"} {
			if got := (container{name: name}).failed(&decoded, 0); got != (name == want) {
				t.Errorf("%s: step %s: failed = %t", run, name, got)
			}
		}
	}
}

func TestAFloodOfLinesResumesExactlyWithBoundedMemory(t *testing.T) {
	const total = 5*rememberedLines + 7
	var position logPosition
	printed := 0
	for _, received := range []int{total - 3, total, total} { // all lines are in one second, so each stream starts at the first line
		dedup := position.newDeduplicator()
		for i := range received {
			swapped := i ^ 1 // neighbours are out of order
			if _, isNew := dedup.accept(time.Unix(1e9, int64(swapped)).UTC().Format(time.RFC3339Nano) + " y"); isNew {
				printed++
			}
		}
		if printed != received || len(position.printedCounts) > 2*rememberedLines+2 {
			t.Errorf("printed %d of %d lines, and kept %d hashes", printed, received, len(position.printedCounts))
		}
	}
}

// The pieces of a long line add up to the line, are valid UTF-8 if the line is, and do not depend on how the bytes arrive.
func FuzzLineReaderSplitsLongLines(f *testing.F) {
	f.Add("한x", uint16(40000))
	f.Add("\x80", uint16(65535))
	f.Add("short", uint16(1))
	f.Fuzz(func(t *testing.T, unit string, count uint16) {
		const stamp = "2026-01-01T00:00:00Z "
		line := strings.Repeat(strings.ReplaceAll(unit[:min(len(unit), 5)], "\n", ""), int(count))
		read := func(from io.Reader) (texts []string) {
			reader := lineReader{Reader: bufio.NewReader(from), split: true}
			for piece, err := reader.next(); err == nil; piece, err = reader.next() {
				text, stamped := strings.CutPrefix(piece, stamp)
				if !stamped || len(piece) > 2*maxLineBytes || utf8.ValidString(line) && !utf8.ValidString(text) {
					t.Fatalf("a piece has %d bytes, and starts with %.40q", len(piece), piece)
				}
				texts = append(texts, text)
			}
			return texts
		}
		whole := strings.Join(read(strings.NewReader(stamp+line+"\n")), "")
		if strings.ReplaceAll(whole, "\n", "") != line || whole != strings.Join(read(iotest.HalfReader(strings.NewReader(stamp+line+"\n"))), "") {
			t.Error("the pieces differ from the line, or between two reads")
		}
	})
}
