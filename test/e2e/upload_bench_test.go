//go:build e2e

package e2e

import (
	"bufio"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// BenchmarkUpload times "millrace run" until the first step prints output. The command uploads 10,000 files of 10 KB, each half random bytes.
// For comparison, the benchmark also times the manual method: create a PVC and a pod, run tar | kubectl exec, and start a bare pod.
func BenchmarkUpload(b *testing.B) {
	const ns, rounds = "bench-upload", 5
	dir := b.TempDir()
	shell := func(script string) time.Duration {
		b.Helper()
		start, cmd := time.Now(), exec.CommandContext(b.Context(), "bash", "-eo", "pipefail", "-c", "k() { kubectl -n "+ns+` "$@"; }; `+script)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			b.Fatalf("%s: %v\n%s", script, err, out)
		}
		return time.Since(start)
	}
	root, _ := filepath.Abs("../..")
	shell("go -C " + root + " build -ldflags=-s -o " + dir + "/millrace .; k create namespace " + ns + "; k wait --for=create serviceaccount/default")
	b.Cleanup(func() { _, _ = kubectl("", "delete", "namespace", ns, "--wait=false") })
	random, content := rand.NewChaCha8([32]byte{}), []byte(strings.Repeat("source code ", 834)[:10_000])
	files := map[string]string{"task.yaml": `{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: t}, spec: {workspaces: [{name: source}],
		steps: [{name: s, image: busybox, command: [echo, started]}]}}`}
	for i := range 10_000 {
		_, _ = random.Read(content[:5000])
		files[fmt.Sprintf("src/%d/%d/%d.go", i/1000, i/20, i)] = string(content)
	}
	for name, text := range files {
		if err := os.MkdirAll(filepath.Join(dir, filepath.Dir(name)), 0o755); err != nil {
			b.Fatal(err)
		} else if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			b.Fatal(err)
		}
	}

	pod := func(name, command string) string {
		return fmt.Sprintf(`k create -f - <<<'{"apiVersion":"v1","kind":"Pod","metadata":{"name":%q},"spec":{"restartPolicy":"Never",
			"terminationGracePeriodSeconds":0,"volumes":[{"name":"v","persistentVolumeClaim":{"claimName":"v"}}],
			"containers":[{"name":"c","image":"busybox","command":%s,"volumeMounts":[{"name":"v","mountPath":"/v"}]}]}}'
			k wait --for=condition=Ready --timeout=5m pod/%[1]s`, name, command)
	}
	const claim = `k create -f - <<<'{"apiVersion":"v1","kind":"PersistentVolumeClaim","metadata":{"name":"v"},
		"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}}}}'; `
	const cleanUp = "k delete taskruns,pods,pvc --all; sync; sleep 5"
	samples := map[string][]float64{}
	for range rounds {
		receiver := shell(claim + pod("receiver", `["sleep","3600"]`))
		copying := shell("tar -C src -c . | k exec -i receiver -- tar -C /v -x")
		bare := shell(pod("bare", `["sleep","3600"]`))
		shell(cleanUp)
		ours, peak := timeUntilFirstStep(b, dir, ns)
		shell(cleanUp)
		for unit, value := range map[string]float64{
			"receiver-s": receiver.Seconds(), "tar-s": copying.Seconds(), "bare-pod-s": bare.Seconds(), "millrace-s": ours.Seconds(), "peak-MiB": peak,
			"ratio": ours.Seconds() / (receiver + copying + bare).Seconds(), "ratio-without-receiver": ours.Seconds() / (copying + bare).Seconds(),
		} {
			samples[unit] = append(samples[unit], value)
		}
	}
	for unit, values := range samples {
		slices.Sort(values)
		b.Logf("%s: %.2f", unit, values)
		b.ReportMetric(values[rounds/2], unit)
	}
}

func timeUntilFirstStep(b *testing.B, dir, ns string) (elapsed time.Duration, peakMiB float64) {
	b.Helper()
	// Read the peak RSS from /proc, because the value that wait4 reports includes the memory of the parent process.
	cmd := exec.CommandContext(b.Context(), "bash", "-c", `./millrace run -f task.yaml -w source=./src -n `+ns+` & p=$!
		while peak=$(grep -s VmHWM /proc/$p/status); do last=$peak; sleep 0.2; done; wait $p && echo $last`)
	cmd.Dir = dir
	stdout, err := cmd.StdoutPipe()
	start := time.Now()
	if err != nil || cmd.Start() != nil {
		b.Fatal("cannot start millrace run")
	}
	lines := bufio.NewReader(stdout)
	first, _ := lines.ReadString('\n')
	elapsed = time.Since(start)
	rest, _ := io.ReadAll(lines)
	_, peak, _ := strings.Cut(string(rest), "VmHWM:")
	if _, err := fmt.Sscan(peak, &peakMiB); cmd.Wait() != nil || err != nil || first != "[s] started\n" {
		b.Fatalf("millrace run printed:\n%s%s", first, rest)
	}
	return elapsed, peakMiB / 1024
}
