//go:build e2e

package e2e

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// goBuild copies this repository, edits one file, tests two packages and builds an example. The toolchain and the module
// mirror come from the host. Its last step checks that the program has the edit.
const goBuild = `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: go, annotations: {millrace.dev/cache-repository: "$REGISTRY/caches", millrace.dev/cache: "$CACHE"}}
spec:
  workspaces: [{name: source, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}]
  taskRunTemplate:
    podTemplate:
      volumes: [{name: repo, hostPath: {path: $REPO}}, {name: goroot, hostPath: {path: $GOROOT}}, {name: proxy, hostPath: {path: $PROXY}}]
      env: [{name: GOPROXY, value: "file:///proxy"}, {name: GOSUMDB, value: "off"}, {name: GOTOOLCHAIN, value: local},
        {name: CGO_ENABLED, value: "0"}, {name: HOME, value: /root}, {name: GOPATH, value: /go}]
  pipelineSpec:
    workspaces: [{name: source}]
    tasks:
    - name: clone
      workspaces: [{name: source}]
      taskSpec:
        stepTemplate: &step
          workingDir: $(workspaces.source.path)
          volumeMounts: [{name: repo, mountPath: /repo}, {name: goroot, mountPath: /goroot}, {name: proxy, mountPath: /proxy}]
        steps:
        - image: busybox
          script: cp -r /repo/. .; echo 'func init() { println("$(context.pipelineRun.uid)") }' >>examples/pods/main.go
    - name: test
      runAfter: [clone]
      workspaces: [{name: source}]
      taskSpec: {stepTemplate: *step, steps: [{image: busybox, script: /goroot/bin/go test ./predicate ./transform}]}
    - name: build
      runAfter: [test]
      workspaces: [{name: source}]
      taskSpec:
        stepTemplate: *step
        steps: [{image: busybox, script: "/goroot/bin/go build -o app ./examples/pods; grep -qF $(context.pipelineRun.uid) app"}]
`

// BenchmarkGoBuild times goBuild from its creation to its success. Each round runs it on Tekton, if TEKTON is the kubeconfig of
// another devcluster, and then on Millrace: without a cache, with an empty cache, and with that cache.
func BenchmarkGoBuild(b *testing.B) {
	ours, tekton, repo, registry := os.Getenv("KUBECONFIG"), os.Getenv("TEKTON"), b.TempDir(), startPlainRegistry(b)
	shell := func(kubeconfig, stdin, script string) string {
		cmd := exec.Command("bash", "-eo", "pipefail", "-c", `k() { kubectl -n bench-builds "$@"; }; `+script)
		cmd.Env, cmd.Stdin, cmd.Stderr = append(os.Environ(), "KUBECONFIG="+kubeconfig), strings.NewReader(stdin), os.Stderr
		out, err := cmd.Output()
		if err != nil {
			b.Fatalf("%s: %v\n%s", script, err, out)
		}
		return strings.TrimSpace(string(out))
	}
	for _, cluster := range slices.Compact([]string{ours, cmp.Or(tekton, ours)}) {
		shell(cluster, "", "k create namespace bench-builds; k wait --for=create serviceaccount/default")
		b.Cleanup(func() { shell(cluster, "", "k delete namespace bench-builds") })
	}
	shell(ours, "", "git -C ../.. archive HEAD | tar -x -C "+repo+"; k create secret docker-registry login --docker-username=ci --docker-password=canary "+
		"--docker-server="+registry.host+`; k patch serviceaccount default -p '{"secrets": [{"name": "login"}]}'`)
	run := strings.NewReplacer("$REGISTRY", registry.host, "$REPO", repo, "$GOROOT", shell("", "", "go env GOROOT"),
		"$PROXY", shell("", "", "go env GOMODCACHE")+"/cache/download").Replace(goBuild)
	rounds, _ := strconv.Atoi(os.Getenv("ROUNDS"))
	samples := map[string][]float64{}
	for round := range cmp.Or(rounds, 5) {
		// Empty the registry, which would otherwise have some of the first run's layers already.
		shell("", "", "rm -rf "+registry.storage+"/docker")
		cache := fmt.Sprintf("test, build: go-build-%d=/root/.cache/go-build, go-mod-%[1]d=/go/pkg/mod", round)
		for _, side := range []struct{ name, cluster, cache string }{
			{"tekton", tekton, ""}, {"uncached", ours, ""}, {"first", ours, cache}, {"cached", ours, cache},
		} {
			if side.cluster == "" {
				continue
			}
			start := time.Now()
			shell(side.cluster, strings.Replace(run, "$CACHE", side.cache, 1),
				"k create -f -; k wait pipelinerun/go --for=jsonpath={.status.completionTime} --timeout=30m")
			seconds := time.Since(start).Seconds()
			reports := shell(side.cluster, "", `k wait pipelinerun/go --for=condition=Succeeded --timeout=0 >/dev/null
k get taskruns -o jsonpath='{.items[*].status.annotations.millrace\.dev/cache-reports}'
k delete pipelinerun go --cascade=foreground >/dev/null; sync; sleep 5`)
			fmt.Printf("%s %.1f s %s\n", side.name, seconds, reports)
			samples[side.name] = append(samples[side.name], seconds)
		}
	}
	for side, seconds := range samples {
		slices.Sort(seconds)
		b.ReportMetric(seconds[len(seconds)/2], side+"-s")
	}
}
