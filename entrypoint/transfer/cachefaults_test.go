package main

import (
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"millrace/internal/files/layers"
	"millrace/internal/formats/cachespec"
	"millrace/internal/formats/podflag"
	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

// A blobHook may change a download of a blob, and sends the response.
type blobHook func(w http.ResponseWriter, r *http.Request, blob []byte)

func hookedRegistry(t *testing.T) (string, *atomic.Pointer[blobHook]) {
	t.Helper()
	host, _, _ := strings.Cut(openRegistry(t), "/")
	proxy, hook := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: host}), new(atomic.Pointer[blobHook])
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if respond := hook.Load(); respond != nil && r.Method == http.MethodGet && strings.Contains(r.URL.Path, "/blobs/") {
			recorded := httptest.NewRecorder()
			proxy.ServeHTTP(recorded, r)
			(*respond)(w, r, recorded.Body.Bytes())
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return server.Listener.Addr().String() + "/caches", hook
}

func wantWarning(t *testing.T, report cachespec.Report, want string, saved bool) {
	t.Helper()
	if !strings.Contains(report.Warning, want) || (want == "") != (report.Warning == "") || (report.Digest != "") != saved {
		t.Errorf("got %+v, want the warning %q and saved=%t", report, want, saved)
	}
}

const installLibrary = "[ -e lib ] || seq 100000 >lib"

func TestDamagedLayerIsReplaced(t *testing.T) {
	for _, shared := range []bool{false, true} {
		repository, hook := hookedRegistry(t)
		digest := newCachePod(t, repository, "").build(t, installLibrary).Digest
		var damaged atomic.Value
		hook.Store(new(blobHook(func(w http.ResponseWriter, r *http.Request, blob []byte) {
			if damaged.CompareAndSwap(nil, r.URL.Path); damaged.Load() == r.URL.Path {
				blob[len(blob)/2]++
			}
			_, _ = w.Write(blob)
		})))
		p := newCachePod(t, repository, digest)
		p.job.Shared = shared
		report := p.build(t, installLibrary)
		wantWarning(t, report, "not restored: it is damaged in the registry", true)
		require.Equal(t, newCachePod(t, repository, report.Digest).do(t, "restore").Hit, true)
	}
}

func TestFailedDownloadDoesNotReplaceTheCache(t *testing.T) {
	repository, hook := hookedRegistry(t)
	digest := newCachePod(t, repository, "").build(t, installLibrary).Digest
	hang := func(_ http.ResponseWriter, r *http.Request, _ []byte) { <-r.Context().Done() }
	for want, c := range map[string]struct {
		respond blobHook
		flags   []string
	}{
		"is unavailable": {respond: func(w http.ResponseWriter, _ *http.Request, _ []byte) { w.WriteHeader(http.StatusNotImplemented) }},
		"the connection to": {respond: func(w http.ResponseWriter, _ *http.Request, blob []byte) {
			w.Header().Set("Content-Length", fmt.Sprint(len(blob)))
			_, _ = w.Write(blob[:len(blob)/2])
		}},
		"was silent for":    {hang, []string{"-max_silence=100ms"}},
		"it took more than": {hang, []string{"-time_limit=100ms"}},
	} {
		hook.Store(&c.respond)
		p := newCachePod(t, repository, digest)
		p.flags = c.flags
		report := p.build(t, `[ -z "$(ls -A)" ] && touch little`)
		wantWarning(t, report, "not restored or saved: ", false)
		wantWarning(t, report, want, false)
	}
	var once atomic.Bool
	hook.Store(new(blobHook(func(w http.ResponseWriter, _ *http.Request, blob []byte) {
		if !once.Swap(true) {
			blob[0]++
		}
		_, _ = w.Write(blob)
	})))
	wantWarning(t, newCachePod(t, repository, digest).build(t, installLibrary), "", false)
}

func TestCacheTakesAtMostHalfOfItsVolume(t *testing.T) {
	repository := openRegistry(t)
	limited := func(digest string) *cachePod {
		p := newCachePod(t, repository, digest)
		p.job.Limit = 500 << 10
		return p
	}
	const large, small, noRoom = "head -c 300000 /dev/zero >large", "head -c 200000 /dev/zero >small", "it needs more than half"
	wantWarning(t, limited("").build(t, large), "not saved: "+noRoom, false)

	report := limited(newCachePod(t, repository, "").build(t, large).Digest).build(t, "[ ! -e large ] && "+small)
	wantWarning(t, report, "not restored: "+noRoom, true)
	require.Equal(t, limited(report.Digest).do(t, "restore").Percent, 39)

	// Both layers together would not fit.
	report = limited(report.Digest).build(t, "rm small; head -c 210000 /dev/zero >other")
	require.Equal(t, limited(report.Digest).do(t, "restore").Hit, true)

	p := limited(report.Digest)
	filetest.Shell(t, p.job.Volume, "head -c 100000 /dev/zero >source")
	wantWarning(t, p.do(t, "restore"), noRoom, false)

	p = limited("")
	p.job.Filled = true
	wantWarning(t, p.build(t, small), "it has filled a volume", false)
}

func TestVolumeIsFullBelowATwentiethOfItsFreeSpace(t *testing.T) {
	dir, done := t.TempDir(), make(chan struct{})
	close(done)
	free := freeSpace(dir)
	require.Equal(t, becomesFull(dir, free.Over(2), done), false)
	require.Equal(t, becomesFull(dir, layers.Space{Bytes: 1 << 62}, done), true)
}

func TestPodRestoresTheCacheOfItsPlatform(t *testing.T) {
	repository := openRegistry(t)
	p := newCachePod(t, repository, "sha256:1")
	p.job.Platform = "other"
	report := p.build(t, installLibrary)
	wantWarning(t, report, "", true)

	p = newCachePod(t, repository, "sha256:1")
	p.job.Platform, p.job.Others = "other", []cachespec.Stored{{Digest: report.Digest, Platform: report.Arch}}
	report = p.do(t, "restore")
	require.Equal(t, []any{report.Hit, report.Arch}, []any{true, runtime.GOARCH})
}

func TestSharedWorkspaceIsUnchangedDuringTheDownload(t *testing.T) {
	repository, hook := hookedRegistry(t)
	p := newCachePod(t, repository, newCachePod(t, repository, "").build(t, installLibrary).Digest)
	p.job.Path, p.job.Shared, p.job.InWorkspace = "deps", true, true
	filetest.Shell(t, p.job.Volume, "touch source")
	names := func() string { return fmt.Sprint(must(fs.Glob(os.DirFS(p.job.Volume), "*"))) }
	var during atomic.Value
	hook.Store(new(blobHook(func(w http.ResponseWriter, _ *http.Request, blob []byte) {
		during.Store(names())
		_, _ = w.Write(blob)
	})))
	require.Equal(t, p.do(t, "restore").Hit, true)
	require.Equal(t, []any{during.Load(), names(), isHalfFilled(p.files())}, []any{"[source]", "[deps source]", false})
}

func TestOthersNeverTakeAHalfRestoredDirectoryForACache(t *testing.T) {
	repository := openRegistry(t)
	p := newCachePod(t, repository, newCachePod(t, repository, "").build(t, installLibrary).Digest)
	p.job.Path, p.job.Shared = "deps", true
	synctest.Test(t, func(t *testing.T) {
		killed := filling{job: p.job}
		check(killed.start(t.Context()))
		check(os.WriteFile(p.files()+"/half", nil, 0o600))
		start := time.Now()
		time.AfterFunc(time.Second, killed.turn.stop)
		err := transfer{}.prepareCacheDir(t.Context(), p.job)
		require.Equal(t, fmt.Sprint(err, time.Since(start) >= time.Second), fmt.Sprint(errOccupied, true))
	})
	t.Setenv(podflag.TransferFlagsVariable, `["-retry=true"]`)
	require.Equal(t, p.do(t, "restore").Hit, true)
	require.Equal(t, filetest.Shell(t, p.files(), "ls"), "lib\n")
}

func TestAnyOldSourceTurnsTheCacheOff(t *testing.T) {
	repository := openRegistry(t)
	digest := newCachePod(t, repository, "").build(t, installLibrary).Digest
	for file, want := range map[string]string{"a/b/c/d/e/lib.rs": "not restored: lib.rs is dated 1970", ".cargo/lib.rs": ""} {
		p := newCachePod(t, repository, digest)
		filetest.Shell(t, p.job.Volume, "mkdir -p "+filepath.Dir(file)+"; touch -d @1 "+file)
		wantWarning(t, p.do(t, "restore"), want, false)
	}
}

func TestCacheWithASecretIsNotSaved(t *testing.T) {
	repository, dir := openRegistry(t), t.TempDir()
	if out, err := exec.Command("go", "build", "-o", dir, "../mask").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	filetest.Shell(t, dir, `mkdir secret; echo repoPassword=made-up-value >secret/gradle.properties; echo '"obtained-later"' >registered`)
	t.Setenv("MILLRACE_SECRET_1_TOKEN", "hunter2-token")
	masked := func(digest, program string) *cachePod {
		p := newCachePod(t, repository, digest)
		p.flags = []string{"-mask", program, "-mask", "scan", "-mask", "-state=" + dir, "-mask", dir + "/secret"}
		return p
	}
	for script, want := range map[string]string{
		"cp " + dir + "/secret/* .":                                     "gradle.properties;",
		"echo made-up-value >a":                                         "a;",
		"mkdir d; echo user:hunter2-token | base64 >d/b":                "d/b;",
		"{ head -c 65786 /dev/zero; echo obtained-later; } >across":     "across;",
		"touch hunter2-token":                                           "***;",
		"ln -s https://hunter2-token@example.com link; echo fine >fine": "link;",
	} {
		wantWarning(t, masked("", dir+"/mask").build(t, script), "not saved: a secret of the task is in "+want, false)
	}
	wantWarning(t, masked("", dir+"/mask").build(t, installLibrary), "", true)

	unmasked := newCachePod(t, repository, "").build(t, "echo hunter2-token >old").Digest
	wantWarning(t, masked(unmasked, dir+"/mask").build(t, "touch new"), "a secret of the task is in old", false)
	for _, program := range []string{dir + "/missing", "false"} {
		wantWarning(t, masked("", program).build(t, installLibrary), "not saved: cannot check it for secrets", false)
	}
	check(os.Symlink("loop", dir+"/secret/loop"))
	wantWarning(t, masked("", dir+"/mask").build(t, installLibrary), "not saved: cannot check it for secrets", false)
}
