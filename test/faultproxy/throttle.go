package faultproxy

import (
	"context"
	"io"
	"time"
)

// A throttledReader limits a response body to rate bytes per second, in ten chunks per second.
type throttledReader struct {
	io.ReadCloser

	ctx  context.Context //nolint:containedctx // the context of the request
	rate int
	slow func() bool // reports whether to throttle; nil means always
}

func (t *throttledReader) Read(b []byte) (int, error) {
	if t.slow != nil && !t.slow() {
		return t.ReadCloser.Read(b)
	}
	pause(t.ctx, time.Second/10)
	return t.ReadCloser.Read(b[:min(len(b), max(1, t.rate/10))])
}
