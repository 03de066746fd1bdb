package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"unicode"

	"millrace/internal/formats/credfiles"
	"millrace/internal/formats/podflag"
)

// credentialConfig lists the mounted Secrets of the ServiceAccount. It holds only their names,
// because their contents must never appear in flags.
type credentialConfig struct {
	outputDir  string // output directory; the files are also copied to HOME
	secretsDir string // contains one mounted directory per Secret

	basicGitSecrets, sshGitSecrets, basicDockerSecrets []secretForURL
	dockerConfigSecrets, legacyDockerCfgSecrets        []string
}

func (c *credentialConfig) addFlags(f podflag.Set) {
	f.StringVar(&c.outputDir, podflag.CredsDir, "/tekton/creds", "`directory` to write credential files to, in addition to HOME")
	f.StringVar(&c.secretsDir, podflag.CredsSecretsDir, "/tekton/creds-secrets", "`directory` where the credential Secrets are mounted")
	f.Func(podflag.BasicGit, "basic-auth Secret for a Git server, as `secret=url`", secretURLFlag(&c.basicGitSecrets))
	f.Func(podflag.SSHGit, "SSH key Secret for a Git server, as `secret=host`", secretURLFlag(&c.sshGitSecrets))
	f.Func(podflag.BasicDocker, "basic-auth Secret for an image registry, as `secret=url`", secretURLFlag(&c.basicDockerSecrets))
	f.Func(podflag.DockerConfig, "name of a `secret` of type kubernetes.io/dockerconfigjson", secretNameFlag(&c.dockerConfigSecrets))
	f.Func(podflag.DockerCfg, "name of a `secret` of type kubernetes.io/dockercfg", secretNameFlag(&c.legacyDockerCfgSecrets))
}

type secretForURL struct{ secret, url string }

func secretURLFlag(dst *[]secretForURL) func(string) error {
	return func(text string) error {
		secret, url, ok := strings.Cut(text, "=")
		if !ok || url == "" || validateSecretName(secret) != nil {
			return errors.New("want secret=url")
		}
		*dst = append(*dst, secretForURL{secret, url})
		return nil
	}
}

func secretNameFlag(dst *[]string) func(string) error {
	return func(secret string) error {
		*dst = append(*dst, secret)
		return validateSecretName(secret)
	}
}

func validateSecretName(name string) error {
	if !isFileName(name) {
		return fmt.Errorf("%q is not a valid Secret name", name)
	}
	return nil
}

// writeFiles writes the credential files for git, ssh and container tools to outputDir, in Tekton's format. It returns the files to copy to HOME.
// An unusable Secret or an unwritable file is logged and skipped, because the step may not need it.
func (c *credentialConfig) writeFiles() (credentialFiles, error) {
	files := credentialFiles{}
	c.addGitFiles(files)
	c.addSSHFiles(files)
	if err := c.addDockerConfig(files); err != nil {
		return nil, fmt.Errorf("encoding the Docker config: %w", err)
	}
	for _, name := range sortedNames(files) {
		if err := writeCredential(filepath.Join(c.outputDir, name), files[name], 0o755); err != nil {
			logf("cannot write %s to %s: %v", name, c.outputDir, err)
		}
	}
	for _, file := range credfiles.With(credfiles.CopiedToHome) {
		c.addMountedFiles(files, file.Path)
	}
	return files, nil
}

// addMountedFiles adds the files that the user has mounted at or below name in the credentials
// directory, so that they are copied to HOME too.
func (c *credentialConfig) addMountedFiles(files credentialFiles, name string) {
	const maxSize = 1 << 20 // the size limit of a Secret
	path := filepath.Join(c.outputDir, name)
	info, err := os.Stat(path)
	if err != nil {
		return
	}
	if info.Mode().IsRegular() && info.Size() <= maxSize {
		if content, err := os.ReadFile(path); err == nil {
			files[name] = string(content)
		}
	}
	if link, err := os.Lstat(path); err != nil || !link.IsDir() { // do not follow a symlink to a directory, which could form a cycle
		return
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		logf("cannot copy %s to HOME: %v", name, err)
	}
	for _, entry := range entries {
		if !strings.HasPrefix(entry.Name(), "..") { // skip the kubelet's bookkeeping entries, such as ..data
			c.addMountedFiles(files, filepath.Join(name, entry.Name()))
		}
	}
}

// credentialFiles maps paths relative to a home directory to their contents.
type credentialFiles map[string]string

func logSkippedSecret(secret string, err error) { logf("skipping secret %s: %v", secret, err) }

func (c *credentialConfig) readSecretKey(secret, key string) (string, error) {
	raw, err := os.ReadFile(filepath.Join(c.secretsDir, secret, key)) // follows the kubelet's symlinks
	if err != nil {
		return "", fmt.Errorf("key %s is missing or unreadable; add it to the secret", key)
	}
	return string(raw), nil
}

// readBasicAuth reads the user and password of a basic-auth Secret. It trims the trailing newline
// of a single-line value. A multi-line password, such as a JSON key, is not changed.
func (c *credentialConfig) readBasicAuth(secret string) (user, password string, err error) {
	if user, err = c.readSecretKey(secret, "username"); err != nil {
		return "", "", err
	}
	if user = strings.TrimRight(user, "\r\n"); strings.ContainsFunc(user, unicode.IsControl) {
		return "", "", errors.New("the username in the secret contains a control character; make it a single line")
	}
	password, err = c.readSecretKey(secret, "password")
	if line := strings.TrimRight(password, "\r\n"); !strings.Contains(line, "\n") {
		password = line
	}
	return user, password, err
}
