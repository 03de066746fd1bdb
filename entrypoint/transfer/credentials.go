package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"

	"millrace/internal/formats/podflag"
	"millrace/internal/network/logins"
)

// credentials finds the login for an OCI repository in the ServiceAccount's Secrets.
type credentials struct {
	dir        string
	repository name.Repository
	// Each reader returns the logins in one Secret, keyed by registry as in a Docker config.
	readers []func() map[string]authn.AuthConfig
}

// addCredentialFlags registers the flags that name credential Secrets. They match the entrypoint's flags. An unreadable Secret is skipped.
func addCredentialFlags(flags podflag.Set) *credentials {
	c := &credentials{}
	flags.StringVar(&c.dir, podflag.CredsSecretsDir, "/tekton/creds-secrets", "`directory` where the Secrets are mounted; must precede them")
	add := func(flagName, usage string, read func(value string) map[string]authn.AuthConfig) {
		flags.Func(flagName, usage, func(value string) error {
			c.readers = append(c.readers, func() map[string]authn.AuthConfig { return read(value) })
			return nil
		})
	}
	add(podflag.DockerConfig, "name of a `secret` of type kubernetes.io/dockerconfigjson", func(secret string) map[string]authn.AuthConfig {
		var config struct {
			Auths map[string]authn.AuthConfig `json:"auths"`
		}
		_ = json.Unmarshal(c.read(secret, ".dockerconfigjson"), &config)
		return config.Auths
	})
	add(podflag.DockerCfg, "name of a `secret` of type kubernetes.io/dockercfg", func(secret string) (auths map[string]authn.AuthConfig) {
		_ = json.Unmarshal(c.read(secret, ".dockercfg"), &auths)
		return auths
	})
	add(podflag.BasicDocker, "basic-auth Secret for a registry, as `secret=url`", func(value string) map[string]authn.AuthConfig {
		secret, url, _ := strings.Cut(value, "=")
		return map[string]authn.AuthConfig{url: {Username: string(c.read(secret, "username")), Password: string(c.read(secret, "password"))}}
	})
	for _, unused := range []string{podflag.BasicGit, podflag.SSHGit} {
		flags.StringVar(new(string), unused, "", "ignored")
	}
	return c
}

func (c *credentials) read(secret, key string) []byte {
	content, _ := os.ReadFile(filepath.Join(c.dir, secret, key))
	return content
}

// Authorization implements authn.Authenticator. It reads the Secrets each time, because a token may be rotated while the steps run.
func (c *credentials) Authorization() (*authn.AuthConfig, error) {
	configs := make([]map[string]authn.AuthConfig, len(c.readers))
	for i, read := range c.readers {
		configs[i] = read()
	}
	if matching := logins.For(c.repository, configs...); len(matching) > 0 {
		return &matching[0], nil
	}
	return authn.Anonymous.Authorization()
}
