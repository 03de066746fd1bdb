package cloudevents

import (
	"crypto/fips140"
	"path"
	"strings"
	"time"

	"github.com/cloudevents/sdk-go/v2/event"
	"github.com/google/uuid"
	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/api/conversion"
	"millrace/wire"
)

// A queuedEvent is a CloudEvent that waits to be sent. It shares the run's bytes with the cache.
type queuedEvent struct {
	kind, state string
	run         *wire.Object
}

func (n queuedEvent) eventType() string {
	return "dev.tekton.event." + strings.ToLower(n.kind) + "." + n.state + ".v1"
}

func (n queuedEvent) runReference() *corev1.ObjectReference {
	ref := &corev1.ObjectReference{APIVersion: crds.APIVersion, Kind: n.kind, Namespace: n.run.Key().Namespace, Name: n.run.Key().Name, UID: n.run.UID()}
	if n.kind == crds.KindCustomRun {
		ref.APIVersion = crds.APIVersionCustomRuns
	}
	return ref
}

// toCloudEvent builds the event in the format tektonv1, whose payload is the run as v1beta1.
func (n queuedEvent) toCloudEvent() (*event.Event, error) {
	run, err := wire.Decode[map[string]any](n.run)
	if err == nil && n.kind != crds.KindCustomRun {
		run, err = conversion.Convert(run, conversion.V1Beta1)
	}
	if err != nil {
		return nil, err
	}
	// The ID is deterministic, because two replicas can send the same event during a failover.
	identity := string(n.run.UID()) + "/" + n.state
	if n.state == stateUnknown {
		identity += "/" + n.run.ResourceVersion()
	}
	e, ref := event.New(), n.runReference()
	fips140.WithoutEnforcement(func() { e.SetID(uuid.NewSHA1(uuid.Nil, []byte(identity)).String()) }) // SHA-1 is not used for security here
	e.SetType(n.eventType())
	e.SetSource(path.Join("/apis", ref.APIVersion, "namespaces", ref.Namespace, ref.Kind, ref.Name))
	e.SetSubject(ref.Name)
	e.SetTime(time.Now())
	return &e, e.SetData(event.ApplicationJSON, map[string]any{strings.ToLower(n.kind[:1]) + n.kind[1:]: run})
}
