package egress

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// An Error is safe to show to users: its message contains no response body or credentials.
type Error struct {
	Message    string
	Transient  bool
	RetryAfter time.Duration

	cause error
}

func (e *Error) Unwrap() error { return e.cause }

func (e *Error) Error() string { return e.Message }

// Errorf returns a permanent error whose message is safe to show.
func Errorf(format string, args ...any) error {
	return &Error{Message: fmt.Sprintf(format, args...)}
}

// StatusError describes an HTTP status other than 200. header may be nil.
func StatusError(code int, header http.Header) error {
	e := &Error{Message: strings.TrimSpace(fmt.Sprintf("HTTP %d %s", code, http.StatusText(code)))}
	if seconds, err := strconv.ParseUint(header.Get("Retry-After"), 10, 31); err == nil {
		e.RetryAfter = time.Duration(seconds) * time.Second
	} else if date, err := http.ParseTime(header.Get("Retry-After")); err == nil {
		e.RetryAfter = max(0, time.Until(date))
	}
	switch {
	case code == http.StatusTooManyRequests || code == http.StatusRequestTimeout || code >= http.StatusInternalServerError:
		e.Transient = true
		if e.RetryAfter > 0 {
			e.Message += fmt.Sprintf(" (Retry-After: %s)", e.RetryAfter.Round(time.Second))
		}
	case code == http.StatusUnauthorized || code == http.StatusForbidden:
		e.Message += ": check the credentials"
	case code == http.StatusNotFound:
		e.Message += ": check the resolver's params"
	}
	return e
}

// Sanitize converts err to an Error that is safe to show, because library errors can quote the
// server's response. expected describes the expected response, such as "git pack".
func Sanitize(err error, expected string) error {
	if safe, ok := errors.AsType[*Error](err); ok {
		return safe
	}
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return Errorf("the server's TLS certificate is not trusted: check its name and expiry, or add its CA to the ConfigMap config-registry-cert")
	}
	if dns, ok := errors.AsType[*net.DNSError](err); ok {
		return &Error{Message: "DNS lookup failed: " + dns.Err, Transient: !dns.IsNotFound}
	}
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return &Error{Message: errno.Error(), Transient: true}
	}
	if network, ok := errors.AsType[net.Error](err); ok && network.Timeout() {
		return &Error{Message: "the connection timed out", Transient: true}
	} else if ok || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return &Error{Message: "the server did not send a complete " + expected, Transient: true}
	}
	return Errorf("the server did not send a valid %s", expected)
}
