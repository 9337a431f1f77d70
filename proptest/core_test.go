package proptest

import (
	"slices"
	"strings"
	"testing"
)

// The parts of the tree in docs/internals/architecture.md. A name includes the packages below it.
var (
	core = []string{
		"shard", "waitroom", "raftfsm", "engine/internal/core",
		"transport/internal/listener", "transport/internal/dispatch", "transport/internal/live", "transport/internal/gateway",
	}
	boxOffice = []string{
		"engine/boxoffice", "engine/internal/boxoffice", "engine/draft", "engine/integration", "engine/ledger", "engine/payment/stripe",
		"engine/report", "internal/saga", "engine/till", "transport/internal/boxoffice", "transport/bookinglist", "transport/charts", "transport/countlist",
	}
	userInterfaces = []string{"transport/web", "transport/console"}

	// These packages are the API of both parts, so the core of the server may import them.
	facades = []string{
		"engine", "transport/internal/api", "transport/internal/scope", "transport/internal/backend", "transport/internal/problem",
	}
)

// TestCoreImportsNoBoxOffice checks indirect imports too. The box office's state, shard/boxoffice, is an exception: a claim has
// a price, so one log applies both. But the state machines of seats and waiting rooms do not know it either.
func TestCoreImportsNoBoxOffice(t *testing.T) {
	imports := map[string][]string{}
	for _, p := range listPackages(t) {
		from := strings.TrimPrefix(p.ImportPath, module+"/")
		imports[from] = nil
		for _, path := range p.Imports {
			if to, ours := strings.CutPrefix(path, module+"/"); ours {
				imports[from] = append(imports[from], to)
			}
		}
	}
	unused := slices.Concat(core, boxOffice, userInterfaces, facades)
	for pkg := range imports {
		unused = slices.DeleteFunc(unused, func(dir string) bool { return isBelow(pkg, dir) })
		if !isBelow(pkg, core...) {
			continue
		}
		forbidden := slices.Concat(boxOffice, userInterfaces)
		if isBelow(pkg, "shard", "waitroom") && !isBelow(pkg, "shard/boxoffice", "shard/group") {
			forbidden = append(forbidden, "shard/boxoffice")
		}
		if chain := importChain(imports, pkg, forbidden, map[string]bool{}); chain != "" {
			t.Errorf("the core imports the box office or a user interface: %s", chain)
		}
	}
	if len(unused) > 0 {
		t.Errorf("there is no package in %v", unused)
	}
}

// importChain returns imports that lead from pkg to a forbidden package without passing a facade, or "".
func importChain(imports map[string][]string, pkg string, forbidden []string, seen map[string]bool) string {
	if isBelow(pkg, forbidden...) {
		return pkg
	}
	if seen[pkg] || slices.Contains(facades, pkg) {
		return ""
	}
	seen[pkg] = true
	for _, next := range imports[pkg] {
		if rest := importChain(imports, next, forbidden, seen); rest != "" {
			return pkg + " → " + rest
		}
	}
	return ""
}

func isBelow(pkg string, dirs ...string) bool {
	return slices.ContainsFunc(dirs, func(dir string) bool { return strings.HasPrefix(pkg+"/", dir+"/") })
}
