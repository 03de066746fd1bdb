package main

import (
	"flag"
	"log"
	"path"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"millrace/internal/files/layers"
	"millrace/internal/network/plainhttp"
)

// addRepositoryFlags registers the flags that configure the registry connection. Call the returned function after the flags are parsed.
func addRepositoryFlags(flags *flag.FlagSet) (connect func() (*layers.Repository, error)) {
	var connection layers.Connection
	repositoryName := flags.String("repository", "", "the OCI `repository`")
	flags.StringVar(&connection.Certificates, "ca_certificates", "", "the CAs to trust in addition to the system's, as `PEM`")
	flags.Func("plain_http", "the `hosts` that may be reached without TLS", func(value string) (err error) {
		connection.PlainHTTP, err = plainhttp.Parse(value)
		return err
	})
	flags.DurationVar(&connection.MaxSilence, "max_silence", 0, "give up on a server that is silent for this long")
	logins := addCredentialFlags(flags)
	return func() (_ *layers.Repository, err error) {
		if logins.repository, err = name.NewRepository(path.Clean(*repositoryName)); err != nil { // Clean removes extra slashes, which would break the URLs
			return nil, err
		}
		return connection.Open(logins.repository, log.Printf, remote.WithAuth(logins))
	}
}
