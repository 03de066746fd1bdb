package main

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"

	"millrace/internal/formats/podflag"
)

const (
	statusDir           = "status"   // holds exitCode, results/ and artifacts/
	postFileName        = "out"      // exists once the step has finished
	startedFile         = "started"  // exists once the step's container has started
	reportedResultsFile = "reported" // holds a resultRecord

	credentialCopiesFile = "home-files" // lists the credential files that the entrypoint copied to HOME
)

// Mount points that the controller gives every step.
const (
	workspaceDir      = "/workspace"
	writableLinksDir  = "/tekton/links"         // a writable mount of /tekton/steps
	writableScriptDir = "/tekton/script-source" // a writable mount of /tekton/scripts
)

// podLayout locates the state of a pod's steps. Step i owns runDir/i, a volume
// that all other containers mount read-only.
type podLayout struct {
	runDir         string
	stepContainers []string // container names in order
}

func (l *podLayout) addFlags(f podflag.Set) {
	f.StringVar(&l.runDir, podflag.RunDir, "/tekton/run", "`directory` with one numbered subdirectory per step")
	f.Func(podflag.Steps, "comma-separated container `names` of all steps, in order", commaListFlag(&l.stepContainers))
}

func (l podLayout) stepPath(step int, name string) string {
	return filepath.Join(l.runDir, strconv.Itoa(step), name)
}

// stepResultsDir returns the results directory of a step. It returns false if the pod has no such step.
func (l podLayout) stepResultsDir(container string) (string, bool) {
	i := slices.Index(l.stepContainers, container)
	if i < 0 {
		return "", false
	}
	return filepath.Join(l.stepPath(i, statusDir), "results"), true
}

func (l podLayout) startedFiles() []string {
	files := make([]string, len(l.stepContainers))
	for i := range files {
		files[i] = l.stepPath(i, startedFile)
	}
	return files
}

// applyDefaultPaths fills in the paths that follow from a step's index. The controller omits them,
// because every write of a pod stores all of its arguments again.
func (s *stepRunner) applyDefaultPaths(index int) {
	if index > 0 && len(s.waitFiles) == 0 {
		s.waitFiles = []string{s.stepPath(index-1, postFileName)}
	}
	s.index = index
	s.postFile = s.stepPath(index, postFileName)
	s.metadataDir = s.stepPath(index, statusDir)
	s.workspaceDirs = slices.Insert(s.workspaceDirs, 0, workspaceDir)
	if len(s.script) > 0 {
		s.scriptFile = cmp.Or(s.scriptFile, writableScriptDir+"/script-"+strconv.Itoa(index))
	}
}

// markContainerStarted creates the paths that other steps expect, then marks this container as started.
func (s *stepRunner) markContainerStarted() error {
	if len(s.stepContainers) == 0 {
		return nil
	}
	err := errors.Join(s.createOutputDirs(), s.createStepSymlinks())
	// Write the started file even after an error, or the earlier steps would wait for it forever.
	err = errors.Join(err, overwriteFile(s.runDirPath(startedFile), ""))
	if err == nil && s.holdLock {
		return lockUntilExit(s.runDirPath(startedFile))
	}
	return err
}

// lockUntilExit locks file. The lock is released when this process exits or is killed. The step's command does not inherit the lock.
func lockUntilExit(file string) error {
	fd, err := syscall.Open(file, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err == nil {
		err = syscall.Flock(fd, syscall.LOCK_EX)
	}
	return os.NewSyscallError("lock "+file, err)
}

// createOutputDirs creates the directories for the step's results and artifacts.
func (s *stepRunner) createOutputDirs() error {
	return errors.Join(makeDir(filepath.Join(s.metadataDir, "results")), makeDir(filepath.Join(s.metadataDir, filepath.Dir(artifactsFile))))
}

// createStepSymlinks fills this container's private /tekton/steps with a link to each
// step's status directory, by name and by index.
func (s *stepRunner) createStepSymlinks() error {
	if s.linksDir == "" {
		return nil
	}
	for i, container := range s.stepContainers {
		for _, name := range []string{container, strconv.Itoa(i)} {
			if err := os.Symlink(s.stepPath(i, statusDir), filepath.Join(s.linksDir, name)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *stepRunner) runDirPath(name string) string {
	return filepath.Join(filepath.Dir(s.postFile), name)
}

// writePostFile writes the file that the next step waits for. A ".err" suffix makes that step skip its command.
func (s *stepRunner) writePostFile(runNext bool) error {
	switch {
	case s.postFile == "":
		return nil
	case runNext:
		return overwriteFile(s.postFile, "")
	default:
		return overwriteFile(s.postFile+".err", "")
	}
}
