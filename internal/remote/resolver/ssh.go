package resolver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/remote/resolver/git"
)

// SSHFiles are the controller's own SSH credentials, which all namespaces share.
// Files that do not exist are skipped.
type SSHFiles struct {
	Keys, KnownHosts []string
}

// DefaultSSHFiles returns OpenSSH's default key and known_hosts paths, which Tekton also uses.
func DefaultSSHFiles() SSHFiles {
	dir := filepath.Join(cmp.Or(os.Getenv("HOME"), "/"), ".ssh")
	return SSHFiles{
		Keys:       []string{filepath.Join(dir, "id_rsa"), filepath.Join(dir, "id_ecdsa"), filepath.Join(dir, "id_ed25519")},
		KnownHosts: []string{filepath.Join(dir, "known_hosts"), "/etc/ssh/ssh_known_hosts"},
	}
}

// sshRemote returns an SSH remote with the private key from the Secret that the gitToken param
// names, or else with the controller's keys. The controller's keys are used only with the
// controller's known_hosts, so a run cannot offer them to a server of its choice.
func (r *request) sshRemote(ctx context.Context, address git.SSHAddress) (git.SSH, error) {
	remote := git.SSH{SSHAddress: address, Dial: r.config.Dial}
	knownHosts, err := readFiles(r.config.SSH.KnownHosts)
	if err != nil {
		return remote, err
	}
	name, key := r.params["gitToken"], cmp.Or(r.params["gitTokenKey"], corev1.SSHAuthPrivateKey)
	missing := fmt.Errorf("an SSH URL needs a private key: set param gitToken to a Secret with the keys %s and known_hosts", key)
	if name != "" {
		data, err := r.secretData(ctx, r.namespace, name)
		if err != nil {
			return remote, err
		}
		// Tekton ignores the gitToken param for SSH URLs, so an existing run may name a Secret that
		// holds an HTTP token. Use the value only if it is a private key.
		if value := string(data[key]); strings.Contains(value, "PRIVATE KEY") {
			remote.Keys, knownHosts = []string{value}, append(knownHosts, string(data["known_hosts"]))
		}
		missing = fmt.Errorf("cannot read an SSH private key from %q of the Secret %s/%s: check that both exist, or set param gitTokenKey",
			key, r.namespace, name)
	}
	remote.KnownHosts = strings.Join(knownHosts, "\n")
	if remote.Keys == nil {
		if remote.Keys, err = readFiles(r.config.SSH.Keys); err == nil && remote.Keys == nil {
			err = missing
		}
	}
	return remote, err
}

func readFiles(paths []string) ([]string, error) {
	var contents []string
	for _, path := range paths {
		switch content, err := os.ReadFile(path); {
		case err == nil:
			contents = append(contents, string(content))
		case !errors.Is(err, fs.ErrNotExist):
			return nil, fmt.Errorf("the controller cannot read its SSH files: %w", err)
		}
	}
	return contents, nil
}
