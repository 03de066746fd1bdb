package layers

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// script simulates a task that runs a shell script. It returns the manifest digests for later tasks to pull, and the text that the script printed.
func (r *testRegistry) script(name, script string, inputs ...string) (outputs []string, printed string, err error) {
	outputs, err = r.task(name, func(dir string) {
		command := exec.CommandContext(r.t.Context(), "sh", "-ec", script)
		command.Dir, command.Env = dir, []string{"PATH=" + os.Getenv("PATH"), "HOME=" + r.dir}
		out, err := command.CombinedOutput()
		if printed = strings.TrimSpace(string(out)); err != nil {
			r.t.Fatalf("%s: %v\n%s", script, err, out)
		}
	}, inputs...)
	return outputs, printed, err
}

func TestJoinIgnoresWhatATaskDidNotChoose(t *testing.T) {
	t.Parallel()
	const clone = "git init -q; echo 0 >file; touch -d @1000 file; git add file; git -c user.name=a -c user.email=a@example.com commit -qm a"
	for _, test := range []struct{ left, right, join, want string }{
		{"git status -s; touch a", "git status -s; touch b", "git status -s | xargs", "?? a ?? b"},
		{"git status -s", "touch b; git add b", "git status -s", "A  b"},
		{"git status -s", "git update-index --assume-unchanged file", "git ls-files -v", "h file"},
		{"git status -s", "git update-index --split-index", "git rev-parse --shared-index-path | cut -c-16", ".git/sharedindex"},
		{"echo a >a; git add a", "echo b >b; git add b", "", `changed ".git/index" differently`},
		{`ln file link; chown "$(id -u)" file`, "echo 1 >file", "cat file link | xargs", "1 0"},
		{"echo 2 >file; touch -d @1000 file", "echo 1 >file", "", `changed "file" differently`},
		{"mkdir -m 777 out; touch out/a", "mkdir -m 750 out; touch out/b", "stat -c %a out; ls out", "750\na\nb"},
		{"mkdir -m 755 out", "mkdir -m 750 out", "stat -c %a out", "750"},
		{"mkdir -m 777 out", "touch out", "", `changed "out" differently`},
	} {
		r := newTestRegistry(t)
		base, _, err := r.script("clone", clone)
		left, _, leftErr := r.script("left", test.left, base...)
		right, _, rightErr := r.script("right", test.right, base...)
		must(t, errors.Join(err, leftErr, rightErr))
		for _, inputs := range [][]string{{left[0], right[0]}, {right[0], left[0]}} {
			if _, got, err := r.script("join", test.join, inputs...); got != test.want && (test.join != "" || !strings.Contains(fmt.Sprint(err), test.want)) {
				t.Errorf("%q beside %q: got %q and the error %v, want %q", test.left, test.right, got, err, test.want)
			}
		}
	}
}

func TestTaskWithoutChangesMergesManyInputs(t *testing.T) {
	r := newTestRegistry(t)
	var inputs []string
	for i := range maxInputs + 1 {
		inputs = append(inputs, r.write("matrix", fmt.Sprint(i), "old")...)
	}
	merged, _, err := r.script("read", "true", inputs...)
	must(t, err)
	same, _, err := r.script("read again", "true", inputs...)
	if must(t, err); len(merged) != 1 || !cmp.Equal(merged, same) {
		t.Fatalf("got the outputs %v and %v, want one digest", merged, same)
	}
	// The task "edit" pulls the merged manifest, so it comes after the task that wrote the file "0". Overwriting that file is not a conflict.
	_, got, err := r.script("check", "cat 0 8; ls | wc -l", r.write("edit", "0", "new", merged...)...)
	if must(t, err); got != "newold9" {
		t.Errorf("got %q, want newold9", got)
	}
}
