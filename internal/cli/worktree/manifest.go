package worktree

import (
	"bytes"
	"encoding/gob"
	"os"
	"path/filepath"

	"millrace/internal/files/uploads"
)

// keptManifests limits the manifests in the cache directory.
const keptManifests = 20

// A Manifest records what one command has uploaded, by Source.Root. A download compares the local files with it.
type Manifest map[string]*uploads.Tree

// Save keeps m for a later "millrace download". id is the run's crds.LabelUpload. Errors are ignored, because a download also works without m.
func (m Manifest) Save(id string) {
	dir := filepath.Join(CacheDir(), "manifests")
	var encoded bytes.Buffer
	if isShared := CacheDir() == os.TempDir(); isShared || len(m) == 0 {
		return
	}
	if os.MkdirAll(dir, 0o700) != nil || gob.NewEncoder(&encoded).Encode(m) != nil {
		return
	}
	_ = os.WriteFile(filepath.Join(dir, id), encoded.Bytes(), 0o600)
	saved, _ := os.ReadDir(dir)
	for _, old := range saved[:max(len(saved)-keptManifests, 0)] {
		_ = os.Remove(filepath.Join(dir, old.Name()))
	}
}

// LoadManifest returns what Save has kept, or nil.
func LoadManifest(id string) (m Manifest) {
	encoded, err := os.ReadFile(filepath.Join(CacheDir(), "manifests", filepath.Base(id)))
	if err != nil || CacheDir() == os.TempDir() || gob.NewDecoder(bytes.NewReader(encoded)).Decode(&m) != nil {
		return nil
	}
	return m
}
