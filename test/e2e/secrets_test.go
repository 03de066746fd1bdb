//go:build e2e

package e2e

import (
	"encoding/base64"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"millrace/test/util/fixture"
	"millrace/test/util/require"
)

// A secretWay is one way in which a task gets a secret. Its Secret has the way's name.
type secretWay struct {
	task, spec, step string // fields of the pipeline task, its taskSpec and its step
	read             string // a command that prints the secret
}

func secretWays() map[string]secretWay {
	const workspace, inWorkspace = "workspaces: [{name: s}],", "cat $(workspaces.s.path)/value"
	return map[string]secretWay{
		"keyref":    {step: "env: [{name: V, valueFrom: {secretKeyRef: {name: keyref, key: value}}}],", read: `echo "$V"`},
		"envfrom":   {spec: "stepTemplate: {envFrom: [{secretRef: {name: envfrom}}]},", read: `echo "$value"`},
		"volume":    {spec: "volumes: [{name: v, secret: {secretName: volume}}],", step: "volumeMounts: [{name: v, mountPath: /v}],", read: "cat /v/value"},
		"workspace": {task: "workspaces: [{name: s, workspace: workspace}],", spec: workspace, read: inWorkspace},
		"projected": {task: "workspaces: [{name: s, workspace: projected}],", spec: workspace, read: inWorkspace},
		"template":  {read: `echo "$value"`},
		"git":       {read: `sed 's/.*:\(.*\)@.*/\1/' ~/.git-credentials`},
		"docker":    {read: `sed 's/.*"auth":"\([^"]*\)".*/\1/' ~/.docker/config.json | base64 -d | cut -d: -f2`},
		"obtained":  {step: "envFrom: [{configMapRef: {name: vault}}],", read: `set +x; echo "$sealed" | rev | "${MILLRACE_MASK:-cat}"`},
	}
}

// secretRun is the start of a PipelineRun that has no annotation for masking. Only the tasks git and docker have a login.
const secretRun = `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: leaky}
spec:
  taskRunTemplate: {serviceAccountName: plain}
  taskRunSpecs:
  - {pipelineTaskName: git, serviceAccountName: git}
  - {pipelineTaskName: docker, serviceAccountName: docker}
  - {pipelineTaskName: template, podTemplate: {env: [{name: value, valueFrom: {secretKeyRef: {name: template, key: value}}}]}}
  workspaces: [{name: workspace, secret: {secretName: workspace}}, {name: projected, projected: {sources: [{secret: {name: projected}}]}}]
  pipelineSpec:
    workspaces: [{name: workspace}, {name: projected}]
    results: [{name: url, value: $(tasks.keyref.results.url)}]
    finally:
    - name: notify
      taskSpec:
        steps:
        - image: busybox
          env: [{name: FAILURES, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['millrace.dev/failures']"}}}]
          script: echo "$FAILURES"
    tasks:
    - name: sidecar
      taskSpec:
        volumes: [{name: shared, emptyDir: {}}]
        sidecars:
        - {name: s, image: busybox, envFrom: [{secretRef: {name: sidecar}}], volumeMounts: [{name: shared, mountPath: /shared}],
           script: 'echo "printed $value"; touch /shared/printed; exec sleep 600'}
        steps: [{image: busybox, volumeMounts: [{name: shared, mountPath: /shared}], script: "until [ -e /shared/printed ]; do sleep 0.1; done"}]
`

// printSecret returns shell code that prints the variable SECRET in two random forms.
func printSecret(r *rand.Rand) string {
	forms := []string{
		`echo "printed $SECRET"`, `echo "printed $SECRET" >&2`, `(PS4='printed '; set -x; : "$SECRET")`, `echo printed; echo "ci:$SECRET" | base64`,
		`printf 'printed %.4s\033[m\033[K%s\n' "$SECRET" "${SECRET#????}"`, `printf 'printed '; printf '%s\000' $(echo "$SECRET" | fold -w1); echo`,
	}
	return forms[r.IntN(len(forms))] + "; " + forms[r.IntN(len(forms))]
}

// Steps print a secret, pass it on, cache it and fail. With default settings, it remains only in the results. SEED repeats a sample.
func (s registrySpace) secretsStayWhereStepsPutThem(cli string) {
	seed := uint64(1)
	if text := os.Getenv("SEED"); text != "" {
		seed = fixture.Must(strconv.ParseUint(text, 10, 64))
	} else if !testing.Short() {
		seed = rand.Uint64()
	}
	s.t.Logf("SEED=%d", seed)
	r, ways := rand.New(rand.NewPCG(seed, 0)), secretWays()
	secrets := s.plantSecrets(r, append(slices.Sorted(maps.Keys(ways)), "sidecar"))
	s.create(secretRun + leakyTasks(r, ways))
	s.create(s.cachingRun())
	s.untilPipelineRun("leaky", "Failed")
	s.untilPipelineRun("caching", "Succeeded")

	places := s.placesWithoutSecrets(cli)
	for name, secret := range secrets {
		if _, isTask := ways[name]; isTask {
			s.wantField("taskrun/leaky-"+name, ".status.results[0].value", "https://ci:"+secret+"@git.example.com")
		}
		require.Contains(s.t, places["the logs of leaky-"+name+"-pod"], "printed", "***")
		for place, text := range places {
			// A reader sees neither colour codes nor NULs.
			if text = strings.NewReplacer("\x1b[m\x1b[K", "", "\x00", "", "\uFFFD", "", `\x00`, "").Replace(text); strings.Contains(text, secret) ||
				strings.Contains(text, base64.StdEncoding.EncodeToString([]byte(secret))[:16]) {
				s.t.Errorf("the secret %q is in %s", name, place)
			}
		}
	}
	require.Contains(s.t, places["the logs of leaky-notify-pod"], "kept: StepFailed", "| printed")
	require.Contains(s.t, places["describe leaky"], "https://ci:***@git.example.com")
	require.Contains(s.t, places["describe caching"], "Cache fine of write: miss, saved", `cache "leak": not saved: a secret of the task is in`)
	require.Contains(s.t, places["the registry"], "harmless")
}

// plantSecrets creates the objects that the ways need, and returns their secrets.
func (s registrySpace) plantSecrets(r *rand.Rand, names []string) map[string]string {
	secrets, objects := map[string]string{}, "{apiVersion: v1, kind: ServiceAccount, metadata: {name: plain}}\n"
	for _, name := range names {
		secret := fmt.Sprintf("%016x%016x", r.Uint64(), r.Uint64())[:12+r.IntN(20)]
		switch secrets[name] = secret; name {
		case "git", "docker":
			objects += secretYAML(name, "kubernetes.io/basic-auth", "tekton.dev/"+name+"-0: https://git.example.com",
				map[string]string{"username": "ci-builder", "password": secret}) +
				"---\n{apiVersion: v1, kind: ServiceAccount, metadata: {name: " + name + "}, secrets: [{name: " + name + "}]}\n"
		case "obtained":
			sealed := []byte(secret)
			slices.Reverse(sealed)
			objects += fmt.Sprintf("---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: vault}, data: {sealed: %q}}\n", sealed)
		default:
			objects += secretYAML(name, "Opaque", "", map[string]string{"value": secret})
		}
	}
	s.create(objects + "---\n{apiVersion: v1, kind: ServiceAccount, metadata: {name: both}, secrets: [{name: git}, {name: login}]}")
	return secrets
}

// leakyTasks returns a task for each way, and two that get all of their results and fail. The second keeps its log.
func leakyTasks(r *rand.Rand, ways map[string]secretWay) (tasks string) {
	var urls []string
	for _, name := range slices.Sorted(maps.Keys(ways)) {
		w := ways[name]
		script := fmt.Sprintf(`SECRET=$(%s); %s; printf "https://ci:$SECRET@git.example.com" >$(results.url.path)`, w.read, printSecret(r))
		tasks += fmt.Sprintf("    - {name: %s, %s taskSpec: {%s results: [{name: url}], steps: [{image: busybox, %s script: %q}]}}\n",
			name, w.task, w.spec, w.step, script)
		urls = append(urls, "$(tasks."+name+".results.url)")
	}
	for _, task := range [][2]string{{"use", ""}, {"kept", `millrace.dev/keep-failed-log: "true"`}} {
		script := `for url in $URLS; do SECRET=${url##*:}; SECRET=${SECRET%@*}; ` + printSecret(r) + `; done; exit 1`
		tasks += fmt.Sprintf(`    - {name: %s, runAfter: [sidecar], params: [{name: urls, value: %q}],
      taskSpec: {metadata: {annotations: {%s}}, params: [{name: urls}], steps: [{image: busybox, env: [{name: URLS, value: $(params.urls)}], script: %q}]}}
`, task[0], strings.Join(urls, " "), task[1], script)
	}
	return tasks
}

// cachingRun writes a secret to a cache, with HOME in a registry workspace. Its log is not masked, which must not matter.
func (s registrySpace) cachingRun() string {
	const options = `millrace.dev/cache: "leak=/leak, fine=/fine", millrace.dev/mask-secrets: "false"`
	return s.pipelineRun("caching", options, `{name: write, workspaces: [{name: w}], taskSpec: {workspaces: [{name: w}], steps: [{image: busybox,
    env: [{name: HOME, value: $(workspaces.w.path)}], envFrom: [{secretRef: {name: envfrom}}],
    script: "echo $value >/leak/file; echo harmless | tee /fine/file >~/file"}]}}`, "") + "  taskRunTemplate: {serviceAccountName: both}\n"
}

// placesWithoutSecrets returns the text of each place in which no secret may be.
func (s registrySpace) placesWithoutSecrets(cli string) map[string]string {
	const records = `jsonpath={range .items[*]}{.metadata.annotations}{.status.annotations}{.status.conditions}{.status.sidecars}{end}`
	places := map[string]string{
		"the Events":              s.must("get", "events", "-o", "yaml"),
		"annotations or messages": s.must("get", "pipelineruns,taskruns,pods", "-o", records),
		"the metrics":             s.must("get", "--raw", "/api/v1/namespaces/tekton-pipelines/services/millrace-controller:metrics/proxy/metrics"),
		"the controller's log":    fixture.Must(kubectl("", "-n", "tekton-pipelines", "logs", "deployment/millrace-controller")),
		"the registry":            s.registryContent(),
	}
	for pod := range strings.FieldsSeq(s.field("pods", "{.items[*].metadata.name}")) {
		places["the logs of "+pod] = s.must("logs", pod, "--all-containers")
	}
	commands := []string{"describe leaky", "describe taskrun/leaky-git", "describe caching", "logs leaky", "why leaky", "rerun leaky --failed --dry-run"}
	for _, command := range commands {
		places[command], _ = millrace(s.t, cli, append(strings.Fields(command), "-n", s.ns)...) // the exit code may report the failed run
	}
	return places
}

// registryContent returns the uncompressed content of every blob.
func (s registrySpace) registryContent() string {
	var content []byte
	decoder := fixture.Must(zstd.NewReader(nil))
	defer decoder.Close()
	require.NoError(s.t, filepath.WalkDir(filepath.Join(s.storage, "docker/registry/v2/blobs"), func(file string, entry fs.DirEntry, _ error) error {
		if entry != nil && entry.Name() == "data" { // another test may delete a blob meanwhile
			blob, _ := os.ReadFile(file)
			plain, _ := decoder.DecodeAll(blob, nil) // a manifest is not compressed
			content = slices.Concat(content, blob, plain)
		}
		return nil
	}))
	return string(content)
}
