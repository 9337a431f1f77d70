package main

import (
	"errors"
	"io"
	"testing"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/server"
	"github.com/usherhq/usher/raftfsm/testkit"
)

func TestIsLoopback(t *testing.T) {
	for addr, want := range map[string]bool{
		"127.0.0.1:80": true, "127.9.9.9:80": true, "[::1]:80": true, "localhost:80": true,
		":80": false, "0.0.0.0:80": false, "[::]:80": false, "10.0.0.1:80": false, "example.com:80": false,
	} {
		if got, err := server.IsLoopback(addr); err != nil || got != want {
			t.Errorf("%s: %v, %v", addr, got, err)
		}
	}
	if _, err := server.IsLoopback("127.0.0.1"); err == nil {
		t.Error("an address without a port was taken")
	}
}

// An error is printed on one line, even if several errors were joined or wrapped.
func TestComplain(t *testing.T) {
	var out testkit.Text
	tm := cli.NewTerm(nil, io.Discard, &out)
	tm.PrintError(errors.Join(errors.New("usher: one"), errors.New("two\nthree")))
	if got := out.String(); got != "usher: one; two; three\n" {
		t.Errorf("said %q", got)
	}
}

// A command whose report cannot be written fails.
func TestBrokenOutput(t *testing.T) {
	var errs testkit.Text
	if code := run(t.Context(), []string{"--help"}, nil, brokenPipe{}, &errs); code == 0 {
		t.Error("help into a closed pipe passes for given")
	}
	c := &checkCmd{Data: []string{t.TempDir()}}
	tm := cli.NewTerm(nil, brokenPipe{}, &errs)
	if err := tm.JSON(c); err == nil || tm.Out.Err == nil {
		t.Error("a report into a closed pipe passes for made")
	}
}

type brokenPipe struct{}

func (brokenPipe) Write([]byte) (int, error) { return 0, errors.New("broken pipe") }

// Text from outside cannot clear the screen, set a window's title, or change the direction of the line.
func TestTextOfOthersOnTheScreen(t *testing.T) {
	var out testkit.Text
	tm := cli.NewTerm(nil, io.Discard, &out)
	tm.PrintError(errors.New("prices.\x1b[2Jgold\u202e\x07: is \u009b2J none"))
	if got, want := out.String(), "usher: prices.\ufffd[2Jgold\ufffd\ufffd: is \ufffd2J none\n"; got != want {
		t.Errorf("said %q, want %q", got, want)
	}
}
