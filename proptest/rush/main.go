// Command rush measures the automatic pace of `usher protect`: the rate of admissions, which the gate adapts to the site's
// response times.
//
// The command starts the gate on loopback, in front of a shop that serves 50 requests a second, and sends a crowd that wants 20
// times as many. It takes four minutes. It fails unless, once the pace has settled, 95 % of the responses are fast and the shop
// is at least 60 % busy.
//
//	go run ./proptest/rush ./usher
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"sync"
	"time"
)

const (
	capacity = 50          // requests a second
	slow     = time.Second // a response that takes less is fast
	period   = 10 * time.Second
	settling = 2 * time.Minute // how long the pace may take to settle, before it is judged
	duration = 4 * time.Minute
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: rush PATH-OF-USHER")
	}
	if err := run(os.Args[1]); err != nil {
		log.Fatal(err)
	}
}

func run(usher string) error {
	dir, err := os.MkdirTemp("", "rush")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	address := free.Addr().String()
	free.Close()

	// The gate's limits are so high that only the automatic pace matters.
	shop := new(shop)
	site := httptest.NewServer(shop)
	defer site.Close()
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	gate := exec.CommandContext(ctx, usher, "protect", "--site", site.URL, "--listen", address, "--node-listen", "127.0.0.1:0", "--data", dir,
		"--per-minute", "10000000", "--max-active", "10000000", "--slow", slow.String(), "--trusted-proxy", "127.0.0.1")
	gate.Stderr = os.Stderr
	if err := gate.Start(); err != nil {
		return err
	}
	defer func() {
		stop()
		_ = gate.Wait() // it was killed
	}()

	crowd := newCrowd("http://" + address)
	if err := crowd.awaitGate(ctx); err != nil {
		return err
	}
	go crowd.arrive(ctx)
	go crowd.followLine(ctx)
	return watch(shop, crowd)
}

func watch(shop *shop, crowd *crowd) error {
	var judged responses
	for at := period; at <= duration; at += period {
		time.Sleep(period)
		r := shop.take()
		fmt.Printf("%4.0f s: %3.0f %% fast, %3.0f %% busy, %5d waiting, %d errors\n", at.Seconds(), r.percentFast(), r.percentBusy(period), len(crowd.line), crowd.failures.Load())
		if at > settling {
			judged.all += r.all
			judged.fast += r.fast
		}
	}
	busy := judged.percentBusy(duration - settling)
	fmt.Printf("after %v: %.1f %% fast, %.0f %% busy\n", settling, judged.percentFast(), busy)
	if judged.percentFast() < 95 || busy < 60 {
		return errors.New("the goal is 95 % fast and 60 % busy")
	}
	return nil
}

type responses struct{ all, fast float64 }

func (r responses) percentFast() float64                { return 100 * r.fast / max(r.all, 1) }
func (r responses) percentBusy(d time.Duration) float64 { return 100 * r.all / capacity / d.Seconds() }

// shop serves its requests in order, and builds up a backlog.
type shop struct {
	mu        sync.Mutex
	busyUntil time.Time
	responses responses
}

func (s *shop) ServeHTTP(http.ResponseWriter, *http.Request) {
	arrived := time.Now()
	s.mu.Lock()
	wait := max(s.busyUntil.Sub(arrived), 0) + time.Second/capacity
	s.busyUntil = arrived.Add(wait)
	s.mu.Unlock()

	time.Sleep(wait)

	s.mu.Lock()
	defer s.mu.Unlock()
	s.responses.all++
	if time.Since(arrived) < slow {
		s.responses.fast++
	}
}

// take returns the counts since its last call.
func (s *shop) take() responses {
	s.mu.Lock()
	defer s.mu.Unlock()
	taken := s.responses
	s.responses = responses{}
	return taken
}
