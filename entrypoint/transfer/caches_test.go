package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"millrace/crds"
	"millrace/internal/formats/buildcache"
	"millrace/internal/formats/cachespec"
	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

// A cachePod holds the volumes of a task with one cache. Its step has already succeeded.
type cachePod struct {
	dir, repository string
	job             cachespec.Job
	flags           []string
}

func newCachePod(t *testing.T, repository, digest string) *cachePod {
	t.Helper()
	p := &cachePod{t.TempDir(), repository, cachespec.Job{Name: "c", Volume: t.TempDir(), Path: "sub/cache", Digest: digest}, nil}
	check(os.Mkdir(p.dir+"/state", 0o755))
	check(os.WriteFile(p.dir+"/out", nil, 0o600))
	return p
}

func (p *cachePod) files() string { return filepath.Join(p.job.Volume, p.job.Path) }

func (p *cachePod) do(t *testing.T, args ...string) cachespec.Report {
	t.Helper()
	jobs := must(json.Marshal([]cachespec.Job{p.job}))
	flags := []string{"-caches", string(jobs), "-dir", p.dir, "-repository", p.repository, "-wait_file", p.dir + "/out", "-source", p.job.Volume}
	flags = append(flags, "-plain_http=127.0.0.1")
	message := must(run(t.Context(), slices.Concat(flags, p.flags, args)))
	return cachespec.DecodeReports(message, 1, "")[0]
}

// prestart returns the arguments of a pod that restores the predicted state before it learns its own.
func (p *cachePod) prestart(predicted string) []string {
	check(os.WriteFile(p.dir+"/late", fmt.Appendf(nil, `[{}, {"caches": [{"digest": %q}]}]`, p.job.Digest), 0o600))
	p.job.Digest = predicted
	return []string{"-await", p.dir + "/late", "-early", "restore"}
}

func (p *cachePod) build(t *testing.T, script string) cachespec.Report {
	t.Helper()
	p.do(t, "restore")
	filetest.Shell(t, p.files(), script)
	return p.do(t, "save")
}

func openRegistry(t *testing.T) string {
	t.Helper()
	return serveRegistry(t, func(*http.Request) bool { return true })
}

// faultyRegistry returns a repository whose responses depend on fault. With 1 it rejects requests, with 2 it corrupts blobs,
// and with 3 it truncates them.
func faultyRegistry(t *testing.T, fault *atomic.Int32) string {
	t.Helper()
	host, _, _ := strings.Cut(openRegistry(t), "/")
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: host})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch kind := fault.Load(); {
		case kind == 1 && r.URL.Path != "/v2/":
			w.WriteHeader(http.StatusForbidden)
		case (kind == 2 || kind == 3) && r.Method == http.MethodGet && strings.Contains(r.URL.Path, "/blobs/"):
			recorded := httptest.NewRecorder()
			proxy.ServeHTTP(recorded, r)
			blob := recorded.Body.Bytes()
			blob[len(blob)-1]++
			_, _ = w.Write(blob[:len(blob)-int(kind-2)])
		default:
			proxy.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)
	return server.Listener.Addr().String() + "/caches"
}

// editRandomly replaces, renames or deletes files and directories. The names sort differently as paths and as text.
func editRandomly(random *rand.Rand, dir, content string) {
	pick := func() string {
		return filepath.Join(dir, []string{"a", "a/b", "a/b/c", "a-b", "a.b/c", "b", "b/a"}[random.IntN(7)])
	}
	for range random.IntN(5) {
		name := pick()
		_, _ = os.RemoveAll(name), os.MkdirAll(filepath.Dir(name), 0o755) // an edit fails if its parent is a file
		switch random.IntN(6) {
		case 0:
			_ = os.Rename(pick(), name)
		case 1:
			_ = os.Symlink("/missing/"+content, name)
		case 2:
		default:
			_ = os.WriteFile(name, []byte(content), 0o600)
		}
	}
}

// Overlapping tasks of two branches and a pull request edit one cache, while pods are killed and the registry fails.
// Half of the pods are prestarted with an older state. SEED selects another sequence.
func TestTaskGetsAWholeGoodStateOfItsOwnOrTheDefaultBranch(t *testing.T) {
	seed, _ := strconv.ParseUint(os.Getenv("SEED"), 10, 64)
	random, fault, now := rand.New(rand.NewPCG(seed, 1)), new(atomic.Int32), time.Unix(1e9, 0)
	repository, record := faultyRegistry(t, fault), &crds.ResolutionRequest{}
	record.Status.Annotations = map[string]string{}
	scopes := []buildcache.Scope{{Kind: buildcache.Branch, Name: "main"}, {Kind: buildcache.Branch, Name: "next"}, {Kind: buildcache.PullRequest, Name: "pull"}}
	good, previous, hits := map[string][]string{}, map[string]string{}, 0
	var running []func()
	for i := range 120 {
		scope := scopes[random.IntN(len(scopes))]
		use := buildcache.Choose(record, scope, repository, "c", now)
		p := newCachePod(t, repository, use.Digest)
		p.job.Shared = i%2 == 0
		fault.Store(random.Int32N(20))
		want := good[scope.Name]
		if want == nil {
			want = good["main"]
		}
		restore := []string{"restore"}
		if random.IntN(2) == 0 {
			restore = p.prestart(previous[scope.Name])
		}
		previous[scope.Name] = use.Digest
		if report := p.do(t, restore...); report.Hit {
			hits++
		} else if kind := fault.Load(); kind >= 1 && kind <= 3 && report.Warning != "" {
			want = nil
		}
		require.Equal(t, fmt.Sprint(filetest.List(t, p.files())), fmt.Sprint(want))
		require.Equal(t, len(must(os.ReadDir(filepath.Dir(p.files())))), 1)
		if scope.Name == "main" && strings.Contains(fmt.Sprint(want), "pull") {
			t.Fatalf("the default branch restored %q", want)
		}
		editRandomly(random, p.files(), fmt.Sprintf("%s%03d", scope.Name, i))
		running = append(running, func() {
			if report := p.do(t, "save"); report.Digest != "" && random.IntN(8) > 0 { // otherwise the pod is killed before it reports
				for key, value := range must(buildcache.Changes(record, []buildcache.Entry{use.Saved(report, "", 0, now)}, now)) {
					record.Status.Annotations[key] = *value
				}
				good[scope.Name] = append([]string{}, filetest.List(t, p.files())...)
			}
		})
		for len(running) > random.IntN(3) {
			next := random.IntN(len(running))
			running[next]()
			running = slices.Delete(running, next, next+1)
		}
	}
	if hits < 60 {
		t.Errorf("only %d tasks restored the cache", hits)
	}
}

func TestCacheSavesOnlyChangedContentAndBoundsItsLayers(t *testing.T) {
	repository := openRegistry(t)
	report := newCachePod(t, repository, "").build(t, "head -c 100000 /dev/urandom >large; echo 0 >small")
	require.Equal(t, newCachePod(t, repository, report.Digest).build(t, "touch large; rm small; echo 0 >small").Digest, "")
	var rewrites []int
	for i := 1; i <= 17; i++ {
		if report = newCachePod(t, repository, report.Digest).build(t, fmt.Sprintf("echo %d >small", i)); report.SavedBytes > 1000 {
			rewrites = append(rewrites, i)
		}
	}
	require.Equal(t, rewrites, []int{16})
}

func TestMakeRebuildsASourceThatIsOlderThanTheSavedOutput(t *testing.T) {
	repository, digest := openRegistry(t), ""
	for _, source := range []string{"one", "two"} {
		p := newCachePod(t, repository, digest)
		digest = p.build(t, "cd ..; printf "+source+" >in; touch -d 1990-01-01 in; echo 'cache/out: in; cp in $@' | make -f -").Digest
		require.Equal(t, require.ReadFile(t, p.files()+"/out"), source)
	}
}

func TestSourcesFromAReproducibleArchiveGetNoCache(t *testing.T) {
	const warning = ": Makefile is dated 1970, so a build could miss changes; unpack with tar -m, or touch the sources"
	unpack := func(source string) string {
		return "mkdir -p ../src; cd ../src; printf " + source + " >in; echo '../cache/out: in; cp in $@' >Makefile; touch -d @0 *"
	}
	repository := openRegistry(t)
	first := newCachePod(t, repository, "").build(t, unpack("one")+"; make")
	require.Equal(t, []string{first.Digest, first.Warning}, []string{"", "not saved" + warning})

	// A makefile in the cache is a downloaded package's.
	digest := newCachePod(t, repository, "").build(t, "printf one >out; touch -d @0 Makefile").Digest
	p := newCachePod(t, repository, digest)
	filetest.Shell(t, p.job.Volume, "mkdir -p sub/src; cd sub/src; "+unpack("two"))
	require.Equal(t, p.build(t, "make -C ../src").Warning, "not restored"+warning)
	require.Equal(t, require.ReadFile(t, p.files()+"/out"), "two")

	require.Equal(t, newCachePod(t, repository, digest).build(t, unpack("two")).Warning, "the outputs may be stale"+warning)
}

func TestCacheIsLeftAloneWhereItCouldDoHarm(t *testing.T) {
	repository := openRegistry(t)
	digest := newCachePod(t, repository, "").build(t, "echo cached >file").Digest
	shell := func(script string) func(*cachePod) {
		return func(p *cachePod) { filetest.Shell(t, p.job.Volume, script) }
	}
	for want, prepare := range map[string]func(*cachePod){
		"the directory already has files":    shell("mkdir -p sub/cache; touch sub/cache/committed"),
		"sub is a symlink":                   shell("ln -s . sub"),
		"the workspace is empty":             func(p *cachePod) { p.job.InWorkspace = true },
		"the workspace has no directory sub": func(p *cachePod) { p.job.InWorkspace = true; shell("touch other")(p) },
		"main.c is dated 1970":               func(p *cachePod) { p.job.InWorkspace = true; shell("mkdir sub; touch -d 1970-02-01 main.c")(p) },
		"it was saved on":                    func(p *cachePod) { p.job.Users = "user 7" },
		"the registry no longer has it":      func(p *cachePod) { p.job.Digest = "sha256:" + strings.Repeat("0", 64) },
	} {
		p := newCachePod(t, repository, digest)
		prepare(p)
		p.do(t, "restore")
		report, files := p.do(t, "save"), fmt.Sprint(filetest.List(t, p.job.Volume))
		if !strings.HasPrefix(report.Warning, "not restored: "+want) || report.Digest != "" || strings.Contains(files, "cached") {
			t.Errorf("%s: got %+v and %s", want, report, files)
		}
	}
	for want, change := range map[string]func(*cachePod){
		"":                       func(p *cachePod) { check(os.Rename(p.dir+"/out", p.dir+"/out.err")) },
		"the directory is empty": shell("rm -r sub"),
		"it holds the login":     shell("touch sub/cache/.git-credentials"),
		"a parallel task":        func(p *cachePod) { t.Cleanup(startSharing(p.job).stop) },
	} {
		p := newCachePod(t, repository, digest)
		p.do(t, "restore")
		shell("touch sub/cache/new")(p)
		change(p)
		if report := p.do(t, "save"); !strings.Contains(report.Warning, want) || report.Digest != "" || !report.Hit {
			t.Errorf("%s: got %+v", want, report)
		}
	}
}

func TestMissCreatesNothingInAWorkspace(t *testing.T) {
	p := newCachePod(t, openRegistry(t), "")
	p.job.InWorkspace = true
	check(os.Mkdir(p.job.Volume+"/sub", 0o755))
	require.Equal(t, p.do(t, "restore").Warning, "")
	require.Equal(t, hasFiles(p.job.Volume+"/sub"), false)
}

func TestPrestartedPodDownloadsOnlyTheNewLayer(t *testing.T) {
	var downloads atomic.Int32
	repository := serveRegistry(t, func(r *http.Request) bool {
		if r.Method == http.MethodGet && strings.Contains(r.URL.Path, "/blobs/") {
			downloads.Add(1)
			<-time.After(100 * time.Millisecond)
		}
		return true
	})
	first := newCachePod(t, repository, "").build(t, "mkdir dir; seq 9999 >dir/old").Digest
	p := newCachePod(t, repository, newCachePod(t, repository, first).build(t, "printf 1 >dir/new").Digest)
	downloads.Store(0)
	if report := p.do(t, p.prestart(first)...); report.Seconds < 0.2 {
		t.Errorf("got %+v, but both downloads came after the adoption", report)
	}
	require.Equal(t, downloads.Load(), 2)
	require.Equal(t, require.ReadFile(t, p.files()+"/dir/new"), "1")
	require.Equal(t, must(os.Stat(p.files()+"/dir")).ModTime().Year(), 1980)
	filetest.Shell(t, p.files(), "touch dir/*")
	require.Equal(t, p.do(t, "save").Digest, "")
}
