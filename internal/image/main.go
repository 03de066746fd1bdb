// Command image builds and pushes Millrace's container image without a container engine.
//
//	go -C internal/image run . -out DIR -version v0.1.0
//	go -C internal/image run . push DIR NAME
//	go -C internal/image run . archive DIR FILE REPOSITORY
//
// DIR is an OCI layout, which crane, skopeo and ctr can also read. Use an absolute path,
// because -C changes the working directory.
//
// ko builds one program per image, under /ko-app. This image has five, at paths that pods depend on.
//
// The build is reproducible: the digest depends only on the source, flags, CA bundle, Go
// release and SOURCE_DATE_EPOCH. The image runs as user 65532, and has no shell and no
// writable files.
//
// It is a separate module, so that its dependencies stay out of Millrace's go.mod.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

const usage = `usage: image -out DIR -version VERSION [flags]   build an OCI layout
       image push [-insecure] DIR NAME           push it to a registry
       image archive DIR FILE REPOSITORY         write it to a file that kind and minikube can load`

// buildConfig holds the flags of a build.
type buildConfig struct {
	outDir, moduleDir, caBundle       string
	version, revision, sourceURL, tag string
	fips140                           string
	platforms                         []v1.Platform
	timestamp                         time.Time // SOURCE_DATE_EPOCH, the timestamp of all files and layers
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx, os.Args[1:], os.Stdout)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "image:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string, out io.Writer) error {
	if len(args) > 0 && args[0] == "push" {
		return push(ctx, args[1:], out)
	}
	if len(args) > 0 && args[0] == "archive" {
		return writeArchive(args[1:], out)
	}
	var c buildConfig
	f := flag.NewFlagSet("image", flag.ContinueOnError)
	f.StringVar(&c.outDir, "out", "", "`directory` for the OCI layout; an existing layout is replaced")
	f.StringVar(&c.version, "version", "", "`version` of the binaries and the image")
	f.StringVar(&c.revision, "revision", "", "source `commit` to record in an image label (optional)")
	f.StringVar(&c.sourceURL, "source", "", "source `URL` to record in an image label (optional)")
	f.StringVar(&c.tag, "tag", "", "`name` of the image in the layout (default: the version)")
	f.StringVar(&c.moduleDir, "module", "../..", "root `directory` of the millrace module")
	f.StringVar(&c.caBundle, "ca", "", "`file` of CA certificates to include (default: the host's CA bundle)")
	f.StringVar(&c.fips140, "fips140", "", "run the image's programs in Go's FIPS 140 `mode`: on or only (optional)")
	platforms := f.String("platform", "linux/amd64,linux/arm64", "comma-separated `platforms` to build for")
	if err := parseFlags(f, args, 0); err != nil {
		return err
	}
	if c.outDir == "" || c.version == "" {
		return errors.New("-out and -version are required\n" + usage)
	}
	if c.fips140 != "" && c.fips140 != "on" && c.fips140 != "only" {
		return fmt.Errorf("unknown FIPS 140 mode %q; use on or only", c.fips140)
	}
	for platform := range strings.SplitSeq(*platforms, ",") {
		p, err := v1.ParsePlatform(platform)
		if err != nil || p.OS != "linux" || p.Architecture == "" {
			return fmt.Errorf("unsupported platform %q; use linux/ARCHITECTURE, because the entrypoint needs Linux", platform)
		}
		c.platforms = append(c.platforms, *p)
	}
	seconds, err := strconv.ParseInt(cmp.Or(os.Getenv("SOURCE_DATE_EPOCH"), "0"), 10, 64)
	if err != nil {
		return fmt.Errorf("parse SOURCE_DATE_EPOCH: %w", err)
	}
	c.tag, c.timestamp = cmp.Or(c.tag, c.version), time.Unix(seconds, 0).UTC()
	return build(ctx, c, out)
}

// push uploads an OCI layout to a registry, with the credentials from `docker login`.
func push(ctx context.Context, args []string, out io.Writer) error {
	f := flag.NewFlagSet("image push", flag.ContinueOnError)
	insecure := f.Bool("insecure", false, "allow plain HTTP to the registry (always allowed for localhost)")
	if err := parseFlags(f, args, 2); err != nil {
		return err
	}
	index, err := readLayout(f.Arg(0))
	if err != nil {
		return err
	}
	var options []name.Option
	var transport http.RoundTripper = requireTLS{remote.DefaultTransport}
	if *insecure {
		options, transport = append(options, name.Insecure), remote.DefaultTransport
	}
	ref, err := name.ParseReference(f.Arg(1), options...)
	if err != nil {
		return err
	}
	err = remote.WriteIndex(ref, index, remote.WithContext(ctx), remote.WithAuthFromKeychain(authn.DefaultKeychain), remote.WithTransport(transport))
	if err != nil {
		return fmt.Errorf("pushing %s: %w", ref, err)
	}
	digest, err := index.Digest()
	if err != nil {
		return err
	}
	return printRow(out, "pushed", ref.Context().Name()+"@"+digest.String()+"  "+ref.Identifier())
}

// requireTLS blocks plain HTTP to other machines. go-containerregistry would fall back to it for any private address.
type requireTLS struct{ next http.RoundTripper }

func (t requireTLS) RoundTrip(req *http.Request) (*http.Response, error) {
	if host := req.URL.Hostname(); req.URL.Scheme == "http" && host != "localhost" && !net.ParseIP(host).IsLoopback() {
		return nil, fmt.Errorf("%s may not be reached over plain HTTP; to allow that, add INSECURE=1 to make push", req.URL.Host)
	}
	return t.next.RoundTrip(req)
}

// parseFlags parses args and requires exactly wantArgs positional arguments.
func parseFlags(f *flag.FlagSet, args []string, wantArgs int) error {
	f.SetOutput(io.Discard) // main prints the error
	if err := f.Parse(args); err != nil {
		return fmt.Errorf("%w\n%s", err, usage)
	}
	if f.NArg() != wantArgs {
		return fmt.Errorf("expected %d arguments, got %d\n%s", wantArgs, f.NArg(), usage)
	}
	return nil
}

func printRow(out io.Writer, label, text string) error {
	_, err := fmt.Fprintf(out, "%-14s %s\n", label, text)
	return err
}
