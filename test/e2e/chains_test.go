//go:build e2e

package e2e

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"path"
	"strings"
	"testing"

	"millrace/test/util/fixture"
	"millrace/test/util/require"
)

const (
	chainsNamespace = "tekton-chains"
	imageDigest     = "05f95b26ed10668b7183c1e2da98610e91372fa9f510046d4ce5812addad86b5"
)

// imagePipeline builds an image between two other tasks. Its arguments are the run's name, the TaskRun that fails, and annotations.
const imagePipeline = `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: %[1]s, annotations: {%[3]s}}
spec:
  pipelineSpec:
    results:
    - {name: IMAGE_URL, value: $(tasks.build.results.IMAGE_URL)}
    - {name: IMAGE_DIGEST, value: $(tasks.build.results.IMAGE_DIGEST)}
    tasks:
    - {name: clone, taskSpec: {steps: [{name: clone, image: busybox, script: "true"}]}}
    - name: build
      runAfter: [clone]
      taskSpec:
        results: [{name: IMAGE_URL}, {name: IMAGE_DIGEST}]
        steps:
        - name: build
          image: busybox
          script: |
            test $(context.taskRun.name) != %[2]s
            mkdir -p /cache; echo >>/cache/file
            printf registry.example.com/app >$(results.IMAGE_URL.path)
            printf sha256:` + imageDigest + ` >$(results.IMAGE_DIGEST.path)
    - {name: test, runAfter: [build], taskSpec: {steps: [{name: test, image: busybox, script: "test $(context.taskRun.name) != %[2]s"}]}}
`

// A chainsSpace is a namespace whose runs Tekton Chains signs with key.
type chainsSpace struct {
	registrySpace

	key *ecdsa.PrivateKey
}

// The cluster needs Tekton Chains. The test replaces its key and settings, and stores signatures in the runs' annotations.
func TestChainsSignsOnlyCompleteProvenance(t *testing.T) {
	system, cli := space{t, chainsNamespace}, program(t)
	if system.must("get", "deployment", "tekton-chains-controller", "--ignore-not-found") == "" {
		t.Skip("Tekton Chains is not installed")
	}
	key, registry := fixture.Must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader)), startPlainRegistry(t)
	newSpace(t).allowPlainHTTP()
	file := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: fixture.Must(x509.MarshalPKCS8PrivateKey(key))})
	system.must("patch", "secret", "signing-secrets", "-p", fmt.Sprintf(`{"stringData": {"x509.pem": %q}}`, file))
	for name, format := range map[string]string{"Default": "in-toto", "SLSAv1": "slsa/v2alpha4"} {
		system.must("patch", "configmap", "chains-config", "-p", fmt.Sprintf(`{"data": {"artifacts.oci.storage": "", "artifacts.taskrun.format": %[1]q,
			"artifacts.pipelinerun.format": %[1]q, "artifacts.pipelinerun.enable-deep-inspection": "%[2]t"}}`, format, name != "Default"))
		system.must("delete", "pods", "--all")
		t.Run(name, func(t *testing.T) {
			for name, test := range map[string]func(chainsSpace, string){
				"Run": chainsSpace.runIsSigned, "Caches": chainsSpace.runWithCachesIsSigned, "Rerun": chainsSpace.rerunClaimsNoImage,
				"Failures": chainsSpace.listOfFailuresIsNotSigned,
			} {
				t.Run(name, func(t *testing.T) {
					t.Parallel()
					test(chainsSpace{newRegistrySpace(newSpace(t), registry), key}, cli)
				})
			}
		})
	}
}

func (s chainsSpace) runIsSigned(string) {
	s.create(fmt.Sprintf(imagePipeline, "r", "none", `millrace.dev/prestart: "true"`))
	s.wantWholeProvenance("r")
}

func (s chainsSpace) runWithCachesIsSigned(cli string) {
	for _, name := range []string{"cold", "warm"} {
		s.create(fmt.Sprintf(imagePipeline, name, "none", `millrace.dev/cache: "build: c=/cache", millrace.dev/cache-repository: `+s.host+"/"+s.ns))
		s.wantWholeProvenance(name)
	}
	require.Contains(s.t, s.cliOutput(cli, 0, "describe", "warm"), "Cache c of build: hit")
}

func (s chainsSpace) rerunClaimsNoImage(cli string) {
	s.create(fmt.Sprintf(imagePipeline, "late", "late-test", ""))
	s.create(fmt.Sprintf(imagePipeline, "early", "early-build", ""))
	s.untilPipelineRun("late", "Failed")
	s.untilPipelineRun("early", "Failed")

	reusesImage := s.rerunFailed(cli, "late")
	subjects, _ := s.provenance("pipelinerun/" + reusesImage)
	require.Equal(s.t, subjects, "")

	buildsImage := s.rerunFailed(cli, "early")
	s.untilPipelineRun(buildsImage, "Succeeded")
	subjects, _ = s.provenance("taskrun/" + buildsImage + "-build")
	require.Equal(s.t, subjects, "registry.example.com/app@"+imageDigest)

	s.wantWholeProvenance(path.Base(strings.TrimSpace(s.cliOutput(cli, 0, "rerun", "early"))))
	annotations := s.field("pipelinerun/"+buildsImage, "{.metadata.annotations}") // Chains has since signed a later run
	require.Contains(s.t, annotations, `"chains.tekton.dev/signed":"failed"`)
	require.Equal(s.t, strings.Contains(annotations, "chains.tekton.dev/signature"), false)
}

func (s chainsSpace) listOfFailuresIsNotSigned(string) {
	s.create(`
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r, annotations: {millrace.dev/keep-failed-log: "true"}}
spec:
  pipelineSpec:
    tasks: [{name: test, taskSpec: {steps: [{image: busybox, script: "echo line-$((6 * 7)); exit 1"}]}}]
    finally:
    - name: notify
      taskSpec:
        steps:
        - name: notify # Chains omits the script of a step without a name
          image: busybox
          env: [{name: FAILURES, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['millrace.dev/failures']"}}}]
          script: echo "$FAILURES"`)
	s.untilPipelineRun("r", "Failed")
	require.Contains(s.t, s.must("logs", "r-notify-pod"), "line-42")
	for _, object := range []string{"taskrun/r-notify", "pipelinerun/r"} {
		_, statement := s.provenance(object)
		require.Contains(s.t, statement, "FAILURES")
		require.Equal(s.t, strings.Contains(statement, "line-42"), false)
	}
}

// wantWholeProvenance checks that a PipelineRun and its task "build" both attest the image, and that the former covers every task.
func (s chainsSpace) wantWholeProvenance(run string) {
	s.t.Helper()
	s.untilPipelineRun(run, "Succeeded")
	stepImage := s.field("taskrun/"+run+"-build", "{.status.steps[0].imageID}")
	for object, parts := range map[string][]string{"pipelinerun/" + run: {`"clone"`, `"build"`, `"test"`}, "taskrun/" + run + "-build": {"/cache/file"}} {
		subjects, statement := s.provenance(object)
		require.Equal(s.t, subjects, "registry.example.com/app@"+imageDigest)
		require.Contains(s.t, statement, append(parts, stepImage[strings.LastIndex(stepImage, ":")+1:])...)
	}
}

// provenance waits until Chains has signed a run, verifies the signature, and returns the signed statement and its subjects.
func (s chainsSpace) provenance(object string) (subjects, statement string) {
	s.t.Helper()
	require.Equal(s.t, s.untilField(object, `{.metadata.annotations.chains\.tekton\.dev/signed}`, ""), "true")
	signature := s.field(object, `{.metadata.annotations.chains\.tekton\.dev/signature-`+path.Dir(object)+"-"+s.field(object, "{.metadata.uid}")+"}")
	var envelope struct { // DSSE
		PayloadType string
		Payload     []byte
		Signatures  []struct{ Sig []byte }
	}
	require.NoError(s.t, json.Unmarshal(fixture.Must(base64.StdEncoding.DecodeString(signature)), &envelope))
	sum := sha256.Sum256(fmt.Appendf(nil, "DSSEv1 %d %s %d %s", len(envelope.PayloadType), envelope.PayloadType, len(envelope.Payload), envelope.Payload))
	require.Equal(s.t, ecdsa.VerifyASN1(&s.key.PublicKey, sum[:], envelope.Signatures[0].Sig), true)
	var signed struct {
		Subject []struct {
			Name   string
			Digest struct{ SHA256 string }
		}
	}
	require.NoError(s.t, json.Unmarshal(envelope.Payload, &signed))
	for _, subject := range signed.Subject {
		subjects += subject.Name + "@" + subject.Digest.SHA256
	}
	return subjects, string(envelope.Payload)
}
