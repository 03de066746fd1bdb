package certificate

import (
	"cmp"
	"time"
)

// Config configures a Keeper. Only DNSName and SecretName are required.
type Config struct {
	// DNSName is the webhook's host name, SERVICE.NAMESPACE.svc.
	DNSName string
	// SecretName names the Secret in the controller's namespace.
	SecretName string

	// ServingLifetime is how long a serving certificate is valid. It is renewed when a third is
	// left. The default, 7 days, limits the use of a leaked key and survives a two-day outage.
	ServingLifetime time.Duration
	// AuthorityLifetime is how long a CA is valid. Rotation starts when half is left. The default,
	// 28 days, is short so that rotation is exercised regularly.
	AuthorityLifetime time.Duration
	// Propagation is how long API servers may take to load a new caBundle (default 5 minutes). Keep
	// it under a quarter of ServingLifetime, so the current certificate outlasts the wait.
	Propagation time.Duration
	// Skew is the tolerated clock skew (default 1 hour). Certificates are backdated by it, and
	// expired CAs stay trusted for that long.
	Skew time.Duration
	// LookAgain is the resync period of the Secret (default 10 minutes).
	LookAgain time.Duration
}

func (c Config) withDefaults() Config {
	c.ServingLifetime = cmp.Or(c.ServingLifetime, 7*24*time.Hour)
	c.AuthorityLifetime = cmp.Or(c.AuthorityLifetime, 28*24*time.Hour)
	c.Propagation = cmp.Or(c.Propagation, 5*time.Minute)
	c.Skew = cmp.Or(c.Skew, time.Hour)
	c.LookAgain = cmp.Or(c.LookAgain, 10*time.Minute)
	return c
}

// servingRenewBefore returns how long before its expiry a serving certificate is renewed.
func (c Config) servingRenewBefore() time.Duration { return c.ServingLifetime / 3 }

func (c Config) caRenewBefore() time.Duration { return c.AuthorityLifetime / 2 }
