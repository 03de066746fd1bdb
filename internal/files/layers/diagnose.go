package layers

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
)

// An operation is "pull from" or "push to". Error messages put the repository's name after it.
type operation string

const (
	pull operation = "pull from"
	push operation = "push to"
)

// A diagnosis wraps an error with a message that states the cause and the fix.
type diagnosis struct {
	message string
	cause   error
}

func (d diagnosis) Error() string { return d.message }
func (d diagnosis) Unwrap() error { return d.cause }

// A refusal is the error for a request that the guard transport blocked.
type refusal string

func (r refusal) Error() string { return string(r) }

func refusedf(format string, args ...any) error { return refusal(fmt.Sprintf(format, args...)) }

// refusedByLibrary matches the errors that go-containerregistry returns when it refuses to follow a URL. Those errors have no distinct type.
var refusedByLibrary = regexp.MustCompile(`invalid realm|refusing token-server redirect|SSRF protection`)

// A connectionError means that a request got no response from a host.
type connectionError struct {
	host string
	err  error
}

func (e connectionError) Error() string { return e.err.Error() }
func (e connectionError) Unwrap() error { return e.err }

// A retryAfterError is the error for a response that has a Retry-After header.
type retryAfterError struct {
	error

	delay time.Duration
}

func (e retryAfterError) Unwrap() error { return e.error }

// isRejection reports whether an HTTP status is a permanent error, which a retry would not fix.
func isRejection(status int) bool {
	return status >= 400 && status < 500 && status != http.StatusRequestTimeout && status != http.StatusTooManyRequests ||
		status == http.StatusInsufficientStorage
}

// isMissing reports whether err means that a manifest or blob does not exist. A 404 for another URL, such as /v2/, does not
// count: the server may not be a registry.
func isMissing(err error) bool {
	failure, ok := errors.AsType[*transport.Error](err)
	return ok && failure.StatusCode == http.StatusNotFound && (failure.Request.Response != nil || isForContent(failure.Request))
}

// mayLackRepository reports whether a registry has denied a request although its token server had issued a token.
// Quay, Harbor and Artifact Registry can answer in that way if the repository or its project does not exist.
func mayLackRepository(err error) bool {
	failure, ok := errors.AsType[*transport.Error](err)
	return ok && isDenial(failure.StatusCode) && isForContent(failure.Request) && strings.HasPrefix(failure.Request.Header.Get("Authorization"), "Bearer ")
}

func isDenial(status int) bool {
	return status == http.StatusUnauthorized || status == http.StatusForbidden
}

func isForContent(request *http.Request) bool {
	return strings.Contains(request.URL.Path, "/blobs/") || strings.Contains(request.URL.Path, "/manifests/")
}

// diagnose returns an error that names the cause and the fix. The result is a permanentError if no retry can succeed.
// err can hold two errors, if go-containerregistry pinged the registry over both HTTPS and HTTP.
func diagnose(err error, op operation, repository name.Repository) error {
	var message string
	var permanent bool
	response, hasResponse := errors.AsType[*transport.Error](err)
	connection, hasConnection := errors.AsType[connectionError](err)
	silence, isSilent := errors.AsType[silenceError](err)
	switch refused, isRefused := errors.AsType[refusal](err); {
	case errors.As(err, new(permanentError)):
		return err
	case isRefused:
		message, permanent = string(refused), true
	case isSilent && !hasResponse:
		message, permanent = silence.Error(), true
	case hasResponse && (!hasConnection || !isRejection(response.StatusCode)):
		message, permanent = diagnoseResponse(response, op, repository)
	case hasConnection && op == push && errors.Is(connection.err, io.EOF): // ECR hangs up on an upload to a missing repository
		message = fmt.Sprintf("%s closed the connection without a response; check that the repository %s exists, and for large files "+
			"the request timeout of the registry and its proxy", connection.host, repository.RepositoryStr())
	case hasConnection:
		message, permanent = diagnoseConnection(connection.host, connection.err)
	case errors.As(err, new(*net.OpError)) || errors.Is(err, io.ErrUnexpectedEOF): // the connection broke while a response's body was read
		message, permanent = diagnoseConnection(repository.RegistryStr(), err)
	case refusedByLibrary.MatchString(err.Error()):
		if wrapped, ok := errors.AsType[*url.Error](err); ok { // unwrap, because a url.Error's message could leak a signed URL
			err = wrapped.Err
		}
		message, permanent = err.Error()+"; correct that URL in the configuration of the registry or its token server", true
	default:
		return err
	}
	if permanent {
		return permanentError{diagnosis{message, err}}
	}
	return diagnosis{message, err}
}

func diagnoseConnection(host string, err error) (message string, permanent bool) {
	certificate, isCertificate := errors.AsType[*tls.CertificateVerificationError](err)
	dns, isDNS := errors.AsType[*net.DNSError](err)
	network, isNetwork := errors.AsType[*net.OpError](err)
	switch {
	case isCertificate && errors.As(err, new(x509.UnknownAuthorityError)):
		return fmt.Sprintf("the TLS certificate of %s is not trusted; put its CA in the key cert of the ConfigMap config-registry-cert, "+
			"in the controller's namespace, and restart the controller", host), true
	case isCertificate:
		return fmt.Sprintf("the TLS certificate of %s is not valid (%v); renew it, or use a name that it lists", host, certificate.Err), true
	case errors.As(err, new(tls.RecordHeaderError)):
		return fmt.Sprintf("%s serves plain HTTP, but the registry refers to it with https://; correct that URL", host), true
	case isDNS: // retry even for an unknown name, because a headless Service's DNS name disappears during a restart
		return fmt.Sprintf("the DNS lookup of %s failed (%s); check the name, and that pods can resolve it", dns.Name, dns.Err), false
	case isNetwork && network.Op == "proxyconnect":
		return fmt.Sprintf("cannot connect to the proxy for %s (%v); check HTTPS_PROXY and NO_PROXY in the pod template", host, network.Err), false
	case errors.Is(err, syscall.ECONNREFUSED):
		return fmt.Sprintf("%s refused the connection (%v); check the port, and that the server is running", host, err), false
	case isNetwork && network.Op == "dial":
		return fmt.Sprintf("cannot connect to %s (%v); check the address, and that NetworkPolicies and firewalls let pods reach it", host, err), false
	default:
		return fmt.Sprintf("the connection to %s failed (%v); check the server, and for large files the request timeout of the registry and its proxy",
			host, err), false
	}
}

// Registries have no standard codes for these causes, and often report them as a lack of permission.
var (
	mentionsLimit          = regexp.MustCompile(`(?i)quota|exceed|too (large|big)`)
	mentionsMissingProject = regexp.MustCompile(`(?i)(project|repository|namespace)\b.* (not found|does not exist)`)
	mentionsExpiry         = regexp.MustCompile(`(?i)\bexpired\b`)
	mentionsMaintenance    = regexp.MustCompile(`(?i)system is .*read.only`)
)

func diagnoseResponse(response *transport.Error, op operation, repository name.Repository) (message string, permanent bool) {
	request, status := response.Request, response.StatusCode
	has := func(codes ...transport.ErrorCode) bool {
		return slices.ContainsFunc(response.Errors, func(d transport.Diagnostic) bool { return slices.Contains(codes, d.Code) })
	}
	host, text := request.URL.Host, responseText(response)
	isStorage := request.Response != nil && host != request.Response.Request.URL.Host
	if isStorage { // omit the object storage's response body, which could leak a signed URL
		text = statusText(status)
	}
	action := fmt.Sprint(op, " ", repository)
	listSecret := fmt.Sprintf("list a Secret that can %s in the secrets (not imagePullSecrets) of the run's ServiceAccount", action)
	var cause, remedy string
	permanent = isRejection(status)
	switch {
	case status == http.StatusTooManyRequests:
		cause, remedy = "limits the rate of requests", "run fewer tasks at once, or raise the limit of the login"
	case !permanent:
		cause, remedy = "is unavailable", "check its health and its log"
	case mentionsMaintenance.MatchString(text):
		cause, remedy, permanent = "is read-only", "try again after its maintenance", false
	case has(transport.BlobUploadUnknownErrorCode, transport.BlobUploadInvalidErrorCode):
		cause, remedy, permanent = "lost the upload", "check that its replicas share their storage and HTTP secret", false
	case status == http.StatusBadRequest && request.URL.Scheme == "http" && strings.Contains(response.Error(), "HTTPS"):
		cause, remedy = "serves TLS, but the registry refers to it with http://", "correct that URL in the registry's configuration"
	case isStorage:
		cause, remedy = "rejected the URL that the registry redirected to", "check the registry's storage settings, or disable its redirects"
	case status == http.StatusRequestEntityTooLarge || status == http.StatusInsufficientStorage || op == push && mentionsLimit.MatchString(text):
		cause = "has a quota or size limit that prevents the " + action
		remedy = "raise the limit of the registry or its proxy, delete old workspace-* tags, or write less to the workspace"
	case has(transport.ManifestBlobUnknownErrorCode, transport.BlobUnknownErrorCode) && op == push:
		cause, remedy = "no longer has the files of an earlier task", "keep workspace-* tags for longer, and run the whole pipeline again"
	case has(transport.NameUnknownErrorCode, transport.NameInvalidErrorCode) || mentionsMissingProject.MatchString(text) ||
		status == http.StatusNotFound && isForContent(request):
		cause, remedy = "has no repository "+repository.RepositoryStr(), "create the repository or its project, or correct the name"
	case isDenial(status) && mentionsExpiry.MatchString(text):
		cause, remedy = "no longer accepts the login", "renew the login in the Secret of the run's ServiceAccount, on a schedule if it is short-lived"
	case mayLackRepository(response):
		cause, remedy = "denied the "+action+", or has no such repository", "check that the repository exists, and "+listSecret
	case isDenial(status):
		cause, remedy = "denied the "+action, listSecret+", and check its host and password"
	case !isForContent(request):
		cause, remedy = "does not serve the registry API at "+request.URL.Path, "check the repository's host and port, and the registry's token realm"
	default:
		cause, remedy = "rejected the "+action, "exempt the repository from policies for images, such as scans, signatures and media types"
	}
	return fmt.Sprintf("%s %s (%s); %s", host, cause, text, remedy), permanent
}

func statusText(status int) string {
	return strings.TrimSpace(fmt.Sprintf("HTTP %d %s", status, http.StatusText(status)))
}

// responseText returns a response's status and the start of its first error.
func responseText(response *transport.Error) string {
	text := statusText(response.StatusCode)
	if len(response.Errors) > 0 {
		return fmt.Sprintf("%s: %.300s", text, strings.TrimSuffix(oneLine(response.Errors[0].String()), "; map[]")) // Quay sends empty details
	}
	_, body, _ := strings.Cut(response.Error(), http.StatusText(response.StatusCode)+": ")
	if body = oneLine(body); body == "" || strings.HasPrefix(body, "<") {
		return text
	}
	return fmt.Sprintf("%s: %.300s", text, body)
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
