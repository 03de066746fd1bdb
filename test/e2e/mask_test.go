//go:build e2e

package e2e

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"millrace/test/util/fixture"
	"millrace/test/util/require"
)

// maskedRuns leaks secrets in a pipeline. Each value is the name of its kind, followed by maskedSuffix.
const maskedRuns = `
{apiVersion: v1, kind: ConfigMap, metadata: {name: public}, data: {motd: from-a-configmap}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: ci}, secrets: [{name: git}, {name: ssh}, {name: registry}]}
---
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: leak}
spec:
  workspaces: [{name: secret}, {name: projected}]
  volumes: [{name: volume, secret: {secretName: volume}}, {name: subpath, secret: {secretName: subpath}}]
  steps:
  - name: leak
    image: bash
    env: [{name: KEY_REF, valueFrom: {secretKeyRef: {name: keyref, key: value}}}]
    envFrom: [{secretRef: {name: envfrom}, prefix: FROM_}]
    volumeMounts: [{name: volume, mountPath: /volume}, {name: subpath, mountPath: /file, subPath: value}]
    script: |
      #!/bin/bash
      set -e
      session=$(printf 'registered%s' "${KEY_REF#keyref}" | $MILLRACE_MASK)
      registry=$(sed 's/.*"auth":"\([^"]*\)".*/\1/' ~/.docker/config.json | base64 -d | cut -d: -f2-)
      for value in "$KEY_REF" "$FROM_value" "$(cat /volume/value)" "$(cat /file)" "$(cat /workspace/secret/value)" "$(cat /workspace/projected/value)" \
        "$(cat /tekton/creds-secrets/git/password)" "$(sed -n 2p ~/.ssh/id_ssh)" "$registry" "$session"; do
        echo "plain $value" | tee -a /workspace/values
        (PS4='trace '; set -x; : "$value") 2>&1
        echo "base64 $(printf %s "$value" | base64 -w0)"
        url=$(for ((i = 0; i < ${#value}; i++)); do c=${value:i:1}; [[ $c = [a-z0-9-] ]] && printf $c || printf %%%02X "'$c"; done)
        echo "url $url" # one write, because CRI-O puts a line of stderr into an unfinished line of stdout
        echo "json ${value//\"/\\\"}" >&2
      done
      cat ~/.git-credentials ~/.ssh/id_ssh /workspace/projected/motd; echo
      echo "account $(cat /var/run/secrets/kubernetes.io/serviceaccount/token)"
  - name: later
    image: bash
    securityContext: {runAsUser: 1000}
    script: |
      cat /workspace/values
      echo "readable $(env | cat - /tekton/mask/handover /proc/[0-9]*/environ 2>/dev/null | grep -c 'keyref\|envfrom')"
      exit 1
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: masked, annotations: {millrace.dev/prestart: "true"}}
spec:
  taskRunTemplate: {serviceAccountName: ci}
  workspaces:
  - {name: secret, secret: {secretName: workspace}}
  - {name: projected, projected: {sources: [{configMap: {name: public}}, {secret: {name: projected}}]}}
  pipelineSpec:
    workspaces: [{name: secret}, {name: projected}]
    tasks:
    - {name: first, taskSpec: {steps: [{image: bash, script: sleep 2}]}}
    - {name: leak, runAfter: [first], taskRef: {name: leak}, workspaces: [{name: secret}, {name: projected}]}
`

const maskedSuffix = `-v4lue 'x"@/+`

func secretYAML(name, kind, annotations string, data map[string]string) string {
	raw := fixture.Must(json.Marshal(data))
	return fmt.Sprintf("---\n{apiVersion: v1, kind: Secret, metadata: {name: %s, annotations: {%s}}, type: %s, stringData: %s}\n", name, annotations, kind, raw)
}

func TestEachKindOfSecretIsMaskedInEachEncoding(t *testing.T) {
	t.Parallel()
	s, cli := newSpace(t), program(t)
	opaque := []string{"keyref", "envfrom", "volume", "subpath", "workspace", "projected"}
	for _, name := range opaque {
		s.create(secretYAML(name, "Opaque", "", map[string]string{"value": name + maskedSuffix}))
	}
	encode := func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
	s.create(secretYAML("git", "kubernetes.io/basic-auth", "tekton.dev/git-0: https://git.example.com",
		map[string]string{"username": "git", "password": "git" + maskedSuffix}) +
		secretYAML("ssh", "kubernetes.io/ssh-auth", "tekton.dev/git-0: git.example.com",
			map[string]string{"ssh-privatekey": "-----BEGIN KEY-----\nssh" + maskedSuffix + "\n-----END KEY-----\n"}) +
		secretYAML("registry", "kubernetes.io/dockerconfigjson", "",
			map[string]string{".dockerconfigjson": `{"auths": {"example.com": {"auth": "` + encode("robot:registry"+maskedSuffix) + `"}}}`}))
	s.create(maskedRuns)
	s.untilPipelineRun("masked", "Failed")

	kinds := slices.Concat(opaque, []string{"git", "ssh", "registry", "registered"})
	want := slices.Concat(slices.Repeat([]string{"plain ***", "trace : '***'", "base64 ***", "url ***", "json ***"}, len(kinds)),
		[]string{"https://git:***@git.example.com", "***", "from-a-configmap", "account ***"})
	lines := func(step string) []string { // sorted, because stdout and stderr have no fixed order
		return slices.Sorted(strings.SplitSeq(strings.TrimSpace(s.must("logs", "masked-leak-pod", "-c", step)), "\n"))
	}
	require.Equal(t, lines("step-leak"), slices.Sorted(slices.Values(want)))
	later := slices.DeleteFunc(lines("step-later"), func(line string) bool { return strings.Contains(line, "to HOME") })
	require.Equal(t, later, append(slices.Repeat([]string{"plain ***"}, len(kinds)), "readable 0"))

	logs, _ := millrace(t, cli, "logs", "-n", s.ns, "masked") // the exit code reports the failed run
	description, err := millrace(t, cli, "describe", "-n", s.ns, "masked")
	require.NoError(t, err)
	require.Contains(t, logs, "base64 ***")
	require.Contains(t, description, "plain ***")
	visible := logs + description + s.must("get", "pipelineruns,taskruns,pods,events", "-o", "json")
	for _, kind := range kinds {
		for _, leak := range []string{kind + "-v4lue", encode(kind + maskedSuffix), url.QueryEscape(kind + maskedSuffix)} {
			if strings.Contains(visible, leak) {
				t.Errorf("%q is visible", leak)
			}
		}
	}
}

func TestMaskingHidesInnerCredentialsAndSecretPaths(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	key := base64.StdEncoding.EncodeToString([]byte("-----BEGIN KEY-----\nfirstLine0123\nsecondLine456\n-----END KEY-----\n"))
	s.create(secretYAML("inner", "Opaque", "", map[string]string{
		"TOKEN": "aToken0123456789", "KUBE": "user:\n  client-key-data: " + key, "REMOTE": "https://userToken0123@git.example.com/app.git",
	}) + `---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: inner}
spec:
  taskSpec:
    volumes: [{name: inner, secret: {secretName: inner}}]
    steps:
    - image: bash
      envFrom: [{secretRef: {name: inner}}]
      volumeMounts: [{name: inner, mountPath: /etc/dbproxy}]
      script: |
        bash -xc '[[ given != "$TOKEN" ]]' 2>&1
        echo "${KUBE##* }" | base64 -d
        echo "${REMOTE%/*}"
        grep -l 'dbprox[y]\|REMOT[E]\|serviceaccoun[t]' /proc/[0-9]*/cmdline || echo no process matches
`)
	s.completes("taskrun/inner", "", "Succeeded")
	require.Equal(t, strings.TrimSpace(s.must("logs", "inner-pod")), "+ [[ given != *** ]]\n***\nhttps://***@git.example.com\nno process matches")
}

func TestRotatedSecretIsMasked(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(secretYAML("token", "Opaque", "", map[string]string{"value": "first-value"}) + `---
{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: rotate}, spec: {
  workspaces: [{name: w, secret: {secretName: token}}], taskSpec: {workspaces: [{name: w}], steps: [{name: print, image: bash, script: '
    old=$(cat /workspace/w/value); echo "old $old";
    until grep -q second /workspace/w/value; do sleep 0.1; done; echo "new $(cat /workspace/w/value), old $old"'}]}}}`)
	s.until("rotate", "the step runs", firstStepRuns)
	eventually(t, "the first line", func() bool { return s.must("logs", "rotate-pod") != "" })
	s.must("patch", "secret", "token", "-p", `{"stringData": {"value": "second-value"}}`)
	touches := 0
	eventually(t, "the second line", func() bool { // a change to the pod makes the kubelet update its volumes at once
		touches++
		s.must("annotate", "pod", "rotate-pod", "--overwrite", fmt.Sprint("touch=", touches))
		return strings.Contains(s.must("logs", "rotate-pod"), "new")
	})
	s.completes("taskrun/rotate", "", "Succeeded")
	require.Equal(t, strings.TrimSpace(s.must("logs", "rotate-pod")), "old ***\nnew ***, old ***")
}

// Each step and sidecar passes without masking. The file of the Secret "token" is readable only by root.
func TestMaskingFailsNoStepOrSidecar(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(secretYAML("token", "Opaque", "", map[string]string{"value": "first-value"}) + `---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  workspaces: [{name: w, secret: {secretName: token, defaultMode: 256}}]
  taskSpec:
    workspaces: [{name: w}]
    volumes: [{name: shared, emptyDir: {}}]
    sidecars:
    - {name: terminal, image: busybox, stdin: true, tty: true, envFrom: &token [{secretRef: {name: token}}],
       volumeMounts: &shared [{name: shared, mountPath: /s}],
       command: [sh, -c, 'test -t 1 && test -t 2 && echo "terminal $value"; touch /s/terminal; exec sleep 600']}
    - {name: default, image: busybox, envFrom: *token, volumeMounts: *shared, args: [sh, -c, 'echo "default $value"; touch /s/default; exec sleep 600']}
    - {name: native, image: busybox, restartPolicy: Always, envFrom: *token, script: 'echo "native $value"; exec sleep 600'}
    - {name: brief, image: busybox, envFrom: *token, script: 'printf "brief $value" | tee /dev/termination-log'}
    steps:
    - {name: unreadable, image: busybox, script: echo ran, securityContext: {runAsUser: 1000}}
    - name: small
      image: busybox
      computeResources: {limits: {memory: 24Mi}}
      script: dd if=/dev/zero of=/dev/null bs=19M count=1 2>/dev/null; cat /workspace/w/value; echo
    - name: background
      image: busybox
      volumeMounts: *shared
      script: sleep 600 & until [ -e /s/terminal -a -e /s/default ]; do sleep 0.1; done; echo ran`)
	s.completes("taskrun/run", "", "Succeeded")
	s.wantField("taskrun/run", `.status.sidecars[?(@.name=="brief")].terminated.message`, "brief ***")
	for container, want := range map[string]string{
		"step-unreadable": "ran", "step-small": "***", "step-background": "ran",
		"sidecar-terminal": "terminal ***", "sidecar-default": "default ***", "sidecar-native": "native ***", "sidecar-brief": "brief ***",
	} {
		eventually(t, "the log of "+container, func() bool { return s.must("logs", "run-pod", "-c", container) != "" })
		require.Equal(t, strings.TrimSpace(s.must("logs", "run-pod", "-c", container)), want)
	}
}

// The task "login" leaves a token from a Secret and one that it has obtained. No other task has a Secret.
const secretInWorkspace = `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: run, annotations: {millrace.dev/keep-failed-log: "true", millrace.dev/prestart: "true", %s}}
spec:
  workspaces: [{name: w, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}}]
  pipelineSpec:
    workspaces: [{name: w}]
    tasks:
    - name: login
      workspaces: [{name: w, subPath: login}]
      taskSpec:
        workspaces: &w [{name: w}]
        steps:
        - image: busybox
          envFrom: [{secretRef: {name: npm}}]
          script: cd /workspace/w; echo "A=$LEFT" >.env; echo "B=$(echo "$LEFT" | rev | $MILLRACE_MASK)" >>.env; sleep 2
    - name: build
      runAfter: [login]
      workspaces: *w
      taskSpec: {workspaces: *w, steps: [{image: busybox, script: 'mkdir -p /leak; cp /workspace/w/login/.env /leak'}]}
    - name: deploy
      runAfter: [build]
      workspaces: *w
      taskSpec:
        workspaces: *w
        steps:
        - {name: print, image: busybox, script: 'cat /workspace/w/login/.env; cp /workspace/w/login/.env /workspace/w/copy; rm -r /workspace/w/login; exit 1'}
        - {name: skipped, image: busybox, script: "true"}
    finally:
    - name: report
      workspaces: *w
      taskSpec:
        workspaces: *w
        steps: [{name: print, image: busybox, script: 'cat /workspace/w/copy; exit 1'}]
`

func TestSecretInAWorkspaceIsMaskedInLaterTasks(t *testing.T) {
	t.Parallel()
	wantSecretInWorkspaceMasked(newSpace(t), "")
}

func (s registrySpace) secretInWorkspaceIsMaskedAndNotCached(cli string) {
	wantSecretInWorkspaceMasked(s.space, "millrace.dev/workspace-repository: "+s.host+"/"+s.ns+
		`, millrace.dev/cache: "leak=/leak", millrace.dev/cache-branch: main`)
	s.expectParts(s.cliOutput(cli, 0, "describe", "run-build"), `cache "leak": not saved: a secret of the task is in .env`)
}

func wantSecretInWorkspaceMasked(s space, annotations string) {
	t := s.t
	s.create(secretYAML("npm", "Opaque", "", map[string]string{"LEFT": "tok7fQx2mVd9kLp"}) + "---" + fmt.Sprintf(secretInWorkspace, annotations))
	s.untilPipelineRun("run", "Failed")
	for _, task := range []string{"deploy", "report"} {
		require.Equal(t, strings.TrimSpace(s.must("logs", "run-"+task+"-pod", "-c", "step-print")), "A=***\nB=***")
		require.Contains(t, s.must("get", "taskrun", "run-"+task, "-o", `jsonpath={.status.annotations.millrace\.dev/failed-log}`), "A=***\nB=***")
		require.Equal(t, strings.Contains(s.must("get", "pod", "run-"+task+"-pod", "-o", "jsonpath={.spec}"), `"npm"`), false)
	}
}

// Twice these variables would exceed the kernel's limit of 2 MiB.
func TestLargeVariablesAndAKilledFilterCostNoLog(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	for _, name := range []string{"one", "two"} {
		data := map[string]string{"TOKEN_" + name: name + "-7fQx2mVd9kLp"}
		for i := range 6 {
			data[fmt.Sprint(name, i)] = strings.Repeat(fmt.Sprint(name, i), 25_000)
		}
		s.create(secretYAML(name, "Opaque", "", data))
	}
	s.create(`{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: run}, spec: {taskSpec: {steps: [
  {name: s, image: busybox, envFrom: [{secretRef: {name: one}}, {secretRef: {name: two}}],
   script: 'sleep 100 & kill -9 -1; echo $TOKEN_one $TOKEN_two ${#two5}'}]}}}`)
	s.completes("taskrun/run", "", "Succeeded")
	require.Equal(t, strings.TrimSpace(s.must("logs", "run-pod", "-c", "step-s")), "*** *** 100000")
}
