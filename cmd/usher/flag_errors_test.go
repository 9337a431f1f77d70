package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/cmd/usher/internal/server"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport"
)

// TestErrorsNameFlags: an error names the flag --node-id, because its user does not know the field Cluster.NodeID.
func TestErrorsNameFlags(t *testing.T) {
	wrong := &engine.InvalidError{Field: "Cluster.NodeID", Problem: `"a b": 1–64 of A-Z`}
	err := server.InFlags(errors.Join(fmt.Errorf("opening: %w", wrong), fs.ErrClosed))
	if want := "opening: --node-id: \"a b\": 1–64 of A-Z\nfile already closed"; err.Error() != want || !errors.Is(err, wrong) || !errors.Is(err, fs.ErrClosed) {
		t.Errorf("%q, want %q", err, want)
	}
	if _, err := transport.New(transport.Config{Engine: transport.View(new(engine.Engine)), AllowedOrigins: []string{"shop.example"}}); server.InFlags(err) == nil || !strings.HasPrefix(server.InFlags(err).Error(), `--allowed-origin: "shop.example"`) {
		t.Errorf("%q", server.InFlags(err))
	}
	for _, as := range []error{nil, fs.ErrClosed, &engine.InvalidError{Field: "Router", Problem: "x"}} {
		if got := server.InFlags(as); got != as {
			t.Errorf("%v became %v", as, got)
		}
	}
}

// TestEverySettingHasItsFlag: every exported field has a flag that exists, or is in byProgram.
func TestEverySettingHasItsFlag(t *testing.T) {
	var help strings.Builder
	if code := run(t.Context(), []string{"serve", "--help"}, nil, &help, io.Discard); code != 0 {
		t.Fatalf("exit %d", code)
	}
	flags := regexp.MustCompile(`--[a-z-]+`).FindAllString(help.String(), -1)
	byProgram := []string{ // what usher serve sets itself, or leaves at its default
		"Replicas", "Assembling", "Logger", "Registerer", "TracerProvider", "Clock", "Admission", "MaxInFlight", "Router", "HeatOff", "LocalSandbox",
		"Cluster.Listener", "Cluster.API",
	}
	check := func(of reflect.Type, prefix string) {
		for _, f := range reflect.VisibleFields(of) {
			field := prefix + f.Name
			if !f.IsExported() || slices.Contains(byProgram, field) {
				continue
			}
			if server.FlagOf[field] == "" {
				t.Errorf("%s: add its flag to flagOf, or the field to byProgram above", field)
			}
			for flag := range strings.SplitSeq(server.FlagOf[field], ", ") {
				if flag != "" && !slices.Contains(flags, flag) {
					t.Errorf("%s: usher serve has no %s", field, flag)
				}
			}
		}
	}
	check(reflect.TypeFor[engine.Config](), "")
	check(reflect.TypeFor[engine.Cluster](), "Cluster.")
}
