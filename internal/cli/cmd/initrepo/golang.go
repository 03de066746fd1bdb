package initrepo

import (
	"cmp"
	"go/version"
	"path"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
)

var goTest = regexp.MustCompile(`(?m)^func (Test|Fuzz|Example)`)

func isGoTest(d directory, file string) bool {
	return strings.HasSuffix(file, "_test.go") && goTest.MatchString(d.readFile(file))
}

func goCovers(workspace, member directory) bool {
	return usesModule(workspace, workspace.relative(member.path))
}

// usesModule reports whether the file go.work in d lists a module's directory.
func usesModule(d directory, module string) bool {
	work, err := modfile.ParseWork("go.work", []byte(d.read("go.work")), nil) // go test reports an error in the file
	return err == nil && slices.ContainsFunc(work.Use, func(use *modfile.Use) bool { return path.Clean(use.Path) == module })
}

// goTag returns the release that the project asks for. Before Go 1.21, the line "go" named the language's version, not a toolchain.
func goTag(p *project) string {
	const release = `(1\.\d+)`
	tag := cmp.Or(p.pinnedVersion("go|golang", release, ".go-version"), "1.20")
	for _, directive := range []string{"go ", "toolchain go"} {
		if needed := p.find(`(?m)^`+directive+release, "go.work", "go.mod"); version.Compare("go"+needed, "go"+tag) > 0 {
			tag = needed
		}
	}
	if version.Compare("go"+tag, "go1.21") < 0 {
		return "1"
	}
	return tag
}

func goCommands(p *project) (script, error) {
	// With -failfast, the log ends with the failure. Only -v tells a skipped test from one that passed. Go caches results with both flags.
	const test = "go test -failfast -v "
	s := script{test: test + "./...", ran: `\bPASS: .* \([0-9.]+s\)$`, noise: `^ *(=== |--- PASS: |PASS$|FAIL$)`}
	// A test passes even if all of its subtests skip, so only a test without subtests counts.
	s.withoutSkipped = `awk '!index($0, ": " name "/") { print last } { last = $0; name = $3 } END { print last }'`
	if !p.has("go.work") {
		if slices.ContainsFunc(p.andParents(), func(d directory) bool { return d.has("go.work") }) {
			s.setup = []string{"export GOWORK=off # go.work does not list this module"}
		}
		return s, nil
	}
	if p.has("go.mod") && !usesModule(p.directory, ".") {
		s.setup = []string{"GOWORK=off " + s.test + " # go.work does not list this module"}
	}
	s.test = test + "work"
	if tag := goTag(p); tag != "1" && version.Compare("go"+tag, "go1.25") < 0 { // that release added the pattern "work"
		s.test = test + "$(go list -m | sed 's|$|/...|')"
	}
	return s, nil
}
