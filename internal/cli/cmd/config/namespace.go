package config

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"millrace/internal/controller/settings"
)

// annotationRows takes the place of a ConfigMap's name in the rows for default annotations.
const annotationRows = "annotations"

// readNamespace gets the ConfigMaps by name, so that it also finds one that lacks the labels.
func readNamespace(ctx context.Context, core typedcorev1.CoreV1Interface, namespace string, cluster *settings.Values, systemNamespace string,
) (*settings.Namespace, error) {
	account, err := core.ServiceAccounts(namespace).Get(ctx, settings.DefaultsAccount, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("--for-namespace=%s: found no ServiceAccount %q: check that the namespace exists", namespace, settings.DefaultsAccount)
	} else if err != nil {
		return nil, fmt.Errorf("read ServiceAccount %s/%s: %w", namespace, settings.DefaultsAccount, err)
	}
	var configMaps []corev1.ConfigMap
	for _, name := range settings.NamespaceNames() {
		switch configMap, err := core.ConfigMaps(namespace).Get(ctx, name, metav1.GetOptions{}); {
		case err == nil:
			configMaps = append(configMaps, *configMap)
		case !apierrors.IsNotFound(err):
			return nil, fmt.Errorf("read ConfigMap %s/%s: %w", namespace, name, err)
		}
	}
	return cluster.InNamespace(configMaps, systemNamespace).WithAccount(account.Annotations), nil
}

// withNamespace puts a namespace's values into the cluster's rows. It adds a row for each default annotation, and for each problem.
func withNamespace(rows []configMapKeyReport, namespace string, n *settings.Namespace) []configMapKeyReport {
	from := func(s settings.Source) string { return s.Kind + " " + namespace + "/" + s.Name }
	for i, k := range settings.Keys() { // these are the first rows
		if o, set := n.Overrides[k.Name]; set {
			rows[i].Value, rows[i].From = o.Value, from(o.Source)
		}
	}
	for _, key := range settings.AnnotationKeys() {
		if o, set := n.Overrides[key]; set {
			rows = append(rows, configMapKeyReport{ConfigMap: annotationRows, Key: key, Value: o.Value, From: from(o.Source)})
		}
	}
	for _, p := range n.Problems {
		row := configMapKeyReport{ConfigMap: annotationRows, Key: p.Key, From: from(p.Source), Problem: p.Message}
		if slices.Contains(settings.NamespaceNames(), p.Source.Name) {
			row.ConfigMap = p.Source.Name
		}
		rows = append(rows, row)
	}
	return rows
}
