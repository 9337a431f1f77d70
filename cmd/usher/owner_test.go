//go:build slow && linux

package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// nobody is the id of a user without rights, on every Linux.
const nobody = 65534

// otherUser runs usher as a user who owns nothing but the directory data.
type otherUser struct {
	binary, data string
	uid          int
}

// newOtherUser makes a directory that other users can reach. The tests' own directories are closed to them.
func newOtherUser(t *testing.T) *otherUser {
	t.Helper()
	dir, err := os.MkdirTemp("", "usher-owner")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	raw, err := os.ReadFile(self)
	if err != nil {
		t.Fatal(err)
	}
	s := &otherUser{binary: filepath.Join(dir, "usher"), data: filepath.Join(dir, "it's data"), uid: os.Getuid()}
	if s.uid == 0 {
		s.uid = nobody
	}
	for _, err := range []error{
		os.Chmod(dir, 0o755), os.WriteFile(s.binary, raw, 0o755), os.Chmod(s.binary, 0o755),
		os.Mkdir(s.data, 0o700), os.Chown(s.data, s.uid, -1),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	return s
}

// serve starts a node as a user, stops it once it serves, and returns its output.
func (s *otherUser) serve(t *testing.T, uid int) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	said := &testkit.Text{}
	cmd := exec.CommandContext(ctx, s.binary, "serve", "--data", s.data, "--groups", "1", "--listen", "127.0.0.1:0", "--admin-listen", "off")
	cmd.Stdout = said
	cmd.Stderr = said
	if uid != os.Getuid() {
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(uid), Gid: uint32(uid)}}
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = cmd.Wait() // the caller checks the output instead
	}()
	for told := false; ; {
		select {
		case <-ended:
			return said.String()
		case <-time.After(20 * time.Millisecond):
			if !told && strings.Contains(said.String(), "usher: serving") {
				told = true
				_ = cmd.Process.Signal(syscall.SIGTERM)
			}
		}
	}
}

var advice = regexp.MustCompile(`\bch(own|mod) -.*`)

// runAdvice runs the command that the output gives, word for word.
func runAdvice(t *testing.T, said string) {
	t.Helper()
	command := advice.FindString(said)
	if command == "" {
		t.Fatalf("the error suggests no command: %s", said)
	}
	if out, err := exec.Command("sh", "-c", command).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", command, err, out)
	}
}

// TestFolderOfAnotherUser: if a data directory cannot be used, the error has the reason, and a command that fixes it.
func TestFolderOfAnotherUser(t *testing.T) {
	s := newOtherUser(t)
	expect := func(uid int, words ...string) string {
		t.Helper()
		said := s.serve(t, uid)
		for _, w := range words {
			if !strings.Contains(said, w) {
				t.Fatalf("as user %d: want %q: %s", uid, w, said)
			}
		}
		return said
	}
	expect(s.uid, "usher: serving")

	if err := os.Chmod(filepath.Join(s.data, "engine.json"), 0); err != nil {
		t.Fatal(err)
	}
	runAdvice(t, expect(s.uid, "chmod "))
	expect(s.uid, "usher: serving")

	if os.Getuid() != 0 {
		return // only root can make files that belong to root
	}
	expect(0, "usher: serving", "level=WARN")
	runAdvice(t, expect(s.uid, "user root", "chown "))
	expect(s.uid, "usher: serving")
	expect(1, "user nobody")
	if err := os.Chown(s.data, 0, 0); err != nil {
		t.Fatal(err)
	}
	runAdvice(t, expect(s.uid, "user root", "chown "))
	expect(s.uid, "usher: serving")
}
