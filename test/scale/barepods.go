package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"millrace/test/util/benchmark"
	"millrace/test/util/testcluster"
)

// barePods measures pod throughput without a controller, as a baseline. It directly creates n pods that resemble a TaskRun's pod.
func (s benchEnv) barePods(ctx context.Context, n int) (benchmark.Sample, error) {
	where := spread("pods")
	if err := s.createNamespaces(ctx, where); err != nil {
		return nil, err
	}
	spec, err := s.samplePod(ctx, where[0])
	if err != nil {
		return nil, err
	}
	before, err := s.apiServerUsage()
	if err != nil {
		return nil, err
	}
	start := time.Now()
	err = inParallel(ctx, n, func(ctx context.Context, i int) error {
		body, err := encodePod(&corev1.Pod{Name: fmt.Sprint("pod-", i), Spec: spec})
		if err != nil {
			return err
		}
		return s.core().Post().Namespace(where[i%len(where)]).Resource("pods").Body(body).
			SetHeader("Content-Type", runtime.ContentTypeProtobuf).SetHeader("Accept", runtime.ContentTypeProtobuf).Do(ctx).Error()
	})
	if err != nil {
		return nil, err
	}
	err = testcluster.Poll(ctx, "all pods to succeed", func() (bool, error) {
		var left corev1.PodList
		err := s.core().Get().Resource("pods").Param("fieldSelector", "status.phase!=Succeeded").Param("limit", "1").Do(ctx).Into(&left)
		return len(left.Items) == 0, err
	})
	if err != nil {
		return nil, err
	}
	took := time.Since(start)
	after, err := s.apiServerUsage()
	if err != nil {
		return nil, err
	}
	return benchmark.Sample{"rate": float64(n) / took.Seconds(), "api-cpu-each": (after.CPU - before.CPU) * 1000 / float64(n)}, s.clear(ctx, where)
}

// samplePod runs one TaskRun and returns its pod's spec, without the fields that Kubernetes filled in.
func (s benchEnv) samplePod(ctx context.Context, namespace string) (spec corev1.PodSpec, err error) {
	c, err := s.startShipped(ctx, "pods")
	if err != nil {
		return spec, err
	}
	defer c.stop(syscall.SIGTERM)
	run, err := s.createOne(ctx, "sample", namespace)
	if err != nil {
		return spec, err
	}
	if err := s.awaitPod(ctx, c, namespace, run); err != nil {
		return spec, err
	}
	var pod corev1.Pod
	if err := s.core().Get().Namespace(namespace).Resource("pods").Name(run + "-pod").Do(ctx).Into(&pod); err != nil {
		return spec, err
	}
	const token = "kube-api-access-"
	spec, spec.NodeName = pod.Spec, ""
	spec.Volumes = slices.DeleteFunc(spec.Volumes, func(v corev1.Volume) bool { return strings.HasPrefix(v.Name, token) })
	isToken := func(m corev1.VolumeMount) bool { return strings.HasPrefix(m.Name, token) }
	for i, container := range spec.Containers {
		spec.Containers[i].VolumeMounts = slices.DeleteFunc(container.VolumeMounts, isToken)
	}
	return spec, s.clear(ctx, []string{namespace})
}
