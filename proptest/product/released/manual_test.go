//go:build slow && !race

package released

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/usherhq/usher/proptest/process"
)

// TestDocumentedGoKeepsWorking builds the Go code of the release's manual against this source, in a module of its own as a user
// would, and runs its tests, its examples and the README's program.
func TestDocumentedGoKeepsWorking(t *testing.T) {
	t.Parallel()
	manual, err := txtar.ParseFile("testdata/manual.txtar")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := txtar.Write(manual, dir); err != nil {
		t.Fatal(err)
	}
	run := func(args ...string) string {
		t.Helper()
		c := exec.CommandContext(t.Context(), "go", args...)
		c.Dir = dir
		out, err := c.CombinedOutput()
		if err != nil {
			t.Fatalf("go %s: %v\n%s", strings.Join(args, " "), err, out)
		}
		return string(out)
	}
	root := process.Repository(t)
	run("mod", "init", "example.com/manual")
	run("work", "init", ".", root, filepath.Join(root, "transport", "client"))

	if out := run("test", "-vet=off", "-count=1", "./..."); strings.Count(out, "ok  \t") != 4 {
		t.Errorf("want the tests of 4 packages:\n%s", out)
	}
	if out := run("run", "./readme"); !strings.Contains(out, "ada: booked") {
		t.Errorf("the README's program printed:\n%s", out)
	}
}
