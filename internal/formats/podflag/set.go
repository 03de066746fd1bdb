package podflag

import (
	"flag"
	"strings"
	"time"
)

// A Set is a flag.FlagSet whose methods take this package's constants. Package flag itself panics if a name starts with a dash.
type Set struct{ *flag.FlagSet }

// NewSet returns an empty Set whose Parse returns errors instead of exiting, because a step must still report that it has failed.
func NewSet(program string) Set { return Set{flag.NewFlagSet(program, flag.ContinueOnError)} }

func withoutDash(name string) string { return strings.TrimPrefix(name, "-") }

// BoolVar defines a flag that needs no value.
func (s Set) BoolVar(p *bool, name string, value bool, usage string) {
	s.FlagSet.BoolVar(p, withoutDash(name), value, usage)
}

// StringVar defines a flag whose last value counts.
func (s Set) StringVar(p *string, name, value, usage string) {
	s.FlagSet.StringVar(p, withoutDash(name), value, usage)
}

// IntVar defines a flag whose value is a number that may be negative.
func (s Set) IntVar(p *int, name string, value int, usage string) {
	s.FlagSet.IntVar(p, withoutDash(name), value, usage)
}

// Int64Var is like IntVar, for the size of a file.
func (s Set) Int64Var(p *int64, name string, value int64, usage string) {
	s.FlagSet.Int64Var(p, withoutDash(name), value, usage)
}

// UintVar is like IntVar, but Parse rejects a negative number.
func (s Set) UintVar(p *uint, name string, value uint, usage string) {
	s.FlagSet.UintVar(p, withoutDash(name), value, usage)
}

// DurationVar defines a flag in the format of time.ParseDuration.
func (s Set) DurationVar(p *time.Duration, name string, value time.Duration, usage string) {
	s.FlagSet.DurationVar(p, withoutDash(name), value, usage)
}

// Func defines a flag that may be repeated. Parse calls parse with each value, in order.
func (s Set) Func(name, usage string, parse func(string) error) {
	s.FlagSet.Func(withoutDash(name), usage, parse)
}
