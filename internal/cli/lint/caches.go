package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/validation"
	"millrace/internal/base/collect"
	"millrace/internal/formats/cachespec"
)

// checkCaches warns about the entries of crds.AnnotationCache that a task cannot use. Admission reports those that are wrong for any task.
func checkCaches(o *Object, index *objectIndex) {
	at, own := field.NewPath("spec"), cacheAnnotation{object: o, at: annotationPath(crds.AnnotationCache)}
	if o.Typed != nil {
		own.caches = parseCaches(o.Typed.GetAnnotations())
	}
	scope := cacheScope{holder: o, index: index}
	switch v := o.Typed.(type) {
	case *crds.Task:
		own.checkDefinition(v)
	case *crds.TaskRun:
		for i := range own.caches {
			own.caches[i].Tasks = nil // outside a pipeline, every line applies
		}
		if own.caches != nil {
			own.check(scope.taskRun(v, at))
		}
	case *crds.Pipeline:
		own.checkPipeline(scope, &v.Spec, at, nil)
		scope.checkEmbeddedTasks(&v.Spec, at)
	case *crds.PipelineRun:
		scope.forRun(v).checkRun(own, v, at)
	}
}

func parseCaches(annotations map[string]string) []cachespec.Cache {
	caches, _ := cachespec.Parse(annotations[crds.AnnotationCache]) // admission reports the error
	return caches
}

// hasCacheParam reports whether the object's annotation uses a param. A task needs that param even if it does not declare it.
func (o *Object) hasCacheParam(name string) bool {
	return strings.Contains(o.Typed.GetAnnotations()[crds.AnnotationCache], "$(params."+name+")")
}

// isAboutCachePlaceholder reports whether admission's error or warning quotes an entry that Pipelines-as-Code has yet to complete.
func isAboutCachePlaceholder(f finding.Finding) bool {
	return strings.HasSuffix(f.Field, crds.AnnotationCache+"]") && placeholderPattern.MatchString(f.Message())
}

// checkRun checks the annotations in a PipelineRun. One in taskRunSpecs replaces the run's own for that task.
func (s cacheScope) checkRun(own cacheAnnotation, run *crds.PipelineRun, at *field.Path) {
	inner, spec, specAt := s.pipeline(run.Spec.PipelineSpec, run.Spec.PipelineRef, at)
	if spec == nil {
		return
	}
	if run.Spec.PipelineSpec != nil {
		s.checkEmbeddedTasks(spec, specAt)
	}
	var overridden []string
	for i, override := range run.Spec.TaskRunSpecs {
		if override.Metadata == nil {
			continue
		}
		if _, ok := override.Metadata.Annotations[crds.AnnotationCache]; ok {
			overridden = append(overridden, override.PipelineTaskName)
			a := s.annotation(override.Metadata.Annotations, at.Child("taskRunSpecs").Index(i))
			eachTask(spec, specAt, func(t *crds.PipelineTask, at *field.Path) {
				if t.Name == override.PipelineTaskName && runsPod(t) {
					a.check(inner.within(spec).pipelineTask(t, at))
				}
			})
		}
	}
	own.checkPipeline(inner, spec, specAt, overridden)
}

func (s cacheScope) checkEmbeddedTasks(spec *crds.PipelineSpec, at *field.Path) {
	s = s.within(spec)
	eachTask(spec, at, func(t *crds.PipelineTask, at *field.Path) {
		if t.PipelineSpec != nil {
			s.nested(t).checkEmbeddedTasks(t.PipelineSpec, at.Child("pipelineSpec"))
		} else if t.TaskSpec != nil && runsPod(t) {
			if a := s.annotation(t.TaskSpec.Metadata.Annotations, at.Child("taskSpec")); a.caches != nil {
				a.check(s.pipelineTask(t, at))
			}
		}
	})
}

// A cacheAnnotation is one occurrence of crds.AnnotationCache.
type cacheAnnotation struct {
	object *Object
	at     *field.Path
	caches []cachespec.Cache
}

func (s cacheScope) annotation(annotations map[string]string, parent *field.Path) cacheAnnotation {
	return cacheAnnotation{object: s.holder, at: parent.Child("metadata", "annotations").Key(crds.AnnotationCache), caches: parseCaches(annotations)}
}

func (a cacheAnnotation) warnf(format string, args ...any) {
	a.object.report(ruleAnnotation, Warning, a.at.String(), fmt.Sprintf(format, args...))
}

// checkDefinition checks a Task under each name that its annotation expects it to have in a pipeline.
func (a cacheAnnotation) checkDefinition(task *crds.Task) {
	if a.caches == nil {
		return
	}
	tasks := []cacheTask{definedCacheTask(a.object, &task.Spec)}
	for _, name := range a.taskNames() {
		named := tasks[0]
		named.name = name
		tasks = append(tasks, named)
	}
	a.check(tasks...)
}

func (a cacheAnnotation) taskNames() (names []string) {
	for _, c := range a.caches {
		names = append(names, c.Tasks...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func (a cacheAnnotation) checkPipeline(s cacheScope, spec *crds.PipelineSpec, at *field.Path, overridden []string) {
	if a.caches == nil {
		return
	}
	tasks := s.tasks(spec, at, map[*crds.PipelineSpec]bool{})
	if reportedByAdmission := s.holder == a.object && validation.CacheTasks(a.object.Typed.GetAnnotations(), spec) != nil; !reportedByAdmission {
		a.checkTaskNames(tasks)
	}
	a.check(slices.DeleteFunc(tasks, func(t cacheTask) bool { return slices.Contains(overridden, t.name) })...)
}

func (a cacheAnnotation) checkTaskNames(tasks []cacheTask) {
	names := collect.Map(tasks, func(t cacheTask) string { return t.name })
	if slices.Contains(names, "") { // a nested pipeline is not in the files
		return
	}
	for _, name := range a.taskNames() {
		if !slices.Contains(names, name) {
			a.warnf("a line is for the task %q, but no task of that name has steps: %s", name, suggest(name, names, "correct the name"))
		}
	}
}

// check reports the first problem of each entry. An entry for all tasks may be meant for only those that have its param or workspace.
func (a cacheAnnotation) check(tasks ...cacheTask) {
	placed := make([]placedCaches, len(tasks))
	for _, c := range a.caches {
		var conflict, unfit string
		fitsOne := false
		for i, t := range tasks {
			if !c.AppliesTo(t.name) {
				continue
			}
			dir, err := t.directory(c)
			if err != nil {
				unfit = cmp.Or(unfit, t.describe(err))
				continue
			}
			if fitsOne = true; dir == "" {
				continue
			}
			if err := placed[i].add(c, c.NameFor(t.params), dir); err != nil {
				conflict = cmp.Or(conflict, t.describe(err))
			}
		}
		if fitsOne && c.Tasks == nil {
			unfit = ""
		}
		if problem := cmp.Or(conflict, unfit); problem != "" {
			a.warnf("%q is not used%s", c.Entry(), problem)
		}
	}
}

// placedCaches lists the caches that one task has so far.
type placedCaches []struct{ entry, name, dir string }

func (p *placedCaches) add(c cachespec.Cache, name, dir string) error {
	for _, other := range *p {
		switch {
		case other.name == name && (c.Tool != "" || !strings.Contains(other.entry, "=")):
			return fmt.Errorf("%q already gives the task the cache %q; remove one", other.entry, name)
		case other.name == name:
			return fmt.Errorf("%q has the same name; rename one", other.entry)
		case cachespec.Within(dir, other.dir) || cachespec.Within(other.dir, dir):
			return fmt.Errorf("it overlaps %q; remove one", other.entry)
		}
	}
	if len(*p) == cachespec.MaxCaches {
		return fmt.Errorf("a task can have %d caches; start each line with the tasks that need it", cachespec.MaxCaches)
	}
	*p = append(*p, placedCaches{{c.Entry(), name, dir}}...)
	return nil
}
