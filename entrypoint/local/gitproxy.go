package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"millrace/internal/formats/redirect"
)

// This file is the server for the URLs that package redirect describes. It speaks the protocol of git daemon on standard input and output.

const lengthDigits = 4 // each packet starts with its length in hexadecimal

// readPacket returns a packet with its length.
func readPacket(r io.Reader) (string, error) {
	var digits [lengthDigits]byte
	if _, err := io.ReadFull(r, digits[:]); err != nil {
		return "", err
	}
	length, err := strconv.ParseUint(string(digits[:]), 16, 16)
	if err != nil {
		return "", fmt.Errorf("git sent an invalid packet: %w", err)
	}
	body := make([]byte, max(0, int(length)-lengthDigits)) // a length below 4 marks the end of a section
	_, err = io.ReadFull(r, body)
	return string(digits[:]) + string(body), err
}

// serveGit answers one connection. dir holds the repositories. If git asks for the user's commit, serveGit creates the file fetched.
func serveGit(dir, fetched string, stdin io.Reader, stdout io.Writer) error {
	request, err := readPacket(stdin)
	if errors.Is(err, io.EOF) { // the command line only checks that this program knows the command
		return nil
	} else if err != nil {
		return err
	}
	fields := strings.Split(request[lengthDigits:], "\x00") // "SERVICE PATH", the host, an empty field, and the protocol's version
	service, name, _ := strings.Cut(fields[0], " ")
	repository := filepath.Join(dir, strings.TrimSuffix(path.Join("/", name), ".git"))
	if service == "git-receive-pack" {
		return refuse(stdout, "millrace run does not let a step push to your repository; leave the task out with --skip, or guard it with a when expression")
	} else if _, err := os.Stat(filepath.Join(repository, "HEAD")); err != nil {
		return refuse(stdout, "millrace run has redirected this URL because it starts with your repository's, but has no such repository")
	}
	commits, err := os.ReadFile(filepath.Join(dir, redirect.CommitFile))
	if err != nil {
		return err
	}
	server := exec.Command("git", "upload-pack", repository) //nolint:noctx,gosec // the path is inside dir, and git ends the program
	if service == "git-upload-archive" {
		server.Args[1] = "upload-archive"
	}
	// Only the global configuration in dir can make every version of git accept files that another user owns.
	server.Env = []string{"HOME=" + dir}
	for _, name := range []string{"PATH", "GIT_EXEC_PATH", "LD_LIBRARY_PATH"} {
		server.Env = append(server.Env, name+"="+os.Getenv(name))
	}
	if i := slices.IndexFunc(fields, func(field string) bool { return strings.HasPrefix(field, "version=") }); i >= 0 {
		server.Env = append(server.Env, "GIT_PROTOCOL="+fields[i])
	}
	server.Stdout, server.Stderr = stdout, os.Stderr
	requests, err := server.StdinPipe()
	if err != nil {
		return err
	}
	go forwardRequests(requests, stdin, strings.Fields(string(commits)), fetched)
	return server.Run()
}

// forwardRequests copies packets until either side closes the connection.
func forwardRequests(server io.WriteCloser, client io.Reader, commits []string, fetched string) {
	defer server.Close()
	for {
		packet, err := readPacket(client)
		if err != nil {
			return
		}
		if words := strings.Fields(packet[lengthDigits:]); len(words) > 1 && words[0] == "want" && slices.Contains(commits, words[1]) {
			_ = os.WriteFile(fetched, nil, 0o644) // without the file, the command line says that no step fetched the commit
		}
		if _, err := io.WriteString(server, packet); err != nil {
			return
		}
	}
}

// refuse makes git fail with a message.
func refuse(w io.Writer, message string) error {
	_, err := fmt.Fprintf(w, "%04xERR %s", lengthDigits+len("ERR ")+len(message), message)
	return err
}
