package manager

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"

	"millrace/indexer"
	"millrace/internal/controller/config"
	"millrace/internal/controller/settings"
	"millrace/reflector"
	"millrace/wire"
)

// Namespaces holds the effective settings of each namespace, for the webhook and the reconcilers. It is safe for concurrent use.
//
// Its informer runs on every replica, whatever the replica's shard, because any replica can get an admission request. The informer starts
// only once per-namespace-configuration is on. A cache can lag, as when one file creates a ConfigMap and a run, so Load can also read from the
// API server. That listing then stands in for the cache, until the cache is at least as new.
type Namespaces struct {
	cfg     config.Config
	clients *Clients

	needed       chan struct{} // closed when the informer should start
	signalNeeded func()

	mu       sync.Mutex
	cache    *indexer.Indexer // nil until the informer has started
	requests uint64           // the number of listings that have been requested
	listings map[string]listing
	parsed   map[string]parsedNamespace
}

// A listing holds the ConfigMaps of one namespace, as the API server returned them.
type listing struct {
	configMaps      []corev1.ConfigMap
	resourceVersion string
	request         uint64
	rewinds         int // of the cache, when the listing was requested
}

// A parsedNamespace is valid as long as the cluster's settings and the versions of the namespace's ConfigMaps stay the same.
type parsedNamespace struct {
	cluster  *settings.Values
	versions map[string]string // by the ConfigMap's name
	result   *settings.Namespace
}

// listTimeout is less than the API server's timeout for the webhook.
const listTimeout = 5 * time.Second

func newNamespaces(cfg config.Config, clients *Clients) *Namespaces {
	n := &Namespaces{cfg: cfg, clients: clients, needed: make(chan struct{}), listings: map[string]listing{}, parsed: map[string]parsedNamespace{}}
	n.signalNeeded = sync.OnceFunc(func() { close(n.needed) })
	return n
}

// Enabled reports whether a namespace's ConfigMaps are read.
func (n *Namespaces) Enabled(namespace string) bool {
	return n.enabled(n.clients.Settings.Now(), namespace)
}

func (n *Namespaces) enabled(cluster *settings.Values, namespace string) bool {
	return cluster.PerNamespace && (n.cfg.WatchNamespace == "" || namespace == n.cfg.WatchNamespace)
}

// Load prepares Now for a namespace. It reads from the API server if latest is true, or if the cache has not synced.
func (n *Namespaces) Load(ctx context.Context, namespace string, latest bool) error {
	if !n.Enabled(namespace) {
		return nil
	}
	n.signalNeeded()
	n.mu.Lock()
	n.requests++
	next, synced := listing{request: n.requests}, n.cache != nil && n.cache.ResourceVersion() != ""
	if synced {
		next.rewinds = n.cache.Rewinds()
	}
	n.mu.Unlock()
	if synced && !latest {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	list, err := n.clients.CoreV1.ConfigMaps(namespace).List(ctx, metav1.ListOptions{LabelSelector: settings.NamespaceLabels().String()})
	if err != nil {
		return fmt.Errorf("read the settings of the namespace %s, because per-namespace-configuration is on: %w", namespace, err)
	}
	next.configMaps, next.resourceVersion = list.Items, list.ResourceVersion

	n.mu.Lock()
	defer n.mu.Unlock()
	if next.request > n.listings[namespace].request { // responses can arrive out of order
		n.listings[strings.Clone(namespace)] = next
	}
	maps.DeleteFunc(n.listings, func(_ string, l listing) bool { return n.cacheSupersedesLocked(l) })
	return nil
}

func (n *Namespaces) cacheSupersedesLocked(l listing) bool {
	if n.cache == nil {
		return false
	}
	order, err := wire.CompareResourceVersions(n.cache.ResourceVersion(), l.resourceVersion)
	return err == nil && order >= 0 || n.cache.Rewinds() != l.rewinds
}

// Now returns the effective settings of a namespace, without the annotations of its ServiceAccount. Call Load first. Now parses
// the ConfigMaps only after a change.
func (n *Namespaces) Now(namespace string) *settings.Namespace {
	cluster := n.clients.Settings.Now()
	if !n.enabled(cluster, namespace) {
		return &settings.Namespace{Values: cluster}
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	versions, decode := n.configMapsLocked(namespace)
	if len(versions) == 0 {
		delete(n.parsed, namespace)
		return &settings.Namespace{Values: cluster}
	}
	parsed := n.parsed[namespace]
	if parsed.cluster != cluster || !maps.Equal(parsed.versions, versions) {
		parsed = parsedNamespace{cluster: cluster, versions: versions, result: cluster.InNamespace(decode(), n.cfg.Namespace)}
		n.parsed[strings.Clone(namespace)] = parsed
	}
	return parsed.result
}

// configMapsLocked returns the resourceVersions of a namespace's ConfigMaps by name, and a function that returns those ConfigMaps.
func (n *Namespaces) configMapsLocked(namespace string) (versions map[string]string, decode func() []corev1.ConfigMap) {
	versions = map[string]string{}
	if l, listed := n.listings[namespace]; n.cache == nil || listed && !n.cacheSupersedesLocked(l) {
		for _, c := range l.configMaps {
			versions[c.Name] = c.ResourceVersion
		}
		return versions, func() []corev1.ConfigMap { return l.configMaps }
	}
	objects := n.cache.Objects(namespace)
	for _, o := range objects {
		versions[o.Key().Name] = o.ResourceVersion()
	}
	return versions, func() (configMaps []corev1.ConfigMap) {
		for _, o := range objects {
			if c, err := wire.Decode[corev1.ConfigMap](o); err != nil {
				klog.Background().Error(err, "Cannot decode the ConfigMap; its settings do not apply", "configMap", o.Key())
			} else {
				configMaps = append(configMaps, c)
			}
		}
		return configMaps
	}
}

// watchNamespaceSettings starts the informer of p.clients.Namespaces when it is first needed. Readiness does not depend on that informer.
func (p *process) watchNamespaceSettings(ctx context.Context, group *errgroup.Group) {
	n := p.clients.Namespaces
	if p.clients.Settings.Now().PerNamespace {
		n.signalNeeded()
	}
	group.Go(func() error {
		select {
		case <-n.needed:
		case <-ctx.Done():
			return nil
		}
		selector := settings.NamespaceLabels().String()
		source := reflector.Config{Kind: "ConfigMap", Format: wire.Protobuf, Namespace: p.cfg.WatchNamespace, LabelSelector: selector}
		c := p.newOwnInformer(p.clients.Core, "configmaps", source, p.clients.Settings.Now().Transform(), p.informerHooks(p.registry, "configmaps/namespaces"))
		c.EveryReplicaHandlers = []func(indexer.Change){func(change indexer.Change) {
			if change.Type == indexer.Deleted { // the namespace may be gone
				n.mu.Lock()
				defer n.mu.Unlock()
				delete(n.parsed, change.Old.Key().Namespace)
			}
		}}
		startOwnInformer(ctx, group, c)
		n.mu.Lock()
		defer n.mu.Unlock()
		n.cache = c.Indexer
		return nil
	})
}
