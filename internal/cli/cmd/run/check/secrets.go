package check

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/runspec"
)

// keptSecrets returns a warning for each definition in the cluster that names a Secret of --secret. The command cannot change such a
// definition, so it reads the cluster's Secret. needs is the result of Plan.Needs, which also knows the names that params supply.
func keptSecrets(ctx context.Context, client *cluster.Client, p *plan.Plan, needs []plan.Need) (warnings []string) {
	if len(p.SecretNames) == 0 {
		return nil
	}
	queue := p.Unresolved()
	for seen := map[plan.Need]bool{}; len(queue) > 0; queue = queue[1:] {
		n := queue[0]
		if seen[n] || n.Name == "" || strings.Contains(n.Name, "$") {
			continue
		}
		seen[n] = true
		object, err := cluster.Read[map[string]any](ctx, client.Object(n.Kind, n.Namespace, n.Name))
		queue = append(queue, referencesIn(*object, n.Namespace)...)
		for _, secret := range p.SecretNames {
			// Needs has applied the params of a Task that the run refers to. In any other definition, a param's default may name the Secret.
			isResolved := n.Kind == crds.KindTask && slices.Contains(p.Unresolved(), n)
			reads := plan.NamesSecret(*object, secret, !isResolved) || isResolved && slices.ContainsFunc(needs, func(use plan.Need) bool {
				isThisSecret := use.Kind == plan.KindSecret && use.Name == secret
				return isThisSecret && use.ByCluster && use.Task == n.Task
			})
			if reads {
				warnings = append(warnings, fmt.Sprintf("--secret %s does not reach %s %q, which is in the cluster and reads the cluster's Secret %[1]q; "+
					"to give it your value, put a copy of the %[2]s beside your other definitions", secret, n.Kind, n.Name))
			} else if err != nil && !apierrors.IsNotFound(err) {
				warnings = append(warnings, fmt.Sprintf("--secret %s may not reach %s %q, which is in the cluster and cannot be read; "+
					"to be sure, put a copy of the %[2]s beside your other definitions", secret, n.Kind, n.Name))
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(warnings)))
}

// referencesIn returns the definitions that a Pipeline or Task refers to. namespace is the object's, or "" for the run's.
func referencesIn(object map[string]any, namespace string) (found []plan.Need) {
	kinds := map[string]string{"pipelineRef": crds.KindPipeline, "taskRef": crds.KindTask, "ref": crds.KindStepAction}
	runspec.EachObject(object["spec"], "", func(path string, fields map[string]any) {
		if kind := kinds[path[strings.LastIndex(path, ".")+1:]]; kind != "" {
			var ref crds.TaskRef
			if runspec.Convert(fields, &ref); cmp.Or(ref.APIVersion, crds.APIVersion) == crds.APIVersion { // otherwise it is a custom task
				need := plan.InCluster(kind, ref.Name, ref.ResolverRef)
				if object["kind"] == crds.KindTask && ref.Resolver == "" { // a Task's StepActions are beside it
					need.Namespace = namespace
				}
				found = append(found, need)
			}
		}
	})
	return found
}
