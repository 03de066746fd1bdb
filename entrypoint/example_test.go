package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// The second step's process starts first, but waits until the first step has finished.
func Example() {
	dir, _ := os.MkdirTemp("", "pod")
	defer func() { _ = os.RemoveAll(dir) }()
	in := func(name string) string { return filepath.Join(dir, name) }

	test := exec.Command(program, "-step", "1", "-run_dir", in("run"),
		"-termination_path", in("message-test"), "-stdout_path", in("log"),
		"-entrypoint", "echo", "--", "testing")
	build := exec.Command(program, "-step", "0", "-run_dir", in("run"),
		"-termination_path", in("message-build"), "-stdout_path", in("log"),
		"-entrypoint", "echo", "--", "building")

	_ = test.Start()
	fmt.Println("build:", build.Run())
	fmt.Println("test:", test.Wait())
	log, _ := os.ReadFile(in("log"))
	fmt.Print(string(log))
	// Output:
	// build: <nil>
	// test: <nil>
	// building
	// testing
}
