package local

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// upload returns the names of the files that an upload of dir would contain, and the warnings from scanning dir.
func upload(t *testing.T, dir string) (files, warnings string) {
	t.Helper()
	tree, all, err := scan(dir)
	must(t, err)
	var names []string
	for i, e := range tree.Entries {
		if !e.Mode.IsDir() {
			names = append(names, e.Name)
		} else if i+1 == len(tree.Entries) || !strings.HasPrefix(tree.Entries[i+1].Name, e.Name+"/") {
			names = append(names, e.Name+"/")
		}
	}
	root, err := resolve(".")
	must(t, err)
	return strings.Join(names, " "), strings.ReplaceAll(strings.Join(all, "\n"), root+"/", "")
}

func TestIgnoredFilesStayLocalOrAreNamed(t *testing.T) {
	const repository = "git init -q; w .gitignore '.env\ndist/'; "
	const gitlink = "git update-index --add --cacheinfo 160000,1111111111111111111111111111111111111111,"
	for name, c := range map[string]struct{ setup, dir, files, warning string }{
		"inside untracked directories": {
			setup: repository + "w new/a; w new/.env; w new/deep/dist/x; w new/deep/b; w only/.env; mkdir -p empty/dir dist", dir: ".",
			files: ".gitignore empty/dir/ new/a new/deep/b",
		},
		"a subdirectory": {setup: repository + "w svc/main.c; w svc/.env", dir: "svc", files: "main.c"},
		"an ignored directory": {
			setup: repository + "w 'a[1]/dist/x/app.js'; w 'a[1]/dist/x/.env'", dir: "a[1]/dist/x", files: ".env app.js",
			warning: "git ignores a[1]/dist/x itself, so no ignore rules from outside it apply, and these ignored files are uploaded: .env; " +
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
			setup: "w .git 'gitdir: /missing'; w .gitignore .env; w svc/.env", dir: "svc", files: ".env",
			warning: "the ignore rules in .gitignore do not apply, because git finds no repository that contains svc; " +
				"to keep files local, list them in svc/.gitignore",
		},
		"names that differ only in case or normalization": {
			setup: "git init -q; w .gitignore 'key\ne\u0301'; w KEY; w \u00e9; if [ ! -e key ]; then w key; w e\u0301; else exit 9; fi", dir: ".",
			files: ".gitignore KEY \u00e9",
		},
	} {
		t.Run(name, func(t *testing.T) {
			inNewDir(t, "probe")
			if strings.Contains(c.setup, "exit 9") && exists("PROBE") {
				t.Skip("the file system ignores case")
			}
			shell(t, ".", "rm probe; "+c.setup)
			if files, warning := upload(t, c.dir); files != c.files || warning != c.warning {
				t.Errorf("got  %s (%s)\nwant %s (%s)", files, warning, c.files, c.warning)
			}
		})
	}
}

// wrapGit puts a bash script named git first in PATH. The script can call the real program as $git.
func wrapGit(t *testing.T, script string) {
	t.Helper()
	program, err := exec.LookPath("git")
	must(t, err)
	bin := t.TempDir()
	must(t, os.WriteFile(bin+"/git", []byte("#!/usr/bin/env bash\nset -o pipefail; git='"+program+"'\n"+script), 0o755))
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
}

func TestGitThatPrintsComposedNamesHidesAndLosesNothing(t *testing.T) {
	inNewDir(t, ".gitignore=*.key", "cafe\u0301/a", "cafe\u0301/e\u0301.key", "e\u0301.txt")
	shell(t, ".", "git init -q")
	wrapGit(t, `"$git" "$@" | perl -pe 's/e\xcc\x81/\xc3\xa9/g'`)
	if files, _ := upload(t, "."); files != ".gitignore cafe\u0301/a e\u0301.txt" {
		t.Errorf("uploaded %s", files)
	}
}

func TestUploadFailsIfGitCannotNameTheIgnoredFiles(t *testing.T) {
	inNewDir(t, ".gitignore=.env", "svc/.env")
	shell(t, ".", "git init -q")
	wrapGit(t, "echo 'fatal: detected dubious ownership in repository' >&2; exit 128")
	for _, want := range []string{"cannot find the ignored files: git rev-parse in", "/.git needs git to find the ignored files; install git"} {
		for _, dir := range []string{".", "./svc"} {
			if _, _, err := NewPlan([]string{"source=" + dir}, nil, false); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: got %v, want %s", dir, err, want)
			}
		}
		t.Setenv("PATH", "")
	}
}
