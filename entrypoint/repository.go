package main

import (
	"errors"
	"os"
	"path/filepath"

	"millrace/internal/formats/redirect"
)

// fetchedFileName is the file in the step's run directory that exists once git has asked for the commit of "millrace run".
const fetchedFileName = "fetched"

// redirectGit makes the command's git fetch from the uploaded repository, if the step has one.
func (s *stepRunner) redirectGit() (err error) {
	if s.repositoryDir == "" {
		return nil
	}
	helper := filepath.Join(filepath.Dir(os.Args[0]), "local")
	for name, value := range redirect.Environment(s.repositoryDir, helper, s.runDirPath(fetchedFileName), os.Getenv(redirect.ParametersVariable)) {
		err = errors.Join(err, os.Setenv(name, value))
	}
	return err
}

func (s *stepRunner) hasFetched() bool {
	return s.repositoryDir != "" && exists(s.runDirPath(fetchedFileName))
}
