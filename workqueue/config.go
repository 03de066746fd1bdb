package workqueue

import "k8s.io/apimachinery/pkg/types"

// Config configures a Queue. The zero value is valid.
type Config[K comparable] struct {
	// Name appears in errors and in the name label of metrics.
	Name string
	// Limiter computes the backoff for AddRateLimited. Default: DefaultLimiter().
	Limiter Limiter
	// Namespace returns the namespace of a key, for round-robin fairness. It runs under the
	// queue's lock and must be deterministic. Default: the Namespace field if K is
	// types.NamespacedName; otherwise all keys share one namespace.
	Namespace func(K) string
	// LowEvery prevents starvation of low-priority keys. While other keys are also ready, one Get
	// in every LowEvery returns a low-priority key. A value of 1 serves them first. Default: 8.
	LowEvery int
	// PlainEvery prevents starvation of non-urgent keys. While a namespace also has urgent keys,
	// one in every PlainEvery keys taken from it is non-urgent. A value of 1 serves them first.
	// Default: 4.
	PlainEvery int
	// MaxCauses limits the causes kept for one reconcile, including the final Others cause.
	// The minimum is 2. Default: 8.
	MaxCauses int
	// MaxRemembered limits how many idle keys keep a failure count. Beyond the limit, the
	// key that has been idle longest is forgotten. Default: 10000.
	MaxRemembered int
	// EndsBackoff, if set, is called by every Add, without the queue's lock. If it returns true, that Add
	// ends the key's backoff as AddUrgent does, but does not raise the key's priority.
	EndsBackoff func(K, Cause) bool
	// Trace holds optional hooks for metrics and debugging.
	Trace Trace[K]
}

func (c Config[K]) withDefaults() Config[K] {
	if c.Limiter == nil {
		c.Limiter = DefaultLimiter()
	}
	if c.Namespace == nil {
		c.Namespace = defaultNamespace[K]()
	}
	if c.LowEvery <= 0 {
		c.LowEvery = 8
	}
	if c.PlainEvery <= 0 {
		c.PlainEvery = 4
	}
	if c.MaxCauses <= 0 {
		c.MaxCauses = 8
	}
	c.MaxCauses = max(c.MaxCauses, 2)
	if c.MaxRemembered <= 0 {
		c.MaxRemembered = 10_000
	}
	return c
}

func defaultNamespace[K comparable]() func(K) string {
	if namespace, ok := any(func(key types.NamespacedName) string { return key.Namespace }).(func(K) string); ok {
		return namespace
	}
	return func(K) string { return "" }
}
