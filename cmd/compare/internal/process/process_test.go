//go:build linux

package process

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func newLab(t *testing.T) *Lab {
	lab, remove, err := NewLab(os.TempDir()) // other users may not enter t.TempDir
	if err != nil {
		t.Skip(err) // the temporary directory is in memory
	}
	t.Cleanup(func() {
		if err := remove(); err != nil {
			t.Error(err)
		}
	})
	return lab
}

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
	s, err := lab.Start(t.Context(), syscall.SIGTERM, ready, "sh", "-c", "echo $$ >pid; exec sleep 60")
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Stop(); err != nil {
		t.Error(err)
	}
	never := func(context.Context) error { return errors.New("no answer") }
	_, err = lab.Start(t.Context(), syscall.SIGTERM, never, "sh", "-c", "echo the reason >&2; exit 3")
	if err == nil || !strings.HasSuffix(err.Error(), "(exit status 3): the reason") {
		t.Errorf("got %v", err)
	}
	s, err = lab.Start(t.Context(), syscall.SIGTERM, ready, "sh", "-c", "exit 3")
	if err != nil {
		t.Fatal(err)
	}
	<-s.ended
	if err := s.Stop(); err == nil {
		t.Error("a server that had ended was stopped without an error")
	}
}
