package planner

import (
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/timing"
)

// RefreshPod updates a pod again after its adoption or its ready annotation. The kubelet can miss either if it is refreshing the pod's
// volumes at that moment. The steps would then wait for its periodic sync, up to 90 seconds, and the pod's status does not show that.
type RefreshPod struct {
	Name       string
	UID        types.UID
	ReleasedAt *string // the new value of the annotation; nil removes it
}

func (a RefreshPod) String() string { return fmt.Sprintf("refresh pod %s, uid %s", a.Name, a.UID) }

// oneRefreshLeft follows the time in crds.AnnotationReleasedAt.
const oneRefreshLeft = " refreshed"

// ReleasedAt returns the value of crds.AnnotationReleasedAt for a MarkPodReady that was planned at this time.
func ReleasedAt(planned time.Time) string { return planned.UTC().Format(time.RFC3339) + oneRefreshLeft }

// withRefresh refreshes an adopted pod twice, because a busy kubelet can handle the adoption and the first refresh as one update.
func (pl *Planner) withRefresh(p Plan) Plan {
	text, refreshed := strings.CutSuffix(pl.Pod.Annotations[crds.AnnotationReleasedAt], oneRefreshLeft)
	delay, next := 400*time.Millisecond, new(text+oneRefreshLeft)
	if refreshed {
		delay, next = 10*time.Second, nil
	}
	released, err := time.Parse(time.RFC3339, text)
	switch wait := released.Add(delay).Sub(pl.Clock.Now); {
	case err != nil, HasLookups(p):
	case wait > 0 && wait <= delay: // a longer wait comes from another replica's clock
		p.Requeue = timing.Soonest(p.Requeue, wait)
	default:
		p.Actions = append(p.Actions, RefreshPod{Name: pl.Pod.Name, UID: pl.Pod.UID, ReleasedAt: next})
	}
	return p
}
