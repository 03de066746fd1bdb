package reflector

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"

	"millrace/wire"
)

// checkShardSupport lists one object to find out whether the server supports Config.ShardSelector.
// A server without the ShardedListAndWatch feature silently ignores the selector, and only the
// shardInfo in a list's metadata shows support. A malformed selector causes a 500, which is retried
// forever and shows in LastError.
func (r *Reflector) checkShardSupport(ctx context.Context, m loopState) requestResult {
	opts := r.selectorOptions(m)
	opts.ShardSelector, opts.Limit = r.cfg.ShardSelector, 1
	sharded, err := r.listHasShardInfo(ctx, m, opts)
	result := requestResult{useShardSelector: sharded || r.cfg.ShardFiltered && err == nil}
	result = r.classifyRequestError(ctx, result, "check shard selector support for", err)
	if result.reason == endComplete || result.reason == endRejected {
		r.reportShardSupport(ctx, sharded)
	}
	return result
}

// listHasShardInfo makes a list request and reports whether the response has a shardInfo.
func (r *Reflector) listHasShardInfo(ctx context.Context, m loopState, opts metav1.ListOptions) (bool, error) {
	s, err := r.openStream(ctx, r.newListOrWatchRequest(m).SetHeader("Accept", mediaTypeJSON), opts)
	if err != nil {
		return false, err
	}
	defer s.close()
	meta, err := decodeListMeta(io.LimitReader(s, wire.MaxFrame))
	if err != nil {
		return false, s.cancelCauseOr(err)
	}
	s.drain()
	return meta.ShardInfo != nil, nil
}

func (r *Reflector) reportShardSupport(ctx context.Context, sharded bool) {
	r.mu.Lock()
	r.status.Sharded = sharded
	r.mu.Unlock()
	r.cfg.Trace.onSharded(sharded)
	if !sharded && !r.cfg.ShardFiltered {
		klog.FromContext(ctx).Info("The API server does not support shard selectors; watching all objects",
			"resource", r.resource, "shardSelector", r.cfg.ShardSelector)
	}
}

func decodeListMeta(body io.Reader) (metav1.ListMeta, error) {
	var list struct {
		Metadata *metav1.ListMeta `json:"metadata"`
	}
	if err := json.NewDecoder(body).Decode(&list); err != nil {
		return metav1.ListMeta{}, fmt.Errorf("read list: %w", err)
	}
	if list.Metadata == nil {
		return metav1.ListMeta{}, errors.New("read list: the response has no metadata")
	}
	return *list.Metadata, nil
}
