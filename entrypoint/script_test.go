package main

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"os"
	"strings"
	"testing"
)

// Linux limits one argument to 128 KiB, so a long script is split across several -script flags.
func TestLongScriptCanBeSplitAcrossSeveralFlags(t *testing.T) {
	p := newPod(t)
	file := p.path("scripts", "script-0")
	text := "#!/bin/sh\nset -e\necho \"$0 $1\"\n#" + strings.Repeat("x", 300<<10) + "\necho end \"$(wc -c < $0)\"\n"
	flags := []string{"-script_file", file}
	for rest := text; rest != ""; {
		n := min(len(rest), 96<<10)
		flags = append(flags, "-script", rest[:n])
		rest = rest[n:]
	}
	c := p.step(flags, file, "argument").wantExit(0)
	lines := strings.Fields(c.stdout.String())
	equal(t, "output", strings.Join(lines[:3], " "), file+" argument end")
	equal(t, "script", p.read("scripts", "script-0") == text, true)
}

func TestScriptRunsAsANonRootUser(t *testing.T) {
	p := newPod(t)
	file := p.path("scripts", "script-0")
	c := p.step([]string{"-script_file", file, "-script", "#!/bin/sh\nid -u"}, file)
	c.runAs(1000)
	c.wantExit(0)
	equal(t, "user", c.stdout.String(), "1000\n")
	info, err := os.Stat(file)
	p.must(err)
	equal(t, "mode", info.Mode(), os.FileMode(0o755))
}

func TestMissingScriptInterpreterIsReported(t *testing.T) {
	p := newPod(t)
	file := p.path("scripts", "script-0")
	p.step([]string{"-script_file", file, "-script", "#!/usr/bin/perl7\n"}, file).wantExit(exitFailed).wantStderr(`interpreter "/usr/bin/perl7"`)
}

func TestStepFailsIfItsScriptPathAlreadyExists(t *testing.T) {
	for name, plant := range map[string]string{
		"link":     "ln -s ../precious script-1",
		"file":     "echo echo mine > script-1; chmod 755 script-1",
		"pipe":     "mkfifo script-1",
		"dangling": "ln -s ../made script-1",
	} {
		t.Run(name, func(t *testing.T) {
			p := newPod(t)
			p.must(os.WriteFile(p.path("precious"), []byte("precious"), 0o755))
			p.sh("cd " + p.path("scripts") + " && " + plant).wantExit(0)
			file := p.path("scripts", "script-1")
			c := p.step([]string{"-script_file", file, "-script", "#!/bin/sh\necho ran"}, file).wantExit(exitFailed).wantStderr("script-1", "file exists")
			equal(t, "output", c.stdout.String(), "")
			equal(t, "what the link names", p.read("precious"), "precious")
			equal(t, "what the other link names", p.read("made"), "<none>")
		})
	}
}

// Following a symlinked metadata directory would let another step redirect this step's results.
func TestMetadataDirectorySymlinkIsRejected(t *testing.T) {
	p := newPod(t)
	p.must(os.Mkdir(p.path("elsewhere"), 0o777))
	p.must(os.Mkdir(p.path("run", "0"), 0o777))
	p.must(os.Symlink(p.path("elsewhere"), p.status(0)))
	p.sh("true").wantExit(exitFailed).wantStderr("it is a link")
	left, err := os.ReadDir(p.path("elsewhere"))
	p.must(err)
	equal(t, "files written through the link", len(left), 0)
}

func gzipBase64(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = w.Write([]byte(text))
	_ = w.Close()
	return base64.StdEncoding.EncodeToString(b.Bytes())
}

func TestCompressedAndPlainScriptPiecesAreJoinedInOrder(t *testing.T) {
	p := newPod(t)
	file := p.path("scripts", "script-0")
	c := p.step([]string{"-script_file", file, "-script_gzip", gzipBase64("#!/bin/sh\necho '$$ $(HOME)"), "-script", " ü ", "-script_gzip", gzipBase64("end'")},
		file).wantExit(0)
	equal(t, "output", c.stdout.String(), "$$ $(HOME) ü end\n")
}

func TestInvalidCompressedScriptIsRejected(t *testing.T) {
	valid, half := gzipBase64("#!/bin/sh\necho hello"), gzipBase64(strings.Repeat("x", maxScriptBytes/2+1))
	for name, c := range map[string]struct {
		pieces []string
		want   string
	}{
		"not base64": {[]string{"echo hello"}, "want base64-encoded gzip data"},
		"not gzip":   {[]string{"ZWNobyBoZWxsbyB3b3JsZA=="}, "want base64-encoded gzip data"},
		"truncated":  {[]string{valid[:24]}, "want base64-encoded gzip data"},
		"too large":  {[]string{half, half}, "the script exceeds 16 MiB"},
	} {
		args := []string{"-step", "0"}
		for _, piece := range c.pieces {
			args = append(args, "-script_gzip", piece)
		}
		if _, err := parseStepFlags(append(args, "-entrypoint", "x")); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: error %.200v, want %q", name, err, c.want)
		}
	}
}

func FuzzCompressedScript(f *testing.F) {
	f.Add("echo $$ \x00")
	f.Add(gzipBase64("echo"))
	f.Fuzz(func(t *testing.T, text string) {
		_ = new(stepScript).appendCompressed(text) // must not panic
		var s stepScript
		if err := s.appendCompressed(gzipBase64(text)); err != nil || s.text(nil) != text {
			t.Errorf("%q became %q, error %v", text, s.text(nil), err)
		}
	})
}
