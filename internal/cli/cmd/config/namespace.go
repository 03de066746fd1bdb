package config

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"millrace/internal/controller/settings"
)

// annotationRows takes the place of a ConfigMap's name in the rows for default annotations.
const annotationRows = "annotations"

// readNamespace lists all ConfigMaps, so that it also finds one that lacks the labels or has a wrong name.
func readNamespace(ctx context.Context, core typedcorev1.CoreV1Interface, namespace string, cluster *settings.Values, systemNamespace string,
) (*settings.Namespace, error) {
	account, err := core.ServiceAccounts(namespace).Get(ctx, settings.DefaultsAccount, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("--for-namespace=%s: found no ServiceAccount %q: check that the namespace exists", namespace, settings.DefaultsAccount)
	} else if err != nil {
		return nil, fmt.Errorf("read ServiceAccount %s/%s: %w", namespace, settings.DefaultsAccount, err)
	}
	configMaps, err := core.ConfigMaps(namespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, fmt.Errorf("list the ConfigMaps of the namespace %s: %w", namespace, err)
	}
	return cluster.InNamespace(configMaps.Items, systemNamespace).WithAccount(account.Annotations), nil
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
		if p.Source.Kind == "ConfigMap" {
			row.ConfigMap = p.Source.Name
		}
		rows = append(rows, row)
	}
	return rows
}
