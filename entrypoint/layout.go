package main

import (
	"errors"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strconv"
)

// Entries of a step's run directory, next to its post file.
const (
	statusDir    = "status"   // exitCode and results/
	startedFile  = "started"  // exists once the step's container runs
	reportedFile = "reported" // the task results that the step reported
)

// layout locates the state of a pod's steps. Step i owns runDir/i, a volume
// that all other containers mount read-only.
type layout struct {
	runDir string
	steps  []string // container names in order
}

func (l *layout) addFlags(f *flag.FlagSet) {
	f.StringVar(&l.runDir, "run_dir", "/tekton/run", "`directory` with one numbered subdirectory per step")
	f.Func("steps", "comma-separated container `names` of all steps, in order", names(&l.steps))
}

func (l layout) path(step int, name string) string {
	return filepath.Join(l.runDir, strconv.Itoa(step), name)
}

// resultsOf returns the results directory of a step. Without -steps, all steps
// keep their state under sharedDir.
func (l layout) resultsOf(container, sharedDir string) string {
	if i := slices.Index(l.steps, container); i >= 0 {
		return filepath.Join(l.path(i, statusDir), "results")
	}
	return filepath.Join(sharedDir, container, "results")
}

// startedFiles lists the files that exist once all step containers run.
func (l layout) startedFiles() []string {
	files := make([]string, len(l.steps))
	for i := range files {
		files[i] = l.path(i, startedFile)
	}
	return files
}

// announceStart creates what other steps expect to exist from the start, and
// then marks this container as started.
func (s step) announceStart() error {
	if len(s.steps) == 0 {
		return nil
	}
	err := errors.Join(makeDir(filepath.Join(s.metadataDir, "results")), s.linkSteps())
	// Written after an error too, or the earlier steps would wait forever.
	return errors.Join(err, writeOver(s.ownFile(startedFile), ""))
}

// linkSteps fills this container's private /tekton/steps with a link to each
// step's status directory, by name and by index.
func (s step) linkSteps() error {
	if s.linksDir == "" {
		return nil
	}
	for i, container := range s.steps {
		for _, name := range []string{container, strconv.Itoa(i)} {
			if err := os.Symlink(s.path(i, statusDir), filepath.Join(s.linksDir, name)); err != nil {
				return err
			}
		}
	}
	return nil
}

// ownFile returns a path in this step's run directory.
func (s step) ownFile(name string) string { return filepath.Join(filepath.Dir(s.postFile), name) }
