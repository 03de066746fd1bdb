package registry

import (
	"context"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
)

// installHelpers installs fake Docker credential helpers that succeed, fail or hang. It returns their directory.
func installHelpers(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for file, content := range map[string]string{
		"config.json": `{"auths": {"static.test": {"auth": "YTpi"}, "login.test/own": {"auth": "Yzpk"}}, "credHelpers":
  {"login.test": "login", "token.test": "token", "fails.test": "fails", "garbled.test": "garbled", "absent.test": "absent", "hangs.test": "hangs"}}`,
		"docker-credential-login":   "#!/bin/sh\nread -r host\n" + `echo "{\"Username\": \"$1\", \"Secret\": \"$host\"}"`,
		"docker-credential-token":   "#!/bin/sh\n" + `echo '{"Username": "<token>", "Secret": "refresh"}'`,
		"docker-credential-fails":   "#!/bin/sh\necho no identity\nexit 1",
		"docker-credential-garbled": "#!/bin/sh\necho text",
		"docker-credential-hangs":   "#!/bin/sh\necho >\"$DOCKER_CONFIG/started\"\nread -r line <\"$DOCKER_CONFIG/never\"",
	} {
		if err := os.WriteFile(filepath.Join(dir, file), []byte(content), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("DOCKER_CONFIG", dir)
	t.Setenv("PATH", dir)
	return dir
}

func wantLogin(ctx context.Context, t *testing.T, image string, want authn.AuthConfig) {
	t.Helper()
	repository, err := name.NewRepository(image)
	if err != nil {
		t.Error(err)
		return
	}
	if got, err := controllerCredentials(ctx, repository).Authorization(); err != nil || *got != want {
		t.Errorf("%s: got %+v and error %v, want %+v", image, got, err, want)
	}
}

func TestControllerCredentialsComeFromTheRegistrysOwnEntry(t *testing.T) {
	installHelpers(t)
	for image, want := range map[string]authn.AuthConfig{
		"login.test/app":  {Username: "get", Password: "login.test"},
		"login.test/own":  {Username: "c", Password: "d"},
		"token.test/app":  {IdentityToken: "refresh"},
		"static.test/app": {Username: "a", Password: "b"},
		"other.test/app":  {}, "fails.test/app": {}, "garbled.test/app": {}, "absent.test/app": {},
	} {
		wantLogin(t.Context(), t, image, want)
	}
}

func TestHungCredentialHelperBlocksNoOtherRegistry(t *testing.T) {
	dir := installHelpers(t)
	for _, pipe := range []string{"started", "never"} {
		if err := syscall.Mkfifo(filepath.Join(dir, pipe), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		wantLogin(ctx, t, "hangs.test/app", authn.AuthConfig{})
	}()
	if _, err := os.ReadFile(filepath.Join(dir, "started")); err != nil {
		t.Error(err)
	}
	wantLogin(t.Context(), t, "static.test/app", authn.AuthConfig{Username: "a", Password: "b"})
	wantLogin(t.Context(), t, "login.test/app", authn.AuthConfig{Username: "get", Password: "login.test"})
	cancel()
	<-stopped
}
