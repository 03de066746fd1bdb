package reflector

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
)

// request is what all requests have in common.
func (r *Reflector) request(namespace, accept string) *rest.Request {
	return r.client.Get().
		NamespaceIfScoped(namespace, namespace != "").
		Resource(r.resource).
		SetHeader("Accept", accept).
		MaxRetries(0)
}

// requestFrom is a request for the resource, as a position asks for it.
//
// Over HTTP/2 a request that was cut leaves its connection in use, and the next
// one would go the same way for ever. One that bids the connection to close goes
// the same way too, but nobody goes after it: what follows has a new one.
func (r *Reflector) requestFrom(p position) *rest.Request {
	request := r.request(r.cfg.Namespace, r.accept(p))
	if p.suspect {
		request.SetHeader("Connection", "close")
	}
	return request
}

// options narrows as configured, as far as the server can.
func (r *Reflector) options(p position) metav1.ListOptions {
	opts := metav1.ListOptions{LabelSelector: r.cfg.LabelSelector, FieldSelector: r.cfg.FieldSelector}
	if p.sharded {
		opts.ShardSelector = r.cfg.ShardSelector
	}
	return opts
}

// listOptions asks for the first page.
func (r *Reflector) listOptions(p position) metav1.ListOptions {
	opts := r.options(p)
	if !p.whole && r.cfg.PageSize > 0 {
		opts.Limit = r.cfg.PageSize
	}
	if p.floor != "" {
		// Without the match, a resourceVersion with a limit means exactly that
		// one, which is what has just expired.
		opts.ResourceVersion, opts.ResourceVersionMatch = p.floor, metav1.ResourceVersionMatchNotOlderThan
	}
	return opts
}

// nextPageOptions continues a list. It sets no resourceVersion, because the
// continue token contains one and the server rejects a request with both.
func (r *Reflector) nextPageOptions(p position, token string) metav1.ListOptions {
	opts := r.options(p)
	opts.Limit, opts.Continue = max(r.cfg.PageSize, 0), token
	return opts
}

// watchOptions asks for changes after a resourceVersion.
func (r *Reflector) watchOptions(p position, resourceVersion string) metav1.ListOptions {
	opts := r.options(p)
	opts.Watch, opts.AllowWatchBookmarks = true, true
	opts.ResourceVersion = resourceVersion
	seconds := int64(r.cfg.WatchTimeout.Seconds() * (1 + r.random.Float64()))
	opts.TimeoutSeconds = &seconds
	return opts
}

func (r *Reflector) watchListOptions(p position) metav1.ListOptions {
	opts := r.watchOptions(p, p.floor)
	yes := true
	opts.SendInitialEvents = &yes
	opts.ResourceVersionMatch = metav1.ResourceVersionMatchNotOlderThan
	return opts
}
