package main

import (
	"flag"
	"log"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"millrace/internal/layers"
)

// addRepositoryFlags accepts the flags that say how to reach the registry. Call connect after they are parsed.
func addRepositoryFlags(flags *flag.FlagSet) (connect func() (*layers.Repository, error)) {
	repositoryName := flags.String("repository", "", "the OCI `repository`")
	logins := addCredentialFlags(flags)
	return func() (_ *layers.Repository, err error) {
		if logins.repository, err = name.NewRepository(*repositoryName); err != nil {
			return nil, err
		}
		return layers.NewRepository(logins.repository, log.Printf, remote.WithAuth(logins)), nil
	}
}
