//go:build e2e

package e2e

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"maps"
	mathrand "math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"text/template"
	"time"

	"millrace/test/util/benchmark"
	"millrace/test/util/testcluster"
)

// A realBuild is the data of testdata/builds/run.yaml.tmpl. Its last task checks that the output has the edit.
type realBuild struct {
	setUp

	Name, Edit string
	Tasks      []buildTask
	Entries    string            // the annotation millrace.dev/cache
	Dirs       map[string]string // the directories to keep on a volume instead, by name
	Settings   map[string]string // the variables that make them safe there
	Mounts     map[string]string // directories of the host, by their name in the steps' root directory

	Repository, Mirror string
	Guess              bool   // give every step generous resources
	Advice             string // the run's taskRunSpecs

	sharedEdit string // another Edit, of code that all tasks use
}

type buildTask struct{ Name, Script string }

// A setUp says how a run is made faster.
type setUp struct {
	Cache, Prestart bool
	Volume          string // the directory of the host that keeps the caches
}

func realBuilds(b *testing.B) []realBuild {
	b.Helper()
	host := map[string]string{"usr": "/usr", "lib": "/lib", "lib64": "/lib64"}
	const goEdit = `echo "func init() { println(\"$EDIT\") }" >>`
	return []realBuild{{
		Name: "go", Edit: goEdit + "examples/pods/main.go", sharedEdit: goEdit + "wire/doc.go",
		Entries:  "go",
		Dirs:     map[string]string{"go-build": "/root/.cache/go-build", "go-mod": "/go/pkg/mod"},
		Settings: map[string]string{"GOFLAGS": "-count=1"},
		Mounts:   map[string]string{"goroot": benchShell(b, "", "go env GOROOT"), "proxy": benchShell(b, "", "go env GOMODCACHE") + "/cache/download"},
		Tasks: []buildTask{
			{"test", "/goroot/bin/go test ./predicate ./transform"}, {"build", "/goroot/bin/go build -o app ./examples/pods; grep -qF $EDIT app"},
		},
	}, {
		Name: "npm", Edit: `sed -i s/MIRROR/$MIRROR/g package-lock.json; echo "console.log('$EDIT')" >>main.ts`,
		Entries: "npm, tsc=/root/tsc",
		Dirs:    map[string]string{"npm": "/root/.npm/_cacache", "tsc": "/root/tsc"}, Mounts: host,
		Settings: map[string]string{"npm_config_prefer_online": "true"},
		Tasks: []buildTask{{"build", `npm ci --registry=http://$MIRROR --no-audit --no-update-notifier; PATH=node_modules/.bin:$PATH
tsc --strict --target es2022 --moduleResolution node --noEmit --incremental --tsBuildInfoFile /root/tsc/state main.ts
esbuild --bundle --outfile=app main.ts; grep -qF $EDIT app`}},
	}, {
		Name: "make", Edit: `echo "char *edit = \"$EDIT\";" >>main.c`,
		Entries: "ccache",
		Dirs:    map[string]string{"ccache": "/root/.cache/ccache"}, Mounts: host,
		Settings: map[string]string{"CCACHE_NODIRECT": "1", "CCACHE_COMPILERCHECK": "content"},
		Tasks: []buildTask{
			{"build", `CC=gcc; test ! -d ${CCACHE_DIR:-/root/.cache/ccache} || CC="ccache gcc"; make -sj2 CC="$CC"; strings app | grep -F $EDIT`}},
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

// newBuildCluster serves the packages in dir/mirror, and gives the steps access to the directories in claims.
func newBuildCluster(b *testing.B, kubeconfig, dir string, claims map[string]string) buildCluster {
	b.Helper()
	b.Setenv("KUBECONFIG", kubeconfig)
	password := rand.Text() // a word would occur in the cached files, and keep them from being saved
	c := buildCluster{startRegistryWithPassword(b, password), kubeconfig, serveOnNode(b, http.FileServer(http.Dir(dir+"/mirror")))}
	benchShell(b, "", `kubectl -n tekton-pipelines patch configmap config-defaults -p '{"data": {"workspace-plain-http": "`+c.host+`"}}'`)
	benchShell(b, "", "k create namespace bench-builds")
	b.Cleanup(func() { benchShell(b, "", "k delete namespace bench-builds") })
	benchShell(b, "", "k create secret docker-registry login --docker-username=ci --docker-password="+password+" --docker-server="+c.host+`
k wait --for=create serviceaccount/default; k patch serviceaccount default -p '{"secrets": [{"name": "login"}]}'`)
	if len(claims) > 0 {
		c.claim(b, claims)
	}
	return c
}

// claim creates a PVC for each directory of the host, with the directory's key as its name. A pod with a hostPath is not prestarted.
func (c buildCluster) claim(b *testing.B, dirs map[string]string) {
	b.Helper()
	const shape = `storageClassName: "", accessModes: [ReadWriteMany]`
	for name, dir := range dirs {
		volume := benchShell(b, fmt.Sprintf(`---
{apiVersion: v1, kind: PersistentVolume, metadata: {generateName: bench-}, spec: {%s, capacity: {storage: 1Gi},
  persistentVolumeReclaimPolicy: Retain, hostPath: {path: %q, type: Directory}, claimRef: {namespace: bench-builds, name: %s}}}`, shape, dir, name),
			"kubectl create -o name -f -")
		b.Cleanup(func() { benchShell(b, "", c.kubectl()+" delete --wait=false "+volume) })
		benchShell(b, fmt.Sprintf(`---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: %s}, spec: {%s, resources: {requests: {storage: 1Gi}}}}`, name, shape),
			"k create -f -")
	}
	benchShell(b, "", "k wait pvc --all --for=jsonpath={.status.phase}=Bound")
}

// kubectl returns the command for a cleanup, which may run after KUBECONFIG has changed.
func (c buildCluster) kubectl() string { return "kubectl --kubeconfig '" + c.kubeconfig + "'" }

// tune gives the engine its fastest feature flags until the benchmark ends.
func (c buildCluster) tune(b *testing.B) {
	b.Helper()
	setFlags := func(tuned bool) {
		benchShell(b, benchmark.FeatureFlags(tuned), c.kubectl()+" -n tekton-pipelines patch configmap feature-flags --patch-file /dev/stdin")
	}
	setFlags(true)
	b.Cleanup(func() { setFlags(false) })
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
	// A run ends when the kubelet polls its containers. Without a random pause, the next would always start at the same point of that second.
	if err := testcluster.Sleep(b.Context(), mathrand.N(time.Second)); err != nil {
		b.Fatal(err)
	}
	manifest, start := c.manifest(b, build), time.Now()
	benchShell(b, manifest, "k create -f -; k wait pipelinerun/build --for=jsonpath={.status.completionTime} --timeout=30m")
	seconds := time.Since(start).Seconds()
	if build.Prestart && benchShell(b, "", `k get pods -o jsonpath='{.items[*].metadata.annotations.millrace\.dev/late-values}'`) == "" {
		b.Fatalf("%s: no pod was prestarted: %s", side, benchShell(b, "", "k get events --field-selector type=Warning"))
	}
	reports := benchShell(b, "", `
k wait pipelinerun/build --for=condition=Succeeded --timeout=0 >/dev/null || { k get taskruns; k logs -l tekton.dev/taskRun --all-containers; false; } >&2
k get taskruns -o jsonpath='{.items[*].status.annotations.millrace\.dev/cache-reports}'
k delete pipelinerun build --cascade=foreground >/dev/null; sync`)
	fmt.Printf("%s %s %.1f s %s\n", build.Name, side, seconds, reports)
	if strings.Contains(reports, `"warning"`) {
		b.Fatalf("%s: a cache was not restored or saved", side)
	}
	return seconds
}

// BenchmarkBuilds runs real builds in turn on Tekton and on Millrace. bench/README.md lists the variables that it reads.
func BenchmarkBuilds(b *testing.B) {
	for _, build := range realBuilds(b) {
		b.Run(build.Name, build.compare)
	}
}

// A side is one row of the comparison.
type side struct {
	name    string
	cluster buildCluster
	setUp
}

// sides returns the set-ups to compare, on the clusters that the environment names. All of them share one volume.
func (build realBuild) sides(b *testing.B, dir string) (sides []side) {
	b.Helper()
	volume := cmp.Or(os.Getenv("VOLUME"), dir+"/volume")
	dirs := maps.Clone(build.Mounts)
	for name := range build.Dirs {
		dirs[name] = volume + "/" + name
		benchShell(b, "", "mkdir -p "+dirs[name])
	}
	ours := newBuildCluster(b, os.Getenv("KUBECONFIG"), dir, dirs)
	if kubeconfig := os.Getenv("TEKTON"); kubeconfig != "" {
		theirs := newBuildCluster(b, kubeconfig, dir, dirs)
		theirs.tune(b)
		sides = append(sides, side{"tekton-tuned-volume", theirs, setUp{Volume: volume}})
	}
	if kubeconfig := os.Getenv("BASELINE"); kubeconfig != "" {
		base := newBuildCluster(b, kubeconfig, dir, dirs)
		sides = append(sides, side{"baseline-caches", base, setUp{Cache: true}}, side{"baseline-caches-prestart", base, setUp{Cache: true, Prestart: true}})
	}
	return append(sides, side{"volume-prestart", ours, setUp{Volume: volume, Prestart: true}},
		side{"caches", ours, setUp{Cache: true}}, side{"caches-prestart", ours, setUp{Cache: true, Prestart: true}})
}

func (build realBuild) compare(b *testing.B) {
	b.Helper()
	dir := b.TempDir()
	benchShell(b, "", "testdata/builds/sources.sh "+build.Name+" "+dir)
	build.Mounts["repo"] = dir + "/repo"
	samples := map[string][]float64{}
	measure := func(s side, suffix, edit string) {
		build := build
		build.setUp, build.Edit = s.setUp, edit
		samples[s.name+suffix] = append(samples[s.name+suffix], s.cluster.run(b, s.name+suffix, build))
	}
	sides := build.sides(b, dir)
	for _, s := range sides { // the first side that uses a cache or the volume fills it
		if os.Getenv("UNCACHED") != "" && s.Volume != "" {
			measure(side{name: s.name, cluster: s.cluster}, "-unused", build.Edit)
		}
		measure(s, "-first", build.Edit)
	}
	rounds, _ := strconv.Atoi(os.Getenv("ROUNDS"))
	for range cmp.Or(rounds, 5) {
		for _, s := range sides {
			measure(s, "", build.Edit)
			if build.sharedEdit != "" {
				measure(s, "-shared-edit", build.sharedEdit)
			}
		}
	}
	for name, seconds := range samples {
		slices.Sort(seconds)
		b.ReportMetric((seconds[len(seconds)/2]+seconds[(len(seconds)-1)/2])/2, name+"-s")
	}
}
