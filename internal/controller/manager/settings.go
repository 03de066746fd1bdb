package manager

import (
	"context"
	"fmt"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/klog/v2"

	"millrace/indexer"
	"millrace/internal/controller/settings"
	"millrace/reconcile/call"
	"millrace/reflector"
	"millrace/wire"
)

// GetConfigMaps reads the settings ConfigMaps from the API server, omitting missing ones. An optional one counts as missing if it is forbidden.
func GetConfigMaps(ctx context.Context, namespace string, core typedcorev1.CoreV1Interface) (map[string]*corev1.ConfigMap, error) {
	found := map[string]*corev1.ConfigMap{}
	for _, name := range settings.Names() {
		configMap, err := core.ConfigMaps(namespace).Get(ctx, name, metav1.GetOptions{})
		switch {
		case apierrors.IsNotFound(err), apierrors.IsForbidden(err) && isOptional(name):
		case err != nil:
			return nil, fmt.Errorf("read ConfigMap %s/%s: %w", namespace, name, err)
		default:
			found[name] = configMap
		}
	}
	return found, nil
}

// isOptional reports whether a settings ConfigMap affects no run, so that the controller can work without it.
func isOptional(name string) bool { return name == settings.ConfigArtifactStorage }

// newSettings loads the initial settings, with hooks that report to logs, metrics and Events.
func newSettings(ctx context.Context, namespace string, found map[string]*corev1.ConfigMap,
	gauge func(configMap, key string, invalid bool), recorder call.Recorder) *settings.Settings {
	s := settings.New(settingsTrace(klog.FromContext(ctx), namespace, gauge, recorder))
	for _, name := range settings.Names() {
		if configMap := found[name]; configMap != nil {
			s.Take(name, configMap.UID, configMap.Data)
		} else {
			s.Gone(name, "")
		}
	}
	return s
}

func settingsTrace(log klog.Logger, namespace string, gauge func(configMap, key string, invalid bool), recorder call.Recorder) settings.Trace {
	return settings.Trace{
		Changed: func(c settings.Change) {
			log.Info("A setting has changed", "configMap", c.Key.ConfigMap, "key", c.Key.Name, "from", c.From, "to", c.To, "takesEffect", c.Key.Effect)
		},
		Complains: func(c settings.Complaint) {
			switch c.Fault {
			case settings.NotServed:
				log.Info("Warning: this Tekton setting is not supported and has no effect", "configMap", c.ConfigMap, "key", c.Key, "value", c.Value)
			case settings.Unknown:
				log.Info("Warning: unknown setting ignored; check its spelling", "configMap", c.ConfigMap, "key", c.Key)
			case settings.Invalid:
				log.Info("Warning: a setting is not valid; "+describeFallback(c), "configMap", c.ConfigMap, "key", c.Key, "value", c.Value, "wants", c.Wants)
				gauge(c.ConfigMap, c.Key, true)
				configMapRef := &corev1.ObjectReference{APIVersion: "v1", Kind: "ConfigMap", Namespace: namespace, Name: c.ConfigMap, UID: c.UID}
				recorder.Event(configMapRef, corev1.EventTypeWarning, "InvalidSetting",
					fmt.Sprintf("%s: %.200q: %.200s; %s", c.Key, c.Value, c.Wants, describeFallback(c)))
			}
		},
		Resolved: func(c settings.Complaint) {
			if c.Fault == settings.Invalid {
				gauge(c.ConfigMap, c.Key, false)
			}
		},
	}
}

func describeFallback(c settings.Complaint) string {
	if c.NeverGood {
		return "no runs are reconciled until it is corrected"
	}
	return fmt.Sprintf("the value in effect is %.100q", c.InForce)
}

// invalidSettingError returns an error for a setting that has never been valid since startup.
func invalidSettingError(s *settings.Settings) error {
	for _, c := range s.Complaints() {
		if c.Fault == settings.Invalid && c.NeverGood {
			return fmt.Errorf("ConfigMap %s: %s: %q: %s", c.ConfigMap, c.Key, c.Value, c.Wants)
		}
	}
	return nil
}

// awaitValidSettings blocks until every setting has had a valid value. It returns false if ctx is
// cancelled.
func awaitValidSettings(ctx context.Context, s *settings.Settings) bool {
	select {
	case <-s.Good():
		return true
	case <-ctx.Done():
		return false
	}
}

// A settingsInformer watches one settings ConfigMap.
type settingsInformer struct {
	*Informer

	key        types.NamespacedName
	initialUID types.UID // empty if the ConfigMap did not exist at startup
}

// watchConfigMap builds the informer for one settings ConfigMap. A change enqueues no runs.
func (p *process) watchConfigMap(name string) settingsInformer {
	source := reflector.Config{Kind: "ConfigMap", Format: wire.Protobuf, Namespace: p.cfg.Namespace, FieldSelector: "metadata.name=" + name}
	hooks := p.informerHooks(p.registry, "configmaps/"+name)
	c := settingsInformer{
		Informer: p.newOwnInformer(p.clients.Core, "configmaps", source, p.clients.Settings.Now().Transform(), hooks),
		key:      types.NamespacedName{Namespace: p.cfg.Namespace, Name: name},
	}
	c.Optional = isOptional(name)
	if initial := p.clients.initialConfigMaps[name]; initial != nil {
		c.initialUID = initial.UID
	}
	return c
}

// startSettingsInformer runs c and applies every change of its ConfigMap to the settings.
func (p *process) startSettingsInformer(ctx context.Context, group *errgroup.Group, c settingsInformer) {
	s, key, log := p.clients.Settings, c.key, klog.FromContext(ctx)
	c.EveryReplicaHandlers = []func(indexer.Change){func(change indexer.Change) {
		if change.New == nil {
			s.Gone(key.Name, change.Old.UID())
			return
		}
		configMap, err := wire.Decode[corev1.ConfigMap](change.New)
		if err != nil {
			log.Error(err, "Cannot decode the ConfigMap; keeping the current settings", "configMap", key)
			return
		}
		s.Take(key.Name, configMap.UID, configMap.Data)
	}}
	startOwnInformer(ctx, group, c.Informer)
	// Check that the ConfigMap still exists. A deletion before the initial list produces no event.
	group.Go(func() error {
		select {
		case <-c.Synced():
			if _, _, exists := c.Known(key); !exists {
				s.Gone(key.Name, c.initialUID)
			}
		case <-ctx.Done():
		}
		return nil
	})
}
