package main

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"millrace/bench/manager"
	"millrace/bench/server"
)

// managerCacheHeaps checks that crcache, with its default options, never uses much more memory than the stock cache.
func managerCacheHeaps() (all []experiment) {
	for _, c := range []struct {
		name     string
		resource server.Resource
		options  manager.Options
	}{
		{"configmaps", server.ConfigMaps, manager.Options{}},
		{"decoded", server.ConfigMaps, manager.Options{Transform: addEmptyList}},
		{"pods", server.Pods, manager.Options{}},
	} {
		for _, objects := range []int{100, 2000, manyPods} {
			name := fmt.Sprintf("crcache-%s-%d", c.name, objects)
			e := managerExperiment(name, server.Spec{Resource: c.resource, Objects: objects}, c.options, managerBench.measureHeap,
				metric{id: name + "-synced", unit: "MiB", target: 1.2, allowance: 1},
				metric{id: name + "-listed", unit: "MiB", target: 1.2, allowance: 1},
			)
			e.once = true
			all = append(all, e)
		}
	}
	return all
}

// addEmptyList is a transform that makes crcache keep a ConfigMap decoded, because protobuf cannot encode an empty list.
func addEmptyList(o any) (any, error) {
	if m, ok := o.(*corev1.ConfigMap); ok {
		m.Finalizers = []string{}
	}
	return o, nil
}

func (b managerBench) measureHeap(ctx context.Context) ([]float64, error) {
	synced := retained() - b.empty
	for range 2 {
		if n, err := b.ListAll(ctx); err != nil || n != b.server.Objects {
			return nil, fmt.Errorf("listed %d of %d objects: %w", n, b.server.Objects, err)
		}
	}
	return []float64{float64(synced) / (1 << 20), float64(retained()-b.empty) / (1 << 20)}, nil
}
