// Package objectstate identifies the version of an object that a task has read, without revealing its content.
package objectstate

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/base/mounted"
	"millrace/internal/formats/loginflags"
)

// A State identifies one version of an object. The zero value means that the object does not exist.
type State struct {
	ResourceVersion string // changes with every write
	// Digest changes only with the data or the spec, or if the object is recreated. It covers the UID, so
	// that a user who may not read a Secret cannot use it to test guesses of a password.
	Digest string
}

// DefinitionDigest returns the State.Digest of a Pipeline, Task or StepAction in the cluster.
func DefinitionDigest(definition metav1.Object) string {
	return fmt.Sprint(definition.GetUID(), "/", definition.GetGeneration())
}

// LoginsDigest returns the State.Digest of mounted.Logins, from the loginflags of the Secrets. It is empty if there are none.
func LoginsDigest(flags []string) string {
	if len(flags) == 0 {
		return ""
	}
	return digest(fmt.Appendf(nil, "%q", flags))
}

// DocumentDigest identifies the spec of a definition that a resolver has returned as JSON.
func DocumentDigest(document []byte) string {
	var definition struct {
		Spec any `json:"spec"`
	}
	_ = json.Unmarshal(document, &definition) // it was decoded before
	spec, _ := json.Marshal(definition.Spec)  //nolint:errchkjson // it was decoded from JSON
	return digest(spec)
}

// Read gets the State of a definition, an object of the core group or mounted.Logins from the API server. client may be for any API group.
func Read(ctx context.Context, client rest.Interface, namespace, kind, name string) (State, error) {
	if kind == mounted.Logins {
		return readLogins(ctx, client, namespace, name)
	}
	var object struct {
		Metadata   metav1.ObjectMeta `json:"metadata"`
		Data       map[string]string `json:"data"`
		BinaryData map[string]string `json:"binaryData"`
	}
	switch found, err := get(ctx, client, namespace, kind, name, &object); {
	case !found:
		return State{}, err
	case definitionVersion(kind) != "":
		return State{object.Metadata.ResourceVersion, DefinitionDigest(&object.Metadata)}, nil
	}
	content := fmt.Appendf(nil, "%s %q %q", object.Metadata.UID, object.Data, object.BinaryData) // fmt sorts a map's keys
	return State{object.Metadata.ResourceVersion, digest(content)}, nil
}

func readLogins(ctx context.Context, client rest.Interface, namespace, name string) (State, error) {
	var account corev1.ServiceAccount
	if _, err := get(ctx, client, namespace, "ServiceAccount", name, &account); err != nil {
		return State{}, err
	}
	var flags []string
	for _, name := range mounted.SecretNames(&account) {
		var secret corev1.Secret
		if _, err := get(ctx, client, namespace, mounted.Secret, name, &secret); err != nil {
			return State{}, err
		}
		flags = append(flags, loginflags.For(&secret)...)
	}
	return State{Digest: LoginsDigest(flags)}, nil
}

// definitionVersion returns the API version of a kind of definition, or "" for another kind.
func definitionVersion(kind string) string {
	return map[string]string{crds.KindPipeline: crds.Version, crds.KindTask: crds.Version, crds.KindStepAction: crds.VersionStepActions}[kind]
}

func get(ctx context.Context, client rest.Interface, namespace, kind, name string, into any) (found bool, _ error) {
	resource := strings.ToLower(kind) + "s"
	if name == "" || len(rest.IsValidPathSegmentName(name))+len(rest.IsValidPathSegmentName(resource)) > 0 {
		return false, nil
	}
	request := client.Get().AbsPath("/api/v1")
	if version := definitionVersion(kind); version != "" {
		request = request.AbsPath("/apis", crds.Group, version)
	}
	result := request.Namespace(namespace).Resource(resource).Name(name).MaxRetries(0).SetHeader("Accept", runtime.ContentTypeJSON).Do(ctx)
	err := result.Error()
	if apierrors.IsNotFound(err) {
		return false, nil
	} else if raw, _ := result.Raw(); err == nil {
		err = json.Unmarshal(raw, into)
	}
	if err != nil {
		return false, fmt.Errorf("get %s %q: %w", kind, name, err)
	}
	return true, nil
}

func digest(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:16])
}
