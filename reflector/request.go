package reflector

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
)

func (r *Reflector) newRequest(namespace, accept string) *rest.Request {
	return r.client.Get().
		NamespaceIfScoped(namespace, namespace != "").
		Resource(r.resource).
		SetHeader("Accept", accept).
		MaxRetries(0)
}

// newListOrWatchRequest builds the next list or watch request. Over HTTP/2, canceling a request leaves its
// connection in the pool, even if that connection is dead. After a timeout, the next request
// therefore sets "Connection: close", so that later requests dial a new connection.
func (r *Reflector) newListOrWatchRequest(m loopState) *rest.Request {
	request := r.newRequest(r.cfg.Namespace, r.acceptHeader(m))
	if m.health.connMayBeDead {
		request.SetHeader("Connection", "close")
	}
	return request
}

// selectorOptions returns the configured selectors that the server supports.
func (r *Reflector) selectorOptions(m loopState) metav1.ListOptions {
	opts := metav1.ListOptions{LabelSelector: r.cfg.LabelSelector, FieldSelector: r.cfg.FieldSelector}
	if m.server.useShardSelector {
		opts.ShardSelector = r.cfg.ShardSelector
	}
	return opts
}

func (r *Reflector) firstPageOptions(m loopState) metav1.ListOptions {
	opts := r.selectorOptions(m)
	if !m.nextList.disablePaging && r.cfg.PageSize > 0 {
		opts.Limit = r.cfg.PageSize
	}
	if m.nextList.notOlderThan != "" {
		// Without NotOlderThan, a paged list would read exactly this version, which may have
		// expired.
		opts.ResourceVersion, opts.ResourceVersionMatch = m.nextList.notOlderThan, metav1.ResourceVersionMatchNotOlderThan
	}
	return opts
}

// nextPageOptions continues a list. It sets no resourceVersion, because the
// continue token contains one and the server rejects a request with both.
func (r *Reflector) nextPageOptions(m loopState, token string) metav1.ListOptions {
	opts := r.selectorOptions(m)
	opts.Limit, opts.Continue = max(r.cfg.PageSize, 0), token
	return opts
}

// watchOptions requests the changes after resourceVersion, with a randomized timeout.
func (r *Reflector) watchOptions(m loopState, resourceVersion string) metav1.ListOptions {
	opts := r.selectorOptions(m)
	opts.Watch, opts.AllowWatchBookmarks = true, true
	opts.ResourceVersion = resourceVersion
	seconds := int64(r.cfg.WatchTimeout.Seconds() * (1 + r.random.Float64()))
	opts.TimeoutSeconds = &seconds
	return opts
}

func (r *Reflector) watchListOptions(m loopState) metav1.ListOptions {
	opts := r.watchOptions(m, m.nextList.notOlderThan)
	sendInitialEvents := true
	opts.SendInitialEvents = &sendInitialEvents
	opts.ResourceVersionMatch = metav1.ResourceVersionMatchNotOlderThan
	return opts
}
