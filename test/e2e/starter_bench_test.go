//go:build e2e

package e2e

import (
	"crypto/rand"
	"fmt"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"millrace/test/util/remotes"
	"millrace/test/util/testcluster"
	"millrace/test/util/testimage"
)

// A starterSide runs one program's starter on one cluster, with the values of a push. It leaves out the annotations of Pipelines-as-Code,
// with which only that program can start a run that saves caches.
type starterSide struct {
	buildCluster

	yaml, url string
	git       *remotes.Host
}

// BenchmarkStarter times the file of "millrace init" from its creation to its verdict. It alternates with the file of the program that
// BASELINE names, and with the same file on the Tekton that TEKTON names.
func BenchmarkStarter(b *testing.B) {
	for _, language := range []string{"go", "npm"} {
		b.Run(language, func(b *testing.B) {
			ours, sides := program(b), map[string]*starterSide{}
			sides["ours"] = newStarterSide(b, language, os.Getenv("KUBECONFIG"))
			sides["ours"].initialize(b, language, ours)
			if baseline := os.Getenv("BASELINE"); baseline != "" {
				sides["baseline"] = new(*sides["ours"])
				sides["baseline"].initialize(b, language, baseline)
			}
			if kubeconfig := os.Getenv("TEKTON"); kubeconfig != "" {
				sides["tekton"] = newStarterSide(b, language, kubeconfig)
				sides["tekton"].tune(b)
				sides["tekton"].initialize(b, language, ours)
			}
			reportMedians(b, 3, func(int) map[string]float64 {
				seconds, branch := map[string]float64{}, strings.ToLower(rand.Text())
				for name, side := range sides { // in random order
					if name != "tekton" { // it has no cache, so each of its runs is alike
						seconds[name+"-cold-red-s"] = side.check(b, name+branch, false)
						seconds[name+"-after-red-s"] = side.check(b, name+branch, true)
					}
					seconds[name+"-warm-s"] = side.check(b, name+branch, true)
				}
				for name := range sides {
					seconds["warm-to-"+name] = seconds["ours-warm-s"] / seconds[name+"-warm-s"]
				}
				return seconds
			})
		})
	}
}

func toolImage(b *testing.B, language string) v1.Image {
	b.Helper()
	root := func(program string) string {
		return filepath.Dir(filepath.Dir(benchShell(b, "", "realpath $(which "+program+")")))
	}
	if language == "go" {
		return testimage.WithDirectories(b, testimage.Debian(b, []string{"/usr/bin/git", "/bin/bash", "/bin/grep"}, nil), root("go")+"/bin", root("go"))
	}
	image := testimage.Debian(b, []string{"/usr/bin/env", "/bin/bash", root("node") + "/bin/node"}, map[string]string{
		"usr/local/bin/npm": "#!/bin/sh\nexec node " + root("npm") + "/bin/npm-cli.js \"$@\"\n",
	})
	return testimage.WithDirectories(b, image, "/usr/local/bin:"+root("node")+"/bin", root("npm"))
}

func newStarterSide(b *testing.B, language, kubeconfig string) *starterSide {
	b.Helper()
	dir := b.TempDir()
	benchShell(b, "", "testdata/builds/sources.sh starter-"+language+" "+dir)
	s := &starterSide{buildCluster: newBuildCluster(b, kubeconfig, dir, nil), git: remotes.New(b)}
	s.url = "http://" + serveOnNode(b, s.git) + "/repo"
	testimage.LoadGit(b)
	testimage.Load(b, toolImage(b, language), "localhost/"+language+":tools")
	benchShell(b, "", fmt.Sprintf(`cp -a %s/repo/. %s; cd %[2]s; find . -maxdepth 1 -type f -exec sed -i s/MIRROR/%s/g {} +
		k create secret generic git-auth --from-literal=.gitconfig= --from-literal=.git-credentials=https://git:made-up-token@git.example.com
		k annotate serviceaccount default millrace.dev/cache-repository=%s/caches`, dir, s.git.Dir, s.mirror, s.host))
	return s
}

func (s *starterSide) initialize(b *testing.B, language, program string) {
	b.Helper()
	yaml := benchShell(b, "", "cd "+s.git.Dir+"; "+program+" init 2>/dev/null; grep -v pipelinesascode.tekton.dev/ .tekton/ci.yaml; rm -r .tekton")
	s.yaml = strings.NewReplacer(
		"{{ repo_url }}", s.url, "{{ source_url }}", s.url, "{{ source_branch }}", "main", "{{ git_auth_secret }}", "git-auth", "{{ target_branch }}", "main",
		"env: [{name: HOME", "env: [{name: GOPROXY, value: 'http://"+s.mirror+"'}, {name: HOME",
	).Replace(regexp.MustCompile(`docker.io/library/(golang|node):[\w.]+`).ReplaceAllString(yaml, "localhost/"+language+":tools"))
}

// check commits an edit whose last test passes or fails, and returns the seconds that its run takes. Each branch starts with an empty cache.
func (s *starterSide) check(b *testing.B, branch string, passes bool) float64 {
	b.Helper()
	b.Setenv("KUBECONFIG", s.kubeconfig)
	commit := s.git.Commit(map[string]string{"zz/edit.txt": fmt.Sprintln(passes, rand.Text())})
	manifest := strings.NewReplacer("{{ revision }}", commit, "  annotations:\n", "  annotations:\n    millrace.dev/cache-branch: "+branch+"\n").Replace(s.yaml)
	if err := testcluster.Sleep(b.Context(), mathrand.N(time.Second)); err != nil { // see buildCluster.run
		b.Fatal(err)
	}
	start := time.Now()
	benchShell(b, manifest, "k create -f -; k wait pipelinerun/ci --for=jsonpath={.status.completionTime} --timeout=30m")
	seconds := time.Since(start).Seconds()
	reports := benchShell(b, "", fmt.Sprintf(`
k wait pipelinerun/ci --for=condition=Succeeded=%t --timeout=0 >/dev/null || { k get taskruns; k logs -l tekton.dev/taskRun --all-containers; false; } >&2
k get taskruns -o jsonpath='{.items[*].status.annotations.millrace\.dev/cache-reports} {.items[*].status.steps[*].terminated.finishedAt}'
k delete pipelinerun ci --cascade=foreground >/dev/null; sync`, passes))
	fmt.Printf("%.8s %t %s %.1f s %s\n", branch, passes, start.UTC().Format(time.TimeOnly), seconds, reports)
	if strings.Contains(reports, `"warning"`) {
		b.Fatal("a cache was not restored or saved")
	}
	return seconds
}
