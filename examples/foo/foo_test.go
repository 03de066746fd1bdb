package main

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/testserver"
)

var key = types.NamespacedName{Namespace: "default", Name: "hello"}

// A cluster is a simulated API server with the Foo controller running against it.
type cluster struct {
	*testing.T

	server *testserver.Server
	user   apiserver.Actor
	writes []string
}

// inCluster starts a fake API server and the Foo controller on a fake clock, and then calls the function test.
func inCluster(t *testing.T, test func(*cluster)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{T: t}
		c.server = testserver.Start(t, apiserver.Config{
			Custom: []*apiserver.Resource{
				apiserver.Custom(fooVersion().WithResource("foos"), "Foo", func() any { return new(Foo) }),
				apiserver.Custom(appsv1.SchemeGroupVersion.WithResource("deployments"), "Deployment", func() any { return new(appsv1.Deployment) }),
				apiserver.Custom(corev1.SchemeGroupVersion.WithResource("services"), "Service", func() any { return new(corev1.Service) }),
			},
			OnExchange: func(e apiserver.Exchange) {
				if e.Actor != "user" && e.Committed() {
					c.writes = append(c.writes, strings.TrimSuffix(fmt.Sprintf("%s %s/%s", e.Verb, e.Resource, e.Subresource), "/"))
				}
			},
		})
		c.user = c.server.Actor("user")
		c.server.Go(func(ctx context.Context) error { return run(ctx, c.server.Config()) })
		c.pass(time.Second)
		test(c)
	})
}

// pass advances the fake clock and waits until the controller is idle.
func (c *cluster) pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func (c *cluster) create(resource string, o any) {
	c.Helper()
	if _, err := c.user.Create(resource, o); err != nil {
		c.Fatal(err)
	}
	c.pass(time.Second)
}

func (c *cluster) patch(resource, subresource, change string) {
	c.Helper()
	if _, err := c.user.Patch(resource, subresource, key, change); err != nil {
		c.Fatal(err)
	}
	c.pass(time.Second)
}

func (c *cluster) remove(resource string) {
	c.Helper()
	if _, err := c.user.Delete(resource, key, metav1.DeleteOptions{}); err != nil {
		c.Fatal(err)
	}
	c.pass(time.Second)
}

// ready returns the Foo's only condition.
func (c *cluster) ready() metav1.Condition {
	c.Helper()
	o, there := c.server.Object("foos", key)
	if !there {
		c.Fatal("there is no Foo")
	}
	var foo Foo
	if err := json.Unmarshal(o.JSON(), &foo); err != nil {
		c.Fatal(err)
	}
	if len(foo.Status.Conditions) != 1 {
		c.Fatalf("conditions: %v", foo.Status.Conditions)
	}
	return foo.Status.Conditions[0]
}

// wrote returns the controller's API writes since the previous call.
func (c *cluster) wrote() string {
	text := strings.Join(c.writes, ", ")
	c.writes = nil
	return text
}

func (c *cluster) expect(what, got, want string) {
	c.Helper()
	if got != want {
		c.Errorf("%s: %s, want %s", what, got, want)
	}
}

func hello() *Foo {
	return &Foo{
		APIVersion: fooVersion().String(), Kind: "Foo",
		Namespace: key.Namespace, Name: key.Name,
		Spec: FooSpec{Image: "busybox", Replicas: 2, Port: 8080},
	}
}

// service returns a Service with the Foo's name and no owner.
func service() *corev1.Service {
	return &corev1.Service{APIVersion: "v1", Kind: "Service", ObjectMeta: hello().ObjectMeta}
}

func TestFooCreatesChildrenAndReportsStatus(t *testing.T) {
	inCluster(t, func(c *cluster) {
		c.create("foos", hello())
		c.expect("writes", c.wrote(), "patch foos, create deployments, create services, patch foos/status")
		was := c.ready()
		c.expect("condition", string(was.Status)+" "+was.Reason, "Unknown DeploymentPending")

		// Update the status as the Deployment controller would.
		c.patch("deployments", "status", `{"status": {"observedGeneration": 1, "availableReplicas": 1}}`)
		is := c.ready()
		c.expect("condition", string(is.Status)+" "+is.Reason+": "+is.Message, "False DeploymentUnavailable: 1 of 2 pods are available")
		c.expect("writes", c.wrote(), "patch foos/status")

		// When all replicas are available, the condition and its lastTransitionTime change.
		c.patch("deployments", "status", `{"status": {"availableReplicas": 2}}`)
		now := c.ready()
		c.expect("condition", string(now.Status)+" "+now.Reason, "True DeploymentAvailable")
		if !now.LastTransitionTime.After(is.LastTransitionTime.Time) {
			c.Errorf("lastTransitionTime went from %s to %s, want it to advance", is.LastTransitionTime, now.LastTransitionTime)
		}
		c.wrote()

		// Neither an unrelated Service status update nor a resync causes a write.
		c.patch("services", "status", `{"status": {"loadBalancer": {"ingress": [{"ip": "10.0.0.1"}]}}}`)
		c.pass(10 * time.Minute)
		c.expect("writes", c.wrote(), "")
	})
}

// A controller that compared only the fields set in the Foo would miss a removed field, and leave its old value in the Deployment.
func TestRemovedSpecFieldIsRemovedFromDeployment(t *testing.T) {
	inCluster(t, func(c *cluster) {
		foo := hello()
		foo.Spec.Command = []string{"sleep", "1h"}
		c.create("foos", foo)
		c.wrote()
		c.patch("foos", "", `{"spec": {"command": null}}`)
		c.expect("writes", c.wrote(), "patch deployments, patch foos/status")
		o, _ := c.server.Object("deployments", key)
		if text := string(o.JSON()); strings.Contains(text, "sleep") {
			c.Error(text)
		}
		c.pass(10 * time.Minute)
		c.expect("writes", c.wrote(), "")
	})
}

// A second Service has an owner reference to the Foo without controller: true. The Foo's finalizer must not delete that Service.
func TestDeletingFooKeepsServiceThatItOwnsButDoesNotControl(t *testing.T) {
	inCluster(t, func(c *cluster) {
		c.create("foos", hello())
		o, _ := c.server.Object("foos", key)
		theirs := service()
		theirs.Name = "theirs"
		theirs.OwnerReferences = []metav1.OwnerReference{{APIVersion: fooVersion().String(), Kind: "Foo", Name: key.Name, UID: o.GetUID()}}
		c.create("services", theirs)
		c.wrote()
		c.remove("foos")
		c.expect("writes", c.wrote(), "delete services, delete deployments, patch foos")
	})
}

func TestDeploymentIsKeptInSyncWithFooSpec(t *testing.T) {
	inCluster(t, func(c *cluster) {
		c.create("foos", hello())
		c.patch("deployments", "status", `{"status": {"observedGeneration": 1, "availableReplicas": 2}}`)
		c.wrote()
		c.patch("foos", "", `{"spec": {"image": "nginx", "replicas": 3}}`)
		c.expect("writes", c.wrote(), "patch deployments, patch foos/status")
		if is := c.ready(); is.Status != metav1.ConditionUnknown || is.ObservedGeneration != 2 {
			c.Errorf("condition: %+v", is)
		}
		// The controller reverts a manual edit of the Deployment.
		c.patch("deployments", "", `{"spec": {"replicas": 7}}`)
		c.expect("writes", c.wrote(), "patch deployments")
		// The controller recreates a deleted Deployment.
		c.remove("deployments")
		c.expect("writes", c.wrote(), "create deployments")
	})
}

func TestDeletedFooCleansUpChildren(t *testing.T) {
	inCluster(t, func(c *cluster) {
		c.create("foos", hello())
		c.wrote()
		c.remove("foos")
		c.expect("writes", c.wrote(), "delete services, delete deployments, patch foos")
		for _, of := range []string{"foos", "deployments", "services"} {
			if left := c.server.Objects(of); len(left) > 0 {
				c.Errorf("%d %s are left", len(left), of)
			}
		}
	})
}

func TestFooReportsAnErrorAndKeepsAnExistingServiceThatItDoesNotOwn(t *testing.T) {
	inCluster(t, func(c *cluster) {
		theirs := service()
		c.create("services", theirs)
		c.create("foos", hello())
		is := c.ready()
		c.expect("condition", string(is.Status)+" "+is.Reason, "False ChildFailed")
		if !strings.Contains(is.Message, "services default/hello exists and is not owned by this Foo") {
			c.Error(is.Message)
		}
		c.remove("foos")
		if _, there := c.server.Object("services", key); !there {
			c.Error("the controller deleted a Service that it does not own")
		}
	})
}
