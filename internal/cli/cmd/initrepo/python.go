package initrepo

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"millrace/internal/base/collect"
)

// oldestPython is the oldest minor version whose image is still updated.
const oldestPython = 11

type pyproject struct {
	BuildSystem map[string]any `toml:"build-system"`
	Groups      map[string]any `toml:"dependency-groups"`
	Project     *struct {
		Dependencies []string
		Extras       map[string][]string `toml:"optional-dependencies"`
	}
	Tool struct {
		Pytest map[string]any
		Poetry *struct{ Extras, Group map[string]any }
		UV     struct {
			Workspace *struct{ Members, Exclude []string }
		}
	}
}

func readPyproject(d directory) (file pyproject, err error) {
	err = d.decode("pyproject.toml", &file)
	return file, err
}

var pythonTest = regexp.MustCompile(`(?m)^\s*(async )?def test`)

func isPythonTest(d directory, file string) bool {
	return isNamedLikeTest(d, file) && pythonTest.MatchString(d.readFile(file))
}

// partOfParent matches a directory whose requirements are those of the project above it.
var partOfParent = regexp.MustCompile(`(?i)(^|/)(tests?|testing|requirements)(/|$)`)

// isPythonProject rejects the files that only configure tools, and the requirements of a project's tests.
func isPythonProject(d directory) bool {
	file, err := readPyproject(d)
	declaresPackage := file.Project != nil || file.BuildSystem != nil
	declaresProject := declaresPackage || file.Groups != nil || file.Tool.Pytest != nil
	hasSetupScript := d.has("setup.py") && !d.has("__init__.py") // in a package, it is an ordinary module
	if err != nil || declaresProject || hasSetupScript {
		return true
	}
	if d.path != "." && (partOfParent.MatchString(d.path) || !d.has("*requirements*.txt", "requirements/*.txt")) {
		return !slices.ContainsFunc(d.andParents()[1:], isPythonProject) && d.has("*requirements*.txt", "manage.py") && !d.has("__init__.py")
	}
	return d.has("*requirements*.txt", "requirements/*.txt", "manage.py")
}

// uvWorkspace returns the directory with the uv.lock that applies to d.
func uvWorkspace(d directory) (workspace directory, found bool) {
	for _, above := range d.andParents() {
		if !above.has("uv.lock") {
			continue
		}
		file, _ := readPyproject(above) // the commands report an error
		members, dir := file.Tool.UV.Workspace, above.relative(d.path)
		isMember := members != nil && matchesGlobs(members.Members, dir) && !matchesGlobs(members.Exclude, dir)
		return above, above == d || isMember
	}
	return d, false
}

func usesUV(d directory) bool {
	_, found := uvWorkspace(d)
	return found && d.has("pyproject.toml")
}

func usesPoetry(d directory) bool {
	file, _ := readPyproject(d)
	return d.has("poetry.lock") || file.Tool.Poetry != nil
}

// pythonTag returns a pinned version, or else the oldest maintained one that the project allows. Locked packages often lack the newest.
func pythonTag(p *project) string {
	if pinned := p.pinnedVersion("python", `(?:python-)?(3\.\d+)`, ".python-version", "runtime.txt"); pinned != "" {
		return pinned
	}
	allowed := p.inherit(`(?m)^\s*(?:requires-python|python_requires|python)\s*=\s*["']?([^"'\n]*3\.[^"'\n]*)`, "pyproject.toml", "setup.cfg", "setup.py")
	if allowed == "" {
		return "3"
	}
	minor := oldestPython
	for _, match := range regexp.MustCompile(`([<>=~^!]*)\s*3\.(\d+)(\.\d)?`).FindAllStringSubmatch(allowed, -1) {
		bound, _ := strconv.Atoi(match[2])
		switch operator, hasPatch := match[1], match[3] != ""; {
		case operator == "!=":
		case operator == "<":
			minor = min(minor, bound-1)
		case operator == "<=":
			minor = min(minor, bound)
		case operator == ">=", operator == ">", operator == "^", operator == "~=" && !hasPatch:
			minor = max(minor, bound)
		default:
			minor = bound
		}
	}
	return "3." + strconv.Itoa(minor)
}

var (
	forTests       = regexp.MustCompile(`(?i)(^|[-_./])test(s|ing)?($|[-_./])`)
	forDevelopment = regexp.MustCompile(`(?i)(^|[-_./])(dev|develop|development|local)($|[-_./])`)
)

// neededByTests returns the extras, groups or requirements files that are named for tests, or else those that are named for development.
func neededByTests(names []string) (needed []string) {
	for _, purpose := range []*regexp.Regexp{forTests, forDevelopment} {
		for _, name := range slices.Sorted(slices.Values(names)) {
			if purpose.MatchString(name) && !slices.Contains(needed, name) {
				needed = append(needed, name)
			}
		}
		if len(needed) > 0 {
			break
		}
	}
	return needed
}

// options returns the flag once for each key that the tests need.
func options[V any](flag string, table map[string]V) (text string) {
	for _, name := range neededByTests(slices.Collect(maps.Keys(table))) {
		text += " " + flag + " " + quote(name)
	}
	return text
}

func (f pyproject) extras() map[string][]string {
	if f.Project == nil {
		return nil
	}
	return f.Project.Extras
}

// pythonScript runs pytest, or Django's runner in a Django project that does not use pytest. run starts a command in the environment.
func pythonScript(p *project, run string, install ...string) script {
	pytestSettings := []string{"pyproject.toml", "pytest.ini", "pytest.toml", "setup.cfg", "tox.ini"}
	settings := p.read(append([]string{"setup.py", "*requirements*.txt", "requirements/*.txt"}, pytestSettings...)...)
	usesPytest := strings.Contains(settings, "pytest") || p.has("pytest.ini", "pytest.toml", "conftest.py")
	if manage := djangoManager(p); manage != "" && !usesPytest {
		return djangoScript(p, path.Dir(manage), run, install)
	}
	s := script{setup: install, test: run + "python -m pytest", ran: `[1-9][0-9]* passed`}
	onlyForUnittest := regexp.MustCompile(`(^|/)test([^_/][^/]*)?\.py$`) // such as tests.py
	if slices.ContainsFunc(p.tests, onlyForUnittest.MatchString) && !strings.Contains(settings, "python_files") {
		s.test += " -o 'python_files=test*.py *_test.py'"
	}
	for _, nested := range p.nested {
		if len(nested.tests) > 0 {
			s.test += " --ignore " + quote(p.relative(nested.path))
		}
	}
	testpaths := p.find(`(?m)^testpaths\s*=\s*(\[[^]]*|.*(?:\n[ \t]+.*)*)`, pytestSettings...)
	if searched := regexp.MustCompile(`[\w./*-]+`).FindAllString(testpaths, -1); searched != nil {
		searched = append(searched, collect.Map(searched, func(dir string) string { return dir + "/**" })...)
		// The project has declared where its tests are, so the task follows that.
		skipped := collect.Filter(p.tests, func(file string) bool { return testFile.MatchString(file) && !matchesGlobs(searched, file) })
		if len(skipped) > 0 {
			s.note = "Some tests do not run: pytest's setting testpaths leaves out " +
				collect.List(collect.Map(skipped, func(file string) string { return path.Join(p.path, file) }))
		}
	}
	return s
}

// djangoScript runs the tests in dir. Django searches only packages, and only for test*.py, so the script names each module that has tests.
// Django runs a test once even if several labels match it. It cannot run a function outside a class.
func djangoScript(p *project, dir, run string, install []string) script {
	site := directory{p.tree, path.Join(p.path, dir)}
	if dir != "." {
		install = append(install, "cd "+quote(dir))
	}
	if needsStaticFiles(p) {
		install = append(install, run+"python manage.py collectstatic --noinput")
	}
	excluded, labels := []string{"'.?*'", "node_modules"}, []string{"."}
	isForeign := p.tree.foreignFinder()
	for _, file := range p.tree.files {
		if foreign := isForeign(path.Dir(file)); foreign != "" && path.Ext(file) == ".py" && !strings.HasPrefix(site.relative(foreign), ".") {
			excluded = append(excluded, quote(path.Base(foreign)))
		}
	}
	for _, nested := range p.nested {
		if len(nested.tests) > 0 && !strings.HasPrefix(site.relative(nested.path), ".") {
			excluded = append(excluded, quote(path.Base(nested.path)))
		}
	}
	for _, file := range p.tests {
		if outside := site.relative(path.Join(p.path, path.Dir(file))); strings.HasPrefix(outside, "..") {
			labels = append(labels, quote(outside))
		}
	}
	slices.Sort(excluded)
	slices.Sort(labels)
	install = append(install,
		`mapfile -t files < <(grep -rlE '^\s*(async )?def test' --include={'test*','*_test'}.py `+
			`--exclude-dir={`+strings.Join(slices.Compact(excluded), ",")+`})`,
		`if grep -E '^(async )?def test' /dev/null "${files[@]}"; then echo 'Django skips these. Move each into a TestCase, or rename it.'; exit 1; fi`,
		`modules=("${files[@]%.py}") # Django alone would search only packages`)
	test := run + "python manage.py test --verbosity 2 " + strings.Join(slices.Compact(labels), " ") + ` "${modules[@]//\//.}"`
	return script{setup: install, test: test, ran: `(^|\.\.\. )ok$`}
}

// djangoManager returns the path of manage.py, or "". A site with fewer than half of the tests, such as a library's example, does not count.
func djangoManager(p *project) string {
	for _, file := range p.tree.files {
		name := p.relative(file)
		if path.Base(name) != "manage.py" || strings.HasPrefix(name, "../") || !strings.Contains(p.readFile(name), "django") {
			continue
		}
		below := 0
		for _, test := range p.tests {
			if strings.HasPrefix(test, strings.TrimSuffix(name, "manage.py")) {
				below++
			}
		}
		if 2*below >= len(p.tests) {
			return name
		}
	}
	return ""
}

// needsStaticFiles reports whether Django's settings name a storage that renders no page until the files are collected.
func needsStaticFiles(p *project) bool {
	return slices.ContainsFunc(p.tree.files, func(file string) bool {
		name := p.relative(file)
		return !strings.HasPrefix(name, "../") && strings.Contains(name, "settings") && strings.Contains(p.readFile(name), "ManifestStaticFilesStorage")
	})
}

func installWithPip(name string) string {
	return "pip install --quiet --user --no-warn-script-location " + name + "; PATH=~/.local/bin:$PATH"
}

func locksPytest(d directory, lock string) bool {
	return strings.Contains(d.read(lock), "\nname = \"pytest\"\n")
}

func uvCommands(p *project) (script, error) {
	file, err := readPyproject(p.directory)
	workspace, _ := uvWorkspace(p.directory)
	sync, run := "uv sync --quiet --locked"+options("--extra", file.extras())+options("--group", file.Groups), "uv run --no-sync "
	if root, _ := readPyproject(workspace); root.Tool.UV.Workspace != nil {
		sync += " --all-packages"
	}
	s := pythonScript(p, run, installWithPip("uv"), sync)
	if strings.Contains(s.test, "pytest") && !locksPytest(workspace, "uv.lock") {
		s.setup = append(s.setup, "uv pip install --quiet --python \"$(uv python find)\" pytest")
	}
	return s, err
}

func poetryCommands(p *project) (script, error) {
	file, err := readPyproject(p.directory)
	install := "poetry install --no-interaction" + options("--extras", file.extras()) + options("--with", file.Groups)
	if own := file.Tool.Poetry; own != nil {
		install += options("--extras", own.Extras) + options("--with", own.Group)
	}
	name := strings.NewReplacer("-", "_", ".", "_").Replace(strings.ToLower(p.find(`(?m)^name\s*=\s*["']([\w.-]+)`, "pyproject.toml")))
	hasPackage := name != "" && p.has(name+"/*", "src/"+name+"/*", name+".py") || p.find(`(?m)^(packages)\s*=`, "pyproject.toml") != ""
	if !hasPackage { // Poetry cannot install an application
		install += " --no-root"
	}
	s := pythonScript(p, "poetry run ", installWithPip("poetry"), install)
	if strings.Contains(s.test, "pytest") && !locksPytest(p.directory, "poetry.lock") {
		s.setup = append(s.setup, "poetry run pip install --quiet pytest")
	}
	return s, err
}

// pipCommands installs each file with a command of its own, because hashes in one file make pip demand them for everything.
func pipCommands(p *project) (script, error) {
	const pip = "pip install --quiet"
	file, err := readPyproject(p.directory)
	install := []string{"python -m venv ~/venv", ". ~/venv/bin/activate"}
	lists := p.matching("*requirements*.txt", "requirements/*.txt", "test/requirements*.txt", "tests/requirements*.txt")
	base := p.matching("pylock.toml", "requirements.txt", "requirements/base.txt", "requirements/common.txt")
	groups := options("--group", file.Groups)
	if groups != "" || p.has("pylock.toml") {
		install = append(install, pip+" --upgrade pip")
	}
	for _, list := range slices.Concat(base, neededByTests(lists)) {
		install = append(install, pip+" -r "+quote(list))
	}
	if own := ownRequirements(p, file) + groups; own != "" {
		install = append(install, pip+own)
	}
	s := pythonScript(p, "", install...)
	if strings.Contains(s.test, "pytest") {
		s.setup = append(s.setup, pip+" pytest")
	}
	return s, err
}

// ownRequirements returns pip's arguments for the project itself. An application has no way to be built, so only its dependencies are installed.
func ownRequirements(p *project, file pyproject) string {
	names := slices.Collect(maps.Keys(file.extras()))
	for _, match := range regexp.MustCompile(`(?m)(?:["'{]|^\s*)(tests?|testing|dev)["']?\s*[:=]`).FindAllStringSubmatch(p.read("setup.py", "setup.cfg"), -1) {
		names = append(names, match[1])
	}
	extras := neededByTests(names)
	hasSourceDir := slices.ContainsFunc(p.tree.files, func(name string) bool { return strings.HasPrefix(name, path.Join(p.path, "src")+"/") })
	hasBuildBackend := file.BuildSystem != nil || p.has("setup.py")
	if hasBuildBackend || file.Project != nil && hasSourceDir {
		return " -e " + quote(strings.TrimSuffix(".["+strings.Join(extras, ",")+"]", "[]"))
	}
	if file.Project == nil {
		return ""
	}
	lists := `p.get("dependencies", [])` + strings.Join(collect.Map(extras, func(extra string) string {
		return `, *p["optional-dependencies"][` + strconv.Quote(extra) + `]`
	}), "")
	program := `import tomllib; p = tomllib.load(open("pyproject.toml", "rb"))["project"]; print("pip", *` + lists + `, sep="\n")`
	return " -r <(python -c " + quote(program) + ")"
}
