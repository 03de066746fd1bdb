package crds

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
)

// ParseFailFast parses a value of AnnotationFailFast.
func ParseFailFast(value string) (bool, error) {
	if value != "true" && value != "false" {
		return false, errors.New(`use "true" or "false"`)
	}
	return value == "true", nil
}

// ParseMaxParallel parses a value of AnnotationMaxParallel. With an error it returns 0.
func ParseMaxParallel(value string) (int, error) {
	n, err := strconv.ParseUint(value, 10, 31)
	if err != nil || n == 0 {
		return 0, errors.New(`use a whole number from 1 to 2147483647, such as "4"`)
	}
	return int(n), nil
}

// MatrixLimits is a parsed AnnotationMatrixMaxParallel. The zero value sets no limit.
type MatrixLimits struct {
	// Default applies to each matrix that ByTask does not name. 0 means no limit.
	Default int
	// ByTask holds limits by the name of the pipeline task.
	ByTask map[string]int
}

// For returns the limit of a pipeline task's matrix, or 0 if it has none.
func (l MatrixLimits) For(task string) int {
	if n, ok := l.ByTask[task]; ok {
		return n
	}
	return l.Default
}

// ParseMatrixMaxParallel parses a value of AnnotationMatrixMaxParallel, such as "4, build=2". With
// an error it returns no limits.
func ParseMatrixMaxParallel(value string) (MatrixLimits, error) {
	var limits MatrixLimits
	for item := range strings.SplitSeq(value, ",") {
		if err := limits.add(strings.TrimSpace(item)); err != nil {
			return MatrixLimits{}, err
		}
	}
	return limits, nil
}

func (l *MatrixLimits) add(item string) error {
	task, number, named := strings.Cut(item, "=")
	if !named {
		number = item
	}
	task = strings.TrimSpace(task)
	n, err := ParseMaxParallel(strings.TrimSpace(number))
	switch {
	case err != nil || named && len(validation.IsDNS1123Label(task)) > 0:
		return fmt.Errorf(`%.80q is not a limit; use NUMBER or TASK=NUMBER with a number from 1 to 2147483647, separated by commas, such as "4, build=2"`, item)
	case !named && l.Default != 0:
		return errors.New("two limits have no task name, but only one default is allowed; remove one, or write it as TASK=NUMBER")
	case !named:
		l.Default = n
	case l.ByTask[task] != 0:
		return fmt.Errorf("task %q has two limits; remove one", task)
	case l.ByTask == nil:
		l.ByTask = map[string]int{task: n}
	default:
		l.ByTask[task] = n
	}
	return nil
}

// StoredMatrixSize returns the number of matrix combinations that the run's status annotations record for a task, or 0 if they record none.
func (pr *PipelineRun) StoredMatrixSize(task string) int {
	value, ok := pr.Status.Annotations[StatusCombinations+task]
	if !ok {
		return 0
	}
	n, _ := strconv.ParseUint(value, 10, 31) // 0 if another client has replaced it with text
	return int(n)
}

// DropMatrixLimits edits AnnotationMatrixMaxParallel in annotations. It removes the limit of each task for which isGone returns true.
func DropMatrixLimits(annotations map[string]string, isGone func(task string) bool) {
	limits, ok := annotations[AnnotationMatrixMaxParallel]
	if !ok {
		return
	}
	kept := slices.DeleteFunc(strings.Split(limits, ","), func(limit string) bool {
		task, _, named := strings.Cut(limit, "=")
		return named && isGone(strings.TrimSpace(task))
	})
	if annotations[AnnotationMatrixMaxParallel] = strings.Join(kept, ","); len(kept) == 0 {
		delete(annotations, AnnotationMatrixMaxParallel)
	}
}

// HasParallelismLimit reports whether the run had AnnotationMaxParallel or AnnotationMatrixMaxParallel when it started.
func (pr *PipelineRun) HasParallelismLimit() bool {
	return pr.Status.Annotations[AnnotationMaxParallel] != "" || pr.Status.Annotations[AnnotationMatrixMaxParallel] != ""
}
