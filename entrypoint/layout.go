package main

import (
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

// A stepLayout locates one step's files in its pod, and writes those that other containers wait for.
type stepLayout struct {
	podLayout
	index       int    // the step's position in stepContainers
	postFile    string // written when the step finishes; with ".err" appended, later steps are skipped. It is empty for a sidecar.
	metadataDir string // holds this step's exitCode and results/
	linksDir    string // writable mount of this container's /tekton/steps
	holdLock    bool   // hold a lock on the file "started", so that other containers can tell whether this step is alive

	workingDir    string   // the directory in which the container started
	workspaceDirs []string // directories that a result may link into
	lastingDirs   []string // mount paths of the volumes that outlive the pod, other than workspaces
}

func (l *stepLayout) addFlags(f podflag.Set) {
	l.podLayout.addFlags(f)
	f.StringVar(&l.linksDir, podflag.LinksDir, writableLinksDir,
		"`directory` to fill with links to the status of all -steps; if it is empty, no links are created")
	f.BoolVar(&l.holdLock, podflag.Lock, false, "lock the step's started file, so that other containers can see that it was killed")
	f.Func(podflag.Workspace, "`directory` that a symlinked result file may point into; may be repeated", repeatedFlag(&l.workspaceDirs))
	f.Func(podflag.LastingDir, "`directory` that outlives the pod, in which no HOME is created for git; may be repeated", repeatedFlag(&l.lastingDirs))
}

// setIndex fills in the paths of the step with this index.
func (l *stepLayout) setIndex(index int) {
	l.index = index
	l.postFile = l.stepPath(index, postFileName)
	l.metadataDir = l.stepPath(index, statusDir)
	l.workspaceDirs = slices.Insert(l.workspaceDirs, 0, workspaceDir)
}

func (l *stepLayout) hasNextStep() bool { return l.index < len(l.stepContainers)-1 }

// lastingVolumes returns the mount paths of all volumes whose files may outlive the pod.
func (l *stepLayout) lastingVolumes() []string { return slices.Concat(l.workspaceDirs, l.lastingDirs) }

// markContainerStarted creates the paths that other steps expect, then marks this container as started.
func (l *stepLayout) markContainerStarted() error {
	if len(l.stepContainers) == 0 {
		return nil
	}
	err := errors.Join(l.createOutputDirs(), l.createStepSymlinks())
	// Write the started file even after an error, or the earlier steps would wait for it forever.
	err = errors.Join(err, overwriteFile(l.runDirPath(startedFile), ""))
	if err == nil && l.holdLock {
		return lockUntilExit(l.runDirPath(startedFile))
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
func (l *stepLayout) createOutputDirs() error {
	return errors.Join(makeDir(filepath.Join(l.metadataDir, "results")), makeDir(filepath.Join(l.metadataDir, filepath.Dir(artifactsFile))))
}

// createStepSymlinks fills this container's private /tekton/steps with a link to each
// step's status directory, by name and by index.
func (l *stepLayout) createStepSymlinks() error {
	if l.linksDir == "" {
		return nil
	}
	for i, container := range l.stepContainers {
		for _, name := range []string{container, strconv.Itoa(i)} {
			if err := os.Symlink(l.stepPath(i, statusDir), filepath.Join(l.linksDir, name)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (l *stepLayout) runDirPath(name string) string {
	return filepath.Join(filepath.Dir(l.postFile), name)
}

// writePostFile writes the file that the next step waits for. A ".err" suffix makes that step skip its command.
func (l *stepLayout) writePostFile(runNext bool) error {
	switch {
	case l.postFile == "":
		return nil
	case runNext:
		return overwriteFile(l.postFile, "")
	default:
		return overwriteFile(l.postFile+".err", "")
	}
}
