package execute

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"k8s.io/client-go/tools/remotecommand"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/upload"
	"millrace/internal/formats/redirect"
	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

var firstCloneSeed = flag.Uint64("clone-seed", 0, "the first seed of TestStepsSeeWhatARealCommitAndCloneWouldGiveThem")

// readWithGit prints what steps can learn from git and from the files. It leaves out commit IDs, which depend on the author and the time.
const readWithGit = `git diff-index --name-only HEAD -- . ':!link*' ':!*/link*'; git status --porcelain; git diff --exit-code
	git ls-files --stage | grep -v ^160000; git diff --summary --patch --ignore-submodules origin/main...HEAD
	git diff --name-only origin/main...HEAD; git log --format=%P | awk '{print NF}' | sort; git archive HEAD | tar -t
	git -C sub status --porcelain; git -C sub diff --patch origin/main...HEAD
	find . -name .git -prune -o -mindepth 1 -printf '%p %y %m %l\n' | sort; find . -name .git -prune -o -type f -exec cksum {} + | sort`

// randomChange returns a command that changes a repository. $V is a new value.
func randomChange(random *rand.Rand) string {
	names := []string{"a.sh", "b.txt", "d/c.txt", "d/e/f.bat", "new", "d/new file", "d/e", "é.txt", "x.log", "sub/s", "sub/new"}
	name, other := names[random.IntN(len(names))], names[random.IntN(len(names))]
	changes := []string{
		`w "$N" "$V"$'\n'`, `w "$N" "$V"$'\r\nline\r\n'`, `echo $V >>"$N"`, `rm -rf "$N"`, `mv "$N" "$O"`, `git mv "$N" "$O"`,
		`chmod +x "$N"`, `chmod 600 "$N"`,
		`ln -s "$N" link$V`, `mkdir -p empty/$V`, `git add "$N"`, `git add -N "$N"`, `git add -f x.log`, `git rm -q --cached "$N"`, `echo "$N" >>.gitignore`,
		`git commit -qam $V`, `git -C sub commit -qam $V`, `git merge --no-commit --no-ff origin/main`, `git merge -m $V origin/main`,
		`git config core.autocrlf true; rm a.sh; git checkout a.sh`, `git config core.autocrlf input`, `git config core.fileMode false`,
		`echo '*.txt text=auto' >>.gitattributes`, `echo '*.bat eol=crlf' >>.gitattributes`, `git stash -q`,
	}
	return fmt.Sprintf(`V=%d N=%q O=%q; (%s) 2>&1 || :`, random.IntN(1000), name, other, changes[random.IntN(len(changes))])
}

func TestStepsSeeWhatARealCommitAndCloneWouldGiveThem(t *testing.T) {
	for seed := *firstCloneSeed; seed < *firstCloneSeed+6; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			n, random, servers := newNamespace(t), rand.New(rand.NewPCG(seed, 121)), t.TempDir()
			shell(t, servers, `git config --global user.name n; git config --global user.email e; git config --global protocol.file.allow always
				git config --global init.defaultBranch main; git init -q lib; git init -q app; cd lib; w s s; git add .; git commit -qm s
				cd ../app; for f in a.sh b.txt d/c.txt d/e/f.bat; do w $f "$f"$'\n'; done; w crlf.txt $'kept\r\n'; echo '*.log' >.gitignore
				git submodule -q add ../lib sub; git add .; git commit -qm first; w b.txt $'main\n'; w main main; git add .; git commit -qm second`)
			shell(t, ".", "git clone -q --recurse-submodules "+servers+"/app .; git checkout -qb topic HEAD~")
			var history []string
			for range 3 { // later rounds reuse the PVC and the cached packs
				for range random.IntN(12) {
					history = append(history, randomChange(random))
					shell(t, ".", history[len(history)-1])
				}
				const fingerprint = `find .git -printf '%p %T@ %s\n' | sort; find .git -type f -exec cksum {} + | sort`
				before := shell(t, ".", fingerprint)
				r := n.complete(n.start(".,git=true"), "True")
				require.Equal(t, shell(t, ".", fingerprint), before)

				expected := t.TempDir()
				shell(t, ".", `cp -a . `+expected+`/copy; cd `+expected+`/copy
					for dir in sub .; do git -C $dir add -A 2>&1; git -C $dir commit -qm m || :; done
					git clone -q . ../clone 2>&1; rmdir ../clone/sub; git clone -q sub ../clone/sub 2>&1
					for dir in sub .; do git -C ../clone/$dir fetch -qf $PWD/$dir refs/remotes/origin/main:refs/remotes/origin/main; done`)
				if got, want := shell(t, r.volume, readWithGit), shell(t, expected+"/clone", readWithGit); got != want {
					t.Fatalf("after\n%s\nthe steps print\n%s\ninstead of\n%s", strings.Join(history, "\n"), got, want)
				}
			}
		})
	}
}

func TestUploadIsTheCommitThatThePlanNames(t *testing.T) {
	n := newNamespace(t, "saved=1", "deleted=1", "kept=1")
	shell(t, ".", "git init -q; git add .; "+commit+" -m first; w saved 2")
	r := n.create(".,git=true")
	shell(t, ".", "w saved 3; rm deleted; w added 3")
	must(t, r.start(t.Context()))
	got := shell(t, n.volume(r.run, "source"), "git status --porcelain; git rev-parse HEAD; grep . *")
	require.Equal(t, got, r.plan.Uploads[0].Commit.ID+"\ndeleted:1\nkept:1\nsaved:2\n")
	require.Equal(t, r.checkLocalFiles(t.Context()).warnings,
		[]string{"added, deleted, saved changed during the run, so the run did not test that; run it again"})
}

func TestWorkingTreeHidesTheBranchAndNamesARebase(t *testing.T) {
	n := newNamespace(t, "app/main=1")
	shell(t, ".", "git init -qb release/1; git add .; "+commit+" -m first; w app/main 2; mkdir .git/rebase-merge")
	r, run := n.startOnWorkingTree()
	require.Contains(t, shell(t, n.volume(run, "source"), "git branch --show-current"), "local-")
	require.Contains(t, strings.Join(r.plan.Warnings, "\n"), "a rebase is in progress")
}

func TestFileInGitLFSKeepsItsContentAndOtherFiltersApply(t *testing.T) {
	n := newNamespace(t, ".gitattributes=big filter=lfs\nhidden filter=crypt\n", "big=content", "hidden=plain")
	shell(t, ".", "touch -d 2001-01-01 big; git init -q; git config filter.lfs.clean cksum; git config filter.crypt.clean 'tr a-z A-Z'")
	require.Equal(t, shell(t, n.start(".,git=true").volume, "git status --porcelain; cat big hidden"), "contentPLAIN")
}

func TestDownloadLeavesAFileWhoseLineEndingsOnlyGitHasConverted(t *testing.T) {
	filetest.InNewDir(t, "a=a\r\n", "b=b\r\n")
	shell(t, ".", "git init -q; git config core.autocrlf true")
	tr := planTrip(t, ".,git=true", "source:.=.")
	_, err := tr.uploader.Upload(t.Context(), tr.run, crds.RegistryWorkspaces{})
	must(t, err)
	require.Equal(t, shell(t, tr.workspace, "cat a; echo changed >b"), "a\n")
	must(t, tr.download(t.Context()))
	a, _ := os.ReadFile("a")
	require.Equal(t, string(a)+require.ReadFile(t, "b"), "a\r\nchanged\n")
}

func TestDownloadFromACloneLeavesADeletedFileDeleted(t *testing.T) {
	filetest.InNewDir(t, "deleted=1", "dir/deleted=1", "formatted=1")
	shell(t, ".", "git init -q")
	tr := planTrip(t, ".,git=true", "source:.=.")
	const cloning = `{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: t}, spec: {steps: [{image: i, script: git clone}]}}`
	tr.plan.Uploads = planOnWorkingTree(t, cloning).Uploads
	tr.plan.Uploads[0].Workspace = "source" // the only one that a trip has
	tr.uploader.Volumes = upload.NewVolumes(tr.client, tr.plan)
	tr.client.Exec = func(ctx context.Context, c cluster.Container, streams remotecommand.StreamOptions, args ...string) error {
		if args[0] == redirect.Host {
			return nil
		}
		return tr.cluster.exec(ctx, c, streams, args...)
	}
	_, err := tr.uploader.Upload(t.Context(), tr.run, crds.RegistryWorkspaces{})
	must(t, err)
	shell(t, tr.workspace, "rm -rf ./* .gitconfig; w deleted 1; w dir/deleted 1; w formatted 2; w new 2")
	shell(t, ".", "rm -r deleted dir")
	must(t, tr.download(t.Context()))
	require.Equal(t, shell(t, ".", "grep -r . *"), "formatted:2\nnew:2\n")
}

func TestUntrackedCredentialsStayOutOfTheFilesAndTheCommit(t *testing.T) {
	for option, want := range map[string]string{"": ".npmrc new\n", ",credentials=true": ".env .npmrc new\n"} {
		n := newNamespace(t, ".npmrc=tracked", ".env=KEY=1", "new")
		shell(t, ".", "git init -q; git add .npmrc")
		require.Equal(t, shell(t, n.start("."+option).volume, "ls -A | xargs"), want)
		require.Equal(t, shell(t, n.start(".,git=true"+option).volume, "git ls-tree --name-only HEAD | xargs"), want)
	}
}

func TestEditThatGitOverlooksStaysOutOfTheCheckout(t *testing.T) {
	for _, flag := range []string{"--skip-worktree", "--assume-unchanged"} {
		n := newNamespace(t, "app.conf=pw=public")
		shell(t, ".", "git init -q; git add .; "+commit+" -m first; git update-index "+flag+" app.conf; w app.conf pw=secret")
		r := n.start(".,git=true")
		require.Equal(t, shell(t, r.volume, "cat app.conf; git status --porcelain"), "pw=public")
		require.Contains(t, strings.Join(r.checkLocalFiles(t.Context()).warnings, ""), "the commit lacks your changes to app.conf")
	}
}
