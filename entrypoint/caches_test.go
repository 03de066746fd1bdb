package main

import (
	"os"
	"testing"
)

func TestToolIsPointedAtItsCacheAndTheFilesAreShared(t *testing.T) {
	p := newPod(t)
	dir := p.path("caches", "maven")
	p.must(os.MkdirAll(dir, 0o755))
	c := p.withHome("source", `echo $MAVEN_OPTS $PIP_REFRESH_PACKAGE; umask 077; touch `+dir+`/new`,
		"-cache_root", p.path("caches"), "-cache", "maven="+dir, "-cache", "wheels="+p.path(".cache/pip/http-v2"))
	c.Env = append(c.Env, "MAVEN_OPTS=-Xmx1g")
	equal(t, "variables", c.wantExit(0).stdout.String(), "-Dmaven.repo.local="+dir+" -Xmx1g :all:\n")
	info, err := os.Stat(dir + "/new")
	p.must(err)
	equal(t, "mode", info.Mode().String(), "-rw-rw-rw-")
	_, err = os.Stat(p.path(".cache/pip/http-v2")) // a cache's directory exists even without a volume
	p.must(err)
}
