//go:build linux

package process

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func newLab(t *testing.T) *Lab { return &Lab{Dir: t.TempDir()} }

func TestFind(t *testing.T) {
	lab := newLab(t)
	lab.Folders = []string{lab.Dir}
	mine := filepath.Join(lab.Dir, "sh")
	if err := os.WriteFile(mine, []byte("#!/bin/sh\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	if got, err := lab.Find("sh"); got != mine || err != nil {
		t.Errorf("got %s, %v, want %s", got, err, mine)
	}
	if got, err := lab.Find("no-such-program"); !errors.Is(err, exec.ErrNotFound) {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestOutput(t *testing.T) {
	lab := newLab(t)
	if out, err := lab.Output(t.Context(), "sh", "-c", "pwd; echo ignored >&2"); string(out) != lab.Dir+"\n" || err != nil {
		t.Errorf("got %q, %v", out, err)
	}
	if _, err := lab.Output(t.Context(), "sh", "-c", "echo the reason >&2; exit 3"); err == nil || !strings.HasSuffix(err.Error(), "exit status 3: the reason") {
		t.Errorf("got %v", err)
	}
}

// TestServer ends one server, and lets others end by themselves before they answer and after.
func TestServer(t *testing.T) {
	lab := newLab(t)
	pid := filepath.Join(lab.Dir, "pid")
	ready := func(context.Context) error { _, err := os.Stat(pid); return err }
	var p *Process
	run := func(ready func(context.Context) error, script string, then func()) error {
		return lab.Run(t.Context(), func(ctx context.Context, lab *Lab) (err error) {
			p, err = lab.Start(ctx, Options{Ready: ready}, "sh", "-c", script)
			if err == nil {
				then()
			}
			return err
		})
	}
	if err := run(ready, "echo $$ >pid; exec sleep 60", func() {}); err != nil || p.cmd.ProcessState == nil {
		t.Fatalf("the server has not ended cleanly with its run: %v", err)
	}
	never := func(context.Context) error { return errors.New("no answer") }
	if err := run(never, "echo the reason >&2; exit 3", func() {}); err == nil || !strings.HasSuffix(err.Error(), "(exit status 3): the reason") {
		t.Errorf("got %v", err)
	}
	if run(ready, "exit 3", func() { <-p.exited }) == nil {
		t.Error("a server that had ended was stopped without an error")
	}
}
