package main

import (
	"archive/tar"
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"

	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/test/util/benchmark"
	"millrace/test/util/testcluster"
)

const buildAccount = "build"

// build measures one run of the build pipeline: its duration, and what it costs the cluster.
func build(ctx context.Context, s side, name string) (benchmark.Sample, error) {
	if err := s.prepareBuild(ctx); err != nil {
		return nil, err
	}
	return s.measureCost(ctx, func() error { return s.runBuild(ctx, name) })
}

func (s side) runBuild(ctx context.Context, name string) error {
	spec, digest := s.buildRun(name)
	run, err := s.run(ctx, "PipelineRun", name, spec)
	if got := run.Result(resultName(0)); err == nil && got != digest {
		return fmt.Errorf("the pipeline's result is %q, want %q", got, digest)
	}
	return err
}

// buildRun returns the spec of a run of the build pipeline, and the value that its results must have.
func (c *cluster) buildRun(name string) (spec object, digest string) {
	digest = fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(name)))
	claim := object{"accessModes": []string{"ReadWriteOnce"}, "resources": object{"requests": object{"storage": "1Gi"}}}
	template := object{"serviceAccountName": buildAccount}
	if name == firstBuild { // the scale workload puts copies of its pods on a node that is never ready
		template["podTemplate"] = object{"tolerations": []object{{"operator": "Exists", "effect": "NoExecute"}}}
	}
	return object{
		"pipelineSpec": buildPipeline(c.bundle), "params": []object{{"name": paramName(0), "value": digest}},
		"taskRunTemplate": template,
		"workspaces":      []object{{"name": "source", "volumeClaimTemplate": object{"spec": claim}}},
	}, digest
}

// prepareBuild publishes the Tasks, and creates a ServiceAccount with a registry credential. It then pulls the images with
// a first run, and measures the idle cluster. It does all of that once per cluster.
func (s side) prepareBuild(ctx context.Context) (err error) {
	if s.bundle != "" {
		return nil
	}
	if s.bundle, err = s.publishBundle(ctx); err != nil {
		return err
	}
	metadata := metav1.ObjectMeta{Name: buildAccount}
	secret := corev1.Secret{ObjectMeta: metadata, Type: corev1.SecretTypeDockerConfigJson, StringData: map[string]string{
		corev1.DockerConfigJsonKey: `{"auths": {"ci.example": {"username": "build", "password": "build"}}}`,
	}}
	if _, err := s.CoreV1().Secrets(s.namespace).Create(ctx, &secret, metav1.CreateOptions{}); err != nil {
		return err
	}
	account := corev1.ServiceAccount{ObjectMeta: metadata, Secrets: []corev1.ObjectReference{{Name: secret.Name}}}
	if s.hasGitLogin {
		account.Secrets = append(account.Secrets, corev1.ObjectReference{Name: gitLogin})
	}
	if _, err := s.CoreV1().ServiceAccounts(s.namespace).Create(ctx, &account, metav1.CreateOptions{}); err != nil {
		return err
	}
	if err := s.runBuild(ctx, firstBuild); err != nil {
		return err
	}
	if err := testcluster.Sleep(ctx, settleTime); err != nil {
		return err
	}
	return s.measureIdle(ctx)
}

const firstBuild = "first-build"

// publishBundle loads a bundle with the pipeline's Tasks into the devcluster's registry, and returns its reference by digest.
func (c *cluster) publishBundle(ctx context.Context) (string, error) {
	dir, err := os.MkdirTemp("", "bundle")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a leftover temporary directory does no harm
	if err := writeBundle(dir); err != nil {
		return "", err
	}
	return c.devcluster(ctx, "load-image.sh", dir, "10.99.0.1:5000/tasks:1")
}

// writeBundle writes an OCI layout with one layer for each Task.
func writeBundle(dir string) error {
	bundle := empty.Image
	for i, shape := range buildShapes() {
		spec := shape.spec(newTextSource(uint64(i)))
		task := encode(object{"apiVersion": "tekton.dev/v1", "kind": "Task", "metadata": object{"name": shape.name}, "spec": spec})
		var file bytes.Buffer
		archive := tar.NewWriter(&file)
		headerErr := archive.WriteHeader(&tar.Header{Name: shape.name, Size: int64(len(task))})
		_, err := archive.Write(task)
		if err := errors.Join(headerErr, err, archive.Close()); err != nil {
			return err
		}
		layer, err := tarball.LayerFromReader(&file) //nolint:staticcheck // the layer is small, so holding it in memory does no harm
		if err != nil {
			return err
		}
		annotations := map[string]string{"dev.tekton.image.apiVersion": "v1", "dev.tekton.image.kind": "task", "dev.tekton.image.name": shape.name}
		if bundle, err = mutate.Append(bundle, mutate.Addendum{Layer: layer, Annotations: annotations}); err != nil {
			return err
		}
	}
	path, err := layout.Write(dir, empty.Index)
	if err != nil {
		return err
	}
	return path.AppendImage(bundle)
}
