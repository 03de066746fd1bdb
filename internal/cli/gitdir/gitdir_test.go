package gitdir

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"millrace/internal/cli/git"
	"millrace/test/util/require"
)

// shell runs a bash script in dir, and returns its output. "c NAME" commits a new version of the file NAME.
func shell(t *testing.T, dir, script string) string {
	t.Helper()
	cmd := exec.Command("bash", "-ec", `c() { mkdir -p "$(dirname "$1")"; echo "line $((++n))" >>"$1"; git add "$1"; git commit -qm "$1"; }; `+script)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

func isolateGit(t *testing.T) {
	t.Helper()
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("XDG_CONFIG_HOME", home)
	require.WriteFile(t, home+"/.gitconfig", "[user]\nname = n\nemail = e@example.com\n[init]\ndefaultBranch = main\n"+
		"[protocol \"file\"]\nallow = always\n[uploadpack]\nallowFilter = true\n[advice]\ndetachedHead = false\n")
}

// upload returns a clone of workTree in which git has checked out every file.
func upload(t *testing.T, workTree, cache string, maxCommits int) (string, *Clone) {
	t.Helper()
	commit, err := CommitChanges(t.Context(), workTree, Options{Cache: cache})
	require.NoError(t, err)
	commit.maxCommits = maxCommits
	clone, err := commit.Clone(t.Context(), nil)
	require.NoError(t, err)
	for name, dir := range clone.GitDirs {
		shell(t, clone.Dir, "cp -r "+dir+"/. "+name)
	}
	return clone.Dir, clone
}

// Guarantees 2 and 3.
func TestGitPrintsWhatItPrintsAfterARealCommit(t *testing.T) {
	isolateGit(t)
	origin := t.TempDir()
	shell(t, origin, "git init -q; c a; c d/b; git tag -am one v1; c a; git tag light; c e/f; c a")
	clone := "git clone -q file://" + origin + " . " // with a path, the parallel cases would share objects and their times through hard links
	const edits = "; echo staged >>a; git add a; echo unstaged >>a; echo new >untracked"
	for name, script := range map[string]string{
		"clean":       clone,
		"edited":      clone + edits + "; git mv d/b d/moved; rm e/f; echo x >later; git add -N later; touch empty; git add empty",
		"diverged":    clone + "; git reset -q --hard HEAD~2; c x; c y; git tag -am nested v2 v1 2>/dev/null" + edits,
		"odd branch":  clone + `; git checkout -qb 'a"b#;' --track main; c x`,
		"detached":    clone + "; git checkout -q HEAD~1; rm -r .git/logs" + edits,
		"unborn":      "git init -q" + edits,
		"empty":       "git init -q",
		"shallow":     clone + "--depth=3" + edits,
		"partial":     clone + "--filter=blob:none --sparse; git remote set-url origin /missing" + edits,
		"split index": clone + "; git update-index --split-index --index-version 4 --assume-unchanged d/b; echo hidden >>d/b" + edits,
		"SHA-256":     "git init -q --object-format=sha256; c a; git tag -am one v1; c a; echo x >later; git add -N later" + edits,
		"linked":      "git clone -q file://" + origin + " ../main:1; git -C ../main:1 worktree add -q $PWD -b linked; c x" + edits,
		"submodule":   clone + "; git submodule -q add file://" + origin + " sub; git commit -qm sub; cd sub; c x",
		"merge":       clone + "; git checkout -qb topic HEAD~2; c x; git merge -q --no-commit origin/main 2>&1",
		"empty merge": clone + "; git checkout -qb topic HEAD~2; c x; git merge -q --no-commit -s ours origin/main 2>&1",
		"moved":       clone + "; mv d moved; mv e/f f; rmdir e; echo file >e; rm a; mkdir a; echo x >a/x; ln -s moved d; w=$'q\"\\n\\\\'; touch \"$w\"",
		"hook":        clone + "; printf '#!/bin/sh\\n[ -z $LOCAL ] && touch .git/ran' >.git/hooks/post-index-change; chmod +x .git/hooks/post-*" + edits,
		"conflict":    clone + "; echo mine >a; git stash -q; c a; git stash pop -q || true",
		"settings":    clone + `; git config core.abbrev 12; git config core.fileMode false; chmod +x a`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			local := filepath.Join(t.TempDir(), "work")
			shell(t, filepath.Dir(local), "mkdir work; cd work; "+script)
			const fingerprint = "find .. -printf '%p %T@ %s\\n' | sort; find .. -type f -exec cksum {} + | sort"
			before := shell(t, local, fingerprint)
			uploaded, _ := upload(t, local, t.TempDir(), MaxCommits)
			require.Equal(t, shell(t, local, fingerprint), before)
			shell(t, local, `export LOCAL=1 GIT_AUTHOR_NAME='millrace run' GIT_AUTHOR_EMAIL=millrace@localhost
				export GIT_AUTHOR_DATE="$(git log -1 --format=%ct 2>/dev/null || echo `+rootTime+`) +0000"
				eval "$(export -p | grep GIT_AUTHOR | sed s/AUTHOR/COMMITTER/)"
				git add -A; git commit -qm '`+message+`' || :; git update-index --no-assume-unchanged d/b 2>&1 && git checkout -q d/b || :`)
			const commands = `for command in 'describe --tags --dirty' describe diff 'diff HEAD' 'diff --cached' 'status --short' 'rev-parse HEAD' 'log -1' \
				'log --oneline' 'show --stat' 'diff origin/main' 'diff origin/HEAD...HEAD' 'log -p origin/main..' 'rev-parse @{upstream}' 'ls-files -sv'
				do echo "# $command"; out=$(git $command 2>&1) && echo "$out"; done; :`
			require.Equal(t, shell(t, uploaded, commands), shell(t, local, commands))
		})
	}
}

func TestNothingPrivateIsIncluded(t *testing.T) {
	isolateGit(t)
	local, cache := t.TempDir(), t.TempDir()
	shell(t, local, `git init -q; c a; c a; git remote add origin https://user:SECRET@git.example.com/a.git; git update-ref refs/remotes/origin/main HEAD
		git branch -qu origin/main; git config http.extraHeader SECRET; git config include.path SECRET
		echo SECRET | tee .git/hooks/pre-push .git/description .git/FETCH_HEAD >a; git stash -q; git notes add -m SECRET
		git checkout -qb SECRET; c SECRET; git tag -am SECRET SECRET-tag; git checkout -q main
		echo SECRET amended >b; git add b; git commit -qm b; echo SECRET staged >c; git add c`)
	upload(t, local, cache, MaxCommits)
	shell(t, local, `git rm -qf b c; git commit -q --amend --allow-empty -m b
		echo .env >.gitignore; echo SECRET >.env; echo SECRET >d; git add d; echo harmless >d`)
	uploaded, _ := upload(t, local, cache, MaxCommits)
	require.Equal(t, shell(t, uploaded, `{ git cat-file --batch-all-objects --batch; find .git -type f -exec cat {} +; } | grep -ac SECRET || true
		find .git -type f -not -path '*/pack/*' | LC_ALL=C sort | xargs`), "0\n.git/HEAD .git/config .git/index .git/packed-refs\n")
}

func TestLargePackSurvivesEverydayWork(t *testing.T) {
	isolateGit(t)
	local, cache := t.TempDir(), t.TempDir()
	shell(t, local, "git init -q; head -c 200000 /dev/urandom >big; git add big; c a; c a")
	large := func() string {
		uploaded, _ := upload(t, local, cache, MaxCommits)
		require.Equal(t, shell(t, uploaded, "git status --short; git show HEAD:a"), shell(t, local, "cat a"))
		return shell(t, uploaded, "find .git -size +100k -exec cksum {} +")
	}
	first := large()
	require.Equal(t, strings.Count(first, "\n"), 1)
	for _, script := range []string{"echo edit >>a", "git commit -qa --amend -m amended", "c b", "git checkout -qb other HEAD~2; c d", "git gc -q; c a"} {
		shell(t, local, script)
		require.Equal(t, large(), first)
	}
	shell(t, cache, "find . -name '*.pack' -delete")
	require.Equal(t, strings.Count(large(), "\n"), 1)
}

func TestLongHistoryIsShortened(t *testing.T) {
	isolateGit(t)
	local := t.TempDir()
	shell(t, local, "git init -q; c a; c a; git tag v1; c a; c a; c a")
	for maxCommits, want := range map[int]string{1: "2 true", 3: "4 false"} { // HEAD's parent has its own limit
		uploaded, clone := upload(t, local, t.TempDir(), maxCommits)
		got := strings.TrimSpace(shell(t, uploaded, "git rev-list --count HEAD"))
		require.Equal(t, got+" "+strconv.FormatBool(len(clone.Warnings) > 0), want)
	}
}

func TestHeadLeavesTheDefaultBranch(t *testing.T) {
	isolateGit(t)
	origin := t.TempDir()
	shell(t, origin, "git init -qb trunk; c a; git branch topic; git branch master")
	for branch, want := range map[string]string{"trunk": "local-", "master": "local-", "topic": "topic\n"} {
		local := t.TempDir()
		shell(t, local, "git clone -qb "+branch+" "+origin+" .; echo edit >a")
		uploaded, _ := upload(t, local, t.TempDir(), MaxCommits)
		guessed := git.In(local).Checkout(t.Context()).LocalBranch()
		got := shell(t, uploaded, "git diff --name-only origin/"+git.LocalBase+"..."+guessed+"; git branch --show-current")
		require.Contains(t, got, "a\n"+want)
	}
}

func TestSubdirectoryIsRejected(t *testing.T) {
	isolateGit(t)
	local := t.TempDir()
	shell(t, local, "git init -q; mkdir -p sub/.git")
	cache := t.TempDir()
	if _, err := CommitChanges(t.Context(), local+"/sub", Options{Cache: cache}); err == nil || !strings.Contains(err.Error(), "is not the top directory") {
		t.Errorf("got %v", err)
	}
	if entries, _ := os.ReadDir(cache); len(entries) > 0 {
		t.Errorf("the cache has %v", entries)
	}
}
