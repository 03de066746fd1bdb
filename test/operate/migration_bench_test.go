//go:build e2e

package operate

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"millrace/crds"
)

// BenchmarkTektonCPU measures how much CPU time an installed Tekton still uses while Millrace runs the pipelines. It reports that time as a
// fraction of what Tekton uses when it runs the same pipelines itself. It measures once with tasks of 1 s, and once with tasks of 30 s.
func BenchmarkTektonCPU(b *testing.B) {
	for _, seconds := range []int{1, 30} {
		b.Run(fmt.Sprint(seconds, "s"), func(b *testing.B) {
			var used [2][2]float64 // CPU seconds, indexed by who runs the pipelines (Tekton, Millrace) and by Tekton's process (controller, webhook)
			for b.Loop() {
				for i, engine := range []string{"tekton", "millrace"} {
					before := tektonCPU(b)
					runPipelines(b, engine, seconds)
					for j, after := range tektonCPU(b) {
						used[i][j] += after - before[j]
					}
				}
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(used[1][0]/used[0][0], "controller-ratio")
			b.ReportMetric((used[1][0]+used[1][1])/(used[0][0]+used[0][1]), "with-webhook-ratio")
		})
	}
}

// runPipelines runs five pipelines in a new namespace. It then waits 30 s, so that Tekton's remaining retries are measured too.
func runPipelines(b *testing.B, engine string, seconds int) {
	b.Helper()
	texts := templatesWithPVC()
	documents := strings.NewReplacer("sleep 1", fmt.Sprint("sleep ", seconds), "type: Directory", "type: DirectoryOrCreate").Replace(texts.task)
	for i := range 5 {
		documents += "---\n" + strings.ReplaceAll(texts.pipelineRun, "NAME", fmt.Sprint("p-", i))
	}
	file := filepath.Join(b.TempDir(), "runs.yaml")
	must(b, os.WriteFile(file, []byte(documents), 0o644))
	sh(b, "", fmt.Sprintf(`ns=cpu-$RANDOM; kubectl create namespace $ns; kubectl label namespace $ns %s=%s; kubectl -n $ns create -f %s
		kubectl -n $ns wait pipelineruns --all --for=condition=Succeeded --timeout=9m`, crds.LabelEngine, engine, file))
	time.Sleep(30 * time.Second)
}

// tektonCPU returns the CPU seconds that Tekton's controller and webhook have used. It reads /proc, because the test cluster's pods run on this machine.
func tektonCPU(b *testing.B) (seconds [2]float64) {
	b.Helper()
	for i, program := range []string{"controller", "webhook"} {
		id := sh(b, "", "kubectl -n "+system+" get pods -l app=tekton-pipelines-"+program+" -o jsonpath='{.items[0].metadata.uid}'")
		ticks := sh(b, "", "for file in $(grep -ls "+id+` /proc/[0-9]*/cgroup); do cat ${file%cgroup}stat; done | awk '{n += $14 + $15} END {print n / 100}'`)
		_, err := fmt.Sscan(ticks, &seconds[i])
		must(b, err)
	}
	return seconds
}
