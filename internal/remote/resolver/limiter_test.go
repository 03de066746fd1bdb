package resolver

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestHangingServerDoesNotDelayRunsThatUseOtherServers(t *testing.T) {
	for name, c := range map[string]struct {
		hanging                    string
		namespaces, runs, requests int
	}{
		"four repositories of the same host": {cloneRef + " url=https://files.test/hang/", 1, 4, 4},
		"another host":                       {cloneRef + " url=https://other.test/hang/", 1, 100, maxDownloadsPerNamespaceAndHost},
		"another host in many namespaces":    {"http url=https://other.test/hang/", 20, 10, maxDownloadsPerHost},
	} {
		synctest.Test(t, func(t *testing.T) {
			f, start := newFixture(t, func(w http.ResponseWriter, r *http.Request) {
				if strings.HasPrefix(r.URL.Path, "/hang") {
					hang(w, r)
				}
				reply("task")(w, r)
			}), time.Now()
			for i := range c.namespaces * c.runs {
				f.namespace = fmt.Sprint("team", i/c.runs)
				f.start(fmt.Sprint(c.hanging, i))
			}
			synctest.Wait()
			equal(t, name+": downloads", int(f.requests.Load()), c.requests)
			f.resolves(httpRef, "task")
			equal(t, name+": delay", time.Since(start), 0)
			f.Close()
			equal(t, "quotas left", len(f.limiter.semaphores), 0)
		})
	}
}

func TestOneNamespaceCannotTakeEveryDownloadSlot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, hang)
		for i := range 2 * maxDownloads {
			f.start(fmt.Sprintf("http url=https://host%d.test", i))
		}
		synctest.Wait()
		equal(t, "downloads", f.requests.Load(), maxDownloadsPerNamespace)
	})
}

// The last download is queued for ten minutes. That wait must not count against its one-minute timeout.
func TestDownloadTimeoutExcludesTimeInQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const ahead = 12 * maxDownloadsPerNamespaceAndHost
		f := newFixture(t, func(w http.ResponseWriter, r *http.Request) { time.Sleep(50 * time.Second); reply("task")(w, r) })
		for i := range ahead {
			f.start(fmt.Sprint(httpRef, i))
		}
		synctest.Wait()
		start := time.Now()
		equal(t, "content", f.newRun().resolve(httpRef), "task")
		equal(t, "time", time.Since(start), 13*50*time.Second)
		equal(t, "downloads", f.requests.Load(), ahead+1)
		time.Sleep(time.Hour)
		f.mu.Lock()
		defer f.mu.Unlock()
		equal(t, "runs held when idle", len(f.Service.runs), 0)
	})
}
