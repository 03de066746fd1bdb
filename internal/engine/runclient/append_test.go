package runclient

import (
	"encoding/json"
	"fmt"
	"testing"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"

	"millrace/crds"
	"millrace/internal/base/collect"
)

// A status patch contains only the appended list elements, not the whole list.
func TestStatusAppendSendsOnlyNewElements(t *testing.T) {
	refs := []crds.ChildStatusReference{{Name: "a"}, {Name: "b"}, {Name: "c"}}
	before := crds.PipelineRunStatus{ChildReferences: refs[:1], SkippedTasks: []crds.SkippedTask{{Name: "s"}},
		Conditions: crds.Conditions{{Type: "Succeeded", Reason: "Started"}}, Annotations: map[string]string{"a/gone": "1", "kept": "1", "~changed": "1"}}
	after := before
	after.Annotations = map[string]string{"a/new": "", "kept": "1", "~changed": "2"}
	after.ChildReferences, after.SkippedTasks, after.Conditions = refs, nil, crds.Conditions{{Type: "Succeeded", Reason: "Running"}}
	patch, err := StatusAppend(before, after, "7")
	if err != nil {
		t.Fatal(err)
	}
	operations, err := jsonpatch.DecodePatch(patch)
	if err != nil {
		t.Fatal(err)
	}
	for version, fits := range map[string]bool{"7": true, "8": false} {
		raw, err := json.Marshal(map[string]any{"metadata": map[string]any{"resourceVersion": version}, "unknown": "kept", "status": before})
		if err != nil {
			t.Fatal(err)
		}
		patched, err := operations.Apply(raw)
		if fits != (err == nil) {
			t.Errorf("on version %s: %v", version, err)
		}
		if !fits {
			continue
		}
		var got struct {
			Status  crds.PipelineRunStatus `json:"status"`
			Unknown string                 `json:"unknown"`
		}
		if err := json.Unmarshal(patched, &got); err != nil {
			t.Fatal(err)
		}
		if !collect.Same(got.Status, after) || got.Unknown != "kept" {
			t.Errorf("%s makes %+v", patch, got)
		}
	}
}

func TestPatchThatAppendsToAStatusListHasConstantSize(t *testing.T) {
	refs := make([]crds.ChildStatusReference, 200)
	for i := range refs {
		refs[i].Name = fmt.Sprintf("run-%03d", i)
	}
	size := func(n int) int {
		patch, err := StatusAppend(crds.PipelineRunStatus{ChildReferences: refs[:n]}, crds.PipelineRunStatus{ChildReferences: refs[:n+1]}, "7")
		if err != nil || patch == nil {
			t.Fatalf("append after %d elements: got %s, %v", n, patch, err)
		}
		return len(patch)
	}
	if first, last := size(1), size(199); first != last {
		t.Errorf("%d bytes, and %d for the last", first, last)
	}
}

// StatusAppend returns nil when it cannot express the change as an append, and the caller then sends a merge patch.
func TestStatusAppendReturnsNoPatchIfTheChangeIsNotAListAppend(t *testing.T) {
	refs := []crds.ChildStatusReference{{Name: "a"}, {Name: "b"}}
	one := crds.PipelineRunStatus{ChildReferences: refs[:1], ObservedGeneration: 1, PipelineSpec: &crds.PipelineSpec{Description: "1"}}
	for name, change := range map[string]func(*crds.PipelineRunStatus){
		"nothing": func(*crds.PipelineRunStatus) {},
		"a copy": func(s *crds.PipelineRunStatus) {
			s.ChildReferences = []crds.ChildStatusReference{{Name: "a"}, {Name: "b"}}
		},
		"a nested object, too": func(s *crds.PipelineRunStatus) {
			s.ChildReferences, s.PipelineSpec = refs, &crds.PipelineSpec{Description: "2"}
		},
	} {
		after := one
		change(&after)
		if patch, err := StatusAppend(one, after, "7"); patch != nil || err != nil {
			t.Errorf("%s: StatusAppend = %s, %v; want no patch and no error", name, patch, err)
		}
	}
	if patch, err := StatusAppend(crds.PipelineRunStatus{}, one, "7"); patch != nil || err != nil {
		t.Errorf("the first: %s %v", patch, err)
	}
}
