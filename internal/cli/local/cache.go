package local

import (
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"millrace/internal/files/uploads"
)

// KeepCaches applies the values of --cache. Each is a path relative to the uploaded directories, which a run gets from the previous run.
func (p *Plan) KeepCaches(dirs []string) error {
	for _, dir := range dirs {
		if len(p.sources) == 0 {
			return fmt.Errorf("--cache %s: the run uploads no directory; pass -w NAME=./DIR, or remove the flag", dir)
		}
		for i := range p.sources {
			if err := p.sources[i].keepCache(path.Clean(dir)); err != nil {
				return fmt.Errorf("--cache %s: %w", dir, err)
			}
		}
	}
	return nil
}

func (s *source) keepCache(dir string) error {
	inVolume := path.Join(s.into, dir)
	if path.IsAbs(dir) || !filepath.IsLocal(inVolume) || inVolume == "." || uploads.Within(s.into, inVolume) {
		return fmt.Errorf("name a directory inside the workspace, by its path from %s, such as node_modules", s.dir)
	}
	if slices.Contains(strings.Split(dir, "/"), ".git") {
		return errors.New(".git cannot be kept; use the option git=true of -w")
	}
	// A file that the user deletes would otherwise stay in the cache, and be tested.
	for _, e := range s.tree.Entries {
		if name := path.Join(s.into, e.Name); !e.Mode.IsDir() && (uploads.Within(name, inVolume) || uploads.Within(inVolume, name)) {
			return fmt.Errorf("a cache cannot overlap the upload, which has %s; add the directory to .gitignore, or name another", filepath.Join(s.dir, e.Name))
		}
	}
	s.caches = append(s.caches, inVolume)
	return nil
}
