// Command apicompare lists the incompatible changes from each released API of a module to its source
// in the current directory. A released API is a file that "apidiff -m -w" of golang.org/x/exp wrote.
//
// That command reports a type as changed if it became an alias of a type in an internal package, and
// no longer compares its fields and methods. This one compares them.
package main

import (
	"archive/zip"
	"errors"
	"fmt"
	"go/token"
	"go/types"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/gcexportdata"
	"golang.org/x/tools/go/packages"
)

func main() {
	if err := run(os.Stdout, ".", os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "apicompare:", err)
		os.Exit(1)
	}
}

func run(out io.Writer, dir string, releases []string) error {
	current, err := loadSource(dir)
	if err != nil {
		return err
	}
	for _, file := range releases {
		released, err := readRelease(file, current.Path)
		if err != nil {
			return fmt.Errorf("read %s: %w", file, err)
		}
		for _, change := range apidiff.ModuleChanges(released, current).Changes {
			if change.Compatible {
				continue
			}
			if _, err := fmt.Fprintf(out, "%s: %s\n", filepath.Base(file), change.Message); err != nil {
				return err
			}
		}
	}
	return nil
}

// loadSource returns the public packages of the module in dir.
func loadSource(dir string) (*apidiff.Module, error) {
	loaded, err := packages.Load(&packages.Config{Dir: dir, Mode: packages.NeedName | packages.NeedTypes | packages.NeedModule}, "./...")
	if err != nil {
		return nil, err
	}
	if len(loaded) == 0 || packages.PrintErrors(loaded) > 0 {
		return nil, errors.New("the module does not compile")
	}
	module := &apidiff.Module{Path: loaded[0].Module.Path}
	for _, pkg := range loaded {
		if !isInternal(pkg.PkgPath) {
			adoptAliasedTypes(pkg.Types)
			module.Packages = append(module.Packages, pkg.Types)
		}
	}
	return module, nil
}

// adoptAliasedTypes treats each internal type that pkg exports through an alias as defined in pkg,
// which is how other modules see it.
func adoptAliasedTypes(pkg *types.Package) {
	for _, name := range pkg.Scope().Names() {
		alias, isAlias := pkg.Scope().Lookup(name).Type().(*types.Alias)
		if !isAlias || !token.IsExported(name) || alias.Obj().Pkg() != pkg {
			continue
		}
		target, isNamed := types.Unalias(alias).(*types.Named)
		if isNamed && target.Obj().Pkg() != nil && isInternal(target.Obj().Pkg().Path()) {
			*target.Obj() = *types.NewTypeName(target.Obj().Pos(), pkg, name, target)
		}
	}
}

// readRelease returns the public packages in file, a zip archive with an entry PATH.x for each package.
func readRelease(file, modulePath string) (module *apidiff.Module, err error) {
	archive, err := zip.OpenReader(file)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, archive.Close()) }()
	module = &apidiff.Module{Path: modulePath}
	for _, entry := range archive.File {
		path, isPackage := strings.CutSuffix(entry.Name, ".x")
		if !isPackage || isInternal(path) {
			continue
		}
		data, err := entry.Open()
		if err != nil {
			return nil, err
		}
		pkg, err := gcexportdata.Read(data, token.NewFileSet(), map[string]*types.Package{}, path)
		if err != nil {
			return nil, err
		}
		module.Packages = append(module.Packages, pkg)
	}
	if len(module.Packages) == 0 {
		return nil, errors.New("it has no public package")
	}
	return module, nil
}

func isInternal(path string) bool { return slices.Contains(strings.Split(path, "/"), "internal") }
