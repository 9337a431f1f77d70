package main

import (
	"io"
	"reflect"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

// If a command line is nearly right, the error suggests the right one.
func TestWhatWasMeant(t *testing.T) {
	for line, want := range map[string]string{
		"import hall.csv":                "unexpected argument import, did you mean usher chart import or usher stock import or usher bookings import? (see usher --help)",
		"check usher-data":               "unexpected argument usher-data, did you mean --data usher-data? (see usher check --help)",
		"event create hall":              "unexpected argument hall (see usher event create --help)",
		"demo --duration 10":             `--duration: want a time with its unit, e.g. 30s or 10m, not "10" (see usher demo --help)`,
		"event create --hold-seconds 8m": `--hold-seconds: want a whole number, not "8m" (see usher event create --help)`,
		"bookings export --format XML":   `--format must be one of "csv","ndjson","xlsx" but got "xml" (see usher bookings export --help)`,
		"bookings export --format CSV":   "--event or --holder is required",
	} {
		var errs strings.Builder
		if code := run(t.Context(), strings.Fields(line), nil, io.Discard, &errs); code == 0 || errs.String() != "usher: "+want+"\n" {
			t.Errorf("usher %s: exit %d, %s", line, code, &errs)
		}
	}
}

// TestVariablesOfServeSuitAllCommands: a container's environment has the settings of serve, and other commands run in it
// too. A flag that shares a variable with one of serve must take the same kind of value.
func TestVariablesOfServeSuitAllCommands(t *testing.T) {
	parser, err := kong.New(&rootCmd{}, kong.Name("usher"), kong.DefaultEnvars("USHER"))
	if err != nil {
		t.Fatal(err)
	}
	one := func(kind reflect.Type) reflect.Type { // of a flag that may be repeated
		if kind.Kind() == reflect.Slice {
			return kind.Elem()
		}
		return kind
	}
	kinds := map[string]reflect.Type{}
	leaves := parser.Model.Leaves(true)
	for _, leaf := range leaves {
		if leaf.Name == "serve" {
			for _, f := range leaf.Flags {
				for _, env := range f.Envs {
					kinds[env] = one(f.Target.Type())
				}
			}
		}
	}
	if len(kinds) < 20 {
		t.Fatalf("serve has only %d variables", len(kinds))
	}
	for _, leaf := range leaves {
		for _, f := range leaf.Flags {
			for _, env := range f.Envs {
				if kind := kinds[env]; kind != nil && kind != one(f.Target.Type()) {
					t.Errorf("%s is %v for usher serve, and %v for %s --%s", env, kind, f.Target.Type(), leaf.Path(), f.Name)
				}
			}
		}
	}
}
