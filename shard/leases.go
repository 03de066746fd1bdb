package shard

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/klog/v2"
)

// Most is the maximum number of shards.
const Most = 64

// Config configures Leases.
type Config struct {
	// Shards is the number of shard Leases, up to Most.
	Shards int
	// Identity is this replica's holder identity.
	Identity string
	// LeaseDuration is how long an unchanged Lease stays valid. It must exceed the renew deadline.
	LeaseDuration time.Duration
	// Timeout bounds each request. The default is a third of LeaseDuration.
	Timeout time.Duration
	// Leader, if set, names the unsharded leader's Lease. No member starts work while it is held.
	Leader string
}

// Leases reads all shard Leases and acts as a leader election lock on any free one. It is safe for
// concurrent use.
type Leases struct {
	client coordination.LeaseInterface
	cfg    Config

	// writeLock serializes the elector's renewals and the Member's claims. Take it before mu.
	writeLock chan struct{}

	mu           sync.Mutex             // guards the fields below; never held during a request
	observations map[string]observation // by Lease name
	occupancies  map[int]occupancy      // by shard
	shard        int                    // the shard held or being acquired, or -1
	ownLease     *coordinationv1.Lease
	held         bool
	claim        *Range // the claim for the next write to ownLease
	weights      string
}

// An observation records when a Lease last changed, by the local clock to tolerate clock skew.
type observation struct {
	resourceVersion string
	changedAt       time.Time
	parseErrors     map[string]*logDedup // by annotation
}

type occupancy struct {
	held  bool
	since time.Time
}

// NewLeases returns a Leases. It sends no request.
func NewLeases(client coordination.LeaseInterface, cfg Config) *Leases {
	if cfg.Timeout <= 0 {
		cfg.Timeout = cfg.LeaseDuration / 3
	}
	return &Leases{client: client, cfg: cfg, writeLock: make(chan struct{}, 1), observations: map[string]observation{}, occupancies: map[int]occupancy{}, shard: -1}
}

var _ resourcelock.Interface = (*Leases)(nil)

// list takes a consistent snapshot of all Leases. It checks expiry as of the start of the request,
// because a slow response may miss later renewals.
func (l *Leases) list(ctx context.Context) (snapshot, error) {
	ctx, cancel := context.WithTimeout(ctx, l.cfg.Timeout)
	defer cancel()
	requestedAt := time.Now()
	list, err := l.client.List(ctx, metav1.ListOptions{LabelSelector: Selector})
	if err != nil {
		return snapshot{}, fmt.Errorf("list the Leases of shards: %w", err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	v := snapshot{slots: make([]slot, Most)}                       // other replicas may be configured with more shards
	now, exists := time.Now(), map[string]bool{l.cfg.Leader: true} // the selector excludes the leader Lease
	for i := range list.Items {
		lease := &list.Items[i]
		exists[lease.Name] = true
		l.observeLocked(lease, now)
		if shard, ok := parseLeaseName(lease.Name); ok {
			v.slots[shard] = l.parseSlotLocked(ctx, lease, requestedAt)
		} else if lease.Name == DivisionLease {
			v.divisionLease = lease
			v.division, err = ParseDivision(lease.Annotations[divisionAnnotation])
			l.logParseErrorLocked(ctx, lease, divisionAnnotation, err, "Cannot parse the shard assignments; rebalancing all namespaces")
		}
	}
	maps.DeleteFunc(l.observations, func(name string, _ observation) bool { return !exists[name] })
	for i := range v.slots {
		v.slots[i].since = l.trackOccupancyLocked(i, v.slots[i].holder != "", now)
	}
	return v, nil
}

func (l *Leases) observeLocked(lease *coordinationv1.Lease, now time.Time) {
	last := l.observations[lease.Name]
	if last.parseErrors == nil {
		last.parseErrors = map[string]*logDedup{divisionAnnotation: {}, weightsAnnotation: {}, claimAnnotation: {}}
	}
	if last.resourceVersion != lease.ResourceVersion {
		last.resourceVersion, last.changedAt = lease.ResourceVersion, now
	}
	l.observations[lease.Name] = last
}

// logParseErrorLocked logs err once for each invalid value of an observed Lease's annotation.
func (l *Leases) logParseErrorLocked(ctx context.Context, lease *coordinationv1.Lease, annotation string, err error, message string) {
	text := ""
	if err != nil {
		text = lease.Annotations[annotation]
	}
	if l.observations[lease.Name].parseErrors[annotation].shouldLog(text) {
		klog.FromContext(ctx).Error(err, message, "lease", lease.Name)
	}
}

func (l *Leases) expiredLocked(lease *coordinationv1.Lease, requestedAt time.Time) bool {
	return requestedAt.Sub(l.observations[lease.Name].changedAt) >= l.leaseDuration(lease)
}

func (l *Leases) trackOccupancyLocked(shard int, held bool, now time.Time) time.Time {
	if previous, known := l.occupancies[shard]; !known || previous.held != held {
		l.occupancies[shard] = occupancy{held, now}
	}
	return l.occupancies[shard].since
}

// parseSlotLocked requires an earlier observeLocked call for the Lease.
func (l *Leases) parseSlotLocked(ctx context.Context, lease *coordinationv1.Lease, requestedAt time.Time) slot {
	s := slot{lease: lease, holder: holderOf(lease)}
	rangeText, cells, _ := strings.Cut(lease.Annotations[weightsAnnotation], " ")
	var err error
	if s.weightsRange, err = ParseRange(rangeText); err == nil {
		s.cells, err = parseCells(cells)
	}
	s.hasWeights = err == nil
	l.logParseErrorLocked(ctx, lease, weightsAnnotation, err, "Cannot parse a shard's weight")
	if s.holder != "" && s.holder != l.cfg.Identity && l.expiredLocked(lease, requestedAt) {
		s.holder, s.expired = "", true
	}
	if text := lease.Annotations[claimAnnotation]; text != "" && s.holder != "" {
		claim, err := ParseRange(text) // an unparsable claim counts as all hashes
		l.logParseErrorLocked(ctx, lease, claimAnnotation, err, "Cannot parse a shard's range; other shards cannot start until its Lease is corrected or expires")
		s.claim = &claim
	}
	return s
}

func holderOf(lease *coordinationv1.Lease) string {
	if lease == nil || lease.Spec.HolderIdentity == nil {
		return ""
	}
	return *lease.Spec.HolderIdentity
}

// leaseDuration returns the longer of the Lease's duration and the configured one.
func (l *Leases) leaseDuration(lease *coordinationv1.Lease) time.Duration {
	if d := lease.Spec.LeaseDurationSeconds; d != nil {
		return max(l.cfg.LeaseDuration, time.Duration(*d)*time.Second)
	}
	return l.cfg.LeaseDuration
}

// writeClaim stores claim on this replica's Lease. Nil removes the claim.
func (l *Leases) writeClaim(ctx context.Context, claim *Range) error {
	ctx, cancel := context.WithTimeout(ctx, l.cfg.Timeout)
	defer cancel()
	return l.writeSerially(ctx, func() (*coordinationv1.Lease, error) {
		lease, held := l.cachedLease()
		if !held {
			return nil, errors.New("claim a range: no Lease is held")
		}
		l.setClaim(claim)
		l.annotate(lease)
		return l.client.Update(ctx, lease, metav1.UpdateOptions{})
	})
}

// writeSerially calls write under writeLock and caches the result. If the response is lost, the
// elector reads the Lease again.
func (l *Leases) writeSerially(ctx context.Context, write func() (*coordinationv1.Lease, error)) error {
	select {
	case l.writeLock <- struct{}{}:
		defer func() { <-l.writeLock }()
	case <-ctx.Done():
		return ctx.Err() //nolint:wrapcheck // The elector inspects the unwrapped error.
	}
	lease, err := write()
	if err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ownLease, l.held = lease, holderOf(lease) == l.cfg.Identity
	return nil
}

// cachedLease returns a copy of ownLease and whether this replica holds it.
func (l *Leases) cachedLease() (lease *coordinationv1.Lease, held bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.ownLease.DeepCopy(), l.held && holderOf(l.ownLease) == l.cfg.Identity
}

func (l *Leases) setClaim(claim *Range) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.claim = claim
}

// wantsClaim reports whether the next renewal will keep the claim on r.
func (l *Leases) wantsClaim(r Range) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.claim != nil && *l.claim == r
}

// setWeights stores the weights of r for the next renewal to publish.
func (l *Leases) setWeights(r Range, w Weights) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.weights = r.String() + " " + formatCells(w.Summarize())
}

// writeDivision stores a division. It fails if the division Lease has changed since v was listed.
func (l *Leases) writeDivision(ctx context.Context, v snapshot, next Division) error {
	ctx, cancel := context.WithTimeout(ctx, l.cfg.Timeout)
	defer cancel()
	now := metav1.NowMicro()
	lease := &coordinationv1.Lease{}
	if v.divisionLease != nil {
		lease = v.divisionLease.DeepCopy()
	}
	lease.Name, lease.Labels = DivisionLease, leaseLabels()
	lease.Spec.HolderIdentity, lease.Spec.RenewTime = &l.cfg.Identity, &now
	metav1.SetMetaDataAnnotation(&lease.ObjectMeta, divisionAnnotation, next.String())
	var err error
	if v.divisionLease == nil {
		_, err = l.client.Create(ctx, lease, metav1.CreateOptions{})
	} else {
		_, err = l.client.Update(ctx, lease, metav1.UpdateOptions{})
	}
	if err != nil {
		return fmt.Errorf("write the division: %w", err)
	}
	return nil
}

// annotate sets the claim and weights on lease, and returns the chosen shard's Lease name or "".
func (l *Leases) annotate(lease *coordinationv1.Lease) (name string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.claim != nil {
		metav1.SetMetaDataAnnotation(&lease.ObjectMeta, claimAnnotation, l.claim.String())
	} else {
		delete(lease.Annotations, claimAnnotation)
	}
	if l.weights != "" {
		metav1.SetMetaDataAnnotation(&lease.ObjectMeta, weightsAnnotation, l.weights)
	}
	if l.shard < 0 {
		return ""
	}
	return leaseName(l.shard)
}

func (l *Leases) heldShard() (shard int, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.shard, l.held
}

// ownSlot returns this replica's slot, or nil if v does not show this replica as its holder.
func (l *Leases) ownSlot(v snapshot) (shard int, own *slot) {
	shard, held := l.heldShard()
	if !held || v.slots[shard].holder != l.cfg.Identity {
		return shard, nil
	}
	return shard, &v.slots[shard]
}

func leaseLabels() map[string]string {
	set, err := labels.ConvertSelectorToLabelsMap(Selector)
	if err != nil {
		panic(err) // Selector is a valid constant
	}
	return set
}
