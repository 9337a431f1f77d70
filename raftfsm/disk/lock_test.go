package disk

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/usherhq/usher/raftfsm/testkit"
)

func TestLockDir(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	l, err := LockDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	testkit.WantMode(t, dir, 0o700)
	_, err = LockDir(dir)
	var inUse *DirInUseError
	if !errors.As(err, &inUse) || inUse.Dir != dir || inUse.PID != os.Getpid() {
		t.Fatalf("the second in this process: %v", err)
	}
	testkit.Close(t, l)
	l, err = LockDir(dir)
	if err != nil {
		t.Fatalf("after Close: %v", err)
	}
	testkit.Close(t, l)
}

// Another process's lock keeps this one out, until that process is killed.
func TestLockDirOtherProcess(t *testing.T) {
	if dir := os.Getenv("USHER_TEST_LOCK"); dir != "" {
		l, err := LockDir(dir)
		if err != nil {
			os.Exit(3)
		}
		defer testkit.Close(t, l) // keeps l reachable: the garbage collector would close its file
		os.Stdout.WriteString("locked\n")
		_, _ = os.Stdin.Read(make([]byte, 1)) // until it is killed, or its parent ends
		return
	}
	dir := t.TempDir()
	cmd := exec.Command(os.Args[0], "-test.run=^TestLockDirOtherProcess$")
	cmd.Env = append(os.Environ(), "USHER_TEST_LOCK="+dir)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := cmd.StdinPipe(); err != nil { // open until Wait
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	buf := make([]byte, 16)
	if _, err := out.Read(buf); err != nil {
		t.Fatal(err)
	}
	_, err = LockDir(dir)
	var inUse *DirInUseError
	if !errors.As(err, &inUse) || inUse.PID != cmd.Process.Pid {
		t.Errorf("while process %d holds it: %v", cmd.Process.Pid, err)
	}
	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait() // its error is that it was killed
	l, err := LockDir(dir)
	if err != nil {
		t.Fatalf("after it was killed: %v", err)
	}
	testkit.Close(t, l)
}
