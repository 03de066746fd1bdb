package main

import (
	"fmt"
	"os"
	"strings"

	"millrace/internal/formats/buildtools"
	"millrace/internal/formats/podflag"
)

// buildCaches holds the caches whose tools need settings in the command's environment.
type buildCaches struct {
	entries []string // NAME=DIRECTORY
	root    string   // holds the directories that Millrace has chosen for them
}

func (c *buildCaches) addFlags(f podflag.Set) {
	f.Func(podflag.Cache, "a build cache, as `NAME=DIRECTORY`, whose tool gets its settings; may be repeated", repeatedFlag(&c.entries))
	f.StringVar(&c.root, podflag.CacheRoot, buildtools.Root, "`directory` of the caches at which tools are pointed")
}

// use adds the variables for the step's build caches. Call the returned function after the command.
// unused has a word NAME=VARIABLE for each cache that the step does without because of that variable.
func (c *buildCaches) use(lastingVolumes []string) (share func(), unused []string, _ error) {
	step := buildtools.Step{Root: c.root, Lasting: lastingVolumes}
	var chosen []string
	for _, entry := range c.entries {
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
