package main

import (
	"go/parser"
	"go/token"
	"strings"
	"testing"
)

func TestRules(t *testing.T) {
	for code, want := range map[string]string{
		"if n, err := f(); err != nil {}":       "",
		"if err = f(); err != nil {}":           "",
		"if _, out.Err = f(); done {}":          "",
		"if got, want := f(), 3; got > want {}": "",
		"if n, err = f(); err != nil {}":        effectInCondition,
		"if n++; n > 3 {}":                      effectInCondition,
		"if a {} else if c.close(); b {}":       effectInCondition,
		"switch n = f(); n {}":                  effectInCondition,
		"switch v = f(); v.(type) {}":           effectInCondition,

		"a, b, err = f()":                               "",
		"a, b = b, a+b":                                 "",
		"x, y := p.X, p.Y":                              "",
		"head, rest := s[:i], s[i:]":                    "",
		"n, m := len(a), len(b)":                        "",
		"for i, j := 0, n; i < j; i, j = i+1, j-1 {}":   "",
		"a, b := 0, f()":                                unrelatedValues,
		"a, b = p.X, q.Y":                               unrelatedValues,
		"a, b = a+1, b+1":                               unrelatedValues,
		"a, b := make([]int, 3), make(map[int]int)":     unrelatedValues,
		"x, y, z := p.X, p.Y, p.Z":                      unrelatedValues,
		"if a, b, c := 1, 2, 3; a < b+c {}":             unrelatedValues,
		"if ok := func() bool { a, b = 1, 2 }(); ok {}": unrelatedValues,
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "", "package p; func _() { "+code+" }", 0)
		if err != nil {
			t.Fatal(err)
		}
		var advice []string
		for _, f := range check(file) {
			advice = append(advice, f.advice)
		}
		if got := strings.Join(advice, "; "); got != want {
			t.Errorf("%s: got %q, want %q", code, got, want)
		}
	}
}
