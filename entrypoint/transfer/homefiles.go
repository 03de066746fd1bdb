package main

import (
	"errors"
	"io/fs"
	"log"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// This file keeps the ServiceAccount's logins out of the registry when a step's HOME is in a workspace. Each step's entrypoint lists the
// files that it copies to HOME. They are recognized by path, because git and docker replace a file when they add to it.

// A stepMount is a place where a step mounts a workspace.
type stepMount struct {
	workspace int
	dir       string
	subPath   string // anyDepth if only the kubelet knows it
}

// anyDepth stands for a subPathExpr. No subPath can have this value.
const anyDepth = ".."

type stepMounts []stepMount

// add parses a value of -step_mount. The controller escapes the colons in DIRECTORY.
func (mounts *stepMounts) add(value string) error {
	number, rest, _ := strings.Cut(value, ":")
	dir, subPath, _ := strings.Cut(rest, ":")
	workspace, err := strconv.Atoi(number)
	*mounts = append(*mounts, stepMount{workspace, strings.NewReplacer("%3A", ":", "%25", "%").Replace(dir), subPath})
	return err
}

// holds reports whether the workspace's file name is what the step sees as file.
func (m stepMount) holds(name, file string) bool {
	relative, err := filepath.Rel(m.dir, file)
	if err != nil || !filepath.IsLocal(relative) {
		return false
	} else if m.subPath == anyDepth {
		return strings.HasSuffix("/"+name, "/"+relative)
	}
	return name == path.Join(m.subPath, relative)
}

// homeFiles returns the paths, as the steps see them, of the credential files that the entrypoints have copied to HOME.
func (t transfer) homeFiles() (files []string, _ error) {
	for _, postFile := range t.postFiles {
		list, err := os.ReadFile(filepath.Join(filepath.Dir(postFile), "home-files"))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		files = append(files, strings.FieldsFunc(string(list), func(r rune) bool { return r == 0 })...)
	}
	return slices.Compact(slices.Sorted(slices.Values(files))), nil
}

// credentialTest returns a layers.Workspace.Withheld for workspace number i.
func (t transfer) credentialTest(i int) func() (func(name string) bool, error) {
	return func() (func(string) bool, error) {
		files, err := t.homeFiles()
		return func(name string) bool {
			for _, file := range files {
				if !isVersionOf(path.Base(name), path.Base(file)) {
					continue
				}
				file = path.Join(path.Dir(file), path.Base(name))
				if slices.ContainsFunc(t.stepMounts, func(m stepMount) bool { return m.workspace == i && m.holds(name, file) }) {
					log.Printf("%s is not uploaded, because Millrace wrote the ServiceAccount's credentials there", file)
					return true
				}
			}
			return false
		}, err
	}
}

// isVersionOf reports whether name is a credential file's own name, or that of a copy that a program leaves next to it: git's lock file,
// ssh's backup, or the temporary file of docker or the entrypoint.
func isVersionOf(name, original string) bool {
	suffix, found := strings.CutPrefix(name, original)
	isDockerTempFile := original == "config.json" && strings.Trim(suffix, "0123456789") == ""
	hasKnownSuffix := isDockerTempFile || slices.Contains([]string{"", ".lock", ".old"}, suffix)
	return found && hasKnownSuffix || strings.HasPrefix(name, ".credential-")
}
