package informer_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"millrace/informer"
	"millrace/reflector"
	"millrace/test/util/require"
	"millrace/transform"
	"millrace/wire"
)

// gadget declares all fields of a stored object, and partialGadget only some.
type gadget struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`

	Spec   map[string]any `json:"spec,omitempty"`
	Status map[string]any `json:"status,omitempty"`
}

type partialGadget struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		paused

		Count  *scale            `json:"count,omitempty"`
		Scale  scale             `json:"scale,omitzero"`
		Colors map[string]string `json:"colors,omitempty"`
		Parts  []part            `json:"parts,omitempty"`
	} `json:"spec,omitzero"`
	Status struct {
		Problem string `json:"problem,omitempty"`
	} `json:"status,omitzero"`
}

type paused struct {
	Paused bool `json:"paused,omitempty"`
}

type scale struct {
	Min int `json:"min"`
	Max int `json:"max"`
}

type part struct {
	Name  string `json:"name,omitempty"`
	Image string `json:"image,omitempty"`
	Scale scale  `json:"scale,omitzero"`
}

// startGadgets creates the gadget default/web, and returns an informer and a function that reads the stored spec and status.
func startGadgets(t *testing.T, c *cluster, stored string, strip transform.Func) (*informer.Informer[partialGadget], func() gadget) {
	t.Helper()
	c.Apply("gadgets/default/web", stored)
	partial := informer.New[partialGadget](c.group, informer.Config{Resource: gadgetResource, Reflector: reflector.Config{Kind: "gadget"}, Transform: strip})
	whole := informer.New[gadget](c.group, informer.Config{Resource: gadgetResource})
	c.start()
	return partial, func() gadget {
		g, _, err := whole.Fetch(t.Context(), web)
		require.NoError(t, err)
		return gadget{Spec: g.Spec, Status: g.Status}
	}
}

func parseGadget(t *testing.T, text string) (g gadget) {
	t.Helper()
	raw, err := yaml.YAMLToJSON([]byte(text))
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(raw, &g))
	return g
}

// Guarantee 5: the fields x and y are unknown to the Go type.
func TestPatchKeepsFieldsThatTheTypeLacks(t *testing.T) {
	const named, unnamed = `parts: [{name: a, image: i, x: 1}, {name: b, image: i, x: 2}]`, `parts: [{image: i, x: 1}, {image: j, x: 2}]`
	for _, tc := range []struct {
		name, spec, want string
		change           func(*partialGadget)
	}{
		{"last field of a struct", `paused: true, x: 1`, `x: 1`, func(g *partialGadget) { g.Spec.Paused = false }},
		{"nested struct", `scale: {min: 1, x: 1}`, `scale: {min: 0, x: 1}`, func(g *partialGadget) { g.Spec.Scale.Min = 0 }},
		{"unchanged zero", `scale: {min: 0, max: 2}`, `scale: {min: 0, max: 0}`, func(g *partialGadget) { g.Spec.Scale.Max = 0 }},
		{"whole struct", `scale: {min: 1, max: 2}, x: 1`, `scale: {min: 0, max: 0}, x: 1`, func(g *partialGadget) { g.Spec.Scale = scale{} }},
		{"new struct", `scale: {x: 1}`, `scale: {min: 0, max: 2, x: 1}`, func(g *partialGadget) { g.Spec.Scale.Max = 2 }},
		{"nil pointer", `count: {min: 1, x: 1}, x: 1`, `x: 1`, func(g *partialGadget) { g.Spec.Count = nil }},
		{"nil map", `colors: {a: b}, x: 1`, `x: 1`, func(g *partialGadget) { g.Spec.Colors = nil }},
		{"last key", `colors: {a: b}, x: 1`, `x: 1`, func(g *partialGadget) { delete(g.Spec.Colors, "a") }},
		{"appended item", unnamed, `parts: [{image: i, x: 1}, {image: j, x: 2}, {}]`, func(g *partialGadget) { g.Spec.Parts = append(g.Spec.Parts, part{}) }},
		{"removed item", unnamed, `parts: [{image: j, x: 2}]`, func(g *partialGadget) { g.Spec.Parts = g.Spec.Parts[1:] }},
		{"rebuilt list", named, `parts: [{name: c}, {name: a, image: i, x: 1}, {name: b, image: i, x: 2}]`, func(g *partialGadget) {
			g.Spec.Parts = []part{{Name: "c"}, {Name: "a", Image: "i"}, {Name: "b", Image: "i"}}
		}},
		{"known item", `parts: [{name: a, x: 1}, {name: b}]`, `parts: [{name: a, x: 1}, {name: c}]`, func(g *partialGadget) { g.Spec.Parts[1].Name = "c" }},
		{"replaced known item", `parts: [{name: a, image: ""}]`, `parts: [{name: c}]`, func(g *partialGadget) { g.Spec.Parts[0] = part{Name: "c"} }},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				gadgets, stored := startGadgets(t, newCluster(t), "spec: {"+tc.spec+"}", nil)
				g := cached(t, gadgets)
				require.NoError(t, gadgets.Patch(t.Context(), g, func() { tc.change(g) }))
				require.Equal(t, stored(), parseGadget(t, "spec: {"+tc.want+"}"))
			})
		})
	}
}

// Guarantee 5: the second patch cannot take the stored fields from the cache.
func TestPatchesInARowKeepFieldsThatTheTypeLacks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		gadgets, stored := startGadgets(t, c, `{spec: {paused: true, image: db}, status: {problem: paused, address: db-0}}`, nil)
		g, stale := cached(t, gadgets), cached(t, gadgets)
		c.TakeRequests()
		require.NoError(t, gadgets.Patch(t.Context(), g, func() { g.Spec.Paused = false }))
		require.Equal(t, len(c.TakeRequests()), 1)
		require.NoError(t, gadgets.PatchStatus(t.Context(), g, func() { g.Status.Problem = "" }))
		require.Equal(t, stored(), parseGadget(t, `{spec: {image: db}, status: {address: db-0}}`))
		pass(time.Second)
		if err := gadgets.Patch(t.Context(), stale, func() { stale.Spec.Paused = false }); !apierrors.IsConflict(err) {
			t.Errorf("patching a stale object returned %v, want a conflict", err)
		}
	})
}

func TestPatchKeepsFieldsThatTheTransformStripped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gadgets, stored := startGadgets(t, newCluster(t), `spec: {colors: {a: b, big: c}}`, transform.Cut(wire.Path{"spec", "colors", "big"}))
		g := cached(t, gadgets)
		require.NoError(t, gadgets.Patch(t.Context(), g, func() { delete(g.Spec.Colors, "a") }))
		require.Equal(t, stored(), parseGadget(t, `spec: {colors: {big: c}}`))
	})
}

func TestPatchOfAListThatWasSortedBefore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gadgets, stored := startGadgets(t, newCluster(t), `spec: {parts: [{image: j}, {image: i}]}`, nil)
		g := cached(t, gadgets)
		slices.Reverse(g.Spec.Parts)
		require.NoError(t, gadgets.Patch(t.Context(), g, func() { g.Spec.Parts[0].Name = "first" }))
		require.Equal(t, stored(), parseGadget(t, `spec: {parts: [{name: first, image: i}, {image: j}]}`))
	})
}

func TestPatchKeepsAStrippedFieldBesideTheOneThatItSets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gadgets, stored := startGadgets(t, newCluster(t), `spec: {scale: {min: 1}}`, transform.Cut(wire.Path{"spec"}))
		g := cached(t, gadgets)
		require.NoError(t, gadgets.Patch(t.Context(), g, func() { g.Spec.Scale.Max = 3 }))
		require.Equal(t, stored(), parseGadget(t, `spec: {scale: {min: 1, max: 3}}`))
	})
}

// Guarantee 5: the program has decided on these changes without the stored value.
func TestPatchOfAValueThatTheTransformHidIsRejected(t *testing.T) {
	const lastApplied = "kubectl.kubernetes.io/last-applied-configuration"
	redact := func(o *wire.Object) (*wire.Object, error) {
		return wire.Scan(wire.JSON, bytes.ReplaceAll(o.Bytes(), []byte("crimson"), []byte("***")))
	}
	for _, tc := range []struct {
		name, path string
		strip      transform.Func
		change     func(*partialGadget)
	}{
		{"counter", ".spec.scale.max", transform.Cut(wire.Path{"spec", "scale", "max"}), func(g *partialGadget) { g.Spec.Scale.Max++ }},
		{"in a stripped struct", ".spec.count.min", transform.Cut(wire.Path{"spec"}), func(g *partialGadget) { g.Spec.Count = &scale{Min: 7} }},
		{"map entry", ".spec.colors.big", transform.Cut(wire.Path{"spec", "colors", "big"}), func(g *partialGadget) { g.Spec.Colors["big"] = "new" }},
		{"nil map", ".spec.colors", transform.Cut(wire.Path{"spec", "colors", "big"}), func(g *partialGadget) { g.Spec.Colors = nil }},
		{"nil pointer", ".spec.count", transform.Cut(wire.Path{"spec", "count", "max"}), func(g *partialGadget) { g.Spec.Count = nil }},
		{"rewritten value", ".spec.colors.big", redact, func(g *partialGadget) { g.Spec.Colors["big"] += ",new" }},
		{"default transform", ".metadata.annotations." + lastApplied, nil, func(g *partialGadget) { metav1.SetMetaDataAnnotation(&g.ObjectMeta, lastApplied, "{}") }},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t)
				gadgets, _ := startGadgets(t, c, `{metadata: {annotations: {`+lastApplied+`: old}}, `+
					`spec: {scale: {min: 1, max: 5}, count: {min: 1, max: 5}, colors: {a: b, big: crimson}}}`, tc.strip)
				g := cached(t, gadgets)
				err := gadgets.Patch(t.Context(), g, func() { tc.change(g) })
				require.Contains(t, fmt.Sprint(err), tc.path+" has a value on the server that the object lacks", "Fetch", "use Apply")
				require.Equal(t, c.writes.take(), "")

				*g, _, err = gadgets.Fetch(t.Context(), web)
				require.NoError(t, err)
				require.NoError(t, gadgets.Patch(t.Context(), g, func() { tc.change(g) }))
			})
		})
	}
}

func TestPatchThatSetsAStrippedFieldToItsValueWritesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		gadgets, _ := startGadgets(t, c, `spec: {paused: true}`, transform.Cut(wire.Path{"spec"}))
		g := cached(t, gadgets)
		require.NoError(t, gadgets.Patch(t.Context(), g, func() { g.Spec.Paused = true }))
		require.Equal(t, c.writes.take(), "")
	})
}

// A mutating webhook can add to what a patch sends. The caller's copy then has the new resourceVersion, but not the addition.
func TestPatchDoesNotEraseAnItemThatItsCopyLacks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		widgets := c.startWidgets()
		w := cached(t, widgets)
		c.Apply("widgets/default/web", `metadata: {finalizers: [example.com/webhook]}`)
		pass(time.Second)
		w.ResourceVersion = cached(t, widgets).ResourceVersion
		err := widgets.Patch(t.Context(), w, func() { w.Finalizers = append(w.Finalizers, "example.com/mine") })
		require.Contains(t, fmt.Sprint(err), ".metadata.finalizers has items or fields on the server that the object lacks", "read the object again")
	})
}

func TestPatchThatCouldMixUpItemsIsRejected(t *testing.T) {
	for _, tc := range []struct {
		name, parts string
		change      func([]part) []part
	}{
		{"same name", `{name: ci, image: i, x: admin}`, func([]part) []part { return []part{{Name: "ci", Image: "j"}} }},
		{"reordered", `{image: i, x: 1}, {image: j, x: 2}`, func(parts []part) []part { return []part{parts[1], parts[0]} }},
		{"reordered and edited", `{name: a, image: i, x: 1}, {name: a, image: j, x: 2}`, func([]part) []part {
			return []part{{Name: "a", Image: "k"}, {Name: "a", Image: "l"}}
		}},
		{"edited into another item's value", `{image: j, x: 1}, {image: i}`, func([]part) []part { return []part{{Image: "k"}, {Image: "j"}} }},
		{"unknown false field", `{name: a, enabled: false}`, func([]part) []part { return []part{{Name: "c"}} }},
		{"replaced or renamed", `{name: a, x: 1}`, func([]part) []part { return []part{{Name: "c"}} }},
		{"unknown empty field", `{name: a, emptyDir: {}}`, func([]part) []part { return []part{{Name: "c"}} }},
		{"replaced without a name", `{image: i, scale: {min: 1}, x: 1}`, func([]part) []part { return []part{{Image: "j"}} }},
		{"edited or removed", `{image: i, x: 1}`, func([]part) []part { return []part{{Image: "j"}, {Image: "k"}} }},
		{"one of two that look alike", `{image: i, x: 1}, {image: i, x: 2}`, func(parts []part) []part { return parts[1:] }},
		{"one of two with a name", `{name: a, image: i, x: 1}, {name: a, x: 2}`, func([]part) []part { return []part{{Name: "a", Image: "j"}} }},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t)
				gadgets, _ := startGadgets(t, c, "spec: {parts: ["+tc.parts+"]}", nil)
				g := cached(t, gadgets)
				err := gadgets.Patch(t.Context(), g, func() { g.Spec.Parts = tc.change(g.Spec.Parts) })
				require.Contains(t, fmt.Sprint(err), ".spec.parts[", "has fields that the Go type lacks", "use Apply")
				require.Equal(t, c.writes.take(), "")
			})
		})
	}
}

func TestPatchOfAListThatLacksAStoredItemIsRejected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gadgets, _ := startGadgets(t, newCluster(t), `spec: {parts: [{name: a}, {name: b}]}`, nil)
		g := cached(t, gadgets)
		g.Spec.Parts = g.Spec.Parts[:1]
		err := gadgets.Patch(t.Context(), g, func() { g.Spec.Parts[0].Image = "i" })
		require.Contains(t, fmt.Sprint(err), ".spec.parts has items or fields on the server that the object lacks")
	})
}
