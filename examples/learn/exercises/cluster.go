package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/wait"
	typedv1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/clientcmd"
)

// clusterPatience is how long each step of the cluster check waits for the learner's program or the Kubernetes garbage collector.
const clusterPatience = time.Minute

// A clusterCheck tests the learner's program on a real cluster. It creates a pod and the pod's template ConfigMap. Both have the same name.
type clusterCheck struct {
	module

	binary, namespace, name string
	pods                    typedv1.PodInterface
	configMaps              typedv1.ConfigMapInterface
	stopProgram             func()

	mu     sync.Mutex // guards the two fields below, and the output
	output strings.Builder
	uid    types.UID
}

// checkOnCluster builds the learner's program, and tests it on the cluster of the current kubectl context.
func (m module) checkOnCluster(ctx context.Context, namespace string) error {
	if namespace == "" {
		return errors.New("set NAMESPACE to an existing namespace in which the check may create a pod and two ConfigMaps")
	}
	if _, err := os.Stat(filepath.Join(m.dir, "go.mod")); err != nil {
		return fmt.Errorf("%s is not your module; run make learn first", m.dir)
	}
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(clientcmd.NewDefaultClientConfigLoadingRules(), nil).ClientConfig()
	if err != nil {
		return fmt.Errorf("cannot load the kubeconfig; set KUBECONFIG: %w", err)
	}
	client, err := typedv1.NewForConfig(config)
	if err != nil {
		return err
	}
	temp, err := os.MkdirTemp("", "learn")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(temp) }()
	c := &clusterCheck{
		module: m, binary: filepath.Join(temp, "informer"), namespace: namespace, name: "learn-" + rand.String(5),
		pods: client.Pods(namespace), configMaps: client.ConfigMaps(namespace), stopProgram: func() {},
	}
	if _, err := goCommand(ctx, m.dir, "build", "-buildvcs=false", "-ldflags=-s", "-o", c.binary, "."); err != nil {
		return err
	}
	m.printf("Running your program in the namespace %s of %s.\n", namespace, config.Host)
	if err := c.runSteps(ctx); err != nil {
		return errors.Join(err, c.cleanUp(context.WithoutCancel(ctx)))
	}
	if err := c.cleanUp(ctx); err != nil {
		return err
	}
	m.printf("\nYour program passed on a real cluster. To try it yourself, run this in %s:\n\n    go run . -namespace %s\n", m.dir, namespace)
	return nil
}

func (c *clusterCheck) runSteps(ctx context.Context) error {
	const image, newImage = "example.com/web:v1", "example.com/web:v2"
	patchPod := func(patch string) error {
		_, err := c.pods.Patch(ctx, c.name, types.JSONPatchType, []byte(patch), metav1.PatchOptions{})
		return err
	}
	template := func(text string) *corev1.ConfigMap {
		return &corev1.ConfigMap{Name: c.name, Data: map[string]string{"text": text}}
	}
	for _, step := range []struct {
		title string
		do    func() error
		want  string
	}{
		{"Start the program, and create a pod whose template is missing", func() error {
			pod, err := c.pods.Create(ctx, gatedPod(c.name, image), metav1.CreateOptions{})
			if err != nil {
				return err
			}
			c.uid = pod.UID
			return c.startProgram(ctx)
		}, "pod with finalizer, BadgeReady=False, registered"},
		{"Create the template", func() error {
			_, err := c.configMaps.Create(ctx, template("runs {image}"), metav1.CreateOptions{})
			return err
		}, `pod with finalizer, BadgeReady=True, registered, badge "runs ` + image + `"`},
		{"Change the pod's image", func() error {
			return patchPod(`[{"op":"replace","path":"/spec/containers/0/image","value":"` + newImage + `"}]`)
		}, `pod with finalizer, BadgeReady=True, registered, badge "runs ` + newImage + `"`},
		{"Change the template", func() error {
			_, err := c.configMaps.Update(ctx, template("uses {image}"), metav1.UpdateOptions{})
			return err
		}, `pod with finalizer, BadgeReady=True, registered, badge "uses ` + newImage + `"`},
		{"Delete the badge", func() error {
			return c.deleteBadges(ctx)
		}, `pod with finalizer, BadgeReady=True, registered, badge "uses ` + newImage + `"`},
		{"Kill the program, and delete the pod", func() error {
			c.stopProgram()
			return c.pods.Delete(ctx, c.name, metav1.DeleteOptions{})
		}, `terminating pod with finalizer, BadgeReady=True, registered, badge "uses ` + newImage + `"`},
		{"Start the program again", func() error { return c.startProgram(ctx) }, "no pod"},
	} {
		c.say("\n" + step.title + "\n")
		if err := step.do(); err != nil {
			return err
		}
		if err := c.await(ctx, step.want); err != nil {
			return err
		}
	}
	return nil
}

func (c *clusterCheck) await(ctx context.Context, want string) error {
	got := "nothing yet"
	err := wait.PollUntilContextTimeout(ctx, 200*time.Millisecond, clusterPatience, true, func(context.Context) (bool, error) {
		var err error
		got, err = c.state(ctx)
		return got == want, err
	})
	if wait.Interrupted(err) && ctx.Err() == nil {
		return fmt.Errorf("after %s, the cluster has\n    %s\nbut should have\n    %s", clusterPatience, got, want)
	} else if err != nil {
		return err
	}
	c.say("  ok: " + got + "\n")
	return nil
}

// state returns a one-line summary of the test pod: its status, whether the learner's program has registered it, and its badge ConfigMaps.
func (c *clusterCheck) state(ctx context.Context) (string, error) {
	pod, err := c.pods.Get(ctx, c.name, metav1.GetOptions{})
	state := "pod"
	switch {
	case apierrors.IsNotFound(err):
		state, pod = "no pod", &corev1.Pod{}
	case err != nil:
		return "", err
	case pod.DeletionTimestamp != nil:
		state = "terminating pod"
	}
	if slices.Contains(pod.Finalizers, "learn.millrace.dev/directory") {
		state += " with finalizer"
	}
	for _, condition := range pod.Status.Conditions {
		if condition.Type == "learn.millrace.dev/BadgeReady" {
			state += ", BadgeReady=" + string(condition.Status)
		}
	}
	c.mu.Lock()
	output, key := c.output.String(), c.namespace+"/"+c.name
	c.mu.Unlock()
	if strings.LastIndex(output, " registers "+key) > strings.LastIndex(output, " unregisters "+key) {
		state += ", registered"
	}
	badges, err := c.badges(ctx)
	parts := []string{state}
	for _, badge := range badges {
		parts = append(parts, fmt.Sprintf("badge %q", badge.Data["text"]))
	}
	return strings.Join(parts, ", "), err
}

func (c *clusterCheck) badges(ctx context.Context) ([]corev1.ConfigMap, error) {
	list, err := c.configMaps.List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, err
	}
	pod := &metav1.ObjectMeta{UID: c.uid}
	return slices.DeleteFunc(list.Items, func(item corev1.ConfigMap) bool { return !metav1.IsControlledBy(&item, pod) }), nil
}

func (c *clusterCheck) deleteBadges(ctx context.Context) error {
	badges, err := c.badges(ctx)
	for _, badge := range badges {
		err = errors.Join(err, c.configMaps.Delete(ctx, badge.Name, metav1.DeleteOptions{}))
	}
	return err
}

func (c *clusterCheck) startProgram(ctx context.Context) error {
	cmd := exec.CommandContext(ctx, c.binary, "-namespace", c.namespace)
	cmd.Stdout, cmd.Stderr = c, c
	if err := cmd.Start(); err != nil {
		return err
	}
	c.stopProgram = sync.OnceFunc(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	return nil
}

// Write records the program's output, and prints it indented.
func (c *clusterCheck) Write(text []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.output.Write(text)
	for line := range strings.Lines(string(text)) {
		c.printf("    %s", line)
	}
	return len(text), nil
}

func (c *clusterCheck) say(text string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, _ = io.WriteString(c.out, text)
}

// cleanUp removes the check's objects, even if the program left its finalizer on the pod.
func (c *clusterCheck) cleanUp(ctx context.Context) error {
	c.stopProgram()
	if c.uid == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, clusterPatience)
	defer cancel()
	_, patchErr := c.pods.Patch(ctx, c.name, types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`), metav1.PatchOptions{})
	failures := []error{patchErr, c.pods.Delete(ctx, c.name, metav1.DeleteOptions{}), c.configMaps.Delete(ctx, c.name, metav1.DeleteOptions{})}
	if err := errors.Join(slices.DeleteFunc(failures, apierrors.IsNotFound)...); err != nil {
		return fmt.Errorf("cannot clean up; delete the pod and the ConfigMap %s yourself: %w", c.name, err)
	}
	return nil
}

// gatedPod returns a pod that is never scheduled. It is allowed under the "restricted" Pod Security Standard and under a ResourceQuota.
func gatedPod(name, image string) *corev1.Pod {
	small := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("64Mi")}
	return &corev1.Pod{
		Name: name, Annotations: map[string]string{"learn.millrace.dev/badge": name},
		Spec: corev1.PodSpec{
			SchedulingGates: []corev1.PodSchedulingGate{{Name: "learn.millrace.dev/never"}},
			Containers: []corev1.Container{{
				Name: "main", Image: image, Resources: corev1.ResourceRequirements{Limits: small},
				SecurityContext: &corev1.SecurityContext{
					RunAsNonRoot: new(true), AllowPrivilegeEscalation: new(false), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
					SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
				},
			}},
		},
	}
}
