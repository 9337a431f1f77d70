//go:build linux

package transport

import (
	"fmt"
	"net/http/httptest"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// BenchmarkHoldAndConfirm reports the CPU time of a claim and of its confirmation, in batches that go through the HTTP handler to one
// node in memory. An iteration is a batch of each.
func BenchmarkHoldAndConfirm(b *testing.B) {
	for _, items := range []int{20, 200} {
		b.Run(fmt.Sprint("items=", items), func(b *testing.B) { holdAndConfirm(b, items) })
	}
}

func holdAndConfirm(b *testing.B, items int) {
	const calls = 500
	e := enginetest.Open(b)
	delivery := engine.Counts{}
	for i := range items {
		delivery[fmt.Sprint("item", i)] = 1_000_000
	}
	must(e.Stock("shop").Adjust(b.Context(), "delivery", delivery))
	s := must(New(Config{Engine: View(e)}))
	defer s.Close()

	// post sends a batch, and adds its CPU time to spent.
	frames := make([]string, calls)
	post := func(spent *time.Duration) string {
		request := localRequest("POST", "/v1/batch", strings.NewReader(`{"calls":[`+strings.Join(frames, ",")+`]}`))
		request.Header.Set("Content-Type", "application/json")
		w := httptest.NewRecorder()
		w.Body.Grow(calls << 10)
		before := cpuTime()
		s.Handler().ServeHTTP(w, request)
		*spent += cpuTime() - before
		if strings.Count(w.Body.String(), `"status":201`) != calls {
			b.Fatalf("%.500s", w.Body)
		}
		return w.Body.String()
	}
	holdID := regexp.MustCompile(`hold_[0-9]\w+`)
	var claims, confirmations time.Duration
	n := 0
	for ; b.Loop(); n += calls {
		for i := range frames {
			frames[i] = fmt.Sprintf(`{"call":"POST /v1/reservations","idempotency_key":"k%d","body":{"event_id":"shop","holder_id":"h%[1]d",`+
				`"areas":[{"area_id":"item0","quantity":1},{"area_id":"item%d","quantity":1}]}}`, n+i, 1+i%(items-1))
		}
		for i, located := range strings.Split(post(&claims), `"Location"`)[1:] {
			frames[i] = confirmFrame(holdID.FindString(located), fmt.Sprint("order-", n+i))
		}
		post(&confirmations)
	}
	b.ReportMetric(float64(claims)/float64(n), "cpu-ns/claim")
	b.ReportMetric(float64(confirmations)/float64(n), "cpu-ns/confirmation")
	b.ReportMetric(float64(confirmations)/float64(claims), "ratio")
}

// cpuTime returns the CPU time of the process so far.
func cpuTime() time.Duration {
	var usage syscall.Rusage
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
