package main

import (
	"errors"
	"os"
	"path/filepath"

	"millrace/internal/formats/podflag"
	"millrace/internal/formats/redirect"
)

// fetchedFileName is the file in the step's run directory that exists once git has asked for the commit of "millrace run".
const fetchedFileName = "fetched"

// uploadedRepositories are those that millrace run has copied to the cluster; see package redirect.
type uploadedRepositories struct {
	layout *stepLayout
	dir    string // empty if the step has none
}

func (u *uploadedRepositories) addFlags(f podflag.Set) {
	f.StringVar(&u.dir, podflag.Repository, "", "make git fetch from the repositories in this `directory`, and report whether it got their commit")
}

// redirectGit makes the command's git fetch from the uploaded repository, if the step has one.
func (u *uploadedRepositories) redirectGit() (err error) {
	if u.dir == "" {
		return nil
	}
	helper := filepath.Join(filepath.Dir(os.Args[0]), "local")
	fetchedFile := u.layout.runDirPath(fetchedFileName)
	for name, value := range redirect.Environment(u.dir, helper, fetchedFile, os.Getenv(redirect.ParametersVariable)) {
		err = errors.Join(err, os.Setenv(name, value))
	}
	return err
}

func (u *uploadedRepositories) hasFetched() bool {
	return u.dir != "" && exists(u.layout.runDirPath(fetchedFileName))
}
