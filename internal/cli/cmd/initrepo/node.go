package initrepo

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"millrace/internal/base/collect"
	"millrace/internal/base/yamlread"
)

// nodeTestRan matches the summaries of Jest, Vitest, Mocha, Node.js, AVA, Jasmine, Karma, Playwright, uvu and TAP.
const nodeTestRan = `[1-9][0-9]* (tests? )?(pass|spec)|[Pp]ass(ed:)? +[1-9]|Executed [1-9]|\bok [1-9]`

// A packageFile is a package.json.
type packageFile struct {
	Scripts        map[string]any  `json:"scripts"`
	PackageManager string          `json:"packageManager"`
	Workspaces     json.RawMessage `json:"workspaces"` // a list, or an object with the list "packages"
}

func readPackage(d directory) (file packageFile, err error) {
	err = d.decode("package.json", &file)
	return file, err
}

// hasScript ignores the script "test" that npm init writes, which only fails.
func (f packageFile) hasScript(name string) bool {
	command, _ := f.Scripts[name].(string)
	return command != "" && !strings.Contains(command, "no test specified")
}

// isNodeTest also accepts a package.json that has tests or cannot be read.
func isNodeTest(d directory, file string) bool {
	if path.Base(file) != "package.json" {
		return path.Ext(file) != ".json" && isNamedLikeTest(d, file)
	}
	manifest, err := readPackage(directory{d.tree, path.Join(d.path, path.Dir(file))})
	return err != nil || manifest.hasScript("test")
}

// usesPackageManager follows the field packageManager, or else the lock files. If npm's is among them, npm wins.
func usesPackageManager(name string, files ...string) func(directory) bool {
	return func(d directory) bool {
		if manifest, _ := readPackage(d); manifest.PackageManager != "" {
			return strings.HasPrefix(manifest.PackageManager, name+"@")
		}
		return d.has(files...) && !d.has("package-lock.json")
	}
}

func workspacePatterns(d directory) []string {
	var list struct {
		Packages []string `json:"packages"`
	}
	manifest, _ := readPackage(d) // the commands report an error
	if d.has("pnpm-workspace.yaml") {
		_, _ = yamlread.DecodeLenient([]byte(d.read("pnpm-workspace.yaml")), &list) // pnpm reports an error
	} else if json.Unmarshal(manifest.Workspaces, &list.Packages) != nil {
		_ = json.Unmarshal(manifest.Workspaces, &list) // most packages have neither form
	}
	return list.Packages
}

func nodeCovers(workspace, member directory) bool {
	return matchesGlobs(workspacePatterns(workspace), workspace.relative(member.path))
}

// nodeTag returns a pinned version, or else the newest line with long-term support that the field "engines" allows.
func nodeTag(p *project) string {
	const release = `v?(\d+(?:\.\d+){0,2})`
	pinned := cmp.Or(p.pinnedVersion("node|nodejs", release, ".nvmrc", ".node-version"), p.inherit(`(?m)^lts/([a-z]+)`, ".nvmrc"),
		p.find(`"volta"\s*:\s*{[^}]*"node"\s*:\s*"`+release, "package.json"))
	if pinned != "" {
		return pinned
	}
	newest := 0
	for alternative := range strings.SplitSeq(p.find(`"engines"\s*:\s*{[^}]*"node"\s*:\s*"([^"]*)`, "package.json"), "||") {
		match := regexp.MustCompile(`([<>]?=?)\s*v?(\d+)(\.[1-9])?[\w.*]*\s*$`).FindStringSubmatch(alternative)
		if match == nil || strings.HasPrefix(match[1], ">") {
			return "lts"
		}
		major, _ := strconv.Atoi(match[2])
		if match[1] == "<" && match[3] == "" {
			major = (major - 1) &^ 1 // the even lines have long-term support
		}
		newest = max(newest, major)
	}
	return strconv.Itoa(newest)
}

// workspaceCommands are a package manager's commands for a workspace.
type workspaceCommands struct {
	list  string // prints the directory of each package, including the root
	build string // runs the script "build" of each member that has one
}

// nodeScript runs the script "test" of the project, and that of each member. Each script must run a test.
func nodeScript(p *project, workspace workspaceCommands, install ...string) (script, error) {
	manifest, err := readPackage(p.directory)
	if err != nil {
		return script{}, err
	}
	s := script{test: p.tool.name + " test", ran: nodeTestRan, withoutSkipped: withoutLines(`\bok [0-9].* # SKIP`)}
	if len(workspacePatterns(p.directory)) > 0 {
		s.packages = workspace.list
	}
	unscripted := p.packagesWithoutScript()
	if !manifest.hasScript("test") && len(unscripted) > 0 {
		return script{}, fmt.Errorf(`there are tests, but no script "test", for %s`, collect.List(unscripted))
	} else if !manifest.hasScript("test") && s.packages == "" {
		return script{}, errors.New(`package.json has no script "test"`)
	}
	if manifest.hasScript("build") {
		install = append(install, p.tool.name+" run build")
	}
	s.setup = slices.Concat(install, p.prepareMembers(workspace.build, manifest, unscripted))
	if len(unscripted) > 0 {
		s.note = fmt.Sprintf(`There are tests, but no script "test", for %s. The task fails unless the script in %s prints their paths.`,
			collect.List(unscripted), p)
		s.unscripted = collect.Map(unscripted, func(file string) string { return p.relative(path.Dir(file)) })
	}
	return s, nil
}

// prepareMembers builds the members unless the project has its own script for that. It also keeps the script that npm init writes from
// failing in a package without tests.
func (p *project) prepareMembers(build string, manifest packageFile, unscripted []string) (commands []string) {
	isBuilt := manifest.hasScript("build")
	for _, member := range append([]directory{p.directory}, p.members...) {
		own, _ := readPackage(member) // the package manager reports an error
		file := path.Join(member.path, "package.json")
		if own.Scripts["test"] != nil && !own.hasScript("test") && !slices.Contains(unscripted, file) {
			commands = append(commands, "sed -i '/no test specified/s/exit 1/exit 0/' "+quote("./"+p.relative(file)))
		}
		if !isBuilt && own.hasScript("build") {
			commands, isBuilt = append(commands, build), true
		}
	}
	return commands
}

var nodeTestDirectory = regexp.MustCompile(`(^|/)(tests?|__tests__|spec)(/|\.\w+$)`)

// packagesWithoutScript returns each package.json in the project that has test files, but no script "test".
func (p *project) packagesWithoutScript() (files []string) {
	for _, file := range p.tests {
		parents := directory{p.tree, path.Dir(path.Join(p.path, file))}.andParents()
		i := slices.IndexFunc(parents, func(d directory) bool { return d == p.directory || slices.Contains(p.members, d) })
		name := path.Join(parents[i].path, "package.json")
		isTest := len(p.members) == 0 || testFile.MatchString(file) || nodeTestDirectory.MatchString(file)
		if !slices.Contains(files, name) && !slices.Contains(p.tests, p.relative(name)) && isTest {
			files = append(files, name)
		}
	}
	return files
}

func npmWorkspace() workspaceCommands {
	return workspaceCommands{list: "npm exec --workspaces --include-workspace-root -c pwd", build: "npm run build --workspaces --if-present"}
}

func npmCommands(p *project) (script, error) {
	install := "npm install"
	if p.has("package-lock.json", "npm-shrinkwrap.json") {
		install = "npm ci"
	}
	return nodeScript(p, npmWorkspace(), install)
}

// managerVersion returns the version in the field packageManager, or "".
func managerVersion(p *project) string {
	return p.find(`"packageManager"\s*:\s*"\w+@(\d+(?:\.\d+)*(?:-[\w.]+)?)`, "package.json")
}

// installManager installs a package manager from npm. The image has neither pnpm nor Corepack, and has Yarn only before Node.js 26.
func installManager(name string) string {
	return "npm install --global --prefix ~/.local --loglevel error " + name + "; PATH=~/.local/bin:$PATH"
}

func pnpmCommands(p *project) (script, error) {
	writerOfLock := map[string]string{"5": "7", "6": "8", "9": "10"}[p.find(`lockfileVersion: '?(\d+)`, "pnpm-lock.yaml")]
	install := "pnpm install"
	if p.has("pnpm-lock.yaml") {
		install += " --frozen-lockfile"
	}
	workspace := workspaceCommands{list: "pnpm --recursive list --depth=-1 --parseable | grep ^/", build: "pnpm --recursive --if-present run build"}
	return nodeScript(p, workspace, installManager("pnpm@"+cmp.Or(managerVersion(p), writerOfLock, "latest")), install)
}

func yarnCommands(p *project) (script, error) {
	writerOfLock := "1"
	if format, err := strconv.Atoi(p.find(`__metadata:\s+version: (\d+)`, "yarn.lock")); err == nil {
		writerOfLock = "4"
		if format < 8 {
			writerOfLock = "3"
		}
	}
	version := cmp.Or(managerVersion(p), writerOfLock)
	if p.has(".yarn/cache/*.zip") { // the repository holds the packages
		p.tool.cache = ""
	}
	workspace := workspaceCommands{
		list:  `yarn workspaces list --json | cut -d'"' -f4`,
		build: "yarn workspaces foreach --all --topological-dev --exclude . run build",
	}
	switch major, _, _ := strings.Cut(version, "."); major {
	case "1": // its own command "workspaces run" fails if a member lacks the script
		return nodeScript(p, npmWorkspace(), installManager("yarn@"+version), "yarn install --frozen-lockfile")
	case "2", "3": // their command "workspaces foreach" is a plugin
		workspace.build = workspace.list + ` | grep -vxF . | while read -r dir; do ` +
			`if grep -q '"build" *:' "$dir/package.json"; then (cd "$dir" && yarn run build </dev/null) || exit; fi; done`
	}
	return nodeScript(p, workspace, installManager("@yarnpkg/cli-dist@"+version), "yarn install --immutable")
}
