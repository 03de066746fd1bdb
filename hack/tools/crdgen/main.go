// Command crdgen generates the CRDs of package crds from its Go types.
//
// It parses the types with controller-tools, trims the schemas of embedded Kubernetes types,
// removes CEL rules that exceed the API server's cost limit, and adds v1beta1. The output is
// deterministic. A separate module keeps these dependencies out of the controller.
package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
)

func main() {
	out := flag.String("out", filepath.Join("..", "..", "..", "crds"), "the folder of package crds")
	flag.Parse()
	if err := run(*out); err != nil {
		fmt.Fprintln(os.Stderr, "crdgen:", err)
		os.Exit(1)
	}
}

func run(out string) error {
	files, err := Generate(out)
	if err != nil {
		return err
	}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(out, name), content, 0o644); err != nil {
			return fmt.Errorf("write %s: %w", name, err)
		}
	}
	return nil
}
