package main

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"strings"
	"syscall"
)

// sortedNames uses a sort that the standard library links anyway. Package slices would add its own copy to the binary.
func sortedNames[V any](files map[string]V) []string {
	names := sort.StringSlice(slices.Collect(maps.Keys(files)))
	sort.Sort(names)
	return names
}

// setUp writes the credential files and copies them to HOME, creating HOME if necessary.
//
// If the missing HOME is in a volume that outlives the pod, such as a workspace, git's files are not copied, because the password
// would remain there. The files in .docker and .ssh are copied even then, as in Tekton.
func (c *credentialConfig) setUp(layout *stepLayout) error {
	files, err := c.writeFiles()
	home := os.Getenv("HOME")
	if err != nil || home == "" {
		return err
	}
	names := sortedNames(files)
	if layout.isMissingInLastingVolume(home) && !slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(name, ".docker/") }) {
		names = slices.DeleteFunc(names, func(name string) bool { return filepath.Dir(name) == "." })
	}
	if err := layout.recordCopies(home, names); err != nil {
		return err
	}
	for _, name := range names {
		if err := writeCredential(filepath.Join(home, name), files[name], 0o700); err != nil {
			logf("cannot copy %s to HOME: %v; the credentials are in %s only", name, err, c.outputDir)
		}
	}
	if len(names) == len(files) {
		return nil
	}
	logf("HOME (%s) does not exist, so git reads its credentials from %s", home, c.outputDir)
	return c.configureGitWithoutHome(files[".gitconfig"], layout.runDirPath("gitconfig"))
}

// recordCopies saves the paths of the credential files in HOME, each followed by a NUL, so that the program transfer uploads none of them.
// Call it before writing the files, because the step may be killed at any time.
func (l *stepLayout) recordCopies(home string, names []string) error {
	if l.postFile == "" || len(names) == 0 {
		return nil
	}
	var paths strings.Builder
	for _, name := range names {
		paths.WriteString(filepath.Join(l.realDir(filepath.Join(home, filepath.Dir(name))), filepath.Base(name)) + "\x00")
	}
	return overwriteFile(l.runDirPath(credentialCopiesFile), paths.String())
}

// realDir returns the absolute path, without symlinks, of a directory whose last elements need not exist.
func (l *stepLayout) realDir(dir string) string {
	if !filepath.IsAbs(dir) {
		dir = filepath.Join("/", l.workingDir, dir)
	}
	if resolved, err := filepath.EvalSymlinks(dir); err == nil {
		return resolved
	} else if dir == "/" {
		return dir
	}
	return filepath.Join(l.realDir(filepath.Dir(dir)), filepath.Base(dir))
}

func (l *stepLayout) isMissingInLastingVolume(dir string) bool {
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		return false
	}
	if !filepath.IsAbs(dir) {
		dir = filepath.Join(l.workingDir, dir)
	}
	return slices.ContainsFunc(l.lastingVolumes(), func(volume string) bool {
		return strings.HasPrefix(filepath.Clean(dir), volume+"/")
	})
}

// configureGitWithoutHome saves in file a copy of config, the content of .gitconfig, that points git to the step's credentials directory.
// Git loads the copy through GIT_CONFIG_PARAMETERS, which works since git 1.7.10. GIT_CONFIG_GLOBAL would need a newer git.
func (c *credentialConfig) configureGitWithoutHome(config, file string) error {
	logins := filepath.Join(c.outputDir, ".git-credentials")
	if err := overwriteFile(file, strings.Replace(config, "helper = store\n", "helper = store --file "+logins+"\n", 1)); err != nil {
		return err
	}
	const variable = "GIT_CONFIG_PARAMETERS"
	return os.Setenv(variable, strings.TrimSpace("'include.path="+file+"' "+os.Getenv(variable)))
}

// writeCredential writes a credential file. Steps that share a HOME may write it concurrently. As in Tekton, an existing file keeps its
// owner and mode. A symlink is replaced, not followed. An unwritable file is replaced too, unless it has mode 0600 and the size of content.
// In that case, a step with another UID probably wrote the same credential.
func writeCredential(path, content string, dirMode fs.FileMode) error {
	if info, err := os.Lstat(path); err == nil && info.Mode().IsRegular() {
		if err := writeInPlace(path, content); err == nil || info.Mode() == 0o600 && info.Size() == int64(len(content)) {
			return err
		}
	}
	if err := os.MkdirAll(filepath.Dir(path), dirMode); err != nil {
		return err
	}
	file, err := os.CreateTemp(filepath.Dir(path), ".credential-")
	if err != nil {
		return err
	}
	_, err = file.WriteString(content)
	if err = errors.Join(err, file.Close()); err == nil {
		err = os.Rename(file.Name(), path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(file.Name()))
	}
	return nil
}

// writeInPlace overwrites a file first and truncates it afterwards, so that another step that reads the file never sees it empty.
func writeInPlace(path, content string) error {
	file, err := os.OpenFile(path, os.O_WRONLY|syscall.O_NOFOLLOW|syscall.O_NONBLOCK, 0)
	if err != nil {
		return err
	}
	if _, err = file.WriteString(content); err == nil {
		err = file.Truncate(int64(len(content)))
	}
	return errors.Join(err, file.Close())
}
