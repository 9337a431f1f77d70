//go:build slow

package gate

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/proptest/process"
)

const (
	plainProxyCommand = "plain-proxy"
	visitors          = 8
	requestsEach      = 1250
)

// BenchmarkValidPass compares the CPU time of the process usher protect, including its embedded node, with that of a process with
// Go's reverse proxy. An iteration is a pair of runs with the same requests and cookies, in alternating order. It reports medians.
func BenchmarkValidPass(b *testing.B) {
	for _, kind := range []string{"plain", "tuned"} {
		b.Run(kind, func(b *testing.B) {
			site := StartSite(b)
			gate := Protect(b, process.FreeAddress(b), Embedded(b, "--site", site)...)
			address := process.FreeAddress(b)
			proxy := Start(b, address, exec.Command(os.Args[0], plainProxyCommand, kind, address, site))
			var browsers []*browser
			for range visitors {
				visitor := newBrowser(b, gate.URL)
				visitor.Transport = new(http.Transport)
				visitor.reaches("/buy")
				browsers = append(browsers, visitor)
			}

			var ofGate, ofProxy, ratios []float64
			order := []Server{gate, proxy}
			for b.Loop() {
				cost := map[int]float64{}
				for _, s := range order {
					cost[s.PID] = costOfRequest(b, s, browsers)
				}
				slices.Reverse(order)
				ofGate = append(ofGate, cost[gate.PID])
				ofProxy = append(ofProxy, cost[proxy.PID])
				ratios = append(ratios, cost[gate.PID]/cost[proxy.PID])
			}
			b.ReportMetric(median(ofGate), "gate-µs")
			b.ReportMetric(median(ofProxy), "proxy-µs")
			b.ReportMetric(median(ratios), "ratio")
			b.Logf("ratios from %.2f to %.2f", slices.Min(ratios), slices.Max(ratios))
		})
	}
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

// costOfRequest returns the server's CPU time for one request, in microseconds.
func costOfRequest(b *testing.B, s Server, browsers []*browser) float64 {
	before := cpuMicroseconds(b, s.PID)
	var load errgroup.Group
	for _, visitor := range browsers {
		load.Go(func() error {
			for range requestsEach {
				response, err := visitor.Get(s.URL + "/buy?size=9")
				if err != nil {
					return err
				}
				text, err := io.ReadAll(response.Body)
				response.Body.Close()
				if err != nil || string(text) != "GET /buy?size=9" {
					return fmt.Errorf("%s, %v: %s", response.Status, err, text)
				}
			}
			return nil
		})
	}
	check(b, load.Wait())
	return (cpuMicroseconds(b, s.PID) - before) / (visitors * requestsEach)
}

// cpuMicroseconds adds utime and stime of proc_pid_stat(5), which count hundredths of a second.
func cpuMicroseconds(b *testing.B, pid int) (sum float64) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	check(b, err)
	_, afterName, _ := strings.Cut(string(stat), ") ")
	for _, field := range strings.Fields(afterName)[11:13] {
		ticks, err := strconv.ParseFloat(field, 64)
		check(b, err)
		sum += ticks * 10_000
	}
	return sum
}

// servePlainProxy never returns. The kind "tuned" reuses buffers and collects garbage rarely, as usher protect does.
func servePlainProxy(kind, address, site string) {
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: process.HostOf(site)})
	proxy.Transport = &http.Transport{MaxIdleConnsPerHost: 1024}
	if kind == "tuned" {
		proxy.BufferPool = &buffers{sync.Pool{New: func() any { return new(buffer) }}}
		debug.SetGCPercent(1600)
	}
	log.Fatal(http.ListenAndServe(address, proxy))
}

type (
	buffer  [32 << 10]byte
	buffers struct{ pool sync.Pool }
)

func (b *buffers) Get() []byte     { return b.pool.Get().(*buffer)[:] }
func (b *buffers) Put(used []byte) { b.pool.Put((*buffer)(used)) }
