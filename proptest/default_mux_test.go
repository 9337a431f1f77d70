//go:build slow && !race

package proptest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// listDefaultMux prints the patterns of http.DefaultServeMux. No method lists them, so it reads the mux's index, and panics if a
// release of Go renames that.
const listDefaultMux = `
import ("fmt"; "maps"; "net/http"; "reflect"; "slices")

func main() {
	found := map[string]bool{}
	add := func(patterns reflect.Value) {
		for _, p := range patterns.Seq2() {
			found[p.Elem().FieldByName("str").String()] = true
		}
	}
	index := reflect.ValueOf(http.DefaultServeMux).Elem().FieldByName("index")
	add(index.FieldByName("multis"))
	for _, patterns := range index.FieldByName("segments").Seq2() {
		add(patterns)
	}
	fmt.Print(slices.Sorted(maps.Keys(found)))
}
`

// TestImportsAddOnlyExpvarToTheDefaultMux runs an application that imports every public package.
func TestImportsAddOnlyExpvarToTheDefaultMux(t *testing.T) {
	source := "package main\n"
	public := regexp.MustCompile(`^` + module + `/(engine|transport)\b`)
	for _, p := range listPackages(t) {
		if public.MatchString(p.ImportPath) && !strings.Contains(p.ImportPath, "/internal") && !p.IsCommand() && len(p.GoFiles) > 0 {
			source += fmt.Sprintf("import _ %q\n", p.ImportPath)
		}
	}
	file := filepath.Join(t.TempDir(), "main.go")
	if err := os.WriteFile(file, []byte(source+listDefaultMux), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.CommandContext(t.Context(), "go", "run", file).CombinedOutput(); err != nil || string(out) != "[GET /debug/vars]" {
		t.Errorf("%s (%v)", out, err)
	}
}
