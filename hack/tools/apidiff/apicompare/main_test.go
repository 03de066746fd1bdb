package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func writeModule(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	files["go.mod"] = "module example\n\ngo 1.26.0\n"
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o750); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestTypesBehindAliasesAreCompared(t *testing.T) {
	const (
		definition = "type Config struct{ Image string }\nfunc (Config) Check() error { return nil }\n"
		user       = "package user\nimport \"example/api\"\nfunc New(api.Config) {}\n"
	)
	stock, err := exec.CommandContext(t.Context(), "go", "tool", "-n", "apidiff").Output()
	if err != nil {
		t.Fatal(err)
	}
	release := filepath.Join(t.TempDir(), "v1")
	write := exec.CommandContext(t.Context(), strings.TrimSpace(string(stock)), "-m", "-w", release, "example")
	write.Dir = writeModule(t, map[string]string{"api/api.go": "package api\n" + definition, "user/user.go": user})
	if out, err := write.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	for name, tc := range map[string]struct{ old, replacement, want string }{
		"moved":          {},
		"field removed":  {" Image string ", "", "v1: ./api.Config.Image: removed\n"},
		"field changed":  {"string", "int", "v1: ./api.Config.Image: changed from string to int\n"},
		"method removed": {"Check", "check", "v1: ./api.Config.Check: removed\n"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := writeModule(t, map[string]string{
				"internal/core/core.go": "package core\n" + strings.Replace(definition, tc.old, tc.replacement, 1),
				"api/api.go":            "package api\nimport \"example/internal/core\"\ntype Config = core.Config\n",
				"user/user.go":          user,
			})
			var got strings.Builder
			if err := run(&got, dir, []string{release}); err != nil {
				t.Fatal(err)
			}
			if got.String() != tc.want {
				t.Errorf("got %q, want %q", got.String(), tc.want)
			}
		})
	}
}
