package main

import (
	"context"
	"fmt"
	"path/filepath"
	"syscall"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"millrace/test/util/testcluster"
)

// replicas is a set of sharded controllers. Each uses its own ServiceAccount, so that the audit log can tell them apart.
type replicas []*controller

func account(i int) string { return fmt.Sprintf("millrace-replica-%d", i) }

// startReplicas starts n replicas. If one fails to start, it stops the others.
func (s benchEnv) startReplicas(ctx context.Context, n int) (all replicas, err error) {
	defer func() {
		if err != nil {
			all.stop()
			all = nil
		}
	}()
	for i := range n {
		kubeconfig, err := s.kubeconfigOf(ctx, account(i))
		if err != nil {
			return all, fmt.Errorf("ServiceAccount %s: %w", account(i), err)
		}
		// --pack-after=0 turns off the compression of cached objects, so that cache sizes are comparable.
		c, err := s.start(ctx, account(i), "--kubeconfig="+kubeconfig, "--pod-name=", fmt.Sprintf("--shards=%d", mostReplicas), "--pack-after=0")
		if err != nil {
			return all, err
		}
		all = append(all, c)
	}
	return all, nil
}

// kubeconfigOf creates a cluster-admin ServiceAccount unless it exists, and returns the path of a kubeconfig with its token.
func (s benchEnv) kubeconfigOf(ctx context.Context, name string) (string, error) {
	accounts, meta := s.CoreV1().ServiceAccounts(testcluster.SystemNamespace), metav1.ObjectMeta{Name: name}
	if _, err := accounts.Create(ctx, &corev1.ServiceAccount{ObjectMeta: meta}, metav1.CreateOptions{}); err != nil && !apierrors.IsAlreadyExists(err) {
		return "", err
	}
	binding := &rbacv1.ClusterRoleBinding{
		ObjectMeta: meta,
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "cluster-admin"},
		Subjects:   []rbacv1.Subject{{Kind: "ServiceAccount", Name: name, Namespace: testcluster.SystemNamespace}},
	}
	if _, err := s.RbacV1().ClusterRoleBindings().Create(ctx, binding, metav1.CreateOptions{}); err != nil && !apierrors.IsAlreadyExists(err) {
		return "", err
	}
	request := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{ExpirationSeconds: new(int64(24 * 60 * 60))}}
	request, err := accounts.CreateToken(ctx, name, request, metav1.CreateOptions{})
	if err != nil {
		return "", err
	}
	config, err := clientcmd.LoadFromFile(s.Kubeconfig)
	if err != nil {
		return "", err
	}
	for user := range config.AuthInfos {
		config.AuthInfos[user] = &clientcmdapi.AuthInfo{Token: request.Status.Token}
	}
	path := filepath.Join(s.logs, name+".kubeconfig")
	return path, clientcmd.WriteToFile(*config, path)
}

func (all replicas) stop() {
	for _, c := range all {
		c.stop(syscall.SIGTERM)
	}
}

func (all replicas) readings(ctx context.Context) (readings []reading, err error) {
	for _, c := range all {
		r, err := c.reading(ctx)
		if err != nil {
			return nil, err
		}
		readings = append(readings, r)
	}
	return readings, nil
}

// awaitStableShards waits until the shards cover all namespaces and their assignments have stopped changing.
func (s benchEnv) awaitStableShards(ctx context.Context, all replicas) error {
	const steady = 45 * time.Second // longer than the replicas need to measure their load and rebalance
	since, last := time.Now(), ""
	return testcluster.Poll(ctx, "stable shard assignments", func() (bool, error) {
		covered, assignments := 0.0, ""
		for _, c := range all {
			if err := c.awaitReady(ctx); err != nil {
				return false, err
			}
			m, err := c.scrape(ctx)
			if err != nil {
				return false, err
			}
			share := m.Sum("sharding_share_ratio")
			covered += share
			assignments += fmt.Sprintf(" %.4f/%.0f", share, m.Sum("sharding_division_version"))
			if m.Sum("sharding_members") != float64(len(all)) || share == 0 {
				since = time.Now()
			}
		}
		if assignments != last || covered < 0.999 || covered > 1.001 {
			since, last = time.Now(), assignments
		}
		s.progress("seconds with the same shares and assignment versions,"+assignments, int(time.Since(since).Seconds()), int(steady.Seconds()))
		return time.Since(since) >= steady, nil
	})
}
