// Command imgserver is the registry of a devcluster. It serves every pull
// from one OCI layout on disk, so that a node can run pods offline.
//
//	imgserver load ──▶ folder (OCI layout)          kubelet ─ containerd ─┐ mirror of every registry
//	imgserver serve ─▶   index.json  name ─▶ digest ◀── imgserver serve ◀─┤
//	  (base images)      blobs/      digest ─▶ bytes                      └ pods, as a plain registry
//
// Names resolve as follows:
//
//  1. A loaded name resolves to the image loaded last. The layout is read on
//     every request, so loading needs no restart.
//  2. Any other name resolves to the base image (busybox and bash), or to the pause
//     image if its last element is "pause". For tests, a name that contains "no-such"
//     is not found, and one that contains "slow-pull" takes three seconds to resolve.
//  3. A digest resolves to exactly that content, or is not found.
//  4. A replaced image stays available by digest, so a pull in flight completes.
//
// It implements only the pull part of the OCI distribution specification, without authentication.
//
// CRI-O and Docker have no mirror for every registry. For them, -listen-tls makes imgserver an HTTPS proxy that answers for every host itself.
package main

import (
	"crypto/tls"
	"errors"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"time"
)

const usage = `usage:
  imgserver serve -images DIR -listen ADDR -pause FILE   serve image pulls
  imgserver load  -images DIR LAYOUT NAME                load an image from an OCI layout`

func main() {
	if len(os.Args) < 2 {
		log.Fatal(usage)
	}
	var err error
	switch os.Args[1] {
	case "serve":
		err = runServe(os.Args[2:])
	case "load":
		err = runLoad(os.Args[2:])
	default:
		err = errors.New(usage)
	}
	if err != nil {
		log.Fatal("imgserver: ", err)
	}
}

func runServe(args []string) error {
	flags := flag.NewFlagSet("serve", flag.ExitOnError)
	images := flags.String("images", "images", "`folder` of the OCI layout, created if missing")
	listen := flags.String("listen", "127.0.0.1:5000", "`address` to listen on")
	pause := flags.String("pause", "pause", "`file` of the pause program")
	listenTLS := flags.String("listen-tls", "", "`address` at which to serve HTTPS for every host; CONNECT requests lead there")
	caFile := flags.String("ca", "", "`file` of the CA's certificate, for -listen-tls")
	caKeyFile := flags.String("ca-key", "", "`file` of the CA's key, for -listen-tls")
	if err := flags.Parse(args); err != nil {
		return err
	}
	s, err := openStore(*images)
	if err != nil {
		return err
	}
	if err := putBaseImages(s, *pause); err != nil {
		return fmt.Errorf("building the base images: %w", err)
	}
	handler := registry{store: s, slowPull: 3 * time.Second, tlsAddress: *listenTLS}
	failed := make(chan error, 2)
	if *listenTLS != "" {
		ca, err := tls.LoadX509KeyPair(*caFile, *caKeyFile)
		if err != nil {
			return fmt.Errorf("loading the CA: %w", err)
		}
		server := http.Server{Addr: *listenTLS, Handler: handler, TLSConfig: asEveryHost(ca), ReadHeaderTimeout: 10 * time.Second}
		go func() { failed <- server.ListenAndServeTLS("", "") }()
	}
	server := http.Server{Addr: *listen, Handler: handler, ReadHeaderTimeout: 10 * time.Second}
	go func() { failed <- server.ListenAndServe() }()
	return <-failed
}

func runLoad(args []string) error {
	flags := flag.NewFlagSet("load", flag.ExitOnError)
	images := flags.String("images", "images", "`folder` of the OCI layout, created if missing")
	if err := flags.Parse(args); err != nil {
		return err
	}
	if flags.NArg() != 2 {
		return errors.New(usage)
	}
	s, err := openStore(*images)
	if err != nil {
		return err
	}
	loaded, err := load(s, flags.Arg(0), flags.Arg(1))
	if err != nil {
		return fmt.Errorf("loading %s: %w", flags.Arg(0), err)
	}
	fmt.Println(loaded.Name())
	return nil
}
