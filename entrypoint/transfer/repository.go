package main

import (
	"log"
	"path"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"millrace/internal/files/layers"
	"millrace/internal/formats/podflag"
	"millrace/internal/network/plainhttp"
)

// addRepositoryFlags registers the flags that configure the registry connection. Call the returned function after the flags are parsed.
func addRepositoryFlags(flags podflag.Set) (connect func() (*layers.Repository, error)) {
	var connection layers.Connection
	var repositoryName string
	flags.StringVar(&repositoryName, podflag.TransferRepository, "", "the OCI `repository`")
	flags.StringVar(&connection.Certificates, podflag.TransferCACertificates, "", "the CAs to trust in addition to the system's, as `PEM`")
	flags.Func(podflag.TransferPlainHTTP, "the `hosts` that may be reached without TLS", func(value string) (err error) {
		connection.PlainHTTP, err = plainhttp.Parse(value)
		return err
	})
	flags.DurationVar(&connection.MaxSilence, podflag.TransferMaxSilence, 0, "give up on a server that is silent for this long")
	logins := addCredentialFlags(flags)
	return func() (_ *layers.Repository, err error) {
		if logins.repository, err = name.NewRepository(path.Clean(repositoryName)); err != nil { // Clean removes extra slashes, which would break the URLs
			return nil, err
		}
		return connection.Open(logins.repository, log.Printf, remote.WithAuth(logins))
	}
}
