//go:build slow

package cluster

import (
	"bufio"
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/process"
)

// killServer is `usher serve` on one data folder, which is started and killed repeatedly.
type killServer struct {
	binary string
	dir    string
	api    *process.API
	cmd    *exec.Cmd
	errors *process.Text
	read   sync.WaitGroup
}

func newKillServer(t *testing.T) *killServer {
	s := &killServer{binary: process.Binary(t), dir: filepath.Join(t.TempDir(), "data"), api: process.NewAPI()}
	t.Cleanup(func() {
		if s.cmd != nil {
			s.kill(t)
		}
		s.api.Client.CloseIdleConnections()
	})
	return s
}

var killAddress = regexp.MustCompile(`http://[0-9.:]+`)

// start starts the server and waits until it is ready.
func (s *killServer) start(t *testing.T) {
	t.Helper()
	s.errors = &process.Text{}
	s.cmd = exec.Command(s.binary, "serve", "--data", s.dir, "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0", "--groups", "2", "--log-level", "warn")
	s.cmd.Stderr = s.errors
	out, err := s.cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := s.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	in := bufio.NewReader(out)
	line, err := in.ReadString('\n')
	urls := killAddress.FindAllString(line, 2)
	if err != nil || len(urls) != 2 {
		t.Fatalf("the server said %q, %v; on standard error: %s", line, err, s.errors)
	}
	s.read.Go(func() { _, _ = io.Copy(io.Discard, in) }) // until the process ends
	s.api.Base = urls[0]
	s.waitReady(t, urls[1])
}

func (s *killServer) waitReady(t *testing.T, ops string) {
	t.Helper()
	for until := time.Now().Add(process.Patience); ; time.Sleep(10 * time.Millisecond) {
		a, err := (&process.API{Base: ops, Client: s.api.Client}).Do(process.Request{Method: http.MethodGet, Path: "/readyz"})
		if err == nil && a.Status == http.StatusOK {
			return
		}
		if time.Now().After(until) {
			t.Fatalf("it is not ready: %v %s; on standard error: %s", err, a.Body, s.errors)
		}
	}
}

// kill ends the process with SIGKILL. For the process alone, this is like a power cut.
func (s *killServer) kill(t *testing.T) {
	if err := s.cmd.Process.Kill(); err != nil {
		t.Errorf("kill: %v; on standard error: %s", err, s.errors)
	}
	s.read.Wait()
	if err := s.cmd.Wait(); err == nil || !strings.Contains(err.Error(), "killed") {
		t.Errorf("the server had ended by itself: %v; on standard error: %s", err, s.errors)
	}
	s.cmd = nil
}

// stop ends the process with SIGTERM.
func (s *killServer) stop(t *testing.T) {
	if err := s.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Error(err)
	}
	s.read.Wait()
	if err := s.cmd.Wait(); err != nil {
		t.Errorf("after SIGTERM: %v; on standard error: %s", err, s.errors)
	}
	s.cmd = nil
}
