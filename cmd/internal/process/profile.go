package process

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"
)

// Profile records a CPU profile of each server while do runs, and saves it as PREFIX.NAME.pprof. A server that is killed in the
// meantime leaves no profile.
func (t Tier) Profile(prefix string, do func()) error {
	if err := os.MkdirAll(filepath.Dir(prefix), 0o755); err != nil {
		return err
	}

	// How long do will take is unknown, so ask for an hour. saveProfile ends the recording early.
	requests := map[*Process]*net.TCPConn{}
	for _, p := range t.Alive() {
		c, err := net.DialTimeout("tcp", p.Admin, startTimeout)
		if err != nil {
			return err
		}
		defer c.Close()
		if _, err := fmt.Fprintf(c, "GET /debug/pprof/profile?seconds=3600 HTTP/1.1\r\nHost: %s\r\n\r\n", p.Admin); err != nil {
			return err
		}
		requests[p] = c.(*net.TCPConn)
	}
	do()

	var saving errgroup.Group
	for _, p := range t.Alive() {
		saving.Go(func() error { return saveProfile(requests[p], prefix+"."+p.Name+".pprof") })
	}
	return saving.Wait()
}

// saveProfile ends a recording early. Closing half of the connection cancels the request, and the server sends what it has.
func saveProfile(c *net.TCPConn, file string) error {
	if err := cmp.Or(c.CloseWrite(), c.SetDeadline(time.Now().Add(startTimeout))); err != nil {
		return err
	}
	res, err := http.ReadResponse(bufio.NewReader(c), nil)
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	defer res.Body.Close()
	profile, err := io.ReadAll(res.Body)
	if err != nil {
		return err
	}
	if res.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s: %.200s", file, res.Status, profile)
	}
	return os.WriteFile(file, profile, 0o644)
}
