package transport

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"reflect"
	"runtime/pprof"
	"testing"
	"time"

	"github.com/google/pprof/profile"
)

func TestNoProfilesOnTheDefaultMux(t *testing.T) {
	if _, pattern := http.DefaultServeMux.Handler(httptest.NewRequest("GET", "/debug/pprof/", nil)); pattern != "" {
		t.Errorf("http.DefaultServeMux has %s", pattern)
	}
}

// The routes and parameters are those of net/http/pprof.
func TestProfiles(t *testing.T) {
	t.Parallel()
	const at = "/debug/pprof/"
	ops := newServer(t).ops()
	cpu := later(func() reply { return ops.get(at + "profile?seconds=1") })
	delta := later(func() reply { return ops.get(at + "goroutine?seconds=1") })

	index := ops.get(at).is(200).has("cmdline", "profile", "symbol", "trace", "goroutine?debug=2")
	for _, p := range pprof.Profiles() {
		index.has(p.Name() + "?debug=1")
		must(profile.ParseData(ops.get(at + p.Name() + "?gc=1").is(200).body))
	}
	ops.get(at+"goroutine?debug=2").hasHeader("Content-Type", "text/plain; charset=utf-8").has("[running")
	ops.get(at + "trace?seconds=0.01").is(200).has(" trace\x00")
	pc := fmt.Sprintf("%#x", reflect.ValueOf(New).Pointer())
	ops.get(at+"symbol?"+pc).has("num_symbols: 1\n", pc+" github.com/usherhq/usher/transport.New\n")
	ops.post(at+"symbol", pc+"+1+"+pc).occurs("transport.New", 2)
	for path, status := range map[string]int{"none": 404, "heap?seconds=0": 400, "heap?seconds=x": 400, "heap?seconds=1&debug=1": 400} {
		must(ops.try("GET", at+path, nil)).is(status).hasHeader("X-Go-Pprof", "1")
	}

	if p := must(profile.ParseData((<-cpu).is(200).body)); p.PeriodType.Type != "cpu" {
		t.Errorf("a profile of %s", p.PeriodType.Type)
	}
	p := must(profile.ParseData((<-delta).is(200).body))
	if p.DurationNanos < int64(time.Second) {
		t.Errorf("a delta over %d ns", p.DurationNanos)
	}
	for _, f := range p.Function {
		if f.Name == "main.main" {
			t.Errorf("the delta has %s, which only waits for the parallel tests", f.Name)
		}
	}
}
