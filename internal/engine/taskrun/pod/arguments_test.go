package pod

import (
	"strings"
	"testing"
	"unicode/utf8"

	"millrace/crds"
	"millrace/test/util/fixture"
)

func TestArgumentChunksLoseNoTextAndAreValidUTF8(t *testing.T) {
	for _, text := range []string{"", "a", strings.Repeat("ä", 1000), strings.Repeat("a€b", 700), strings.Repeat("😀", 333), strings.Repeat("x", 4096)} {
		for _, size := range []int{4, 5, 7, 64, 4096} {
			parts := splitChunks(text, size)
			if strings.Join(parts, "") != text {
				t.Fatalf("%d bytes in pieces of %d are not the text", len(text), size)
			}
			for _, part := range parts {
				if len(part) > size || !utf8.ValidString(part) {
					t.Errorf("piece of %d bytes, at most %d, valid %v", len(part), size, utf8.ValidString(part))
				}
			}
		}
	}
}

func TestScriptWithoutAShebangGetsTheDefaultShell(t *testing.T) {
	for script, want := range map[string]string{
		"echo":                        "#!/bin/sh\nset -e\necho",
		"#!/bin/bash\necho":           "#!/bin/bash\necho",
		"\n  \n#!/bin/bash\necho\n":   "#!/bin/bash\necho\n",
		"\n\n# no\n#!/bin/bash\necho": "#!/bin/sh\nset -e\n\n\n# no\n#!/bin/bash\necho",
	} {
		if got := withShebang(script); got != want {
			t.Errorf("%q became %q, want %q", script, got, want)
		}
	}
}

func FuzzScriptSurvivesKubelet(f *testing.F) {
	for _, seed := range []string{"echo $HOME $(HOME) $$ $$$(HOME)", "$", "$$", "#!/bin/sh\necho $(date)"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, script string) {
		if got := kubelet(EscapeDollars(script)); got != script {
			t.Errorf("%q arrives as %q", script, got)
		}
	})
}

// kubelet imitates the kubelet's expansion of args: $$ becomes $, $(HOME) is replaced, and unknown variables are kept.
func kubelet(arg string) string {
	var out strings.Builder
	for i := 0; i < len(arg); i++ {
		if strings.HasPrefix(arg[i:], "$$") {
			out.WriteByte('$')
			i++
			continue
		}
		if strings.HasPrefix(arg[i:], "$(HOME)") {
			out.WriteString("/root")
			i += len("$(HOME)") - 1
			continue
		}
		out.WriteByte(arg[i])
	}
	return out.String()
}

// Linux limits the length of a single argument, so a large script is passed in several arguments.
func TestLargeScriptIsSplitIntoChunks(t *testing.T) {
	run := fixture.TaskRun(t, "taskSpec: {steps: [{image: x, script: x}]}")
	run.Spec.TaskSpec.Steps[0].Script = strings.Repeat("echo $(params.x) ü\n", 1<<20/14)
	run.Spec.TaskSpec.Steps[0].When = crds.WhenExpressions{{Input: strings.Repeat("$x", 100<<10), Operator: "in", Values: []string{"y"}}}
	run.Spec.Params = crds.Params{{Name: "x", Value: crds.NewString("y")}}
	for _, argument := range podOfRun(t, run).Spec.Containers[0].Args {
		if len(argument) > 2*maxArgumentBytes { // escaping $ as $$ can double an argument's length in the pod spec
			t.Errorf("an argument of %d bytes", len(argument))
		}
	}
}
