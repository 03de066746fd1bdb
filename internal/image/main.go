// Command image builds and pushes Millrace's container image without a container engine.
//
//	go -C internal/image run . -out DIR -version v0.1.0
//	go -C internal/image run . push DIR NAME
//
// DIR is an OCI layout, which crane, skopeo and ctr can also read. Use an absolute path,
// because -C changes the working directory.
//
// The build is reproducible: the digest depends only on the source, flags, CA bundle, Go
// release and SOURCE_DATE_EPOCH. The image runs as user 65532, and has no shell and no
// writable files.
//
// It is a separate module, so that its dependencies stay out of Millrace's go.mod.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
)

const usage = `usage: image -out DIR -version VERSION [flags]   build an OCI layout
       image push [-insecure] DIR NAME           push it to a registry`

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, os.Args[1:], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "image:", err)
		stop()
		os.Exit(1) //nolint:gocritic // the deferred stop was already called above
	}
}

func run(ctx context.Context, args []string, out io.Writer) error {
	if len(args) > 0 && args[0] == "push" {
		return runPush(ctx, args[1:], out)
	}
	return runBuild(ctx, args, out)
}

func runBuild(ctx context.Context, args []string, out io.Writer) error {
	var c buildConfig
	f := newFlagSet("image")
	f.StringVar(&c.outDir, "out", "", "`folder` for the OCI layout; one that is there is replaced")
	f.StringVar(&c.version, "version", "", "`version` of the programs and the image")
	f.StringVar(&c.revision, "revision", "", "`commit` that the source is at (optional)")
	f.StringVar(&c.sourceURL, "source", "", "`URL` of the source (optional)")
	f.StringVar(&c.tag, "tag", "", "`name` of the image in the layout (default: the version)")
	f.StringVar(&c.moduleDir, "module", "../..", "`folder` of the module millrace")
	f.StringVar(&c.caBundle, "ca", "", "`file` of CA certificates (default: this machine's)")
	platforms := f.String("platform", "linux/amd64,linux/arm64", "comma-separated `platforms`")
	if err := parseFlags(f, args, 0); err != nil {
		return err
	}
	if c.outDir == "" || c.version == "" {
		return errors.New("-out and -version are needed\n" + usage)
	}
	if c.tag == "" {
		c.tag = c.version
	}
	var err error
	if c.platforms, err = parsePlatforms(*platforms); err != nil {
		return err
	}
	if c.timestamp, err = sourceDate(os.Getenv("SOURCE_DATE_EPOCH")); err != nil {
		return err
	}
	return build(ctx, c, out)
}

func runPush(ctx context.Context, args []string, out io.Writer) error {
	f := newFlagSet("image push")
	insecure := f.Bool("insecure", false, "the registry speaks plain HTTP (on localhost it may anyway)")
	if err := parseFlags(f, args, 2); err != nil {
		return err
	}
	return push(ctx, f.Arg(0), f.Arg(1), *insecure, out)
}

func newFlagSet(name string) *flag.FlagSet {
	f := flag.NewFlagSet(name, flag.ContinueOnError)
	f.SetOutput(io.Discard) // run's caller prints the error
	return f
}

// parseFlags parses args and requires exactly wantArgs positional arguments.
func parseFlags(f *flag.FlagSet, args []string, wantArgs int) error {
	err := f.Parse(args)
	if err == nil && f.NArg() == wantArgs {
		return nil
	}
	if err == nil {
		err = fmt.Errorf("%d arguments, not %d", f.NArg(), wantArgs)
	}
	return fmt.Errorf("%w\n%s", err, usage)
}
