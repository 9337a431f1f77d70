// Package ballast makes the garbage collector run less often in tests that allocate much and keep little. Import it for its
// side effect, from one test file of the package.
//
// A higher GOGC would do the same for small heaps, but would also multiply the large heaps of the slow tests.
package ballast

import (
	"os"
	"slices"
	"strings"
)

// ballast counts as live heap, so at least as much is allocated between two collections. Its pages are never touched.
//
//lint:ignore U1000 it only has to be reachable
var ballast []byte

func init() {
	// Benchmarks must pay for their garbage as the product does.
	if !slices.ContainsFunc(os.Args, func(arg string) bool { return strings.HasPrefix(arg, "-test.bench") }) {
		ballast = make([]byte, 64<<20)
	}
}
