package buildtools

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

func TestSweepRemovesOnlyWhatCanHideAChange(t *testing.T) {
	const (
		npm   = `w index-v5/a '0 {"key":"cache:https://r/lib"}'; w index-v5/b '0 {"key":"cache:https://r/lib-1.tgz"}'; w content-v2/c 1`
		maven = `w g/a/1/a-1.jar 1; w g/a/1/_remote.repositories 'a-1.jar>central='; w g/a/maven-metadata-central.xml 1; w g/a/resolver-status.properties 1
			w g/a/2/a-2.jar 1; w g/a/2/_remote.repositories 'a-2.jar>='; w g/a/3/a-3.jar 1; w g/a/4/a-4.pom.lastUpdated 1
			w g/a/5-SNAPSHOT/a-5-20200101.000000-1.jar 1; w g/a/5-SNAPSHOT/_remote.repositories 'a-5-20200101.000000-1.jar>team='`
	)
	for _, test := range []struct {
		name        string
		chosen      bool
		files, want string
	}{
		{"npm", true, npm, "content-v2/c index-v5/b"},
		{"home", false, "mkdir -p .npm/_cacache; cd .npm/_cacache; " + npm, ".npm/_cacache/content-v2/c .npm/_cacache/index-v5/b"},
		{"link", false, "mkdir -p x/y; ln -s x/y _cacache; cd x/y; w index-v5/a 1", "x/y/index-v5/a"},
		{"maven", true, maven, "g/a/1/_remote.repositories g/a/1/a-1.jar"},
		{
			"m2", false, "w wrapper/dists/maven/lib/core.jar 1; mkdir repository; cd repository; " + maven,
			"repository/g/a/1/_remote.repositories repository/g/a/1/a-1.jar wrapper/dists/maven/lib/core.jar",
		},
		{
			"deps", false, "w files-2.1/a 1; w metadata-2.107/module-versions.bin 1; w metadata-2.107/resource-at-url.bin 1",
			"files-2.1/a metadata-2.107/resource-at-url.bin",
		},
		{"pip", true, "w http/a 1; w http-v2/a 1; w wheels/a 1", "http-v2/a http/a"},
		{"pnpm", true, "w v11/files/a 1; w v11/index.db 1; w v11/links/a 1; w v3/host+a/b 1; w other 1", "v11/files/a v11/index.db"},
		{"yarn", true, "w v6/a/b 1; w a.zip 1; w lock 1", "a.zip v6/a/b"},
		{"uv", true, "w archive-v0/a 1; w wheels-v6/a 1; w sdists-v9/a 1; w simple-v20/a 1", "archive-v0/a wheels-v6/a"},
		{"poetry", true, "w artifacts/1/a.whl 1; w artifacts/2/b.tar.gz 1; w artifacts/2/b.whl 1; w virtualenvs/a 1", "artifacts/1/a.whl artifacts/2/b.tar.gz"},
		{"ccache", true, "w ccache.conf 1; w a/b 1", "a/b"},
		{"go-mod", true, "w cache/vcs/a 1; w cache/download/a 1", "cache/download/a"},
		{"go-mod", true, "w x/vcs/a 1; ln -s x cache", "x/vcs/a"},
		{"gocache", false, "w README 1; w 00/a-a 1; w 00/a-d 1; w ff/b-d/program 1", "00/a-a 00/a-d README testexpire.txt"},
		{"cargo", false, "w src/a 1; w wheels/a 1; w g/a/3/a-3.jar 1", "g/a/3/a-3.jar src/a wheels/a"},
	} {
		dir := t.TempDir()
		filetest.Shell(t, dir, test.files)
		require.NoError(t, Sweep(test.name, dir, test.chosen))
		if got := filetest.Shell(t, dir, "find . -type f | cut -c3- | LC_ALL=C sort | xargs"); got != test.want+"\n" {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

func TestGoOutputIsKeptOnlyIfGoKnowsItsInputs(t *testing.T) {
	object := func(flags byte, source string) string {
		return "go object linux amd64\n\n!\n\x00go120ld12345678" + string([]byte{flags, 0, 0, 0}) + source
	}
	archive := func(members ...string) string {
		text := archiveMagic
		for i := 0; i < len(members); i += 2 {
			text += fmt.Sprintf("%-48s%-10d`\n%s%s", members[i], len(members[i+1]), members[i+1], strings.Repeat("\x00", len(members[i+1])%2))
		}
		return text
	}
	const assembly, standard = 4, 16
	downloaded := object(assembly, Root+"/go-mod/example.test/lib@v1.0.0/a.s")
	for name, test := range map[string]struct {
		content string
		want    bool
	}{
		"pure Go":               {archive("__.PKGDEF", "odd", "_go_.o", object(0, "")), false},
		"cgo":                   {archive("__.PKGDEF", "odd", "_go_.o", object(0, ""), "_x001.o", "ELF"), true},
		"own assembly":          {archive("_go_.o", object(0, ""), "a.o", object(assembly, "/workspace/a.s")), true},
		"downloaded assembly":   {archive("_go_.o", object(0, ""), "a.o", downloaded), false},
		"downloaded cgo":        {archive("_go_.o", object(0, ""), "a.o", downloaded, "_x001.o", Root+"/go-mod/"), true},
		"the standard library":  {archive("_go_.o", object(standard, ""), "_x001.o", "ELF"), false},
		"runtime/cgo":           {archive("_go_.o", strings.Repeat("cgo_ldflag ", 600)+object(standard, ""), "_x001.o", "ELF"), false},
		"an unknown format":     {archive("_go_.o", strings.Replace(object(standard, ""), "120", "199", 1), "_x001.o", "ELF"), true},
		"a package's index":     {"go index v2\n\x00\x00\x00\x00\x01\x00\x00\x00", true},
		"a module's index":      {"go index v2\n\x00\x00\x00\x00\x02\x00\x00\x00", false},
		"the compiler's output": {"", false},
	} {
		file := filepath.Join(t.TempDir(), "a-d")
		require.NoError(t, os.WriteFile(file, []byte(test.content), 0o600))
		if got := hasUnknownInputs(file); got != test.want {
			t.Errorf("%s: got %t, want %t", name, got, test.want)
		}
	}
}
