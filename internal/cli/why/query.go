package why

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"regexp"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/internal/cli/terminal"
)

// A getter sends a GET request to one replica. It may return errUnknownKey.
type getter func(ctx context.Context, path string, query url.Values) ([]byte, error)

var errUnknownKey = errors.New("not known")

// isUnknownKey reports whether an error response means that the replica lacks the key or the
// controller. A shard without an assignment has no controllers.
func isUnknownKey(body []byte) bool {
	return strings.Contains(string(body), "knows no such key") ||
		strings.HasPrefix(string(body), "parameter controller=") && strings.Contains(string(body), "there is none of that name")
}

func isStandby(body []byte) bool { return standbyPattern().Match(body) }

func standbyPattern() *regexp.Regexp { return regexp.MustCompile(`(?m)^replica +does not lead`) }

// queryReplicas prints the response of the first active replica that knows the key, or else of a
// standby. Forbidden ends the search, because it applies to all replicas.
func (q Question) queryReplicas(ctx context.Context, replicas []string, getterFor func(replica string) getter, out io.Writer) error {
	var standbyBody []byte
	var errs []error
	for _, replica := range replicas {
		body, err := q.queryControllers(ctx, getterFor(replica))
		switch {
		case errors.Is(err, errUnknownKey):
		case apierrors.IsForbidden(err):
			return err
		case err != nil:
			errs = append(errs, err)
		case isStandby(body):
			standbyBody = body
		default:
			return printResponse(body, out)
		}
	}
	if standbyBody != nil {
		return printResponse(standbyBody, out)
	}
	if len(errs) > 0 {
		return errors.Join(errs...)
	}
	return fmt.Errorf("no %s of that name is known: %s", strings.Join(q.Controllers, " or "), q.Key)
}

// queryControllers queries each controller of one replica until one knows the key.
func (q Question) queryControllers(ctx context.Context, get getter) ([]byte, error) {
	for _, controller := range q.Controllers {
		body, err := get(ctx, "debug/key", url.Values{"controller": {controller}, "key": {q.Key.String()}})
		if !errors.Is(err, errUnknownKey) {
			return body, err
		}
	}
	return nil, errUnknownKey
}

func printResponse(body []byte, out io.Writer) error {
	_, err := io.WriteString(out, terminal.Plain(string(body), "\n\t"))
	return err
}
