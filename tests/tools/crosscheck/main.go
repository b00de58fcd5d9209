// Command crosscheck checks the types of packages for the system in GOOS and GOARCH. It compiles nothing, so it takes
// seconds where a build for another system takes minutes. It does not notice errors of the assembler or the linker.
//
//	go build -o crosscheck ./tests/tools/crosscheck && GOOS=windows ./crosscheck ./cmd/hadir
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// listed is a package as go list describes it.
type listed struct {
	ImportPath, Dir string
	Standard        bool
	GoFiles         []string
	ImportMap       map[string]string
}

func main() {
	if err := check(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func check(patterns []string) error {
	list := exec.Command("go", "list", "-deps", "-json=ImportPath,Dir,Standard,GoFiles,ImportMap")
	list.Args = append(list.Args, patterns...)
	list.Env, list.Stderr = append(os.Environ(), "CGO_ENABLED=0"), os.Stderr
	out, err := list.Output()
	if err != nil {
		return fmt.Errorf("go list: %w", err)
	}

	c := checker{files: token.NewFileSet(), done: map[string]*types.Package{"unsafe": types.Unsafe}}
	for in := json.NewDecoder(bytes.NewReader(out)); in.More(); { // dependencies come first
		var p listed
		if err := in.Decode(&p); err != nil {
			return err
		}
		if err := c.add(p); err != nil {
			return err
		}
	}
	return nil
}

type checker struct {
	files   *token.FileSet
	done    map[string]*types.Package
	renamed map[string]string // the vendored imports of the current package
}

// Import implements types.Importer.
func (c *checker) Import(path string) (*types.Package, error) {
	if vendored, ok := c.renamed[path]; ok {
		path = vendored
	}
	if p, ok := c.done[path]; ok {
		return p, nil
	}
	return nil, errors.New("go list did not name it")
}

// add checks a package whose imports are checked.
func (c *checker) add(p listed) error {
	if c.done[p.ImportPath] != nil {
		return nil
	}
	var files []*ast.File
	for _, name := range p.GoFiles {
		f, err := parser.ParseFile(c.files, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		files = append(files, f)
	}

	var found []error
	config := types.Config{
		Importer: c, Error: func(err error) { found = append(found, err) },
		// Their makers build these for each system, and they are most of the code.
		IgnoreFuncBodies: p.Standard || strings.HasPrefix(p.ImportPath, "modernc.org/"),
	}
	c.renamed = p.ImportMap
	c.done[p.ImportPath], _ = config.Check(p.ImportPath, c.files, files, nil) // found has all errors
	return errors.Join(found...)
}
