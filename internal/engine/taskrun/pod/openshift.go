package pod

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/formats/layout"
)

const (
	// ClusterCAVolume holds the CA bundles that OpenShift's operator creates.
	ClusterCAVolume = layout.VolumePrefix + "cluster-ca"
	clusterCADir    = "/tekton/transfer/certs"
)

// adaptToOpenShift changes the controller's own containers so that OpenShift's pipelines-scc allows them. If that SCC rejects even one
// container, the whole pod falls back to the restricted-v2 SCC, which rejects the pod or runs the steps as another user.
//
// With the feature flag set-security-context, the containers keep their seccomp profile. The pod then falls back to restricted-v2, as on Tekton.
func (b podBuilder) adaptToOpenShift(pod *corev1.PodSpec, addedInit []corev1.Container) {
	if !b.Config.OpenShift {
		return
	}
	for _, containers := range [][]corev1.Container{pod.InitContainers, pod.Containers} {
		for i := range containers {
			c := &containers[i]
			if slices.ContainsFunc(addedInit, func(added corev1.Container) bool { return added.Name == c.Name }) {
				trustClusterCAs(pod, c)
			}
			if c.Image == b.Config.EntrypointImage && c.SecurityContext != nil && !b.Config.SetSecurityContext {
				c.SecurityContext = withinPipelinesSCC(c.SecurityContext)
			}
		}
	}
}

// withinPipelinesSCC returns a copy of context without a seccomp profile or added capabilities. A feature's
// container that runs as root then gets the runtime's default capabilities, which are sufficient.
func withinPipelinesSCC(context *corev1.SecurityContext) *corev1.SecurityContext {
	context = context.DeepCopy()
	context.SeccompProfile = nil
	if context.Capabilities != nil && len(context.Capabilities.Add) > 0 {
		context.Capabilities = nil
	}
	return context
}

// trustClusterCAs mounts the cluster's CA bundles in an init container that a feature has added. Tekton's operator
// mounts them only in regular containers.
func trustClusterCAs(pod *corev1.PodSpec, c *corev1.Container) {
	bundle := func(configMap, key string) corev1.VolumeProjection {
		return corev1.VolumeProjection{ConfigMap: &corev1.ConfigMapProjection{
			Name: configMap, Items: []corev1.KeyToPath{{Key: key, Path: key}}, Optional: new(true),
		}}
	}
	pod.Volumes = slices.DeleteFunc(pod.Volumes, func(v corev1.Volume) bool { return v.Name == ClusterCAVolume }) // another container may have added it
	pod.Volumes = append(pod.Volumes, corev1.Volume{Name: ClusterCAVolume, Projected: &corev1.ProjectedVolumeSource{
		Sources: []corev1.VolumeProjection{bundle("config-trusted-cabundle", "ca-bundle.crt"), bundle("config-service-cabundle", "service-ca.crt")},
	}})
	c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: ClusterCAVolume, MountPath: clusterCADir, ReadOnly: true})
	c.Env = append(c.Env, corev1.EnvVar{Name: "SSL_CERT_DIR", Value: clusterCADir}) // Go trusts these CAs in addition to the image's CA bundle
}
