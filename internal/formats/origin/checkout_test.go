package origin

import (
	"testing"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/test/util/require"
)

func TestRepositoryOfTheCommandAppliesOnlyToRunsWithoutABranch(t *testing.T) {
	for want, annotations := range map[string]map[string]string{
		"unnamed of app":            nil,
		"local of app":              {crds.AnnotationLocalSource: "w"},
		"local 0123456789ab of app": {crds.AnnotationLocalSource: "w", crds.AnnotationUploadedFrom: "0123456789abcdef"},
		"local of declared":         {crds.AnnotationLocalSource: "w", crds.AnnotationCacheProject: "declared"},
		"branch main":               {crds.AnnotationCacheBranch: "main"},
	} {
		run := &crds.PipelineRun{Annotations: collect.Merged(annotations, map[string]string{crds.AnnotationRepository: "app"})}
		require.Equal(t, Of(run, nil).String(), want)
	}
}

func TestCopyOfTheCommandsRunKeepsTheNamespacesBranch(t *testing.T) {
	run := &crds.PipelineRun{Annotations: map[string]string{crds.AnnotationRepository: "app"}}
	original := Decide(run, nil, nil, map[string]string{crds.AnnotationCacheBranch: "trunk"})
	original.LimitCopy(&run.ObjectMeta)
	require.Equal(t, Of(run, nil), original)
}
