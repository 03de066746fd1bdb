package server

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"time"
)

// specEnv is the environment variable that passes the Spec to the server, which runs in a child process.
const specEnv = "MILLRACE_BENCH_SERVER"

// Main runs the server and exits if Start launched this process. Call it first in main or TestMain.
func Main() {
	text, child := os.LookupEnv(specEnv)
	if !child {
		return
	}
	if err := serve(text); err != nil {
		fmt.Fprintln(os.Stderr, "bench server:", err)
		os.Exit(1)
	}
	os.Exit(0)
}

// serve runs the server until stdin closes, which also happens when the parent process exits.
func serve(text string) error {
	var spec Spec
	if err := json.Unmarshal([]byte(text), &spec); err != nil {
		return err
	}
	h, err := newHandler(spec)
	if err != nil {
		return err
	}
	l, err := new(net.ListenConfig).Listen(context.Background(), "tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	s := &http.Server{Handler: h, ReadHeaderTimeout: time.Minute}
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		_ = s.Close()
	}()
	scheme := "http"
	if !spec.Plain {
		scheme = "https"
		own, err := certificate()
		if err != nil {
			return fmt.Errorf("create a TLS certificate: %w", err)
		}
		s.TLSConfig = &tls.Config{Certificates: []tls.Certificate{own}, MinVersion: tls.VersionTLS13}
	}
	fmt.Printf("%s://%s\n", scheme, l.Addr())
	if spec.Plain {
		err = s.Serve(l)
	} else {
		err = s.ServeTLS(l, "", "")
	}
	if !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// A Server is a fake API server running in a child process.
type Server struct {
	Spec
	// URL is the server's address, for use as rest.Config.Host.
	URL string

	command *exec.Cmd
	stdin   io.Closer
	client  *http.Client
}

// Start launches the server and waits until it is listening. The caller must call Close.
func Start(ctx context.Context, spec Spec) (*Server, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	text, err := json.Marshal(spec)
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, program)
	cmd.Env = append(os.Environ(), specEnv+"="+string(text))
	cmd.Stderr = os.Stderr
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("start the server: %w", err)
	}
	unchecked := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}} //nolint:gosec // The server is a local child process.
	s := &Server{Spec: spec, command: cmd, stdin: stdin, client: &http.Client{Timeout: time.Minute, Transport: unchecked}}
	address, err := bufio.NewReader(stdout).ReadString('\n')
	if err != nil {
		s.Close()
		return nil, fmt.Errorf("read the server's address from its stdout: %w", err)
	}
	s.URL = strings.TrimSpace(address)
	return s, nil
}

// Begin sends the prepared events to every open watch.
func (s *Server) Begin(ctx context.Context) error {
	_, err := s.request(ctx, http.MethodPost, "/begin")
	return err
}

// Expire ends every open watch with a 410 error.
func (s *Server) Expire(ctx context.Context) error {
	_, err := s.request(ctx, http.MethodPost, "/expire")
	return err
}

// Count returns the number of requests that the server has received.
func (s *Server) Count(ctx context.Context) (Count, error) {
	var c Count
	raw, err := s.request(ctx, http.MethodGet, "/count")
	if err != nil {
		return c, err
	}
	if err := json.Unmarshal(raw, &c); err != nil {
		return c, fmt.Errorf("decode the server's request counts: %w", err)
	}
	return c, nil
}

func (s *Server) request(ctx context.Context, method, path string) ([]byte, error) {
	r, err := http.NewRequestWithContext(ctx, method, s.URL+path, nil)
	if err != nil {
		return nil, err
	}
	answer, err := s.client.Do(r)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	return io.ReadAll(answer.Body)
}

// Close stops the child process and waits for it to exit.
func (s *Server) Close() {
	s.client.CloseIdleConnections()
	_ = s.stdin.Close()
	_ = s.command.Wait() // the exit status does not affect the measurements
}
