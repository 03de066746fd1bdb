package main

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"millrace/internal/formats/buildtools"
)

// useCaches adds the variables for the step's build caches. Call the returned function after the command.
// unused has a word NAME=VARIABLE for each cache that the step does without because of that variable.
func (s *stepRunner) useCaches() (share func(), unused []string, _ error) {
	step := buildtools.Step{Root: s.cacheRoot, Lasting: slices.Concat(s.workspaceDirs, s.lastingDirs)}
	var chosen []string
	for _, entry := range s.caches {
		name, dir, _ := strings.Cut(entry, "=")
		_ = os.MkdirAll(dir, 0o777) // it is missing only if the pod has no volume for the cache, and the step may not need it
		if kept, err := step.Use(name, dir); err != nil {
			return nil, nil, fmt.Errorf("setting up the cache %q: %w", name, err)
		} else if kept != "" {
			logf("warning: this step does not use the cache %q, because %s is %q; remove that variable to use the cache", name, kept, os.Getenv(kept))
			unused = append(unused, name+"="+kept)
		}
		if step.Chose(dir) {
			chosen = append(chosen, dir)
		}
	}
	return func() {
		for _, dir := range chosen {
			buildtools.Share(dir)
		}
	}, unused, nil
}
