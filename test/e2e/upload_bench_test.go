//go:build e2e

package e2e

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"millrace/test/util/testimage"
)

// BenchmarkUpload times "millrace run" until the first step prints output. The command uploads 10,000 files of 10 KB, each half random bytes.
// First alternates a first upload with the manual method: create a PVC and a pod, run tar | kubectl exec, and start a bare pod.
// Edit alternates two bare pods with a run after a one-file edit in a git repository. In EditWithKeptPVC, the run may not take over
// the previous run's PVC, as after a failure.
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
	const run = `{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: t, annotations: {%s}}, spec: {taskSpec: {workspaces: [{name: source}],
		steps: [{name: s, image: busybox, command: [cat, /workspace/source/0/0/0.go]}]}}}`
	files := map[string]string{"task.yaml": fmt.Sprintf(run, ""), "kept.yaml": fmt.Sprintf(run, `tekton.dev/auto-cleanup-pvc: "false"`)}
	for i := range 10_000 {
		_, _ = random.Read(content[:5000])
		files[fmt.Sprintf("src/%d/%d/%d.go", i/1000, i/20, i)] = string(content)
	}
	files["src/0/0/0.go"] = "started\n"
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
	b.Run("First", func(b *testing.B) {
		reportMedians(b, rounds, func(int) map[string]float64 {
			receiver := shell(claim + pod("receiver", `["sleep","3600"]`))
			copying := shell("tar -C src --exclude=.git -c . | k exec -i receiver -- tar -C /v -x")
			bare := shell(pod("bare", `["sleep","3600"]`))
			shell(cleanUp)
			ours := timeUntilFirstStep(b, dir, ns, "task.yaml", "./src", "")
			shell(cleanUp)
			return map[string]float64{
				"receiver-s": receiver.Seconds(), "tar-s": copying.Seconds(), "bare-pod-s": bare.Seconds(), "millrace-s": ours.seconds,
				"peak-MiB": ours.peakMiB,
				"ratio":    ours.seconds / (receiver + copying + bare).Seconds(), "ratio-without-receiver": ours.seconds / (copying + bare).Seconds(),
			}
		})
	})
	shell("cd src; git init -q; git add .; git -c user.name=n -c user.email=e@example.com -c gc.auto=0 commit -qm first; git repack -adq --window=0")
	for _, c := range []struct {
		name, file string
		rounds     int
	}{{"Edit", "task.yaml", 7}, {"EditWithKeptPVC", "kept.yaml", 3}} {
		b.Run(c.name, func(b *testing.B) {
			shell(claim + pod("first", `["sleep","3600"]`) + "; k delete pod first") // binds the bare pods' PVC
			first := timeUntilFirstStep(b, dir, ns, c.file, "./src,git=true", "")
			reportMedians(b, c.rounds, func(round int) map[string]float64 {
				const settle = "k delete pods --all; sync; sleep 1"
				shell(settle)
				bare := shell(pod("one", `["sleep","3600"]`)) + shell(pod("two", `["sleep","3600"]`))
				edit := fmt.Sprint(c.name, round)
				shell("echo " + edit + " >src/0/0/0.go; " + settle)
				ours := timeUntilFirstStep(b, dir, ns, c.file, "./src,git=true", edit)
				return map[string]float64{
					"two-bare-pods-s": bare.Seconds(), "millrace-s": ours.seconds, "ratio": ours.seconds / bare.Seconds(),
					"sent-kB": ours.sentKB, "peak-MiB": ours.peakMiB, "first-s": first.seconds, "first-peak-MiB": first.peakMiB,
				}
			})
			shell(cleanUp)
		})
	}
}

// BenchmarkFirstLogLine alternates "millrace run" with the program that BASELINE names, in a repository of 20,000 files of 1 KB.
// First has no cache and no PVC to reuse. Edit follows a one-file edit.
func BenchmarkFirstLogLine(b *testing.B) {
	const ns, rounds = "bench-first-line-", 9 // each side has its own namespace, because 0.7.0 deletes the PVCs of other directories
	baseline, dir := os.Getenv("BASELINE"), b.TempDir()
	if baseline == "" {
		b.Skip("set BASELINE to the absolute path of another millrace program")
	}
	shell := func(script string) {
		b.Helper()
		cmd := exec.CommandContext(b.Context(), "bash", "-ec", `k() { for n in ours baseline; do kubectl -n `+ns+`$n "${@/NS/`+ns+`$n}"; done; }; `+script)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			b.Fatalf("%s: %v\n%s", script, err, out)
		}
	}
	root, _ := filepath.Abs("../..")
	shell("mkdir ours baseline; go -C " + root + " build -ldflags=-s -o $PWD/ours/millrace .; cp " + baseline + " baseline/millrace; " +
		"k create namespace NS; k wait --for=create serviceaccount/default")
	b.Cleanup(func() { _, _ = kubectl("", "delete", "namespace", ns+"ours", ns+"baseline", "--wait=false") })
	shell(`cd ours; for d in $(seq 0 999); do mkdir -p src/$((d / 30))/$d; head -c 15000 /dev/urandom | base64 | split -b 1020 - src/$((d / 30))/$d/; done
		echo first >src/main; echo '{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: t}, spec: {workspaces: [{name: source}],
		  steps: [{name: s, image: busybox, command: [cat, /workspace/source/main]}]}}' >task.yaml
		cd src; git init -q; git add .; git -c user.name=n -c user.email=e@example.com -c gc.auto=0 commit -qm first; git repack -adq --window=0
		cp -a ../src ../task.yaml ../../baseline; sleep 3; git status; git -C ../../baseline/src status`)
	for _, name := range []string{"First", "Edit"} {
		b.Run(name, func(b *testing.B) {
			reportMedians(b, rounds, func(round int) map[string]float64 {
				seconds := map[string]float64{}
				for _, side := range [][]string{{"ours", "baseline"}, {"baseline", "ours"}}[round%2] {
					edit := fmt.Sprint(name, round)
					if shell("echo " + edit + " >" + side + "/src/main; k delete pods --all"); name == "First" {
						edit = ""
						shell("rm -rf " + side + "/cache/millrace/git; kubectl -n " + ns + side + " delete taskruns,pvc --all; sleep 2")
					} else if round == 0 { // so that Edit can run without First
						timeUntilFirstStep(b, filepath.Join(dir, side), ns+side, "task.yaml", "./src,git=true", "")
						shell("echo " + edit + " again >" + side + "/src/main")
					}
					shell("sync; sleep 1")
					seconds[side+"-s"] = timeUntilFirstStep(b, filepath.Join(dir, side), ns+side, "task.yaml", "./src,git=true", edit).seconds
				}
				seconds["ratio"] = seconds["ours-s"] / seconds["baseline-s"]
				return seconds
			})
		})
	}
}

// BenchmarkWorkingTree alternates a plain "millrace run" of the starter with the program that BASELINE names and its starter,
// in a repository of 20,000 files of 1 KB. It reports the seconds until the test's step starts, in a first run and after a one-file edit.
func BenchmarkWorkingTree(b *testing.B) {
	const ns, rounds = "bench-working-tree", 3
	dir, programs := b.TempDir(), map[string]string{"ours": program(b), "baseline": os.Getenv("BASELINE")}
	if programs["baseline"] == "" {
		b.Skip("set BASELINE to the absolute path of another millrace program")
	}
	shell := func(script string) string {
		b.Helper()
		cmd := exec.CommandContext(b.Context(), "bash", "-ec", script)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		if err != nil {
			b.Fatalf("%s: %v\n%s", script, err, out)
		}
		return string(out)
	}
	testimage.LoadGit(b)
	shell("kubectl create namespace " + ns + "; kubectl -n " + ns + " wait --for=create serviceaccount/default")
	b.Cleanup(func() { _, _ = kubectl("", "delete", "namespace", ns, "--wait=false") })
	shell(`mkdir ours; cd ours; for d in $(seq 0 999); do mkdir -p $((d / 30))/$d; head -c 15000 /dev/urandom | base64 | split -b 1020 - $((d / 30))/$d/; done
		git init -qb main; echo 'echo "started $(cat /proc/uptime)"' >test.sh; ` + programs["ours"] + ` init script
		git add .; git -c user.name=n -c user.email=e@example.com -c gc.auto=0 commit -qm first; git repack -adq --window=0
		git remote add origin https://git.example.com/team/app; git update-ref refs/remotes/origin/main HEAD
		cp -a . ../baseline; (cd ../baseline; rm -r .tekton; ` + programs["baseline"] + ` init script); sleep 2; git status; git -C ../baseline status`)
	reportMedians(b, rounds, func(round int) map[string]float64 {
		seconds := map[string]float64{}
		shell("rm -rf cache; kubectl -n " + ns + " delete pipelineruns,pods,pvc --all")
		for _, kind := range []string{"first", "edit"} {
			for _, side := range [][]string{{"ours", "baseline"}, {"baseline", "ours"}}[round%2] {
				out := shell(fmt.Sprintf(`cd %s; echo %s %d >edited; sync; sleep 2; cat /proc/uptime; XDG_CACHE_HOME=%s/cache %s run -n %s --plain`,
					side, kind, round, dir, programs[side], ns))
				var before, after float64
				_, started, _ := strings.Cut(out, "] started ")
				if _, err := fmt.Sscan(strings.Fields(out)[0]+" "+started, &before, &after); err != nil {
					b.Fatalf("%v:\n%s", err, out)
				}
				seconds[kind+"-"+side+"-s"] = after - before
				b.Log(kind, side, regexp.MustCompile(`Uploaded.*`).FindString(out))
			}
			seconds[kind+"-ratio"] = seconds[kind+"-ours-s"] / seconds[kind+"-baseline-s"]
		}
		return seconds
	})
}

func reportMedians(b *testing.B, rounds int, measure func(round int) map[string]float64) {
	b.Helper()
	samples := map[string][]float64{}
	for round := range rounds {
		for unit, value := range measure(round) {
			samples[unit] = append(samples[unit], value)
		}
	}
	for unit, values := range samples {
		slices.Sort(values)
		b.Logf("%s: %.2f", unit, values)
		b.ReportMetric(values[rounds/2], unit)
	}
}

type uploadCost struct{ seconds, peakMiB, sentKB float64 }

// timeUntilFirstStep runs "millrace run" once. Unless edit is empty, the command must send one file, in which the step must find that line.
func timeUntilFirstStep(b *testing.B, dir, ns, file, source, edit string) (cost uploadCost) {
	b.Helper()
	// Read the peak RSS from /proc, because the value that wait4 reports includes the memory of the parent process.
	cmd := exec.CommandContext(b.Context(), "bash", "-c", `XDG_CACHE_HOME=$PWD/cache ./millrace run -f `+file+` -w source=`+source+` -n `+ns+` & p=$!
		while peak=$(grep -s VmHWM /proc/$p/status); do last=$peak; sleep 0.2; done; wait $p && echo $last`)
	var stderr strings.Builder
	cmd.Dir, cmd.Stderr = dir, &stderr
	stdout, err := cmd.StdoutPipe()
	start := time.Now()
	if err != nil || cmd.Start() != nil {
		b.Fatal("cannot start millrace run")
	}
	lines := bufio.NewReader(stdout)
	first, _ := lines.ReadString('\n')
	cost.seconds = time.Since(start).Seconds()
	rest, _ := io.ReadAll(lines)
	_, peak, _ := strings.Cut(string(rest), "VmHWM:")
	_, err = fmt.Sscan(peak, &cost.peakMiB)
	if err = cmp.Or(cmd.Wait(), err); err == nil && edit != "" {
		_, sent, _ := strings.Cut(stderr.String(), ": 1 changed, ")
		var unit string
		_, err = fmt.Sscan(sent, &cost.sentKB, &unit)
		cost.sentKB *= map[string]float64{"kB": 1, "MB": 1000}[unit]
	}
	if err != nil || !strings.HasPrefix(first, "[s] "+edit) {
		b.Fatalf("%v; millrace run printed:\n%s%s%s", err, &stderr, first, rest)
	}
	cost.peakMiB /= 1024
	return cost
}
