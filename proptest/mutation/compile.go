package mutation

import (
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// Build builds a program of the module with mutants in it. It writes further files beside bin.
func (m *Module) Build(bin, pkg string, mutants ...Mutant) error {
	return m.compile([]string{"build"}, bin, pkg, mutants)
}

// BuildTests is Build for the tests of a package.
func (m *Module) BuildTests(bin, pkg string, mutants ...Mutant) error {
	return m.compile([]string{"test", "-c", "-vet=off"}, bin, pkg, mutants)
}

func (m *Module) compile(command []string, bin, pkg string, mutants []Mutant) error {
	changed, err := m.Apply(mutants...)
	if err != nil {
		return err
	}
	return BuildWith(m.root, changed, bin, pkg, command...)
}

// BuildWith runs a command of go in the directory root, with the changed files in place of those on disk. It writes further files
// beside bin.
func BuildWith(root string, changed map[string][]byte, bin, pkg string, command ...string) error {
	replace := map[string]string{}
	for i, path := range slices.Sorted(maps.Keys(changed)) {
		replace[path] = fmt.Sprintf("%s.%d.go", bin, i)
		if err := os.WriteFile(replace[path], changed[path], 0o644); err != nil {
			return err
		}
	}
	data, err := json.Marshal(map[string]any{"Replace": replace})
	if err == nil {
		err = os.WriteFile(bin+".json", data, 0o644)
	}
	if err != nil {
		return err
	}
	cmd := exec.Command("go", append(command, "-overlay", bin+".json", "-o", bin, pkg)...)
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("it does not build: %w\n%s", err, out)
	}
	return nil
}

// Check reports the mutants that cannot be applied or do not compile. To be fast, it first tries many mutants
// together, each in another declaration. Only if that fails does it try them one by one.
func (m *Module) Check(mutants ...Mutant) error {
	var wrong []error
	var rounds []map[string]Mutant
	var found []Mutant
	for _, b := range mutants {
		p, err := m.find(b)
		if err != nil {
			wrong = append(wrong, fmt.Errorf("%s: %w", b.Name, err))
			continue
		}
		at := p.file.path + " " + p.in
		i := slices.IndexFunc(rounds, func(r map[string]Mutant) bool { _, taken := r[at]; return !taken })
		if i < 0 {
			i, rounds = len(rounds), append(rounds, map[string]Mutant{})
		}
		rounds[i][at] = b
		found = append(found, b)
	}
	c, err := m.newChecker(found)
	if err != nil {
		return errors.Join(append(wrong, err)...)
	}
	for _, r := range rounds {
		if c.check(slices.Collect(maps.Values(r))...) == nil {
			continue
		}
		for _, b := range r {
			if err := c.check(b); err != nil {
				wrong = append(wrong, fmt.Errorf("%s: %w", b.Name, err))
			}
		}
	}
	return errors.Join(wrong...)
}

// checker type-checks single packages with mutants, and uses all other packages unchanged.
type checker struct {
	m       *Module
	set     *token.FileSet
	imports types.Importer
}

func (m *Module) newChecker(mutants []Mutant) (*checker, error) {
	args := []string{"list", "-export", "-deps", "-f", "{{.ImportPath}} {{.Export}}"}
	for _, b := range mutants {
		if pkgs := "./" + b.Dir + "/..."; !slices.Contains(args, pkgs) {
			args = append(args, pkgs)
		}
	}
	cmd := exec.Command("go", args...)
	cmd.Dir = m.root
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	compiled := map[string]string{}
	for line := range strings.Lines(string(out)) {
		pkg, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		compiled[pkg] = file
	}
	set := token.NewFileSet()
	open := func(pkg string) (io.ReadCloser, error) { return os.Open(compiled[pkg]) }
	return &checker{m, set, importer.ForCompiler(set, "gc", open)}, nil
}

func (c *checker) check(mutants ...Mutant) error {
	changed, err := c.m.Apply(mutants...)
	if err != nil {
		return err
	}
	dirs := map[string]bool{}
	for path := range changed {
		dirs[filepath.Dir(path)] = true
	}
	for dir := range dirs {
		pkg, err := build.ImportDir(dir, 0)
		if err != nil {
			return err
		}
		var files []*ast.File
		for _, name := range pkg.GoFiles {
			path := filepath.Join(dir, name)
			var src any // nil: read the file from disk
			if text, ok := changed[path]; ok {
				src = text
			}
			f, err := parser.ParseFile(c.set, path, src, parser.SkipObjectResolution)
			if err != nil {
				return err
			}
			files = append(files, f)
		}
		conf := types.Config{Importer: c.imports}
		if _, err := conf.Check(pkg.Name, c.set, files, nil); err != nil {
			return err
		}
	}
	return nil
}
