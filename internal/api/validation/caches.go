package validation

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/formats/cachespec"
)

func (r *validationReport) validateCache(kind, name, value string, fldPath *field.Path) {
	switch {
	case name == crds.AnnotationCache:
		r.validateCacheEntries(value, fldPath)
	case name == crds.AnnotationCacheRepository && !IsRepository(value):
		r.rejectIfNewf(fldPath, "the value is not a repository: use REGISTRY/PATH without a scheme or tag")
	case name == crds.AnnotationCacheRepository:
	case name == crds.AnnotationCacheProject && (kind == crds.KindTask || kind == crds.KindPipeline):
		r.warnf(fldPath, "counts only on the top-level run: move it to the run")
	case kind == crds.KindTask, kind == crds.KindPipeline:
		r.warnf(fldPath, "counts only on the top-level run, and a run without its own saves no cache: move it to the run")
	case fldPath.Root().String() != "metadata": // in taskRunSpecs
		r.warnf(fldPath, "counts only on the top-level run: move it to the PipelineRun's metadata")
	case name == crds.AnnotationCacheProject && strings.Contains(value, "$(params"):
		r.rejectIfNewf(fldPath, "params are not substituted here: write the repository's URL")
	case strings.Contains(value, "$(params"):
		r.rejectIfNewf(fldPath, "params are not substituted here, so no cache could be saved: write the branch's name")
	}
}

// These match directories that are valid, but were probably meant for a shell to expand.
var (
	severalDirs = regexp.MustCompile(`[\s:|](/|~|\$\(workspaces\.)|\s[.!]|;`)
	globDir     = regexp.MustCompile(`[*?]|\[.+\]|(^|[^{])\{[^{]`) // "{{" starts a placeholder of Pipelines-as-Code
	homeInDir   = regexp.MustCompile(`/~(/|$)`)
)

func (r *validationReport) validateCacheEntries(value string, fldPath *field.Path) {
	caches, err := cachespec.Parse(value)
	if errors.As(err, new(cachespec.UnknownToolError)) {
		r.addInvalidf(fldPath, field.OmitValueType{}, "%v", err)
	} else if err != nil {
		r.rejectIfNewf(fldPath, "%v", err)
	}
	for _, c := range caches {
		switch entry := c.Entry(); {
		case severalDirs.MatchString(c.Dir):
			r.warnf(fldPath, "%q is read as one directory: give each directory its own NAME=, separated by commas", entry)
		case globDir.MatchString(c.Dir):
			r.warnf(fldPath, "%q is not expanded as a pattern: name one directory", entry)
		case homeInDir.MatchString(c.Dir):
			r.warnf(fldPath, "%q has a ~, which is not expanded: write the home directory's path", entry)
		}
	}
}

// CacheTasks returns a warning for each task that crds.AnnotationCache names and the pipeline lacks.
func CacheTasks(annotations map[string]string, spec *crds.PipelineSpec) (warnings []string) {
	caches, _ := cachespec.Parse(annotations[crds.AnnotationCache]) // validateCache reports the error
	for _, c := range caches {
		for _, name := range c.Tasks {
			mayBe := func(t crds.PipelineTask) bool { return t.Name == name || t.PipelineRef != nil || t.PipelineSpec != nil }
			if !slices.ContainsFunc(spec.Tasks, mayBe) && !slices.ContainsFunc(spec.Finally, mayBe) {
				warnings = append(warnings, fmt.Sprintf("the cache %q is for the task %q, which the pipeline lacks: correct the name",
					cmp.Or(c.Tool, c.Name), name))
			}
		}
	}
	return slices.Compact(warnings) // a tool can have several caches
}

func (r *validationReport) warnAboutCacheTasks(annotations map[string]string, spec *crds.PipelineSpec) {
	for _, warning := range CacheTasks(annotations, spec) {
		r.warnf(annotationPath(nil, crds.AnnotationCache), "%s", warning)
	}
}
