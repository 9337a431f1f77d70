//go:build linux

package load

import (
	"reflect"
	"slices"
	"testing"
	"time"
)

func TestParse(t *testing.T) {
	redis := `"test","rps","avg_latency_ms","min_latency_ms","p50_latency_ms","p95_latency_ms","p99_latency_ms","max_latency_ms"` + "\n" +
		`"evalsha","123456.78","2.1","0.5","1.951","4.0","5.503","9.1"` + "\n"
	pgbench := "transaction type: claim.sql\nnumber of failed transactions: 0 (0.000%)\nlatency average = 7.2 ms\n" +
		"tps = 8781.25 (without initial connection time)\n"
	wrk := "  Thread Stats   Avg      Stdev     Max   +/- Stdev\n  Latency Distribution\n     50%  812.00us\n     75%    1.51ms\n     90%    2.05ms\n" +
		"     99%    3.71ms\n  45812 requests in 1.00s, 0.98GB read\nRequests/sec:  45800.50\nTransfer/sec:      0.98GB\n"
	usher := UsherBench{Rate: "attempts_per_second"}
	api := UsherBench{Section: "http", Rate: "claims_per_second"}
	for _, c := range []struct {
		name  string
		parse func([]byte) (Figures, error)
		text  string
		want  Figures // none: an error
	}{
		{"redis-benchmark", parseRedis, redis, Figures{PerSecond: 123456.78, P50: 1.951, P99: 5.503}},
		{"old redis-benchmark", parseRedis, "\"evalsha\",\"123456.78\"\n", Figures{}},
		{"redis-benchmark without latencies", parseRedis, "\"test\",\"rps\"\n\"evalsha\",\"123456.78\"\n", Figures{}},
		{"pgbench", parsePgbench, pgbench, Figures{PerSecond: 8781.25}},
		{"failed pgbench", parsePgbench, "number of failed transactions: 12 (0.1%)\n" + pgbench, Figures{}},
		{"empty pgbench", parsePgbench, "", Figures{}},
		{"wrk", parseWrk, wrk, Figures{PerSecond: 45800.5, P50: 0.812, P99: 3.71}},
		{"wrk with errors", parseWrk, "  Non-2xx or 3xx responses: 3\n" + wrk, Figures{}},
		{"empty wrk", parseWrk, "", Figures{}},
		{"usher", usher.parse, `{"attempts_per_second":9,"p50_ms":1.5,"p99_ms":2}`, Figures{PerSecond: 9, P50: 1.5, P99: 2}},
		{"part of usher's report", api.parse, `{"http":{"claims_per_second":9,"p50_ms":1.5,"limit_per_second":12}}`, Figures{PerSecond: 9, P50: 1.5, RateLimit: 12}},
		{"usher's CPU time", usher.parse, `{"attempts_per_second":9,"cpu_us_per_win":2}`, Figures{PerSecond: 9, Costs: map[string]float64{CPU: 2}}},
		{"a crowd", parseCrowd, `{"map_age":{"p50_ms":1,"p99_ms":2},"phases":[{"name":"lobby","units":1000,"duration_s":2,"gateway_cpu_s":0.5,"node_cpu_s":0.25},
{"name":"live maps","unit":"seconds","units":3,"duration_s":4,"gateway_cpu_s":2,"node_cpu_s":1}]}`,
			Figures{PerSecond: 500, P50: 1, P99: 2, Costs: map[string]float64{"lobby, gateway": 500, "lobby, nodes": 250, "live maps, gateway": 0.5, "live maps, nodes": 0.25}}},
		{"usher without the part", api.parse, `{"batch":{"claims_per_second":9}}`, Figures{}},
	} {
		got, err := c.parse([]byte(c.text))
		if !reflect.DeepEqual(got, c.want) || (err == nil) != (c.want.PerSecond > 0) {
			t.Errorf("%s: got %+v, %v, want %+v", c.name, got, err, c.want)
		}
	}
}

func TestPgbenchLog(t *testing.T) {
	got, err := pgbenchLog(nil, []byte("0 1 1200 0 1700000000 5\n1 1 900 0 1700000000 9\n"))
	if want := []time.Duration{1200 * time.Microsecond, 900 * time.Microsecond}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}
	if _, err := pgbenchLog(nil, []byte("0 1\n")); err == nil {
		t.Error("a line without a time was taken")
	}
}

func TestLatencies(t *testing.T) {
	var all []time.Duration
	for i := range 100 {
		all = append(all, time.Duration(100-i)*time.Millisecond)
	}
	var f Figures
	f.latencies(all)
	if f.P50 != 50 || f.P99 != 99 {
		t.Errorf("got %+v, want 50 and 99 ms", f)
	}
	f.latencies(all[:1])
	if f.P50 != 1 || f.P99 != 1 {
		t.Errorf("got %+v, want 1 ms", f)
	}
}
