package main

import (
	"context"
	"encoding/json"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/client-go/kubernetes/scheme"

	"millrace/test/util/testcluster"
)

// seed writes n completed runs and their pods directly to etcd, which avoids four API writes per run. The pods are bound to a node that has no kubelet.
// After every 1,000 runs, seed calls catchUp to wait for the API server to process them.
func (s benchEnv) seed(ctx context.Context, n int, where []string, catchUp func(context.Context) error) error {
	original := newCopier()
	const perBatch = 1000
	for from := 0; from < n; from += perBatch {
		s.progress("stored runs", from, n)
		err := inParallel(ctx, min(perBatch, n-from), func(ctx context.Context, i int) error {
			run, pod, err := original.entries(from+i, where[i%len(where)])
			if err != nil {
				return err
			}
			return s.EtcdPut(ctx, run, pod)
		})
		if err != nil {
			return err
		}
		if err := catchUp(ctx); err != nil {
			return err
		}
	}
	return nil
}

// entries encodes copy i of the run as JSON and its pod as protobuf, like the API server.
func (c copier) entries(i int, namespace string) (runEntry, podEntry testcluster.EtcdEntry, err error) {
	uid := uuid.NewUUID()
	runJSON, podJSON, err := c.copyOf(i, namespace, string(uid))
	if err != nil {
		return runEntry, podEntry, err
	}
	var run unstructured.Unstructured
	if err := run.UnmarshalJSON([]byte(runJSON)); err != nil {
		return runEntry, podEntry, err
	}
	run.SetUID(uid)
	run.SetGeneration(1)
	run.SetCreationTimestamp(metav1.Now())
	var pod corev1.Pod
	if err := json.Unmarshal([]byte(podJSON), &pod); err != nil {
		return runEntry, podEntry, err
	}
	pod.UID, pod.CreationTimestamp = uuid.NewUUID(), metav1.Now()

	runEntry.Key = []byte("/registry/tekton.dev/taskruns/" + namespace + "/" + run.GetName())
	podEntry.Key = []byte("/registry/pods/" + namespace + "/" + pod.Name)
	if runEntry.Value, err = run.MarshalJSON(); err == nil {
		podEntry.Value, err = encodePod(&pod)
	}
	return runEntry, podEntry, err
}

func encodePod(pod *corev1.Pod) ([]byte, error) {
	pod.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"}
	return runtime.Encode(protobuf.NewSerializer(scheme.Scheme, scheme.Scheme), pod)
}
