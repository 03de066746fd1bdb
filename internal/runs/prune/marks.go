package prune

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/yamlread"
	"millrace/reconcile/rerun"
	"millrace/wire"
)

// The annotations of Tekton's pruner that are not limits.
const (
	nameLabelKey     = "resourceNameLabelKey"
	historyProcessed = "historyLimitCheckProcessed"
)

// marks are what a run's labels and annotations mean for cleanup.
type marks struct {
	limits limits
	// nameLabel is the value of resourceNameLabelKey, and name is the value of that label.
	nameLabel, name string
	// invalid describes the first label or annotation that is not understood.
	invalid string
	// unreadSource is the PipelineRun that this rerun has yet to read.
	unreadSource string
}

func (m *marks) exempt() bool { return m.limits.TTL != nil && *m.limits.TTL == -1 }

// A marksCache holds the marks of each run, so that a pass reads only the runs that have changed.
type marksCache map[types.UID]marksCacheEntry

type marksCacheEntry struct {
	version string
	marks   *marks // nil for a run without marks
}

// readMarks returns nil if the run has no marks.
func readMarks(o *wire.Object) *marks {
	type metadata struct {
		Labels      map[string]string `json:"labels"`
		Annotations map[string]string `json:"annotations"`
	}
	run, err := wire.Decode[struct {
		Metadata metadata `json:"metadata"`
		Status   metadata `json:"status"`
	}](o)
	labels, annotations := run.Metadata.Labels, run.Metadata.Annotations
	m := marks{nameLabel: annotations[annotationPrefix+nameLabelKey]}
	m.name = labels[m.nameLabel]
	if run.Status.Annotations[rerun.AnnotationOrigin] == "" { // a rerun gets this annotation after reading its source
		m.unreadSource = annotations[crds.AnnotationRerunOf]
	}
	parse := func(s setting, least int64) *int32 {
		text, ok := annotations[annotationPrefix+string(s)]
		if !ok {
			return nil
		}
		n, notInteger := strconv.ParseInt(text, 10, 32)
		if notInteger != nil || n < least {
			err = cmp.Or(err, fmt.Errorf("annotation %s%s: %.63q is invalid: use a 32-bit integer of %d or more", annotationPrefix, s, text, least))
		}
		return new(int32(n))
	}
	m.limits = limits{TTL: parse(ttl, -1), Successful: parse(successfulHistory, 0), Failed: parse(failedHistory, 0)}
	if err = cmp.Or(err, checkKeys(labels, annotations, annotationNames())); err != nil {
		m.invalid = err.Error()
	}
	if m == (marks{}) {
		return nil
	}
	return new(m)
}

func annotationNames() []string {
	return []string{string(ttl), string(successfulHistory), string(failedHistory), nameLabelKey, historyProcessed}
}

// checkKeys rejects a label or annotation that is meant for the pruner but has no effect.
// The object supports the annotations in names.
func checkKeys(labels, annotations map[string]string, names []string) error {
	for _, key := range prunerKeys(annotations) {
		if name, ok := strings.CutPrefix(key, annotationPrefix); ok && slices.Contains(names, name) {
			continue
		}
		if near := yamlread.Nearest(key[strings.LastIndex(key, "/")+1:], names); near != "" {
			return fmt.Errorf("annotation %s is unknown: did you mean %s%s?", key, annotationPrefix, near)
		}
		return fmt.Errorf("annotation %s is unknown: remove it; to keep a run, annotate the run with %s%s: \"-1\"", key, annotationPrefix, ttl)
	}
	for _, key := range prunerKeys(labels) {
		// Tekton's pruner has these two on its own objects.
		if key != annotationPrefix+"config-type" && key != annotationPrefix+"release" {
			return fmt.Errorf("label %s has no effect: remove it; limits are annotations of a run", key)
		}
	}
	return nil
}

func prunerKeys(m map[string]string) (keys []string) {
	for key := range m {
		if meantForPruner(key) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}

// meantForPruner reports whether a key has the pruner's prefix, even a misspelled one, or
// names a limit without belonging to another tool.
func meantForPruner(key string) bool {
	key = strings.ToLower(key)
	prefix, name, ok := strings.Cut(key, "/")
	if !ok {
		prefix, name = "", key
	}
	domain := strings.TrimSuffix(annotationPrefix, "/")
	knownPrefix := strings.Contains(prefix, "tekton") || strings.Contains(prefix, "millrace")
	if strings.HasPrefix(key, domain) || withinEditDistance(2, prefix, domain) || knownPrefix && strings.Contains(prefix, "prun") {
		return true
	}
	if prefix != "" && !knownPrefix && !strings.Contains(prefix, "prun") && !withinEditDistance(5, prefix, domain) {
		return false
	}
	return slices.ContainsFunc([]setting{ttl, successfulHistory, failedHistory}, func(s setting) bool {
		return withinEditDistance(3, name[strings.LastIndex(name, ".")+1:], strings.ToLower(string(s)))
	})
}

// withinEditDistance reports whether at most that many edits turn a into b.
func withinEditDistance(edits int, a, b string) bool {
	return max(len(a)-len(b), len(b)-len(a)) <= edits && yamlread.Distance(a, b) <= edits
}
