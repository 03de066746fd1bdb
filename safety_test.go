package main

// Each safety mechanism has its own tests in its package. The tests in this file check that the
// controller uses it: each fails if one hook is removed from the wiring in this directory or from the manager.

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/knownhosts"
	"golang.org/x/sync/errgroup"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/yaml"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/controller/manager"
	"millrace/internal/engine/resolution"
	"millrace/test/simulation/apiserver"
)

const (
	// inCI matches the API requests for objects in the namespace "ci". The tests use it to recognize the requests of a reconcile.
	inCI = "/namespaces/ci/"

	oneStep = `{steps: [{name: s, image: busybox, script: "true"}]}`
	oneTask = `{tasks: [{name: t, taskSpec: ` + oneStep + `}]}`
)

// runSpecs holds the fields of a minimal spec for each kind of run.
var runSpecs = map[string]string{crds.ResourceTaskRuns: "taskSpec: " + oneStep, crds.ResourcePipelineRuns: "pipelineSpec: " + oneTask}

func (i *installation) createNamespace(name string) {
	i.t.Helper()
	i.createYAML("namespaces", "metadata: {name: "+name+"}")
	i.createYAML("serviceaccounts", "metadata: {name: default, namespace: "+name+"}")
}

// createRun creates a namespace with a run named build.
func (i *installation) createRun(resource, namespace, specFields string) {
	i.t.Helper()
	i.createNamespace(namespace)
	i.createYAML(resource, "metadata: {name: build, namespace: "+namespace+"}\nspec: {"+specFields+"}")
}

func (i *installation) createTaskRun() {
	i.t.Helper()
	i.createRun(crds.ResourceTaskRuns, "ci", runSpecs[crds.ResourceTaskRuns])
}

func (i *installation) wantPods(want int) {
	i.t.Helper()
	if got := len(i.server.Objects("pods")); got != want {
		i.t.Errorf("the cluster has %d pods, want %d", got, want)
	}
}

// serverWithWorkloads configures an API server that also serves Deployments and StatefulSets. Millrace watches those if it shares a cluster with Tekton.
func serverWithWorkloads() apiserver.Config {
	apps, object := schema.GroupVersion{Group: "apps", Version: "v1"}, func() any { return &metav1.PartialObjectMetadata{} }
	return apiserver.Config{Custom: []*apiserver.Resource{
		apiserver.Custom(apps.WithResource("deployments"), "Deployment", object), apiserver.Custom(apps.WithResource("statefulsets"), "StatefulSet", object),
	}}
}

// onFirstReconcile returns an interceptor that calls intercept once, for the first API request that a reconcile sends. Other requests reach the server.
func onFirstReconcile(intercept interceptor) interceptor {
	var seen atomic.Bool
	return func(request *http.Request, next http.RoundTripper) (*http.Response, error) {
		if matches(request, inCI) && !matches(request, "/events") && !seen.Swap(true) {
			return intercept(request, next)
		}
		return next.RoundTrip(request)
	}
}

// failWhile returns an interceptor that fails requests while *failing is true. It affects only requests whose method or URL contains the given word.
func failWhile(failing *atomic.Bool, word string) interceptor {
	return func(request *http.Request, next http.RoundTripper) (*http.Response, error) {
		if failing.Load() && matches(request, word) {
			return nil, errors.New("connection refused")
		}
		return next.RoundTrip(request)
	}
}

// A stalledRequest intercepts an API request and never completes the response, so the reconcile that sent the request stays in flight.
type stalledRequest struct {
	sendHeaders bool         // stall the response's body instead of its headers
	waited      atomic.Int64 // how long the request lasted until it was cancelled
}

func (s *stalledRequest) intercept(request *http.Request, _ http.RoundTripper) (*http.Response, error) {
	ctx, sent := request.Context(), time.Now()
	context.AfterFunc(ctx, func() { s.waited.Store(int64(time.Since(sent))) })
	if s.sendHeaders {
		return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(blockingReader(ctx.Done())), Request: request}, nil
	}
	<-ctx.Done()
	return nil, ctx.Err()
}

func (s *stalledRequest) wantCancelled(t *testing.T, earliest, latest time.Duration) {
	t.Helper()
	switch got := time.Duration(s.waited.Load()); {
	case got == 0:
		t.Errorf("no request of a reconcile was cancelled, want one after %v to %v", earliest, latest)
	case got < earliest || got > latest:
		t.Errorf("the reconcile's request was cancelled after %v, want %v to %v", got, earliest, latest)
	}
}

// everyPool has a test case for each worker pool: a controller flag, and the kind of run that the pool reconciles.
// The "adoption" pool takes over runs from Tekton.
var everyPool = map[string]struct{ flag, resource string }{
	"taskrun":         {"--shards=0", crds.ResourceTaskRuns},
	"pipelinerun":     {"--shards=0", crds.ResourcePipelineRuns},
	"sharded taskrun": {"--shards=2", crds.ResourceTaskRuns},
	"adoption":        {"--mode=controller-only", crds.ResourceTaskRuns},
}

// A leader that loses its Lease must cancel its reconciles without waiting for the 25-second drain timeout, because another replica may take over.
// It then keeps its caches, and continues when it has the Lease again.
func TestLosingTheLeaseCancelsReconcilesInFlight(t *testing.T) {
	for name, pool := range everyPool {
		t.Run(name, func(t *testing.T) {
			var stalled stalledRequest
			var leasesFail atomic.Bool
			setup := func(i *installation) {
				i.flags = []string{pool.flag, "--leader-elect=true", "--leader-elect-renew-deadline=10s"}
				stall, fail := onFirstReconcile(stalled.intercept), failWhile(&leasesFail, "/leases")
				i.intercept = func(request *http.Request, next http.RoundTripper) (*http.Response, error) {
					if matches(request, inCI) {
						return stall(request, next)
					}
					return fail(request, next)
				}
			}
			installWith(t, serverWithWorkloads(), setup, func(i *installation) {
				time.Sleep(time.Minute)
				i.createRun(pool.resource, "ci", runSpecs[pool.resource])
				leasesFail.Store(true)
				time.Sleep(10 * time.Minute)
				stalled.wantCancelled(i.t, 8*time.Second, 10*time.Second)
				i.wants("/readyz", "200")
				i.wants("/healthz", "200")
				i.wantPods(0)

				leasesFail.Store(false)
				time.Sleep(5 * time.Second)
				i.wantPods(1)
				if lists := len(i.sent("/pods?", "sendInitialEvents=true")); lists != 1 {
					i.t.Errorf("the pods were listed %d times, want 1", lists)
				}
			})
		})
	}
}

func TestShutdownCancelsReconcilesAfterTheDrainTimeout(t *testing.T) {
	for name, pool := range everyPool {
		t.Run(name, func(t *testing.T) {
			var stalled stalledRequest
			setup := func(i *installation) {
				i.flags, i.intercept = []string{pool.flag, "--leader-elect=true", "--drain-timeout=7s"}, onFirstReconcile(stalled.intercept)
			}
			installWith(t, serverWithWorkloads(), setup, func(i *installation) {
				time.Sleep(time.Minute)
				i.createRun(pool.resource, "ci", runSpecs[pool.resource])
				time.Sleep(time.Second)
				i.stop()
				i.wantFailure("interrupted the reconciles that were still running 7s after shutdown began")
				stalled.wantCancelled(i.t, 8*time.Second, 8*time.Second)
			})
		})
	}
}

func (r *replica) isWatching(resource string) bool {
	return slices.ContainsFunc(r.sent("/"+resource+"?", "watch=true"), func(watch *http.Request) bool { return watch.Context().Err() == nil })
}

// leaseHolders returns the holders of the leader Lease and the shard Leases. It skips the Lease
// millrace-shards, which is not used as a lock: its holder is merely the replica that last wrote it.
func (i *installation) leaseHolders() (holders []string) {
	for _, lease := range i.server.Objects("leases") {
		holder := apiserver.As[coordinationv1.Lease](lease).Spec.HolderIdentity
		if holder != nil && *holder != "" && lease.GetName() != "millrace-shards" {
			holders = append(holders, *holder)
		}
	}
	return holders
}

func TestReplicaKeepsItsLeaseAndCachesUntilItsWorkersHaveDrained(t *testing.T) {
	for _, flag := range []string{"--shards=0", "--shards=2"} {
		t.Run(flag, func(t *testing.T) {
			setup := func(i *installation) {
				i.flags = []string{flag, "--leader-elect=true"}
				i.intercept = onFirstReconcile(func(request *http.Request, next http.RoundTripper) (*http.Response, error) {
					time.Sleep(20500 * time.Millisecond) // end between two renewals, which could conflict with the release
					return next.RoundTrip(request)
				})
			}
			installWith(t, apiserver.Config{}, setup, func(i *installation) {
				time.Sleep(time.Minute)
				i.createTaskRun()
				time.Sleep(time.Second)
				i.stop()

				time.Sleep(18 * time.Second)
				i.wants("/readyz", "503", "stopping")
				if holders, watching := i.leaseHolders(), i.isWatching("pods"); !slices.Contains(holders, i.name) || !watching {
					i.t.Errorf("while draining: the Lease holders are %q and watching pods is %t, want %q and true", holders, watching, i.name)
				}

				<-i.exited
				i.wantPods(1)
				if holders, watching := i.leaseHolders(), i.isWatching("pods"); len(holders) > 0 || watching {
					i.t.Errorf("after the exit: the Lease holders are %q and watching pods is %t, want none and false", holders, watching)
				}
			})
		})
	}
}

func TestFailedInformerStopsTheReplica(t *testing.T) {
	for _, flag := range []string{"--shards=0", "--shards=2"} {
		t.Run(flag, func(t *testing.T) {
			setup := func(i *installation) {
				i.flags = []string{flag, "--leader-elect=true"}
				i.wiring = func(ctx context.Context, group *errgroup.Group, scope *manager.Scope) func(context.Context) error {
					group.Go(func() error {
						time.Sleep(10 * time.Second)
						return errors.New("an informer failed")
					})
					return start(ctx, group, scope)
				}
			}
			installWith(t, apiserver.Config{}, setup, func(i *installation) { i.wantFailure("an informer failed") })
		})
	}
}

func TestStandbyReplicaDoesNothingUntilItTakesOver(t *testing.T) {
	const prunerSettings = "tekton-pruner-default-spec"
	setup := func(i *installation) { i.flags = []string{"--leader-elect=true", "--prune-interval=10s"} }
	installWith(t, apiserver.Config{}, setup, func(i *installation) {
		time.Sleep(10 * time.Second)
		standby := i.newReplica(i.t, "standby")
		standby.flags = i.flags
		standby.start()
		i.createRun(crds.ResourcePipelineRuns, "ci", runSpecs[crds.ResourcePipelineRuns])
		time.Sleep(time.Minute)
		i.wantPods(1)
		standby.wantNoRequest(inCI)
		standby.wantNoRequest(prunerSettings)
		standby.wantMetric(`workqueue_adds_total{name="taskrun"}`, "0")
		standby.wantMetric(`workqueue_adds_total{name="pipelinerun"}`, "0")

		i.stop()
		time.Sleep(time.Minute)
		standby.wantRequest(prunerSettings)
		standby.wantMetric(`reconcile_trigger_total{cause="taskruns take-over",controller="taskrun"}`, "1")
		standby.wantMetric(`reconcile_trigger_total{cause="pipelineruns take-over",controller="pipelinerun"}`, "1")
	})
}

// Informer.EveryReplicaHandlers also run on standby replicas, so they may only update in-memory state. They must not enqueue a key, update a metric or
// send anything. The test cannot check that rule, so it counts the handlers. If you add one that follows the rule, raise its count.
func TestOnlyRecordKeepingHandlersRunOnAStandbyReplica(t *testing.T) {
	recordKeepers := map[string]int{"taskruns": 1, "pods": 1}
	for _, c := range newTestApp(t, nil, "--mode=controller-only").Informers() {
		if got, want := len(c.EveryReplicaHandlers), recordKeepers[c.Name()]; got != want {
			t.Errorf("%s has %d handlers that run on every replica, want %d; put the others in LeaderHandlers", c.Name(), got, want)
		}
		c.EveryReplicaHandlers = nil
		c.LeaderHandlers = []func(indexer.Change){func(indexer.Change) { t.Errorf("a standby replica ran a leader's handler for %s", c.Name()) }}
		notify(c, indexer.Change{})
	}
}

// The test leaves one cache unsynced at a time, and then stops the worker pools. Each pool that was still waiting for that cache returns an error.
func TestWorkersWaitForEveryCacheThatTheyRead(t *testing.T) {
	waitingPool := regexp.MustCompile(`pool (\w+): wait for the first list`)
	for cache, want := range map[string]string{
		"taskruns":            "taskrun pipelinerun",
		"pods":                "taskrun pipelinerun",
		"tasks":               "taskrun pipelinerun",
		"stepactions":         "taskrun pipelinerun",
		"serviceaccounts":     "taskrun pipelinerun",
		"limitranges":         "taskrun pipelinerun",
		"pipelineruns":        "pipelinerun adoption",
		"pipelines":           "pipelinerun",
		"customruns":          "pipelinerun",
		"tekton/taskruns":     "adoption",
		"tekton/pipelineruns": "adoption",
		"tekton/deployments":  "adoption",
		"tekton/statefulsets": "adoption",
		"nodes":               "",
	} {
		synctest.Test(t, func(t *testing.T) {
			a := newTestApp(t, nil, "--mode=controller-only")
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			for _, c := range a.Informers() {
				if c.Name() != cache {
					c.FIFO.Begin()
					c.FIFO.Commit("1")
					go func() { _ = c.Run(ctx, c.FIFO) }()
				}
			}
			var waiting []string
			for _, match := range waitingPool.FindAllStringSubmatch(fmt.Sprint(a.runWorkers(ctx)), -1) {
				waiting = append(waiting, match[1])
			}
			if got := strings.Join(waiting, " "); got != want {
				t.Errorf("with only %s unsynced, the pools %q wait, want %q", cache, got, want)
			}
		})
	}
}

func TestReplicaIsNotReadyUntilItsRequiredCachesHaveSynced(t *testing.T) {
	for resource, want := range map[string]string{
		"pods":       "503 Service Unavailable waiting for the first list of pods",
		"configmaps": "503 Service Unavailable waiting for the first list of configmaps",
		"secrets":    "503 Service Unavailable the webhook is waiting for the first list of secrets",
		"nodes":      "200 OK ok",
	} {
		t.Run(resource, func(t *testing.T) {
			var failing atomic.Bool
			failing.Store(true)
			setup := func(i *installation) { i.intercept = failWhile(&failing, "/"+resource+"?") }
			installWith(t, apiserver.Config{}, setup, func(i *installation) {
				time.Sleep(time.Minute)
				i.wants("/readyz", want)
				if resource == "secrets" { // the webhook's certificate Secret must not be created before the Secret cache has synced
					i.wantNoRequest("POST", "/secrets")
				}
				failing.Store(false)
				time.Sleep(2 * time.Minute)
				i.wants("/readyz", "200 OK ok")
			})
		})
	}
}

func TestNoRunIsReconciledUntilEverySettingHasBeenValid(t *testing.T) {
	setup := func(i *installation) {
		i.createYAML("configmaps", `{metadata: {namespace: tekton-pipelines, name: config-defaults}, data: {default-timeout-minutes: 1h}}`)
		i.createTaskRun()
	}
	installWith(t, apiserver.Config{}, setup, func(i *installation) {
		time.Sleep(time.Minute)
		i.wants("/readyz", "503", "default-timeout-minutes")
		i.wantNoRequest(inCI)

		key := types.NamespacedName{Namespace: "tekton-pipelines", Name: "config-defaults"}
		if _, err := i.actor.Patch("configmaps", "", key, `{"data":{"default-timeout-minutes":"60"}}`); err != nil {
			i.t.Fatalf("correct the setting: %v", err)
		}
		time.Sleep(time.Second)
		i.wantPods(1)
	})
}

// slowUpdates delays the watch events that report an update of one resource.
type slowUpdates struct {
	apiserver.NoFaults

	resource string
}

func (s slowUpdates) Event(e apiserver.Event) (v apiserver.EventVerdict) {
	if e.Watch.Resource == s.resource && e.Type == "MODIFIED" {
		v.Delay = 4 * time.Second
	}
	return v
}

// A reconcile.Gate delays a run's next reconcile until the cache shows the run's last status write.
// That works only if the reconciler and its worker pool use the same Gate.
func TestReconcileWaitsUntilTheCacheShowsItsLastWrite(t *testing.T) {
	for resource, childResource := range map[string]string{crds.ResourceTaskRuns: "pods", crds.ResourcePipelineRuns: crds.ResourceTaskRuns} {
		t.Run(resource, func(t *testing.T) {
			reconciles := `controller_runtime_reconcile_time_seconds_count{controller="` + strings.TrimSuffix(resource, "s") + `"}`
			install(t, apiserver.Config{Interference: slowUpdates{resource: resource}}, func(i *installation) {
				time.Sleep(time.Second)
				i.createRun(resource, "ci", runSpecs[resource])
				time.Sleep(time.Second)
				if _, err := i.actor.Delete(childResource, i.server.Objects(childResource)[0].Key(), metav1.DeleteOptions{}); err != nil {
					i.t.Fatalf("delete the run's child, to enqueue the run: %v", err)
				}
				time.Sleep(time.Second)
				i.wantMetric(reconciles, "1")
				time.Sleep(time.Minute)
				if got := i.metric(reconciles); got == "1" {
					i.t.Errorf("the run has had %s reconcile after its cache caught up, want more", got)
				}
			})
		})
	}
}

func TestStalledRequestOfAReconcileTimesOut(t *testing.T) {
	for sendHeaders, timeout := range map[bool]time.Duration{false: 45 * time.Second, true: 3 * time.Minute} {
		stalled := stalledRequest{sendHeaders: sendHeaders}
		setup := func(i *installation) { i.intercept = onFirstReconcile(stalled.intercept) }
		installWith(t, apiserver.Config{}, setup, func(i *installation) {
			i.createTaskRun()
			time.Sleep(4 * time.Minute)
			stalled.wantCancelled(i.t, timeout, timeout)
			i.wantPods(1)
		})
	}
}

func TestPanicInAReconcileIsRecoveredAndRetried(t *testing.T) {
	setup := func(i *installation) {
		i.intercept = onFirstReconcile(func(*http.Request, http.RoundTripper) (*http.Response, error) { panic("a bug") })
	}
	installWith(t, apiserver.Config{}, setup, func(i *installation) {
		i.createTaskRun()
		time.Sleep(time.Minute)
		i.wantMetric(`controller_runtime_reconcile_panics_total{controller="taskrun"}`, "1")
		i.wantPods(1)
	})
}

func TestLivenessProbeFailsWhileAWorkerOrIndexerIsStuck(t *testing.T) {
	const stuckFor = 7 * time.Minute
	for want, setup := range map[string]func(*installation){
		"a worker of taskrun": func(i *installation) {
			i.intercept = onFirstReconcile(func(request *http.Request, next http.RoundTripper) (*http.Response, error) {
				time.Sleep(stuckFor)
				return next.RoundTrip(request)
			})
		},
		"the taskruns indexer is stalled": func(i *installation) {
			until := time.Now().Add(stuckFor)
			i.host.Handling = func(string) { time.Sleep(time.Until(until)) }
		},
	} {
		installWith(t, apiserver.Config{}, setup, func(i *installation) {
			i.createTaskRun()
			time.Sleep(stuckFor - time.Second)
			i.wants("/healthz", "503", want)
			time.Sleep(time.Minute)
			i.wants("/healthz", "200 OK ok")
		})
	}
}

// The simulated server ignores the shard selector, so both replicas receive every object. Each must ignore the namespaces of the other replica.
func TestEachNamespaceIsReconciledByOneShard(t *testing.T) {
	const namespaces = 16
	setup := func(i *installation) { i.flags = []string{"--leader-elect=true", "--shards=2"} }
	installWith(t, apiserver.Config{}, setup, func(i *installation) {
		second := i.newReplica(i.t, "second")
		second.flags = i.flags
		second.start()
		time.Sleep(2 * time.Minute)
		i.createYAML("nodes", "metadata: {name: worker}")
		for n := range namespaces {
			i.createRun(crds.ResourceTaskRuns, fmt.Sprint("team-", n), runSpecs[crds.ResourceTaskRuns])
		}
		time.Sleep(time.Second)

		i.wantPods(namespaces)
		for n := range namespaces {
			path := fmt.Sprintf("/namespaces/team-%d/", n)
			if a, b := len(i.sent(path)), len(second.sent(path)); a > 0 && b > 0 {
				i.t.Errorf("the replicas sent %d and %d requests for %s, want none from one of them", a, b, path)
			}
		}
		for _, r := range i.replicas {
			r.wantRequest("POST", "/pods")
			r.wantRequest("/pods?", "shardSelector=", "watch=true")
			r.wantNoRequest("/nodes?", "shardSelector=")
			r.wantMetric(`informer_store_objects{resource="nodes",tier="plain"}`, "1")
		}
	})
}

// The run is in the namespace "ci", and has neither the label millrace.dev/engine nor spec.managedBy. With each flag, the controller must ignore it.
func TestRunsOfOtherControllersAreLeftAlone(t *testing.T) {
	for _, flag := range []string{"--watch-namespace=blue", "--mode=trial", "--managed-by=example.com/millrace"} {
		for resource, spec := range runSpecs {
			t.Run(flag+" "+resource, func(t *testing.T) {
				installWith(t, serverWithWorkloads(), func(i *installation) { i.flags = []string{flag} }, func(i *installation) {
					i.createRun(resource, "ci", spec)
					time.Sleep(time.Minute)
					i.wants("/readyz", "200 OK ok")
					i.wantNoRequest(inCI)
				})
			})
		}
	}
}

func TestDebugPagesNeedAToken(t *testing.T) {
	install(t, apiserver.Config{}, func(i *installation) {
		time.Sleep(5 * time.Second) // let startup complete
		for _, path := range []string{"/debug/key", "/debug/", "/debug/pprof/heap"} {
			if got := i.get(i.debug, path); !strings.HasPrefix(got, "401") {
				i.t.Errorf("GET %s without a token, not from loopback: got %.200q, want 401", path, got)
			}
		}
	})
}

func TestEveryPortDisconnectsAClientThatSendsNothing(t *testing.T) {
	install(t, apiserver.Config{}, func(i *installation) {
		for name, port := range map[string]*pipeListener{"metrics": i.ops, "debug": i.debug, "webhook": i.hooks} {
			conn, err := port.dial(i.t.Context(), "", "")
			if err != nil {
				i.t.Fatalf("connect to the %s port: %v", name, err)
			}
			_ = conn.SetDeadline(time.Now().Add(6 * time.Second))
			if _, err := io.ReadAll(conn); err != nil {
				i.t.Errorf("reading from the %s port: got %v, want the server to close the connection after 5s", name, err)
			}
			_ = conn.Close()
		}
	})
}

func TestWebhookPrivateKeyIsNotCached(t *testing.T) {
	var secrets *manager.Informer
	setup := func(i *installation) {
		i.host.OwnInformer = func(informer *manager.Informer) {
			if informer.Name() == "secrets" {
				secrets = informer
			}
		}
	}
	installWith(t, apiserver.Config{}, setup, func(i *installation) {
		time.Sleep(5 * time.Second)
		synctest.Wait()
		cached, err := indexer.Read[corev1.Secret](secrets.Indexer).List("")
		if err != nil || len(cached) != 1 {
			i.t.Fatalf("the cache lists %d Secrets with the error %v, want the webhook's Secret", len(cached), err)
		}
		if n := len(cached[0].Data); n > 0 {
			i.t.Errorf("the cached Secret has %d keys of data, want none", n)
		}
	})
}

func TestIdleObjectsAreCompressed(t *testing.T) {
	install(t, apiserver.Config{}, func(i *installation) {
		i.createNamespace("ci")
		for n := range 100 {
			i.createYAML(crds.ResourceTasks, fmt.Sprintf("metadata: {namespace: ci, name: task-%d}\nspec: %s", n, oneStep))
		}
		time.Sleep(15 * time.Minute)
		i.wantMetric(`informer_store_objects{resource="tasks",tier="packed"}`, "100")
	})
}

func TestRemoteDefinitionsAreVerifiedAndAdmitted(t *testing.T) {
	for resource, definition := range map[string]struct{ kind, spec string }{
		crds.ResourceTaskRuns: {"task", oneStep}, crds.ResourcePipelineRuns: {"pipeline", oneTask},
	} {
		t.Run(resource, func(t *testing.T) {
			install(t, apiserver.Config{}, func(i *installation) {
				i.createNamespace("library")
				i.createYAML(definition.kind+"s", "metadata: {namespace: library, name: shared}\nspec: "+definition.spec)
				i.createRun(resource, "ci", fmt.Sprintf(`%[1]sRef: {resolver: cluster, params: [
					{name: kind, value: %[1]s}, {name: namespace, value: library}, {name: name, value: shared}]}`, definition.kind))
				time.Sleep(time.Minute)
				i.wantRequest("GET", inCI+crds.ResourceVerificationPolicies)
				i.wantRequest("POST", inCI+definition.kind+"s", "dryRun=All")
			})
		})
	}
}

// secretServer is a fake API server that has one Secret, and nothing else.
type secretServer corev1.Secret

func (s *secretServer) RoundTrip(request *http.Request) (*http.Response, error) {
	response := httptest.NewRecorder()
	response.Header().Set("Content-Type", "application/json")
	if !matches(request, "/secrets/") {
		response.WriteHeader(http.StatusNotFound)
		return response.Result(), nil
	}
	err := json.NewEncoder(response).Encode(s)
	return response.Result(), err
}

// sshSecret returns a Secret with a new SSH key, and a known_hosts entry for the address.
func sshSecret(t *testing.T, address string) *secretServer {
	t.Helper()
	public, private, keyErr := ed25519.GenerateKey(nil)
	hostKey, hostErr := ssh.NewPublicKey(public)
	block, err := ssh.MarshalPrivateKey(private, "")
	if err := errors.Join(keyErr, hostErr, err); err != nil {
		t.Fatalf("create an SSH key: %v", err)
	}
	return &secretServer{APIVersion: "v1", Kind: "Secret", Data: map[string][]byte{
		corev1.SSHAuthPrivateKey: pem.EncodeToMemory(block), "known_hosts": []byte(knownhosts.Line([]string{address}, hostKey)),
	}}
}

// download fetches a remote Task with a built-in resolver, and returns the resolver's error. reference is a taskRef in YAML.
func download(t *testing.T, a *app, reference string) error {
	t.Helper()
	query := resolution.Query{Run: &metav1.ObjectMeta{Namespace: "ci", Name: "build", UID: "1"}, Kind: crds.KindTask, Timeout: time.Minute}
	if err := yaml.Unmarshal([]byte(reference), &query.Ref); err != nil {
		t.Fatalf("parse %s: %v", reference, err)
	}
	fetch := a.resolutionHooks(a.taskRunController).Fetch
	_, outcome, err := fetch(t.Context(), query)
	if outcome.Pending {
		_, _, _ = a.taskRunController.queue.Get(t.Context()) // the resolver enqueues the run when the download ends
		_, outcome, err = fetch(t.Context(), query)
	}
	return errors.Join(err, outcome.Err)
}

// The resolvers connect only to a server that this test starts on a loopback address. By default, resolvers may not connect to loopback addresses.
func TestResolversConnectOnlyToAllowedHosts(t *testing.T) {
	t.Setenv("HOME", t.TempDir()) // the git resolver reads ~/.ssh
	for name, reference := range map[string]string{
		"http": "resolver: http\nparams: [{name: url, value: 'http://%s/task.yaml'}]",
		"ssh": "resolver: git\nparams: [{name: url, value: 'ssh://git@%s/repo'}, {name: revision, value: main}, " +
			"{name: pathInRepo, value: task.yaml}, {name: gitToken, value: key}]",
	} {
		t.Run(name, func(t *testing.T) {
			connected := make(chan struct{}, 1)
			host := httptest.NewUnstartedServer(http.NotFoundHandler())
			host.Config.ConnState = func(net.Conn, http.ConnState) {
				select {
				case connected <- struct{}{}:
				default:
				}
			}
			host.Start()
			defer host.Close()
			address := host.Listener.Addr().String()
			reference, api := fmt.Sprintf(reference, address), sshSecret(t, address)

			err := download(t, newTestApp(t, api), reference)
			if len(connected) > 0 || !strings.Contains(fmt.Sprint(err), "is not allowed") {
				t.Fatalf("by default: connected is %t and the error is %v, want no connection and a host that is not allowed", len(connected) > 0, err)
			}
			ip, _, _ := net.SplitHostPort(address)
			if err := download(t, newTestApp(t, api, "--resolver-allowed-hosts="+ip), reference); len(connected) == 0 {
				t.Errorf("with the address allowed: got no connection and the error %v, want a connection", err)
			}
		})
	}
}
