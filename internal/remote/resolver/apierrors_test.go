package resolver

import (
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestPersistentAPIErrorFailsTheRun(t *testing.T) {
	for object, ref := range map[string]string{
		"system/configmaps/" + featureFlagsConfigMap: httpRef,
		"system/configmaps/git-resolver-config":      cloneRef,
		"system/configmaps/resolver-cache-config":    httpRef,
		"team/secrets/login":                         cloneRef + " gitToken=login",
		"team/secrets/pull":                          bundleRef + " secret=pull",
		"team/serviceaccounts/default":               bundleRef,
	} {
		for _, c := range []struct {
			answer   http.HandlerFunc
			want     string
			earliest time.Duration
			latest   time.Duration
		}{
			{status(http.StatusForbidden), "permission to get it", 0, 0},
			{status(http.StatusUnauthorized), "API request failed", 50 * time.Second, time.Minute},
			{status(http.StatusInternalServerError), "API request failed", 50 * time.Second, time.Minute},
			{hang, "deadline exceeded", 45 * time.Second, time.Minute},
		} {
			synctest.Test(t, func(t *testing.T) {
				f, start := newFixture(t, reply("task")), time.Now()
				f.objects[object] = c.answer
				got, name := f.newRun().resolve(ref), object[strings.LastIndex(object, "/")+1:]
				if took := time.Since(start); !strings.Contains(got, c.want) || !strings.Contains(got, name) || took < c.earliest || took > c.latest {
					t.Errorf("%s: got %q after %s, want %q", object, got, took, c.want)
				}
				equal(t, "downloads", f.requests.Load(), 0)
			})
		}
	}
}

func TestRunSurvivesShortAPIOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, start := newFixture(t, reply("task")), time.Now()
		f.objects["system/configmaps/"+featureFlagsConfigMap] = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if time.Since(start) < 40*time.Second {
				w.WriteHeader(http.StatusServiceUnavailable)
			} else {
				w.WriteHeader(http.StatusNotFound)
			}
		})
		equal(t, "content", f.newRun().resolve(httpRef, httpRef+"2"), "task task")
	})
}

func TestClusterResolverIsDisabledWhileItsConfigMapsCannotBeRead(t *testing.T) {
	for _, name := range []string{featureFlagsConfigMap, "cluster-resolver-config"} {
		for code, want := range map[int]time.Duration{http.StatusForbidden: 0, http.StatusServiceUnavailable: clusterSettingsGracePeriod} {
			synctest.Test(t, func(t *testing.T) {
				f := newFixture(t, nil)
				for range 2 { // each outage has its own grace period
					f.objects["system/configmaps/"+name] = status(code)
					start := time.Now()
					policy, err := f.clusterPolicy(t.Context())
					for ; err != nil; policy, err = f.clusterPolicy(t.Context()) {
						time.Sleep(time.Second)
					}
					equal(t, "delay", time.Since(start), want)
					equal(t, "names the ConfigMap", policy.Disabled != nil && strings.Contains(policy.Disabled.Error(), "system/"+name), true)
					f.configure(name, "")
					policy, err = f.clusterPolicy(t.Context())
					equal(t, "recovered", policy.Disabled == nil && err == nil, true)
					time.Sleep(settingsTTL)
				}
			})
		}
	}
}
