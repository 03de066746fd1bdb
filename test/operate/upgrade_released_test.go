//go:build e2e

package operate

import (
	"archive/tar"
	"bytes"
	"os"
	"strings"

	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

const strayTask = `{"apiVersion": "tekton.dev/v1", "kind": "Task", "metadata": {"name": "stray"},
	"spec": {"steps": [{"name": "s", "image": "busybox", "description": "says ok", "script": "echo ok"}]}}`

// holdGatedRuns starts runs that wait for a custom task. The returned function completes the
// custom tasks, and checks that the next task of each run succeeds at its first attempt.
func (p *installTest) holdGatedRuns() (check func()) {
	p.t.Helper()
	const resolverConfig = " -n tekton-pipelines-resolvers configmap cluster-resolver-config"
	sh(p.t, p.new.dir, "kubectl create"+resolverConfig+" --from-literal=default-kind=task --from-literal=default-namespace=")
	p.loadStrayBundle()
	p.createHeld("upgrade-gated.yaml")
	runs := []string{"f-relwd", "f-wdowner", "f-annot", "f-annot-pre", "f-resolver", "f-stray"}
	for _, run := range runs {
		p.held("wait --for=create customrun/" + run + "-gate --timeout=" + patience.String())
	}
	return func() {
		p.t.Helper()
		for _, run := range runs {
			p.held("patch customrun " + run + `-gate --subresource=status --type=merge -p '{"status":{"conditions":[{"type":"Succeeded","status":"True"}]}}'`)
		}
		for _, run := range runs {
			p.awaitReason(run, "Succeeded")
			p.wantHeld("get pods -l tekton.dev/pipelineRun="+run+" -o name", "pod/"+run+"-b-pod")
		}
		sh(p.t, p.new.dir, "kubectl delete"+resolverConfig)
		logf("%d runs that waited for a custom task succeeded", len(runs))
	}
}

// loadStrayBundle gives the cluster's registry a bundle whose Task has an unknown step field.
func (p *installTest) loadStrayBundle() {
	p.t.Helper()
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	must(p.t, w.WriteHeader(&tar.Header{Name: "stray", Mode: 0o644, Size: int64(len(strayTask))}))
	_, err := w.Write([]byte(strayTask))
	must(p.t, err)
	must(p.t, w.Close())
	bundle, err := mutate.Append(mutate.MediaType(empty.Image, types.OCIManifestSchema1), mutate.Addendum{
		Layer:       static.NewLayer(archive.Bytes(), types.OCIUncompressedLayer),
		Annotations: map[string]string{"dev.tekton.image.apiVersion": "v1", "dev.tekton.image.kind": "task", "dev.tekton.image.name": "stray"},
	})
	must(p.t, err)
	dir, err := layout.Write(p.t.TempDir(), empty.Index)
	must(p.t, err)
	must(p.t, dir.AppendImage(bundle))
	sh(p.t, p.new.dir, os.Getenv("LOAD_IMAGE")+" "+string(dir)+" bundle:1")
}

// namedMatrix is a run whose child is named after an include entry, which 0.8.0 does not expect.
const namedMatrix = `{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: named}, spec: {pipelineSpec: {tasks: [{
  name: test, matrix: {include: [{name: web, params: [{name: part, value: web}]}]},
  taskSpec: {params: [{name: part}], steps: [{name: s, image: busybox, script: "echo testing; until [ -e /tmp/go ]; do sleep 0.2; done"}]}}]}}}`

// checkRollbackPreflight tests `millrace preflight`, which users run before a rollback.
// The command must fail and name a run with a named matrix until that run completes, and must then pass.
func (p *installTest) checkRollbackPreflight(command string) {
	p.t.Helper()
	p.storeStepActionsAsBeta(command)
	command = withBuiltCLI(command, "0.8.0")
	p.held("create -f - <<<'---\n" + namedMatrix + "'")
	p.awaitLog("named-test-web", "testing")
	if s := shell(p.t, p.new.dir, command); s.code != 1 || !strings.Contains(s.out, "PipelineRun "+heldNamespace+"/named\n") {
		p.t.Errorf("%s: exit code %d, want 1 and the run's name:\n%s%s", command, s.code, s.out, s.stderr)
	}
	p.release("named-test-web")
	p.awaitReason("named", "Succeeded")
	sh(p.t, p.new.dir, command)
	p.new.run("kubectl apply -k ../mine") // store StepActions as v1 again
	logf("preflight listed the named matrix until its run had completed")
}
