//go:build e2e

package e2e

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"
)

// BenchmarkAdvice runs each real build with generous guesses, once with empty caches and once with full ones. It then applies the
// advice of millrace resources to ROUNDS runs, of which the first has empty caches. It fails if a step is killed.
func BenchmarkAdvice(b *testing.B) {
	cli := b.TempDir() + "/millrace"
	benchShell(b, "", "go build -o "+cli+" ../..")
	rounds, _ := strconv.Atoi(os.Getenv("ROUNDS"))
	for _, build := range realBuilds(b) {
		b.Run(build.Name, func(b *testing.B) {
			dir := b.TempDir()
			benchShell(b, "", "testdata/builds/sources.sh "+build.Name+" "+dir)
			build.Mounts["repo"], build.setUp, build.Guess = dir+"/repo", setUp{Cache: true, Prestart: true}, true
			c := newBuildCluster(b, os.Getenv("KUBECONFIG"), dir, build.Mounts)
			c.reservedBy(b, build)
			b.ReportMetric(c.reservedBy(b, build), "MiB-before")
			out := benchShell(b, "", cli+" resources build -n bench-builds")
			fmt.Println(out)
			_, specs, _ := strings.Cut(out, "\ntaskRunSpecs:")
			build.Advice = "taskRunSpecs:" + strings.ReplaceAll(specs, "\n", "\n  ")
			benchShell(b, "", "k delete resolutionrequests --all; rm -rf "+c.storage+"/docker")
			for range cmp.Or(rounds, 7) {
				b.ReportMetric(c.reservedBy(b, build), "MiB-after")
			}
			fmt.Println(benchShell(b, "", cli+" resources build -n bench-builds | sed '/^$/q'"))
		})
	}
}

// reservedBy runs a build and keeps it. It returns the MiB that all of the run's pods have requested.
func (c buildCluster) reservedBy(b *testing.B, build realBuild) (mebibytes float64) {
	b.Helper()
	requests := benchShell(b, strings.Replace(c.manifest(b, build), "name: build\n", "generateName: build-\n", 1), `
run=$(k create -o name -f -); k wait $run --for=jsonpath={.status.completionTime} --timeout=30m >/dev/null
k wait $run --for=condition=Succeeded --timeout=0 >/dev/null || { k get taskruns; false; } >&2
k get pods -l tekton.dev/pipelineRun=${run#*/} -o jsonpath='{.items[*].spec.containers[*].resources.requests.memory}'`)
	for request := range strings.FieldsSeq(requests) {
		quantity := resource.MustParse(request)
		mebibytes += quantity.AsApproximateFloat64() / (1 << 20)
	}
	return mebibytes
}
