//go:build e2e

package parity

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"

	"millrace/test/differential"
	"millrace/test/util/testcluster"
)

var profile = flag.String("profile", string(differential.Default), "the generator's profile, which also sets feature flags: default, alpha, mounts or fields")

func selectedProfile(t *testing.T) differential.Profile {
	t.Helper()
	p := differential.Profile(*profile)
	if p != differential.Default && p != differential.Alpha && p != differential.Mounts && p != differential.Fields {
		t.Fatalf("unknown profile %q; use default, alpha, mounts or fields", p)
	}
	return p
}

// needsFlags is a Task that is valid only with the alpha feature flags. Submitting it shows whether the webhook has loaded the flags.
const needsFlags = `{"apiVersion": "tekton.dev/v1", "kind": "Task", "metadata": {"name": "probe"},
	"spec": {"params": [{"name": "p", "enum": ["a"]}], "steps": [{"image": "busybox", "script": "echo $(step.artifacts.path)"}]}}`

// setFeatureFlags sets flags in the feature-flags ConfigMap, and restores the old values when the test ends. Both times, it waits for the webhook
// to load the alpha flags, if they are among them.
func setFeatureFlags(t *testing.T, c cluster, flags map[string]string) {
	t.Helper()
	if len(flags) == 0 {
		return
	}
	configMaps := c.CoreV1().ConfigMaps(testcluster.SystemNamespace)
	before, err := configMaps.Get(t.Context(), "feature-flags", metav1.GetOptions{})
	check(t, err)
	acceptsProbe := func(ctx context.Context) bool {
		return c.RESTClient().Post().AbsPath("/apis/tekton.dev/v1/namespaces/default/tasks").Param("dryRun", metav1.DryRunAll).
			SetHeader("Content-Type", "application/json").Body([]byte(needsFlags)).Do(ctx).Error() == nil
	}
	patch := func(ctx context.Context, data any, wantAccepted bool) {
		raw, err := json.Marshal(map[string]any{"data": data})
		check(t, err)
		_, err = configMaps.Patch(ctx, before.Name, types.MergePatchType, raw, metav1.PatchOptions{})
		check(t, err)
		check(t, wait.PollUntilContextTimeout(ctx, time.Second, *timeout, false, func(ctx context.Context) (bool, error) {
			return acceptsProbe(ctx) == wantAccepted, nil
		}))
	}
	original := map[string]*string{} // the flag values to restore; nil deletes a flag that was unset
	for key := range flags {
		if original[key] = nil; before.Data[key] != "" {
			original[key] = new(before.Data[key])
		}
	}
	acceptedBefore := acceptsProbe(t.Context())
	t.Cleanup(func() { patch(context.Background(), original, acceptedBefore) })
	patch(t.Context(), flags, acceptedBefore || flags["enable-artifacts"] == "true")
}

// awaitNamespaceSettings waits until the webhook applies a generated ConfigMap of namespace settings. It ignores other ConfigMaps.
func (c cluster) awaitNamespaceSettings(t *testing.T, namespace, configMap string) {
	t.Helper()
	script := map[string]string{differential.NamespaceFlags: "echo $(step.artifacts.path)", differential.NamespaceDefaults: "true"}[configMap]
	if script == "" {
		return
	}
	probe := `{"apiVersion": "tekton.dev/v1", "kind": "TaskRun", "metadata": {"name": "probe"},
		"spec": {"taskSpec": {"steps": [{"image": "busybox", "script": "` + script + `"}]}}}`
	testcluster.Eventually(t, *timeout, "the webhook to load "+configMap, func() bool {
		admitted, err := c.RESTClient().Post().AbsPath("/apis/tekton.dev/v1/namespaces", namespace, "taskruns").Param("dryRun", metav1.DryRunAll).
			SetHeader("Content-Type", "application/json").Body([]byte(probe)).DoRaw(t.Context())
		hasTimeout := bytes.Contains(admitted, []byte(`"timeout":"`+differential.NamespaceTimeoutMinutes+"m"))
		return err == nil && (configMap == differential.NamespaceFlags || hasTimeout)
	})
}

// requireWebhooks makes the API server reject a request that Millrace's webhooks do not answer, until the test ends. By default it
// skips the webhooks, so on a busy machine an input could get another outcome.
func requireWebhooks(t *testing.T, c cluster) {
	t.Helper()
	for _, resource := range []string{"mutatingwebhookconfigurations", "validatingwebhookconfigurations"} {
		change := func(from, to string) error {
			const path = `"path": "/webhooks/0/failurePolicy"`
			patch := `[{"op": "test", ` + path + `, "value": "` + from + `"}, {"op": "replace", ` + path + `, "value": "` + to + `"}]`
			return c.AdmissionregistrationV1().RESTClient().Patch(types.JSONPatchType).Resource(resource).Name("millrace-webhook").
				Body([]byte(patch)).Do(context.Background()).Error()
		}
		if err := change("Ignore", "Fail"); !apierrors.IsNotFound(err) && !apierrors.IsInvalid(err) { // Tekton's cluster, or already Fail
			check(t, err)
			t.Cleanup(func() { check(t, change("Fail", "Ignore")) })
		}
	}
}
