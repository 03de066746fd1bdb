package main

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"millrace/test/util/require"
)

func TestCorrectProgramsHaveNoLikelyCause(t *testing.T) {
	for _, folder := range []string{"program", "testdata/other", "_stubs"} {
		for _, c := range chapters() {
			f := module{dir: folder}.source(c)
			if cause := f.missingLock() + f.unbufferedWake(); cause != "" {
				t.Errorf("%s: got %s", folder, cause)
			}
		}
	}
}

// Each lock of each solution is removed in turn, and then all locks of the file.
func TestEachMissingLockIsNamed(t *testing.T) {
	// These functions use a guarded field only through another function, so the race detector must find their mistake.
	indirect := map[string]bool{"ch10_shared.go: resync": true, "ch10_shared.go: AddHandler": true}
	lock, found := regexp.MustCompile(`(?m)^\t[\w.]+\.R?Lock\(\)\n\tdefer .*\n`), 0
	for _, c := range chapters() {
		source := require.ReadFile(t, filepath.Join("program", c.file))
		for _, at := range lock.FindAllStringIndex(source, -1) {
			found++
			var name string
			for _, function := range functions(t, source) {
				if int(function.Pos()) < at[0] {
					name = function.Name.Name
				}
			}
			got := parseSource(c.file, []byte(source[:at[0]]+source[at[1]:])).missingLock()
			if !indirect[c.file+": "+name] && !strings.Contains(got, ", "+name+" ") {
				t.Errorf("%s without the lock in %s: got %q", c.file, name, got)
			}
		}
		if c.concurrent != lock.MatchString(source) {
			t.Errorf("chapter %d has concurrent: %t, which does not match its solution", c.number, c.concurrent)
		}
		unlocked := regexp.MustCompile(`(?m)^.*[lL]ock\(\)$`).ReplaceAllString(source, "")
		if c.concurrent && parseSource(c.file, []byte(unlocked)).missingLock() == "" {
			t.Errorf("%s without any lock: got no advice", c.file)
		}
	}
	if found < 20 {
		t.Errorf("found %d locks, want at least 20", found)
	}
}

func TestMissingLockIsNamedForACapturedMap(t *testing.T) {
	const source = "package main\nfunc RunWorkers() {\n\tdelays := map[string]int{}\n\tgo func() { delays[key]++ }()\n}\n"
	if got := parseSource("ch5.go", []byte(source)).missingLock(); !strings.Contains(got, "At ch5.go:4, a closure changes delays without a lock.") {
		t.Errorf("got %q", got)
	}
}

func TestCheckNamesAMissingLockAndAnUnbufferedWakeChannel(t *testing.T) {
	m := newModule(t, 3)
	t.Setenv("CC", "no-such-cc")
	change := func(name, old, replacement string) string {
		file := filepath.Join(m.dir, name)
		require.WriteFile(t, file, strings.Replace(require.ReadFile(t, file), old, replacement, 1))
		return file
	}
	// One build covers both: chapter 2 passes its checks despite the mistake, and chapter 3 fails them.
	cache := change("ch2_cache.go", "// Get returns", "func (c *Cache) Len() int { return len(c.objects) }\n\n// Get returns")
	informer := change("ch3_informer.go", "make(chan struct{}, 1)", "make(chan struct{})")
	learn(t, m, errFailed, "check", "[warn] Chapter 2 may have a missing lock. At "+cache+":", "Len uses c.objects without the lock", "[skip] Race detector",
		"Likely cause: an unbuffered wake channel. The channel wake, created at "+informer+":20,")
}
