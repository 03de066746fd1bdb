package mounted

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"millrace/test/util/require"
)

func TestObjectsFindsEveryKindOfReference(t *testing.T) {
	var pod corev1.PodSpec
	require.NoError(t, yaml.UnmarshalStrict([]byte(`
imagePullSecrets: [{name: pull}]
volumes:
- {name: a, configMap: {name: volume}}
- {name: b, secret: {secretName: volume, optional: true}}
- {name: c, projected: {sources: [{configMap: {name: projected}}, {secret: {name: projected}}, {downwardAPI: {}}]}}
- {name: d, emptyDir: {}}
initContainers:
- name: sidecar
  envFrom: [{configMapRef: {name: all}}, {secretRef: {name: all}}, {secretRef: {name: volume}}]
containers:
- name: step
  env:
  - {name: A, value: a}
  - {name: B, valueFrom: {configMapKeyRef: {name: key, key: k}}}
  - {name: C, valueFrom: {secretKeyRef: {name: key, key: k}}}
`), &pod))
	const want = "[ConfigMap/all ConfigMap/key ConfigMap/projected ConfigMap/volume Secret/all Secret/key Secret/projected Secret/volume]"
	if got := fmt.Sprint(Objects(&pod)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
