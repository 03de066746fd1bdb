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
	// Leader, if set, names the unsharded leader's Lease. No shard starts work while it is held.
	Leader string
}

// Leases reads all shard Leases and acts as a leader election lock on any free one. It is safe for
// concurrent use.
type Leases struct {
	client coordination.LeaseInterface
	cfg    Config

	// writeLock serializes Lease renewals and range claim updates. Take it before mu.
	writeLock chan struct{}

	mu                sync.Mutex                  // guards the fields below; never held during a request
	leaseObservations map[string]leaseObservation // keyed by Lease name
	heldOrFreeByShard map[int]heldOrFreeState
	ownShard          int // the shard held or being acquired, or -1
	ownLease          *coordinationv1.Lease
	holdsLease        bool
	claimedRange      *Range // the hash range to claim in the next write to ownLease
	encodedWeights    string
}

// A leaseObservation records when a Lease last changed. It uses the local clock, to tolerate skew.
type leaseObservation struct {
	resourceVersion string
	changedAt       time.Time
	parseErrorLogs  map[string]*logDedup // keyed by annotation name
}

type heldOrFreeState struct {
	held  bool
	since time.Time
}

// NewLeases returns a Leases. It sends no request.
func NewLeases(client coordination.LeaseInterface, cfg Config) *Leases {
	if cfg.Timeout <= 0 {
		cfg.Timeout = cfg.LeaseDuration / 3
	}
	return &Leases{client: client, cfg: cfg, writeLock: make(chan struct{}, 1), leaseObservations: map[string]leaseObservation{},
		heldOrFreeByShard: map[int]heldOrFreeState{}, ownShard: -1}
}

var _ resourcelock.Interface = (*Leases)(nil)

// listLeases takes a consistent snapshot of all Leases. It checks expiry as of the start of the
// request, because a slow response may miss later renewals.
func (l *Leases) listLeases(ctx context.Context) (leaseSnapshot, error) {
	ctx, cancel := context.WithTimeout(ctx, l.cfg.Timeout)
	defer cancel()
	requestedAt := time.Now()
	list, err := l.client.List(ctx, metav1.ListOptions{LabelSelector: Selector})
	if err != nil {
		return leaseSnapshot{}, fmt.Errorf("list shard Leases: %w", err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	v := leaseSnapshot{shards: make([]shardState, Most)}           // room for all shards, because other replicas may be configured with more
	now, exists := time.Now(), map[string]bool{l.cfg.Leader: true} // the list omits the leader Lease, so mark it as existing to keep its leaseObservation
	for i := range list.Items {
		lease := &list.Items[i]
		exists[lease.Name] = true
		l.observeLeaseLocked(lease, now)
		if shard, ok := parseLeaseName(lease.Name); ok {
			v.shards[shard] = l.parseShardLeaseLocked(ctx, lease, requestedAt)
		} else if lease.Name == DivisionLease {
			v.assignmentsLease = lease
			v.assignments, err = ParseDivision(lease.Annotations[assignmentsAnnotation])
			l.logParseErrorLocked(ctx, lease, assignmentsAnnotation, err, "Cannot parse the shard assignments; rebalancing all namespaces")
		}
	}
	maps.DeleteFunc(l.leaseObservations, func(name string, _ leaseObservation) bool { return !exists[name] })
	for i := range v.shards {
		v.shards[i].heldOrFreeSince = l.heldOrFreeSinceLocked(i, v.shards[i].holder != "", now)
	}
	return v, nil
}

func (l *Leases) observeLeaseLocked(lease *coordinationv1.Lease, now time.Time) {
	last := l.leaseObservations[lease.Name]
	if last.parseErrorLogs == nil {
		last.parseErrorLogs = map[string]*logDedup{assignmentsAnnotation: {}, weightsAnnotation: {}, rangeClaimAnnotation: {}}
	}
	if last.resourceVersion != lease.ResourceVersion {
		last.resourceVersion, last.changedAt = lease.ResourceVersion, now
	}
	l.leaseObservations[lease.Name] = last
}

// logParseErrorLocked logs err once for each invalid value of an observed Lease's annotation.
func (l *Leases) logParseErrorLocked(ctx context.Context, lease *coordinationv1.Lease, annotation string, err error, message string) {
	text := ""
	if err != nil {
		text = lease.Annotations[annotation]
	}
	if l.leaseObservations[lease.Name].parseErrorLogs[annotation].shouldLog(text) {
		klog.FromContext(ctx).Error(err, message, "lease", lease.Name)
	}
}

func (l *Leases) expiredLocked(lease *coordinationv1.Lease, requestedAt time.Time) bool {
	return requestedAt.Sub(l.leaseObservations[lease.Name].changedAt) >= l.leaseDuration(lease)
}

func (l *Leases) heldOrFreeSinceLocked(shard int, held bool, now time.Time) time.Time {
	if previous, known := l.heldOrFreeByShard[shard]; !known || previous.held != held {
		l.heldOrFreeByShard[shard] = heldOrFreeState{held, now}
	}
	return l.heldOrFreeByShard[shard].since
}

// parseShardLeaseLocked parses one shard's Lease. Call observeLeaseLocked for the Lease first.
func (l *Leases) parseShardLeaseLocked(ctx context.Context, lease *coordinationv1.Lease, requestedAt time.Time) shardState {
	s := shardState{lease: lease, holder: holderOf(lease)}
	rangeText, buckets, _ := strings.Cut(lease.Annotations[weightsAnnotation], " ")
	var err error
	if s.weightsRange, err = ParseRange(rangeText); err == nil {
		s.hashBuckets, err = parseBuckets(buckets)
	}
	s.hasWeights = err == nil
	l.logParseErrorLocked(ctx, lease, weightsAnnotation, err, "Cannot parse a shard's weight")
	if s.holder != "" && s.holder != l.cfg.Identity && l.expiredLocked(lease, requestedAt) {
		s.holder, s.expired = "", true
	}
	if text := lease.Annotations[rangeClaimAnnotation]; text != "" && s.holder != "" {
		claim, err := ParseRange(text) // on error, claim covers all hashes, so no other shard can start work
		l.logParseErrorLocked(ctx, lease, rangeClaimAnnotation, err,
			"Cannot parse a shard's range; other shards cannot start until its Lease is corrected or expires")
		s.claimedRange = &claim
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

// writeRangeClaim writes the claimed hash range to this replica's Lease. Nil removes the claim.
func (l *Leases) writeRangeClaim(ctx context.Context, claim *Range) error {
	ctx, cancel := context.WithTimeout(ctx, l.cfg.Timeout)
	defer cancel()
	return l.writeOwnLeaseSerially(ctx, func() (*coordinationv1.Lease, error) {
		lease, held := l.cachedLease()
		if !held {
			return nil, errors.New("cannot claim a namespace range: this replica holds no shard Lease")
		}
		l.setClaimedRange(claim)
		l.setClaimAndWeightAnnotations(lease)
		return l.client.Update(ctx, lease, metav1.UpdateOptions{})
	})
}

// writeOwnLeaseSerially calls write under writeLock and caches the returned Lease. If the response
// is lost, leader election refreshes the cached Lease with its next read.
func (l *Leases) writeOwnLeaseSerially(ctx context.Context, write func() (*coordinationv1.Lease, error)) error {
	select {
	case l.writeLock <- struct{}{}:
		defer func() { <-l.writeLock }()
	case <-ctx.Done():
		return ctx.Err() //nolint:wrapcheck // Leader election inspects the unwrapped error.
	}
	lease, err := write()
	if err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ownLease, l.holdsLease = lease, holderOf(lease) == l.cfg.Identity
	return nil
}

// cachedLease returns a copy of ownLease and whether this replica holds it.
func (l *Leases) cachedLease() (lease *coordinationv1.Lease, held bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.ownLease.DeepCopy(), l.holdsLease && holderOf(l.ownLease) == l.cfg.Identity
}

func (l *Leases) setClaimedRange(claim *Range) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.claimedRange = claim
}

// nextRenewalClaims reports whether the next Lease renewal will still claim the hash range r.
func (l *Leases) nextRenewalClaims(r Range) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.claimedRange != nil && *l.claimedRange == r
}

// setWeights stores the namespace sizes in range r, which the next Lease renewal publishes.
func (l *Leases) setWeights(r Range, w Weights) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.encodedWeights = r.String() + " " + formatBuckets(w.Summarize())
}

// writeAssignments stores new shard assignments. It fails if their Lease has changed since snapshot v.
func (l *Leases) writeAssignments(ctx context.Context, v leaseSnapshot, next Division) error {
	ctx, cancel := context.WithTimeout(ctx, l.cfg.Timeout)
	defer cancel()
	now := metav1.NowMicro()
	lease := &coordinationv1.Lease{}
	if v.assignmentsLease != nil {
		lease = v.assignmentsLease.DeepCopy()
	}
	lease.Name, lease.Labels = DivisionLease, labels.Merge(lease.Labels, leaseLabels())
	lease.Spec.HolderIdentity, lease.Spec.RenewTime = &l.cfg.Identity, &now
	metav1.SetMetaDataAnnotation(&lease.ObjectMeta, assignmentsAnnotation, next.String())
	var err error
	if v.assignmentsLease == nil {
		_, err = l.client.Create(ctx, lease, metav1.CreateOptions{})
	} else {
		_, err = l.client.Update(ctx, lease, metav1.UpdateOptions{})
	}
	if err != nil {
		return fmt.Errorf("write shard assignments: %w", err)
	}
	return nil
}

// setClaimAndWeightAnnotations sets the range claim and weights annotations on lease. It returns
// the Lease name of this replica's shard, or "" if no shard is chosen.
func (l *Leases) setClaimAndWeightAnnotations(lease *coordinationv1.Lease) (ownLeaseName string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.claimedRange != nil {
		metav1.SetMetaDataAnnotation(&lease.ObjectMeta, rangeClaimAnnotation, l.claimedRange.String())
	} else {
		delete(lease.Annotations, rangeClaimAnnotation)
	}
	if l.encodedWeights != "" {
		metav1.SetMetaDataAnnotation(&lease.ObjectMeta, weightsAnnotation, l.encodedWeights)
	}
	if l.ownShard < 0 {
		return ""
	}
	return leaseName(l.ownShard)
}

func (l *Leases) heldShard() (shard int, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.ownShard, l.holdsLease
}

// ownShardState returns this replica's shard. own is nil if v does not show this replica holding
// it.
func (l *Leases) ownShardState(v leaseSnapshot) (shard int, own *shardState) {
	shard, held := l.heldShard()
	if !held || v.shards[shard].holder != l.cfg.Identity {
		return shard, nil
	}
	return shard, &v.shards[shard]
}

func leaseLabels() map[string]string {
	set, err := labels.ConvertSelectorToLabelsMap(Selector)
	if err != nil {
		panic(err) // Selector is a valid constant
	}
	return set
}
