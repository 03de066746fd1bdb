package main

import (
	"debug/elf"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// The entrypoint runs in every task pod and in arbitrary images, so it must be small and statically linked.
func TestBinaryIsSmallAndStatic(t *testing.T) {
	for _, arch := range []string{"amd64", "arm64"} {
		t.Run(arch, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "entrypoint")
			build := exec.Command("go", "build", "-trimpath", "-gcflags=all=-l", "-ldflags", "-s -w -funcalign=16", "-o", file, ".")
			build.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+arch)
			if out, err := build.CombinedOutput(); err != nil {
				t.Fatalf("building the entrypoint failed: %v\n%s", err, out)
			}
			info, err := os.Stat(file)
			must(t, err)
			if info.Size() > 3_510_000 {
				t.Errorf("%d bytes", info.Size())
			}
			f, err := elf.Open(file)
			must(t, err)
			defer f.Close()
			for _, segment := range f.Progs {
				if segment.Type == elf.PT_INTERP || segment.Type == elf.PT_DYNAMIC {
					t.Errorf("not static: it has a %v segment", segment.Type)
				}
			}
		})
	}
}

func TestEntrypointImportsNoThirdPartyOrNetworkPackages(t *testing.T) {
	list := exec.Command("go", "list", "-deps", "-f", "{{if not .Standard}}foreign {{end}}{{.ImportPath}}", ".")
	out, err := list.Output()
	must(t, err)
	// What these import is listed too.
	allowed := []string{
		"base/collect", "formats/buildtools", "formats/credfiles", "formats/logcipher", "formats/podflag", "formats/redirect", "formats/steplog",
	}
	for line := range strings.Lines(string(out)) {
		line = strings.TrimSpace(line)
		switch {
		case line == "foreign millrace/entrypoint", slices.Contains(allowed, strings.TrimPrefix(line, "foreign millrace/internal/")):
		case strings.HasPrefix(line, "foreign "), line == "net", line == "os/exec", line == "crypto/tls":
			t.Errorf("imports %s", line)
		}
	}
}
