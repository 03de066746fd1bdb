//go:build e2e

package parity

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"

	"millrace/crds"
)

const pauseQuota = "pause"

var (
	upgradeCommand = flag.String("upgrade", "", "the shell command that replaces -release with this checkout")

	// shortTimeout matches a timeout in YAML that is so short that it could expire while the test pauses the run for the upgrade.
	shortTimeout = regexp.MustCompile(`\b(timeout|pipeline|tasks|finally): *["']?(\d+(\.\d+)?m?s|\d{1,2}m)`)
)

// A pausedInput is a test file whose PipelineRuns are paused halfway by a ResourceQuota, so that the upgrade happens mid-run.
type pausedInput struct {
	*execution

	taskRuns int         // the number of TaskRuns that the latest release created when it ran this file uninterrupted
	pods     []types.UID // the pods that ran before the upgrade
}

// TestUpgradeBetweenTasks starts PipelineRuns on an earlier release, pauses each between two tasks, and upgrades Millrace.
// Every PipelineRun must then succeed without repeating a task.
func TestUpgradeBetweenTasks(t *testing.T) {
	if *release == "" || *upgradeCommand == "" {
		t.Skip("run make e2e-install")
	}
	client, recorded, wrong := newClient(t), loadRecording(t), loadWrong(t)
	exceptions := loadUpgradeExceptions(t)
	var mu sync.Mutex
	paused := map[string]*pausedInput{}
	t.Run("pause", func(t *testing.T) {
		for _, file := range selected(t, slices.Sorted(maps.Keys(recorded))) {
			if slices.Contains(exceptions[file], *release) || !canPause(t, file, recorded[file], wrong) {
				continue
			}
			t.Run(file, func(t *testing.T) {
				t.Parallel()
				p := &pausedInput{execution: newExecution(t, client, file)}
				_, err := fmt.Sscanf(recorded[file][len(recorded[file])-1], "TaskRuns %d", &p.taskRuns)
				check(t, err)
				p.pause(t)
				mu.Lock()
				defer mu.Unlock()
				paused[file] = p
			})
		}
	})
	if len(paused) == 0 {
		t.Fatal("no input was paused")
	}
	t.Logf("upgrading from %s with %d inputs paused", *release, len(paused))
	if out, err := exec.CommandContext(t.Context(), "bash", "-c", *upgradeCommand).CombinedOutput(); err != nil {
		t.Fatalf("upgrade: %v\n%s", err, out)
	}
	for file, p := range paused {
		t.Run("resume/"+file, func(t *testing.T) {
			t.Parallel()
			defer p.cleanUp(t)
			p.resume(t)
		})
	}
}

// canPause reports whether the upgrade test can use a YAML file. All of the file's runs must be PipelineRuns that succeeded on the
// latest release. Files with a known bug (wrong-outcomes.txt), or with a timeout that could expire during the upgrade, are excluded.
func canPause(t *testing.T, file string, facts []string, wrong map[string]bool) bool {
	t.Helper()
	text, err := os.ReadFile(fromRoot(file))
	check(t, err)
	broken := slices.ContainsFunc(facts[:len(facts)-1], func(fact string) bool { return !isPromise(fact) || wrong[file+": "+fact] })
	broken = broken || wrong[file+": "+facts[len(facts)-1]] // also exclude the file if the release created the wrong number of TaskRuns
	return len(facts) > 1 && !broken && !slices.Contains(kindsIn(t, file), crds.KindTaskRun) && !shortTimeout.Match(text)
}

func (p *pausedInput) pause(t *testing.T) {
	t.Helper()
	quotas := p.client.CoreV1().ResourceQuotas(p.namespace)
	_, err := quotas.Create(t.Context(), &corev1.ResourceQuota{
		Name: pauseQuota,
		Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{"count/taskruns.tekton.dev": resource.MustParse(strconv.Itoa(p.taskRuns / 2))}},
	}, metav1.CreateOptions{})
	check(t, err)
	check(t, wait.PollUntilContextTimeout(t.Context(), 200*time.Millisecond, *timeout, true, func(ctx context.Context) (bool, error) {
		quota, err := quotas.Get(ctx, pauseQuota, metav1.GetOptions{})
		return err == nil && len(quota.Status.Used) > 0, err
	}))
	check(t, p.create(t))
	check(t, p.poll(t, func(r run) bool {
		return r.Status.Done() || strings.Contains(r.Status.Succeeded().Message, "exceeded quota: "+pauseQuota)
	}))
	p.pods = p.taskRunPods(t)
}

func (p *pausedInput) resume(t *testing.T) {
	t.Helper()
	check(t, p.client.CoreV1().ResourceQuotas(p.namespace).Delete(t.Context(), pauseQuota, metav1.DeleteOptions{}))
	check(t, p.await(t, p.created))
	taskRuns, attempts := 0, 0
	for _, r := range p.runs {
		if r.Kind == crds.KindTaskRun {
			taskRuns, attempts = taskRuns+1, attempts+1+len(r.Status.RetriesStatus)
		} else if len(r.OwnerReferences) == 0 && r.Status.Succeeded().Status != "True" {
			t.Errorf("PipelineRun %s failed: %+v", r.Name, r.Status.Conditions)
		}
	}
	pods := p.taskRunPods(t)
	if taskRuns != p.taskRuns || len(pods) > attempts {
		t.Errorf("got %d TaskRuns with %d attempts and %d pods, want %d TaskRuns and at most one pod per attempt", taskRuns, attempts, len(pods), p.taskRuns)
	}
	for _, uid := range p.pods {
		if !slices.Contains(pods, uid) {
			t.Errorf("pod %s, which ran before the upgrade, was deleted or replaced", uid)
		}
	}
}

func (p *pausedInput) taskRunPods(t *testing.T) (uids []types.UID) {
	t.Helper()
	pods, err := p.client.CoreV1().Pods(p.namespace).List(t.Context(), metav1.ListOptions{LabelSelector: "tekton.dev/taskRun,!" + crds.LabelWaiting})
	check(t, err)
	for _, pod := range pods.Items {
		uids = append(uids, pod.UID)
	}
	return uids
}
