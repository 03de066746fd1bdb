package worktree

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"millrace/internal/cli/git"
	"millrace/internal/files/uploads"
	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

var must, shell = require.NoError, filetest.Shell

// upload returns the names of the files that an upload of dir would contain, and the warnings from scanning dir.
func upload(t *testing.T, dir string) (files, warnings string) {
	t.Helper()
	tree, all, err := Scan(dir, false)
	must(t, err)
	var names []string
	for i, e := range tree.Entries {
		if !e.Mode.IsDir() {
			names = append(names, e.Name)
		} else if i+1 == len(tree.Entries) || !strings.HasPrefix(tree.Entries[i+1].Name, e.Name+"/") {
			names = append(names, e.Name+"/")
		}
	}
	root, err := Resolve(".")
	must(t, err)
	return strings.Join(names, " "), strings.ReplaceAll(strings.Join(all, "\n"), root+"/", "")
}

func TestIgnoredFilesStayLocalOrAreNamed(t *testing.T) {
	const repository = "git init -q; w .gitignore '.env\ndist/'; "
	const onPurpose = "to upload them, use git add, or add the option credentials=true to -w"
	const gitlink = "git update-index --add --cacheinfo 160000,1111111111111111111111111111111111111111,"
	for name, c := range map[string]struct{ setup, dir, files, warning string }{
		"inside untracked directories": {
			setup: repository + "w new/a; w new/.env; w new/deep/dist/x; w new/deep/b; w only/.env; mkdir -p empty/dir dist", dir: ".",
			files: ".gitignore empty/dir/ new/a new/deep/b",
		},
		"a subdirectory": {setup: repository + "w svc/main.c; w svc/.env", dir: "svc", files: "main.c"},
		"an ignored directory": {
			setup: repository + "w a[1]/.gitignore '*.js'; w 'a[1]/dist/x/app.js'; w 'a[1]/dist/x/.env'", dir: "a[1]/dist/x", files: "app.js",
			warning: "these untracked files in a[1]/dist/x look like credentials, and are not uploaded: .env; " + onPurpose +
				"\ngit ignores a[1]/dist/x itself, so no ignore rules from outside it apply, and these ignored files are uploaded: app.js; " +
				"to keep them local, list them in a[1]/dist/x/.gitignore",
		},
		"an ignored directory with its own rules": {
			setup: repository + "w dist/app.js; w dist/.env; w dist/.gitignore .env", dir: "dist", files: ".gitignore app.js",
		},
		"tracked files that rules match": {
			setup: repository + "w dist/kept; w dist/other; w was; git add -f dist/kept was; rm was; w was/.env", dir: ".", files: ".gitignore dist/kept",
		},
		"a repository that ignores everything": {setup: "git init -q; w .gitignore '*'; w a; w .env; git add -f a", dir: ".", files: "a"},
		"submodules and nested repositories": {
			setup: repository + "for d in module nested dist/ignored; do git init -q $d; w $d/.gitignore key; w $d/new/key; w $d/new/a; done; w plain/key; " +
				gitlink + "module; w copied/.gitignore key; w copied/key; w copied/a; mkdir absent; " + gitlink + "copied; " + gitlink + "absent",
			dir: ".", files: ".gitignore absent/ copied/.gitignore copied/a module/.gitignore module/new/a nested/.gitignore nested/new/a plain/key",
		},
		"a .git that is no repository": {setup: repository + "w a/.git/x; w a/.env; w a/b", dir: ".", files: ".gitignore a/b"},
		"a linked work tree whose repository is missing": {
			setup: "w .git 'gitdir: /missing'; w .gitignore .env; w svc/.env", dir: "svc",
			warning: "these untracked files in svc look like credentials, and are not uploaded: .env; " + onPurpose +
				"\nthe ignore rules in .gitignore do not apply, because git finds no repository that contains svc; " +
				"to keep files local, list them in svc/.gitignore",
		},
		"names that differ only in case or normalization": {
			setup: "git init -q; w .gitignore 'key\ne\u0301'; w KEY; w \u00e9; if [ ! -e key ]; then w key; w e\u0301; else exit 9; fi", dir: ".",
			files: ".gitignore KEY \u00e9",
		},
	} {
		t.Run(name, func(t *testing.T) {
			filetest.InNewDir(t, "probe")
			if strings.Contains(c.setup, "exit 9") && Exists("PROBE") {
				t.Skip("the file system ignores case")
			}
			shell(t, ".", "rm probe; "+c.setup)
			if files, warning := upload(t, c.dir); files != c.files || warning != c.warning {
				t.Errorf("got  %s (%s)\nwant %s (%s)", files, warning, c.files, c.warning)
			}
		})
	}
}

func TestGitThatPrintsComposedNamesHidesAndLosesNothing(t *testing.T) {
	filetest.InNewDir(t, ".gitignore=*.key", "cafe\u0301/a", "cafe\u0301/e\u0301.key", "e\u0301.txt")
	shell(t, ".", "git init -q")
	filetest.WrapGit(t, `"$git" "$@" | perl -pe 's/e\xcc\x81/\xc3\xa9/g'`)
	if files, _ := upload(t, "."); files != ".gitignore cafe\u0301/a e\u0301.txt" {
		t.Errorf("uploaded %s", files)
	}
}

func TestUploadFailsIfGitCannotNameTheIgnoredFiles(t *testing.T) {
	filetest.InNewDir(t, ".gitignore=.env", "svc/.env")
	shell(t, ".", "git init -q")
	filetest.WrapGit(t, "echo 'fatal: detected dubious ownership in repository' >&2; exit 128")
	for _, want := range []string{"cannot find the ignored files: git rev-parse in", "/.git needs git to find the ignored files; install git"} {
		for _, dir := range []string{".", "./svc"} {
			if _, err := ParseSource("source", dir); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: got %v, want %s", dir, err, want)
			}
		}
		t.Setenv("PATH", "")
	}
}

func uploadedFiles(t *testing.T, dir string) string {
	t.Helper()
	tree, _, err := Scan(dir, false)
	must(t, err)
	var stream bytes.Buffer
	must(t, tree.Write(&stream, nil))
	to := t.TempDir()
	_, err = uploads.Extract(&stream, to, uploads.Trusted)
	must(t, err)
	return strings.Join(filetest.FilesIn(t, to), " ")
}

func TestUploadHonoursGitignore(t *testing.T) {
	filetest.InNewDir(t, ".gitignore=*.log\r\n!keep.log\r\n/dist/\r\n", "a.log", "keep.log", "tracked.log", "new.go", "dist/app", "dist/app.log",
		"src/.gitignore=/gen", "src/gen/x", "src/deep/gen", "src/b.log", "module/.gitignore=*.tmp", "module/c.log", "module/c.tmp")
	expect := func(dir, want string) {
		t.Helper()
		if got := uploadedFiles(t, dir); got != want {
			t.Errorf("%s: got %s, want %s", dir, got, want)
		}
	}
	expect(".", ".gitignore keep.log module/.gitignore new.go src/.gitignore src/deep/gen")

	for _, command := range []string{"init", "add -f tracked.log", "init module"} {
		_, err := git.In(".").Run(t.Context(), strings.Fields(command)...)
		must(t, err)
	}
	must(t, os.MkdirAll(".git/info", 0o755))
	must(t, os.WriteFile(".git/info/exclude", []byte("new.go"), 0o644))
	expect(".", ".gitignore keep.log module/.gitignore module/c.log src/.gitignore src/deep/gen tracked.log")
	expect("src", ".gitignore deep/gen") // the parent directory's .gitignore applies too
	expect("dist", "app app.log")        // an ignored directory is uploaded if the user names it
	must(t, os.Symlink("src", "link"))
	expect("link", ".gitignore deep/gen")
}

func TestDirectoryWithOnlyIgnoredFilesUploadsNone(t *testing.T) {
	filetest.InNewDir(t, ".gitignore=.env", "config/.env")
	_, err := git.In(".").Run(t.Context(), "init")
	must(t, err)
	if got := uploadedFiles(t, "config"); got != "" {
		t.Errorf("uploaded %s", got)
	}
}

func TestWithoutGitAGitignoreIsAnError(t *testing.T) {
	filetest.InNewDir(t, "plain/a", "ignoring/.gitignore")
	t.Setenv("PATH", "")
	if got := uploadedFiles(t, "plain"); got != "a" {
		t.Errorf("uploaded %s", got)
	}
	if _, _, err := Scan("ignoring", false); err == nil || !strings.Contains(err.Error(), ".gitignore needs git") {
		t.Errorf("got %v", err)
	}
}

func TestGitOptionNeedsTheTopOfARepository(t *testing.T) {
	filetest.InNewDir(t, "repo/sub/a")
	shell(t, "repo", "git init -q")
	for value, want := range map[string]string{
		"./repo/sub,git=true": "git=true needs the whole repository; upload /", "./repo,git=yes": "specify git=true or git=false",
	} {
		if _, err := ParseSource("source", value); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", value, err, want)
		}
	}
}
