// Package secrets implements --secret. Each Secret gets a generated name, so that it neither replaces a Secret of the cluster nor reaches another run.
package secrets

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/validation"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
)

// Read reads the values of --secret NAME/KEY=env:VARIABLE and --secret NAME/KEY=file:PATH. saved lists the flags that the user did not type.
func Read(flags, saved []string, getenv func(string) string) (map[string]*plan.Secret, error) {
	secrets := map[string]*plan.Secret{}
	for _, flag := range flags {
		target, from, _ := strings.Cut(flag, "=")
		name, key, _ := strings.Cut(target, "/")
		if len(validation.IsDNS1123Subdomain(name))+len(validation.IsConfigMapKey(key)) > 0 {
			// The flag is not quoted, because the user may have typed the secret itself.
			return nil, errors.New("--secret: use NAME/KEY=env:VARIABLE or NAME/KEY=file:PATH, where NAME is the name of a Secret in your YAML")
		}
		if secrets[name] == nil {
			generated := strings.TrimRight(name[:min(len(name), 45)], ".-") + crds.LocalSecretInfix + rand.String(10)
			object := corev1.Secret{Name: generated, Immutable: new(true), Data: map[string][]byte{}}
			secrets[name] = &plan.Secret{Secret: object, Files: map[string]string{}}
		}
		secret := secrets[name]
		if _, repeated := secret.Data[key]; repeated {
			return nil, fmt.Errorf("--secret %s is repeated; pass it once", target)
		}
		value, err := readValue(secret, from, getenv)
		if err != nil {
			secret.Err = fmt.Errorf("--secret %s: %w", target, err)
		}
		secret.Data[key], secret.Typed = value, secret.Typed || !slices.Contains(saved, flag)
		if key == corev1.DockerConfigJsonKey {
			secret.Type = corev1.SecretTypeDockerConfigJson // the kubelet ignores an image pull Secret of another type
		}
	}
	return secrets, nil
}

func readValue(secret *plan.Secret, from string, getenv func(string) string) ([]byte, error) {
	switch kind, name, _ := strings.Cut(from, ":"); kind {
	case "env":
		if getenv(name) == "" {
			return nil, errors.New("the environment variable is empty or not set; export it, and write its name without a $, as in env:TOKEN")
		}
		return []byte(getenv(name)), nil
	case "file":
		if rest, ok := strings.CutPrefix(name, "~/"); ok { // a shell does not expand ~ in this position
			name = getenv("HOME") + "/" + rest
		}
		file, err := os.Open(name)
		if err != nil {
			return nil, err
		}
		defer file.Close()
		if resolved, err := worktree.Resolve(name); err == nil {
			secret.Files[resolved] = name
		}
		value, err := io.ReadAll(io.LimitReader(file, corev1.MaxSecretSize+1))
		if len(value) > corev1.MaxSecretSize {
			return nil, fmt.Errorf("%s is larger than 1 MiB, the limit of a Secret", name)
		}
		return value, err
	default:
		return nil, errors.New("write env:VARIABLE or file:PATH after the =; the value itself does not belong on a command line")
	}
}

// Create creates the Secrets of --secret, with run as their owner.
func Create(ctx context.Context, client *cluster.Client, run metav1.Object, secrets []corev1.Secret) error {
	for _, secret := range secrets {
		secret.OwnerReferences = runspec.OwnedBy(run)
		if err := client.API.Post().Namespace(client.Namespace).Resource("secrets").Body(&secret).Do(ctx).Error(); err != nil {
			return fmt.Errorf("--secret: create the Secret %s: %w", secret.Name, err)
		}
	}
	return nil
}
