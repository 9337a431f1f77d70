// Crossvet does what go vet does, for other systems than this one, without compiling anything.
//
//	crossvet [-tags TAGS] -for darwin/arm64,windows/amd64 PACKAGE…
//
// With GOOS set, go vet first compiles every dependency for that system, which takes minutes for each. Crossvet type-checks the
// packages and their tests from source, and runs vet's analyzers on them. Of other modules it reads only the declarations, so it
// does not know which of their functions wrap fmt.Printf; go vet for this system does.
package main

import (
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis/checker"
	"golang.org/x/tools/go/analysis/suite/vet"
	"golang.org/x/tools/go/packages"
)

func main() {
	log.SetFlags(0)
	tags := flag.String("tags", "", "build tags, separated by commas")
	platforms := flag.String("for", "", "GOOS/GOARCH pairs, separated by commas")
	flag.Parse()
	// Nearly all that is allocated stays in use until a platform is done, so frequent collections would find nothing.
	debug.SetGCPercent(400)
	debug.SetMemoryLimit(6 << 30)

	dir, err := os.Getwd()
	if err != nil {
		log.Fatal(err)
	}
	failed := false
	for platform := range strings.SplitSeq(*platforms, ",") {
		findings, count, err := check(dir, platform, *tags, flag.Args())
		if err != nil {
			log.Fatalf("%s: %v", platform, err)
		}
		for _, finding := range findings {
			fmt.Println(strings.TrimPrefix(finding, dir+string(filepath.Separator)))
		}
		fmt.Printf("  %s: %d packages, %d findings\n", platform, count, len(findings))
		failed = failed || len(findings) > 0
	}
	if failed {
		os.Exit(1)
	}
}

// check returns the compile errors of the packages or, if there are none, vet's diagnostics. count excludes test variants.
func check(dir, platform, tags string, patterns []string) (findings []string, count int, err error) {
	goos, goarch, ok := strings.Cut(platform, "/")
	if !ok {
		return nil, 0, fmt.Errorf("want GOOS/GOARCH")
	}

	own := dir + string(filepath.Separator)
	roots, err := packages.Load(&packages.Config{
		Mode:       packages.LoadAllSyntax | packages.NeedModule,
		Dir:        dir,
		Env:        append(os.Environ(), "GOOS="+goos, "GOARCH="+goarch, "CGO_ENABLED=0"),
		BuildFlags: []string{"-tags=" + tags},
		Tests:      true,
		ParseFile: func(fset *token.FileSet, name string, text []byte) (*ast.File, error) {
			return parse(fset, name, text, own)
		},
	}, patterns...)
	if err != nil {
		return nil, 0, err
	}

	// The loader also returns each package compiled with its tests, "P [P.test]", and its test binary, "P.test".
	for _, p := range roots {
		if p.ID == p.PkgPath && !strings.HasSuffix(p.ID, ".test") {
			count++
		}
	}
	if count == 0 {
		return nil, 0, fmt.Errorf("no package matches %q", patterns)
	}

	for p := range packages.Postorder(roots) {
		for _, e := range p.Errors {
			if e.Kind == packages.ListError || strings.HasPrefix(e.Pos, own) {
				findings = append(findings, e.Error())
			}
		}
		// parse empties the functions of other modules, which leaves unused imports there. Clear those errors, because the
		// analyzers would skip every package that depends on a package with errors.
		p.Errors = nil
		p.TypeErrors = nil
		p.IllTyped = false
	}

	if len(findings) == 0 {
		findings, err = analyze(roots)
	}
	slices.Sort(findings)
	return slices.Compact(findings), count, err
}

// analyze returns vet's diagnostics. Like go vet, it takes a package with its tests in place of the package alone.
func analyze(roots []*packages.Package) (findings []string, err error) {
	ids := map[string]bool{}
	for _, p := range roots {
		ids[p.ID] = true
	}
	roots = slices.DeleteFunc(roots, func(p *packages.Package) bool {
		isTestBinary := strings.HasSuffix(p.ID, ".test")
		hasTestVariant := ids[p.ID+" ["+p.ID+".test]"]
		return isTestBinary || hasTestVariant
	})
	graph, err := checker.Analyze(vet.Suite, roots, nil)
	if err != nil {
		return nil, err
	}
	for _, action := range graph.Roots {
		if action.Err != nil {
			return nil, fmt.Errorf("%s: %w", action, action.Err)
		}
		for _, d := range action.Diagnostics {
			findings = append(findings, fmt.Sprintf("%s: %s", action.Package.Fset.Position(d.Pos), d.Message))
		}
	}
	return findings, nil
}

// parse parses a file. Outside the path prefix own, it empties the function bodies, which saves most of the work.
func parse(fset *token.FileSet, name string, text []byte, own string) (*ast.File, error) {
	if strings.HasPrefix(name, own) {
		return parser.ParseFile(fset, name, text, parser.ParseComments|parser.SkipObjectResolution)
	}
	file, err := parser.ParseFile(fset, name, text, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	for _, decl := range file.Decls {
		if f, ok := decl.(*ast.FuncDecl); ok && f.Body != nil {
			f.Body.List = nil
		}
	}
	return file, nil
}
