package settings

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"
)

// A Fault is the kind of problem that a ConfigMap key has: invalid, unsupported or unknown.
type Fault string

// Values of Fault. They appear in the JSON output of `millrace config`, so they must not change.
const (
	Invalid   Fault = "is not valid"
	NotServed Fault = "is not served"
	Unknown   Fault = "is not known"
)

// A Complaint reports an invalid, unsupported or unknown ConfigMap key.
type Complaint struct {
	ConfigMap, Key, Value string
	UID                   types.UID // the ConfigMap's UID
	Fault                 Fault
	// For an invalid value, Wants is the parse error and InForce is the value used instead.
	// NeverGood means that the key has had no valid value since startup.
	Wants, InForce string
	NeverGood      bool
}

type configMap struct {
	uid  types.UID
	data map[string]string
}

// lastValidValues maps each setting to its most recent valid text. An empty string means the
// default. A setting that has never been valid has no entry.
type lastValidValues map[settingID]string

type settingID struct{ configMap, key string }

type parseResult struct {
	values          *Values
	effectiveValues []string // the effective values, in the order of Keys
	complaints      []Complaint
}

// parseConfigMaps parses all keys, falling back to lastValid for an invalid value. It records valid
// values in lastValid, except for ConfigMaps that have not been loaded yet.
func parseConfigMaps(configMaps map[string]configMap, lastValid lastValidValues) parseResult {
	v := new(Values)
	r := parseResult{values: v}
	var complaints []Complaint
	supported := map[settingID]bool{}
	for _, k := range v.bindKeys() {
		id := settingID{k.ConfigMap, k.Name}
		supported[id] = true
		cm, loaded := configMaps[k.ConfigMap]
		text := trimValue(k, cm.data[k.Name])
		if err := setUnlessEmpty(k, text); err != nil {
			lastValid.recordFallbackIfTektonAccepts(k, text, err)
			previous, hasValid := lastValid[id]
			_ = setUnlessEmpty(k, previous) // cannot fail: this text has been parsed before
			complaints = append(complaints, Complaint{ConfigMap: k.ConfigMap, Key: k.Name, Value: text, UID: cm.uid,
				Fault: Invalid, Wants: err.Error(), InForce: k.Text(), NeverGood: !hasValid})
		} else if loaded {
			lastValid[id] = text
		}
		r.effectiveValues = append(r.effectiveValues, k.Text())
	}
	for name, cm := range configMaps {
		for key, value := range cm.data {
			value = strings.TrimSpace(value)
			if supported[settingID{name, key}] || value == "" || isDocumentation(key) {
				continue
			}
			if fault, warn := classifyIgnoredKey(name, key, value); warn {
				complaints = append(complaints, Complaint{ConfigMap: name, Key: key, Value: value, UID: cm.uid, Fault: fault})
			}
		}
	}
	slices.SortFunc(complaints, func(a, b Complaint) int {
		return cmp.Or(-cmp.Compare(a.ConfigMap, b.ConfigMap), cmp.Compare(a.Key, b.Key))
	})
	r.complaints = complaints
	return r
}

// recordFallbackIfTektonAccepts keeps an invalid value from blocking startup if Tekton would start
// with it. As the last valid value, it records text if part of it was applied, or else the default.
func (lastValid lastValidValues) recordFallbackIfTektonAccepts(k Key, text string, err error) {
	id := settingID{k.ConfigMap, k.Name}
	if errors.Is(err, errPartlyApplied) {
		lastValid[id] = text
	} else if _, hasValid := lastValid[id]; !hasValid && acceptedByTekton(k, text) {
		lastValid[id] = ""
	}
}

func setUnlessEmpty(k Key, text string) error {
	if text == "" {
		return nil
	}
	return k.value.Set(text)
}

// isDocumentation reports whether a ConfigMap key, such as _example, holds no setting.
func isDocumentation(key string) bool { return strings.HasPrefix(key, "_") }
