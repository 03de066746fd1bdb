package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"maps"
	"math/rand/v2"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"millrace/test/util/benchmark"
	"millrace/test/util/testcluster"
)

const (
	// A build has 16 TaskRuns. The flag -builds changes both numbers in proportion.
	completedBuilds, activeBuilds = 1250, 300

	startupSeconds, idleMemory = "startup", "idle-memory"
	storedTotal, storedPods    = "stored", "stored-pods"

	// The completed pods move from the real node to one without a kubelet. The two names have the same length.
	realNode, completedNode = "localhost", "completed"
	// The kwok stages in test/scale/kwok.yaml keep a pod with this label running.
	holdLabel = "hold"
)

// scale measures an engine that starts many builds beside many completed ones. The pods run on a kwok node. It removes the
// cluster afterwards, because two clusters of this size need more than 24 GB of memory.
func scale(ctx context.Context, s side, name string) (benchmark.Sample, error) {
	if err := s.prepareBuild(ctx); err != nil {
		return nil, err
	}
	stored, err := s.storedKilobytes(ctx)
	if err := errors.Join(err, s.scaleEngine(ctx, 0)); err != nil {
		return nil, err
	}
	if err := s.addCompletedBuilds(ctx, completedBuilds*s.builds/activeBuilds); err != nil {
		return nil, err
	}
	startup, idle, err := s.startEngine(ctx)
	if err != nil {
		return nil, err
	}
	log.Printf("%s is idle with %.0f MiB after %.0f s", s.name, idle.RSS/mebibyte, startup.Seconds())
	stopKwok, err := s.startKwok(ctx)
	if err != nil {
		return nil, err
	}
	defer stopKwok()
	if err := s.awaitIdleAPIServer(ctx); err != nil { // kwok starts by listing every completed pod
		return nil, err
	}
	sample, err := s.measureCost(ctx, func() error { return s.startBuilds(ctx, name) })
	if err != nil {
		return nil, err
	}
	maps.Copy(sample, stored)
	sample[startupSeconds], sample[idleMemory] = startup.Seconds(), idle.RSS/mebibyte
	_, err = s.devcluster(ctx, "down.sh")
	return sample, err
}

// storedKilobytes returns the size of the first build's runs and pods in etcd.
func (c *cluster) storedKilobytes(ctx context.Context) (benchmark.Sample, error) {
	sizes := benchmark.Sample{}
	for _, resource := range buildResources() {
		entries, err := c.EtcdGet(ctx, "/registry/"+resource+"/"+c.namespace+"/"+firstBuild)
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			size := float64(len(e.Key)+len(e.Value)) / 1000
			if sizes[storedTotal] += size; resource == "pods" {
				sizes[storedPods] += size
			}
		}
	}
	return sizes, nil
}

// buildResources lists owners first, because the garbage collector would delete a copy without its owner.
func buildResources() []string {
	return []string{"tekton.dev/pipelineruns", "tekton.dev/taskruns", "pods"}
}

// scaleEngine sets the replicas of the engine's Deployments, and waits for their pods.
func (c *cluster) scaleEngine(ctx context.Context, replicas int) error {
	for _, namespace := range engineNamespaces() {
		deployments, err := c.AppsV1().Deployments(namespace).List(ctx, metav1.ListOptions{})
		if err != nil {
			return err
		}
		for _, d := range deployments.Items {
			if _, err := c.Kubectl(ctx, "", "-n", namespace, "scale", "deployment", d.Name, fmt.Sprint("--replicas=", replicas)); err != nil {
				return err
			}
		}
		err = testcluster.Poll(ctx, "the engine's pods", func() (bool, error) {
			pods, err := c.CoreV1().Pods(namespace).List(ctx, metav1.ListOptions{})
			return err == nil && len(pods.Items) == replicas*len(deployments.Items) &&
				!slices.ContainsFunc(pods.Items, func(p corev1.Pod) bool { return p.Status.Phase != corev1.PodRunning }), err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// addCompletedBuilds copies the objects of the first build directly in etcd. It first turns off v1beta1, so that the API server needs no webhook.
func (c *cluster) addCompletedBuilds(ctx context.Context, count int) error {
	for _, resource := range []string{"taskruns", "pipelineruns"} {
		versions, err := c.JSONPath(ctx, "", "customresourcedefinitions/"+resource+".tekton.dev", "{.spec.versions[*].name}")
		if err != nil {
			return err
		}
		patch := fmt.Sprintf(`[{"op": "replace", "path": "/spec/versions/%d/served", "value": false}]`, slices.Index(strings.Fields(versions), "v1beta1"))
		if _, err := c.Kubectl(ctx, "", "patch", "crd", resource+".tekton.dev", "--type=json", "-p", patch); err != nil {
			return err
		}
	}
	node := corev1.Node{Name: completedNode, Spec: corev1.NodeSpec{Unschedulable: true}}
	if _, err := c.CoreV1().Nodes().Create(ctx, &node, metav1.CreateOptions{}); err != nil {
		return err
	}
	for _, resource := range buildResources() {
		log.Printf("storing the %s of %d builds", resource, count)
		originals, err := c.EtcdGet(ctx, "/registry/"+resource+"/"+c.namespace+"/"+firstBuild)
		if err != nil {
			return err
		}
		copiers := make([]func(int) testcluster.EtcdEntry, len(originals))
		for i, original := range originals {
			copiers[i] = newCopier(original)
		}
		for build := range count {
			copies := make([]testcluster.EtcdEntry, len(copiers))
			for i, copyOf := range copiers {
				copies[i] = copyOf(build)
			}
			if err := c.EtcdPut(ctx, copies...); err != nil {
				return err
			}
		}
	}
	return c.awaitIdleAPIServer(ctx)
}

func (c *cluster) awaitIdleAPIServer(ctx context.Context) error {
	server, err := c.Process("kube-apiserver")
	if err != nil {
		return err
	}
	_, err = awaitIdle(ctx, server.Usage)
	return err
}

// uniqueText matches the values that differ between builds: UIDs, container IDs and the digest that the tasks pass on.
var uniqueText = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|@?(sha256:)?[0-9a-f]{64}`)

// newCopier returns a function that copies an object of the first build for another build. Equal values stay equal within
// a build, so references still hold. Each value keeps its length, so protobuf stays valid.
func newCopier(original testcluster.EtcdEntry) func(build int) testcluster.EtcdEntry {
	values := uniqueText.FindAllIndex(original.Value, -1)
	return func(build int) testcluster.EtcdEntry {
		text := slices.Clone(original.Value)
		for _, at := range values {
			if value := text[at[0]:at[1]]; value[0] != '@' { // an image has the same digest in every build
				randomizeHex(value[len(value)-min(len(value), 64):], uint64(build))
			}
		}
		names := strings.NewReplacer(firstBuild, fmt.Sprintf("build-%05d", build), realNode, completedNode)
		return testcluster.EtcdEntry{Key: []byte(names.Replace(string(original.Key))), Value: []byte(names.Replace(string(text)))}
	}
}

func randomizeHex(value []byte, seed uint64) {
	random := rand.New(rand.NewPCG(seed, 0))
	for i, digit := range value {
		if digit != '-' {
			value[i] = "0123456789abcdef"[(strings.IndexByte("0123456789abcdef", digit)+random.IntN(16))%16]
		}
	}
}

// startEngine starts the engine, and returns the time until it is idle, and its usage then.
func (c *cluster) startEngine(ctx context.Context) (time.Duration, testcluster.Usage, error) {
	start := time.Now()
	if err := c.scaleEngine(ctx, 1); err != nil {
		return 0, testcluster.Usage{}, err
	}
	usage, err := awaitIdle(ctx, func() (testcluster.Usage, error) { return c.engineUsage(ctx) })
	return time.Since(start) - quietPeriod, usage, err
}

const quietPeriod = 10 * time.Second

// awaitIdle waits for a quietPeriod in which the processes use less than a tenth of a core.
func awaitIdle(ctx context.Context, read func() (testcluster.Usage, error)) (testcluster.Usage, error) {
	for cpu := []float64(nil); ; {
		usage, err := read()
		if err := errors.Join(err, testcluster.Sleep(ctx, quietPeriod/5)); err != nil {
			return usage, err
		}
		if cpu = append(cpu, usage.CPU); len(cpu) > 5 && usage.CPU-cpu[len(cpu)-6] < quietPeriod.Seconds()/10 {
			return usage, nil
		}
	}
}

// startKwok replaces the real node with a simulated one.
func (c *cluster) startKwok(ctx context.Context) (stop func(), err error) {
	node := corev1.Node{Name: "kwok", Labels: map[string]string{"type": "kwok", corev1.LabelHostname: "kwok"}}
	if _, err := c.CoreV1().Nodes().Create(ctx, &node, metav1.CreateOptions{}); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	kwok := exec.CommandContext(ctx, ".build/bin/kwok", "--kubeconfig", c.Kubeconfig, "--config", "test/scale/kwok.yaml")
	if err := kwok.Start(); err != nil {
		cancel()
		return nil, err
	}
	stop = func() {
		cancel()
		_ = kwok.Wait() // it is killed, which is an error
	}
	_, cordonErr := c.Kubectl(ctx, "", "cordon", realNode)
	if _, err = c.Kubectl(ctx, "", "wait", "--for=condition=Ready", "node", node.Name); errors.Join(cordonErr, err) != nil {
		stop()
	}
	return stop, errors.Join(cordonErr, err)
}

// startBuilds creates the builds, and waits until each has a TaskRun whose pod is running.
func (s side) startBuilds(ctx context.Context, name string) error {
	s.labels = object{holdLabel: "true"}
	var creating errgroup.Group
	creating.SetLimit(2)
	for i := range s.builds {
		creating.Go(func() error {
			name := fmt.Sprint(name, "-", i)
			spec, _ := s.buildRun(name)
			return s.create(ctx, "PipelineRun", name, spec)
		})
	}
	if err := creating.Wait(); err != nil {
		return err
	}
	runningTasks := metav1.ListOptions{LabelSelector: holdLabel + ",tekton.dev/taskRun", FieldSelector: "status.phase=Running"}
	pods, err := s.CoreV1().Pods(s.namespace).Watch(ctx, runningTasks)
	if err != nil {
		return err
	}
	defer pods.Stop()
	running := 0
	for event := range pods.ResultChan() {
		if event.Type == watch.Added {
			running++
		}
		if running == s.builds {
			return nil
		}
	}
	return fmt.Errorf("the watch ended when %d of %d builds were running", running, s.builds)
}
