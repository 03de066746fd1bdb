package origin

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/formats/pac"
	"millrace/test/util/require"
)

type values = map[string]string

func runWith(labels, annotations values) *crds.PipelineRun {
	return &crds.PipelineRun{Name: "ci", Labels: labels, Annotations: annotations}
}

func branch(name string) values { return values{crds.AnnotationCacheBranch: name} }

var (
	triggered   = values{labelEventListener: "listener", labelTrigger: "ci"}
	pullRequest = event{"pull_request", "12", fork, "main", "main"}
)

// Guarantee 1: neither a definition nor a default gives a run more trust.
func TestRunsOfUsersAndTriggers(t *testing.T) {
	for name, c := range map[string]struct {
		run                  *crds.PipelineRun
		definition, defaults values
		want                 string
	}{
		"plain":                        {run: runWith(nil, nil), want: "unnamed"},
		"named":                        {run: runWith(nil, branch("refs/heads/next")), want: "branch next"},
		"tag":                          {run: runWith(triggered, branch("refs/tags/v1")), want: "tag v1"},
		"number":                       {run: runWith(triggered, branch("12")), want: "pull request 12"},
		"prefixed number":              {run: runWith(triggered, branch("pr-12")), want: "pull request pr-12"},
		"empty":                        {run: runWith(nil, branch("")), want: "unknown"},
		"variable":                     {run: runWith(triggered, branch("$(params.branch)")), want: "unknown (trigger listener/ci)"},
		"triggered":                    {run: runWith(triggered, nil), want: "unknown (trigger listener/ci)"},
		"local":                        {run: runWith(nil, values{crds.AnnotationLocalSource: "w", crds.AnnotationCacheBranch: "main"}), want: "local"},
		"local and empty":              {run: runWith(nil, values{crds.AnnotationLocalSource: "w", crds.AnnotationCacheBranch: ""}), want: "local, untrusted"},
		"definition of a triggered":    {run: runWith(triggered, nil), definition: branch("main"), want: "unknown (trigger listener/ci)"},
		"definition of a plain":        {run: runWith(nil, nil), definition: branch("next"), want: "unknown"},
		"definition of a named":        {run: runWith(nil, branch("main")), definition: branch("next"), want: "branch main"},
		"default":                      {run: runWith(nil, nil), defaults: branch("manual"), want: "branch manual"},
		"empty default":                {run: runWith(nil, nil), defaults: branch(""), want: "unknown"},
		"default of a named":           {run: runWith(nil, branch("main")), defaults: branch(""), want: "branch main"},
		"default of a triggered":       {run: runWith(triggered, nil), defaults: branch("main"), want: "unknown (trigger listener/ci)"},
		"default of Pipelines-as-Code": {run: pullRequest.run("gitea", nil), defaults: branch(""), want: "pull request 12 (main) of app"},
	} {
		t.Run(name, func(t *testing.T) {
			o := Decide(c.run, nil, c.definition, c.defaults)
			require.Equal(t, o.String(), c.want)
			require.Equal(t, o.Kind != Unknown || o.Untrusted != "", true)
		})
	}
}

// Guarantee 2: the stored origin wins over the metadata.
func TestStoredOriginStays(t *testing.T) {
	run := runWith(triggered, nil)
	status := Of(run, nil).Record()
	require.Equal(t, status[crds.StatusCodeOrigin],
		`{"kind":"unknown","name":"(trigger listener/ci)","creator":1,"untrusted":"the run's branch is unknown; set millrace.dev/cache-branch on the run"}`)
	run.Annotations = branch("main")
	require.Equal(t, Of(run, status).String(), "unknown (trigger listener/ci)")
	require.Equal(t, Of(run, values{crds.StatusCodeOrigin: "{}"}).String(), "unknown")
}

// Guarantee 4: copies of a pull request's run.
func TestCopiesAreNotTrusted(t *testing.T) {
	withSecret, withParam := runWith(nil, branch("main")), runWith(nil, nil)
	withSecret.Spec.Workspaces = []crds.WorkspaceBinding{{Name: "auth", Secret: &corev1.SecretVolumeSource{SecretName: "pac-gitauth-abcdef"}}}
	withParam.Spec.Params = crds.Params{{Name: "auth", Value: crds.ParamValue{StringVal: "pac-gitauth-abcdef"}}}
	forged := event{"push", "", team, "main", "main"}.run("gitea", nil)
	owned := event{"push", "", team, "main", "main"}.run("gitea", nil)
	owned.OwnerReferences = []metav1.OwnerReference{{Kind: crds.KindPipelineRun, Controller: new(true)}}
	both := event{"push", "", team, "main", "main"}.run("gitea", nil)
	both.Labels[labelEventListener] = "listener"
	for name, run := range map[string]metav1.Object{
		"a spec with the git Secret":      withSecret,
		"a spec with its name":            withParam,
		"the file in .tekton":             runWith(nil, values{pac.Prefix + "on-event": "[pull_request]", crds.AnnotationCacheBranch: "main"}),
		"a task":                          &crds.TaskRun{ObjectMeta: runWith(values{crds.LabelPipelineRun: "ci"}, branch("main")).ObjectMeta},
		"a task without Tekton's labels":  &crds.TaskRun{ObjectMeta: forged.ObjectMeta},
		"a run that names an owner":       owned,
		"a run with a Pipeline's PAC key": both,
	} {
		if o := Of(run, nil); o.Untrusted == "" {
			t.Errorf("%s has the trusted origin %s", name, o)
		}
	}
	require.Equal(t, Parent(crds.KindPipelineRun, owned) == nil, true)
}

// Guarantee 4: the copies that Millrace makes.
func TestCopyKeepsOnlyTheSameTrust(t *testing.T) {
	for want, source := range map[string]*crds.PipelineRun{
		"unknown":            pullRequest.run("gitea", branch("main")),
		"unnamed":            runWith(nil, nil),
		"pull request pr-12": runWith(triggered, branch("pr-12")),
	} {
		copied := runWith(crds.CopyRunMetadata(source))
		Of(source, nil).LimitCopy(&copied.ObjectMeta)
		require.Equal(t, Of(copied, nil).String(), want)
	}
	pushed, retested := event{"push", "", team, "main", "main"}.run("github", nil), event{"retest-comment", "", team, "main", "main"}.run("github", nil)
	require.Equal(t, Of(retested, nil).MayContinue(Of(pushed, nil)), true)
	require.Equal(t, Of(pushed, nil).MayContinue(Of(retested, nil)), false)
	plain := Of(runWith(nil, nil), nil)
	require.Equal(t, plain.Continuing(plain), plain)
	require.Equal(t, plain.Continuing(Of(pullRequest.run("gitea", nil), nil)).Untrusted,
		"the run reuses the tasks of a run with the origin pull request 12 (main) of app")
}

func TestCopyKeepsTheNamespacesDefault(t *testing.T) {
	for _, name := range []string{"develop", "main", "pr-12", "refs/tags/v1", "refs/heads/12", "refs/heads/refs/tags/v1", ""} {
		original, copied := Decide(runWith(nil, nil), nil, nil, branch(name)), runWith(nil, nil)
		original.LimitCopy(&copied.ObjectMeta)
		if o := Decide(copied, nil, nil, branch(name)); !o.SameTrust(original) {
			t.Errorf("with the default %q, a run has the origin %s and its copy %s", name, original, o)
		}
	}

	// The default has changed since the original ran.
	copied := runWith(nil, nil)
	Decide(runWith(nil, nil), nil, nil, branch("develop")).LimitCopy(&copied.ObjectMeta)
	require.Equal(t, Decide(copied, nil, nil, branch("main")).String(), "branch develop")
}

func TestOnlyACopyOfATriggeredRunIsAUsers(t *testing.T) {
	original := runWith(triggered, branch("main"))
	original.GenerateName, original.Name = "build-r-", "build-r-x7k2p"
	require.Equal(t, Of(original, nil).Creator, Triggers)

	newCopy := func() *crds.PipelineRun { return runWith(crds.CopyRunMetadata(original)) }
	byMillrace, byDashboard, byHand := newCopy(), newCopy(), newCopy()
	Of(original, nil).LimitCopy(&byMillrace.ObjectMeta)
	byDashboard.Labels[crds.LabelDashboardRerunOf] = original.Name
	byHand.Annotations[crds.AnnotationRerunOf] = original.Name
	for _, copied := range []*crds.PipelineRun{byMillrace, byDashboard, byHand} {
		require.Equal(t, Of(copied, nil), Origin{Kind: Branch, Name: "main", Creator: User})
	}
}
