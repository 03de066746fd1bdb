package conversion

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"

	"millrace/crds"
	"millrace/internal/base/fastjson"
)

// maxMemoBytes is enough for both pipelines of the largest run, which etcd limits to 1.5 MiB by default.
const maxMemoBytes = 4 << 20

// A Memo converts encoded objects, and remembers the pipelines in recent PipelineRuns. The API server converts a whole run
// after every status write, so a run's pipeline would otherwise be converted once for each of its tasks.
//
// The zero value is ready to use. A Memo is safe for concurrent use.
type Memo struct {
	mu        sync.Mutex
	pipelines map[memoKey]json.RawMessage // the values are never modified
	bytes     int                         // the size of the entries
}

type memoKey struct {
	from, to string
	sum      [sha256.Size]byte // a cryptographic hash, because a collision would give a run the pipeline of another namespace
}

// Convert is like the function [Convert], for JSON text. An error names the object.
func (m *Memo) Convert(raw []byte, to string) ([]byte, error) {
	metadata := fastjson.Opaque{"managedFields": nil}
	object, err := fastjson.Object(raw, fastjson.Opaque{
		"metadata": metadata, "spec": {"pipelineSpec": nil}, "status": {"pipelineSpec": nil, "childReferences": nil},
	})
	aside, ok := m.setAside(object, to)
	if !ok {
		object, err = fastjson.Object(raw, fastjson.Opaque{"metadata": metadata})
		aside, _ = m.setAside(object, to) // only managedFields is undecoded now
	}
	if err != nil {
		return nil, fmt.Errorf("invalid JSON object: %w", err)
	}
	converted, err := Convert(object, to)
	if err != nil {
		names, _ := object["metadata"].(map[string]any)
		return nil, fmt.Errorf("%v %v/%v: %w", object["kind"], names["namespace"], names["name"], err)
	}
	for _, field := range aside {
		visitObject(converted, field.parent, func(parent map[string]any) { parent[field.name] = field.value })
	}
	return json.Marshal(converted)
}

// An encodedField is a field of metadata, spec or status, with its value in the target version.
type encodedField struct {
	parent, name string
	value        json.RawMessage
}

// setAside removes the undecoded fields from the object, and converts them. ok is false if one cannot be converted on its own.
func (m *Memo) setAside(object map[string]any, to string) (aside []encodedField, ok bool) {
	from, _ := object["apiVersion"].(string)
	// An annotation may restore a field anywhere in spec or status.
	separable := object["kind"] == crds.KindPipelineRun && !slices.ContainsFunc(slices.Collect(maps.Keys(annotationsOf(object))), Keeps)
	for _, parent := range []string{"metadata", "spec", "status"} {
		fields, _ := object[parent].(map[string]any)
		for name, field := range fields {
			value, undecoded := field.(json.RawMessage)
			if !undecoded {
				continue
			}
			if parent != "metadata" && !separable {
				return nil, false
			}
			if name == "pipelineSpec" { // the other fields are the same in both versions
				if value = m.convertPipeline(value, from, to); value == nil {
					return nil, false
				}
			}
			aside = append(aside, encodedField{parent: parent, name: name, value: value})
			delete(fields, name)
		}
	}
	return aside, true
}

// convertPipeline converts a pipelineSpec. It returns nil if that fails, or needs an annotation to be lossless.
func (m *Memo) convertPipeline(raw json.RawMessage, from, to string) json.RawMessage {
	key := memoKey{from: from, to: to, sum: sha256.Sum256(raw)}
	m.mu.Lock()
	known := m.pipelines[key]
	m.mu.Unlock()
	if known != nil {
		return known
	}
	spec, err := fastjson.Object(raw, nil)
	if err != nil || spec == nil {
		return nil
	}
	pipeline, err := Convert(map[string]any{"apiVersion": from, "kind": crds.KindPipeline, "metadata": map[string]any{}, "spec": spec}, to)
	if err != nil || len(annotationsOf(pipeline)) > 0 {
		return nil
	}
	converted, err := json.Marshal(pipeline["spec"])
	if err != nil {
		return nil
	}
	m.remember(key, converted)
	return converted
}

// remember starts with an empty map when the Memo is full. That costs each active run one conversion.
func (m *Memo) remember(key memoKey, pipeline json.RawMessage) {
	const entryBytes = 128 // the key, and the map's overhead
	size := cap(pipeline) + entryBytes
	if size > maxMemoBytes {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.pipelines == nil || m.bytes+size > maxMemoBytes {
		m.pipelines, m.bytes = map[memoKey]json.RawMessage{}, 0
	}
	m.pipelines[key], m.bytes = pipeline, m.bytes+size
}
