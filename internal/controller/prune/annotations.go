package prune

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/editdistance"
	"millrace/internal/base/yamlread"
	"millrace/internal/formats/pac"
	"millrace/wire"
)

// Besides the limits, Tekton's pruner defines these two run annotations.
const (
	nameLabelAnnotation        = "resourceNameLabelKey"
	historyProcessedAnnotation = "historyLimitCheckProcessed"
)

// runAnnotations holds the parsed annotations of a run that affect its cleanup.
type runAnnotations struct {
	limits limits
	// nameLabel is the value of the resourceNameLabelKey annotation: the key of the label that
	// holds the run's Pipeline or Task name. nameLabelValue is that label's value.
	nameLabel, nameLabelValue string
	// invalidMessage describes the first invalid pruner label or annotation, if any.
	invalidMessage string
	// neededRun names the PipelineRun that this run is a rerun of. It is empty once the reconciler has read that PipelineRun.
	neededRun string
	// unreported is true if Pipelines-as-Code has yet to report the run's outcome. It would report a deleted run as cancelled.
	unreported bool
	results    resultsState
}

func (m *runAnnotations) exemptFromCleanup() bool { return m.limits.TTL != nil && *m.limits.TTL == -1 }

// An annotationCache holds each run's parsed annotations, so that only changed runs are parsed
// again.
type annotationCache map[types.UID]annotationCacheEntry

type annotationCacheEntry struct {
	resourceVersion string
	annotations     *runAnnotations // nil if the run has no relevant annotation
	firstSeen       time.Time       // of this version
}

// parseAnnotations parses the annotations that affect a run's cleanup. It returns nil if there are
// none.
func parseAnnotations(o *wire.Object) *runAnnotations {
	type metadata struct {
		Labels      map[string]string `json:"labels"`
		Annotations map[string]string `json:"annotations"`
	}
	run, err := wire.Decode[struct {
		Kind     string   `json:"kind"`
		Metadata metadata `json:"metadata"`
		Status   metadata `json:"status"`
	}](o)
	labels, annotations := run.Metadata.Labels, run.Metadata.Annotations
	m := parseMetadata(o.UID(), labels, annotations)
	if err != nil {
		m.invalidMessage = err.Error()
	}
	m.unreported = run.Kind != crds.KindTaskRun && pac.Unreported(labels, annotations) // a TaskRun only inherits these keys
	if run.Status.Annotations[crds.StatusOrigin] == "" {                               // set once a rerun has read the original run
		m.neededRun = annotations[crds.AnnotationRerunOf]
	}
	if m == (runAnnotations{}) {
		return nil
	}
	return new(m)
}

// parseMetadata parses the labels and annotations that mean the same on every kind of run.
func parseMetadata(uid types.UID, labels, annotations map[string]string) runAnnotations {
	m := runAnnotations{nameLabel: annotations[annotationPrefix+nameLabelAnnotation], results: resultsStateOf(uid, annotations)}
	m.nameLabelValue = labels[m.nameLabel]
	var err error
	parse := func(s limitName, least int64) *int32 {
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
	m.limits = limits{TTL: parse(ttlAfterFinished, -1), Successful: parse(successfulHistoryLimit, 0), Failed: parse(failedHistoryLimit, 0)}
	if err = cmp.Or(err, checkPrunerKeys(labels, annotations, supportedAnnotations())); err != nil {
		m.invalidMessage = err.Error()
	}
	return m
}

func supportedAnnotations() []string {
	return []string{string(ttlAfterFinished), string(successfulHistoryLimit), string(failedHistoryLimit), nameLabelAnnotation, historyProcessedAnnotation}
}

// checkPrunerKeys rejects a label or annotation that is meant for the pruner but has no effect.
// supportedNames lists the valid annotations, without their prefix.
func checkPrunerKeys(labels, annotations map[string]string, supportedNames []string) error {
	for _, key := range prunerKeys(annotations) {
		if name, ok := strings.CutPrefix(key, annotationPrefix); ok && slices.Contains(supportedNames, name) {
			continue
		}
		if near := yamlread.Nearest(key[strings.LastIndex(key, "/")+1:], supportedNames); near != "" {
			return fmt.Errorf("annotation %s is unknown: did you mean %s%s?", key, annotationPrefix, near)
		}
		return fmt.Errorf("annotation %s is unknown: remove it; to keep a run, annotate the run with %s%s: \"-1\"", key, annotationPrefix, ttlAfterFinished)
	}
	for _, key := range prunerKeys(labels) {
		// Allow the two labels that Tekton's pruner puts on its own objects.
		if key != annotationPrefix+"config-type" && key != annotationPrefix+"release" {
			return fmt.Errorf("label %s has no effect: remove it; to set a cleanup limit, annotate the run", key)
		}
	}
	return nil
}

func prunerKeys(m map[string]string) (keys []string) {
	for key := range m {
		if isMeantForPruner(key) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}

// isMeantForPruner reports whether a label or annotation key looks intended for the pruner. Either
// its prefix resembles the pruner's, or it is named like a limit and has no other tool's prefix.
func isMeantForPruner(key string) bool {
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
	return slices.ContainsFunc([]limitName{ttlAfterFinished, successfulHistoryLimit, failedHistoryLimit}, func(s limitName) bool {
		return withinEditDistance(3, name[strings.LastIndex(name, ".")+1:], strings.ToLower(string(s)))
	})
}

func withinEditDistance(edits int, a, b string) bool {
	return max(len(a)-len(b), len(b)-len(a)) <= edits && editdistance.Levenshtein(a, b) <= edits
}
