//go:build linux

package load

import (
	"context"
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"time"

	"github.com/usherhq/usher/cmd/internal/process"
)

const readers = 64

// get load-tests url with wrk for d, in whole seconds and at least one.
func get(ctx context.Context, lab *process.Lab, url string, size int, d time.Duration) (Figures, error) {
	body, err := process.Call(ctx, http.MethodGet, url, "", "")
	if err != nil {
		return Figures{}, err
	}
	if len(body) != size {
		return Figures{}, fmt.Errorf("GET %s: %d bytes, want %d", url, len(body), size)
	}

	seconds := max(1, int(d.Seconds()))
	out, err := lab.Output(ctx, "wrk", "--latency", "-t", "2", "-c", strconv.Itoa(readers), "-d", strconv.Itoa(seconds)+"s", url)
	if err != nil {
		return Figures{}, err
	}
	return parseWrk(out)
}

// packedBytes returns the size of a packed seat map.
func packedBytes(seats int) int { return (seats + 3) / 4 }

var (
	wrkRate  = regexp.MustCompile(`(?m)^Requests/sec: +([0-9.]+)$`)
	wrkP50   = regexp.MustCompile(`(?m)^ +50% +([0-9.]+[a-z]+)$`)
	wrkP99   = regexp.MustCompile(`(?m)^ +99% +([0-9.]+[a-z]+)$`)
	wrkError = regexp.MustCompile(`(?m)^ +(Socket errors|Non-2xx or 3xx responses): .*$`)
)

func parseWrk(out []byte) (Figures, error) {
	if failed := wrkError.Find(out); failed != nil {
		return Figures{}, fmt.Errorf("wrk: %s", failed)
	}
	rate := wrkRate.FindSubmatch(out)
	p50 := wrkP50.FindSubmatch(out)
	p99 := wrkP99.FindSubmatch(out)
	if rate == nil || p50 == nil || p99 == nil {
		return Figures{}, fmt.Errorf("wrk printed an unknown report: %q", out)
	}
	perSecond, err := strconv.ParseFloat(string(rate[1]), 64)
	if err != nil {
		return Figures{}, err
	}
	median, err := time.ParseDuration(string(p50[1]))
	if err != nil {
		return Figures{}, err
	}
	tail, err := time.ParseDuration(string(p99[1]))
	return Figures{PerSecond: perSecond, P50: milliseconds(median), P99: milliseconds(tail)}, err
}
