// Package testimage builds stand-ins for public images, and loads images into a devcluster.
package testimage

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// LoadGit loads stand-ins for the git images of the guides and of millrace init into the cluster. They contain this machine's git and Bash,
// and can clone over HTTP.
func LoadGit(tb testing.TB) {
	tb.Helper()
	programs := []string{"/usr/bin/git", "/usr/lib/git-core/git-remote-http", "/bin/bash"}
	files := map[string]string{"usr/share/git-core/templates/description": ""}
	for _, script := range []string{"git-submodule", "git-sh-setup", "git-sh-i18n"} {
		text, err := os.ReadFile("/usr/lib/git-core/" + script)
		if err != nil {
			tb.Fatal(err)
		}
		files["usr/lib/git-core/"+script] = string(text)
	}
	for _, command := range []string{"upload-pack", "receive-pack"} { // git starts these for a remote that is a directory
		files["usr/lib/git-core/git-"+command] = "#!/bin/sh\nexec git " + command + ` "$@"` + "\n"
	}
	image := Debian(tb, programs, files)
	Load(tb, image, "docker.io/alpine/git:v2.49.1")
	Load(tb, image, "docker.io/library/buildpack-deps:scm")
}

// Debian builds a stand-in for a public image, because the test cluster cannot download images. The image contains busybox, the
// given files, and the given programs from this machine with their libraries. The same arguments give the same digest.
func Debian(tb testing.TB, programs []string, files map[string]string) v1.Image {
	tb.Helper()
	check := func(err error) {
		tb.Helper()
		if err != nil {
			tb.Fatal(err)
		}
	}
	for _, program := range programs {
		if _, err := os.Stat(program); err != nil {
			tb.Fatalf("%v; install its Debian package with devcluster/install.sh", err)
		}
	}
	root := tb.TempDir()
	for name, text := range files {
		path := filepath.Join(root, name)
		check(os.MkdirAll(filepath.Dir(path), 0o755))
		check(os.WriteFile(path, []byte(text), map[bool]os.FileMode{false: 0o644, true: 0o755}[strings.HasPrefix(text, "#!")]))
	}
	const script = `cd "$0"
mkdir -p bin etc root tmp var/tmp
echo root:x:0:0::/root:/bin/sh >etc/passwd
echo root:x:0: >etc/group
cp --parents --dereference /bin/busybox "$@" .
cp --parents --dereference $(ldd "$@" | awk '/^\t/' | grep -o '/[^ ]*' | sort -u) .
for applet in $(bin/busybox --list); do [ -e "bin/$applet" ] || ln -s busybox "bin/$applet"; done
chmod -R a+rX .
chmod 1777 tmp var/tmp
tar --create --sort=name --mtime=@0 *`
	assemble := exec.CommandContext(tb.Context(), "sh", append([]string{"-ec", script, root}, programs...)...)
	assemble.Stderr = os.Stderr
	archive, err := assemble.Output()
	check(err)
	image, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{OS: "linux", Architecture: runtime.GOARCH, RootFS: v1.RootFS{Type: "layers"},
		Config: v1.Config{Cmd: []string{"sh"}, Env: []string{"PATH=/usr/bin:/bin"}}})
	check(err)
	image, err = mutate.AppendLayers(image, static.NewLayer(archive, types.DockerUncompressedLayer))
	check(err)
	return image
}

// WithDirectories adds directories of this machine to an image, and puts path first in its PATH. It leaves out their tests.
func WithDirectories(tb testing.TB, image v1.Image, path string, dirs ...string) v1.Image {
	tb.Helper()
	archive, err := exec.CommandContext(tb.Context(), "tar", append([]string{
		"--create", "--dereference", "--sort=name", "--mtime=@0", "--exclude=testdata", "--exclude=test", "--exclude=*_test.go",
	}, dirs...)...).Output()
	if err == nil {
		image, err = mutate.AppendLayers(image, static.NewLayer(archive, types.DockerUncompressedLayer))
	}
	if err == nil {
		image, err = mutate.Config(image, v1.Config{Cmd: []string{"sh"}, Env: []string{"PATH=" + path + ":/usr/bin:/bin"}})
	}
	if err != nil {
		tb.Fatal(err)
	}
	return image
}

// WithEnv sets variables, given as NAME=value, in an image's environment.
func WithEnv(tb testing.TB, image v1.Image, variables ...string) v1.Image {
	tb.Helper()
	file, err := image.ConfigFile()
	if err != nil {
		tb.Fatal(err)
	}
	config := file.Config.DeepCopy()
	for _, variable := range variables {
		name, _, _ := strings.Cut(variable, "=")
		config.Env = append(slices.DeleteFunc(config.Env, func(old string) bool { return strings.HasPrefix(old, name+"=") }), variable)
	}
	if image, err = mutate.Config(image, *config); err != nil {
		tb.Fatal(err)
	}
	return image
}

// Load gives an image a name in the devcluster of KUBECONFIG. The calling package must be a subdirectory of test.
func Load(tb testing.TB, image v1.Image, as string) {
	tb.Helper()
	dir, err := layout.Write(tb.TempDir(), mutate.AppendManifests(empty.Index, mutate.IndexAddendum{Add: image}))
	if err != nil {
		tb.Fatal(err)
	}
	load := exec.CommandContext(tb.Context(), "../../devcluster/load-image.sh", string(dir), as)
	load.Env = append(os.Environ(), "NAME="+filepath.Base(filepath.Dir(os.Getenv("KUBECONFIG"))))
	if out, err := load.CombinedOutput(); err != nil {
		tb.Fatalf("load %s: %v\n%s", as, err, out)
	}
}
