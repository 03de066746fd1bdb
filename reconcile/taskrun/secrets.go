package taskrun

import (
	"cmp"
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/call"
	"millrace/reconcile/taskrun/internal/pod"
)

// A secretReader reads the Secrets that a run's pod and image lookups need.
type secretReader struct {
	deps        *Parts
	runStates   *runStore
	recordEvent func(run *crds.TaskRun, eventType, reason, message string)
}

func (r *Reconciler) secretReader() secretReader {
	return secretReader{&r.deps, &r.runStates, r.runClient.Event}
}

// observeCredentials finds the git and registry credentials of the pod's ServiceAccount. It makes
// one API call per listed Secret; since Kubernetes 1.24 most ServiceAccounts list none.
func (s secretReader) observeCredentials(ctx context.Context, o *observation) error {
	if o.config.DisableCredentials || o.Run.DeletionTimestamp != nil || !o.config.managesRun(o.Run) {
		return nil
	}
	account, err := s.serviceAccount(ctx, o)
	if account == nil || err != nil {
		return err
	}
	names := pod.SecretNames(account)
	if len(names) == 0 {
		return nil
	}
	var cached bool
	if o.Credentials, cached = s.runStates.cachedCredentials(o.Run, names, time.Now()); cached {
		return nil
	}
	for _, name := range names {
		secret, err := s.deps.Client.GetSecret(ctx, types.NamespacedName{Namespace: o.Run.Namespace, Name: name})
		switch {
		case apierrors.IsNotFound(err):
			s.recordEvent(o.Run, corev1.EventTypeWarning, "FailedToRetrieveSecret",
				fmt.Sprintf("ServiceAccount %q lists Secret %q, which does not exist: create it, or remove the entry", account.Name, name))
		case apierrors.IsForbidden(err):
			o.SecretErr = fmt.Errorf("the controller needs RBAC permission to get the Secrets that ServiceAccount %q lists: %w", account.Name, err)
			return nil
		case err != nil:
			return fmt.Errorf("get Secret: %w", err)
		default:
			if credential, ok := pod.NewCredential(name, secret, o.config.RequireKnownHosts); ok {
				o.Credentials = append(o.Credentials, credential)
			}
		}
	}
	s.runStates.cacheCredentials(o.Run, names, o.Credentials, time.Now())
	return nil
}

// pullSecrets returns the pull secrets of the pod template, or else of the ServiceAccount, as
// Kubernetes would choose them. missing names the Secrets that do not exist.
func (s secretReader) pullSecrets(ctx context.Context, o *observation) (secrets []corev1.Secret, missing []string, err error) {
	names := pod.Template(o.Run, o.config.PodTemplate).ImagePullSecrets
	if len(names) == 0 {
		account, err := s.serviceAccount(ctx, o)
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
		secret, err := s.deps.Client.GetSecret(ctx, types.NamespacedName{Namespace: o.Run.Namespace, Name: name.Name})
		switch {
		case apierrors.IsNotFound(err):
			missing = append(missing, o.Run.Namespace+"/"+name.Name)
		case err != nil:
			return nil, nil, fmt.Errorf("get the pull secret %q: %w", name.Name, err)
		default:
			secrets = append(secrets, *secret)
		}
	}
	return secrets, missing, nil
}

// serviceAccount returns the pod's ServiceAccount, or nil if it does not exist yet.
func (s secretReader) serviceAccount(ctx context.Context, o *observation) (*corev1.ServiceAccount, error) {
	name := cmp.Or(o.Run.Spec.ServiceAccountName, o.config.DefaultServiceAccount, "default")
	account, _, err := call.Find(ctx, types.NamespacedName{Namespace: o.Run.Namespace, Name: name},
		s.deps.Caches.ServiceAccount, s.deps.Client.GetServiceAccount)
	if err != nil {
		return nil, fmt.Errorf("get ServiceAccount: %w", err)
	}
	return account, nil
}
