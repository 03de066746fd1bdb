package resolver

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"k8s.io/klog/v2"

	"millrace/internal/egress"
)

// downloadJob runs a job and returns its document. c is nil unless the job reads a git repository.
func (s *Service) downloadJob(ctx context.Context, namespace string, j job, c *checkout, p policy) (doc document, err error) {
	if c != nil {
		doc, err = s.readFile(ctx, c, j, p)
	} else {
		err = s.runLimited(ctx, downloadLimits(namespace, j.host), p, func(ctx context.Context) (err error) {
			doc, err = j.download(ctx)
			return err
		})
	}
	if err == nil && len(doc.data) > maxDocumentBytes {
		err = egress.TooLarge("document", maxDocumentBytes)
	}
	if err != nil {
		return document{}, err
	}
	doc.source.URI = egress.WithoutCredentials(doc.source.URI)
	return doc, nil
}

// runLimited runs f with retries, within the limits on concurrency and time. The timeout starts
// when f does, so time spent waiting for a slot does not count.
func (s *Service) runLimited(ctx context.Context, limits []limit, p policy, f func(context.Context) error) error {
	timeout, setting := p.fetchTimeout, "fetch-timeout"
	if p.timeout < timeout {
		timeout, setting = p.timeout, "default-maximum-resolution-timeout"
	}
	return s.limiter.do(ctx, limits, func() error {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		err := retry(ctx, p, f)
		if err != nil && ctx.Err() != nil {
			err = fmt.Errorf("timed out after %s: check the server, or raise %s", timeout, setting)
		}
		return err
	})
}

// retry repeats f after transient errors, if the delay fits in the remaining time.
func retry(ctx context.Context, p policy, f func(context.Context) error) error {
	deadline, _ := ctx.Deadline()
	for remaining := p.backoff.Steps; ; remaining-- {
		err := callWithRecover(ctx, f)
		failure, ok := errors.AsType[*egress.Error](err)
		if !ok || !failure.Transient || remaining <= 1 {
			return err
		}
		delay := max(p.backoff.Step(), failure.RetryAfter)
		if delay >= time.Until(deadline) {
			return err
		}
		select {
		case <-time.After(delay):
		case <-ctx.Done():
			return err
		}
	}
}

// callWithRecover turns a panic into an error, so that a malformed response fails only its own
// runs.
func callWithRecover(ctx context.Context, f func(context.Context) error) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = errors.New("internal error: see the controller's log")
			klog.FromContext(ctx).Error(nil, "A resolver panicked", "panic", cause, "stack", string(debug.Stack()))
		}
	}()
	return f(ctx)
}
