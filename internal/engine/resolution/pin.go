package resolution

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// A PipelineRun stores a copy of each document that it resolves in a ResolutionRequest. Its child
// runs and reruns read that copy, so they use the same version even after the source has changed or
// the controller has restarted. Exported names call the stored copy a "pin".
//
// The document and its source are in the status, which users cannot write. Otherwise a user could
// forge provenance, or choose which VerificationPolicy applies.

// storedCopyResolver is the resolver label on a ResolutionRequest that only stores a copy of a
// document. No resolver has this name, so none processes the request.
const storedCopyResolver = "millrace-pin"

// storedCopyName returns the name of the ResolutionRequest that holds a run's copy of a document.
// The name depends on the run's UID, so a recreated run does not reuse old copies.
func storedCopyName(run types.UID, kind string, ref crds.ResolverRef) string {
	id, err := json.Marshal([]any{run, kind, ref})
	if err != nil {
		panic(err) // unreachable: the values are strings
	}
	sum := sha256.Sum256(id)
	return fmt.Sprintf("pin-%x", sum[:16])
}

// NewPin returns a ResolutionRequest that stores owner's copy of the document that ref resolved to.
func NewPin(owner metav1.OwnerReference, ref crds.ResolverRef, doc Document, now metav1.Time) *crds.ResolutionRequest {
	request := Request(doc.Namespace, owner.Name, owner, ref)
	request.Name, request.Labels[crds.LabelResolver] = storedCopyName(owner.UID, doc.Kind, ref), storedCopyResolver
	request.Status = storedCopyStatus(doc.Raw, now)
	request.Status.RefSource = cmp.Or(doc.Source, request.Status.RefSource)
	return request
}

func storedCopyStatus(content []byte, now metav1.Time) crds.ResolutionRequestStatus {
	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	_, _ = w.Write(content) // writing to a buffer cannot fail
	_ = w.Close()
	return crds.ResolutionRequestStatus{
		ObservedGeneration: 1, // or Tekton, if it is installed, would keep trying to set it
		Conditions:         crds.Conditions{{Type: crds.ConditionSucceeded, Status: corev1.ConditionTrue, LastTransitionTime: now}},
		Data:               base64.StdEncoding.EncodeToString(compressed.Bytes()),
		// Tekton's CRD requires both. Its webhook adds them, but is not registered yet just after a return to Tekton.
		Source: &crds.RefSource{}, RefSource: &crds.RefSource{},
	}
}

// ReadPin reads a PipelineRun's copy of a document. Outcome.Pinned is false if none exists.
func (s *Scope) ReadPin(ctx context.Context, run types.UID, kind string, ref crds.ResolverRef) ([]byte, Outcome, error) {
	if run == "" {
		return nil, Outcome{}, nil
	}
	set, err := s.loadSet(ctx, run)
	if err != nil || set.isNewRun && kind == crds.KindTask {
		return nil, Outcome{}, err
	}
	if entry, ok := set.entries[storedCopyName("", kind, ref)]; ok || set.damaged != nil {
		return []byte(entry.Raw), Outcome{Pinned: true, Source: entry.Source, Err: set.damaged}, nil //nolint:nilerr // it fails the run, not the reconcile
	}
	request, err := s.GetRequest(ctx, types.NamespacedName{Namespace: s.Run.GetNamespace(), Name: storedCopyName(run, kind, ref)})
	switch {
	case apierrors.IsNotFound(err), err == nil && request.Status.Data == "": // no copy exists, or its status has not been written yet
		// A run without a link writes its separate copies in the order in which it reads them.
		isOwnTask := kind == crds.KindTask && run == s.Run.GetUID()
		s.set.isNewRun = s.SharedPins != nil && !set.hasLink && isOwnTask
		return nil, Outcome{}, nil
	case err != nil:
		return nil, Outcome{}, fmt.Errorf("get ResolutionRequest: %w", err)
	}
	if source := request.Status.RefSource; source != nil && source.URI+source.EntryPoint == "" && len(source.Digest) == 0 {
		request.Status.RefSource = nil
	}
	data, err := decompressStoredCopy(request.Status.Data)
	return data, Outcome{Pinned: true, Source: request.Status.RefSource, Err: modifiedError(request.Name, err)}, nil
}

func modifiedError(name string, cause error) error {
	if cause == nil {
		return nil
	}
	return fmt.Errorf("status.data of ResolutionRequest %s was modified: %w; create the run again", name, cause)
}

func decompressStoredCopy(encoded string) ([]byte, error) {
	r, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, bytes.NewBufferString(encoded)))
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(io.LimitReader(r, maxResolvedBytes+1))
	if len(data) > maxResolvedBytes {
		return nil, fmt.Errorf("the stored definition exceeds %d MiB", maxResolvedBytes>>20)
	}
	return data, err
}
