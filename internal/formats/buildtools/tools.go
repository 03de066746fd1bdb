// Package buildtools knows the build tools whose name is an entry of the annotation millrace.dev/cache. This file has their table.
//
//	the controller: a volume for each Cache ─▶ restore, Sweep ─▶ each step: Step.Use, the command, Share ─▶ Sweep, save
//
// A tool's cache holds files that the tool checks by content or version, and files that could hide a change, such as a test's result or
// a list of versions. Sweep removes the second kind. A variable such as GOFLAGS would do less, because a script or a Makefile can replace
// it. So a tool gets a setting only where no file can be removed, and a script that replaces any other variable loses only speed.
//
// The package is part of the entrypoint, so it imports only the standard library.
package buildtools

import (
	"os"
	"path"
	"slices"
	"strings"
	"unicode"
)

// Root holds a volume for each cache of a named tool, and the volume HomesDir.
const Root = "/tekton/caches"

// HomesDir is below Root, and holds the files that tools write beside their caches, for each user. It is not saved.
const HomesDir = "homes"

// A Tool is a program that keeps downloads or compiled files.
type Tool struct {
	Name   string
	Caches []Cache

	// configure sets the variables that keep the tool from trusting the cache in dir too much. It may be nil.
	configure func(dir string) error
}

// A Cache is one directory of a tool.
type Cache struct {
	Name string
	// checked says that the tool verifies each entry before it stores or uses it. A failed build then cannot leave one that fails the next build.
	checked bool

	usual string // where the tool keeps it by default, relative to the home directory
	// With one of the variables, a step chooses a directory of its own. The tool keeps the cache at the path below in it.
	variables []string
	below     string
	// Without one of the variables, the tool keeps the cache below the first directory in the variable parent, if that is set.
	parent string

	point func(s Step, dir string) error // makes the tool use dir
	sweep func(dir string) error         // removes what could hide a change
	// recognize reports whether a directory that the user chose holds this cache. If it is nil, such a directory is not swept.
	recognize func(dir string) bool
}

// Tools returns the table of tools, sorted by name. The tests in test/cachetools run each of them.
func Tools() []Tool {
	return []Tool{
		{Name: "cargo", Caches: []Cache{{
			Name: "cargo", usual: ".cargo/registry", point: pointCargo, variables: []string{"CARGO_HOME"}, below: "registry",
			sweep: remove("src"), // Cargo does not check the sources that it has unpacked, and a build can edit them
		}}},
		{Name: "ccache", configure: configureCcache, Caches: []Cache{{
			Name: "ccache", checked: true, usual: ".cache/ccache", point: variable("CCACHE_DIR"), variables: []string{"CCACHE_DIR"},
			sweep: remove("ccache.conf"), // "ccache --set-config" would outlive its commit
		}}},
		{Name: "go", Caches: []Cache{{
			Name: "go-build", checked: true, usual: ".cache/go-build", point: variable("GOCACHE"), variables: []string{"GOCACHE"},
			sweep: sweepGoBuild, recognize: has("README", "00", "ff"),
		}, {
			Name: "go-mod", checked: true, usual: "go/pkg/mod", point: pointGoModules, variables: []string{"GOMODCACHE"}, parent: "GOPATH",
			sweep: remove("cache/vcs"), // these clones keep a tag that has moved
		}}},
		{Name: "gradle", Caches: []Cache{{
			Name: "gradle", checked: true, usual: ".gradle/caches/modules-2", point: pointGradle,
			variables: []string{"GRADLE_USER_HOME"}, below: "caches/modules-2",
			sweep: sweepGradle, recognize: has("files-2.1"),
		}}},
		{Name: "maven", configure: configureMaven, Caches: []Cache{{
			Name: "maven", usual: ".m2/repository", point: pointMaven, sweep: sweepMaven, recognize: isMavenRepository,
		}}},
		{Name: "npm", configure: configureNpm, Caches: []Cache{{
			Name: "npm", checked: true, usual: ".npm/_cacache", point: pointNpm, variables: []string{"npm_config_cache", "NPM_CONFIG_CACHE"}, below: "_cacache",
			sweep: sweepNpm, recognize: has("index-v5"),
		}}},
		{Name: "pip", configure: configurePip, Caches: []Cache{{
			Name: "pip", checked: true, usual: ".cache/pip", point: variable("PIP_CACHE_DIR"), variables: []string{"PIP_CACHE_DIR"},
			sweep: remove("wheels", "selfcheck"), // pip keeps the wheel of a source archive whose content has changed
		}}},
		{Name: "pnpm", Caches: []Cache{{
			Name: "pnpm", checked: true, usual: ".local/share/pnpm/store", point: pointPnpm,
			variables: []string{"pnpm_config_store_dir", "npm_config_store_dir"},
			sweep:     keepOnly("v*/files", "v*/index*"),
		}}},
		{Name: "poetry", Caches: []Cache{{
			Name: "poetry", checked: true, usual: ".cache/pypoetry", point: variable("POETRY_CACHE_DIR"), variables: []string{"POETRY_CACHE_DIR"},
			sweep: sweepPoetry,
		}}},
		{Name: "uv", Caches: []Cache{{
			Name: "uv", checked: true, usual: ".cache/uv", point: pointUV, variables: []string{"UV_CACHE_DIR"},
			sweep: keepOnly("archive-v*", "wheels-v*"), // the rest holds lists of versions, built wheels and environments
		}}},
		{Name: "yarn", Caches: []Cache{{
			Name: "yarn", checked: true, usual: ".cache/yarn", point: pointYarn, variables: []string{"YARN_CACHE_FOLDER"},
			sweep: keepOnly("v[0-9]*", "*.zip"), // the packages of Yarn 1, and those of later versions
		}}},
	}
}

// Find looks up a name from the cache annotation, such as "npm". It returns false if Millrace does not know the tool.
func Find(name string) (Tool, bool) {
	tools := Tools()
	if i := slices.IndexFunc(tools, func(t Tool) bool { return t.Name == name }); i >= 0 {
		return tools[i], true
	}
	return Tool{}, false
}

// SurvivesFailure reports whether a task may save a cache after one of its steps has failed. chosen says that the entry was a tool's name.
func SurvivesFailure(name string, chosen bool) bool {
	return chosen && slices.ContainsFunc(Tools(), func(t Tool) bool {
		return slices.ContainsFunc(t.Caches, func(c Cache) bool { return c.Name == name && c.checked })
	})
}

// Names lists the tools for a message.
func Names() string {
	tools := Tools()
	names := make([]string, len(tools))
	for i, t := range tools {
		names[i] = t.Name
	}
	return strings.Join(names, ", ")
}

// NeedsSettings reports whether a step must pass the user's entry NAME=DIRECTORY to Step.Use.
func NeedsSettings(name, dir string) bool {
	return slices.ContainsFunc(Tools(), func(t Tool) bool { return t.configure != nil && t.mayUse(name, dir) })
}

// mayUse reports whether the entry NAME=DIRECTORY mentions the tool, or overlaps one of its usual directories in any home directory.
// A wrong guess costs little, because the settings change only how the tool uses its cache.
func (t Tool) mayUse(name, dir string) bool {
	words := strings.FieldsFunc(name+"/"+dir, func(r rune) bool { return !unicode.IsLetter(r) })
	return slices.Contains(words, t.Name) || slices.ContainsFunc(t.Caches, func(c Cache) bool {
		return strings.Contains(dir+"/", "/"+c.usual+"/") || strings.HasPrefix(c.usual, path.Base(dir)+"/")
	})
}

// configureCcache turns off two shortcuts. In direct mode, ccache misses a new header that hides another one. And by default it
// identifies the compiler by its size and time.
func configureCcache(string) error {
	if slices.Contains([]string{"", "mtime", "none"}, os.Getenv("CCACHE_COMPILERCHECK")) {
		if err := os.Setenv("CCACHE_COMPILERCHECK", "content"); err != nil {
			return err
		}
	}
	if err := os.Unsetenv("CCACHE_DIRECT"); err != nil {
		return err
	}
	return os.Setenv("CCACHE_NODIRECT", "1")
}

// configureMaven makes Maven 3.9 use a directory that holds only the downloaded half of a split repository.
func configureMaven(dir string) error {
	if path.Base(dir) != "cached" {
		return nil
	}
	return prependWords("MAVEN_ARGS", "-U", "-Daether.enhancedLocalRepository.split=true")
}

// configureNpm makes npm ask whether a package's URL still serves the cached file.
func configureNpm(string) error { return setNpmConfig("prefer_online", "true") }

// configurePip makes pip ask for each package's versions.
func configurePip(string) error { return os.Setenv("PIP_REFRESH_PACKAGE", ":all:") }
