//go:build slow && !race

package proptest

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// TestImportersCompileNoInternals checks that the engine's generic types are compiled only below its API. If it fails, a field, a
// method or an inlined body of an exported type leads to the engine's state: see engine/instance.go.
func TestImportersCompileNoInternals(t *testing.T) {
	goTool := func(args ...string) string {
		out, err := exec.CommandContext(t.Context(), "go", args...).Output()
		if err != nil {
			t.Fatalf("go %v: %v", args, err)
		}
		return strings.TrimSpace(string(out))
	}
	internal := regexp.MustCompile(` T ` + module + `/shard/table\.`)
	for pkg, want := range map[string]bool{
		"engine":    true, // shows that the pattern still matches
		"transport": false, "transport/internal/api": false, "transport/internal/live": false, "cmd/usher/internal/commands": false,
	} {
		symbols := goTool("tool", "nm", goTool("list", "-export", "-f", "{{.Export}}", module+"/"+pkg))
		if got := internal.MatchString(symbols); got != want {
			t.Errorf("%s compiles the methods of shard/table: %v, want %v", pkg, got, want)
		}
	}
}
