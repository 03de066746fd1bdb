package execute

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/remotecommand"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
	"millrace/internal/files/uploads"
	"millrace/internal/formats/redirect"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/filetest"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

// A namespace runs executions against the model API server. Each PVC is a local directory, and each helper TaskRun is running at once.
type namespace struct {
	*testserver.Server

	t       *testing.T
	volumes string
	// beforeExec may change a volume or fail a command of the helper. Its arguments are the command and the volume's directory.
	beforeExec func(command, volume string) error
}

func newNamespace(t *testing.T, files ...string) *namespace {
	t.Helper()
	filetest.InNewDir(t, files...)
	n := &namespace{Server: testserver.Start(t, apiserver.Config{}), t: t, volumes: t.TempDir()}
	n.Handle("GET .*/taskruns/.*-copy-", func(w http.ResponseWriter, _ *http.Request) {
		testserver.WriteJSON(w, json.RawMessage(`{"kind":"TaskRun","status":{"steps":[{"running":{}}]}}`))
	})
	return n
}

func (n *namespace) exec(_ context.Context, c cluster.Container, streams remotecommand.StreamOptions, args ...string) (err error) {
	helper, _ := n.Object("taskruns", types.NamespacedName{Namespace: "ci", Name: c.TaskRun})
	dirs := make([]string, 2)
	for i, arg := range args[1:] {
		workspace, rest, _ := strings.Cut(strings.TrimPrefix(arg, "/workspace/"), "/")
		volume := n.volume(apiserver.As[crds.TaskRun](helper), workspace)
		must(n.t, os.MkdirAll(volume, 0o777))
		dirs[i] = filepath.Join(volume, rest)
	}
	if n.beforeExec != nil {
		err = n.beforeExec(args[0], dirs[0])
	}
	switch {
	case err != nil:
	case args[0] == redirect.Host:
	case args[0] == "sync":
		err = uploads.Receive(streams.Stdin, streams.Stdout, dirs[0], dirs[1])
	case args[0] == "blank":
		var blank uploads.Blank
		if blank, err = uploads.DescribeBlank(dirs[0]); err == nil {
			err = json.NewEncoder(streams.Stdout).Encode(blank)
		}
	default:
		return (&fakeCluster{}).exec(context.Background(), c, streams, args[0], dirs[0])
	}
	if err != nil {
		_, _ = fmt.Fprint(streams.Stderr, err)
	}
	return err
}

func (n *namespace) volume(run metav1.Object, workspace string) string {
	return filepath.Join(n.volumes, runspec.Binding(run, workspace).PersistentVolumeClaim.ClaimName)
}

// A localRun is one "millrace run" command.
type localRun struct {
	*execution

	run     *crds.PipelineRun
	printed strings.Builder
	volume  string
}

// create creates a pending run. Each argument is --cache=DIR, --out=VALUE, or the value for -w source.
func (n *namespace) create(args ...string) *localRun {
	n.t.Helper()
	dir, flags := ".", map[string][]string{}
	for _, arg := range args {
		if name, value, _ := strings.Cut(arg, "="); strings.HasPrefix(name, "--") {
			flags[name] = append(flags[name], value)
		} else {
			dir = arg
		}
	}
	p := newPlan(n.t, decode[crds.PipelineRun](n.t, `{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {generateName: r-},
		spec: {pipelineSpec: {}, workspaces: [{name: source, volumeClaimTemplate: {
			spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}]}}`), dir, flags["--out"]...)
	p.Uploads[0].Caches = flags["--cache"]
	return n.createFor(p)
}

func (n *namespace) createFor(p *plan.Plan) *localRun {
	n.t.Helper()
	r := &localRun{}
	r.execution = newExecution(n.client(), p, Options{Err: &r.printed})
	must(n.t, r.create(n.t.Context()))
	r.run, _ = r.execution.run.(*crds.PipelineRun)
	r.printed.Reset()
	return r
}

func (n *namespace) client() *cluster.Client {
	config := n.Config()
	config.QPS = -1
	return &cluster.Client{API: typedcorev1.NewForConfigOrDie(config).RESTClient(), Namespace: "ci", Exec: n.exec}
}

func (n *namespace) start(args ...string) *localRun {
	n.t.Helper()
	r := n.create(args...)
	must(n.t, r.start(n.t.Context()))
	r.volume = n.volume(r.run, "source")
	return r
}

// complete completes a run with the status True or False.
func (n *namespace) complete(r *localRun, status string) *localRun {
	n.Apply("pipelineruns/ci/"+r.run.Name,
		fmt.Sprintf(`status: {completionTime: %q, conditions: [{type: Succeeded, status: %q}]}`, time.Now().Format(time.RFC3339), status))
	return r
}

// changed returns the number of files that the run has sent, or "all".
func (r *localRun) changed() string {
	if match := regexp.MustCompile(`: (\d+) changed, [\d.]+ k?B sent\n`).FindStringSubmatch(r.printed.String()); match != nil {
		return match[1]
	}
	return "all"
}

// describeVolume describes all that a step can see. It omits the times that an upload does not keep.
func describeVolume(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := filetest.Describe(t, dir, true)
	for name := range files {
		var stat unix.Stat_t
		must(t, unix.Lstat(filepath.Join(dir, name), &stat))
		if name == "." || name == "app" || stat.Mode&unix.S_IFMT == unix.S_IFLNK {
			files[name] = files[name][:strings.LastIndex(files[name], " ")]
		} else if _, err := unix.Getxattr(filepath.Join(dir, name), "user.step", nil); err == nil || stat.Mode&unix.S_IFMT == unix.S_IFREG && stat.Nlink > 1 {
			files[name] += " with an attribute or a hard link"
		}
	}
	return files
}

// damage makes changes to a volume that are hard to notice or to undo. It ignores errors, because an earlier change may forbid a later one.
func (e *editor) damage(volume string) {
	names := append(filetest.FilesIn(e.t, volume), ".")
	for range e.IntN(5) {
		file := filepath.Join(volume, names[e.IntN(len(names))])
		info, err := os.Lstat(file)
		if err != nil || !info.Mode().IsRegular() {
			continue
		}
		switch e.IntN(8) {
		case 0, 1:
			_ = os.WriteFile(file, []byte(strings.Repeat("x", int(info.Size()))), 0)
			_ = os.Chtimes(file, info.ModTime(), info.ModTime())
		case 2:
			_ = os.Chmod(file, 0o500|os.ModeSetuid)
		case 3:
			_ = os.Chtimes(file, time.Unix(1, 0), info.ModTime().Add(time.Millisecond))
		case 4:
			_ = os.Link(file, filepath.Join(volume, "link"))
		case 5:
			_ = os.Chmod(filepath.Dir(file), 0o711|os.ModeSticky)
		case 6:
			_, _ = os.Lchown(file, 1234, 1234), os.Lchown(filepath.Dir(file), 1234, 1234)
		case 7:
			_ = unix.Setxattr(file, "user.step", []byte("x"), 0)
		}
	}
}

// Guarantee 3 of package upload.
func TestEveryRunStartsFromExactlyTheLocalFiles(t *testing.T) {
	seen := map[string]int{}
	for seed := range uint64(6) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			n, e := newNamespace(t, ".gitignore=secret", "stable/file=s"), &editor{Rand: rand.New(rand.NewPCG(seed, 66)), t: t}
			into := []string{".", "app"}[seed%2]
			left, owners := map[*localRun]map[string]string{}, map[string]bool{} // what each run has left in its volume
			var failures []*localRun
			for range 12 {
				e.edit(".", "local")
				if names := filetest.FilesIn(t, "."); e.IntN(2) == 0 { // a change that keeps the size and the time
					name := names[e.IntN(len(names))]
					if info, _ := os.Lstat(name); info.Mode().IsRegular() && name != ".gitignore" {
						must(t, os.WriteFile(name, fmt.Appendf(nil, "%0*d", info.Size(), e.IntN(10)), 0))
						must(t, cmp.Or(os.Chtimes(name, info.ModTime(), info.ModTime()), os.Chmod(name, []os.FileMode{0o600, 0o755}[e.IntN(2)])))
					}
				}
				if e.IntN(6) == 0 {
					seen["interrupted"]++
					n.interruptUpload(".,into=" + into)
				}
				r := n.start(".,into=" + into)

				// The reference is a first upload, as a release without reuse makes it.
				want := filepath.Join(t.TempDir(), "volume")
				must(t, os.Mkdir(want, 0o777))
				var stream strings.Builder
				tree, _, err := worktree.Scan(".", false)
				must(t, cmp.Or(err, tree.Write(&stream, nil)))
				_, err = uploads.Extract(strings.NewReader(stream.String()), filepath.Join(want, into), uploads.Trusted)
				must(t, err)
				require.Equal(t, describeVolume(t, r.volume), describeVolume(t, want))
				if len(left) > 0 && (r.changed() == "all" || strings.Contains(r.printed.String(), "Trying again")) {
					t.Fatalf("the run printed %s", &r.printed)
				}
				seen[map[bool]string{true: "taken over", false: "new"}[owners[r.volume]]]++
				owners[r.volume] = true

				// An earlier run either still has its own files, or is known to have lost them. The two latest failures have theirs.
				for earlier, files := range left {
					_, exists := n.Object(cluster.ResourceClaims, types.NamespacedName{Namespace: "ci", Name: path.Base(earlier.volume)})
					if exists && r.helpers.CheckFilesKept(t.Context(), earlier.run, []string{"source"}) == nil {
						require.Equal(t, contents(t, earlier.volume), files)
					} else if count := len(failures); count > 0 && failures[count-1] == earlier || count > 1 && failures[count-2] == earlier {
						t.Fatalf("the failed run %s has lost its files", earlier.run.Name)
					}
				}
				if claims := len(n.Objects(cluster.ResourceClaims)); claims > 3 { // two failed runs and this one
					t.Fatalf("there are %d PVCs", claims)
				}

				e.edit(filepath.Join(r.volume, into), "step")
				e.damage(r.volume)
				status := []string{"True", "False"}[e.IntN(2)]
				if left[n.complete(r, status)] = contents(t, r.volume); status == "False" {
					failures = append(failures, r)
				}
			}
		})
	}
	if seen["taken over"] < 20 || seen["new"] < 15 || seen["interrupted"] < 5 {
		t.Errorf("too few cases: %v", seen)
	}
}

// interruptUpload starts a run and interrupts it in the middle of its upload.
func (n *namespace) interruptUpload(args ...string) {
	n.t.Helper()
	ctx, interrupt := context.WithCancel(n.t.Context())
	defer interrupt()
	n.beforeExec = func(command, volume string) error {
		if command == "blank" {
			return nil
		}
		interrupt()
		_ = os.WriteFile(filepath.Join(volume, "half"), nil, 0o600)
		return ctx.Err()
	}
	if r := n.create(args...); r.start(ctx) == nil {
		n.t.Fatal("the interrupted run has started")
	}
	n.beforeExec = nil
	n.Actor("gc").Collect()
}

func TestLaterRunsSendOnlyTheChangeAndKeepTheCache(t *testing.T) {
	n := newNamespace(t, "a=0", "b=b", ".gitignore=deps")
	var volumes []string
	for i, status := range []string{"True", "False", "False", "False", "cancelled", "True", "True"} {
		shell(t, ".", fmt.Sprint("w a ", i))
		r := n.start("--cache=deps/go", "--cache=deps/go/mod", "--cache=unused")
		want := map[string]string{"a": fmt.Sprint(i), "b": "b", ".gitignore": "deps"}
		if i > 0 {
			maps.Copy(want, map[string]string{"deps/go/mod/run": fmt.Sprint(i - 1), "deps/go/link": "/etc"})
			require.Equal(t, r.changed(), "1")
		}
		require.Equal(t, contents(t, r.volume), want)
		shell(t, r.volume, fmt.Sprint("w deps/other x; w deps/go/mod/run ", i, "; ln -sfn /etc deps/go/link"))
		if status == "cancelled" { // as with --watch, the next run starts before this one has stopped
			n.Apply("pipelineruns/ci/"+r.run.Name, "spec: {status: Cancelled}")
		} else {
			n.complete(r, status)
		}
		volumes = append(volumes, r.volume)
	}
	require.Equal(t, pattern(volumes), "aabcadd")
	require.Equal(t, filetest.FilesIn(t, n.start().volume), []string{".gitignore", "a", "b"})
}

// pattern gives each distinct value a letter.
func pattern(values []string) (letters string) {
	seen := map[string]rune{}
	for _, value := range values {
		seen[value] = cmp.Or(seen[value], 'a'+rune(len(seen)))
		letters += string(seen[value])
	}
	return letters
}

func TestMisspeltCacheIsReported(t *testing.T) {
	for _, status := range []string{"True", "False"} { // the second run takes the PVC over, or copies from it
		n := newNamespace(t, "a=a")
		shell(t, n.complete(n.start(), status).volume, "mkdir deps; w deps/x x")
		if got := n.start("--cache=deps", "--cache=dpes").printed.String(); !strings.Contains(got, "starts without the cache dpes, because") {
			t.Errorf("after a run with the status %s, the command did not name only the missing cache:\n%s", status, got)
		}
	}
}

func TestPVCIsTakenOverOnlyIfNothingNeedsIt(t *testing.T) {
	const user = `{metadata: {labels: {%s}}, spec: {workspaces: [{persistentVolumeClaim: {claimName: %s}}]}, status: {%s}}`
	failOn := func(n *namespace, failing, message string, times int) {
		n.beforeExec = func(command, _ string) error {
			if strings.Contains(failing, command) && times > 0 {
				times--
				return errors.New(message)
			}
			return nil
		}
	}
	// Each case changes something after a successful run. It expects the two runs' volumes, and the number of files that the second one sends.
	for name, c := range map[string]struct {
		change func(n *namespace, first *localRun, claim string)
		want   string
	}{
		"nothing": {func(*namespace, *localRun, string) {}, "aa 1"},
		"still running": {func(n *namespace, first *localRun, _ string) {
			n.Apply("pipelineruns/ci/"+first.run.Name, "status: null")
		}, "ab all"},
		"another person": {func(n *namespace, _ *localRun, _ string) {
			n.t.Setenv("XDG_CACHE_HOME", n.t.TempDir())
			n.t.Setenv("HOME", n.t.TempDir())
		}, "ab all"},
		"another directory": {func(n *namespace, _ *localRun, _ string) {
			other := n.t.TempDir()
			shell(n.t, ".", "cp * "+other)
			n.t.Chdir(other)
		}, "ab all"},
		"about to be collected": {func(n *namespace, first *localRun, _ string) { n.Delete("pipelineruns/ci/" + first.run.Name) }, "ab all"},
		"awaiting a download": {func(n *namespace, _ *localRun, claim string) {
			n.Apply(cluster.ResourceClaims+"/ci/"+claim, "metadata: {labels: {millrace.dev/temporary: awaiting-download}}")
		}, "ab 1"},
		"kept by the user": {func(n *namespace, first *localRun, _ string) {
			n.Apply("pipelineruns/ci/"+first.run.Name, `metadata: {annotations: {tekton.dev/auto-cleanup-pvc: "false"}}`)
		}, "ab 1"},
		"mounted": {func(n *namespace, _ *localRun, claim string) {
			n.Apply("pods/ci/p", `{spec: {volumes: [{persistentVolumeClaim: {claimName: `+claim+`}}]}, status: {phase: Running}}`)
		}, "ab 1"},
		"just exited": {func(n *namespace, _ *localRun, claim string) {
			n.Apply("pods/ci/p", `{spec: {restartPolicy: Never, volumes: [{persistentVolumeClaim: {claimName: `+claim+`}}]},
				status: {phase: Running, containerStatuses: [{state: {terminated: {}}}]}}`)
		}, "aa 1"},
		"pods are hidden": {func(n *namespace, _ *localRun, _ string) { n.Forbid("/pods") }, "ab 1"},
		"bound by name": {func(n *namespace, _ *localRun, claim string) {
			n.Apply("taskruns/ci/other", fmt.Sprintf(user, "", claim, `completionTime: "2000-01-01T00:00:00Z"`))
		}, "ab 1"},
		"another command wins": {func(n *namespace, _ *localRun, claim string) {
			n.Handle("GET .*/pods", func(w http.ResponseWriter, r *http.Request) {
				n.Apply(cluster.ResourceClaims+"/ci/"+claim, "metadata: {labels: {changed: x}}")
				n.Model.ServeHTTP(w, r)
			})
		}, "ab all"},
		"Kubernetes updates it": {func(n *namespace, _ *localRun, claim string) {
			n.Handle("GET .*/pods", func(w http.ResponseWriter, r *http.Request) {
				n.Apply(cluster.ResourceClaims+"/ci/"+claim, "metadata: {annotations: {changed: x}}")
				n.Model.ServeHTTP(w, r)
			})
		}, "aa 1"},
		"cancelled by --watch": {func(n *namespace, first *localRun, _ string) {
			n.complete(first, "False").uploader.Volumes.Supersede(n.t.Context())
			first.uploader.Volumes.Release(n.t.Context(), first.run)
		}, "aa 1"},
		"a rerun starts": {func(n *namespace, _ *localRun, claim string) {
			n.Handle("GET .*/pods", func(w http.ResponseWriter, r *http.Request) {
				n.Apply("pipelineruns/ci/rerun", fmt.Sprintf(user, "millrace.dev/upload: x", claim, ""))
				n.Model.ServeHTTP(w, r)
			})
		}, "ab all"},
		"no quota for two": {func(n *namespace, _ *localRun, _ string) {
			n.Forbid("/pods")
			n.SetQuota("ci", cluster.ResourceClaims, 1)
		}, "ab all"},
		"another user's files": {func(n *namespace, _ *localRun, _ string) { failOn(n, "sync", "permission denied", 1) }, "ab 1"},
		"sync never works":     {func(n *namespace, _ *localRun, _ string) { failOn(n, "sync", "broken", 9) }, "ab all"},
		"older helper":         {func(n *namespace, _ *localRun, _ string) { failOn(n, "sync blank", "usage", 9) }, "ab all"},
		"edit during the sync": {func(n *namespace, _ *localRun, _ string) {
			n.beforeExec = func(string, string) error {
				n.beforeExec = nil
				return os.WriteFile("a", []byte("end"), 0o644)
			}
		}, "aa 1"},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNamespace(t, "a=old", "b=b")
			first := n.complete(n.start(), "True")
			shell(t, first.volume, "w left x")
			shell(t, ".", "w a new")
			c.change(n, first, path.Base(first.volume))
			second := n.start()
			require.Equal(t, pattern([]string{first.volume, second.volume})+" "+second.changed(), c.want)
			require.Equal(t, contents(t, second.volume), contents(t, "."))
			stored, _ := n.Object("pipelineruns", types.NamespacedName{Namespace: "ci", Name: second.run.Name})
			require.Equal(t, n.volume(apiserver.As[crds.PipelineRun](stored), "source"), second.volume)
			claim, _ := n.Object(cluster.ResourceClaims, types.NamespacedName{Namespace: "ci", Name: path.Base(second.volume)})
			require.Equal(t, apiserver.As[corev1.PersistentVolumeClaim](claim).OwnerReferences, runspec.OwnedBy(second.run))
			if second.volume != first.volume {
				require.Equal(t, describeTree(t, first.volume), "a=old b=b left=x")
				must(t, second.helpers.CheckFilesKept(t.Context(), first.run, []string{"source"}))
			}
		})
	}
}

func TestTakeoverKeepsAnOwnerThatIsAddedDuringTheUpload(t *testing.T) {
	n := newNamespace(t, "a=old")
	key := types.NamespacedName{Namespace: "ci", Name: path.Base(n.complete(n.start(), "True").volume)}
	backup := metav1.OwnerReference{APIVersion: "example.com/v1", Kind: "Backup", Name: "b", UID: "b"}
	claim := func() *corev1.PersistentVolumeClaim {
		stored, _ := n.Object(cluster.ResourceClaims, key)
		return apiserver.As[corev1.PersistentVolumeClaim](stored).DeepCopy()
	}
	n.beforeExec = func(string, string) error {
		owned := claim()
		n.beforeExec, owned.OwnerReferences = nil, append(owned.OwnerReferences, backup)
		n.Put(cluster.ResourceClaims, owned)
		return nil
	}
	second := n.start()
	require.Equal(t, claim().OwnerReferences, append(runspec.OwnedBy(second.run), backup))
}

func TestExpiredPVCIsDeletedAfterAnUpdateUnlessARunHasTakenIt(t *testing.T) {
	for update, want := range map[string]int{"annotations: {changed: x}": 1, "labels: {changed: x}": 2, "ownerReferences: [{uid: rerun}]": 2} {
		n := newNamespace(t, "a/f", "b/f")
		first := n.complete(n.start("./a"), "True")
		n.Apply("pipelineruns/ci/"+first.run.Name, `metadata: {annotations: {tekton.dev/auto-cleanup-pvc: "true"}}`)
		claim, updated := path.Base(first.volume), false
		n.Handle("DELETE .*/"+claim, func(w http.ResponseWriter, r *http.Request) {
			if !updated {
				n.Apply(cluster.ResourceClaims+"/ci/"+claim, "metadata: {"+update+"}")
			}
			updated = true
			n.Model.ServeHTTP(w, r)
		})
		n.start("./b")
		require.Equal(t, []any{updated, len(n.Objects(cluster.ResourceClaims))}, []any{true, want})
	}
}

func TestTakeoverIsNotRepeatedAfterAnotherUsersFiles(t *testing.T) {
	n := newNamespace(t, "a=a")
	used, denials := map[string]bool{}, 0
	n.beforeExec = func(_, volume string) error {
		if used[volume] {
			denials++
			return os.ErrPermission
		}
		return nil
	}
	for range 4 {
		used[n.complete(n.start(), "True").volume] = true
	}
	require.Equal(t, []int{len(used), denials, len(n.Objects(cluster.ResourceClaims))}, []int{4, 1, 1})
}

func TestEarlierRunNeverYieldsALaterRunsFiles(t *testing.T) {
	n := newNamespace(t, "a=first")
	first := n.complete(n.start("--out=source:a=../out"), "True")
	first.uploader.Volumes.Release(t.Context(), first.run)
	require.Equal(t, n.start().volume, first.volume)
	exported := newExecution(first.client, &plan.Plan{Run: first.run}, first.Options)
	for next, err := range map[string]error{"download from that later run": first.download(t.Context()), "upload them again": exported.create(t.Context())} {
		require.Contains(t, fmt.Sprint(err), `the files of workspace "source" are gone, because a later run has reused its PVC`, next)
	}
}

func TestVolumeThatCameWithFilesIsNeverReused(t *testing.T) {
	for name, want := range map[string]string{"data": "ab", "lost+found": "aa"} {
		n := newNamespace(t, "a=a")
		n.beforeExec = func(_, volume string) error { return os.MkdirAll(filepath.Join(volume, name), 0o700) }
		first := n.complete(n.start(), "True")
		shell(t, first.volume, "w "+name+"/left x; mkfifo pipe")
		second := n.start()
		require.Equal(t, pattern([]string{first.volume, second.volume}), want)
		require.Equal(t, shell(t, second.volume, "find . | sort | xargs"), ". ./a ./"+name+"\n")
	}
}

func TestOneCommitSendsLittle(t *testing.T) {
	n := newNamespace(t, "a=a")
	shell(t, ".", "head -c 500000 /dev/urandom >big; git init -q; git add .; "+commit+" -m first")
	n.complete(n.start(".,git=true"), "True")
	shell(t, ".", "w a edited; "+commit+" -am second")
	r := n.start(".,git=true")
	if !regexp.MustCompile(`^Uploaded 2 files \(500.0 kB\) from . to workspace source: 1 changed, \d\.\d kB sent\n$`).MatchString(r.printed.String()) {
		t.Errorf("printed %s", &r.printed)
	}
	require.Equal(t, shell(t, r.volume, "git status --short; git log --format=%s"), "second\nfirst\n")
}
