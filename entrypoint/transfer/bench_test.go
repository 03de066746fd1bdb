package main

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"millrace/internal/formats/cachespec"
)

// TestMain lets a benchmark run the program as a process of its own.
func TestMain(m *testing.M) {
	if os.Getenv("AS_TRANSFER") == "" {
		os.Exit(m.Run())
	}
	configureProcess()
	message := must(run(context.Background(), os.Args[1:]))
	// This child process prints its own peak memory. The parent cannot use the child's rusage, which includes the parent's memory from before the exec.
	_, peak, _ := strings.Cut(string(must(os.ReadFile("/proc/self/status"))), "VmHWM:")
	must(fmt.Print(strings.Fields(peak)[0], " ", message))
}

// exec runs the command "push" or "pull" in a child process. It returns the output, the elapsed time and the peak memory in MiB.
func (p pod) exec(b *testing.B, command string) (string, time.Duration, float64) {
	b.Helper()
	cmd := exec.CommandContext(b.Context(), os.Args[0], p.args(command)...)
	cmd.Env, cmd.Stderr = append(os.Environ(), "AS_TRANSFER=1"), os.Stderr
	start := time.Now()
	peak, message, _ := strings.Cut(string(must(cmd.Output())), " ")
	return message, time.Since(start), must(strconv.ParseFloat(peak, 64)) / 1024
}

// writeFiles fills a directory with files that compress to about half their size.
func writeFiles(dir string, count int, size int64) {
	for i := range count {
		name := filepath.Join(dir, fmt.Sprint(i%100), fmt.Sprint(i))
		check(os.MkdirAll(filepath.Dir(name), 0o755))
		file := must(os.Create(name))
		must(io.CopyN(hex.NewEncoder(file), rand.Reader, size/2))
		check(file.Close())
	}
}

// withTar is a shell script that copies the directory $1 to the directory $2 by way of the OCI repository at the URL $3.
const withTar = `set -o pipefail; tar -C "$1" -c . | zstd -q >"$2.zst"; digest=sha256:$(sha256sum <"$2.zst" | cut -d' ' -f1)
upload=$(curl -fsS -X POST -o /dev/null -w '%header{location}' "$3/blobs/uploads/")
curl -fsS -T "$2.zst" "${3%/v2/*}$upload?digest=$digest"
mkdir "$2"; curl -fsS "$3/blobs/$digest" | zstd -d | tar -C "$2" -x`

// BenchmarkHandover times a push and a pull of 10,000 files (100 MB in all), relative to doing the same with tar, zstd and curl. Use -benchtime 5x.
func BenchmarkHandover(b *testing.B) {
	repository := serveRegistry(b, func(*http.Request) bool { return true })
	var ratios, idle []float64
	for b.Loop() {
		dir := b.TempDir()
		first := newPod(filepath.Join(dir, "first"), repository, "")
		first.exec(b, "pull")
		writeFiles(first.files, 10_000, 10_000)
		syscall.Sync()
		message, push, _ := first.exec(b, "push")
		second := newPod(filepath.Join(dir, "second"), repository, digestIn(message))
		_, pull, _ := second.exec(b, "pull")
		message, unchanged, _ := second.exec(b, "push")
		if digestIn(message) != "" {
			b.Fatal("a task that changed nothing pushed a layer")
		}
		syscall.Sync()
		start := time.Now()
		tar := exec.CommandContext(b.Context(), "bash", "-ec", withTar, "-", first.files, filepath.Join(dir, "tar"),
			"http://"+strings.Replace(repository, "/", "/v2/", 1))
		if out, err := tar.CombinedOutput(); err != nil {
			b.Fatalf("%v: %s", err, out)
		}
		ratios, idle = append(ratios, float64(push+pull)/float64(time.Since(start))), append(idle, unchanged.Seconds())
		b.Logf("push %v, pull %v, tar %v", push, pull, time.Since(start))
	}
	slices.Sort(ratios)
	b.ReportMetric(ratios[len(ratios)/2], "ratio")
	b.ReportMetric(slices.Max(idle), "s/unchanged-push")
}

// BenchmarkMemory reports the peak memory for a workspace of 2 GB in 10,000 files.
func BenchmarkMemory(b *testing.B) {
	repository := serveRegistry(b, func(*http.Request) bool { return true })
	for b.Loop() {
		first := newPod(b.TempDir(), repository, "")
		first.exec(b, "pull")
		writeFiles(first.files, 10_000, 200_000)
		message, _, push := first.exec(b, "push")
		_, _, pull := newPod(b.TempDir(), repository, digestIn(message)).exec(b, "pull")
		b.ReportMetric(push, "MiB/push")
		b.ReportMetric(pull, "MiB/pull")
	}
}

// BenchmarkCacheMemory saves and restores two caches at once, with 250,000 files and 13 GB in all. Most of the bytes are zeros.
func BenchmarkCacheMemory(b *testing.B) {
	repository := serveRegistry(b, func(*http.Request) bool { return true })
	newCachePod := func(saved []cachespec.Report) pod {
		dir := b.TempDir()
		check(os.WriteFile(dir+"/out", nil, 0o600))
		jobs := []cachespec.Job{{Name: "a", Volume: dir, Path: "0/a", Digest: saved[0].Digest}, {Name: "b", Volume: dir, Path: "0/b", Digest: saved[1].Digest}}
		return newPod(dir, repository, "", "-caches", string(must(json.Marshal(jobs))))
	}
	for b.Loop() {
		reports := make([]cachespec.Report, 2)
		first := newCachePod(reports)
		first.exec(b, "restore")
		for i := range 200 {
			dir := fmt.Sprintf("%s/%c/%d", first.files, 'a'+i%2, i)
			writeFiles(dir, 1250, 1000)
			check(os.Truncate(dir+"/0/0", 64e6))
		}
		message, _, save := first.exec(b, "save")
		reports = cachespec.DecodeReports(message, 2, "")
		restored, _, restore := newCachePod(reports).exec(b, "restore")
		if r := cachespec.DecodeReports(restored, 2, ""); !r[0].Hit || !r[1].Hit {
			b.Fatalf("saved %s, and restored %s", message, restored)
		}
		b.Logf("saved %s, and restored %s", message, restored)
		b.ReportMetric(save, "MiB/save")
		b.ReportMetric(restore, "MiB/restore")
	}
}

// BenchmarkRestore restores the files in the directory $FILES as one cache. In turn, tar and zstd unpack them from a local archive,
// which they need not download or verify. Use -benchtime 1x for a large directory.
func BenchmarkRestore(b *testing.B) {
	if os.Getenv("FILES") == "" {
		b.Skip("set FILES to a directory of real files")
	}
	repository, dir := serveRegistry(b, func(*http.Request) bool { return true }), b.TempDir()
	shell := func(script string) time.Duration {
		cmd, start := exec.CommandContext(b.Context(), "bash", "-eo", "pipefail", "-c", script), time.Now()
		cmd.Dir, cmd.Stderr = dir, os.Stderr
		check(cmd.Run())
		return time.Since(start)
	}
	newCachePod := func(digest string) pod {
		shell("rm -rf pod tar; mkdir pod tar; touch pod/out; sync")
		jobs := []cachespec.Job{{Name: "a", Volume: dir + "/pod", Path: "0/a", Digest: digest}}
		return newPod(dir+"/pod", repository, "", "-caches", string(must(json.Marshal(jobs))))
	}
	first := newCachePod("")
	first.exec(b, "restore")
	shell(`cp -al "$FILES/." pod/0/a; tar -C "$FILES" -c . | zstd -q1 >files.zst`)
	message, _, _ := first.exec(b, "save")
	saved := cachespec.DecodeReports(message, 1, "")
	var ratios, rates, peaks []float64
	for b.Loop() {
		message, restore, peak := newCachePod(saved[0].Digest).exec(b, "restore")
		if !cachespec.DecodeReports(message, 1, "")[0].Hit {
			b.Fatalf("saved %v, and restored %s", saved, message)
		}
		shell("rm -rf pod; sync")
		tar := shell("zstd -dc files.zst | tar -C tar -x")
		ratios, rates, peaks = append(ratios, restore.Seconds()/tar.Seconds()), append(rates, float64(saved[0].Size)/1e6/restore.Seconds()), append(peaks, peak)
		b.Logf("%d MB, %d compressed: restore %v, tar %v", saved[0].Size/1e6, saved[0].SavedBytes/1e6, restore, tar)
	}
	slices.Sort(ratios)
	slices.Sort(rates)
	b.ReportMetric(ratios[len(ratios)/2], "ratio")
	b.ReportMetric(rates[len(rates)/2], "MB/s")
	b.ReportMetric(slices.Max(peaks), "MiB")
}
