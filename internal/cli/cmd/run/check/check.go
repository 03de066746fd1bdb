// Package check is the third phase of "millrace run". It lists what the cluster lacks for a plan, and changes nothing.
package check

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/runspec"
)

// timeout limits all checks. Execution reports a cluster that does not answer.
const timeout = 10 * time.Second

// A Report lists what the cluster lacks for a plan.
type Report struct {
	Message string // "" if nothing is known to be missing
	// Blocked means that no task can start. Otherwise the run may still work, because a task may create what another one needs.
	Blocked bool
	// Warnings lists the definitions in the cluster that --secret does not reach.
	Warnings []string
}

// Cluster looks for each object that the plan needs. It skips those that it cannot read.
func Cluster(ctx context.Context, client *cluster.Client, p *plan.Plan) Report {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	all, ofFirstTasks := p.Needs(func(n plan.Need) *crds.TaskSpec { return client.TaskSpec(ctx, n.Namespace, n.Name) })
	report := missingObjects(ctx, client, p, all, ofFirstTasks)
	report.Warnings = keptSecrets(ctx, client, p, all)
	return report
}

// missingObjects takes the results of Plan.Needs.
func missingObjects(ctx context.Context, client *cluster.Client, p *plan.Plan, all []plan.Need, ofFirstTasks [][]plan.Need) Report {
	id := func(n plan.Need) string { return fmt.Sprintf("%s %q", n.Kind, path.Join(n.Namespace, n.Name)) }
	byObject := map[string][]plan.Need{}
	for _, n := range all {
		byObject[id(n)] = append(byObject[id(n)], n)
	}
	objects := slices.Sorted(maps.Keys(byObject))
	lines, lacking := make([]string, len(objects)), make([][]plan.Need, len(objects))
	var requests sync.WaitGroup
	for i, object := range objects {
		requests.Go(func() {
			var exists bool
			if lacking[i], exists = unmet(ctx, client, byObject[object]); len(lacking[i]) > 0 && exists {
				lines[i] = "\n  " + object + ": add the key " + collect.List(slices.Compact(collect.Map(lacking[i], func(n plan.Need) string { return n.Key })))
				if lacking[i][0].Kind == plan.KindSecret && !slices.ContainsFunc(lacking[i], isByCluster) {
					lines[i] += ", or " + advice(byObject[object], *client)
				} else if apply := applyAdvice(p, lacking[i][0], client); apply != "" {
					lines[i] += "; if your file has it, " + apply
				}
			} else if len(lacking[i]) > 0 {
				lines[i] = "\n  " + object + ": " + cmp.Or(applyAdvice(p, lacking[i][0], client), advice(lacking[i], *client))
			}
		})
	}
	classes := missingStorageClasses(ctx, client, p)
	requests.Wait()
	list := strings.Join(slices.Concat(lines, classes), "")
	if list == "" {
		return Report{}
	} else if apierrors.IsNotFound(client.API.Get().Resource("namespaces").Name(client.Namespace).Do(ctx).Error()) {
		return Report{Message: fmt.Sprintf("the namespace %s does not exist; create it, or correct --namespace", client.Namespace), Blocked: true}
	}
	lacks := func(n plan.Need) bool { return slices.Contains(lacking[slices.Index(objects, id(n))], n) }
	var tasks []string
	for _, n := range all {
		isFixedBySkip := n.Task != "" && n.Kind != plan.KindServiceAccount
		if lacks(n) && isFixedBySkip && !slices.Contains(tasks, n.Task) {
			tasks = append(tasks, n.Task)
		}
	}
	if flags := p.SkipFlags(tasks); flags != "" {
		list += "\nTo leave out the tasks that need these objects (other than a ServiceAccount or StorageClass) and those that depend on them, pass " + flags
	}
	canStart := func(needs []plan.Need) bool { return !slices.ContainsFunc(needs, lacks) }
	return Report{
		Message: fmt.Sprintf("the run needs what the cluster lacks in namespace %s:%s", client.Namespace, list),
		Blocked: len(ofFirstTasks) > 0 && !slices.ContainsFunc(ofFirstTasks, canStart) && !p.Run.IsPending(),
	}
}

// unmet returns those uses of one object that lack the object, or their key in it.
func unmet(ctx context.Context, client *cluster.Client, needs []plan.Need) (_ []plan.Need, exists bool) {
	type keys struct{ Data, BinaryData map[string]any }
	var object *keys
	var err error
	request := client.Object(needs[0].Kind, needs[0].Namespace, needs[0].Name)
	if slices.ContainsFunc(needs, func(n plan.Need) bool { return n.Key != "" }) {
		object, err = cluster.Read[keys](ctx, request)
	} else { // leaves a Secret's data in the cluster
		_, err = cluster.Read[metav1.PartialObjectMetadata](ctx, request)
	}
	if apierrors.IsNotFound(err) {
		return needs, false
	} else if err != nil || object == nil {
		return nil, true
	}
	return collect.Filter(needs, func(n plan.Need) bool {
		hasKey := object.Data[n.Key] != nil || object.BinaryData[n.Key] != nil
		return len(validation.IsConfigMapKey(n.Key)) == 0 && !hasKey
	}), true
}

// advice returns the flags or commands that supply one object. needs lists its uses.
func advice(needs []plan.Need, client cluster.Client) string {
	client.Namespace = cmp.Or(needs[0].Namespace, client.Namespace)
	scope := client.ScopeFlags()
	each := func(format string, value func(plan.Need) string) string {
		var flags []string
		for _, n := range needs {
			if flag := fmt.Sprintf(format, value(n)); value(n) != "" && !slices.Contains(flags, flag) {
				flags = append(flags, flag)
			}
		}
		return strings.Join(flags, "")
	}
	name, key, workspace := needs[0].Name, func(n plan.Need) string { return n.Key }, func(n plan.Need) string { return n.Workspace }
	fix := "add its file beside the others"
	if needs[0].URL != "" {
		return "save " + needs[0].URL + " beside the other files"
	} else if needs[0].Namespace != "" {
		fix = "run kubectl apply -f FILE " + scope
	}
	switch needs[0].Kind {
	case plan.KindServiceAccount:
		fix = fmt.Sprintf("run kubectl create serviceaccount %s %s", name, scope)
		if !slices.ContainsFunc(needs, func(n plan.Need) bool { return n.PerTask }) && name != "default" {
			fix += ", or pass --service-account default"
		}
	case crds.KindTask:
		fix = "pass --from-hub " + name + " if it is in Tekton's catalog, or " + fix
	case plan.KindSecret, plan.KindConfigMap:
		kind := map[string]string{plan.KindSecret: "secret generic", plan.KindConfigMap: "configmap"}[needs[0].Kind]
		data := " --from-file=PATH"
		if needs[0].AsEnv { // --from-file would name a key after the file
			data = " --from-literal=KEY=VALUE"
		}
		fix = fmt.Sprintf("run kubectl create %s %s %s%s", kind, name, scope, cmp.Or(each(" --from-literal=%s=VALUE", key), data))
		if needs[0].Kind == plan.KindSecret && !slices.ContainsFunc(needs, isByCluster) {
			fix = "pass" + cmp.Or(each(" --secret "+name+"/%s=env:VARIABLE", key), " --secret "+name+"/KEY=file:PATH")
		}
	case plan.KindClaim:
		fix = "create it with kubectl apply -f FILE " + scope
		if flags := each(" -w %s=new-pvc:1Gi", workspace); flags != "" {
			fix = "pass" + flags
		}
	}
	return fix
}

func isByCluster(n plan.Need) bool { return n.ByCluster }

// missingStorageClasses returns a line for each new PVC that no StorageClass can provision. That never blocks a run, because such a PVC
// can bind to an existing volume.
func missingStorageClasses(ctx context.Context, client *cluster.Client, p *plan.Plan) (lines []string) {
	listClasses := sync.OnceValues(func() ([]*metav1.PartialObjectMetadata, error) {
		return cluster.List[metav1.PartialObjectMetadata](ctx, client.API.Get().AbsPath("/apis/storage.k8s.io/v1/storageclasses"))
	})
	for _, b := range runspec.Bindings(p.Run) {
		if b.VolumeClaimTemplate == nil {
			continue
		}
		wanted := b.VolumeClaimTemplate.Spec.StorageClassName
		classes, err := listClasses()
		found := slices.ContainsFunc(classes, func(c *metav1.PartialObjectMetadata) bool {
			if wanted == nil {
				return c.Annotations[defaultClassAnnotation] == "true"
			}
			return *wanted == c.Name
		})
		wantsNoClass := wanted != nil && *wanted == ""
		needsNothing := found || wantsNoClass
		if err != nil || needsNothing || usesRegistry(ctx, client, p.Run, b.Name) {
			continue
		}
		class := "a default StorageClass"
		if wanted != nil {
			class = fmt.Sprintf("StorageClass %q", *wanted)
		}
		lines = append(lines, fmt.Sprintf("\n  %s, for workspace %q: pass --storage-class NAME; the cluster has %s", class, b.Name,
			cmp.Or(collect.List(collect.Map(classes, (*metav1.PartialObjectMetadata).GetName)), "none")))
	}
	return lines
}

const defaultClassAnnotation = "storageclass.kubernetes.io/is-default-class"

// usesRegistry reports whether a workspace needs no PVC. Only admission knows the cluster's default repository.
func usesRegistry(ctx context.Context, client *cluster.Client, run runspec.Run, workspace string) bool {
	if admitted, err := client.DryRun(ctx, run); err == nil {
		run = admitted
	}
	registry, err := crds.RegistryWorkspacesOf(run.GetAnnotations(), runspec.Bindings(run))
	return err == nil && registry.Find(workspace) != nil
}
