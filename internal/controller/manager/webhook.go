package manager

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/handler"
	"millrace/indexer"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/validation"
	"millrace/internal/controller/config"
	"millrace/internal/controller/leader"
	"millrace/internal/controller/settings"
	"millrace/internal/controller/webhook"
	"millrace/internal/controller/webhook/certificate"
	"millrace/internal/engine/resolution"
	"millrace/reconcile"
	"millrace/reconcile/call"
	"millrace/reflector"
	"millrace/transform"
	"millrace/wire"
	"millrace/workqueue"
)

const (
	webhookSecretName         = "millrace-webhook-certs" //nolint:gosec // the name of a Secret in the manifests
	webhookConfigurationName  = "millrace-webhook"       // names both webhook configurations in the manifests
	keepSpecConfigurationName = "zz-millrace-engine"     // see manifests/overlays/trial/keep-spec.yaml
	certificateQueueKey       = "certificate"            // the only key in the certificate controller's queue
)

// crdsWithConversion returns the names of the CRDs that use the conversion webhook.
func crdsWithConversion() []string {
	names := []string{crds.ResourcePipelineRuns, crds.ResourcePipelines, crds.ResourceTaskRuns, crds.ResourceTasks}
	for i, resource := range names {
		names[i] = resource + "." + crds.Group
	}
	return names
}

// A webhookServer runs on every replica. It serves the webhook, and reconciles the certificate when
// the Secret, a webhook configuration or a CRD changes. The zero value is disabled.
type webhookServer struct {
	informers          []*Informer
	policyInformers    []*Informer // readiness does not depend on these
	certificateWorkers *reconcile.Pool
	certificateQueue   handler.Queue
	certificateKeeper  *certificate.Keeper
	listener           net.Listener
	cfg                webhook.Config
}

// newWebhookServer wires the certificate controller and opens the webhook's port.
func (p *process) newWebhookServer(ctx context.Context) (h webhookServer, err error) {
	cfg, api, registry := p.cfg, p.clients, p.registry
	if cfg.WebhookBind == "" {
		return webhookServer{}, nil
	}
	trace, watch := registry.Queue("certificate")
	queue := workqueue.New(workqueue.Config[types.NamespacedName]{Name: "certificate", Trace: trace})
	watch(queue)
	h.certificateQueue = queue
	// The server answers for some seconds after ctx has ended, and needs the API server for that. Each request has its own timeout.
	serving := context.WithoutCancel(ctx)
	options := func(v *settings.Values) validation.Options {
		o := AdmissionOptions(cfg, v)
		o.CheckResolver = api.Resolvers.Checker(serving, cfg.MayResolve)
		return o
	}
	h.cfg = webhook.Config{
		Options: func() validation.Options { return options(api.Settings.Now()) },
		NamespaceOptions: func(namespace string, latest bool) (validation.Options, error) {
			if err := api.Namespaces.Load(serving, namespace, latest); err != nil {
				return validation.Options{}, err
			}
			return options(api.Namespaces.Now(namespace).Values), nil
		},
		SystemNamespace: cfg.Namespace, Trace: registry.Webhook(),
	}
	if cfg.Mode != config.ModeFull {
		h.cfg.GetRun = func(kind string, key types.NamespacedName) (metav1.Object, error) {
			request := api.Tekton.Get().Namespace(key.Namespace).Resource(strings.ToLower(kind)+"s").Name(key.Name).Timeout(2*time.Second).
				SetHeader("Accept", "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1")
			raw, err := call.Body(request.MaxRetries(0).Do(serving))
			if err != nil {
				return nil, err
			}
			run := &metav1.PartialObjectMetadata{}
			return run, json.Unmarshal(raw, run)
		}
	}

	informerFor := func(client rest.Interface, namespace, resource, name, kind string, strip transform.Func) *Informer {
		source := reflector.Config{Kind: kind, Format: wire.JSON, Namespace: namespace, FieldSelector: "metadata.name=" + name}
		return p.newOwnInformer(client, resource, source, strip, registry.Chain(resource+"/"+name))
	}
	// watchByName adds an informer for a single object. The callers strip the large CRD schemas and
	// the Secret's data from the caches.
	watchByName := func(client rest.Interface, namespace, resource, name, kind string, strip transform.Func) *Informer {
		c := informerFor(client, namespace, resource, name, kind, strip)
		h.informers = append(h.informers, c)
		return c
	}
	strip := transform.Default()
	watchByName(api.Core, cfg.Namespace, "secrets", webhookSecretName, "Secret", transform.Chain(strip, transform.Cut(wire.Path{"data"})))
	mutating, mutatingNames := map[string]*Informer{}, []string{webhookConfigurationName}
	if cfg.Mode != config.ModeFull {
		mutatingNames = append(mutatingNames, keepSpecConfigurationName)
	}
	for _, name := range mutatingNames {
		mutating[name] = watchByName(api.admissionRegistration, "", certificate.ResourceMutating, name, "MutatingWebhookConfiguration", strip)
	}
	validating := watchByName(api.admissionRegistration, "", certificate.ResourceValidating, webhookConfigurationName, "ValidatingWebhookConfiguration", strip)
	definitions := map[string]*Informer{}
	for _, name := range crdsWithConversion() {
		definitions[name] = watchByName(api.apiExtensions, "", certificate.ResourceCRDs, name, "CustomResourceDefinition",
			transform.Chain(strip, transform.Cut(wire.Path{"spec", "versions"}, wire.Path{"status"})))
	}
	h.policyInformers = []*Informer{
		informerFor(api.admissionRegistration, "", "validatingadmissionpolicies", crds.PolicySidecars, "ValidatingAdmissionPolicy", strip),
		informerFor(api.admissionRegistration, "", "validatingadmissionpolicybindings", crds.PolicySidecars, "ValidatingAdmissionPolicyBinding", strip),
	}

	h.certificateKeeper = certificate.New(
		certificate.Config{DNSName: cfg.WebhookService + "." + cfg.Namespace + ".svc", SecretName: webhookSecretName},
		api.CoreV1.Secrets(cfg.Namespace),
		certificate.Published{
			Service:       types.NamespacedName{Namespace: cfg.Namespace, Name: cfg.WebhookService},
			Configuration: webhookConfigurationName,
			CRDs:          crdsWithConversion(),
			OtherMutating: mutatingNames[1:],
			Mutating: func(key types.NamespacedName) (admissionv1.MutatingWebhookConfiguration, bool, error) {
				return indexer.Read[admissionv1.MutatingWebhookConfiguration](mutating[key.Name].Indexer).Get(key)
			},
			Validating: indexer.Read[admissionv1.ValidatingWebhookConfiguration](validating.Indexer).Get,
			CRD: func(key types.NamespacedName) (certificate.CustomResourceDefinition, bool, error) {
				return indexer.Read[certificate.CustomResourceDefinition](definitions[key.Name].Indexer).Get(key)
			},
			Registration: api.admissionRegistration,
			Extensions:   api.apiExtensions,
		})
	registry.Certificate(h.certificateKeeper.Expires)
	h.certificateWorkers = reconcile.NewPool("certificate", queue, h.reconcileCertificate, reconcile.PoolConfig{
		Workers: 1, // certificate.Keeper is not safe for concurrent reconciles
		Trace:   registry.Pool("certificate", 1),
		Sources: Sources(h.informers...), ThrottleHotLoops: true,
	})
	if h.listener, err = p.host.Listen(ctx, "tcp", cfg.WebhookBind); err != nil {
		return webhookServer{}, fmt.Errorf("--webhook-bind-address=%s: %w", cfg.WebhookBind, err)
	}
	return h, nil
}

// policyLoadTime is how old an admission policy must be to count as installed. An API server loads
// new policies once a second.
const policyLoadTime = 5 * time.Second

// SidecarPolicyInstalled reports whether the admission policy crds.PolicySidecars and its binding are in effect. It returns
// false if the webhook is off, or if the controller has no permission to watch those two objects.
func (s *Scope) SidecarPolicyInstalled() bool {
	informers := s.process.webhook.policyInformers
	return len(informers) > 0 && !slices.ContainsFunc(informers, func(c *Informer) bool {
		object, ok, err := indexer.Read[metav1.PartialObjectMetadata](c.Indexer).Get(types.NamespacedName{Name: crds.PolicySidecars})
		return !ok || err != nil || time.Since(object.CreationTimestamp.Time) < policyLoadTime
	})
}

// reconcileCertificate reconciles the webhook's certificate. A conflict with another replica causes
// a requeue, not an error.
func (h webhookServer) reconcileCertificate(ctx context.Context, _ types.NamespacedName) (reconcile.Result, error) {
	after, err := h.certificateKeeper.Reconcile(ctx)
	if apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) {
		return reconcile.Result{Requeue: true}, nil
	}
	return reconcile.Result{RequeueAfter: after}, err
}

func (h webhookServer) run(ctx context.Context, group *errgroup.Group) {
	if h.listener == nil {
		return
	}
	// Reconcile once even if none of the watched objects exists yet.
	h.certificateQueue.AddUrgent(types.NamespacedName{Name: certificateQueueKey}, workqueue.Cause{Source: "webhook", Event: "start"})
	for _, c := range h.informers {
		key := func(indexer.Change) []types.NamespacedName {
			return []types.NamespacedName{{Name: certificateQueueKey}}
		}
		c.EveryReplicaHandlers = []func(indexer.Change){handler.EnqueueMapped(c.Name(), h.certificateQueue, key)}
		startOwnInformer(ctx, group, c)
	}
	for _, c := range h.policyInformers {
		startOwnInformer(ctx, group, c)
	}
	group.Go(func() error { return leader.UnlessStopped(ctx, h.certificateWorkers.Run)(ctx) })
	group.Go(func() error {
		return webhook.Serve(ctx, h.listener, webhook.NewHandler(h.cfg), h.certificateKeeper.Certificate, h.cfg.Trace)
	})
}

func (h webhookServer) checkReady() error {
	if h.listener == nil {
		return nil
	}
	for _, c := range h.informers {
		if !hasSynced(c) {
			return fmt.Errorf("the webhook is waiting for the first list of %s: %w", c.Name(), cmp.Or(c.Reflector.LastError(), errNoResponseYet))
		}
	}
	return h.certificateKeeper.Ready()
}

var errNoResponseYet = errors.New("no response yet")

// AdmissionOptions converts the settings to options for validation and defaulting.
func AdmissionOptions(cfg config.Config, v *settings.Values) validation.Options {
	return validation.Options{
		Alpha:             v.APIFields == settings.Alpha,
		Stable:            v.APIFields == settings.Stable,
		Artifacts:         v.Artifacts,
		DisableInlineSpec: v.DisableInlineSpec,
		ParamEnum:         v.ParamEnum,
		CEL:               v.CEL,
		ImmutableLabels:   v.ImmutableLabels,
		MaxMatrix:         v.MaxMatrix,
		ForbiddenEnv:      v.ForbiddenEnv,
		Resolver:          func(name string) bool { return resolution.IsRemote(name) || cfg.MayResolve(name) },
		Defaults: defaulting.Defaults{
			Timeout:             v.DefaultTimeout,
			ServiceAccount:      v.DefaultServiceAccount,
			ManagedBy:           v.ManagedByLabel,
			PodTemplate:         v.PodTemplate,
			Resolver:            v.DefaultResolver,
			WorkspaceRepository: v.WorkspaceRepository,
			Release:             cmp.Or(config.Commit(cfg.Version), "unknown"),
		},
	}
}
