package main

import (
	"bytes"
	"compress/flate"
	"encoding/base64"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// With -compress, a termination message that exceeds the size limit is compressed (rule 17 in doc.go).
func TestLargeMessagesAreCompressed(t *testing.T) {
	p := newPod(t)
	c := p.sh("yes 0123456789 | head -c 20000 > "+p.path("results", "r"), "-results", "r", "-compress").wantExit(0)
	raw, err := os.ReadFile(c.message)
	p.must(err)
	text, ok := strings.CutPrefix(string(raw), compressedPrefix)
	if !ok || len(raw) > maxMessageBytes {
		t.Fatalf("%d bytes: %.60s", len(raw), raw)
	}
	packed, err := base64.StdEncoding.DecodeString(text)
	p.must(err)
	plain, err := io.ReadAll(flate.NewReader(bytes.NewReader(packed)))
	p.must(err)
	var entries []messageEntry
	p.must(json.Unmarshal(plain, &entries))
	equal(t, "bytes of the result", len(entries[0].Value), 20000)

	p.sh("printf small > "+p.path("results", "r"), "-results", "r", "-compress").wantExit(0).wantMessage("1/r", "small")
	p.sh("head -c 8000 /dev/urandom | base64 -w0 > "+p.path("results", "r"), "-results", "r", "-compress").
		wantExit(exitFailed).wantMessage("3/TooLarge", `"r" has 10668 bytes (a step can report 4096 bytes, JSON included)`).
		wantStderr("Termination message is above max allowed size 4096, caused by large task result.")
}

func TestOversizedTerminationMessageIsCompressedOrWrittenToTheLog(t *testing.T) {
	p := newPod(t)
	write := func(size string) string {
		return "yes | tr -d '\\n' | head -c " + size + " > " + p.path("results", "r")
	}
	flags := []string{"-results", "r", "-max_message", "3072", "-overflow_up_to", "4096"}
	raw, err := os.ReadFile(p.sh(write("3900"), flags...).wantExit(0).message)
	p.must(err)
	equal(t, "compressed", strings.HasPrefix(string(raw), compressedPrefix), true)
	random := p.sh("head -c 2925 /dev/urandom | base64 -w0 > "+p.path("results", "r"), flags...).wantExit(0)
	raw, err = os.ReadFile(random.message)
	p.must(err)
	equal(t, "the message of an incompressible result", string(raw), messageInLog)
	random.wantStderr("entrypoint: termination message: " + compressedPrefix)
	p.sh(write("4100"), flags...).wantExit(exitFailed).wantMessage("3/TooLarge", `"r" has 4100 bytes (a step can report 3072 bytes, JSON included)`)
}

// collector returns an unstarted `entrypoint results` command that reads the pod's directories.
func (p *pod) collector(flags ...string) *exec.Cmd {
	p.t.Helper()
	c := exec.Command(program, append([]string{"results", "-results_dir", p.path("results"), "-run_dir", p.path("run")}, flags...)...)
	c.Stdout, c.Stderr = new(bytes.Buffer), new(bytes.Buffer)
	return c
}

// The results sidecar runs `entrypoint results`. It prints the results once every step has finished, even if a step failed (rule 17 in doc.go).
func TestResultsSidecarPrintsResultsAfterAllStepsFinish(t *testing.T) {
	p := newPod(t)
	c := p.collector("-wait_file", p.path("run", "0", "out")+","+p.path("run", "1", "out"), "-steps", "step-0,step-1",
		"-results", "large,absent,link,huge", "-step_result", "step-0/own", "-step_result", "step-0/none", "-max_size", "100000")
	p.must(c.Start())
	p.must(os.WriteFile(p.path("secret"), []byte("token"), 0o600))
	p.sh("cd "+p.path("results")+" && yes x€ | head -n 10000 | tr -d '\\n' > large && ln -s ../secret link && truncate -s 1G huge && printf mine > "+
		p.status(0, "results", "own"), "-results", "large", "-step_results", "own", "-results_elsewhere").wantExit(0).wantMessage()
	p.sh("exit 1").wantExit(1)
	p.must(c.Wait())
	var got []resultLine
	for line := range bytes.Lines(c.Stdout.(*bytes.Buffer).Bytes()) {
		if len(line) > 16<<10 {
			t.Errorf("a line of %d bytes", len(line))
		}
	}
	for d := json.NewDecoder(c.Stdout.(*bytes.Buffer)); ; {
		var line resultLine
		if err := d.Decode(&line); err == io.EOF {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		if last := len(got) - 1; last >= 0 && got[last].Name == line.Name {
			got[last].Value += line.Value
			continue
		}
		got = append(got, line)
	}
	want := []resultLine{{Name: "large", Value: strings.Repeat("x€", 10000)}, {Name: "link", Error: "it is a link, not a regular file"},
		{Name: "huge", Size: 1 << 30}, {Step: "step-0", Name: "own", Value: "mine"}}
	if !slices.Equal(got, want) {
		t.Errorf("got %.200v, want %.200v", got, want)
	}
}

func TestResultsSidecarRejectsPathTraversalInResultNames(t *testing.T) {
	for _, flags := range [][]string{{"-results", "../x"}, {"-results", ".."}, {"-step_result", "../x"}, {"-step_result", "x"}} {
		c := newPod(t).collector(flags...)
		if _ = c.Run(); c.ProcessState.ExitCode() != exitUsage {
			t.Errorf("with the flags %v, the exit code is %d, want %d", flags, c.ProcessState.ExitCode(), exitUsage)
		}
	}
}

// Room is counted after compression. Without the report of its files, no later task would keep its log or save a cache.
func TestCompressedMessageKeepsTheReportsOfItsStep(t *testing.T) {
	s := messageWriter{maxBytes: 1365, maxOverflowBytes: maxMessageBytes}
	results := []messageEntry{{"large", strings.Repeat("result.", 200), taskResultEntry}}
	all := s.withOptionalEntry(s.withEntryIfRoom(results, "Files", "none"), "Usage", "1 2 3 0")
	equal(t, "entries", len(all), 3)
}
