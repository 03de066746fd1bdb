//go:build e2e

package operate

import (
	"slices"
	"strings"
	"testing"
)

// A docRunner runs code blocks from the documentation exactly as written, apart from image placeholders. It tracks
// which blocks have not been run yet.
type docRunner struct {
	t       *testing.T
	dir     string // the checkout in which the commands run
	tag     string // the tag of that checkout's image
	replace []string
	left    *[]block
	applies *int // counts the kubectl apply commands
}

// in returns a copy of the runner for another checkout and image tag.
func (r docRunner) in(dir, tag string) docRunner {
	r.dir, r.tag = dir, tag
	r.replace = append(slices.Clone(r.replace), "TAG", tag)
	return r
}

// take returns the next unused code block that is under the given heading of a docs page and starts with prefix. It marks the block as used.
func (r docRunner) take(page, heading, prefix string) string {
	r.t.Helper()
	i := slices.IndexFunc(*r.left, func(b block) bool {
		return b.page == page && b.heading == heading && strings.HasPrefix(b.text, prefix)
	})
	if i < 0 {
		r.t.Fatalf("%s has no unused code block under %q that starts with %q", page, heading, prefix)
	}
	text := (*r.left)[i].text
	*r.left = slices.Delete(*r.left, i, i+1)
	return text
}

// expand replaces placeholders such as REGISTRY and TAG in a code block.
func (r docRunner) expand(text string) string { return strings.NewReplacer(r.replace...).Replace(text) }

// run executes a code block line by line. A warning from kubectl apply fails the test.
func (r docRunner) run(text string) {
	r.t.Helper()
	for line := range strings.Lines(r.expand(text)) {
		line = strings.TrimSpace(line)
		logf("$ %s", line)
		s := shell(r.t, r.dir, line)
		if s.err != nil && !(strings.HasPrefix(line, "kubectl diff") && s.code == 1) { // kubectl diff exits with 1 if it finds differences
			r.t.Fatalf("%s: %v\n%s\n%s", line, s.err, s.out, s.stderr)
		}
		if strings.HasPrefix(line, "kubectl apply") {
			*r.applies++
			if w := s.warnings(); len(w) > 0 {
				r.t.Errorf("%s: %d warnings:\n%s", line, len(w), strings.Join(w, "\n"))
			}
		}
	}
}
