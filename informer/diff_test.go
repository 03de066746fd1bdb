package informer_test

import (
	"encoding/json"
	"fmt"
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
		{"whole struct", `scale: {min: 1, max: 2}, x: 1`, `x: 1`, func(g *partialGadget) { g.Spec.Scale = scale{} }},
		{"new struct", `scale: {x: 1}`, `scale: {min: 0, max: 2, x: 1}`, func(g *partialGadget) { g.Spec.Scale.Max = 2 }},
		{"nil pointer", `count: {min: 1, x: 1}, x: 1`, `x: 1`, func(g *partialGadget) { g.Spec.Count = nil }},
		{"nil map", `colors: {a: b}, x: 1`, `x: 1`, func(g *partialGadget) { g.Spec.Colors = nil }},
		{"last key", `colors: {a: b}, x: 1`, `x: 1`, func(g *partialGadget) { delete(g.Spec.Colors, "a") }},
		{"edited item", unnamed, `parts: [{image: i, x: 1}, {image: k, x: 2}]`, func(g *partialGadget) { g.Spec.Parts[1].Image = "k" }},
		{"removed item", unnamed, `parts: [{image: j, x: 2}]`, func(g *partialGadget) { g.Spec.Parts = g.Spec.Parts[1:] }},
		{"rebuilt list", named, `parts: [{name: b, image: j, x: 2}, {name: c}, {name: a, x: 1}]`, func(g *partialGadget) {
			g.Spec.Parts = []part{{Name: "b", Image: "j"}, {Name: "c"}, {Name: "a"}}
		}},
		{"struct in an item", `parts: [{scale: {min: 1, x: 1}}]`, `parts: [{scale: {min: 0, x: 1}}]`, func(g *partialGadget) { g.Spec.Parts[0].Scale.Min = 0 }},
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

func TestPatchFindsTheItemsOfAListThatWasSortedBefore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gadgets, stored := startGadgets(t, newCluster(t), `spec: {parts: [{image: j, x: 1}, {image: i, x: 2}]}`, nil)
		g := cached(t, gadgets)
		g.Spec.Parts = []part{g.Spec.Parts[1], g.Spec.Parts[0], {Image: "new"}}
		require.NoError(t, gadgets.Patch(t.Context(), g, func() { g.Spec.Parts[0].Name = "first" }))
		require.Equal(t, stored(), parseGadget(t, `spec: {parts: [{name: first, image: i, x: 2}, {image: j, x: 1}, {image: new}]}`))
	})
}

func TestPatchThatCouldMixUpItemsIsRejected(t *testing.T) {
	for _, tc := range []struct {
		name, parts string
		change      func([]part) []part
	}{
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
				require.Contains(t, fmt.Sprint(err), ".spec.parts[", "has fields that the Go type lacks", "declare those fields")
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
		require.Contains(t, fmt.Sprint(err), "the object lacks the stored item .spec.parts[1]")
	})
}
