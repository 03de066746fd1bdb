package reserve

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/taskrun"
	"millrace/internal/formats/runwarning"
)

// warnIfIgnored warns only of the annotation. The cluster's default is meant for the runs that it suits.
func warnIfIgnored(_ context.Context, p *taskrun.Pass, _ *corev1.Pod) (replan bool, _ error) {
	switch {
	case p.Run.Annotations[crds.AnnotationReserveLargestStep] != "true":
	case hasTotal(p.Run):
		p.Warn(runwarning.AnnotationIgnored, crds.AnnotationReserveLargestStep+" has no effect, because computeResources gives the total for all steps; "+
			"remove one of the two")
	case limitsPodRatio(p.LimitRanges, corev1.ResourceCPU), limitsPodRatio(p.LimitRanges, corev1.ResourceMemory):
		p.Warn(runwarning.AnnotationIgnored, crds.AnnotationReserveLargestStep+" cannot lower the requests for which a LimitRange has a "+
			"maxLimitRequestRatio of type Pod; give that ratio the type Container, or remove the annotation")
	}
	return false, nil
}
