package layers

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/static"
)

// branches runs the shell script base as a task, and starts each branch from that task's files. A branch is a chain of
// scripts separated by " THEN ". The result holds the manifest digests from the end of each branch.
func (r *testRegistry) branches(base string, branches ...string) (heads []string) {
	start, _, err := r.script("base", base)
	must(r.t, err)
	for i, branch := range branches {
		outputs := start
		for j, script := range strings.Split(branch, " THEN ") {
			outputs, _, err = r.script(fmt.Sprintf("%c%d", 'a'+i, j+1), script, outputs...)
			must(r.t, err)
		}
		heads = append(heads, outputs...)
	}
	return heads
}

func TestJoinComparesTheLastStateOfEachBranch(t *testing.T) {
	t.Parallel()
	const (
		differently = `changed "f" differently`
		lostLines   = `both appended to "f", so lines would be lost`
		same        = `wrote the same content to "f", so a line or a count may be lost`
		config      = "git config user.name ci; git config user.email ci@example.com"
		count       = "n=$(cat f); echo $((n+1)) >f"
		install     = "mkdir -p m/lib m/.bin; echo 1 >m/lib/f; ln -s ../lib/f m/.bin/f"
	)
	for _, test := range []struct{ base, a, b, identical, files, conflict string }{
		{a: "echo a >f THEN rm f; touch a", b: "echo b >f THEN rm f; touch b", files: "a b"},
		{a: "echo a >f THEN echo 1 >f", b: "echo 1 >f", conflict: same},
		{a: "mkdir f; echo 1 >f/g THEN echo 2 >f/g THEN rm -r f", b: "echo b >f THEN rm f", files: ""},
		{a: "mkdir f THEN rmdir f THEN mkdir f; touch f/g", b: "mkdir f; touch f/g", files: "f/g"},
		{a: "echo a >f THEN rm f", b: "echo b >f", conflict: differently},
		{a: "echo 1 >f THEN echo 2 >f", b: "echo 1 >f", conflict: differently},
		{a: "mkdir f THEN rmdir f THEN mkdir f", b: "mkdir f; touch f/g", conflict: `changed "f/g" differently`},
		{base: "mkdir f", a: "chmod 700 f THEN touch f/a", b: "chmod 750 f THEN touch f/b", conflict: differently},
		{a: "mkdir f THEN chmod 700 f", b: "mkdir f THEN chmod 750 f", conflict: differently},
		{base: "mkdir f", a: "rmdir f THEN mkdir f", b: "chmod 700 f", conflict: differently},
		{base: "mkdir f; echo 0 >f/g", a: "rm -r f", b: "echo 1 >f/g", conflict: `changed "f/g" differently`},
		{a: "echo a | tee f g h", b: "echo b | tee f g h", conflict: `changed "f" (and 2 more) differently`},

		{base: ": >f", a: "echo FAIL >>f", b: "echo FAIL >>f", conflict: lostLines},
		{base: "echo 0 >f", a: "echo FAIL >>f", b: "echo FAIL >>f", conflict: lostLines},
		{base: "echo 0 >f", a: "echo a >>f", b: "echo b >>f", conflict: lostLines},
		{base: "echo 0 >f", a: "echo 1 >>f THEN echo 2 >>f", b: "echo 1 >>f; echo 2 >>f", conflict: lostLines},
		{base: "echo 0 >f", a: "echo 1 >>f THEN rm f", b: "echo 1 >>f THEN rm f", files: ""},
		{base: "echo 0 >f", a: "echo 1 >>f", b: "touch b", files: "b f:0,1"},

		{a: "echo HIGH >>f", b: "echo HIGH >>f", conflict: same},
		{base: "echo 0 >f", a: count, b: count, conflict: same},
		{base: "echo 0 >f", a: count + ".new; mv f.new f", b: count + ".new; mv f.new f", conflict: same},
		{base: "echo a >f", a: "echo b >>f", b: "sed -i '$a b' f", conflict: same},
		{base: "seq 3 >f", a: "sed -i 1d f", b: "sed -i 1d f", conflict: same},
		{base: "ln -s 0 f", a: "ln -sf $(($(readlink f)+1)) f", b: "ln -sf $(($(readlink f)+1)) f", conflict: same},
		{a: "echo 1 >>f THEN touch f", b: "echo 1 >>f THEN chmod 600 f THEN chmod 644 f", conflict: same},
		{a: "echo 1 >>g THEN mv g f", b: "echo 1 >>g THEN mv g f", conflict: same},
		{a: "echo 1 >f THEN echo 2 >>f", b: "echo 1 >f THEN echo 2 >>f", conflict: same},
		{base: "git init -q", a: config, b: config, conflict: `the same content to ".git/config"`},
		{a: "truncate -s 1M f", b: "head -c 1048576 /dev/zero >f", conflict: same},
		{a: install, b: install, conflict: `the same content to "m/.bin/f" (and 1 more)`},

		{a: "touch f", b: "touch f", files: "f"},
		{base: "echo 0 >f", a: ": >f", b: ": >f", files: "f"},
		{base: "echo 0 >f", a: "chmod +x f", b: "chmod +x f", files: "f:0"},
		{base: "echo 0 >f", a: "echo 0 >f", b: "rm f; echo 0 >f", files: "f:0"},
		{base: "echo 0 >f", a: "echo 1 >f THEN echo 0 >f", b: "touch f", files: "f:0"},

		{identical: "m", a: install, b: install, files: "m/lib/f:1"},
		{identical: "lib/, .bin", a: install, b: install, files: "m/lib/f:1"},
		{identical: "m", a: install + "; echo 1 >>f", b: install + "; echo 1 >>f", conflict: same},
		{identical: "f/", a: "echo 1 >f", b: "echo 1 >f", conflict: same},
		{identical: "f", a: "echo 1 >f", b: "echo 2 >f", conflict: differently},
		{identical: "f", base: "echo 0 >f", a: "echo 1 >>f", b: "echo 1 >>f", conflict: lostLines},
		{identical: "f", base: "echo a >f", a: "echo a >f; echo b >>f", b: "sed -i '$a b' f", files: "f:a,b"},
	} {
		r := newTestRegistry(t)
		r.options.Identical = ParseExclusion(test.identical)
		heads := r.branches(test.base, test.a, test.b)
		for range 2 {
			slices.Reverse(heads)
			const list = `find . -name .git -prune -o -type f -print | cut -c3- | sort | while read f; do echo "$f:$(tr -d '\0' <$f | paste -sd,)"; done`
			_, files, err := r.script("join", list+" | sed 's/:$//' | xargs", heads...)
			if test.conflict != "" || err != nil {
				if test.conflict == "" || !strings.Contains(fmt.Sprint(err), test.conflict) {
					t.Errorf("%+v: got the error %v", test, err)
				}
			} else if warning := r.pulled.Warning; files != test.files || warning != "" {
				t.Errorf("%+v: got the files %q and the warning %q", test, files, warning)
			}
		}
	}
}

func TestDirectoryThatParallelTasksCreateIsMerged(t *testing.T) {
	t.Parallel()
	type test struct{ a, b, format, want string }
	tests := []test{
		{"mkdir -m 775 d", "mkdir -m 755 d", "%a", "775"},
		{"mkdir -m 775 d", "mkdir -m 700 d", "%a", "700"},
		{"mkdir -m 777 d", "mkdir -m 755 d", "%a", "777"},
		{"mkdir -m 777 d", "mkdir -m 1777 d", "%a", "1777"},
		{"mkdir -m 777 d THEN chmod 755 d", "mkdir -m 777 d", "%a", "755"},
		{"mkdir -m 777 d", "mkdir -m 750 d", "%a", "750"},
		{"mkdir -m 700 d THEN chmod 755 d", "mkdir -m 750 d", "%a", "755"},
		{"mkdir -m 700 d THEN touch d/a", "mkdir -m 755 d THEN touch d/b", "%a", "700"},
	}
	if os.Geteuid() == 0 { // only root can act as several users
		tests = append(tests,
			test{"install -d -o 1000 -g 3000 d", "install -d d", "%a %u:%g", "755 1000:3000"},
			test{"install -d -o 1000 -g 3000 d", "install -d -o 2000 -m 775 d", "%a %u:%g", "775 1000:3000"},
			test{"install -d -o 1000 -m 777 d", "install -d d", "%a %u", "777 0"},
			test{"install -d -o 1000 d THEN chown 2000 d", "install -d -o 1000 d", "%u", "2000"})
	}
	for _, test := range tests {
		r := newTestRegistry(t)
		heads := r.branches("", test.a+"; echo a >d/a", test.b+"; echo b >d/b")
		for range 2 {
			slices.Reverse(heads)
			_, got, err := r.script("join", "{ stat -c '"+test.format+"' d; cat d/*; } | xargs", heads...)
			if err != nil || got != test.want+" a b" {
				t.Errorf("%+v: got %q and the error %v", test, got, err)
			}
		}
	}
}

// testdata/v7 holds the layers of two parallel tasks of release 0.7.0, which wrote the same content to node_modules/lib.
func TestEqualFilesOfFormatVersion7AreMergedWithOneWarning(t *testing.T) {
	r := newTestRegistry(t)
	r.options.IgnoreOwners = true
	var heads []string
	for _, task := range []string{"left", "right"} {
		manifest, err := os.ReadFile("testdata/v7/" + task + ".json")
		layer, layerErr := os.ReadFile("testdata/v7/" + task + ".tar.zst")
		must(t, errors.Join(err, layerErr))
		digest, err := r.put(t.Context(), manifest, []v1.Layer{static.NewLayer(layer, layerType)})
		must(t, err)
		heads = append(heads, digest)
	}
	pairs := [][]string{heads}
	if os.Geteuid() == 0 { // the stored files belong to root
		pairs = append(pairs, append(r.branches("", "mkdir node_modules; echo 1 >node_modules/lib"), heads[0])) // one task ran after the upgrade
	}
	for _, pair := range pairs {
		joined, got, err := r.script("join", "cat node_modules/lib; touch new", pair...)
		if must(t, err); got != "1" || !strings.Contains(r.pulled.Warning, `the same content to "node_modules/lib", which was kept once`) {
			t.Errorf("got %q and the warning %q", got, r.pulled.Warning)
		}
		if r.write("later", "other", "new", joined...); r.pulled.Warning != "" {
			t.Errorf("the warning %q is repeated", r.pulled.Warning)
		}
	}
}

func TestAllowedConflictKeepsEveryOtherFile(t *testing.T) {
	r := newTestRegistry(t)
	heads := r.branches("echo 42 >id; mkdir -p d/e", "echo a >f; echo a >a; touch d/e/a", "echo b >f; echo b >b; rm -r d; touch d")
	r.options.AllowConflicts = true
	for _, want := range []string{"42 a b b", "42 a b a"} {
		_, got, err := r.script("cleanup", "cat id a b f | xargs", heads...)
		if must(t, err); got != want || !strings.Contains(r.pulled.Conflict, `changed "d/e" (and 2 more) differently`) {
			t.Errorf("got %q and the conflict %q, want %q", got, r.pulled.Conflict, want)
		}
		slices.Reverse(heads)
	}
}

func TestExcludedChangesStayInTheirTask(t *testing.T) {
	r := newTestRegistry(t)
	base, _, err := r.script("upload", "echo 0 >old.pyc")
	must(t, err)
	r.options.Exclude = ParseExclusion("node_modules/.cache, *.pyc\n# caches, build\n build/,/top # not these, a\n**/x/y, out/**")
	const write = `for f in node_modules/.cache/index a/b.pyc old.pyc a/build/f top a/x/y out/f; do mkdir -p $(dirname $f); echo $v >$f; done
		mkdir -p a/node_modules; touch a/node_modules/.cache build a/top`
	var heads []string
	for _, task := range []string{"lint", "test"} {
		outputs, _, err := r.script(task, "v="+task+"; "+write, base...)
		must(t, err)
		heads = append(heads, outputs...)
	}
	_, got, err := r.script("join", "{ find . -type f | cut -c3- | sort; cat old.pyc; } | xargs", heads...)
	if want := "a/node_modules/.cache a/top build old.pyc 0"; err != nil || got != want {
		t.Errorf("got %q and the error %v, want %q", got, err, want)
	}
}
