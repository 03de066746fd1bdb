package initrepo

import (
	"regexp"
	"slices"
)

// A tool builds and tests one kind of project.
type tool struct {
	name     string
	language string   // a directory holds at most one project of each language; millrace init LANGUAGE names it
	markers  []string // the patterns for the files that mark a project's directory
	// selects reports whether a directory with a marker is this tool's project. If it is nil, every such directory is.
	selects func(directory) bool
	// covers reports whether the commands in a workspace also test a directory below it. It is nil if the tool has no workspaces.
	covers  func(workspace, member directory) bool
	sources string // the extensions of its files, separated by spaces
	// mayBeTest reports whether a source file of the project in d may hold tests. It errs towards yes, because a project without one gets no task.
	mayBeTest func(d directory, file string) bool

	image string                // an official image, without its tag
	tag   func(*project) string // chooses the toolchain's version
	cache string                // the value of millrace.dev/cache
	// commands installs the dependencies and runs the tests. It is nil for a tool that millrace init can only recognize.
	commands func(*project) (script, error)
}

// A script holds shell commands for a project's directory.
type script struct {
	setup []string
	test  string
	// ran is an extended regular expression, which a line of the output of test matches if a test has run.
	// It is empty if test itself fails without tests.
	ran string
	// withoutSkipped is a command that prints its file without the lines that match ran although no test ran. It may be empty.
	withoutSkipped string
	// noise matches the lines of output that only ran needs, and that the step's log leaves out. It may be empty.
	noise string
	// packages is a command that prints the directories of a workspace. If it is set, test runs in each that has the script "test".
	packages string
	// unscripted lists the directories of a workspace that have tests but no script "test". The output of another script must name each.
	unscripted []string
	note       string // what the user should check
}

// tools returns the table of tools. Within a language, the first row that fits a directory wins.
func tools() []tool {
	node := func(name string, selects func(directory) bool, commands func(*project) (script, error)) tool {
		return tool{
			name: name, language: "npm", markers: []string{"package.json", "pnpm-workspace.yaml"}, selects: selects, covers: nodeCovers,
			sources: ".json .js .mjs .cjs .jsx .ts .mts .cts .tsx", mayBeTest: isNodeTest, image: "node", tag: nodeTag, cache: name, commands: commands,
		}
	}
	python := func(name, cache string, selects func(directory) bool, commands func(*project) (script, error)) tool {
		return tool{
			name: name, language: "python", selects: selects, sources: ".py", mayBeTest: isPythonTest, image: "python", tag: pythonTag, cache: cache,
			markers:  []string{"pyproject.toml", "setup.py", "setup.cfg", "*requirements*.txt", "requirements/*.txt", "manage.py", "Pipfile"},
			commands: commands,
		}
	}
	other := func(language, image, sources string, markers ...string) tool {
		return tool{
			name: language, language: language, markers: markers, sources: sources, mayBeTest: isNamedLikeTest, image: image,
			covers: func(_, _ directory) bool { return true }, // the user's commands are for everything below the directory
		}
	}
	return []tool{
		{
			name: "go", language: "go", markers: []string{"go.work", "go.mod"}, covers: goCovers, sources: ".go", mayBeTest: isGoTest,
			image: "golang", tag: goTag, cache: "go", commands: goCommands,
		},
		node("pnpm", usesPackageManager("pnpm", "pnpm-lock.yaml", "pnpm-workspace.yaml"), pnpmCommands),
		node("yarn", usesPackageManager("yarn", "yarn.lock"), yarnCommands),
		node("bun", usesPackageManager("bun", "bun.lock", "bun.lockb"), nil),
		node("npm", nil, npmCommands),
		python("uv", "pip, uv", usesUV, uvCommands),
		python("poetry", "pip, poetry", usesPoetry, poetryCommands),
		python("pdm", "", func(d directory) bool { return d.has("pdm.lock") }, nil),
		python("pipenv", "", func(d directory) bool { return d.has("Pipfile") && !d.has("requirements.txt") }, nil),
		python("pip", "pip", isPythonProject, pipCommands),
		{
			name: "cargo", language: "cargo", markers: []string{"Cargo.toml"}, covers: cargoCovers, sources: ".rs", mayBeTest: isRustTest,
			image: "rust", tag: rustTag, cache: "cargo", commands: cargoCommands,
		},
		{
			name: "maven", language: "maven", markers: []string{"pom.xml"}, covers: mavenCovers, sources: jvmSources, mayBeTest: isJVMTest,
			image: "maven", tag: mavenTag, cache: "maven", commands: mavenCommands,
		},
		{
			name: "gradle", language: "gradle", markers: []string{gradleSettings, "build.gradle", "build.gradle.kts"}, covers: gradleCovers,
			sources: jvmSources, mayBeTest: isJVMTest, image: "gradle", tag: gradleTag, cache: "gradle", commands: gradleCommands,
		},
		other("ruby", "ruby", ".rb", "Gemfile", "*.gemspec"),
		other("php", "composer", ".php", "composer.json"),
		other("elixir", "elixir", ".exs", "mix.exs"),
		other("erlang", "erlang", ".erl", "rebar.config"),
		other("dart", "dart", ".dart", "pubspec.yaml"),
		other("swift", "swift", ".swift", "Package.swift"),
		other("haskell", "haskell", ".hs", "*.cabal", "stack.yaml"),
		other("clojure", "clojure", ".clj .cljc .cljs", "project.clj", "deps.edn"),
		other("perl", "perl", ".t", "Makefile.PL", "Build.PL", "cpanfile"),
		other("julia", "julia", ".jl", "Project.toml"),
		other("r", "r-base", ".R", "DESCRIPTION"),
		other("c", "gcc", ".c .cc .cpp .cxx", "CMakeLists.txt", "meson.build", "configure.ac"),
		other("dotnet", "", ".cs .fs", "*.sln", "*.slnx", "*.csproj", "*.fsproj"),
		other("sbt", "", ".scala", "build.sbt"),
		other("deno", "", ".ts .js", "deno.json", "deno.jsonc"),
		other("zig", "", ".zig", "build.zig"),
		other("ocaml", "", ".ml", "dune-project"),
	}
}

// languageNames returns the values of the argument LANGUAGE.
func languageNames() (names []string) {
	for _, t := range tools() {
		if t.commands != nil && !slices.Contains(names, t.language) {
			names = append(names, t.language)
		}
	}
	return append(names, scriptLanguage)
}

// testWord matches "test" except in "latest", the word "spec", and Perl's extension for tests.
var testWord = regexp.MustCompile(`(?i:(^|[^a]|[^l]a)test|(^|[^a-z])specs?([^a-z]|$))|Specs?\b|\.t$`)

func isNamedLikeTest(_ directory, file string) bool { return testWord.MatchString(file) }
