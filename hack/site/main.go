// Command site stages the manual for mdBook. hack/site/build.sh runs it in the repository's root.
//
// It copies the pages that docs/README.md lists, and everything that they link to. Each file keeps its path, so only links
// to source files change. It also writes SUMMARY.md, from which mdBook builds the navigation.
package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
)

func main() {
	out := flag.String("out", ".build/book/src", "directory for the staged files")
	source := flag.String("source", "", "URL that shows a file of the repository when the file's path is appended (default: copy the linked files)")
	flag.Parse()
	if err := run(*out, *source); err != nil {
		fmt.Fprintln(os.Stderr, "site:", err)
		os.Exit(1)
	}
}

func run(out, source string) error {
	files, err := stage(os.DirFS("."), source)
	if err != nil {
		return err
	}
	for name, text := range files {
		name = filepath.Join(out, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			return err
		}
	}
	return nil
}
