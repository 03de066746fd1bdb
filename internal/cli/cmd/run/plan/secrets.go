package plan

import (
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/internal/cli/runspec"
)

// A Secret holds the values that --secret gives for one name.
type Secret struct {
	corev1.Secret // with a generated name

	Typed bool              // a flag is from the command line, not from the project's file
	Files map[string]string // the files that were read, as the user named them, by absolute path
	Err   error             // why a value could not be read; a saved flag that only omitted tasks need is no error
}

// addSecrets points the run's references at the new Secrets. It ignores a saved --secret that only omitted tasks may refer to.
func (p *Plan) addSecrets(secrets map[string]*Secret) (problems error) {
	for _, name := range slices.Sorted(maps.Keys(secrets)) {
		secret := secrets[name]
		switch found, err := renameSecret(p.Run, name, &secret.Secret); {
		case !found && !secret.Typed && p.args.omitsTasks():
			continue
		case secret.Err != nil: // a faulty Secret still counts as supplied, so that Needs does not ask for it too
			problems = errors.Join(problems, secret.Err)
		case !found:
			return fmt.Errorf("--secret %s: the run refers to no Secret of that name; correct the name, or bind a workspace with "+
				"-w WORKSPACE=secret:%[1]s. If only a Task outside your files names the Secret, remove the flag and create it with kubectl", name)
		case err != nil:
			problems = errors.Join(problems, fmt.Errorf("--secret %s: %w", name, err))
		}
		p.Secrets, p.SecretNames = append(p.Secrets, secret.Secret), append(p.SecretNames, name)
		problems = errors.Join(problems, p.checkNotUploaded(secret))
	}
	return problems
}

// checkNotUploaded returns an error if an upload would give every task a file that the user has passed as a secret.
func (p *Plan) checkNotUploaded(secret *Secret) error {
	for _, s := range p.Uploads {
		for _, e := range s.Tree.Entries {
			if file := secret.Files[filepath.Join(s.Root, e.Name)]; file != "" && !s.Credentials {
				return fmt.Errorf("%s holds a secret, but would also be uploaded for every task to read; add it to %s, or pass -w %s,credentials=true",
					file, filepath.Join(s.Dir, ".gitignore"), s)
			}
		}
	}
	return nil
}

var (
	// secretField matches the paths of the fields that refer to a Secret in a step, volume, workspace binding or pod template.
	secretField = regexp.MustCompile(`\.(secretKeyRef|secretRef|nodePublishSecretRef|imagePullSecrets|secret)$`)
	// secretParam matches the names of params that probably name a Secret. It is needed for Tasks that are not in the local files.
	secretParam = regexp.MustCompile(`(?i)(secret|token|auth|cred(ential)?s?)([-_]?(name|ref))?$`)
)

// renameSecret makes run refer to secret wherever it refers to the Secret called name, directly or through params.
func renameSecret(run metav1.Object, name string, secret *corev1.Secret) (found bool, err error) {
	object, _ := runspec.Tree(run).(map[string]any)
	params := map[string]bool{} // the params whose value becomes the name of a Secret

	for count := -1; count != len(params); { // repeat until nothing is added, because one param can take its value from another
		count = len(params)
		runspec.EachObject(object["spec"], "", func(path string, parent map[string]any) {
			param, _ := parent["name"].(string)
			fields := []string{"name", "secretName"}
			if strings.HasSuffix(path, ".params") && (params[param] || secretParam.MatchString(param)) {
				fields = []string{"value", "default"}
			} else if !secretField.MatchString(path) {
				return
			}
			for _, field := range fields {
				value, _ := parent[field].(string)
				if from := wholeParam(value); from != "" {
					params[from] = true
				} else if value == name {
					parent[field], found = secret.Name, true
					key, _ := parent["key"].(string)
					isRequired := key != "" && parent["optional"] != true
					if isRequired && secret.Data[key] == nil && !strings.Contains(key, "$(") {
						err = fmt.Errorf("a step also needs the key %q; add --secret %s/%[1]s=env:VARIABLE", key, name)
					}
				}
			}
		})
	}
	runspec.Convert(object, run)
	return found, err
}

// NamesSecret reports whether a definition, as decoded JSON, refers to the Secret called name. With byDefault, a param's default counts too.
func NamesSecret(definition map[string]any, name string, byDefault bool) (found bool) {
	runspec.EachObject(definition["spec"], "", func(path string, fields map[string]any) {
		isNamed := fields["name"] == name || fields["secretName"] == name
		isParamValue := fields["default"] == name || fields["value"] == name
		switch {
		case isNamed && secretField.MatchString(path):
			found = true
		case isParamValue && byDefault && strings.HasSuffix(path, ".params"):
			found = true
		}
	})
	return found
}
