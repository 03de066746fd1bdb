package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/test/simulation"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
	"millrace/test/simulation/schedule"
	"millrace/test/util/race"
)

// This test runs each random pipeline twice: with its workspace on a shared volume, and with its workspace in an OCI registry. Both runs get the
// same timeouts, lost pods and ignored failures, and the registry also injects faults. Steps read and write real files. The test checks that:
//
//   - A task that executes in both runs sees the same files.
//   - If the volume run fails, the registry run fails too.
//   - If only the registry run fails, mayFailInRegistry allows the failure, and the run's message names the workspace.
//
// The environment variable PIPELINES sets the number of pipelines, and FROM sets the first seed.
func TestRegistryRunEndsAsOnASharedVolume(t *testing.T) {
	onlyIf(t)
	silenceKlog(t)
	count := race.Pick(60, 5)
	if testing.Short() {
		count = min(count, 20)
	}
	count = fromEnvironment("PIPELINES", count)
	users, outcomes := []int{os.Geteuid()}, map[string]int{}
	if os.Geteuid() == 0 {
		users = append(users, 1000, 2000)
	}
	for i := range count {
		seed := uint64(firstSeed() + i)
		t.Run(fmt.Sprint("FROM=", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := drawFilePipeline(rand.New(rand.NewPCG(seed, 0)), users)
				if outcomes[compareOutcomes(t, p, schedule.Seed(seed))]++; t.Failed() {
					t.Log(p)
				}
			})
		})
	}
	if t.Log(outcomes); count >= 60 && min(outcomes["both succeed"], outcomes["both fail"], outcomes["only the registry fails"]) == 0 {
		t.Error("the generator draws none of one kind")
	}
}

func compareOutcomes(t *testing.T, p *filePipeline, seed schedule.Seed) (kind string) {
	t.Helper()
	files := newRealFiles(t, p)
	server := runOnBoth(t, files, seed)
	volume, registry := outcomeIn(server, "volume"), outcomeIn(server, "registry")
	if volume.Status == corev1.ConditionUnknown || registry.Status == corev1.ConditionUnknown {
		t.Fatalf("a run has not completed: %+v, %+v\n%s", volume, registry, p)
	}
	onVolume, inRegistry := volume.Status == corev1.ConditionTrue, registry.Status == corev1.ConditionTrue
	for _, task := range p.leaves {
		got, ran := files.seen["registry"][task.name]
		want, ranOnVolume := files.seen["volume"][task.name]
		// In a failed run, timing decides which tasks execute. So the files that a finally task sees are compared only if the registry run succeeded.
		if ran && ranOnVolume && got != want && (!task.final || inRegistry) || inRegistry && onVolume && ran != ranOnVolume {
			t.Errorf("task %s ran: %t, and saw\n%sbut on a shared volume it ran: %t, and saw\n%s", task.name, ran, got, ranOnVolume, want)
		}
	}
	switch {
	case inRegistry && onVolume:
		return "both succeed"
	case inRegistry:
		t.Errorf("the run succeeds, but on a shared volume it fails: %s", volume.Message)
	case !onVolume:
		return "both fail"
	case !p.mayFailInRegistry() || !strings.Contains(registry.Message, "workspace") && !strings.Contains(registry.Message, kubelet.TransferError):
		t.Errorf("the run succeeds on a shared volume, but fails without a cause: %s", registry.Message)
	}
	return "only the registry fails"
}

func outcomeIn(server *apiserver.Server, namespace string) crds.Condition {
	run, _ := server.Object("pipelineruns", types.NamespacedName{Namespace: namespace, Name: "r"})
	return apiserver.As[crds.PipelineRun](run).Succeeded()
}

// runOnBoth runs the pipeline twice in a simulated cluster: in the namespace "volume" on a shared volume, and in "registry" with a registry workspace.
func runOnBoth(t *testing.T, files *realFiles, seed schedule.Seed) *apiserver.Server {
	t.Helper()
	var kubelets *kubelet.Kubelet
	agenda, server := schedule.NewAgenda(), apiserver.New(apiserver.Config{OnExchange: func(e apiserver.Exchange) { kubelets.OnExchange(e) }})
	kubelets = kubelet.New(kubelet.Config{Server: server, Agenda: agenda, Seed: seed, PodFault: files.podFault, Files: files})
	create := func(resource string, object any) {
		_, err := server.Actor("user").Create(resource, object)
		files.check(err)
	}
	create("configmaps", &corev1.ConfigMap{
		Namespace: "tekton-pipelines", Name: "feature-flags", Data: map[string]string{"enable-api-fields": "alpha"},
	})
	for _, side := range [][2]string{{"volume", crds.NoWorkspaceRepository}, {"registry", "registry.example/ci"}} {
		var run crds.PipelineRun
		files.check(yaml.UnmarshalStrict([]byte(files.pipeline.yaml(side[0], side[1])), &run))
		create("serviceaccounts", &corev1.ServiceAccount{Namespace: side[0], Name: "default"})
		create("pipelineruns", &run)
	}
	cluster, stopCluster := context.WithCancel(t.Context())
	controller, stopController := context.WithCancel(cluster)
	link, parts := server.Connect("millrace"), sync.WaitGroup{}
	parts.Go(func() { agenda.Run(cluster) })
	parts.Go(func() { _ = server.Run(cluster) })
	parts.Go(func() {
		defer stopCluster()
		defer link.Disconnect()
		files.check(runController(controller, simulation.Machine{
			PodName: "millrace", Listener: newPipeListener(), Random: func(use string) rand.Source { return seed.Source(use) },
			RestConfig: &rest.Config{Host: "http://apiserver", Transport: &http.Transport{DialContext: link.Dial, DisableKeepAlives: true}},
		}, nil, "--leader-elect=false"))
	})
	running := func(namespace string) bool {
		status := outcomeIn(server, namespace).Status
		return status != corev1.ConditionTrue && status != corev1.ConditionFalse
	}
	for start := time.Now(); time.Since(start) < 2*time.Hour && (running("volume") || running("registry")); {
		time.Sleep(time.Minute)
	}
	stopController()
	parts.Wait()
	time.Sleep(time.Hour) // lets the goroutines that still sleep exit
	return server
}
