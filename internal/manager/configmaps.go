package manager

import (
	"context"
	"encoding/json"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/internal/settings"
)

// infoConfigMap is where tkn and the Dashboard read the version.
const infoConfigMap = "pipelines-info"

// tektonVersion is the Tekton Pipelines release that Millrace is tested against.
const tektonVersion = "v1.15.0"

// publishedVersion returns the version for pipelines-info. It starts with Tekton's version, because
// `tkn hub install` compares it with a Task's tekton.dev/pipelines.minVersion.
func publishedVersion(version string) string { return tektonVersion + "-millrace." + version }

// publishConfigMaps creates the settings ConfigMaps that are missing, so that users can
// patch them, and records the version. Runs need neither, so errors are only logged.
//
// The manifests cannot contain the settings ConfigMaps: kubectl apply would delete
// the keys of every earlier apply, whether that was Tekton's release or a user's file.
func (p *process) publishConfigMaps(ctx context.Context) {
	if p.cfg.WebhookBind == "" {
		return // without a webhook, another installation may own these ConfigMaps
	}
	log, client := klog.FromContext(ctx), p.clients.CoreV1.ConfigMaps(p.cfg.Namespace)
	for _, name := range []string{settings.FeatureFlags, settings.ConfigDefaults} {
		if p.clients.initialConfigMaps[name] != nil {
			continue
		}
		// Without the annotation, a user's first kubectl apply prints a warning.
		empty := metav1.ObjectMeta{Name: name, Annotations: map[string]string{corev1.LastAppliedConfigAnnotation: "{}"}}
		if _, err := client.Create(ctx, &corev1.ConfigMap{ObjectMeta: empty}, metav1.CreateOptions{}); err != nil && !apierrors.IsAlreadyExists(err) {
			log.Error(err, "Cannot create the ConfigMap; create it yourself to change a setting", "configMap", name)
		}
	}
	patch, err := json.Marshal(map[string]any{"data": map[string]string{"version": publishedVersion(p.cfg.Version)}})
	if err == nil {
		_, err = client.Patch(ctx, infoConfigMap, types.MergePatchType, patch, metav1.PatchOptions{})
	}
	if err != nil {
		log.Error(err, "Cannot publish the version; apply this version's manifests and restart", "configMap", infoConfigMap)
	}
}
