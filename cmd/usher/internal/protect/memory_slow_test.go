//go:build slow

package protect

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"regexp"
	"runtime"
	"testing"
	"time"

	"github.com/alecthomas/kong"
	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// BenchmarkDepartedVisitors reports the live heap that the gate and its embedded node keep for each visitor who has come and reached
// --done. An iteration is 20,000 visitors. Those before the first fill the caches and buffers, whose sizes are bounded.
func BenchmarkDepartedVisitors(b *testing.B) {
	const visitors = 20_000
	site := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer site.Close()
	origin := startInProcess(b, "--site", site.URL, "--done", "/thanks", "--trusted-proxy", "127.0.0.1", "--max-active", "5000", "--per-minute", "1000000", "--pace", "fixed")

	came := 0
	settledHeap := func() float64 {
		crowd(b, origin, came, visitors)
		came += visitors
		time.Sleep(15 * time.Second) // for the departures, and until idle connections are closed
		var stats runtime.MemStats
		runtime.GC()
		runtime.GC() // empties the pools
		runtime.ReadMemStats(&stats)
		return float64(stats.HeapAlloc)
	}
	before := settledHeap()
	var after float64
	for b.Loop() {
		after = settledHeap()
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric((after-before)/float64(came-visitors), "B/visitor")
}

// startInProcess returns the gate's origin.
func startInProcess(b *testing.B, flags ...string) string {
	var command Cmd
	if _, err := kong.Must(&command).Parse(append(flags, "--data", b.TempDir(), "--listen", "127.0.0.1:0", "--node-listen", "127.0.0.1:0")); err != nil {
		b.Fatal(err)
	}
	ctx, stop := context.WithCancel(b.Context())
	printed := new(testkit.Text)
	ended := make(chan error, 1)
	go func() { ended <- command.Run(ctx, cli.NewTerm(nil, printed, io.Discard)) }()
	b.Cleanup(func() {
		stop()
		<-ended
	})
	for len(ended) == 0 {
		if found := regexp.MustCompile(`serving (\S+)/ `).FindStringSubmatch(printed.String()); found != nil {
			return found[1]
		}
		time.Sleep(10 * time.Millisecond)
	}
	b.Fatal("the gate has ended")
	return ""
}

// crowd lets visitors come and leave, each from a network of their own.
func crowd(b *testing.B, origin string, first, count int) {
	connections := &http.Transport{MaxIdleConnsPerHost: 200}
	defer connections.CloseIdleConnections()
	var all errgroup.Group
	all.SetLimit(200)
	for i := first; i < first+count; i++ {
		all.Go(func() error { return visit(connections, origin, fmt.Sprintf("2001:%x:%x::1", 0xdb8+i>>16, i&0xffff)) })
	}
	if err := all.Wait(); err != nil {
		b.Fatal(err)
	}
}

// visit reloads the last page while it leads to the queue.
func visit(connections *http.Transport, origin, address string) error {
	jar, _ := cookiejar.New(nil) // cannot fail
	browser := http.Client{Transport: connections, Jar: jar}
	for range 20 {
		r, err := http.NewRequest(http.MethodGet, origin+"/thanks", nil)
		if err != nil {
			return err
		}
		r.Header.Set("X-Forwarded-For", address)
		response, err := browser.Do(r)
		if err != nil {
			return err
		}
		response.Body.Close()
		if response.StatusCode == http.StatusOK && response.Request.URL.Path == "/thanks" {
			return nil
		}
	}
	return fmt.Errorf("%s was not admitted", address)
}
