package execute

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"k8s.io/client-go/tools/remotecommand"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/download"
	"millrace/internal/cli/worktree"
	"millrace/internal/files/uploads"
	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

// A trip simulates one `millrace run` command on a fake cluster. The command uploads to and downloads from the workspace "source".
type trip struct {
	*execution

	cluster   *fakeCluster
	workspace string
}

// newTrip returns a trip whose upload has finished. The argument source is the local directory to upload, or "" for no upload.
func newTrip(t *testing.T, source string, outputs ...string) *trip {
	t.Helper()
	tr := planTrip(t, source, outputs...)
	_, err := tr.uploader.Upload(t.Context(), tr.run, crds.RegistryWorkspaces{})
	must(t, err)
	tr.cluster.stderr.Reset()
	return tr
}

func planTrip(t *testing.T, source string, outputs ...string) *trip {
	t.Helper()
	run := decode[crds.PipelineRun](t, `{metadata: {name: r}, spec: {workspaces: [{name: source, persistentVolumeClaim: {claimName: c}}]}}`)
	s, f := newFakeExecution(t, newPlan(t, run, source, outputs...))
	s.run = run
	tr := &trip{execution: s, cluster: f, workspace: filepath.Join(f.volumes, "workspace/source")}
	must(t, os.MkdirAll(tr.workspace, 0o755))
	// File timestamps are coarse. Wait until they advance, so that every later edit has a timestamp after plan.ReadAt.
	for tick := filepath.Join(f.volumes, "tick"); ; {
		must(t, os.WriteFile(tick, []byte{0}, 0o644))
		if entry, _ := uploads.Stat(tick); entry.ChangedAfter(s.plan.ReadAt) {
			return tr
		}
	}
}

// truncate cuts each download off after the given fraction of its bytes. The fake exec call then returns the error from end().
func (tr *trip) truncate(fraction float64, end func() error) {
	tr.client.Exec = func(ctx context.Context, c cluster.Container, streams remotecommand.StreamOptions, args ...string) error {
		var whole bytes.Buffer
		out := streams.Stdout
		streams.Stdout = &whole
		if err := tr.cluster.exec(ctx, c, streams, args...); err != nil {
			return err
		}
		_, _ = io.CopyN(out, &whole, int64(fraction*float64(whole.Len())))
		return end()
	}
}

var backupPath = regexp.MustCompile(`\.millrace-backup/\d{8}-\d{6}-\d+`)

// describeTree lists files as NAME=CONTENT, symlinks as NAME->TARGET, and empty directories as NAME/. A file mode other than 644 follows in parentheses.
// It leaves out .millrace-backup/.gitignore, and shortens each timestamped directory such as .millrace-backup/20260102-030405-1 to B.
func describeTree(t *testing.T, dir string) string {
	t.Helper()
	tree, err := uploads.Scan(dir, nil)
	must(t, err)
	var files []string
	for _, e := range tree.Entries {
		name := backupPath.ReplaceAllString(e.Name, "B")
		content, _ := os.ReadFile(filepath.Join(dir, e.Name))
		switch children, _ := os.ReadDir(filepath.Join(dir, e.Name)); {
		case e.Link != "":
			files = append(files, name+"->"+e.Link)
		case e.Mode.IsDir() && len(children) == 0:
			files = append(files, name+"/")
		case e.Mode.IsDir() || strings.HasSuffix(name, worktree.BackupName+"/.gitignore") && len(tree.Entries) > 2:
		case e.Mode != 0o644:
			files = append(files, fmt.Sprintf("%s=%s(%o)", name, content, e.Mode))
		default:
			files = append(files, name+"="+string(content))
		}
	}
	return strings.Join(files, " ")
}

func TestDownloadMergesWithTheLocalFiles(t *testing.T) {
	replaced := func(names, dir string) string {
		return "Replaced " + names + "; a copy of each previous version is in " + dir + "B/replaced\n"
	}
	conflict := func(names string) string {
		return "millrace: warning: did not replace " + names +
			", because that would undo a local change or delete a directory; the run's version is in B/downloaded\n"
	}
	leftOut := func(names string) string {
		return "Left out " + names + ", because a download never writes inside .git or .millrace-backup\n"
	}
	// By default, a case simulates the flags `-w source=. --out source:.=.`. A case whose source is "none" uploads nothing.
	for name, c := range map[string]struct{ before, source, outputs, steps, during, want, printed string }{
		"unchanged files keep local edits": {
			before: "w edited 1; w deleted 1; w gone/a 1; w retyped/a 1; w touched 1", steps: "w new 2; touch -t 203001010000 touched",
			during: "cp -p edited time; w edited 3; touch -r time edited; rm -r time deleted gone retyped; w retyped 3; w created 3",
			want:   "created=3 edited=3 new=2 retyped=3 touched=1",
		},
		"a step's edit arrives, and its deletion does not": {
			before: "w a 1; w b 1", steps: "w a 2; rm b", want: "B/replaced/a=1 a=2 b=1", printed: replaced("a", ""),
		},
		"both sides changed": {
			before: "w .gitignore .env; w .env 1; w deleted 1; w edited 1; w same 1", steps: "for f in .env created deleted edited same; do w $f 2; done",
			during:  "w .env 3; w created 3; rm deleted; w edited 3; w same 2",
			want:    ".env=3 .gitignore=.env B/downloaded/.env=2 B/downloaded/created=2 B/downloaded/deleted=2 B/downloaded/edited=2 created=3 edited=3 same=2",
			printed: conflict(".env, created, deleted, edited"),
		},
		"an ignored file is kept and stays private": {
			before: "w .gitignore .env; w .env MINE; chmod 600 .env", steps: "w .env CI",
			want: ".env=CI(600) .gitignore=.env B/replaced/.env=MINE(600)", printed: replaced(".env", ""),
		},
		"a login from a step's HOME is left out": {
			before: "w .ssh/id_test 1", steps: "w .git-credentials 2; w .ssh/id_test 2", want: ".ssh/id_test=1",
			printed: "Left out .git-credentials, .ssh/id_test, which may hold the ServiceAccount's credentials; to download such a file, name it as the path\n",
		},
		"a file that a step has mounted for docker or ssh is left out": {
			before: "w .docker/Dockerfile 1", steps: "w .docker/Dockerfile 2; w .docker/key.pem 2; w home/.ssh/ci/key 2",
			want: ".docker/Dockerfile=2 B/replaced/.docker/Dockerfile=1 home/.ssh/ci/",
			printed: replaced(".docker/Dockerfile", "") +
				"Left out .docker/key.pem, home/.ssh/ci/key, which may hold the ServiceAccount's credentials; to download such a file, name it as the path\n",
		},
		"a new file in .docker is downloaded by name": {outputs: "source:.docker/key.pem=out", steps: "w .docker/key.pem 2", want: "out/key.pem=2"},
		"a login is downloaded by name":               {outputs: "source:.git-credentials=out", steps: "w .git-credentials 2", want: "out/.git-credentials=2"},
		"a report replaces the previous one": {
			before: "w out/r old; w out/same 1", source: "none", outputs: "source:build=out", steps: "w build/r new; w build/same 1",
			want: "out/B/replaced/r=old out/r=new out/same=1", printed: replaced("r", "out/"),
		},
		"a single file replaces an uploaded report": {
			before: "w out/r old", outputs: "source:r=out", steps: "w r new", want: "out/B/replaced/r=old out/r=new", printed: replaced("r", "out/"),
		},
		"another directory gets the unchanged files too": {
			before: "w src/a 1; ln -s a src/l", source: "./src", outputs: "source:.=copy/new", during: "w src/a 3",
			want: "copy/new/a=1 copy/new/l->a src/a=3 src/l->a",
		},
		"the upload is recognized under another name": {
			before: "w src/sub/a 1; w src/sub/b 1; ln -s src link", source: "./src,into=app", outputs: "source:app/sub=link/sub source:app/sub/a=src/sub",
			during: "rm src/sub/a", want: "link->src src/sub/b=1",
		},
		"a later output replaces an earlier one's file, and each version is kept": {
			before: "w f 0", outputs: "source:a=. source:b=. source:.=.", steps: "w a/f 1; w b/f 1; w a/g 1; w b/g 1; chmod +x b/g",
			want: "B/replaced/f=0 a/f=1 a/g=1 b/f=1 b/g=1(755) f=1 g=1(755)", printed: replaced("f", ""),
		},
		"types change": {
			before: "w file 1; w tolink 1; ln -s file link; mkdir empty; w full/a 1",
			steps:  "rm -r file tolink link empty full; w file/a 2; ln -s empty tolink; w link 2; w empty 2; w full 2",
			want: "B/downloaded/full=2 B/replaced/file=1 B/replaced/link->file B/replaced/tolink=1 " +
				"empty=2 file/a=2 full/a=1 link=2 tolink->empty",
			printed: replaced("file, link, tolink", "") + conflict("full"),
		},
		"a local file blocks the run's directory": {
			before: "w d/a 1; w e/a 1", steps: "w d/b 2; w e/b 2", during: "rm -r d e; w d 3", want: "B/downloaded/d/b=2 d=3 e/b=2", printed: conflict("d/b"),
		},
		"hard links are not written through": {
			before: "w out/a 1; ln out/a out/b; ln out/a other; w out/c 1; ln out/c tool", source: "none", outputs: "source:.=out",
			steps: "w a 2; w b 2; w c 1; chmod +x c",
			want:  "other=1 out/B/replaced/a=1 out/B/replaced/b=1 out/a=2 out/b=2 out/c=1(755) tool=1", printed: replaced("a, b", "out/"),
		},
		"modes merge": {
			before: "w group 1; w key 1; w mine 1; w script 1; w shared 1; chmod 664 group shared; chmod 600 key",
			steps:  "chmod +x script; chmod 600 shared; w mine 2; chmod 660 key", during: "chmod +x mine",
			want: "B/replaced/mine=1(755) group=1(664) key=1(600) mine=2(755) script=1(755) shared=1(600)", printed: replaced("mine", ""),
		},
		"an uploaded symlink that points outside causes no warning": {before: "ln -s /nowhere l", want: "l->/nowhere"},
		".git in any spelling": {
			before: "w .git/HEAD mine; w sub/.git mine", source: "none",
			steps: `w .git/HEAD 2; w sub/.git 2; w a/.GiT/config 2; w '.git. ' 2; w GIT~1/x 2; w .git::x/y 2; w 'b\.git' 2; w .g` + "\u200c" + `it/x 2
				w .millrace-backup/.gitignore ''; w .github/x 2`,
			want:    ".git/HEAD=mine .github/x=2 a/ sub/.git=mine",
			printed: leftOut(".git, .git. , .git::x, .g\u200cit, .millrace-backup, GIT~1, a/.GiT, b\\.git, sub/.git"),
		},
		"a symlink does not lead into .git": {
			before: "w .git/hooks/h mine; ln -s .git/hooks hooks; ln -s .git/hooks/h h", source: "none", steps: "w hooks/h 2; w h 2",
			want: ".git/hooks/h=mine B/replaced/h->.git/hooks/h B/replaced/hooks->.git/hooks h=2 hooks/h=2", printed: replaced("h, hooks", ""),
		},
		"a git directory with another name": {
			before: "w .git 'gitdir: bare/tree'; w bare/tree/commondir ..; w sub/data/HEAD mine; ln -s data sub/.git", source: "none",
			steps: "w bare/config 2; w sub/data/HEAD 2",
			want:  ".git=gitdir: bare/tree bare/tree/commondir=.. sub/.git->data sub/data/HEAD=mine", printed: leftOut("bare, sub/data"),
		},
		"the files of a killed download are removed": {before: "w .millrace-backup/incoming-1/big part", steps: "w a 2", want: "a=2"},
	} {
		t.Run(name, func(t *testing.T) {
			filetest.InNewDir(t)
			shell(t, ".", c.before)
			source, outputs := ".", []string{"source:.=."}
			if c.source != "" {
				source = c.source
			}
			if c.outputs != "" {
				outputs = strings.Fields(c.outputs)
			}
			tr := newTrip(t, source, outputs...)
			shell(t, tr.workspace, c.steps)
			shell(t, ".", c.during)
			must(t, tr.download(t.Context()))
			if got := describeTree(t, "."); got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
			printed := regexp.MustCompile(`(?m)^Downloaded .*\n`).ReplaceAllString(tr.cluster.stderr.String(), "")
			printed = strings.ReplaceAll(backupPath.ReplaceAllString(printed, "B"), `\u200c`, "\u200c")
			require.Equal(t, printed, c.printed)
		})
	}
}

func TestDownloadDoesNotCountTheLoginsThatItLeavesOut(t *testing.T) {
	filetest.InNewDir(t)
	tr := newTrip(t, ".", "source:.=.")
	shell(t, tr.workspace, "printf 12 >report; w .git-credentials secret; w .ssh/key secret")
	must(t, tr.download(t.Context()))
	require.Contains(t, tr.cluster.stderr.String(), "Downloaded 1 file (2 B)")
}

func TestUnchangedFileIsNotRewritten(t *testing.T) {
	filetest.InNewDir(t, "a=1", ".gitignore=b", "b=1")
	tr := newTrip(t, ".", "source:.=.")
	shell(t, tr.workspace, "w b 1")
	must(t, tr.download(t.Context()))
	for _, name := range []string{"a", "b"} {
		if entry, err := uploads.Stat(name); err != nil || entry.ChangedAfter(tr.plan.ReadAt) {
			t.Errorf("%s changed (%v)", name, err)
		}
	}
}

func TestCopiesAreNeverReplacedUploadedOrCommitted(t *testing.T) {
	filetest.InNewDir(t, ".gitignore=/.env", ".env=0")
	shell(t, ".", "git init -q")
	for _, content := range []string{"1", "2", "2"} {
		tr := newTrip(t, ".", "source:.=.")
		if got := describeTree(t, tr.workspace); got != ".gitignore=/.env" {
			t.Errorf("uploaded %s", got)
		}
		shell(t, tr.workspace, "w .env "+content)
		must(t, tr.download(t.Context()))
	}
	got := shell(t, ".", "git add .; git ls-files; grep -h . .millrace-backup/*/replaced/.env | sort; find .millrace-backup/* -prune -perm 700 | grep -c .")
	if want := ".gitignore\n0\n1\n2\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestDestinationInsideGitIsRejected(t *testing.T) {
	filetest.InNewDir(t)
	shell(t, ".", "mkdir -p .git/hooks sub/data; ln -s .git/hooks link; w sub/.git 'gitdir: data'")
	for _, dir := range []string{".git", ".git/new/dir", ".GIT", "link", "link/new", "link/..", "new/../link", "sub/data/refs", ".millrace-backup/x"} {
		if _, err := download.ParseOutputs([]string{"a:.=" + dir}); err == nil || !strings.Contains(err.Error(), "a download never writes inside /") {
			t.Errorf("%s: got %v", dir, err)
		}
	}
	tr := newTrip(t, "none", "source:.=later")
	shell(t, tr.workspace, "w h 1")
	shell(t, ".", "ln -s .git/hooks later")
	if err := tr.download(t.Context()); err == nil || worktree.Exists(".git/hooks/h") {
		t.Errorf("a symlink that appeared during the run led into .git: %v", err)
	}
}

func TestIncompleteDownloadChangesNothing(t *testing.T) {
	const incomplete = "download source:.: the download is incomplete, so dl is unchanged: "
	for name, c := range map[string]struct {
		arrange      func(*testing.T, *trip, context.CancelFunc)
		err, printed string
	}{
		"broken stream": {err: "unexpected EOF", arrange: func(_ *testing.T, tr *trip, _ context.CancelFunc) { tr.truncate(0.8, func() error { return nil }) }},
		"interrupt": {
			err: "context canceled",
			printed: "The download of source:. to dl is incomplete, because it was interrupted\n" +
				"The download of source:. to new/dir is incomplete, because it was interrupted\n",
			arrange: func(_ *testing.T, tr *trip, interrupt context.CancelFunc) {
				tr.truncate(0.8, func() error { interrupt(); return context.Canceled })
			},
		},
		"full disk": {err: "file too large", arrange: func(t *testing.T, _ *trip, _ context.CancelFunc) { t.Helper(); limitFileSize(t) }},
	} {
		t.Run(name, func(t *testing.T) {
			if name == "full disk" && !inOwnProcess(t) {
				return
			}
			filetest.InNewDir(t, "dl/a=old", "dl/big=precious")
			tr := newTrip(t, "none", "source:.=dl", "source:.=new/dir")
			shell(t, tr.workspace, "w a new; head -c 900000 /dev/urandom >big")
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			c.arrange(t, tr, interrupt)
			if err := tr.download(ctx); err == nil || !strings.HasPrefix(err.Error(), incomplete) || !strings.Contains(err.Error(), c.err) {
				t.Errorf("got %v", err)
			}
			if got := describeTree(t, "."); got != "dl/a=old dl/big=precious" || worktree.Exists("dl/"+worktree.BackupName) {
				t.Errorf("got %.200s", got)
			}
			if got := tr.cluster.stderr.String(); got != c.printed {
				t.Errorf("printed %q", got)
			}
		})
	}
}

// inOwnProcess reports whether the current process is dedicated to this test. If not, it runs the test in a new process and returns false.
func inOwnProcess(t *testing.T) bool {
	t.Helper()
	if os.Getenv("ONLY_TEST") == t.Name() {
		return true
	}
	cmd := exec.Command(os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), "ONLY_TEST="+t.Name())
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS: "+t.Name()) {
		t.Errorf("%v\n%s", err, out)
	}
	return false
}

// limitFileSize makes writes beyond 800 kB fail, as they do on a full disk. The limit applies to the whole process.
func limitFileSize(t *testing.T) {
	t.Helper()
	var limit syscall.Rlimit
	must(t, syscall.Getrlimit(syscall.RLIMIT_FSIZE, &limit))
	must(t, syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: 8e5, Max: limit.Max}))
	t.Cleanup(func() { must(t, syscall.Setrlimit(syscall.RLIMIT_FSIZE, &limit)) })
}

const commit = "git -c user.name=n -c user.email=e@example.com commit -q"

func TestUploadedRepositoryWorksAndIsNotDownloaded(t *testing.T) {
	filetest.InNewDir(t, "a=old", "sub/b=b")
	shell(t, ".", "cd sub; git init -q; git add .; "+commit+" -m sub; cd ..; git init -q; git add . 2>&1; "+commit+" -m first; git tag v1; w sub/b edited")
	const private = "find .git sub/.git -type f | sort | xargs cksum"
	before := shell(t, ".", private)
	tr := newTrip(t, ".,git=true", "source:.=.")
	const show = "git describe --tags --abbrev=0 --dirty; git status --short; git diff --name-only v1; git -C sub show HEAD:b"
	require.Equal(t, shell(t, tr.workspace, show), "v1\nsub\nedited")
	shell(t, tr.workspace, "w a new; "+commit+" -m step a")
	must(t, tr.download(t.Context()))
	require.Equal(t, shell(t, ".", private+"; cat a"), before+"new")
	if printed := tr.cluster.stderr.String(); strings.Contains(printed, "Left out") {
		t.Errorf("printed %s", printed)
	}
}

func TestWatchCanTellADownloadedFileFromAnEdit(t *testing.T) {
	filetest.InNewDir(t, "a=1", "b=1", "c=1")
	tr := newTrip(t, ".", "source:.=.")
	tr.Watcher = worktree.NewWatcher(nil)
	shell(t, tr.workspace, "w a 2; w b 2")
	must(t, tr.download(t.Context()))
	shell(t, ".", "w b mine")
	isDownloaded := func(name string) bool { return tr.Watcher.IsDownloaded(filepath.Join(tr.plan.Uploads[0].Root, name)) }
	require.Equal(t, collect.Map([]string{"a", "b", "c"}, isDownloaded), []bool{true, false, false})
}

func TestLaterDownloadLeavesARenamedFileDeleted(t *testing.T) {
	n := newNamespace(t, "old=text")
	r := n.complete(n.start(), "True")
	shell(t, r.volume, "w report r")
	shell(t, ".", "mv old new")
	outputs, err := download.ParseOutputs([]string{"source:.=.", "source:.=copy"})
	must(t, err)
	must(t, download.Later(t.Context(), r.helpers, r.run, outputs))
	require.Equal(t, describeTree(t, "."), "copy/old=text copy/report=r new=text report=r")
}
