package library_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/reflector"
	"millrace/transform"
	"millrace/wire"
)

func TestInformerConfiguredWithWrongKindFailsBeforeCacheSync(t *testing.T) {
	clusterIP := []wire.Facet{wire.NewFacetOf[corev1.Service]("spec.clusterIP")}
	const wrongFacet = `facet "spec.clusterIP" is declared for k8s.io/api/core/v1.Service, not for "v1 Pod"; pass that kind's Go type`
	for name, c := range map[string]struct {
		config reflector.Config
		want   string
	}{
		"Kind":           {reflector.Config{Kind: "Pods"}, `Config.Kind is "Pods", but the resource has kind "Pod"; correct Config.Kind`},
		"facet":          {reflector.Config{Facets: clusterIP}, wrongFacet},
		"facet and Kind": {reflector.Config{Kind: "Pod", Facets: clusterIP}, wrongFacet},
	} {
		for _, format := range []wire.Format{wire.JSON, wire.Protobuf} {
			for _, list := range []struct{ empty, paged bool }{{false, false}, {false, true}, {true, false}, {true, true}} {
				t.Run(fmt.Sprintf("%s/%s/%+v", name, format, list), func(t *testing.T) {
					c.config.Format, c.config.PagedListOnly = format, list.paged
					out := informer{config: c.config, noPods: list.empty}.run(t)
					if !errors.Is(out.err, wire.ErrWrongKind) || !strings.Contains(out.err.Error(), c.want) || out.synced || out.log != "" {
						t.Errorf("got error %v, synced %t, log %q; want only the error %q", out.err, out.synced, out.log, c.want)
					}
				})
			}
		}
	}
}

func TestProtobufInformerFailsAtStartupIfTransformStripsANonexistentField(t *testing.T) {
	for _, paged := range []bool{false, true} {
		i := informer{config: reflector.Config{Format: wire.Protobuf, PagedListOnly: paged}, transform: transform.Cut(wire.Path{"status"}), noPods: true}
		if out := i.run(t); out.err != nil || !out.synced {
			t.Errorf("pods, paged %t: got error %v, synced %t", paged, out.err, out.synced)
		}
		i.resource = "configmaps"
		if out := i.run(t); !errors.Is(out.err, wire.ErrPath) || !strings.Contains(out.err.Error(), "strip field status from ConfigMap") || out.synced {
			t.Errorf("configmaps, paged %t: got error %v, synced %t; want ErrPath before syncing", paged, out.err, out.synced)
		}
	}
}
