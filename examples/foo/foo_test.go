package main

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/informer"
	"millrace/informer/informertest"
)

// A cluster is an in-memory API server with the Foo controller running against it. It runs no other controller.
type cluster struct {
	*testing.T

	server *informertest.Server
}

// inCluster calls test on a fake clock.
func inCluster(t *testing.T, test func(cluster)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		server := informertest.Start(t, "config/crd.yaml")
		group := informer.NewGroup(server.Config())
		addController(group)
		server.Go(group.Run)
		test(cluster{t, server})
	})
}

const (
	foo        = "apiVersion: examples.millrace.dev/v1\nkind: Foo\nmetadata: {name: hello}\n"
	deployment = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: hello}\n"
	service    = "apiVersion: v1\nkind: Service\nmetadata: {name: hello}\n"
)

// apply writes an object as a user or another controller would, and waits until the controller is idle.
func (c cluster) apply(yaml string) {
	c.Helper()
	c.server.Apply(yaml)
	synctest.Sleep(time.Second)
}

func (c cluster) delete(path string) {
	c.Helper()
	c.server.Delete(path)
	synctest.Sleep(time.Second)
}

// get returns the object named hello, or an empty one.
func get[T any](c cluster, resource string) (object T) {
	c.Helper()
	c.server.Get(resource+"/default/hello", &object)
	return object
}

func (c cluster) ready() metav1.Condition {
	c.Helper()
	return *meta.FindStatusCondition(get[Foo](c, "foos").Status.Conditions, "Ready")
}

func (c cluster) expect(want string, got ...any) {
	c.Helper()
	if text := strings.TrimSpace(fmt.Sprintln(got...)); text != want {
		c.Errorf("got %q, want %q", text, want)
	}
}

func TestFooCreatesChildrenAndReportsStatus(t *testing.T) {
	inCluster(t, func(c cluster) {
		c.apply(foo + "spec: {image: busybox, replicas: 2}")
		c.expect("2 8080", *get[appsv1.Deployment](c, "deployments").Spec.Replicas, get[corev1.Service](c, "services").Spec.Ports[0].TargetPort.IntVal)
		c.expect("Unknown DeploymentPending", c.ready().Status, c.ready().Reason)

		c.apply(deployment + "status: {observedGeneration: 1, availableReplicas: 1}")
		unavailable := c.ready()
		c.expect("False DeploymentUnavailable 1 of 2 pods are available", unavailable.Status, unavailable.Reason, unavailable.Message)

		c.apply(deployment + "status: {availableReplicas: 2}")
		available := c.ready()
		c.expect("True DeploymentAvailable true", available.Status, available.Reason, available.LastTransitionTime.After(unavailable.LastTransitionTime.Time))

		// A reconcile without a change writes nothing.
		versions := func() string {
			return fmt.Sprint(get[Foo](c, "foos").ResourceVersion, get[appsv1.Deployment](c, "deployments").ResourceVersion)
		}
		before := versions()
		synctest.Sleep(time.Hour)
		c.expect(before, versions())
	})
}

func TestConditionOfAnotherControllerIsKept(t *testing.T) {
	inCluster(t, func(c cluster) {
		c.apply(foo + "spec: {image: busybox}")
		c.apply(foo + `status: {conditions: [{type: Scanned, status: "True", reason: Clean, message: "", lastTransitionTime: "2027-01-01T00:00:00Z"}]}`)
		c.apply(deployment + "status: {observedGeneration: 1, availableReplicas: 1}")
		c.expect("True true", c.ready().Status, meta.IsStatusConditionTrue(get[Foo](c, "foos").Status.Conditions, "Scanned"))
	})
}

func TestDeploymentIsKeptInSyncWithFooSpec(t *testing.T) {
	inCluster(t, func(c cluster) {
		summary := func() string {
			spec := get[appsv1.Deployment](c, "deployments").Spec
			return fmt.Sprint(*spec.Replicas, " ", spec.Template.Spec.Containers[0].Image, " ", spec.Template.Spec.Containers[0].Command)
		}
		c.apply(foo + "spec: {image: busybox, command: [sleep, 1h]}")
		c.apply(deployment + "status: {observedGeneration: 1, availableReplicas: 1}")
		c.expect("1 busybox [sleep 1h]", summary())

		c.apply(foo + "spec: {image: nginx, replicas: 3, command: null}")
		c.expect("3 nginx [] Unknown 2", summary(), c.ready().Status, c.ready().ObservedGeneration)

		c.apply(deployment + "spec: {replicas: 7}")
		c.expect("3 nginx []", summary())

		c.delete("deployments/default/hello")
		c.expect("3 nginx []", summary())
	})
}

func TestDeletedFooDeletesItsServiceBeforeItsDeployment(t *testing.T) {
	inCluster(t, func(c cluster) {
		names := func() string {
			return fmt.Sprintf("%q", []string{get[Foo](c, "foos").Name, get[appsv1.Deployment](c, "deployments").Name, get[corev1.Service](c, "services").Name})
		}
		c.apply(foo + "spec: {image: busybox}")
		c.apply("{apiVersion: v1, kind: Service, metadata: {name: hello, finalizers: [example.com/slow]}}")
		c.delete("foos/default/hello")
		c.expect(`["hello" "hello" "hello"]`, names())

		c.apply("{apiVersion: v1, kind: Service, metadata: {name: hello, finalizers: null}}")
		c.expect(`["" "" ""]`, names())
	})
}

func TestFooReportsAnErrorAndKeepsAnExistingServiceThatItDoesNotOwn(t *testing.T) {
	inCluster(t, func(c cluster) {
		c.apply(service + "spec: {ports: [{port: 443}]}")
		theirs := get[corev1.Service](c, "services")
		c.apply(foo + "spec: {image: busybox}")
		c.expect("False ChildFailed true", c.ready().Status, c.ready().Reason, strings.Contains(c.ready().Message, "Foo hello is not its controller"))

		c.delete("foos/default/hello")
		c.expect(theirs.ResourceVersion, get[corev1.Service](c, "services").ResourceVersion)
	})
}
