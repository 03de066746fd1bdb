package main

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/controller/shard"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/race"
	"millrace/test/util/require"
)

// bundles returns the caBundle fields of both admission webhook configurations, and of the four CRDs that have a conversion webhook.
func (i *installation) bundles() map[string][]byte {
	i.t.Helper()
	bundles := map[string][]byte{}
	for _, name := range []string{"pipelineruns.tekton.dev", "pipelines.tekton.dev", "taskruns.tekton.dev", "tasks.tekton.dev"} {
		var crd struct {
			Spec struct {
				Conversion struct{ Webhook webhookClient }
			}
		}
		i.read("customresourcedefinitions", types.NamespacedName{Name: name}, &crd)
		bundles[name] = crd.Spec.Conversion.Webhook.ClientConfig.CABundle
	}
	for _, resource := range []string{"mutatingwebhookconfigurations", "validatingwebhookconfigurations"} {
		var configuration struct{ Webhooks []webhookClient }
		i.read(resource, types.NamespacedName{Name: "millrace-webhook"}, &configuration)
		bundles[resource] = configuration.Webhooks[0].ClientConfig.CABundle
	}
	return bundles
}

type webhookClient struct{ ClientConfig struct{ CABundle []byte } }

// read decodes an object from the simulated API server.
func (i *installation) read(resource string, key types.NamespacedName, into any) {
	i.t.Helper()
	o, found := i.server.Object(resource, key)
	if !found {
		i.t.Fatalf("there is no %s %s", resource, key)
	}
	if err := json.Unmarshal(o.JSON(), into); err != nil {
		i.t.Fatalf("decode %s %s: %v", resource, key, err)
	}
}

// validate sends an AdmissionReview for a Task to the webhook, trusting only the given CA bundle.
func (i *installation) validate(bundle []byte, object string) (*admissionv1.AdmissionResponse, error) {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(bundle)
	client := http.Client{Transport: &http.Transport{
		DialContext: i.hooks.dial, DisableKeepAlives: true,
		TLSClientConfig: &tls.Config{RootCAs: roots, ServerName: "millrace-webhook.tekton-pipelines.svc", MinVersion: tls.VersionTLS12},
	}}
	body := `{"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","request":{"uid":"1","operation":"CREATE","namespace":"team",` +
		`"kind":{"group":"tekton.dev","version":"v1","kind":"Task"},"object":` + object + `}}`
	resp, err := client.Post("https://millrace/validate", "application/json", strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	var review admissionv1.AdmissionReview
	if err := json.NewDecoder(resp.Body).Decode(&review); err != nil {
		return nil, err
	}
	return review.Response, nil
}

func TestWebhookCertificateIsTrustedByEveryCABundleWhenReplicaIsReady(t *testing.T) {
	install(t, apiserver.Config{}, func(i *installation) {
		time.Sleep(5 * time.Second)
		if got := i.probe("/readyz"); got != "200 OK ok" {
			t.Fatalf("/readyz after five seconds: got %q, want 200", got)
		}
		for holder, bundle := range i.bundles() {
			r, err := i.validate(bundle, `{"spec":{"steps":[{"name":"UPPER","image":"x"}]}}`)
			if err != nil || r.Allowed || r.Result.Details.Causes[0].Field != "spec.steps[0].name" {
				t.Errorf("with the caBundle of %s: got %+v, %v; want the step name rejected", holder, r, err)
			}
		}
		if _, err := i.validate(nil, `{}`); err == nil {
			t.Error("the TLS handshake succeeded without a trusted CA")
		}
	})
}

// The controller watches the webhook configurations, so it must repair them within seconds.
func TestOverwrittenWebhookConfigIsRepaired(t *testing.T) {
	install(t, apiserver.Config{}, func(i *installation) {
		time.Sleep(5 * time.Second)
		want := i.bundles()
		if _, err := i.actor.Patch("customresourcedefinitions", "", types.NamespacedName{Name: "tasks.tekton.dev"},
			`{"spec":{"conversion":{"webhook":{"clientConfig":{"caBundle":"eA=="}}}}}`); err != nil {
			t.Fatal(err)
		}
		time.Sleep(5 * time.Second)
		if got := i.bundles()["tasks.tekton.dev"]; !bytes.Equal(got, want["tasks.tekton.dev"]) {
			t.Errorf("the CRD's caBundle is still %q after five seconds", got)
		}
		if _, err := i.actor.Delete("secrets", types.NamespacedName{Namespace: "tekton-pipelines", Name: "millrace-webhook-certs"},
			metav1.DeleteOptions{}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(5 * time.Second)
		if got := i.bundles()["tasks.tekton.dev"]; bytes.Equal(got, want["tasks.tekton.dev"]) || !bytes.HasPrefix(got, want["tasks.tekton.dev"]) {
			t.Error("after the Secret was deleted, the caBundle should hold the old CA followed by a new one")
		}
	})
}

// The webhook keeps serving for a few seconds after SIGTERM, because the Service may still route requests to it.
func TestWebhookKeepsServingDuringShutdown(t *testing.T) {
	install(t, apiserver.Config{}, func(i *installation) {
		time.Sleep(5 * time.Second)
		bundle := i.bundles()["tasks.tekton.dev"]
		go func() { // the controller is stopped as soon as the enclosing function returns
			time.Sleep(3 * time.Second)
			if _, err := i.validate(bundle, `{}`); err != nil {
				t.Errorf("a webhook request three seconds after the stop failed: %v", err)
			}
		}()
		synctest.Wait()
	})
}

func TestWebhookReadsANamespacesSettingsDuringShutdown(t *testing.T) {
	installWith(t, apiserver.Config{}, func(i *installation) {
		i.createTeams()
		i.createYAML("configmaps", perNamespaceFlag)
		i.createYAML("configmaps", `{data: {enable-param-enum: "true"}, metadata: {namespace: team, name: tekton-feature-flags,
  labels: {tekton.dev/pipeline-config: "true", app.kubernetes.io/part-of: tekton-pipelines}}}`)
	}, func(i *installation) {
		time.Sleep(5 * time.Second)
		bundle := i.bundles()["tasks.tekton.dev"]
		go func() { // the controller is stopped as soon as the enclosing function returns
			time.Sleep(3 * time.Second)
			response, err := i.validate(bundle, `{"metadata":{"name":"t"},"spec":{"params":[{"name":"p","enum":["a"]}],"steps":[{"image":"a"}]}}`)
			if err != nil || !response.Allowed {
				t.Errorf("three seconds after the stop, the webhook answers %v, %v", response, err)
			}
		}()
		synctest.Wait()
	})
}

func TestCertificateIsReplacedBeforeItExpires(t *testing.T) {
	if race.Enabled {
		t.Skip("too slow under the race detector; make sim-few runs it")
	}
	install(t, apiserver.Config{}, func(i *installation) {
		for day := range 6 { // the first certificate is replaced on day 5
			time.Sleep(24 * time.Hour)
			if got := i.probe("/readyz"); got != "200 OK ok" {
				t.Fatalf("/readyz on day %d: got %q, want 200", day+1, got)
			}
			for holder, bundle := range i.bundles() {
				if _, err := i.validate(bundle, `{}`); err != nil {
					t.Fatalf("on day %d, with the caBundle of %s: %v", day+1, holder, err)
				}
			}
		}
	})
}

// The liveness probe must pass during the outage. Otherwise the kubelet would restart the container, and
// CrashLoopBackOff could delay recovery by up to five minutes.
func TestStartupWaitsForUnavailableAPIServer(t *testing.T) {
	for name, c := range map[string]struct {
		away, back func(*installation)
		says       string // the error that /readyz must report
	}{
		"connection refused": {func(i *installation) { i.server.Down() }, func(i *installation) { i.server.Up() }, "connection refused"},
		"connection timeout": {func(i *installation) { i.link.Partition() }, func(i *installation) { i.link.Heal() }, "i/o timeout"},
	} {
		t.Run(name, func(t *testing.T) {
			installWith(t, apiserver.Config{}, c.away, func(i *installation) {
				synctest.Wait()
				i.wants("/healthz", "200 OK ok")
				i.wants("/readyz", "503", "waiting for the API server")
				time.Sleep(time.Minute)
				i.wants("/readyz", "503", "read ConfigMap tekton-pipelines/feature-flags", c.says)
				time.Sleep(time.Hour)
				i.wants("/healthz", "200 OK ok")
				i.wants("/readyz", "503", "read ConfigMap tekton-pipelines/feature-flags", c.says)
				c.back(i)
				time.Sleep(15 * time.Second)
				i.wants("/readyz", "200 OK ok")
			})
		})
	}
}

// At startup, a replica first makes some API requests, and then sets up its informers and its webhook. The
// readiness probe must fail until that setup is complete, or the replica would receive webhook requests too early.
func TestReadinessProbeFailsWhileInformersAreStarting(t *testing.T) {
	asked, wired := "", ""
	setup := func(i *installation) {
		i.host.Random = func(resource string) rand.Source {
			if resource == crds.ResourceTaskRuns {
				asked, wired = i.probe("/readyz"), resource
			}
			return nil
		}
	}
	installWith(t, apiserver.Config{}, setup, func(i *installation) {
		time.Sleep(time.Minute)
		i.wants("/readyz", "200 OK ok")
	})
	if wired == "" || !strings.HasPrefix(asked, "503") || !strings.Contains(asked, "starting informers") {
		t.Errorf("/readyz during the setup of the %q informer: got %q, want 503 starting informers", wired, asked)
	}
}

const leaderMetric = `leader_election_master_status{name="millrace-controller"}`

// An alert depends on the leader election metric, so it must be exported even before startup completes.
func TestLeaderMetricIsZeroWhileStartupWaitsForAPIServer(t *testing.T) {
	setup := func(i *installation) {
		i.flags = []string{"--leader-elect=true"}
		i.server.Down()
	}
	installWith(t, apiserver.Config{}, setup, func(i *installation) {
		time.Sleep(time.Minute)
		i.wantMetric(leaderMetric, "0")
		i.server.Up()
		time.Sleep(time.Minute)
		i.wantMetric(leaderMetric, "1")
	})
}

// failingLists rejects the lists and watches of one resource while err is set.
type failingLists struct {
	apiserver.NoFaults

	resource string
	err      atomic.Pointer[apierrors.StatusError]
}

func rejectingLists(resource string, err *apierrors.StatusError) *failingLists {
	f := &failingLists{resource: resource}
	f.err.Store(err)
	return f
}

func (f *failingLists) Request(r apiserver.Request) (v apiserver.Verdict) {
	if r.Resource == f.resource && (r.Verb == "list" || r.Verb == "watch") {
		v.Reject = f.err.Load()
	}
	return v
}

// A leader that cannot list Leases never reconciles. To alert operators, its metrics must report that it is not leading, and /readyz must say why.
func TestLeaderIsNotReadyWhenForbiddenToListLeases(t *testing.T) {
	// The Role of an older Millrace release does not permit this list.
	leases := rejectingLists("leases", apierrors.NewForbidden(coordinationv1.Resource("leases"), "", errors.New("no right")))
	setup := func(i *installation) { i.flags = []string{"--leader-elect=true"} }
	installWith(t, apiserver.Config{Interference: leases}, setup, func(i *installation) {
		time.Sleep(5 * time.Minute)
		i.wantMetric(leaderMetric, "0")
		i.wants("/readyz", "503", "acquired leadership but cannot read shard Leases", "no right")
		i.wants("/healthz", "200 OK ok")
		leases.err.Store(nil)
		time.Sleep(10 * time.Second)
		i.wantMetric(leaderMetric, "1")
		i.wants("/readyz", "200 OK ok")
	})
}

// During a rollout from sharding to leader election, the old replicas stop only after the new leader is ready. If the leader's readiness depended
// on the old replicas stopping, the rollout would deadlock.
func TestLeaderIsReadyWhileWaitingForShardedReplicasToStop(t *testing.T) {
	setup := func(i *installation) {
		i.flags = []string{"--leader-elect=true"}
		holder, lasts, now := "b", int32(3600), metav1.NowMicro()
		claim := &coordinationv1.Lease{
			Namespace: "tekton-pipelines", Name: "millrace-shard-0",
			Labels:      map[string]string{"app.kubernetes.io/component": "sharding", "app.kubernetes.io/part-of": "millrace"},
			Annotations: map[string]string{"millrace/claim": shard.Range{}.String()}}
		claim.Spec.HolderIdentity, claim.Spec.LeaseDurationSeconds, claim.Spec.RenewTime = &holder, &lasts, &now
		i.create("leases", claim)
	}
	installWith(t, apiserver.Config{}, setup, func(i *installation) {
		time.Sleep(5 * time.Minute)
		i.wantMetric(leaderMetric, "0")
		i.wants("/readyz", "200 OK ok")
		time.Sleep(time.Hour) // the shard's Lease expires
		i.wantMetric(leaderMetric, "1")
	})
}

// installWith stops the controller at the end, and fails the test unless it exits without an error.
func TestShutdownDuringAPIOutageSucceeds(t *testing.T) {
	installWith(t, apiserver.Config{}, func(i *installation) { i.server.Down() }, func(*installation) { time.Sleep(time.Minute) })
	installWith(t, apiserver.Config{}, func(i *installation) { i.link.Partition() }, func(*installation) { time.Sleep(time.Minute) })
}

// The check is in install(): it stops the controller at the end, and fails the test if the controller returns an error.
func TestShutdownBeforeCachesHaveSyncedSucceeds(t *testing.T) {
	for _, resource := range []string{"secrets", "customresourcedefinitions", "configmaps", "pods"} {
		t.Run(resource, func(t *testing.T) {
			lists := rejectingLists(resource, apierrors.NewServiceUnavailable("not yet"))
			install(t, apiserver.Config{Interference: lists}, func(i *installation) {
				time.Sleep(time.Minute)
				i.wants("/readyz", "503", "first list of "+resource)
			})
		})
	}
}

func TestConversionWebhookErrorOnInitialListDoesNotBlockReadiness(t *testing.T) {
	other := apierrors.NewInternalError(errors.New("etcd is unavailable"))
	conversion := apierrors.NewTooManyRequests("storage is (re)initializing: conversion webhook for tekton.dev/v1beta1, Kind=Task failed", 1)
	tasks := rejectingLists(crds.ResourceTasks, other)
	install(t, apiserver.Config{Interference: tasks}, func(i *installation) {
		time.Sleep(time.Minute)
		i.wants("/readyz", "503", "first list of tasks")
		for _, err := range []*apierrors.StatusError{conversion, other} {
			tasks.err.Store(err)
			time.Sleep(5 * time.Minute)
			i.wants("/readyz", "200 OK ok")
		}
	})
}

func TestStartupCreatesMissingConfigMapsAndWritesVersionToPipelinesInfo(t *testing.T) {
	// The version starts with that of the Tekton release that Millrace supports.
	tekton := regexp.MustCompile(`(?m)^release (\S+)$`).FindStringSubmatch(require.ReadFile(t, "test/tektonnames/testdata/names.txt"))[1]
	existing := func(i *installation) {
		i.createYAML("configmaps", `{metadata: {namespace: tekton-pipelines, name: feature-flags}, data: {enable-api-fields: stable}}`)
	}
	installWith(t, apiserver.Config{}, existing, func(i *installation) {
		time.Sleep(time.Minute)
		for name, want := range map[string]string{
			"feature-flags": `{"enable-api-fields":"stable"}`, "config-defaults": "", "pipelines-info": `{"version":"` + tekton + `-millrace.v1.2.3"}`,
		} {
			var got struct{ Data json.RawMessage }
			i.read("configmaps", types.NamespacedName{Namespace: "tekton-pipelines", Name: name}, &got)
			if string(got.Data) != want {
				i.t.Errorf("ConfigMap %s has the data %s, want %s", name, got.Data, want)
			}
		}
	})
}

func TestTypoInAResolversConfigMapIsReportedAlthoughNoRunUsesIt(t *testing.T) {
	const series = `settings_invalid{configmap="cluster-resolver-config",key="blocked-namespace"}`
	configMap := func(key string) *corev1.ConfigMap {
		meta := metav1.ObjectMeta{Namespace: "tekton-pipelines-resolvers", Name: "cluster-resolver-config"}
		return &corev1.ConfigMap{ObjectMeta: meta, Data: map[string]string{key: "team-b"}}
	}
	setup := func(i *installation) {
		i.create("configmaps", configMap("blocked-namespaces"))
	}
	installWith(t, apiserver.Config{}, setup, func(i *installation) {
		time.Sleep(time.Minute)
		i.server.Put("configmaps", configMap("blocked-namespace"))
		time.Sleep(15 * time.Second)
		i.wantMetric(series, "1")
		time.Sleep(time.Minute)
		var messages []string
		for _, o := range i.server.Objects("events") {
			if e := apiserver.As[corev1.Event](o); e.Reason == "InvalidSetting" {
				messages = append(messages, fmt.Sprintf("%d %s", e.Count, e.Message))
			}
		}
		if want := []string{"1 blocked-namespace: the key is not known and has no effect; did you mean blocked-namespaces?"}; !slices.Equal(messages, want) {
			i.t.Errorf("got the Events %q, want %q", messages, want)
		}

		i.server.Put("configmaps", configMap("blocked-namespaces"))
		time.Sleep(15 * time.Second)
		i.wantMetric(series, "")
	})
}
