package cluster

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/client-go/rest"

	"millrace/crds"
)

// maxSelectedParents keeps a request's URL below the 8 KiB that many proxies allow. A run's name has at most 63 characters.
const maxSelectedParents = 100

// EachChild visits the runs of one kind that the named PipelineRuns have created. It may visit other children too, so the caller
// must check each one's owner. It sends one paged list, because the API server reads the whole namespace for each list, whatever its selector.
func EachChild[T any](ctx context.Context, c *Client, kind string, parents []string, visit func(*T)) error {
	if len(parents) == 0 {
		return nil
	}
	selector := crds.LabelPipelineRun
	if len(parents) <= maxSelectedParents {
		selector += " in (" + strings.Join(parents, ",") + ")"
	}
	err := Each(ctx, func() *rest.Request {
		request := c.RunRequest(c.API.Get(), kind).Param("labelSelector", selector)
		if kind == crds.KindCustomRun {
			request.AbsPath("/apis", crds.APIVersionCustomRuns)
		}
		return request
	}, visit)
	if err != nil {
		return fmt.Errorf("list %ss: %w", kind, err)
	}
	return nil
}
