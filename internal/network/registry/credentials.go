package registry

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"k8s.io/klog/v2"
)

// controllerCredentials returns the credentials from $DOCKER_CONFIG/config.json, or anonymous
// access.
func controllerCredentials(ctx context.Context, repository name.Repository) authn.Authenticator {
	dir := os.Getenv("DOCKER_CONFIG")
	if dir == "" {
		return authn.Anonymous
	}
	var auth authn.Authenticator
	var err error
	if helper := helperFor(dir, repository); helper != "" {
		auth, err = runHelper(ctx, helper, repository.RegistryStr())
	} else {
		auth, err = resolveWithLibrary(ctx, repository)
	}
	if err != nil {
		klog.FromContext(ctx).Error(err, "Cannot get credentials from DOCKER_CONFIG; trying anonymous access", "registry", repository.RegistryStr())
		return authn.Anonymous
	}
	return auth
}

// helperFor returns the credential helper that dir's config.json sets for a repository's registry. It returns "" if config.json is unreadable.
// It also returns "" if config.json has an entry for the repository itself, because that entry takes precedence.
func helperFor(dir string, repository name.Repository) string {
	var config struct {
		Auths       map[string]any    `json:"auths"`
		CredHelpers map[string]string `json:"credHelpers"`
	}
	raw, err := os.ReadFile(filepath.Join(dir, "config.json"))
	if err != nil || json.Unmarshal(raw, &config) != nil || config.Auths[repository.String()] != nil || config.CredHelpers[repository.String()] != "" {
		return ""
	}
	return config.CredHelpers[repository.RegistryStr()]
}

// runHelper gets a login from a Docker credential helper. go-containerregistry could do that, but it cannot stop a helper, and it holds
// a global lock while one runs. One hung helper would then block the credential lookups for every registry.
func runHelper(ctx context.Context, helper, host string) (authn.Authenticator, error) {
	cmd := exec.CommandContext(ctx, "docker-credential-"+helper, "get")
	cmd.Stdin, cmd.Stderr, cmd.WaitDelay = strings.NewReader(host), os.Stderr, time.Second
	out, err := cmd.Output()
	if err != nil { // the protocol reports an error on standard output
		return nil, fmt.Errorf("run %s: %w: %.200q", cmd.Path, err, strings.TrimSpace(string(out)))
	}
	var login struct {
		Username string `json:"Username"`
		Secret   string `json:"Secret"`
	}
	if err := json.Unmarshal(out, &login); err != nil {
		return nil, fmt.Errorf("decode the output of %s: %w", cmd.Path, err)
	}
	if login.Username == "<token>" {
		return authn.FromConfig(authn.AuthConfig{IdentityToken: login.Secret}), nil
	}
	return authn.FromConfig(authn.AuthConfig{Username: login.Username, Password: login.Secret}), nil
}

func resolveWithLibrary(ctx context.Context, repository name.Repository) (authn.Authenticator, error) {
	var auth authn.Authenticator
	done := make(chan error, 1)
	go func() { // use a goroutine, because the helper that credsStore names cannot be canceled
		var err error
		auth, err = authn.DefaultKeychain.Resolve(repository)
		done <- err
	}()
	select {
	case err := <-done:
		return auth, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
