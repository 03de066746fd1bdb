package main

import (
	"cmp"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"millrace/test/util/hostedregistry"
	"millrace/test/util/require"
)

// A hostedTask gets the files of a digest, adds a file with this name, and stores the files.
type hostedTask func(t *testing.T, r *hostedregistry.Registry, digest, name string) hostedOutcome

type hostedOutcome struct {
	found           string // the names of the files that the task got
	digest, problem string
}

func loginFlags(t *testing.T, r *hostedregistry.Registry) []string {
	t.Helper()
	config := fmt.Sprintf(`{%q: {"username": %q, "password": %q}}`, r.Host, hostedregistry.User, hostedregistry.Password)
	return []string{"-creds_secrets_dir", filepath.Dir(require.TempFile(t, ".dockercfg", config)), "-docker-cfg=."}
}

// addFile checks the content of the files in dir, adds one, and returns the names of the others.
func addFile(t *testing.T, dir, name string) string {
	t.Helper()
	contentOf := func(name string) string { return strings.Repeat(name, 1000) }
	names := must(fs.Glob(os.DirFS(dir), "*"))
	for _, name := range names {
		require.Equal(t, require.ReadFile(t, filepath.Join(dir, name)), contentOf(name))
	}
	require.WriteFile(t, filepath.Join(dir, name), contentOf(name))
	return strings.Join(names, " ")
}

func cacheTask(t *testing.T, r *hostedregistry.Registry, digest, name string) hostedOutcome {
	t.Helper()
	p := newCachePod(t, r.Host+"/"+hostedregistry.Path, digest)
	p.flags = loginFlags(t, r)
	p.do(t, "restore")
	found := addFile(t, p.files(), name)
	report := p.do(t, "save")
	return hostedOutcome{found, report.Digest, report.Warning}
}

func workspaceTask(t *testing.T, r *hostedregistry.Registry, digest, name string) hostedOutcome {
	t.Helper()
	p := newPod(t.TempDir(), r.Host+"/"+hostedregistry.Path, digest, loginFlags(t, r)...)
	if _, err := run(t.Context(), p.args("pull")); err != nil {
		return hostedOutcome{problem: err.Error()}
	}
	found := addFile(t, p.files, name)
	message, err := run(t.Context(), p.args("push"))
	if err != nil {
		return hostedOutcome{found: found, problem: err.Error()}
	}
	return hostedOutcome{found: found, digest: digestIn(message)}
}

var hostedTasks = map[string]hostedTask{"cache": cacheTask, "workspace": workspaceTask}

// The subtests mostly wait for retries, so they all run at once. t.Parallel would run only one per CPU.
func TestFilesSurviveTheBriefFaultsOfHostedRegistries(t *testing.T) {
	var subtests sync.WaitGroup
	for _, profile := range hostedregistry.Profiles() {
		for fault, arrange := range map[string]func(*hostedregistry.Registry){
			"throttled blobs": func(r *hostedregistry.Registry) {
				r.FailOnce(hostedregistry.GetBlob, profile.Throttled)
				r.FailOnce(hostedregistry.StartUpload, profile.Throttled)
			},
			"throttled manifests": func(r *hostedregistry.Registry) {
				r.FailOnce(hostedregistry.GetManifest, profile.Throttled)
				r.FailOnce(hostedregistry.PutManifest, profile.Throttled)
			},
			"throttled login": func(r *hostedregistry.Registry) { r.FailOnce(hostedregistry.Login, profile.Throttled) },
			"server errors": func(r *hostedregistry.Registry) {
				r.FailOnce(hostedregistry.GetBlob, hostedregistry.Reply{Status: http.StatusServiceUnavailable, RetryAfter: "1"})
				r.FailOnce(hostedregistry.SendUpload, hostedregistry.Reply{Status: http.StatusBadGateway})
			},
			"dropped connections": func(r *hostedregistry.Registry) {
				r.DropOnce(hostedregistry.GetBlob)
				r.DropOnce(hostedregistry.PutManifest) // the tag exists then, and may be immutable
			},
			"tokens expire during transfers": func(r *hostedregistry.Registry) {
				r.DropOnce(hostedregistry.GetBlob)
				r.ExpireTokensAt(hostedregistry.GetBlob)
				r.ExpireTokensAt(hostedregistry.SendUpload)
				r.ExpireTokensAt(hostedregistry.FinishUpload)
			},
		} {
			for kind, task := range hostedTasks {
				subtests.Go(func() {
					t.Run(profile.Name+"/"+kind+"/"+fault, func(t *testing.T) {
						r := hostedregistry.Start(t, profile)
						first := task(t, r, "", "a")
						arrange(r)
						second := task(t, r, first.digest, "b")
						third := task(t, r, second.digest, "c")
						require.Equal(t, []string{cmp.Or(first.problem, second.problem, third.problem), second.found, third.found}, []string{"", "a", "a b"})
					})
				})
			}
		}
	}
	subtests.Wait()
}

func TestLastingFaultsOfHostedRegistriesNameTheirCause(t *testing.T) {
	var subtests sync.WaitGroup
	for _, profile := range hostedregistry.Profiles() {
		for state := range profile.States {
			want := map[hostedregistry.State]string{
				hostedregistry.Missing: "create the repository", hostedregistry.LoginExpired: "renew the login",
				hostedregistry.OverQuota: "has a quota or size limit", hostedregistry.LargeLayer: "has a quota or size limit",
				hostedregistry.Unscanned: "exempt the repository from policies",
			}[state]
			for kind, task := range hostedTasks {
				if state == hostedregistry.Missing && profile.CreatesOnLogin {
					continue // see TestCacheIsSavedAgainAfterQuayDeletesItsRepository
				}
				want := want
				if state == hostedregistry.Missing && profile.Name == "ECR" { // it hangs up, which is retried
					if want = "check that the repository ci/files exists"; kind == "workspace" {
						continue // that takes a minute, so package layers tests it with a fake clock
					}
				}
				subtests.Go(func() {
					t.Run(fmt.Sprint(profile.Name, "/", kind, "/", state), func(t *testing.T) {
						r, input := hostedregistry.Start(t, profile), ""
						if state == hostedregistry.Unscanned {
							input = task(t, r, "", "a").digest
						}
						r.Enter(state)
						failed := task(t, r, input, "b")
						require.Contains(t, failed.problem, want)
						r.Enter("")
						require.Equal(t, []string{failed.digest, task(t, r, input, "b").problem}, []string{"", ""})
					})
				})
			}
		}
	}
	subtests.Wait()
}

func TestCacheIsSavedAgainAfterQuayDeletesItsRepository(t *testing.T) {
	r := hostedregistry.Start(t, hostedregistry.Quay())
	cache, workspace := cacheTask(t, r, "", "a"), workspaceTask(t, r, "", "a")
	r.Enter(hostedregistry.Missing)

	reader := newCachePod(t, r.Host+"/"+hostedregistry.Path, cache.digest)
	reader.flags, reader.job.ReadOnly = loginFlags(t, r), true
	const hidden = "or has no such repository (HTTP 401 Unauthorized: UNAUTHORIZED: access to the requested resource is not authorized); check that"
	require.Contains(t, reader.do(t, "restore").Warning, hidden)
	require.Contains(t, workspaceTask(t, r, workspace.digest, "b").problem, hidden) // so the reader has not created the repository

	cache = cacheTask(t, r, cache.digest, "b")
	require.Equal(t, cache.problem, "not restored: the registry no longer has it")
	require.Equal(t, cacheTask(t, r, cache.digest, "c").found, "b")
}

func TestDeniedRestoreDoesNotReplaceACacheThatExists(t *testing.T) {
	profile := hostedregistry.Quay()
	profile.States["push only"] = []hostedregistry.Fault{{Request: hostedregistry.GetManifest, Reply: profile.States[hostedregistry.Missing][0].Reply}}
	r := hostedregistry.Start(t, profile)
	digest := cacheTask(t, r, "", "a").digest
	r.Enter("push only")
	denied := cacheTask(t, r, digest, "b")
	require.Contains(t, denied.problem, "not restored or saved: ")
	require.Equal(t, denied.digest, "")
}
