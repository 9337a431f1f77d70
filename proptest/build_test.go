//go:build slow && !race

package proptest

import (
	"encoding/json"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Go compiles the methods of a generic type again in every package that can reach the type: through a field, even an unexported
// one, through the signature of a method, or through an inlined body. These are the most methods from one package that another may
// compile although one of its dependencies has.
const (
	mostRepeats = 70
	// Each kind of atomic.Pointer has eight methods, and the standard library's own types bring several kinds.
	mostOfStandard = 240
	mostInEngine   = 320 // likewise; package engine holds all of the state
)

// TestGenericsAreCompiledOnce keeps builds fast. If it fails, find the new path from the package's imports to the generic type, and
// cut it with an interface, or by turning a method into a function. engine.instance, raftfsm.Replica and catalog.tree are examples.
func TestGenericsAreCompiledOnce(t *testing.T) {
	compiled := map[string]map[string]string{} // by package, the results of genericMethods
	repeats := 0
	for _, p := range binaryPackages(t) {
		own := genericMethods(t, p.Export)
		compiled[p.ImportPath] = own

		again := map[string]int{} // by the package that declares the type
		for method, origin := range own {
			if slices.ContainsFunc(p.Deps, func(dep string) bool { return compiled[dep][method] != "" }) {
				again[origin]++
				repeats++
			}
		}
		for origin, n := range again {
			if most := allowedRepeats(p.ImportPath, origin); n > most {
				t.Errorf("%s compiles %d methods of %s again, want at most %d", p.ImportPath, n, origin, most)
			}
		}
	}
	if repeats == 0 {
		t.Error("no method is compiled twice. Either the symbols have another form now, or Go no longer needs this test")
	}
}

func allowedRepeats(pkg, origin string) int {
	isStandard := !strings.Contains(origin, ".")
	switch {
	case !isStandard:
		return mostRepeats
	case pkg == module+"/engine":
		return mostInEngine
	}
	return mostOfStandard
}

type listedPackage struct {
	ImportPath string
	Export     string // the compiler's output
	Deps       []string
}

// binaryPackages compiles the binary's packages, and returns those of this module, each after its dependencies.
func binaryPackages(t *testing.T) (own []listedPackage) {
	list := json.NewDecoder(strings.NewReader(goTool(t, "list", "-deps", "-export", "-json=ImportPath,Export,Deps", module+"/cmd/usher")))
	for list.More() {
		var p listedPackage
		if err := list.Decode(&p); err != nil {
			t.Fatal(err)
		}
		if strings.HasPrefix(p.ImportPath, module+"/") {
			own = append(own, p)
		}
	}
	return own
}

// genericMethod matches a line of go tool nm such as "T sync/atomic.(*Pointer[string]).Load".
var genericMethod = regexp.MustCompile(`(?m) T (([\w./-]+)\.(?:\(\*)?\w+\[.*\]\)?\.[\w.-]+)$`)

// genericMethods returns the methods of generic types in a package's compiled code, each with the package that declares it.
func genericMethods(t *testing.T, archive string) map[string]string {
	origins := map[string]string{}
	for _, match := range genericMethod.FindAllStringSubmatch(goTool(t, "tool", "nm", archive), -1) {
		origins[match[1]] = match[2]
	}
	return origins
}

func goTool(t *testing.T, args ...string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "go", args...).Output()
	if err != nil {
		t.Fatalf("go %v: %v", args, err)
	}
	return string(out)
}
