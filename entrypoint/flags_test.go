package main

import (
	"runtime"
	"strings"
	"testing"
)

func TestArchitectureSpecificCommandOverridesTheDefault(t *testing.T) {
	for architecture, want := range map[string]string{runtime.GOARCH: "/own --a=b arg", "other": "/default -d arg"} {
		s, err := parseStepFlags([]string{
			"-arch_word", architecture + "=/own", "-arch_word", architecture + "=--a=b", "-default_words", "2", "-entrypoint", "/default", "--", "-d", "arg",
		})
		if got := strings.Join(s.process.command, " "); err != nil || got != want {
			t.Errorf("words for %s: got %q, %v, want %q", architecture, got, err, want)
		}
	}
}
