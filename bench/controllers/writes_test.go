package controllers

import (
	"errors"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"millrace/informer"
	"millrace/test/util/require"
)

// BenchmarkWrites alternates the same write on both libraries, and reports the ratio of their times. It needs the flag -cluster.
func BenchmarkWrites(b *testing.B) {
	config, err := clientcmd.BuildConfigFromFlags("", *kubeconfig)
	require.NoError(b, err)
	config.QPS = -1
	scheme := runtime.NewScheme()
	scheme.AddKnownTypes(widgetVersion, &Widget{}, &WidgetList{})
	metav1.AddToGroupVersion(scheme, widgetVersion)
	require.NoError(b, corev1.AddToScheme(scheme))
	c, err := client.New(config, client.Options{Scheme: scheme})
	require.NoError(b, err)
	ctx, namespace := b.Context(), &corev1.Namespace{GenerateName: "writes-"}
	require.NoError(b, c.Create(ctx, namespace))
	group := informer.NewGroup(config)
	widgets := informer.New[Widget](group, informer.Config{Resource: widgetVersion.WithResource("widgets"), Namespaces: []string{namespace.Name}})
	go func() { _ = group.Run(ctx) }()

	for _, items := range []int{3, 1000} {
		widget := func(name string, round int) *Widget {
			w := &Widget{Namespace: namespace.Name, Name: fmt.Sprint(name, items)}
			for n := range items {
				w.Spec.Parts = append(w.Spec.Parts, part{Name: fmt.Sprint("part-", n), Image: "registry.example.com/image:0"})
			}
			w.Spec.Parts[0].Image = fmt.Sprint(round)
			return w
		}
		b.Run(fmt.Sprint("Apply/", items), func(b *testing.B) {
			alternate(b, func(round int) error {
				_, err := widgets.Apply(ctx, fieldManager, widget("ours", round))
				return err
			}, func(round int) error {
				w := widget("theirs", round)
				desired := client.ApplyConfigurationFromUnstructured(theirWidget(w, "spec", map[string]any{"parts": w.Spec.Parts}))
				return c.Apply(ctx, desired, client.FieldOwner(fieldManager), client.ForceOwnership)
			})
		})
		b.Run(fmt.Sprint("Patch/", items), func(b *testing.B) {
			ours, err := widgets.Create(ctx, widget("our-patch", 0))
			theirs := widget("their-patch", 0)
			require.NoError(b, errors.Join(err, c.Create(ctx, theirs)))
			alternate(b, func(round int) error {
				return widgets.Patch(ctx, &ours, func() { ours.Spec.Parts[0].Image = fmt.Sprint(round) })
			}, func(round int) error {
				return theirPatch(ctx, c, theirs, func() { theirs.Spec.Parts[0].Image = fmt.Sprint(round) })
			})
		})
	}
}

func alternate(b *testing.B, ours, theirs func(round int) error) {
	b.Helper()
	var took [2]time.Duration
	for round := 1; b.Loop(); round++ {
		for side, write := range []func(int) error{ours, theirs} {
			start := time.Now()
			require.NoError(b, write(round))
			took[side] += time.Since(start)
		}
	}
	b.ReportMetric(float64(took[0])/float64(took[1]), "ours/theirs")
}
