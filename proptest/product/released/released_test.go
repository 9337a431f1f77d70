//go:build slow && !race

package released

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/usherhq/usher/proptest/process"
)

func TestMain(m *testing.M) { os.Exit(process.Main(m)) }

// newest returns the binary of the newest release, which has all that the earlier ones had, and the directory of its source.
func newest(t *testing.T) (binary, source string) {
	binary = process.Released(t)
	return binary, filepath.Dir(binary)
}

func reportLost(t *testing.T, lost []string, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	for _, what := range lost {
		t.Error("lost:", what)
	}
}

func TestCommandLineStays(t *testing.T) {
	t.Parallel()
	binary, _ := newest(t)
	lost, err := lostOfCommandLine(binary, process.Binary(t))
	reportLost(t, lost, err)
}

// TestHTTPAPIStays sends the same requests to both binaries.
func TestHTTPAPIStays(t *testing.T) {
	t.Parallel()
	binary, source := newest(t)
	both := &pair{old: startServer(t, binary), now: startServer(t, process.Binary(t)), asked: map[string]bool{}}
	for _, check := range []func() error{both.calls, both.frames, both.metrics, func() error { return both.allRoutes(source) }} {
		reportLost(t, nil, check())
	}
	reportLost(t, both.lost, nil)
}

// server is a single node with a new data directory.
type server struct {
	*process.Node
	kept map[string]string // values from responses, for later calls
}

func startServer(t *testing.T, binary string) *server {
	flags := []string{"--trust-callers", "--webhook-network", "127.0.0.0/8"} // the script's webhook has the server's own address
	flags = append(flags, "--mail", "file://"+t.TempDir(), "--mail-from", "tickets@hall.example")
	n := process.Start(t, process.Config{Alone: true, Shards: 1, Binary: binary, Flags: flags}).Nodes[0]
	return &server{n, map[string]string{"api": n.API}}
}

func (s *server) send(c *call) (process.Response, error) {
	api := s.Public()
	r := process.Request{Method: c.method, Path: s.fill(c.path + c.query), Body: s.fill(c.body), MediaType: c.mediaType, Header: map[string]string{}}
	if c.operators {
		api = s.Admin()
		r.Header["Usher-Operator"] = "released"
	}
	for name, value := range c.header {
		r.Header[name] = s.fill(value)
	}
	return api.Do(r)
}

// fill replaces {names} by the kept values.
func (s *server) fill(text string) string {
	for name, value := range s.kept {
		text = strings.ReplaceAll(text, "{"+name+"}", value)
	}
	return text
}
