package main

import (
	"bytes"
	"debug/elf"
	"os"
	"strings"
	"testing"
)

func TestCommandKilledBySignalExitsWith255(t *testing.T) {
	p := newPod(t)
	c := p.sh("kill -9 $$").wantExit(255)
	equal(t, "recorded exit code", c.exitCode(), "-1")
	equal(t, "posted", c.posted(), "out.err")
}

func TestCommandInheritsContainerEnvironment(t *testing.T) {
	p := newPod(t)
	c := p.step(nil, "/bin/sh", "-c", `pwd; echo "$COLOUR"; cat; printf '<%s>' "$@" >&2`, "sh", "-results", "", "two words", "--", "$(x)")
	c.Env = append(os.Environ(), "COLOUR=blue")
	c.Stdin = strings.NewReader("from stdin\n")
	c.wantExit(0)
	equal(t, "stdout", c.stdout.String(), p.path("workspace")+"\nblue\nfrom stdin\n")
	equal(t, "stderr", c.stderr.String(), "<-results><><two words><--><$(x)>")
}

func TestCommandIsFoundInContainerPATH(t *testing.T) {
	p := newPod(t)
	p.must(os.Mkdir(p.path("no"), 0o755))
	p.must(os.Mkdir(p.path("bin"), 0o755))
	p.must(os.WriteFile(p.path("no", "greet"), []byte("not executable"), 0o644))
	p.must(os.WriteFile(p.path("bin", "greet"), []byte("#!/bin/sh\necho hello"), 0o755))
	c := p.step(nil, "greet")
	c.Env = []string{"PATH=" + p.path("nowhere") + ":" + p.path("no") + ":" + p.path("bin")}
	c.wantExit(0)
	equal(t, "stdout", c.stdout.String(), "hello\n")
}

func TestRelativeCommandUsesWorkingDirectory(t *testing.T) {
	p := newPod(t)
	p.must(os.WriteFile(p.path("workspace", "greet"), []byte("#!/bin/sh\necho hello"), 0o755))
	p.step(nil, "./greet").wantExit(0)
	c := p.step(nil, "greet")
	c.Env = []string{"PATH=:/bin"} // an empty PATH element means the working directory
	c.wantExit(0)
}

func TestErrorExplainsWhyACommandCannotStart(t *testing.T) {
	type testCase struct {
		command    string // a path relative to the workspace, or a name to look up in PATH
		file       string
		mode       os.FileMode
		status     int
		wantStderr []string
	}
	for name, s := range map[string]testCase{
		"not in PATH":            {"gradle", "", 0, exitFailed, []string{`command "gradle" not found`, "PATH=/usr/bin:/bin"}},
		"no such file":           {"./gradlew", "", 0, exitFailed, []string{`command "./gradlew" not found in the image`}},
		"not executable":         {"./run.sh", "#!/bin/sh\n", 0o644, exitFailed, []string{`"./run.sh" is not executable`, "-rw-r--r--"}},
		"a directory":            {"../workspace", "", 0, exitFailed, []string{"is a directory"}},
		"not a binary or script": {"./data", "hello", 0o755, exitFailed, []string{`"./data" is neither a program for`, "#!"}},
		"no interpreter": {"./x", "#!/opt/python3 -u\nprint()", 0o755, exitFailed,
			[]string{`interpreter "/opt/python3", which the image does not have`}},
		"Windows line ends":    {"./x", "#!/bin/sh\r\necho\r\n", 0o755, exitFailed, []string{`interpreter "/bin/sh\r"`, "Windows line endings"}},
		"bad interpreter mode": {"./x", "#!/etc/passwd\n", 0o755, exitFailed, []string{`interpreter "/etc/passwd", which cannot be executed`}},
		"wrong architecture":   {"./x", "\x7fELF\x02\x01\x01", 0o755, exitFailed, []string{"neither a program for"}},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPod(t)
			if s.file != "" {
				p.must(os.WriteFile(p.path("workspace", s.command), []byte(s.file), s.mode))
			}
			c := p.step(nil, s.command)
			c.Env = []string{"PATH=/usr/bin:/bin"}
			c.wantExit(s.status).wantStderr(s.wantStderr...).wantMessage()
			equal(t, "posted", c.posted(), "out.err")
			equal(t, "exit code", c.exitCode(), "<none>")
		})
	}
}

// For a glibc binary in a musl image, execve returns a misleading ENOENT: the binary exists, but its loader does not.
func TestErrorExplainsThatTheDynamicLoaderIsMissing(t *testing.T) {
	p := newPod(t)
	p.must(os.WriteFile(p.path("workspace", "tool"), withoutLoader(t), 0o755))
	p.step(nil, "./tool").wantExit(exitFailed).wantStderr(`"./tool" exists`, "loader")
	p.must(os.WriteFile(p.path("workspace", "script"), []byte("#!"+p.path("workspace", "tool")+"\n"), 0o755))
	p.must(os.RemoveAll(p.path("run"))) // Reset the pod so that the next step runs as its first.
	p.steps = nil
	p.step(nil, "./script").wantExit(exitFailed).wantStderr(`"./script" exists`, "interpreter")
}

// withoutLoader returns a copy of /bin/sh patched to need a dynamic loader that does not exist.
func withoutLoader(t *testing.T) []byte {
	t.Helper()
	shell, err := os.ReadFile("/bin/sh")
	must(t, err)
	f, err := elf.NewFile(bytes.NewReader(shell))
	must(t, err)
	for _, segment := range f.Progs {
		if segment.Type == elf.PT_INTERP {
			copy(shell[segment.Off:], "/no")
			return shell
		}
	}
	t.Skip("/bin/sh is static here")
	return nil
}

func TestErrorNamesTheUserWhoCannotAccessTheCommandDirectory(t *testing.T) {
	p := newPod(t)
	p.must(os.Mkdir(p.path("closed"), 0o700))
	p.must(os.WriteFile(p.path("closed", "tool"), []byte("#!/bin/sh\n"), 0o755))
	c := p.step(nil, p.path("closed", "tool"))
	c.runAs(1000)
	c.wantExit(exitFailed).wantStderr("not accessible to user 1000")
}
