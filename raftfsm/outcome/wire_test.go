package outcome

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"github.com/usherhq/usher/raftfsm/internal/peer"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// TestErrorsOfCalls: the caller gets a handler's error, or that of a node without a free handler, with its
// outcome.
func TestErrorsOfCalls(t *testing.T) {
	defer goleak.VerifyNone(t)
	newMux := func() *peer.Mux {
		ln := testkit.Listen(t)
		return peer.NewMux(ln, peer.WithIdentity(peer.Identity{Cluster: [16]byte{1}, Node: ln.Addr().String()}))
	}
	am, bm := newMux(), newMux()
	defer testkit.Close(t, am)
	defer testkit.Close(t, bm)
	a, b := peer.NewCalls(am, WireErrors{}, slog.New(slog.DiscardHandler)), peer.NewCalls(bm, WireErrors{}, slog.New(slog.DiscardHandler))
	defer testkit.Close(t, a)
	defer testkit.Close(t, b)
	refused := &Error{Unknown, ErrNotLeader}
	b.Handle(200, false, func(context.Context, string, []byte) ([]byte, error) { return nil, refused })
	b.HandleMany(201, 0, func(context.Context, string, []byte) ([]byte, error) { return nil, errors.New("there is no room") })
	b.Serve()
	to := bm.Layer(0, nil).Addr().String()
	for kind, want := range map[uint8]*Error{200: refused, 201: {NotApplied, ErrOverload}} {
		var got *Error
		if _, err := a.Call(t.Context(), to, kind, nil); !errors.As(err, &got) || *got != *want {
			t.Errorf("call %d: told %v, not %v", kind, err, want)
		}
	}
	if _, err := a.Call(t.Context(), to, 202, nil); !errors.Is(err, peer.ErrUnknownCall) {
		t.Errorf("an unknown call: %v", err)
	}
}

// FuzzPeerError: an error that was read is written in the same way again.
func FuzzPeerError(f *testing.F) {
	f.Add(Append(nil, &Error{Unknown, ErrNoQuorum}))
	f.Add(Append(nil, io.ErrUnexpectedEOF))
	f.Fuzz(func(t *testing.T, raw []byte) {
		told, rest, err := Read(raw)
		if err != nil {
			return
		}
		if again := Append(nil, told); !bytes.Equal(again, raw[:len(raw)-len(rest)]) {
			var r *remoteError
			if errors.As(told, &r) && r.sentinel == nil {
				return // this release does not know the number
			}
			t.Fatalf("%x was read as %v", raw, told)
		}
	})
}

// TestSentinelsHaveNumbers: an exported error without a number would not be recognized by a caller whose
// request went through another node.
func TestSentinelsHaveNumbers(t *testing.T) {
	named := map[string]bool{}
	for _, err := range Numbered {
		named[err.Error()] = true
	}
	if len(named) != len(Numbered) {
		t.Errorf("%d numbers for errors of %d texts", len(Numbered), len(named))
	}
	for no, err := range Numbered {
		if got := Number(fmt.Errorf("wrapped: %w", err)); got != no {
			t.Errorf("%v is number %d, and is given %d", err, no, got)
		}
	}
	files := []string{"outcome.go", "../directory/directory.go", "../internal/peer/errors.go", "../disk/files.go"}
	for _, pkg := range []string{"shard", "shard/inventory", "shard/seating", "shard/boxoffice", "waitroom"} {
		more, err := filepath.Glob("../../" + pkg + "/*.go")
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, more...)
	}
	found := 0
	for _, f := range files {
		if strings.HasSuffix(f, "_test.go") {
			continue
		}
		for name, text := range sentinels(t, f) {
			found++
			if own, wraps := strings.CutPrefix(text, "%w"); wraps {
				for _, err := range Numbered {
					if cause := errors.Unwrap(err); cause != nil && err.Error() == cause.Error()+own {
						text = err.Error()
					}
				}
			}
			if !named[text] && name != "ErrBadSnapshot" { // which no command returns
				t.Errorf("%s has no number in wire.go", name)
			}
		}
	}
	if found < 40 {
		t.Errorf("only %d errors were found", found)
	}
}

// sentinels returns the exported errors that a file defines, with their texts.
func sentinels(t *testing.T, path string) map[string]string {
	t.Helper()
	src, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	parsed, err := parser.ParseFile(token.NewFileSet(), path, src, 0)
	if err != nil {
		t.Fatal(err)
	}
	found := map[string]string{}
	ast.Inspect(parsed, func(n ast.Node) bool {
		spec, ok := n.(*ast.ValueSpec)
		if !ok || len(spec.Values) != 1 || !strings.HasPrefix(spec.Names[0].Name, "Err") {
			return true
		}
		if call, ok := spec.Values[0].(*ast.CallExpr); ok {
			if lit, ok := call.Args[0].(*ast.BasicLit); ok {
				found[spec.Names[0].Name] = strings.Trim(lit.Value, `"`)
			}
		}
		return true
	})
	return found
}
