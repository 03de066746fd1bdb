// Package config reads the controller's configuration from flags, environment
// variables and the config file, in that order of precedence, and validates it.
package config

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"millrace/internal/controller/config/option"
	"millrace/internal/controller/shard"
	"millrace/internal/controller/tracing"
)

// Config holds the settings that are fixed at startup. Package settings holds Tekton's ConfigMaps.
type Config struct {
	Version string // the binary's version; not configurable

	File       string        // path of the optional config file
	Namespace  string        // holds the Lease and the ConfigMaps
	Kubeconfig string        // kubeconfig path; empty selects the in-cluster configuration
	Mode       string        // how the cluster is shared with Tekton
	ManagedBy  []string      // only runs with one of these spec.managedBy values are reconciled
	Resolvers  []string      // external resolvers, called through ResolutionRequests
	Resync     time.Duration // 0 disables resyncs
	Workers    int           // concurrent reconciles per kind of run
	Drain      time.Duration // shutdown timeout for reconciles in flight
	PackAfter  time.Duration // 0 disables cache compression

	PruneInterval time.Duration // 0 disables cleanup
	PruneRate     int           // deletions per second

	WatchNamespace string // empty watches all namespaces

	Bind      string // host:port of /metrics, /healthz and /readyz
	DebugBind string // host:port of /debug; empty disables it

	WebhookBind    string // host:port of the webhook; empty disables it
	WebhookService string // name of the webhook's Service

	Shards        int // number of shards; 0 disables sharding
	LeaderElect   bool
	LeaseDuration time.Duration
	RenewDeadline time.Duration
	RetryPeriod   time.Duration

	PodName         string // this replica's pod; empty outside a cluster
	EntrypointImage string // empty uses the controller's image
	EntrypointMode  string // auto, image-volume or init-container
	RegistryMirror  string

	ResolverHosts          []string // hosts that the built-in resolvers may contact
	ArtifactHub, TektonHub string

	Tracing tracing.Config

	LogFormat string // text or json
	Verbosity int
}

// The values of Config.Mode. In all but the first, Millrace reconciles only the runs that have crds.LabelEngine.
const (
	ModeFull           = "full"
	ModeTrial          = "trial"
	ModeControllerOnly = "controller-only"
)

// A Row defines one option: its flag, environment variable, config file field and help text.
type Row struct {
	Flag  string
	Env   string // environment variables, separated by ", "; the first that is set wins
	Field string // dotted path in the config file; empty if there is none
	Value option.Value
	Help  string
}

// Rows sets each field of c to its default and returns the options bound to the fields.
func (c *Config) Rows() []Row {
	const unbounded, million = math.MaxInt32, 1_000_000
	return []Row{
		{"config", "CONFIG_FILE", "", option.Text(&c.File, ""), "path to a ControllerConfiguration file; flags and environment variables override it"},
		{"namespace", "SYSTEM_NAMESPACE", "namespace", option.Text(&c.Namespace, "tekton-pipelines"), "namespace that holds the Lease and the ConfigMaps"},
		{"watch-namespace", "WATCH_NAMESPACE", "watchNamespace", option.Text(&c.WatchNamespace, ""),
			"watch runs and resolve references in this namespace only; needs no ClusterRole (default: all namespaces)"},
		{"kubeconfig", "KUBECONFIG", "clientConnection.kubeconfig", option.Text(&c.Kubeconfig, ""), "path to the kubeconfig file; not needed inside a cluster"},
		{"mode", "MILLRACE_MODE", "mode", option.Choice(&c.Mode, ModeFull, ModeTrial, ModeControllerOnly),
			"which runs to reconcile: full (all), trial (those of labelled namespaces) or controller-only (also the others, while Tekton's " +
				"controller is scaled to zero); the last two need their overlay's admission policy"},
		{"managed-by", "MANAGED_BY", "managedBy", option.List(&c.ManagedBy, "tekton.dev/pipeline"),
			"comma-separated spec.managedBy values to reconcile; a run without the field counts as tekton.dev/pipeline"},
		{"resolvers", "RESOLVERS", "resolvers", option.List(&c.Resolvers),
			"comma-separated resolvers to delegate to an external controller through ResolutionRequests"},
		{"resolver-allowed-hosts", "RESOLVER_ALLOWED_HOSTS", "resolverAllowedHosts", option.List(&c.ResolverHosts),
			"comma-separated names, *.domains and CIDR ranges that built-in resolvers may contact (default: all but loopback and link-local)"},
		{"artifact-hub-api", "ARTIFACT_HUB_API", "artifactHubAPI", option.Text(&c.ArtifactHub, "https://artifacthub.io"), "default Artifact Hub server"},
		{"tekton-hub-api", "TEKTON_HUB_API", "tektonHubAPI", option.Text(&c.TektonHub, ""), "default Tekton Hub server"},
		{"resync-period", "RESYNC_PERIOD", "resyncPeriod", option.Duration(&c.Resync, 10*time.Hour),
			"how often to reconcile every cached run; this does not relist; 0 disables it"},
		{"workers", "WORKERS", "workers", option.Number(&c.Workers, 16, 1, unbounded), "number of concurrent reconciles for each kind of run"},
		{"drain-timeout", "DRAIN_TIMEOUT", "drainTimeout", option.Duration(&c.Drain, 25*time.Second), "how long to wait for reconciles in flight at shutdown"},
		{"pack-after", "PACK_AFTER", "packAfter", option.Duration(&c.PackAfter, 10*time.Minute),
			"compress a cached object after this long without a read, unless its run is active; 0 disables it"},
		{"prune-interval", "PRUNE_INTERVAL", "prune.interval", option.Duration(&c.PruneInterval, 0),
			"how often to delete the finished runs that the cleanup policy selects; 0 disables cleanup"},
		{"prune-rate", "PRUNE_RATE", "prune.rate", option.Number(&c.PruneRate, 10, 1, unbounded), "maximum runs that a replica deletes per second"},
		{"bind-address", "BIND_ADDRESS", "bindAddress", option.Text(&c.Bind, ":9090"), "host:port that serves /metrics, /healthz and /readyz"},
		{"debug-bind-address", "DEBUG_BIND_ADDRESS", "debug.bindAddress", option.Text(&c.DebugBind, "127.0.0.1:6060"),
			"host:port that serves /debug; clients other than loopback need an authorized token; empty disables it"},
		{"webhook-bind-address", "WEBHOOK_BIND_ADDRESS", "webhook.bindAddress", option.Text(&c.WebhookBind, ":8443"),
			"host:port that serves the admission and conversion webhooks; empty disables them"},
		{"webhook-service", "WEBHOOK_SERVICE", "webhook.service", option.Text(&c.WebhookService, "millrace-webhook"), "name of the webhook's Service"},
		{"shards", "SHARDS", "sharding.shards", option.Number(&c.Shards, 0, 0, shard.Most),
			"maximum number of replicas that divide the namespaces; others are standbys; 0 uses a single leader"},
		{"leader-elect", "LEADER_ELECT", "leaderElection.leaderElect", option.Boolean(&c.LeaderElect, true),
			"reconcile only while holding the Lease millrace-controller"},
		{"leader-elect-lease-duration", "LEADER_ELECT_LEASE_DURATION", "leaderElection.leaseDuration", option.Duration(&c.LeaseDuration, 15*time.Second),
			"how long a standby waits before it takes over a Lease that was not renewed"},
		{"leader-elect-renew-deadline", "LEADER_ELECT_RENEW_DEADLINE", "leaderElection.renewDeadline", option.Duration(&c.RenewDeadline, 10*time.Second),
			"how long the leader tries to renew before it stops working"},
		{"leader-elect-retry-period", "LEADER_ELECT_RETRY_PERIOD", "leaderElection.retryPeriod", option.Duration(&c.RetryPeriod, time.Second),
			"interval between attempts to acquire or renew the Lease"},
		{"pod-name", "POD_NAME", "", option.Text(&c.PodName, ""), "name of the controller's pod; set by the Deployment"},
		{"entrypoint-image", "ENTRYPOINT_IMAGE", "entrypoint.image", option.Text(&c.EntrypointImage, ""),
			"image that provides /entrypoint to TaskRun pods (default: the controller's image)"},
		{"entrypoint-mode", "ENTRYPOINT_MODE", "entrypoint.mode", option.Choice(&c.EntrypointMode, "auto", "image-volume", "init-container"),
			"how pods get the entrypoint: auto, image-volume or init-container; " +
				"auto prefers image volumes (Kubernetes 1.35 or later) and falls back to an init container"},
		{"registry-mirror", "REGISTRY_MIRROR", "registryMirror", option.Text(&c.RegistryMirror, ""),
			"http(s)://host:port of a registry to use for all lookups of image entrypoints and digests"},
		{"tracing-endpoint", "OTEL_EXPORTER_OTLP_ENDPOINT", "tracing.endpoint", option.Text(&c.Tracing.Endpoint, ""),
			"http(s)://host:port of an OTLP/HTTP collector, without /v1/traces; empty disables tracing"},
		{"tracing-traces-endpoint", "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "tracing.tracesEndpoint", option.Text(&c.Tracing.TracesEndpoint, ""),
			"full URL for spans; overrides --tracing-endpoint unless that has a source of higher precedence"},
		{"tracing-sampling-rate-per-million", "TRACING_SAMPLING_RATE_PER_MILLION", "tracing.samplingRatePerMillion", option.Number(
			&c.Tracing.SamplingRatePerMillion, million, 0, million), "runs to sample per million; a run with a span context follows that context"},
		{"tracing-certificate-file", "OTEL_EXPORTER_OTLP_TRACES_CERTIFICATE, OTEL_EXPORTER_OTLP_CERTIFICATE", "tracing.certificateFile",
			option.Text(&c.Tracing.CertificateFile, ""), "PEM file with the CA certificates for the collector (default: the system's)"},
		{"tracing-headers", "OTEL_EXPORTER_OTLP_TRACES_HEADERS, OTEL_EXPORTER_OTLP_HEADERS", "tracing.headers", option.Secret(&c.Tracing.Headers),
			"name=value,name=value headers for the collector, URL-encoded; flags are visible in the process list"},
		{"tracing-headers-file", "TRACING_HEADERS_FILE", "tracing.headersFile", option.Text(&c.Tracing.HeadersFile, ""),
			"file with headers in the same format; they override --tracing-headers by name"},
		{"tracing-service-name", "OTEL_SERVICE_NAME", "tracing.serviceName", option.Text(&c.Tracing.ServiceName, ""),
			"service.name of the spans (default: from --tracing-resource-attributes, or millrace)"},
		{"tracing-resource-attributes", "OTEL_RESOURCE_ATTRIBUTES", "tracing.resourceAttributes", option.Text(&c.Tracing.ResourceAttributes, ""),
			"name=value,name=value resource attributes, URL-encoded; they override the built-in ones"},
		{"logging-format", "LOGGING_FORMAT", "logging.format", option.Choice(&c.LogFormat, "text", "json"), "text or json"},
		{"v", "LOG_LEVEL", "logging.verbosity", option.Number(&c.Verbosity, 0, 0, unbounded),
			"log verbosity; 1 logs certificate renewals, 2 the cause of each reconcile, 4 its plan"},
	}
}

// ResolversNamespace returns the namespace of the resolvers' ConfigMaps. Only the default
// installation creates tekton-pipelines-resolvers, so other installations use their own namespace.
func (c Config) ResolversNamespace() string {
	if c.Namespace == "tekton-pipelines" && c.WatchNamespace == "" {
		return "tekton-pipelines-resolvers"
	}
	return c.Namespace
}

// MayResolve reports whether resolver is listed in --resolvers.
func (c Config) MayResolve(resolver string) bool { return slices.Contains(c.Resolvers, resolver) }

// Commit extracts the short hash and any "-dirty" suffix from the end of a version, or returns
// "". Tools expect that form in the pipeline.tekton.dev/release annotation.
func Commit(version string) string {
	return regexp.MustCompile(`[a-f0-9]{7}(-dirty)?$`).FindString(version)
}

// RESTConfig loads the configured kubeconfig, or else the in-cluster configuration.
func (c Config) RESTConfig() (*rest.Config, error) {
	if c.Kubeconfig == "" {
		rc, err := rest.InClusterConfig()
		if err != nil {
			return nil, fmt.Errorf("load cluster configuration: %w (outside a cluster set --kubeconfig)", err)
		}
		return rc, nil
	}
	rc, err := clientcmd.BuildConfigFromFlags("", c.Kubeconfig)
	if err != nil {
		return nil, fmt.Errorf("--kubeconfig=%s: %w", c.Kubeconfig, err)
	}
	return rc, nil
}
