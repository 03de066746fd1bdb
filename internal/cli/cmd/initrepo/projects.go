package initrepo

import (
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
)

// A project is a directory that one task tests, with the members of its workspace.
type project struct {
	directory

	tool    tool
	members []directory
	nested  []*project // the nearest projects of the same language below it, which its commands do not test
	tests   []string   // the files that may hold its tests, relative to its directory
}

// marker returns the path of the file that shows the project, for a message.
func (p *project) marker() string {
	return path.Join(p.path, append(p.matching(p.tool.markers...), p.tool.markers[0])[0])
}

// A survey says what a repository holds.
type survey struct {
	projects []*project // parents come first
	foreign  []string   // the directories whose projects are test data or other people's code
	strays   []string   // the test files that belong to no project
}

var (
	// foreignDirectory matches the usual directories of test data and of copied code.
	foreignDirectory = regexp.MustCompile(`^(.*?/)??(testdata|_*(test[-_]?)?fixtures_*|` +
		`node_modules|site-packages|vendor|third[-_]party|src/test|src/it|src/main)/`)
	// testFile matches the names that test runners look for.
	testFile = regexp.MustCompile(`(^|/)(test_[^/]*\.(py|c|cc|cpp|sh)|[^/]*(_test\.(go|py|rb|exs|c|cc|cpp|sh)|_spec\.rb|` +
		`\.(test|spec)\.[cm]?[jt]sx?|Tests?\.(java|kt|cs|php)|\.bats))$`)
)

func (t *tree) survey() (s survey) {
	isForeign := t.foreignFinder()
	var found []*project
	for _, dir := range t.directories() {
		for _, p := range projectsIn(directory{t, dir}) {
			if above := isForeign(dir); above == "" {
				found = append(found, p)
			} else if !slices.Contains(s.foreign, above) {
				s.foreign = append(s.foreign, above)
			}
		}
	}
	owners := owners{}
	for _, p := range found {
		if owners.add(p) {
			s.projects = append(s.projects, p)
		}
	}
	for _, file := range t.files {
		if isForeign(path.Dir(file)) != "" && !strings.Contains("/"+file, "/src/") {
			continue
		}
		if !owners.addSource(directory{t, path.Dir(file)}, file) && testFile.MatchString(file) {
			s.strays = append(s.strays, file)
		}
	}
	return s
}

// directories returns each directory that could have a marker, with parents first.
func (t *tree) directories() []string {
	all := map[string]bool{".": true}
	for dir := range t.names {
		all[dir], all[path.Dir(dir)] = true, true
	}
	delete(all, ".")
	return append([]string{"."}, slices.Sorted(maps.Keys(all))...)
}

// foreignFinder returns a function that finds the submodule, or the directory of test data or copied code, that holds dir. It returns "" for none.
func (t *tree) foreignFinder() func(dir string) string {
	submodules := regexp.MustCompile(`(?m)^\s*path\s*=\s*"?(.*?)"?\s*$`).FindAllStringSubmatch(directory{t, "."}.read(".gitmodules"), -1)
	return func(dir string) string {
		for _, match := range submodules {
			if strings.HasPrefix(dir+"/", match[1]+"/") {
				return match[1]
			}
		}
		return strings.TrimSuffix(foreignDirectory.FindString(dir+"/"), "/")
	}
}

func projectsIn(d directory) (found []*project) {
	for _, t := range tools() {
		isTaken := slices.ContainsFunc(found, func(p *project) bool { return p.tool.language == t.language })
		if !isTaken && t.builds(d) {
			found = append(found, &project{directory: d, tool: t})
		}
	}
	return found
}

// owners holds the projects that test each directory with a marker.
type owners map[string][]*project

// add records p, and reports whether it needs a task. It does not if it is a member of a workspace that has been added.
func (o owners) add(p *project) bool {
	var parent *project
	for _, dir := range p.andParents()[1:] {
		for _, above := range o[dir.path] {
			if above.tool.language != p.tool.language {
				continue
			}
			if above.tool.covers != nil && above.tool.covers(above.directory, p.directory) {
				above.members, o[p.path] = append(above.members, p.directory), append(o[p.path], above)
				return false
			}
			parent = cmp.Or(parent, above)
		}
	}
	if parent != nil {
		parent.nested = append(parent.nested, p)
	}
	o[p.path] = append(o[p.path], p)
	return true
}

// addSource shows a file to the nearest project of each language that has such sources, and reports whether there was one.
func (o owners) addSource(parent directory, file string) (isOwned bool) {
	var languages []string
	for _, dir := range parent.andParents() {
		for _, p := range o[dir.path] {
			if slices.Contains(languages, p.tool.language) || !slices.Contains(strings.Fields(p.tool.sources), path.Ext(file)) {
				continue
			}
			languages = append(languages, p.tool.language)
			if name := p.relative(file); p.tool.mayBeTest(p.directory, name) {
				p.tests = append(p.tests, name)
			}
		}
	}
	return len(languages) > 0
}

// matchesGlobs reports whether a workspace's patterns include a member. A pattern that starts with "!" excludes.
func matchesGlobs(patterns []string, member string) (included bool) {
	for _, pattern := range patterns {
		pattern, excludes := strings.CutPrefix(pattern, "!")
		if matches, _ := doublestar.Match(path.Clean(pattern), member); matches && excludes {
			return false
		} else if matches {
			included = true
		}
	}
	return included
}

// builds reports whether the directory is a project of this tool.
func (t tool) builds(d directory) bool {
	return d.has(t.markers...) && (t.selects == nil || t.selects(d))
}
