// Package objectstate identifies the version of an object that a task has read, without revealing its content.
package objectstate

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"

	"millrace/crds"
)

// A State identifies one version of an object. The zero value means that the object does not exist.
type State struct {
	ResourceVersion string // changes with every write
	// Digest changes only with the data, the spec or the list of Secrets, or if the object is recreated. It covers the UID, so
	// that a user who may not read a Secret cannot use it to test guesses of a password.
	Digest string
}

// DefinitionDigest returns the State.Digest of a Task or StepAction.
func DefinitionDigest(definition metav1.Object) string {
	return fmt.Sprint(definition.GetUID(), "/", definition.GetGeneration())
}

// Read gets the State of a Task, a StepAction or an object of the core group from the API server. client may be for any API group.
func Read(ctx context.Context, client rest.Interface, namespace, kind, name string) (State, error) {
	resource := strings.ToLower(kind) + "s"
	if name == "" || len(rest.IsValidPathSegmentName(name))+len(rest.IsValidPathSegmentName(resource)) > 0 {
		return State{}, nil
	}
	request := client.Get().AbsPath("/api/v1")
	version, isDefinition := map[string]string{crds.KindTask: crds.Version, crds.KindStepAction: crds.VersionStepActions}[kind]
	if isDefinition {
		request = request.AbsPath("/apis", crds.Group, version)
	}
	result := request.Namespace(namespace).Resource(resource).Name(name).MaxRetries(0).SetHeader("Accept", runtime.ContentTypeJSON).Do(ctx)
	var object struct {
		Metadata   metav1.ObjectMeta `json:"metadata"`
		Data       map[string]string `json:"data"`
		BinaryData map[string]string `json:"binaryData"`
		Secrets    []struct {
			Name string `json:"name"`
		} `json:"secrets"` // of a ServiceAccount
	}
	err := result.Error()
	if apierrors.IsNotFound(err) {
		return State{}, nil
	} else if raw, _ := result.Raw(); err == nil {
		err = json.Unmarshal(raw, &object)
	}
	switch {
	case err != nil:
		return State{}, fmt.Errorf("get %s %q: %w", kind, name, err)
	case isDefinition:
		return State{object.Metadata.ResourceVersion, DefinitionDigest(&object.Metadata)}, nil
	}
	content := fmt.Appendf(nil, "%s %q %q", object.Metadata.UID, object.Data, object.BinaryData) // fmt sorts a map's keys
	for _, secret := range object.Secrets {
		content = fmt.Append(content, " ", secret.Name)
	}
	sum := sha256.Sum256(content)
	return State{object.Metadata.ResourceVersion, hex.EncodeToString(sum[:16])}, nil
}
