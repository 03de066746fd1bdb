package why

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"millrace/internal/controller/shard"
)

// shardRangeAnnotation is the Lease annotation that holds a shard's range of namespaces.
const shardRangeAnnotation = "millrace/claim"

// candidatePods returns the pods to query, in order: the leader, then the replica whose shard
// contains the namespace. A leader and shards coexist only while sharding is being turned off. If
// reading Leases is forbidden or no Lease names a pod, all ready pods are added. The list is empty
// only if there is an error.
func (install Install) candidatePods(ctx context.Context, core typedcorev1.PodsGetter,
	leases coordination.LeasesGetter, namespace string) (names []string, err error) {
	pods, err := core.Pods(install.Namespace).List(ctx, metav1.ListOptions{LabelSelector: install.Labels})
	if err != nil {
		return nil, fmt.Errorf("list the controller's pods: %w", err)
	}
	if len(pods.Items) == 0 {
		return nil, fmt.Errorf("namespace %s has no pods with the labels %s: if Millrace is installed in another namespace, set --controller-namespace",
			install.Namespace, install.Labels)
	}
	add := func(matches func(*corev1.Pod) bool) {
		for i := range pods.Items {
			if p := &pods.Items[i]; matches(p) && !slices.Contains(names, p.Name) {
				names = append(names, p.Name)
			}
		}
	}
	leader, leaderErr := leases.Leases(install.Namespace).Get(ctx, install.Lease, metav1.GetOptions{})
	owners, ownersErr := shardOwners(ctx, leases.Leases(install.Namespace), namespace)
	for _, err := range []error{leaderErr, ownersErr} {
		if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err) {
			return nil, fmt.Errorf("find the replica that owns namespace %s: %w", namespace, err)
		}
	}
	add(func(p *corev1.Pod) bool {
		return leaderErr == nil && p.Name == *cmp.Or(leader.Spec.HolderIdentity, new(string))
	})
	add(func(p *corev1.Pod) bool { return owners[p.Name] })
	if apierrors.IsForbidden(leaderErr) || apierrors.IsForbidden(ownersErr) || len(names) == 0 {
		add(isReady)
	}
	if len(names) == 0 {
		return nil, fmt.Errorf("none of the controller's %d pods is ready", len(pods.Items))
	}
	return names, nil
}

// shardOwners returns the replicas whose shard contains the namespace. Normally there is one. Two
// shards can overlap briefly, until one of the replicas gives up its namespace range.
func shardOwners(ctx context.Context, leases coordination.LeaseInterface, namespace string) (map[string]bool, error) {
	list, err := leases.List(ctx, metav1.ListOptions{LabelSelector: shard.Selector})
	if err != nil {
		return nil, err
	}
	holders := map[string]bool{}
	for i := range list.Items {
		claim, err := shard.ParseRange(list.Items[i].Annotations[shardRangeAnnotation])
		if err == nil && claim.Holds(shard.Hash(namespace)) {
			holders[*cmp.Or(list.Items[i].Spec.HolderIdentity, new(string))] = true
		}
	}
	return holders, nil
}

func isReady(p *corev1.Pod) bool {
	return slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue })
}
