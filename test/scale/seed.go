package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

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
	client := &http.Client{Timeout: time.Minute, Transport: &http.Transport{MaxIdleConnsPerHost: writers}}
	defer client.CloseIdleConnections()
	const perBatch = 1000
	for from := 0; from < n; from += perBatch {
		s.progress("stored runs", from, n)
		err := inParallel(ctx, min(perBatch, n-from), func(ctx context.Context, i int) error {
			run, pod, err := original.entries(from+i, where[i%len(where)])
			if err != nil {
				return err
			}
			if err := run.put(ctx, client); err != nil {
				return err
			}
			return pod.put(ctx, client)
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

// An entry is an object as etcd stores it.
type entry struct {
	Key   []byte `json:"key"`
	Value []byte `json:"value"`
}

// entries encodes copy i of the run as JSON and its pod as protobuf, like the API server.
func (c copier) entries(i int, namespace string) (runEntry, podEntry entry, err error) {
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

func (e entry) put(ctx context.Context, client *http.Client) error {
	body, err := json.Marshal(e)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, testcluster.EtcdURL+"kv/put", bytes.NewReader(body))
	if err != nil {
		return err
	}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	var reply bytes.Buffer
	if _, err := reply.ReadFrom(response.Body); err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("store %s in etcd: %s", e.Key, &reply)
	}
	return nil
}
