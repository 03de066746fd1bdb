package manager

import (
	"context"
	"encoding/json"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/internal/controller/config"
	"millrace/internal/controller/settings"
)

// infoConfigMap is where tkn and the Dashboard read the version.
const infoConfigMap = "pipelines-info"

// tektonVersion is the Tekton Pipelines release that Millrace is tested against.
const tektonVersion = "v1.20.0"

// publishedVersion returns the version for pipelines-info. It starts with Tekton's version, because
// `tkn hub install` compares it with a Task's tekton.dev/pipelines.minVersion.
func publishedVersion(version string) string { return tektonVersion + "-millrace." + version }

// publishConfigMaps creates any missing settings ConfigMap, so that users can patch it, and writes
// the version to pipelines-info. Runs depend on neither, so errors are only logged.
//
// The install manifests omit the settings ConfigMaps. Otherwise, applying the manifests would
// delete the keys that a user or Tekton's release had set with an earlier kubectl apply.
func (p *process) publishConfigMaps(ctx context.Context) {
	if p.cfg.WebhookBind == "" || p.cfg.Mode != config.ModeFull {
		return // the installation that validates Tekton's resources manages these ConfigMaps
	}
	log, client := klog.FromContext(ctx), p.clients.CoreV1.ConfigMaps(p.cfg.Namespace)
	for _, name := range []string{settings.FeatureFlags, settings.ConfigDefaults} {
		if p.clients.initialConfigMaps[name] != nil {
			continue
		}
		// kubectl apply warns about an existing object that lacks this annotation.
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
		log.Error(err, "Cannot write the Millrace version to the ConfigMap; apply this version's manifests and restart", "configMap", infoConfigMap)
	}
}
