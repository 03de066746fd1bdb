//go:build e2e

package e2efaults

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"millrace/test/util/testcluster"
)

var (
	list = flag.Bool("list", false, "print the scenarios without running them")

	// faults.sh sets these variables.
	kubeconfig      = os.Getenv("FAULTS_KUBECONFIG") // not KUBECONFIG, so that no other cluster is disrupted by accident
	program         = os.Getenv("PROGRAM")
	entrypointImage = os.Getenv("IMAGE")

	passed, failed atomic.Int32
)

// root is the repository's root directory.
const root = "../.."

func TestMain(m *testing.M) {
	flag.Parse()
	if *list {
		for _, sc := range slices.Concat(exclusiveScenarios, parallelScenarios) {
			fmt.Printf("%-52s %s\n", sc.name, sc.whyReal)
		}
		return
	}
	code := m.Run()
	fmt.Printf("scenarios=%d passed=%d failed=%d\n", passed.Load()+failed.Load(), passed.Load(), failed.Load())
	os.Exit(code)
}

func TestFaultsDoNotLoseOrDuplicateRuns(t *testing.T) {
	if kubeconfig == "" || program == "" || entrypointImage == "" {
		t.Fatal("FAULTS_KUBECONFIG, PROGRAM and IMAGE must be set; run these tests with make e2e WHAT=faults")
	}
	cluster, err := testcluster.Connect(kubeconfig, 15*time.Second)
	if err != nil {
		t.Fatal(err)
	}
	pods := newPodRecorder(cluster.CoreV1())
	var recording sync.WaitGroup
	recording.Go(func() { pods.run(t.Context()) })
	t.Cleanup(recording.Wait)

	// Each exclusive scenario has the cluster to itself, because go test starts the parallel subtests only after the sequential ones have finished.
	for _, sc := range exclusiveScenarios {
		t.Run(sc.name, func(t *testing.T) { sc.test(t, cluster, pods) })
	}
	for _, sc := range parallelScenarios {
		t.Run(sc.name, func(t *testing.T) {
			t.Parallel()
			sc.test(t, cluster, pods)
		})
	}
}

// test runs the scenario and prints its result immediately. go test itself reports subtests only after all of them have finished.
func (sc scenario) test(t *testing.T, cluster *testcluster.Cluster, pods *podRecorder) {
	t.Helper()
	started := time.Now()
	t.Cleanup(func() {
		verdict, count := "PASS", &passed
		if t.Failed() {
			verdict, count = "FAIL  (see "+logDirectory(sc.name)+")", &failed
		}
		count.Add(1)
		fmt.Printf("%-52s %6.1f s  %s\n", sc.name, time.Since(started).Seconds(), verdict)
	})
	s := newTestEnv(t, sc.name, cluster, pods)
	sc.run(s)
	s.checkRecovery()
}
