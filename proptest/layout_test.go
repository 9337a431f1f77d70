package proptest

import (
	"errors"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/usherhq/usher"

// layers defines the layers of the module: a package may import packages of its own top directory and of
// lower floors. Directories on floor 0 do not import each other.
var layers = map[string]int{
	"docs": 0, "shard": 0, "waitroom": 0, "raftfsm": 1, "engine": 2, "transport": 3, "cmd": 4, "proptest": 5,
}

// helpers gives each package of the root internal/ the top directory whose rules it follows: it may import what that directory may, and
// be imported from there and above.
var helpers = map[string]string{
	"auditlog": "engine",
	"charset":  "transport", "errcode": "engine", "fakestripe": "engine", "fastpath": "transport", "guard": "engine", "jsonread": "engine", "keyboard": "engine",
	"jsonsize": "engine", "saga": "engine", "serving": "engine", "storeurl": "engine", "timing": "engine",
}

// forbiddenImports are the packages that a deterministic state machine must not import.
var forbiddenImports = []string{"context", "crypto/rand", "log", "math/rand", "net", "os", "runtime", "sync", "syscall", "time", "unsafe"}

// commonImports are packages below floor 0, which all others may import.
var commonImports = []string{
	module + "/shard/frame", module + "/shard/table", module + "/shard/fields", module + "/shard/opcode", module + "/shard/network",
}

// allowedGenerators lists exceptions to forbiddenImports: random generators to which the state machine gives the key.
// TestGeneratorsAreKeyed checks that nothing else of these packages is used.
var allowedGenerators = map[string]string{"waitroom": "math/rand/v2"}

// allowedLibraries lists the libraries that packages of floor 0 may import. No replicated state depends on them.
var allowedLibraries = map[string]string{module + "/shard/spelling": "golang.org/x/text/unicode/norm"}

// soleImporter maps a library to the only directory that may import it, apart from proptest.
var soleImporter = map[string]string{
	"github.com/hashicorp/":      "raftfsm",
	"go.etcd.io/":                "raftfsm",
	"github.com/gorilla/":        "transport",
	"github.com/alecthomas/kong": "cmd",

	"go.opentelemetry.io/otel/sdk":        "cmd", // applications that embed Usher bring their own
	"go.opentelemetry.io/otel/exporters/": "cmd",
}

// websocketClients may import gorilla too: they play the API's callers, which are outside of all layers.
var websocketClients = []string{module + "/cmd/usher/internal/tools/crowd", module + "/cmd/usher/internal/tools/bench"}

// TestImportsPointDown checks that all imports follow the layers in docs/internals/architecture.md.
func TestImportsPointDown(t *testing.T) {
	seen := map[string]bool{}
	for _, p := range listPackages(t) {
		from, ok := folder(p.ImportPath)
		if !ok {
			t.Errorf("%s is in an unknown folder: add it to layers or helpers", p.ImportPath)
			continue
		}
		seen[from] = true
		for _, path := range p.Imports {
			checkImport(t, p.ImportPath, from, path)
		}
		for _, path := range slices.Concat(p.TestImports, p.XTestImports) {
			if to, ok := folder(path); ok && to == "proptest" && from != to {
				t.Errorf("a test of %s imports %s: only proptest may import proptest", p.ImportPath, path)
			}
		}
	}
	for _, need := range []string{"shard", "waitroom", "raftfsm", "engine", "transport"} {
		if !seen[need] {
			t.Errorf("there is no package in %s, so this test checked nothing", need)
		}
	}
}

func checkImport(t *testing.T, pkg, from, path string) {
	to, ours := folder(path)
	switch {
	case path == module+"/shard/ballast":
		t.Errorf("%s imports %s, which is only for tests", pkg, path)
	case pkg == module+"/shard/ballast" && isStd(path): // it is no part of a state machine
	case layers[from] == 0 && (slices.Contains(commonImports, path) || allowedGenerators[from] == path || allowedLibraries[pkg] == path):
	case pkg == module+"/shard/group" && to == "waitroom": // it joins the two state machines
	case ours && to != from && layers[to] >= layers[from]:
		t.Errorf("%s imports %s: imports point down only", pkg, path)
	case from == "transport" && path == module+"/raftfsm/syserr": // it knows only the errors of the operating system
	case from == "transport" && path == module+"/raftfsm/reuse": // it knows only whether tests run
	case from == "transport" && (to == "raftfsm" || to == "shard" || to == "waitroom"):
		t.Errorf("%s imports %s: transport reaches the log only through engine", pkg, path)
	case layers[from] == 0 && !isStd(path) && !ours:
		t.Errorf("%s imports %s: it may use only the standard library", pkg, path)
	case layers[from] == 0 && slices.ContainsFunc(forbiddenImports, func(no string) bool { return path == no || strings.HasPrefix(path, no+"/") }):
		t.Errorf("%s imports %s: a state machine may use no clock, file, network or lock", pkg, path)
	}
	if slices.Contains(websocketClients, pkg) && path == "github.com/gorilla/websocket" {
		return
	}
	for prefix, keeper := range soleImporter {
		if strings.HasPrefix(path, prefix) && from != keeper && from != "proptest" {
			t.Errorf("%s imports %s, which only %q may import", pkg, path, keeper)
		}
	}
}

// TestGeneratorsAreKeyed checks that waitroom uses only ChaCha8 of math/rand/v2. Its output depends only on
// the key, and its documentation guarantees the algorithm.
func TestGeneratorsAreKeyed(t *testing.T) {
	files, err := filepath.Glob(filepath.Join("..", "waitroom", "*.go"))
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	uses := 0
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		src, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, use := range regexp.MustCompile(`\brand\.(\w+)`).FindAllSubmatch(src, -1) {
			if name := string(use[1]); name != "ChaCha8" && name != "NewChaCha8" {
				t.Errorf("%s uses rand.%s: the result of a draw must depend only on its key, so only ChaCha8 is allowed", file, name)
			}
			uses++
		}
	}
	if uses == 0 {
		t.Error("waitroom does not use math/rand/v2, so this test checked nothing")
	}
}

// TestNoGoroutines checks that the packages which .ci/run tests without the race detector use no
// goroutines: the state machines, the readers of charts and bookings, and all packages below them.
func TestNoGoroutines(t *testing.T) {
	files := 0
	for _, dir := range []string{"shard", "waitroom", "engine/chart", "internal/jsonread", "transport/charts", "transport/bookinglist"} {
		err := filepath.WalkDir(filepath.Join("..", dir), func(file string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go") {
				return err
			}
			files++
			src, err := parser.ParseFile(token.NewFileSet(), file, nil, 0)
			if err != nil {
				return err
			}
			ast.Inspect(src, func(n ast.Node) bool {
				switch n.(type) {
				case *ast.GoStmt, *ast.ChanType:
					t.Errorf("%s uses a goroutine or a channel, but .ci/run tests it without the race detector", file)
				}
				return true
			})
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if files < 100 {
		t.Errorf("this test found only %d files, so it checked hardly anything", files)
	}
}

// folder returns the top directory of a package of this module, or the one whose rules it follows.
func folder(path string) (string, bool) {
	rest, ok := strings.CutPrefix(path, module+"/")
	top, below, _ := strings.Cut(rest, "/")
	if top == "internal" {
		top = helpers[below]
	}
	_, known := layers[top]
	return top, ok && known
}

// isStd reports whether a package is in the standard library: its first path element has no dot.
func isStd(path string) bool {
	first, _, _ := strings.Cut(path, "/")
	return !strings.Contains(first, ".")
}

// listPackages returns the packages of the module, with their slow tests. It reads the source, since fast tests may not run go.
func listPackages(t *testing.T) (all []*build.Package) {
	t.Helper()
	source := build.Default
	source.BuildTags = []string{"slow"}
	err := filepath.WalkDir("..", func(dir string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() || dir == ".." {
			return err
		}
		_, noModule := os.Stat(filepath.Join(dir, "go.mod"))
		if name := entry.Name(); noModule == nil || name[0] == '.' || name == "testdata" || name == "node_modules" {
			return fs.SkipDir
		}
		p, err := source.ImportDir(dir, 0)
		if _, empty := errors.AsType[*build.NoGoError](err); empty {
			return nil
		}
		p.ImportPath = module + strings.TrimPrefix(filepath.ToSlash(dir), "..")
		all = append(all, p)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}
