package resolver

import (
	"context"
	"crypto/sha256"
	"crypto/sha512"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/resolution"
	"millrace/test/util/remotes"
)

const httpRef = "http url=https://files.test/task"

var taskDigest = fmt.Sprintf("sha256:%x", sha256.Sum256([]byte("task")))

func slowly(w http.ResponseWriter, r *http.Request) {
	time.Sleep(time.Second)
	reply("task")(w, r)
}

func TestHTTPResolverAuthenticatesAndVerifiesDigests(t *testing.T) {
	f := newFixture(t, remotes.RequireLogin("me", "canary", reply("task")).ServeHTTP)
	f.secret("team", "login", "password", "canary\n")
	ref := httpRef + " http-username=me http-password-secret=login"
	equal(t, "source", f.resolves(ref, "task"), "https://files.test/task "+taskDigest)
	f.resolves(fmt.Sprintf("%s digest=sha512:%x", ref, sha512.Sum512([]byte("task"))), "task")
	f.fails(ref+" digest=sha256:"+strings.Repeat("0", 64), "does not match")
	f.fails(ref+" digest=md5:0", "param digest")
	f.fails(ref+" http-username=", "missing required params: http-username")
	f.fails(ref+" http-password-secret=a/canary", "names a Secret")
	f.fails(ref+" http-password-secret-key=other", `cannot read the key "other" of the Secret team/login: check that the Secret exists`)
	f.fails(ref+" cache=sometimes", "invalid cache mode")
	f.fails("http url=https://canary@files.test/task?token=canary", "HTTP 401")
	f.fails("http url=file:///task", "must be an http")
	f.namespace = "other"
	f.fails(ref, `cannot read the key "password" of the Secret other/login: check that the Secret exists`)
}

// CVE-2026-40924: every resolver limits the size of a response, so that a server cannot exhaust the controller's memory.
func TestResolversRejectOversizedResponses(t *testing.T) {
	f := newFixture(t, reply(strings.Repeat("x", maxAPIResponseBytes+1)))
	f.secret("team", "api", "token", "canary")
	f.fails(httpRef, "limit of 1 MiB")
	for _, ref := range []string{"hub name=t version=1", "bundles bundle=registry.test/tasks name=t", providerRef + " token=api"} {
		f.fails(ref, "limit of 4 MiB")
	}
}

func TestResolversRetryOnlyTransientServerErrors(t *testing.T) {
	for _, ref := range []string{httpRef, cloneRef, providerRef + " token=api", "hub name=t version=1", "bundles bundle=registry.test/tasks name=t"} {
		for status, retried := range map[int]bool{401: false, 404: false, 429: true, 503: true} {
			synctest.Test(t, func(t *testing.T) {
				f := newFixture(t, func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "canary", status) })
				f.secret("team", "api", "token", "canary")
				start := time.Now()
				f.fails(ref, fmt.Sprint("HTTP ", status))
				equal(t, ref+": backed off", time.Since(start) >= 2*time.Second, retried)
			})
		}
		synctest.Test(t, func(t *testing.T) {
			f := newFixture(t, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
			f.secret("team", "api", "token", "canary")
			f.fails(ref, "timed out after 1m0s")
		})
	}
}

func TestRetryAfterIsHonoredAndErrorsAreNotCached(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		f := newFixture(t, func(w http.ResponseWriter, r *http.Request) {
			if time.Since(start) < 40*time.Second {
				w.Header().Set("Retry-After", "20")
				w.WriteHeader(http.StatusTooManyRequests)
			}
			reply("task")(w, r)
		})
		f.fails(httpRef+" cache=always", "HTTP 429")
		f.resolves(httpRef+" cache=always", "task")
		equal(t, "requests", f.requests.Load(), 4)
	})
}

func TestResolverShutdownLeavesResolutionPendingInsteadOfFailingIt(t *testing.T) {
	f := newFixture(t, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	q := f.query(httpRef)
	for range 2 {
		if _, out, err := f.Hooks(func(types.NamespacedName) {}).Fetch(t.Context(), q); err != nil || !out.Pending {
			t.Errorf("got %+v, %v; want pending", out, err)
		}
		f.Close()
	}
}

func TestCacheModeControlsWhetherDownloadsAreShared(t *testing.T) {
	for params, want := range map[string]int32{"digest=" + taskDigest: 1, "cache=always": 1, "": 2, "cache=never": 200} {
		synctest.Test(t, func(t *testing.T) {
			f := newFixture(t, slowly)
			for range 2 {
				var runs []func() (string, resolution.Outcome)
				for range 100 {
					runs = append(runs, f.start(httpRef+" "+params))
				}
				for _, wait := range runs {
					data, _ := wait()
					equal(t, "content", data, "task")
				}
			}
			equal(t, "fetches with "+params, f.requests.Load(), want)
			time.Sleep(time.Hour)
			f.fetches.mu.Lock()
			defer f.fetches.mu.Unlock()
			equal(t, "bytes held when idle", f.fetches.totalBytes, 0)
		})
	}
}

func TestResolverDownloadsAgainIfTheCacheExpiresOrCredentialsChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, slowly)
		for i, change := range []func(){
			func() { f.secret("team", "login", "password", "old") },
			func() { f.secret("team", "login", "password", "new") },
			func() { f.secret("other", "login", "password", "new"); f.namespace = "other" },
			func() { time.Sleep(5 * time.Minute) },
			func() { f.configure("http-resolver-config", "ttl=10s") },
			func() { time.Sleep(10 * time.Second) },
		} {
			change()
			for range 2 {
				f.resolves(httpRef+" cache=always http-username=me http-password-secret=login", "task")
			}
			equal(t, "fetches", int(f.requests.Load()), i+1)
		}
	})
}

func TestResolverCacheSizeIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		body := strings.Repeat("x", maxHTTPBytes)
		f := newFixture(t, func(w http.ResponseWriter, r *http.Request) { time.Sleep(time.Second); reply(body)(w, r) })
		f.configure("resolver-cache-config", "max-size=3")
		evicted := f.start(httpRef)
		for i := range 40 {
			f.resolves(fmt.Sprint(httpRef, i, " cache=always"), body)
		}
		data, _ := evicted()
		equal(t, "refetched", len(data), len(body))
		equal(t, "fetches", f.requests.Load(), 42)
		equal(t, "entries", len(f.fetches.cached), 3)
		equal(t, "within the limit", f.fetches.totalBytes <= maxStoreBytes, true)
	})
}

func TestResolverConfigMapsAreValidatedAndApplied(t *testing.T) {
	f := newFixture(t, reply("task"))
	f.configure("http-resolver-config", "fetch-timeout=soon")
	f.fails(httpRef, `fetch-timeout: "soon" is invalid`)
	f.configure(featureFlagsConfigMap, "enable-http-resolver=false enable-git-resolver=false enable-cluster-resolver=typo")
	f.fails(httpRef, "enable-http-resolver")
	check := f.Checker(t.Context(), func(name string) bool { return name == "git" })
	for name, warns := range map[string]bool{"http": true, "cluster": true, "git": false, "hub": false} {
		equal(t, "warning for "+name, check(name) != nil, warns)
	}
	f.configure("cluster-resolver-config", "default-namespace=a allowed-namespaces=a,b blocked-namespaces=*")
	p, err := f.clusterPolicy(t.Context())
	equal(t, "cluster policy", fmt.Sprintln(p.Disabled != nil, p.DefaultNamespace, p.Allowed, p.Blocked, err), "true a [a b] [*] <nil>\n")
	equal(t, "requests", f.requests.Load(), 0)
}

func TestResolverConfigMapInTheOverrideNamespaceComesFirst(t *testing.T) {
	f := newFixture(t, nil)
	f.config.OverrideNamespace = "tekton"
	f.configure("cluster-resolver-config", "blocked-namespaces=a")
	f.configure(featureFlagsConfigMap, "enable-cluster-resolver=false")
	f.objects["tekton/configmaps/cluster-resolver-config"] = corev1.ConfigMap{Data: pairs("blocked-namespaces=b")}
	if policy, err := f.clusterPolicy(t.Context()); err != nil || fmt.Sprint(policy.Blocked) != "[b]" || policy.Disabled == nil {
		t.Errorf("got %+v and %v, want the override's blocked namespaces and the other namespace's flag", policy, err)
	}
}

func TestClusterResolverDefaultsToRunNamespaceAndRejectsBlockedNamespaces(t *testing.T) {
	f := newFixture(t, reply("task"))
	f.configure("cluster-resolver-config", "default-namespace= default-kind=task blocked-namespaces=secret,a;b,prod-*")
	ref := crds.ResolverRef{Resolver: "cluster", Params: crds.Params{{Name: "name", Value: crds.NewString("p")}}}
	for namespace, want := range map[string]string{
		"team": "team/p", "secret": "namespace secret is blocked", "b": "namespace b is blocked", "prod-1": "namespace prod-1 is blocked", "prod": "prod/p",
	} {
		s := &resolution.Scope{ClusterPolicy: f.clusterPolicy, Run: &metav1.ObjectMeta{Namespace: namespace}}
		found, out, err := resolution.Lookup(t.Context(), s, crds.KindPipeline, ref,
			func(_ context.Context, key types.NamespacedName) (_ *crds.Pipeline, none, err error) {
				return &crds.Pipeline{Namespace: key.Namespace, Name: key.Name}, nil, nil
			})
		got := fmt.Sprint(out.Err, err)
		if found != nil {
			got = found.Namespace + "/" + found.Name
		}
		if !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestBundleAndHubResolversInferKindFromTheRefAndIgnoreDefaultKind(t *testing.T) {
	f := newFixture(t, reply("task"))
	f.configure("bundleresolver-config", "default-kind=task")
	f.configure("hubresolver-config", "default-kind=task")
	for _, resolver := range []string{"bundles", "hub"} {
		for kind, want := range map[string]string{"Task": "task", "Pipeline": "pipeline", "StepAction": "stepaction"} {
			r, err := f.newRequest(t.Context(),
				resolution.Query{Run: &metav1.ObjectMeta{Namespace: "team"}, Kind: kind, Ref: crds.ResolverRef{Resolver: resolver}})
			if err != nil || r.kind != want {
				t.Errorf("%s %s: got %+v, %v", resolver, kind, r, err)
			}
		}
	}
}

func TestProvenanceAndErrorsHaveNoCredentials(t *testing.T) {
	host := remotes.New(t)
	commit := host.Commit(map[string]string{"dir/task": "task"})
	f := newFixture(t, remotes.RequireLogin("me", "canary", host).ServeHTTP)
	equal(t, "git", f.resolves(cloneRef+" url=https://me:canary@git.test/repo", "task"), "git+https://git.test/repo sha1:"+commit+" dir/task")
	f.fails(cloneRef+" url=https://you:canary@git.test/repo", "HTTP 401")
	f.fails(cloneRef+" url=https://me:canary@git.test:port/repo", "must be an http")
	f.fails(bundleRef+" bundle=me:canary@registry.test/tasks", "invalid bundle reference")

	f = newFixture(t, reply("task"))
	equal(t, "http", f.resolves("http url=https://canary@files.test/task?ref=main&private_token=canary", "task"),
		"https://files.test/task?ref=main "+taskDigest)

	f = newFixture(t, reply(`{"data":{"manifestRaw":"task"}}`))
	equal(t, "hub", f.resolves("hub name=t version=latest catalog=c url=https://me:canary@hub.test", "task"),
		"https://hub.test/api/v1/packages/tekton-task/c/t/latest "+taskDigest)
	f.configure("hubresolver-config", "artifact-hub-urls=https://me:canary@hub.test")
	f.fails("hub name=t version=latest", "artifact-hub-urls must be a YAML list")
}

func TestHubResolverSelectsVersionsFromArtifactAndTektonHub(t *testing.T) {
	const artifact, tekton = "https://hub.test/api/v1/packages/tekton-task/tekton-catalog-tasks/build", "https://second.test/v1/resource/Tekton/task/build"
	f := newFixture(t, replies(map[string]string{
		artifact:             `{"available_versions":[{"version":"0.9.0"},{"version":"0.10.0"},{"version":"0.2.0"},{"version":"1.0.0","prerelease":true}]}`,
		artifact + "/0.9.0":  `{"data":{"manifestRaw":"old"}}`,
		artifact + "/0.10.0": `{"data":{"manifestRaw":"task"}}`,
		tekton:               `{"data":{"versions":[{"version":"0.1"},{"version":"0.2"}]}}`,
		tekton + "/0.2/yaml": `{"data":{"yaml":"task"}}`,
	}))
	equal(t, "source", f.resolves("hub name=build version=>=0.1", "task"), artifact+"/0.10.0 "+taskDigest)
	f.resolves("hub name=build version=0.9", "old")
	f.fails("hub name=build version=1.0", "no version found")
	f.fails("hub", "name, version")
	f.fails("hub name=.. version=1", "'..'")
	f.fails("hub name=build version=1 kind=stepaction", "catalog")
	f.fails("hub name=build version=1 type=tekton", "tekton-hub-urls")
	f.resolves("hub name=build version=0.2 type=tekton url=https://second.test/", "task")
	f.configure("hubresolver-config", `default-type=tekton tekton-hub-urls=["https://first.test","https://second.test"]`)
	equal(t, "source", f.resolves("hub name=build version=0.2.0", "task"), tekton+"/0.2/yaml "+taskDigest)
}
