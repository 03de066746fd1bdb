package main

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// setUpCredentials writes the credential files, and copies them to HOME.
//
// As in Tekton, .docker and .ssh are created with their parents. Git's files go directly in HOME, which is created if it is missing.
// The exception is a missing HOME in a workspace or another volume that outlives the pod, because the password would stay there.
func (s stepRunner) setUpCredentials() error {
	files, err := s.credentials.writeFiles()
	home := os.Getenv("HOME")
	if err != nil || home == "" {
		return err
	}
	gitLacksHome := false
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if filepath.Dir(name) == "." && s.isMissingInLastingVolume(home) {
			gitLacksHome = true
		} else if err := writeCredential(filepath.Join(home, name), files[name], 0o700); err != nil {
			logf("cannot copy %s to HOME: %v; the credentials are in %s only", name, err, s.credentials.outputDir)
		}
	}
	if !gitLacksHome {
		return nil
	}
	logf("HOME (%s) does not exist, so git reads its credentials from %s", home, s.credentials.outputDir)
	return s.configureGitWithoutHome(files[".gitconfig"])
}

func (s stepRunner) isMissingInLastingVolume(dir string) bool {
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		return false
	}
	if !filepath.IsAbs(dir) {
		dir = filepath.Join(s.workingDir, dir)
	}
	return slices.ContainsFunc(slices.Concat(s.workspaceDirs, s.lastingDirs), func(volume string) bool {
		return strings.HasPrefix(filepath.Clean(dir), volume+"/")
	})
}

// configureGitWithoutHome makes git include a copy of the config whose credential helper reads the step's own directory.
// GIT_CONFIG_PARAMETERS is the variable behind "git -c". Unlike GIT_CONFIG_GLOBAL, it works in every git since 1.7.10.
func (s stepRunner) configureGitWithoutHome(config string) error {
	file, logins := s.runDirPath("gitconfig"), filepath.Join(s.credentials.outputDir, ".git-credentials")
	if err := overwriteFile(file, strings.Replace(config, "helper = store\n", "helper = store --file "+logins+"\n", 1)); err != nil {
		return err
	}
	const variable = "GIT_CONFIG_PARAMETERS"
	return os.Setenv(variable, strings.TrimSpace("'include.path="+file+"' "+os.Getenv(variable)))
}

// writeCredential writes a file that steps with a shared HOME may write at the same time. As in Tekton, an existing file
// keeps its owner and mode. A file that cannot be written is replaced, unless it is another user's copy of this credential.
// The function never writes through a symlink at path.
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

// writeInPlace truncates the file last, so that it is never empty while another step writes the same content.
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
