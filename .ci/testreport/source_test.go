package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAnEditReachesTheTestsThatUseIt(t *testing.T) {
	const source = `package p
import ("math/rand"; _ "embed")
func TestA() { helper("a") }
func TestB() { newServer().call(table) }
func helper(string) { rand.Int() }
func unused() { "unused" }
func newServer() *server { return nil }
type server struct{}
func (*server) String() string { return "method" }
func (Product) Exported() { "export" }
func init() { setUp() }
func setUp() { "set up" }
func max() { "builtin" }
var registered = register("initializer")
//go:embed file
var table string
`
	reach := func(text, test string) string {
		file := filepath.Join(t.TempDir(), "p_test.go")
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		s, err := readTestSource([]string{file}, map[string]string{"math/rand": "rand", "math/rand/v2": "rand"})
		if err != nil {
			t.Fatal(err)
		}
		return s.sumOf(test)
	}
	for _, tc := range []struct{ old, new, want string }{
		{`"a"`, `"b"`, "A"},
		{"rand.Int()", "rand.Uint32()", "A"},
		{"math/rand", "math/rand/v2", "A"},
		{`"method"`, `""`, "B"},
		{"embed file", "embed other", "B"},
		{`"unused"`, `""`, ""},
		{`"export"`, `""`, "AB"},
		{`"set up"`, `""`, "AB"},
		{`"builtin"`, `""`, "AB"},
		{`"initializer"`, `""`, "AB"},
		{`_ "embed"`, `_ "expvar"`, "AB"},
	} {
		got := ""
		for _, test := range []string{"A", "B"} {
			if reach(source, "Test"+test) != reach(strings.Replace(source, tc.old, tc.new, 1), "Test"+test) {
				got += test
			}
		}
		if got != tc.want {
			t.Errorf("the edit of %s reaches %q, want %q", tc.old, got, tc.want)
		}
	}
}
