package prestart

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/mounted"
	taskpod "millrace/internal/engine/taskrun/pod"
	"millrace/internal/formats/objectstate"
)

// Inputs identifies the API objects that admission and the kubelet read for a pod. It maps "KIND/NAME" to a version. A waiting
// pod has the Inputs from before its creation in crds.AnnotationPodInputs, and is adopted only if they are still the same.
type Inputs map[string]string

// ErrUnverifiable means that Inputs would not show every change to what a pod has read.
var ErrUnverifiable = errors.New("a change to its inputs could go unnoticed")

// An unverifiableError is ErrUnverifiable with its cause. The fix is not part of its text, because a pod that is only replaced needs none.
type unverifiableError struct{ cause, fix string }

func (e unverifiableError) Error() string { return ErrUnverifiable.Error() + ": " + e.cause }

func (unverifiableError) Unwrap() error { return ErrUnverifiable }

// clusterCA is in every pod that has a ServiceAccount token. Kubernetes manages it, and undoes edits.
const clusterCA = "kube-root-ca.crt"

// ReadInputs reads the Inputs of a pod that has passed admission, from the API server. It uses resource versions
// instead of content, because the kubelet may have read a value that a later write has undone.
func ReadInputs(ctx context.Context, core rest.Interface, pod *corev1.Pod) (Inputs, error) {
	if source := unverifiableSource(&pod.Spec); source != "" {
		return nil, unverifiableError{cause: "it has " + source, fix: "let the task read only Secrets, ConfigMaps and PVCs"}
	}
	spec := pod.Spec
	spec.Volumes = collect.Filter(spec.Volumes, func(v corev1.Volume) bool { return v.Name != taskpod.ClusterCAVolume }) // no step reads that one
	visible := slices.DeleteFunc(mounted.Objects(&spec), func(o mounted.Object) bool { return o == mounted.Object{Kind: mounted.ConfigMap, Name: clusterCA} })
	others := []mounted.Object{{Kind: "ServiceAccount", Name: cmp.Or(spec.ServiceAccountName, "default")}}
	for _, secret := range spec.ImagePullSecrets {
		others = append(others, mounted.Object{Kind: mounted.Secret, Name: secret.Name})
	}
	inputs := Inputs{}
	for i, object := range slices.Concat(visible, others) {
		state, err := objectstate.Read(ctx, core, pod.Namespace, object.Kind, object.Name)
		if err != nil {
			return nil, err
		}
		if state.ResourceVersion == "" && i < len(visible) { // an earlier task could create the object and delete it again, without a trace
			return nil, unverifiableError{cause: object.String() + " does not exist", fix: "create it before the run starts"}
		}
		inputs[object.String()] = state.ResourceVersion
	}
	if links := spec.EnableServiceLinks; links == nil || *links {
		digest, err := readServiceLinks(ctx, core, pod.Namespace)
		if err != nil {
			return nil, err
		}
		inputs["Service/*"] = digest
	}
	return inputs, nil
}

// readServiceLinks returns a digest of what the kubelet turns into variables such as APP_SERVICE_HOST.
func readServiceLinks(ctx context.Context, core rest.Interface, namespace string) (string, error) {
	var list corev1.ServiceList
	if err := core.Get().MaxRetries(0).Namespace(namespace).Resource("services").Do(ctx).Into(&list); err != nil {
		return "", fmt.Errorf("list Services: %w", err)
	}
	sum := sha256.New()
	for _, service := range list.Items { // sorted by name
		if ip := service.Spec.ClusterIP; ip != "" && ip != corev1.ClusterIPNone {
			for _, port := range service.Spec.Ports {
				_, _ = fmt.Fprintln(sum, service.Name, ip, port.Name, port.Protocol, port.Port) // writing to a hash cannot fail
			}
		}
	}
	return fmt.Sprintf("%x", sum.Sum(nil)[:8]), nil
}

// unverifiableSource describes a volume or variable of the pod that is not known to be safe, or returns "".
func unverifiableSource(spec *corev1.PodSpec) string {
	for _, v := range spec.Volumes {
		if !isVerifiableVolume(v.VolumeSource) {
			return fmt.Sprintf("the volume %q", v.Name)
		}
	}
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		for _, variable := range c.Env {
			if from := variable.ValueFrom; from != nil && !isVerifiableVariable(from) {
				return fmt.Sprintf("the variable %q", variable.Name)
			}
		}
	}
	return ""
}

func isVerifiableVariable(from *corev1.EnvVarSource) bool {
	isCheckedAtAdoption := from.ConfigMapKeyRef != nil || from.SecretKeyRef != nil
	describesPod := from.FieldRef != nil || from.ResourceFieldRef != nil
	return isCheckedAtAdoption || describesPod
}

// isVerifiableVolume lists the volumes that are known to be safe. A CSI driver may copy a secret when it mounts a
// volume, and the mount of a hostPath keeps a file or directory that is later replaced.
func isVerifiableVolume(v corev1.VolumeSource) bool {
	switch {
	case v.EmptyDir != nil, v.DownwardAPI != nil: // they belong to the pod
		return true
	case v.PersistentVolumeClaim != nil, v.NFS != nil: // the pod sees later writes
		return true
	case v.ConfigMap != nil, v.Secret != nil, v.Image != nil: // adoption checks them
		return true
	default:
		return v.Projected != nil && !slices.ContainsFunc(v.Projected.Sources, func(s corev1.VolumeProjection) bool {
			isCheckedAtAdoption := s.ConfigMap != nil || s.Secret != nil
			describesPod := s.DownwardAPI != nil || s.ServiceAccountToken != nil
			return !isCheckedAtAdoption && !describesPod
		})
	}
}

// CheckContainers returns ErrUnverifiable if admission has added a container to the pod that the controller built, or has
// removed an image's digest. An added container starts early and may read anything, such as the secrets in a vault.
func CheckContainers(built, admitted *corev1.Pod) error {
	own := slices.Concat(built.Spec.InitContainers, built.Spec.Containers)
	for _, c := range slices.Concat(admitted.Spec.InitContainers, admitted.Spec.Containers) {
		i := slices.IndexFunc(own, func(other corev1.Container) bool { return other.Name == c.Name })
		if i < 0 {
			return unverifiableError{cause: fmt.Sprintf("a webhook has added the container %q", c.Name), fix: "exempt the run's pods from that webhook"}
		}
		if _, digest, pinned := strings.Cut(own[i].Image, "@"); pinned && !strings.HasSuffix(c.Image, digest) {
			return unverifiableError{cause: fmt.Sprintf("a webhook has replaced the image of the container %q", c.Name), fix: "let the webhook keep the digest"}
		}
	}
	return nil
}

// String returns the value of crds.AnnotationPodInputs.
func (in Inputs) String() string {
	raw, err := json.Marshal(map[string]string(in))
	if err != nil {
		panic(err) // encoding strings as JSON cannot fail
	}
	return string(raw)
}

// ChangedFor names an input that differs from the waiting pod's record, or returns "".
func (in Inputs) ChangedFor(waiting *corev1.Pod) string {
	var recorded Inputs
	_ = json.Unmarshal([]byte(waiting.Annotations[crds.AnnotationPodInputs]), &recorded) // without a record, every input counts as changed
	for _, name := range slices.Sorted(maps.Keys(in)) {
		if version, ok := recorded[name]; !ok || version != in[name] {
			return name
		}
	}
	return ""
}
