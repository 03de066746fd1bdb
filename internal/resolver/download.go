package resolver

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"k8s.io/klog/v2"

	"millrace/internal/resolver/egress"
)

// download runs a job within the limits on time and concurrency. Time spent waiting for
// a slot counts toward the overall timeout but not toward fetch-timeout.
func (s *Service) download(ctx context.Context, namespace string, j job, p policy) (document, error) {
	return withTimeout(ctx, p.timeout, "default-maximum-resolution-timeout", func(ctx context.Context) (document, error) {
		return s.limiter.do(ctx, namespace, func() (document, error) {
			return withTimeout(ctx, p.fetchTimeout, "fetch-timeout", func(ctx context.Context) (document, error) { return retry(ctx, j, p) })
		})
	})
}

func withTimeout(ctx context.Context, timeout time.Duration, setting string, f func(context.Context) (document, error)) (document, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	doc, err := f(ctx)
	if err != nil && ctx.Err() != nil {
		err = fmt.Errorf("timed out after %s: check the server, or raise %s", timeout, setting)
	}
	return doc, err
}

// retry repeats a job after transient errors, if the delay fits in the remaining time.
func retry(ctx context.Context, j job, p policy) (document, error) {
	deadline, _ := ctx.Deadline()
	for remaining := p.backoff.Steps; ; remaining-- {
		doc, err := attempt(ctx, j)
		failure, ok := errors.AsType[*egress.Error](err)
		if !ok || !failure.Transient || remaining <= 1 {
			return doc, err
		}
		delay := max(p.backoff.Step(), failure.RetryAfter)
		if delay >= time.Until(deadline) {
			return doc, err
		}
		select {
		case <-time.After(delay):
		case <-ctx.Done():
			return doc, err
		}
	}
}

// attempt recovers from panics, so that a malformed response fails only its own runs.
func attempt(ctx context.Context, j job) (doc document, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = errors.New("internal error: see the controller's log")
			klog.FromContext(ctx).Error(nil, "A resolver panicked", "panic", cause, "stack", string(debug.Stack()))
		}
	}()
	if doc, err = j.download(ctx); err == nil && len(doc.data) > maxDocumentBytes {
		err = egress.TooLarge("document", maxDocumentBytes)
	}
	if err != nil {
		return document{}, err
	}
	return doc, nil
}
