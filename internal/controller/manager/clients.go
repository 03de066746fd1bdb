package manager

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	apiversion "k8s.io/apimachinery/pkg/version"
	"k8s.io/client-go/kubernetes/scheme"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"millrace/crds"
	"millrace/internal/controller/config"
	"millrace/internal/controller/events"
	"millrace/internal/controller/leader"
	"millrace/internal/controller/metrics"
	"millrace/internal/controller/settings"
	"millrace/internal/controller/tracing"
	"millrace/internal/engine/taskrun"
	"millrace/internal/network/egress"
	"millrace/internal/network/imagelookup"
	"millrace/internal/remote/dryrun"
	"millrace/internal/remote/resolver"
	"millrace/reflector"
)

// Clients holds the external clients, and the values that startup reads from the API server.
type Clients struct {
	Tekton     rest.Interface // tekton.dev/v1
	TektonBeta rest.Interface // tekton.dev/v1beta1, for StepActions and CustomRuns
	Core       rest.Interface // core/v1, for reflectors
	Apps       rest.Interface // apps/v1, for Tekton's Deployments and StatefulSets
	CoreV1     typedcorev1.CoreV1Interface

	// Clients for webhook configurations and CRDs, which hold the webhook's caBundle.
	admissionRegistration, apiExtensions rest.Interface

	leases     coordination.LeasesGetter
	leaderLock resourcelock.Interface // the leader Lease

	apiSuccessSignal *reflector.RecoverySignal // tells the reflectors that an API request succeeded

	Namespaces         *Namespaces // the settings of each namespace
	Images             taskrun.Images
	Resolvers          *resolver.Service
	DryRuns            *dryrun.Admitter
	Recorder           *events.Recorder
	markInvalidSetting func(configMap, key string, invalid bool)
	close              func() // stops the resolvers and the recorder

	// The startup steps set the fields below.
	Settings          *settings.Settings
	initialConfigMaps map[string]*corev1.ConfigMap // the settings ConfigMaps as read at startup
	EntrypointImage   string
	EntrypointMode    taskrun.Mode
	OpenShift         bool

	RegistryCertificates string // the CA certificates of private registries, as PEM; passed to task pods
}

// newClients builds the clients without sending a request.
func newClients(cfg config.Config, restConfig *rest.Config, registry *metrics.Registry, tracer *tracing.Tracer, images http.RoundTripper) (*Clients, error) {
	restConfig = rest.CopyConfig(restConfig)
	restConfig.UserAgent = "millrace/" + cfg.Version
	// Disable client-side rate limiting, which would queue a watch behind a burst of pod creations.
	// The server has API Priority and Fairness, and each stage has its own backoff.
	restConfig.QPS = -1
	// With compression on, the API server would compress a watch's initial list and all its later events, which costs CPU on both sides.
	restConfig.DisableCompression = true
	signal := &reflector.RecoverySignal{}
	restConfig.Wrap(withHeaderTimeout)
	restConfig.Wrap(registry.Transport())
	restConfig.Wrap(notifyOnSuccess(signal))
	restConfig.Wrap(tracer.Transport())
	httpClient, err := rest.HTTPClientFor(restConfig)
	if err != nil {
		return nil, fmt.Errorf("create a client for the API server: %w", err)
	}
	c := &Clients{apiSuccessSignal: signal}
	if c.Tekton, err = newRESTClient(restConfig, httpClient, schema.GroupVersion{Group: crds.Group, Version: crds.Version}); err != nil {
		return nil, err
	}
	if c.TektonBeta, err = newRESTClient(restConfig, httpClient, schema.GroupVersion{Group: crds.Group, Version: crds.VersionStepActions}); err != nil {
		return nil, err
	}
	if c.Apps, err = newRESTClient(restConfig, httpClient, schema.GroupVersion{Group: "apps", Version: "v1"}); err != nil {
		return nil, err
	}
	if c.admissionRegistration, err = newRESTClient(restConfig, httpClient, admissionv1.SchemeGroupVersion); err != nil {
		return nil, err
	}
	if c.apiExtensions, err = newRESTClient(restConfig, httpClient, schema.GroupVersion{Group: "apiextensions.k8s.io", Version: "v1"}); err != nil {
		return nil, err
	}
	// Protobuf is much cheaper than JSON for the API server to decode.
	protobufConfig := rest.CopyConfig(restConfig)
	protobufConfig.ContentType = runtime.ContentTypeProtobuf
	protobufConfig.AcceptContentTypes = runtime.ContentTypeProtobuf + "," + runtime.ContentTypeJSON
	core, err := typedcorev1.NewForConfigAndClient(protobufConfig, httpClient)
	if err != nil {
		return nil, fmt.Errorf("create a client for core/v1: %w", err)
	}
	c.CoreV1, c.Core = core, core.RESTClient()
	leases, err := coordination.NewForConfigAndClient(protobufConfig, httpClient)
	if err != nil {
		return nil, fmt.Errorf("create a client for coordination.k8s.io/v1: %w", err)
	}
	c.leases = leases
	if c.leaderLock, err = leader.NewLock(types.NamespacedName{Namespace: cfg.Namespace, Name: leader.LeaseName}, cfg.PodName, leases); err != nil {
		return nil, err
	}
	if cfg.RegistryMirror == "" { // the operator has chosen a mirror's scheme, and a mirror gets no pull secrets
		images = c.guardLogins(cmp.Or(images, http.DefaultTransport))
	}
	if c.Images, err = imagelookup.NewRegistry(imagelookup.RegistryConfig{Mirror: cfg.RegistryMirror, Transport: images}); err != nil {
		return nil, fmt.Errorf("--registry-mirror=%s: %w", cfg.RegistryMirror, err)
	}
	hosts, err := egress.ParsePolicy(cfg.ResolverHosts)
	if err != nil {
		return nil, fmt.Errorf("--resolver-allowed-hosts: %w", err)
	}
	transport := egress.NewTransport(hosts, egress.System())
	c.Recorder, c.markInvalidSetting = events.Start(c.Core, registry.Events()), registry.Settings()
	c.Resolvers = resolver.New(resolver.Config{
		Core: core, Transport: c.guardLogins(transport), Dial: transport.Dial, SSH: resolver.DefaultSSHFiles(),
		Namespace: cfg.ResolversNamespace(), OverrideNamespace: resolverOverrideNamespace(cfg), ArtifactHub: cfg.ArtifactHub, TektonHub: cfg.TektonHub,
		Loaded: reportResolverMistakes(c.markInvalidSetting, c.Recorder),
	})
	c.DryRuns, c.Namespaces = dryrun.New(c.Tekton), newNamespaces(cfg, c)
	c.close = func() { c.Resolvers.Close(); c.Recorder.Close() }
	return c, nil
}

// startupSteps returns the API reads that must succeed before the informers can be built.
func (c *Clients) startupSteps(cfg config.Config) []startupStep {
	return []startupStep{
		{"the settings", func(ctx context.Context) (err error) {
			if c.initialConfigMaps, err = GetConfigMaps(ctx, cfg.Namespace, c.CoreV1); err == nil {
				c.Settings = newSettings(ctx, cfg.Namespace, c.initialConfigMaps, c.markInvalidSetting, c.Recorder)
				c.RegistryCertificates = registryCertificates(ctx)
			}
			return err
		}},
		{"the image of this pod", func(ctx context.Context) (err error) {
			c.EntrypointImage, err = entrypointImage(ctx, cfg, c.CoreV1)
			return err
		}},
		{"its version", func(ctx context.Context) (err error) {
			c.EntrypointMode, err = entrypointMode(ctx, cfg, c.Core)
			return err
		}},
		{"its API groups", func(ctx context.Context) (err error) {
			c.OpenShift, err = isOpenShift(ctx, c.Core)
			return err
		}},
	}
}

// notifyOnSuccess wraps a transport to report each successful response to signal. Reflectors use
// that signal to end their backoff after an outage.
func notifyOnSuccess(signal *reflector.RecoverySignal) func(http.RoundTripper) http.RoundTripper {
	return func(next http.RoundTripper) http.RoundTripper { return successNotifyingTransport{signal, next} }
}

type successNotifyingTransport struct {
	apiSuccessSignal *reflector.RecoverySignal
	next             http.RoundTripper
}

func (b successNotifyingTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	resp, err := b.next.RoundTrip(req)
	if err == nil && resp.StatusCode < http.StatusMultipleChoices {
		b.apiSuccessSignal.Notify()
	}
	return resp, err
}

// WrappedRoundTripper lets client-go reach the underlying transport.
func (b successNotifyingTransport) WrappedRoundTripper() http.RoundTripper { return b.next }

func newRESTClient(restConfig *rest.Config, httpClient *http.Client, gv schema.GroupVersion) (rest.Interface, error) {
	raw := rest.CopyConfig(restConfig)
	raw.GroupVersion, raw.APIPath = &gv, "/apis"
	raw.NegotiatedSerializer = scheme.Codecs.WithoutConversion()
	c, err := rest.RESTClientForConfigAndClient(raw, httpClient)
	if err != nil {
		return nil, fmt.Errorf("create a client for %s: %w", gv, err)
	}
	return c, nil
}

// entrypointImage returns the configured entrypoint image, or else the controller's own image.
func entrypointImage(ctx context.Context, cfg config.Config, core typedcorev1.CoreV1Interface) (string, error) {
	if cfg.EntrypointImage != "" {
		return cfg.EntrypointImage, nil
	}
	pod, err := core.Pods(cfg.Namespace).Get(ctx, cfg.PodName, metav1.GetOptions{})
	if err != nil {
		return "", fmt.Errorf("cannot detect the entrypoint image; set --entrypoint-image: %w", err)
	}
	index := slices.IndexFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == controllerContainer })
	return pod.Spec.Containers[max(index, 0)].Image, nil
}

// controllerContainer names the controller's container. A service mesh may inject another before
// it.
const controllerContainer = "controller"

// entrypointMode chooses how pods get the entrypoint binary. On older API servers, which silently
// drop image volumes, it replaces ModeAuto with an init container.
func entrypointMode(ctx context.Context, cfg config.Config, core rest.Interface) (taskrun.Mode, error) {
	mode := taskrun.Mode(cfg.EntrypointMode)
	if mode != taskrun.ModeAuto {
		return mode, nil
	}
	// A single-namespace installation cannot read Nodes, so it goes by its own node. CRI-O gives every container this file; see runs.Runtimes.
	if _, err := os.Stat("/run/.containerenv"); err == nil && cfg.WatchNamespace != "" {
		return taskrun.ModeInitContainer, nil
	}
	result := core.Get().AbsPath("/version").Do(ctx)
	if err := result.Error(); err != nil { // unlike Raw, Error includes the server's message
		return "", fmt.Errorf("get the API server's version: %w", err)
	}
	raw, err := result.Raw()
	if err != nil {
		return "", fmt.Errorf("get the API server's version: %w", err)
	}
	var server apiversion.Info
	if err := json.Unmarshal(raw, &server); err != nil {
		return "", fmt.Errorf("get the API server's version: %w", err)
	}
	minor, err := strconv.Atoi(strings.TrimRight(server.Minor, "+"))
	if err != nil {
		return "", fmt.Errorf("parse the API server's version %q: %w", server.GitVersion, err)
	}
	if server.Major == "1" && minor < imageVolumesMinorVersion {
		return taskrun.ModeInitContainer, nil
	}
	return mode, nil
}

// imageVolumesMinorVersion is the first Kubernetes 1.x with image volumes on by default (KEP-4639).
const imageVolumesMinorVersion = 35
