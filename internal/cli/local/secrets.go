package local

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kjson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/validation"

	"millrace/crds"
	"millrace/internal/files/uploads"
)

// This file implements --secret. Each Secret gets a generated name, so that it neither replaces a Secret of the cluster nor reaches another run.

// AddSecrets reads the values of --secret NAME/KEY=env:VARIABLE and --secret NAME/KEY=file:PATH, and points run's references to
// each NAME at a new Secret. Session.Start creates the Secrets.
func (p *Plan) AddSecrets(run metav1.Object, flags []string, getenv func(string) string) error {
	secrets := map[string]*corev1.Secret{}
	for _, flag := range flags {
		target, from, _ := strings.Cut(flag, "=")
		name, key, _ := strings.Cut(target, "/")
		if len(validation.IsDNS1123Subdomain(name))+len(validation.IsConfigMapKey(key)) > 0 {
			// The flag is not quoted, because the user may have typed the secret itself.
			return errors.New("--secret: use NAME/KEY=env:VARIABLE or NAME/KEY=file:PATH, where NAME is the name of a Secret in your YAML")
		}
		value, err := p.readSecret(from, getenv)
		if err != nil {
			return fmt.Errorf("--secret %s: %w", target, err)
		}
		if secrets[name] == nil {
			generated := strings.TrimRight(name[:min(len(name), 45)], ".-") + crds.LocalSecretInfix + rand.String(10)
			secrets[name] = &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: generated}, Immutable: new(true), Data: map[string][]byte{}}
		}
		if _, repeated := secrets[name].Data[key]; repeated {
			return fmt.Errorf("--secret %s is repeated; pass it once", target)
		}
		if secrets[name].Data[key] = value; key == corev1.DockerConfigJsonKey {
			secrets[name].Type = corev1.SecretTypeDockerConfigJson // the kubelet ignores an image pull Secret of another type
		}
	}
	for _, name := range slices.Sorted(maps.Keys(secrets)) {
		if err := renameSecret(run, name, secrets[name]); err != nil {
			return fmt.Errorf("--secret %s: %w", name, err)
		}
		p.secrets = append(p.secrets, secrets[name])
	}
	return nil
}

func (p *Plan) readSecret(from string, getenv func(string) string) ([]byte, error) {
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
		if p.uploadsFile(name) {
			p.Warnings = append(p.Warnings, name+" holds a secret, but is also uploaded for every task to read; add it to .gitignore")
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

func (p *Plan) uploadsFile(name string) bool {
	file, err := resolve(name)
	return err == nil && slices.ContainsFunc(p.sources, func(s source) bool {
		return slices.ContainsFunc(s.tree.Entries, func(e uploads.Entry) bool { return filepath.Join(s.root, e.Name) == file })
	})
}

var (
	// secretNameField matches the paths of the fields that name a Secret in a step, volume, workspace binding or pod template.
	secretNameField = regexp.MustCompile(`\.(secretKeyRef|secretRef|nodePublishSecretRef|imagePullSecrets|secret)\.(name|secretName)$`)
	// secretParam matches the names of params that probably name a Secret. It is needed for Tasks that are not in the local files.
	secretParam = regexp.MustCompile(`(?i)(secret|token|auth|cred(ential)?s?)([-_]?(name|ref))?$`)
	wholeParam  = regexp.MustCompile(`^\$\(params(?:\.|\[["'])([^"')]+)(?:["']\])?\)$`)
)

// renameSecret makes run refer to secret wherever it refers to the Secret called name, directly or through params.
func renameSecret(run metav1.Object, name string, secret *corev1.Secret) error {
	var object map[string]any
	raw, err := json.Marshal(run)
	if err = errors.Join(err, kjson.Unmarshal(raw, &object)); err != nil {
		return err
	}
	found, params := false, map[string]bool{} // the params whose value becomes the name of a Secret

	for count := -1; count != len(params); { // repeat until nothing is added, because one param can take its value from another
		count = len(params)
		eachString(object["spec"], "", func(parent map[string]any, path, field string) {
			param, _ := parent["name"].(string)
			isParam := strings.HasSuffix(path, ".params.value") || strings.HasSuffix(path, ".params.default")
			if !secretNameField.MatchString(path) && (!isParam || !params[param] && !secretParam.MatchString(param)) {
				return
			}
			value, _ := parent[field].(string)
			if from := wholeParam.FindStringSubmatch(value); from != nil {
				params[from[1]] = true
			} else if value == name {
				parent[field], found = secret.Name, true
				if key, _ := parent["key"].(string); key != "" && parent["optional"] != true && secret.Data[key] == nil && !strings.Contains(key, "$(") {
					err = fmt.Errorf("a step also needs the key %q; add --secret %s/%[1]s=env:VARIABLE", key, name)
				}
			}
		})
	}
	if !found {
		return fmt.Errorf("the run refers to no Secret of that name; correct the name, or bind a workspace with -w WORKSPACE=secret:%s", name)
	} else if err != nil {
		return err
	}
	raw, err = json.Marshal(object)
	return errors.Join(err, kjson.Unmarshal(raw, run))
}

// eachString calls visit for each string field below a decoded JSON value. The path has no list indexes.
func eachString(value any, path string, visit func(parent map[string]any, path, field string)) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			eachString(item, path, visit)
		}
	case map[string]any:
		for field, inner := range value {
			if _, ok := inner.(string); ok {
				visit(value, path+"."+field, field)
			} else {
				eachString(inner, path+"."+field, visit)
			}
		}
	}
}

// createSecrets creates the Secrets of --secret, with run as their owner.
func (s *Session) createSecrets(ctx context.Context, run metav1.Object) error {
	for _, secret := range s.plan.secrets {
		secret.OwnerReferences = ownedBy(run)
		// client-go would log the request's body at a high verbosity.
		if err := s.API.Post().Namespace(s.Namespace).Resource("secrets").Body(secret).Do(withoutLog(ctx)).Error(); err != nil {
			return fmt.Errorf("--secret: create the Secret %s: %w", secret.Name, err)
		}
	}
	return nil
}
