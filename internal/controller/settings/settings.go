// Package settings parses Tekton's ConfigMaps and holds their current values.
//
// The manager passes each ConfigMap change to [Settings.Take] or [Settings.Gone]. A reconcile or
// admission request calls [Settings.Now] once and uses that immutable snapshot throughout.
//
// A missing or empty key, or a deleted ConfigMap, gives Tekton's default. An invalid value keeps the
// key's last valid value. If there is none, the controller waits for a correction, unless Tekton
// would start with that value. Each problem is reported when it appears and when it is resolved.
//
// [Values.InNamespace] applies a namespace's own settings to a snapshot, with the same keys and parsers.
package settings

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/types"
)

// Trace holds optional hooks. They run under the Settings lock and must not call its methods.
type Trace struct {
	// Changed is called when a setting's effective value changes.
	Changed func(Change)
	// Complains is called when a key becomes invalid, unsupported or unknown.
	Complains func(Complaint)
	// Resolved is called when a reported problem is resolved.
	Resolved func(Complaint)
}

// A Change records the old and new value of a setting.
type Change struct {
	Key      Key
	From, To string
}

// Settings holds the current values and is safe for concurrent use. Create it with New.
type Settings struct {
	trace    Trace
	current  atomic.Pointer[Values]
	allValid chan struct{}

	mu         sync.Mutex
	configMaps map[string]configMap
	lastValid  lastValidValues
	parsed     parseResult
}

// New returns Settings with the default values.
func New(trace Trace) *Settings {
	s := &Settings{trace: trace, allValid: make(chan struct{}), configMaps: map[string]configMap{}, lastValid: initialLastValid()}
	s.parsed = parseConfigMaps(nil, lastValidValues{})
	s.current.Store(s.parsed.values)
	return s
}

// Now returns a snapshot of the current values. The caller must not modify it.
func (s *Settings) Now() *Values { return s.current.Load() }

// Good returns a channel that is closed once every key has had a valid value.
func (s *Settings) Good() <-chan struct{} { return s.allValid }

// InForce returns the effective values as text, in the order of Keys.
func (s *Settings) InForce() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.parsed.effectiveValues)
}

// Complaints returns the current problems.
func (s *Settings) Complaints() []Complaint {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.parsed.complaints)
}

// Take applies a ConfigMap's data. The initial load of a ConfigMap does not call Trace.Changed.
func (s *Settings) Take(name string, uid types.UID, data map[string]string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.applyConfigMapLocked(name, configMap{uid, maps.Clone(data)})
}

// Gone resets a deleted ConfigMap's settings to their defaults. Pass an empty uid if it did not
// exist at startup. Gone does nothing if the ConfigMap has been recreated with another UID.
func (s *Settings) Gone(name string, uid types.UID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.configMaps[name].uid == uid {
		s.applyConfigMapLocked(name, configMap{})
	}
}

func (s *Settings) applyConfigMapLocked(name string, cm configMap) {
	_, wasLoaded := s.configMaps[name]
	s.configMaps[name] = cm
	before := s.parsed
	s.parsed = parseConfigMaps(s.configMaps, s.lastValid)
	s.current.Store(s.parsed.values)
	if wasLoaded {
		s.reportChanges(before)
	}
	reportComplaintsExcept(before.complaints, s.parsed.complaints, s.trace.Resolved)
	reportComplaintsExcept(s.parsed.complaints, before.complaints, s.trace.Complains)
	s.signalAllValidLocked()
}

func (s *Settings) signalAllValidLocked() {
	select {
	case <-s.allValid:
	default:
		if len(s.lastValid) == len(Keys()) {
			close(s.allValid)
		}
	}
}

func (s *Settings) reportChanges(before parseResult) {
	for i, k := range Keys() {
		if from, to := before.effectiveValues[i], s.parsed.effectiveValues[i]; from != to && s.trace.Changed != nil {
			s.trace.Changed(Change{k, from, to})
		}
	}
}

func reportComplaintsExcept(complaints, except []Complaint, report func(Complaint)) {
	for _, c := range complaints {
		if report != nil && !slices.Contains(except, c) {
			report(c)
		}
	}
}
