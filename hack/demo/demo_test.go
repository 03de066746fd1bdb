package demo

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// fakeProgram is a script that replaces each program that the demo calls. It logs every call, except those that run uname or read the kubeconfig.
// It fails a few calls, such as "kubectl apply", so that the demo ends early.
const fakeProgram = `#!/bin/sh
call="${0##*/} $*"
case $call in
  'kubectl config current-context') echo mine; exit ;;
  *' config view '*) echo "$ENTRY"; exit ;;
  uname*) echo Darwin; exit ;;
esac
echo "$call${KIND_EXPERIMENTAL_PROVIDER:+ with $KIND_EXPERIMENTAL_PROVIDER}" >>"$LOG"
case $call in
  *architecture*) echo arm64 ;;
  *' get nodes '*) [ -n "$NODE" ] && echo "$NODE" ;;
  *' get deployment '*) [ -n "$INSTALLED" ] && echo "$INSTALLED" ;;
  *crd/tasks.tekton.dev*) echo "$TEKTON" ;;
  go*) echo localhost/millrace-demo:new ;;
  'minikube image ls'*) echo "$LOADED" ;;
  *' apply '*) grep -E 'images|"name"' .build/install/kustomization.yaml >>"$LOG"; exit 1 ;;
  *' namespace millrace-demo') [ -n "$OUTCOME" ] ;;
  *examples/pipeline.yaml*) echo pipelinerun/example ;;
  *' get pipelinerun/example '*) echo "$OUTCOME" ;;
  */proxy/metrics) [ -n "$METRICS" ] && echo "$METRICS" ;;
esac
`

// runDemo runs a copy of the demo script with fake programs that simulate a Mac. It returns the demo's output, its exit status and the log of program calls.
func runDemo(t *testing.T, env string) string {
	t.Helper()
	root := t.TempDir()
	files := map[string][]byte{"log": nil}
	for _, program := range []string{"kubectl", "kind", "minikube", "make", "go", "uname"} {
		files["bin/"+program] = []byte(fakeProgram)
	}
	for _, script := range []string{"hack/demo/demo.sh", "hack/demo/build.sh", "hack/demo/laptop.sh", "hack/demo/show.sh", "test/e2e/lib.sh"} {
		files[script] = must(os.ReadFile("../../" + script))
	}
	for name, content := range files {
		file := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, content, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	demo := exec.CommandContext(t.Context(), "bash", root+"/hack/demo/demo.sh")
	demo.Env = append(strings.Split(env, ","), "PATH="+root+"/bin:"+os.Getenv("PATH"), "LOG="+root+"/log")
	output, _ := demo.CombinedOutput() // the result includes the exit status
	return strings.ReplaceAll(string(output)+demo.ProcessState.String()+"\n"+string(must(os.ReadFile(root+"/log"))), root, "")
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestDemoInstallsOnlyIntoKindMinikubeOrAnExplicitCluster(t *testing.T) {
	const (
		kind     = "ENTRY=kind-dev ,NODE=kind://docker/dev/dev-control-plane"
		minikube = "ENTRY=work minikube.sigs.k8s.io,NODE=work"
		noRoot   = "starting a cluster needs root"
		apply    = "kubectl --context=mine apply"
		newImage = "newName: 'localhost/millrace-demo', newTag: 'new'"
	)
	for env, test := range map[string]struct{ want, unwanted []string }{
		kind: {want: []string{"make image PLATFORM=linux/arm64\n", "kind load image-archive /.build/image.tar --name dev\n", apply, newImage}},

		kind + ",KUBECONFIG=/k":                         {want: []string{"kind load", newImage}},
		kind + ",KUBECONFIG=/k,IMAGE=r.example/m:1":     {[]string{apply, "'r.example/m', newTag: '1'"}, []string{"make image", "kind load"}},
		kind + ",INSTALLED=localhost/millrace-demo:old": {[]string{"kind load", newImage}, []string{" delete "}},
		kind + ",INSTALLED=r.example/m:1":               {[]string{"already installed"}, []string{"make image", apply}},
		kind + ",TEKTON=crd/tasks.tekton.dev":           {[]string{"already exist"}, []string{"make image", apply}},
		"ENTRY=kind-dev ,NODE=kind://podman/dev/node":   {want: []string{"--name dev with podman\n"}},

		minikube + ",LOADED=localhost/millrace-demo:new": {
			want: []string{"minikube image load /.build/image.tar --profile work\n", newImage, "init-container"},
		},
		minikube: {[]string{"minikube did not load the image"}, []string{apply}},

		"ENTRY=production ":                                {[]string{noRoot}, []string{"--context"}},
		"ENTRY=minikube ":                                  {[]string{noRoot}, []string{"--context"}},
		"ENTRY=production ,IMAGE=r.example/m:1":            {[]string{noRoot}, []string{"--context"}},
		"ENTRY=production ,KUBECONFIG=/k":                  {[]string{"IMAGE= must name an image"}, []string{"--context"}},
		"ENTRY=production ,KUBECONFIG=/k,IMAGE=r/m:1":      {[]string{apply, "'r/m', newTag: '1'"}, []string{"make image"}},
		"ENTRY=kind-of-production ,NODE=aws:///zone/i-123": {[]string{"not a running kind cluster named of-production", noRoot}, []string{apply}},
		"ENTRY=kind-stopped ":                              {[]string{"not a running kind cluster named stopped", noRoot}, []string{apply}},
		"ENTRY=work minikube.sigs.k8s.io,NODE=other":       {[]string{"not a running minikube cluster named work", noRoot}, []string{apply}},
	} {
		got := runDemo(t, env)
		for _, text := range test.want {
			if !strings.Contains(got, text) {
				t.Errorf("%s: %q is missing from:\n%s", env, text, got)
			}
		}
		for _, text := range test.unwanted {
			if strings.Contains(got, text) {
				t.Errorf("%s: unexpected %q in:\n%s", env, text, got)
			}
		}
	}
}

func TestOnlyThePipelineDecidesWhetherTheDemoPasses(t *testing.T) {
	for env, want := range map[string][]string{
		`OUTCOME=True,METRICS=workqueue_depth{name="taskrun"} 7`: {"taskrun                        7\n", "exit status 0"},

		"OUTCOME=True":  {"Skipped: cannot read the metrics", "get --request-timeout=5s --raw", "What to try next", "exit status 0"},
		"OUTCOME=False": {"the example failed", "exit status 1"},
	} {
		got := runDemo(t, "ENTRY=kind-dev ,NODE=kind://docker/dev/dev-worker,INSTALLED=r.example/m:1,"+env)
		for _, text := range want {
			if !strings.Contains(got, text) {
				t.Errorf("%s: %q is missing from:\n%s", env, text, got)
			}
		}
	}
}
