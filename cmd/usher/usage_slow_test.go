//go:build slow

package main

import (
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

// TestEveryCommandExplainsItself: each command can be run, and has a sentence of help for itself and for each flag. A new
// command needs no line here.
func TestEveryCommandExplainsItself(t *testing.T) {
	parser, err := kong.New(&rootCmd{}, kong.Name("usher"), kong.DefaultEnvars("USHER"))
	if err != nil {
		t.Fatal(err)
	}
	var all strings.Builder
	if code := run(t.Context(), []string{"--help"}, nil, &all, io.Discard); code != 0 {
		t.Fatalf("usher --help: exit %d", code)
	}
	for _, leaf := range parser.Model.Leaves(true) {
		name := strings.TrimPrefix(leaf.Path(), "usher ")
		if _, ok := leaf.Target.Addr().Interface().(runner); !ok {
			t.Errorf("usher %s has no method Run(context.Context, *term.Term) error", name)
		}
		if !regexp.MustCompile(`(?m)^  ` + name + `\b`).MatchString(all.String()) {
			t.Errorf("usher --help does not list %s", name)
		}
		var help, errs strings.Builder
		if code := run(t.Context(), append(strings.Fields(name), "--help"), nil, &help, &errs); code != 0 || errs.Len() > 0 {
			t.Errorf("usher %s --help: exit %d, %s", name, code, &errs)
		}
		words := strings.Join(strings.Fields(help.String()), " ")
		if !strings.HasSuffix(leaf.Help, ".") || !strings.Contains(words, leaf.Help) {
			t.Errorf("usher %s --help does not say in a sentence what it does: %q", name, leaf.Help)
		}
		for _, f := range leaf.Flags {
			if !f.Hidden && (f.Help == "" || !strings.Contains(words, "--"+f.Name)) {
				t.Errorf("usher %s --%s is not explained", name, f.Name)
			}
		}
	}
}
