// Package tektonnames finds the CRD versions, fields, ConfigMaps, keys and defaults of a Tekton release that Millrace neither
// implements nor rejects by name. "make parity WHAT=tekton" runs it; see test/parity/README.md.
//
// [Read] reduces a release's YAML to a list of names, and [Unmatched] checks such a list against Millrace's CRDs, API types and
// settings. testdata/names.txt is the list of the supported release. Its lines have these forms:
//
//	release VERSION
//	version KIND/VERSION served|stored
//	fields PATH FIELD…              the fields of one object; FIELD=PATH has the same fields as that other object
//	configmap NAME KEY…
//	default CONFIGMAP KEY VALUE     the value in the release's ConfigMap, or in its _example
//	provenance default FLAG=VALUE…  what a run records in status.provenance if no feature flag is set
//	provenance all FLAG…            what it records if every feature flag is on
//
// A path starts with KIND/VERSION. In a path, [] follows the name of a list, and {} the name of a map.
package tektonnames
