package taskrun

import (
	"cmp"
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/base/mounted"
	"millrace/internal/engine/runclient"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/formats/runwarning"
)

// observeCredentials finds the git and registry credentials of the pod's ServiceAccount. It makes
// one API call per listed Secret; since Kubernetes 1.24 most ServiceAccounts list none.
func (p *Pass) observeCredentials(ctx context.Context) error {
	if p.Config.DisableCredentials || p.Run.DeletionTimestamp != nil {
		return nil
	}
	account, err := p.serviceAccount(ctx)
	if account == nil || err != nil {
		return err
	}
	names := mounted.SecretNames(account)
	if len(names) == 0 {
		return nil
	}
	if credentials, ok := p.store.cachedCredentials(p.Run, names, time.Now()); ok {
		p.Credentials = credentials
		return nil
	}
	for _, name := range names {
		secret, err := p.API.GetSecret(ctx, types.NamespacedName{Namespace: p.Run.Namespace, Name: name})
		switch {
		case apierrors.IsNotFound(err):
			p.Warn(runwarning.FailedToRetrieveSecret,
				fmt.Sprintf("ServiceAccount %q lists Secret %q, which does not exist: create it, or remove the entry", account.Name, name))
		case apierrors.IsForbidden(err):
			p.SecretErr = fmt.Errorf("the controller needs RBAC permission to get the Secrets that ServiceAccount %q lists: %w", account.Name, err)
			return nil
		case err != nil:
			return fmt.Errorf("get Secret: %w", err)
		default:
			if credential, ok := pod.NewCredential(name, secret, p.Config.RequireKnownHosts); ok {
				p.Credentials = append(p.Credentials, credential)
			}
		}
	}
	p.store.cacheCredentials(p.Run, names, p.Credentials, time.Now())
	return nil
}

// pullSecrets returns the pull secrets of the pod template, or else of the ServiceAccount, as
// Kubernetes would choose them. missing names the Secrets that do not exist.
func (p *Pass) pullSecrets(ctx context.Context) (secrets []corev1.Secret, missing []string, err error) {
	names := pod.Template(p.Run, p.Config.PodTemplate).ImagePullSecrets
	if len(names) == 0 {
		account, err := p.serviceAccount(ctx)
		if err != nil {
			return nil, nil, err
		}
		if account != nil {
			names = account.ImagePullSecrets
		}
	}
	for _, name := range names {
		if name.Name == "" { // the kubelet also skips an empty name
			continue
		}
		secret, err := p.API.GetSecret(ctx, types.NamespacedName{Namespace: p.Run.Namespace, Name: name.Name})
		switch {
		case apierrors.IsNotFound(err):
			missing = append(missing, p.Run.Namespace+"/"+name.Name)
		case err != nil:
			return nil, nil, fmt.Errorf("get the pull secret %q: %w", name.Name, err)
		default:
			secrets = append(secrets, *secret)
		}
	}
	return secrets, missing, nil
}

// serviceAccount returns the pod's ServiceAccount, or nil if it does not exist yet.
func (p *Pass) serviceAccount(ctx context.Context) (*corev1.ServiceAccount, error) {
	name := cmp.Or(p.Run.Spec.ServiceAccountName, p.Config.DefaultServiceAccount, "default")
	account, _, err := runclient.Find(ctx, types.NamespacedName{Namespace: p.Run.Namespace, Name: name},
		p.r.parts.Caches.ServiceAccount, p.API.GetServiceAccount)
	if err != nil {
		return nil, fmt.Errorf("get ServiceAccount: %w", err)
	}
	return account, nil
}
