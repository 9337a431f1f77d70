package main

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"time"
)

// server is a running usher serve with a new data folder, on loopback.
type server struct {
	process        *exec.Cmd
	dir            string
	api, operators string            // addresses, http://host:port
	kept           map[string]string // values from answers, for later calls
}

var address = regexp.MustCompile(`http://[0-9.:]+`)

func startServer(binary string) (*server, error) {
	dir, err := os.MkdirTemp("", "usher-released-")
	if err != nil {
		return nil, err
	}
	s := &server{dir: dir, kept: map[string]string{}}
	s.process = exec.Command(binary, "serve", "--data", dir+"/data", "--groups", "1", "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0", "--log-level", "error", "--trust-callers")
	s.process.Stderr = os.Stderr
	s.process.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	out, err := s.process.StdoutPipe()
	if err == nil {
		err = s.process.Start()
	}
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	line, err := bufio.NewReader(out).ReadString('\n')
	found := address.FindAllString(line, -1)
	if err != nil || len(found) != 2 {
		s.stop()
		return nil, fmt.Errorf("%s said %q: %w", binary, line, err)
	}
	s.api, s.operators = found[0], found[1]
	for until := time.Now().Add(time.Minute); time.Now().Before(until); time.Sleep(50 * time.Millisecond) {
		if a, err := s.ask(&call{method: "GET", path: "/readyz", operators: true}); err == nil && a.status == http.StatusOK {
			return s, nil
		}
	}
	s.stop()
	return nil, fmt.Errorf("%s is not ready within a minute", binary)
}

func (s *server) stop() {
	_ = s.process.Process.Kill() // its data is not needed any more
	_ = s.process.Wait()
	_ = os.RemoveAll(s.dir)
}

// answer is a server's answer to a call.
type answer struct {
	status int
	kind   string // media type
	body   []byte
}

var client = &http.Client{Timeout: 30 * time.Second}

func (s *server) ask(c *call) (answer, error) {
	base := s.api
	if c.operators {
		base = s.operators
	}
	req, err := http.NewRequest(c.method, base+s.fill(c.path+c.query), strings.NewReader(s.fill(c.body)))
	if err != nil {
		return answer{}, err
	}
	if c.body != "" {
		req.Header.Set("Content-Type", "application/json")
	}
	if c.operators {
		req.Header.Set("Usher-Operator", "released")
	}
	for name, value := range c.header {
		req.Header.Set(name, s.fill(value))
	}
	res, err := client.Do(req)
	if err != nil {
		return answer{}, err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	kind, _, _ := strings.Cut(res.Header.Get("Content-Type"), ";")
	return answer{res.StatusCode, kind, bytes.TrimSpace(body)}, err
}

// fill replaces {names} by the kept values.
func (s *server) fill(text string) string {
	for name, value := range s.kept {
		text = strings.ReplaceAll(text, "{"+name+"}", value)
	}
	return text
}
