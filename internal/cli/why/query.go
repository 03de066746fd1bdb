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

// A replicaGetter sends a GET request to one replica. It may return errUnknownKey.
type replicaGetter func(ctx context.Context, path string, query url.Values) ([]byte, error)

var errUnknownKey = errors.New("unknown run")

// isUnknownKey reports whether an error response means that the replica does not know the key. That
// includes "no such controller", because a replica without a shard runs no controllers.
func isUnknownKey(body []byte) bool {
	return strings.Contains(string(body), "knows no such key") ||
		strings.HasPrefix(string(body), "parameter controller=") && strings.Contains(string(body), "there is none of that name")
}

func isStandbyResponse(body []byte) bool { return standbyPattern().Match(body) }

func standbyPattern() *regexp.Regexp { return regexp.MustCompile(`(?m)^replica +does not lead`) }

// queryReplicas prints the response of the first active replica that knows the key. If there is
// none, it prints a standby replica's response. A Forbidden error ends the search, because all
// replicas require the same permission.
func (q Question) queryReplicas(ctx context.Context, replicas []string, getterFor func(replica string) replicaGetter, out io.Writer) error {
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
		case isStandbyResponse(body):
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
func (q Question) queryControllers(ctx context.Context, get replicaGetter) ([]byte, error) {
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
