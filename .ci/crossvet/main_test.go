package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestFindsWhatOnlyOneSystemHas(t *testing.T) {
	for _, c := range []struct{ name, file, source, want string }{
		{"a missing system call", "p.go", `import "syscall"; var _ = syscall.Mkfifo`, "undefined: syscall.Mkfifo"},
		{"the same in a test", "p_test.go", `import "syscall"; var _ = syscall.Mkfifo`, "undefined: syscall.Mkfifo"},
		{"a wrong format", "p_windows.go", `import "fmt"; func _() { fmt.Printf("%d", "text") }`, "wrong type string"},
		{"a copied lock in a slow test", "p_windows_test.go", `import "sync"; func _(sync.Mutex) {}`, "passes lock by value"},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			for name, text := range map[string]string{
				"go.mod": "module example.com/p\ngo 1.26\n",
				"doc.go": "package p",
				c.file:   "//go:build slow\n\npackage p; " + c.source,
			} {
				if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			for platform, want := range map[string]int{"linux/arm64": 0, "windows/amd64": 1} {
				findings, _, err := check(dir, platform, "slow", []string{"./..."})
				if err != nil || len(findings) != want || want == 1 && !strings.Contains(findings[0], c.want) {
					t.Errorf("%s: findings %q, error %v; want %d with %q", platform, findings, err, want, c.want)
				}
			}
		})
	}
}
