package resolver

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"k8s.io/klog/v2"

	"millrace/internal/network/egress"
)

// downloadDocument downloads the document that spec describes. c is nil unless spec names a git file.
func (s *Service) downloadDocument(ctx context.Context, namespace string, spec downloadSpec, c *checkout, p fetchPolicy) (doc fetchedDocument, err error) {
	if c != nil {
		doc, err = s.readGitFile(ctx, c, spec, p)
	} else {
		err = s.runLimited(ctx, downloadLimits(namespace, spec.host), p, func(ctx context.Context) (err error) {
			doc, err = spec.download(ctx)
			return err
		})
	}
	if err == nil && len(doc.data) > maxDocumentBytes {
		err = egress.TooLarge("document", maxDocumentBytes)
	}
	if err != nil {
		return fetchedDocument{}, err
	}
	doc.source.URI = egress.WithoutCredentials(doc.source.URI)
	return doc, nil
}

// runLimited runs f with retries, within the limits on concurrency and time. The timeout starts
// when f does, so time spent waiting for a slot does not count.
func (s *Service) runLimited(ctx context.Context, limits []concurrencyLimit, p fetchPolicy, f func(context.Context) error) error {
	timeout, setting := p.fetchTimeout, "fetch-timeout"
	if p.resolutionTimeout < timeout {
		timeout, setting = p.resolutionTimeout, "default-maximum-resolution-timeout"
	}
	return s.limiter.runWithSlots(ctx, limits, func() error {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		err := retryTransient(ctx, p, f)
		if err != nil && ctx.Err() != nil {
			err = fmt.Errorf("timed out after %s: check that the controller can look up and reach the server, or raise %s", timeout, setting)
		}
		return err
	})
}

// retryTransient repeats f after transient errors, if the delay fits in the remaining time.
func retryTransient(ctx context.Context, p fetchPolicy, f func(context.Context) error) error {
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

// callWithRecover calls f and turns a panic into an error, so that a malformed response cannot
// crash the controller.
func callWithRecover(ctx context.Context, f func(context.Context) error) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = errors.New("internal error: see the controller's log")
			klog.FromContext(ctx).Error(nil, "A resolver panicked", "panic", cause, "stack", string(debug.Stack()))
		}
	}()
	return f(ctx)
}
