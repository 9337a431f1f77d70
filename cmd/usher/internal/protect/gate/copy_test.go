package gate

import (
	"flag"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the copy")

const (
	source = "../../../../../transport/client/gate"
	header = "// Code generated from transport/client/gate by go generate. DO NOT EDIT.\n\npackage gate\n"
)

func TestCopyIsCurrent(t *testing.T) {
	want := map[string]string{}
	for name, text := range readFiles(t, source+"/*.go") {
		if !strings.HasSuffix(name, "_test.go") {
			_, code, _ := strings.Cut(text, "package gate\n")
			want[strings.TrimSuffix(name, ".go")+".gen.go"] = header + code
		}
	}
	if len(want) == 0 {
		t.Fatal("there is no code in", source)
	}
	if *update {
		for name := range readFiles(t, "*.gen.go") {
			check(t, os.Remove(name))
		}
		for name, text := range want {
			check(t, os.WriteFile(name, []byte(text), 0o644))
		}
	}
	if !maps.Equal(readFiles(t, "*.gen.go"), want) {
		t.Error("the copy is out of date: run go generate ./cmd/usher/internal/protect/gate")
	}
}

// readFiles returns the texts of the files that match a pattern, by their base names.
func readFiles(t *testing.T, pattern string) map[string]string {
	paths, err := filepath.Glob(pattern)
	check(t, err)
	texts := map[string]string{}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		check(t, err)
		texts[filepath.Base(path)] = string(text)
	}
	return texts
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
