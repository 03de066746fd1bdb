// Package mounted lists the ConfigMaps and Secrets that a pod reads, and identifies their content without revealing it.
package mounted

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"millrace/reconcile/call"
)

// The kinds of an Object.
const (
	ConfigMap = "ConfigMap"
	Secret    = "Secret"
)

// An Object is a ConfigMap or a Secret in the pod's namespace.
type Object struct{ Kind, Name string }

func (o Object) String() string { return o.Kind + "/" + o.Name }

// Objects returns the objects in a pod's volumes and environment variables, sorted and without duplicates.
// It includes optional ones, and omits pull secrets, which no container sees.
func Objects(pod *corev1.PodSpec) (objects []Object) {
	for _, v := range pod.Volumes {
		objects = append(objects, inVolume(v.VolumeSource)...)
	}
	for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
		objects = append(objects, inEnv(c.Env, c.EnvFrom)...)
	}
	slices.SortFunc(objects, func(a, b Object) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name)) })
	return slices.Compact(objects)
}

func inVolume(v corev1.VolumeSource) (objects []Object) {
	switch {
	case v.ConfigMap != nil:
		return []Object{{ConfigMap, v.ConfigMap.Name}}
	case v.Secret != nil:
		return []Object{{Secret, v.Secret.SecretName}}
	case v.Projected == nil:
		return nil
	}
	for _, source := range v.Projected.Sources {
		if source.ConfigMap != nil {
			objects = append(objects, Object{ConfigMap, source.ConfigMap.Name})
		}
		if source.Secret != nil {
			objects = append(objects, Object{Secret, source.Secret.Name})
		}
	}
	return objects
}

func inEnv(env []corev1.EnvVar, envFrom []corev1.EnvFromSource) (objects []Object) {
	for _, e := range env {
		if e.ValueFrom != nil && e.ValueFrom.ConfigMapKeyRef != nil {
			objects = append(objects, Object{ConfigMap, e.ValueFrom.ConfigMapKeyRef.Name})
		}
		if e.ValueFrom != nil && e.ValueFrom.SecretKeyRef != nil {
			objects = append(objects, Object{Secret, e.ValueFrom.SecretKeyRef.Name})
		}
	}
	for _, e := range envFrom {
		if e.ConfigMapRef != nil {
			objects = append(objects, Object{ConfigMap, e.ConfigMapRef.Name})
		}
		if e.SecretRef != nil {
			objects = append(objects, Object{Secret, e.SecretRef.Name})
		}
	}
	return objects
}

// A State identifies one version of an Object. The zero value means that the object does not exist.
type State struct {
	ResourceVersion string // changes with every write
	// Digest changes only with the data, or if the object is recreated. It covers the UID, so that
	// a user who may not read a Secret cannot use it to test guesses of a password.
	Digest string
}

// Read gets an object's State from the API server. client may be for any API group.
func Read(ctx context.Context, client rest.Interface, namespace string, o Object) (State, error) {
	if o.Name == "" || len(rest.IsValidPathSegmentName(o.Name)) > 0 {
		return State{}, nil
	}
	type content struct {
		Metadata   metav1.ObjectMeta `json:"metadata"`
		Data       map[string]string `json:"data"`
		BinaryData map[string]string `json:"binaryData"`
	}
	request := client.Get().AbsPath("/api/v1").Namespace(namespace).Resource(strings.ToLower(o.Kind) + "s").Name(o.Name)
	c, err := call.Get[content](ctx, request, o.Kind)
	if apierrors.IsNotFound(err) {
		return State{}, nil
	} else if err != nil {
		return State{}, fmt.Errorf("get %s %q: %w", o.Kind, o.Name, err)
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %q %q", c.Metadata.UID, c.Data, c.BinaryData)) // fmt sorts a map's keys
	return State{ResourceVersion: c.Metadata.ResourceVersion, Digest: hex.EncodeToString(sum[:16])}, nil
}
