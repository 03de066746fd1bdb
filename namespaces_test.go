package main

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
)

const (
	perNamespaceFlag = `{metadata: {namespace: tekton-pipelines, name: feature-flags}, data: {per-namespace-configuration: "true"}}`
	teamDefaults     = `{metadata: {namespace: team, name: tekton-config-defaults,
  labels: {tekton.dev/pipeline-config: "true", app.kubernetes.io/part-of: tekton-pipelines}},
  data: {default-service-account: limited, keep-failed-log: "true"}}`
)

// accountOfNewRun runs a PipelineRun in a namespace. It returns the ServiceAccount of the pod, and the pod's annotation keep-failed-log.
func (i *installation) accountOfNewRun(namespace, name string) string {
	i.t.Helper()
	i.createYAML("pipelineruns", fmt.Sprintf(`{metadata: {namespace: %s, name: %s},
  spec: {pipelineSpec: {tasks: [{name: a, taskSpec: {steps: [{name: s, image: busybox, command: [date]}]}}]}}}`, namespace, name))
	time.Sleep(5 * time.Second)
	var pod corev1.Pod
	i.read("pods", types.NamespacedName{Namespace: namespace, Name: name + "-a-pod"}, &pod)
	return pod.Spec.ServiceAccountName + " " + pod.Annotations[crds.AnnotationKeepFailedLog]
}

func (i *installation) createTeams() {
	for _, namespace := range []string{"team", "other"} {
		i.createYAML("namespaces", "metadata: {name: "+namespace+"}")
		for _, name := range []string{"default", "limited"} {
			i.createYAML("serviceaccounts", "metadata: {namespace: "+namespace+", name: "+name+"}")
		}
	}
}

func TestNamespaceSettingsApplyOnceTheFlagIsOn(t *testing.T) {
	install(t, apiserver.Config{}, func(i *installation) {
		i.createTeams()
		i.createYAML("configmaps", teamDefaults)
		require.Equal(i.t, i.accountOfNewRun("team", "flag-off"), "default ")
		i.wantNoRequest("pipeline-config")

		_, err := i.actor.Delete("configmaps", types.NamespacedName{Namespace: "tekton-pipelines", Name: "feature-flags"}, metav1.DeleteOptions{})
		require.NoError(i.t, err)
		i.createYAML("configmaps", perNamespaceFlag)
		time.Sleep(time.Second)
		require.Equal(i.t, i.accountOfNewRun("team", "first"), "limited true")
		require.Equal(i.t, i.accountOfNewRun("other", "first"), "default ")

		_, err = i.actor.Delete("configmaps", types.NamespacedName{Namespace: "team", Name: "tekton-config-defaults"}, metav1.DeleteOptions{})
		require.NoError(i.t, err)
		require.Equal(i.t, i.accountOfNewRun("team", "deleted"), "default ")
	})
}

func TestRunGetsItsNamespacesSettingsWhileTheCacheLags(t *testing.T) {
	for name, c := range map[string]struct {
		flags []string
		hangs []string // the words of the requests that get no response
	}{
		"stalled watch":  {hangs: []string{"watch=true"}},
		"never synced":   {hangs: []string{"/api/v1/configmaps"}},
		"one namespace":  {hangs: []string{"watch=true"}, flags: []string{"--watch-namespace=team"}},
		"several shards": {hangs: []string{"watch=true"}, flags: []string{"--leader-elect=true", "--shards=1"}},
	} {
		t.Run(name, func(t *testing.T) {
			installWith(t, apiserver.Config{NoWatchList: true}, func(i *installation) {
				i.createTeams()
				i.createYAML("configmaps", perNamespaceFlag)
				i.flags = c.flags
				i.intercept = func(request *http.Request, next http.RoundTripper) (*http.Response, error) {
					if matches(request, append([]string{"pipeline-config"}, c.hangs...)...) {
						<-request.Context().Done()
						return nil, request.Context().Err()
					}
					return next.RoundTrip(request)
				}
			}, func(i *installation) {
				time.Sleep(time.Minute)
				require.Equal(i.t, i.accountOfNewRun("team", "before"), "default ")
				i.createYAML("configmaps", teamDefaults)
				require.Equal(i.t, i.accountOfNewRun("team", "after"), "limited true")
			})
		})
	}
}
