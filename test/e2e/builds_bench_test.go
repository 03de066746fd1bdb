//go:build e2e

package e2e

import (
	"cmp"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"text/template"
	"time"
)

// A realBuild is the data of testdata/builds/run.yaml.tmpl. Its last task checks that the output has the edit.
type realBuild struct {
	Name, Edit, KeyFile string
	Tasks               []buildTask
	Dirs                map[string]string // the directories to cache, by name
	Mounts              map[string]string // directories of the host, by their name in the steps' root directory

	Repository, Mirror string
	Cache              bool   // use Millrace's caches and prestart
	AddOn              string // the program of tekton-caches, if the run uses it
	Guess              bool   // give every step generous resources
	Advice             string // the run's taskRunSpecs
}

type buildTask struct{ Name, Script string }

func realBuilds(b *testing.B) []realBuild {
	b.Helper()
	host := map[string]string{"usr": "/usr", "lib": "/lib", "lib64": "/lib64"}
	return []realBuild{{
		Name: "go", KeyFile: "go.sum", Edit: `echo "func init() { println(\"$EDIT\") }" >>examples/pods/main.go`,
		Dirs:   map[string]string{"go-build": "/root/.cache/go-build", "go-mod": "/go/pkg/mod"},
		Mounts: map[string]string{"goroot": benchShell(b, "", "go env GOROOT"), "proxy": benchShell(b, "", "go env GOMODCACHE") + "/cache/download"},
		Tasks: []buildTask{
			{"test", "/goroot/bin/go test ./predicate ./transform"}, {"build", "/goroot/bin/go build -o app ./examples/pods; grep -qF $EDIT app"},
		},
	}, {
		Name: "npm", KeyFile: "package.json", Edit: `sed -i s/MIRROR/$MIRROR/g package-lock.json; echo "console.log('$EDIT')" >>main.ts`,
		Dirs: map[string]string{"npm": "/root/.npm", "tsc": "/root/tsc"}, Mounts: host,
		Tasks: []buildTask{{"build", `npm ci --registry=http://$MIRROR --no-audit --no-update-notifier; PATH=node_modules/.bin:$PATH
tsc --strict --target es2022 --moduleResolution node --noEmit --incremental --tsBuildInfoFile /root/tsc/state main.ts
esbuild --bundle --outfile=app main.ts; grep -qF $EDIT app`}},
	}, {
		Name: "make", KeyFile: "Makefile", Edit: `echo "char *edit = \"$EDIT\";" >>main.c`,
		Dirs: map[string]string{"ccache": "/root/.cache/ccache"}, Mounts: host,
		Tasks: []buildTask{{"build", `CC=gcc; test ! -d /root/.cache/ccache || CC="ccache gcc"; make -sj2 CC="$CC"; strings app | grep -F $EDIT`}},
	}}
}

func benchShell(b *testing.B, stdin, script string) string {
	b.Helper()
	cmd := exec.Command("bash", "-eo", "pipefail", "-c", `k() { kubectl -n bench-builds "$@"; }; `+script)
	cmd.Stdin, cmd.Stderr = strings.NewReader(stdin), os.Stderr
	out, err := cmd.Output()
	if err != nil {
		b.Fatalf("%s: %v\n%s", script, err, out)
	}
	return strings.TrimSpace(string(out))
}

// A buildCluster is a devcluster with a registry and a package mirror.
type buildCluster struct {
	testRegistry

	kubeconfig, mirror string
}

func newBuildCluster(b *testing.B, kubeconfig, dir string) buildCluster {
	b.Helper()
	b.Setenv("KUBECONFIG", kubeconfig)
	c := buildCluster{startPlainRegistry(b), kubeconfig, serveOnNode(b, http.FileServer(http.Dir(dir+"/mirror")))}
	benchShell(b, "", "k create namespace bench-builds")
	b.Cleanup(func() { benchShell(b, "", "k delete namespace bench-builds") })
	benchShell(b, "", "k create secret docker-registry login --docker-username=ci --docker-password=canary --docker-server="+c.host+`
k wait --for=create serviceaccount/default; k patch serviceaccount default -p '{"secrets": [{"name": "login"}]}'`)
	return c
}

func (c buildCluster) manifest(b *testing.B, build realBuild) string {
	b.Helper()
	build.Repository, build.Mirror = c.host+"/caches", c.mirror
	var yaml strings.Builder
	if err := template.Must(template.ParseFiles("testdata/builds/run.yaml.tmpl")).Execute(&yaml, build); err != nil {
		b.Fatal(err)
	}
	return yaml.String()
}

// run returns the seconds from the build's creation to its success.
func (c buildCluster) run(b *testing.B, side string, build realBuild) float64 {
	b.Helper()
	b.Setenv("KUBECONFIG", c.kubeconfig)
	manifest, start := c.manifest(b, build), time.Now()
	benchShell(b, manifest, "k create -f -; k wait pipelinerun/build --for=jsonpath={.status.completionTime} --timeout=30m")
	seconds := time.Since(start).Seconds()
	fmt.Printf("%s %s %.1f s %s\n", build.Name, side, seconds, benchShell(b, "", `
k wait pipelinerun/build --for=condition=Succeeded --timeout=0 >/dev/null || { k get taskruns; k logs -l tekton.dev/taskRun --all-containers; false; } >&2
k get taskruns -o jsonpath='{.items[*].status.annotations.millrace\.dev/cache-reports}'
k delete pipelinerun build --cascade=foreground >/dev/null; sync`))
	return seconds
}

// BenchmarkBuilds runs real builds in turn on Tekton and on Millrace. bench/README.md lists the variables that it reads.
func BenchmarkBuilds(b *testing.B) {
	for _, build := range realBuilds(b) {
		b.Run(build.Name, build.compare)
	}
}

func (build realBuild) compare(b *testing.B) {
	b.Helper()
	dir := b.TempDir()
	benchShell(b, "", "testdata/builds/sources.sh "+build.Name+" "+dir)
	build.Mounts["repo"] = dir + "/repo"
	cached, addOn := build, build
	cached.Cache, addOn.AddOn = true, os.Getenv("TEKTON_CACHES")
	ours, tekton := newBuildCluster(b, os.Getenv("KUBECONFIG"), dir), buildCluster{}
	if kubeconfig := os.Getenv("TEKTON"); kubeconfig != "" {
		tekton = newBuildCluster(b, kubeconfig, dir)
	}
	samples := map[string][]float64{}
	measure := func(side string, c buildCluster, build realBuild) {
		if c.kubeconfig != "" {
			samples[side] = append(samples[side], c.run(b, side, build))
		}
	}
	rounds, _ := strconv.Atoi(os.Getenv("ROUNDS"))
	slowRounds, _ := strconv.Atoi(os.Getenv("SLOW_ROUNDS"))
	for round := range cmp.Or(rounds, 5) {
		if slowRounds == 0 || round < slowRounds {
			measure("uncached", ours, build)
			benchShell(b, "", "k delete resolutionrequests --all; rm -rf "+ours.storage+"/docker")
			measure("first", ours, cached)
			measure("tekton", tekton, build)
		}
		measure("cached", ours, cached)
		if addOn.AddOn != "" && round == 0 {
			measure("add-on-first", tekton, addOn)
		}
		if addOn.AddOn != "" {
			measure("add-on", tekton, addOn)
		}
	}
	for side, seconds := range samples {
		slices.Sort(seconds)
		b.ReportMetric((seconds[len(seconds)/2]+seconds[(len(seconds)-1)/2])/2, side+"-s")
	}
}
