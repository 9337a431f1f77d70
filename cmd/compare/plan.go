//go:build linux

package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/compare/internal/load"
)

// In the labels, "library" means that the callers run in the engine's process, a lobby is a waiting room before its opening, and
// "hot" seats are a few seats that all callers compete for.

// plan lists the rows and pictures of a report. Loads with the same name are measured only once in a round.
type plan struct {
	rows     []row
	pictures []picture
}

// row compares Usher with others at one kind of work.
type row struct {
	id     string // for --only
	work   string
	usher  *load.Load
	value  value // what is compared; the default is the rate
	rivals []rival
	// A long row is measured for longer than others.
	long bool
	// memoryOf names what the row measures the memory of, such as "websocket". It may be empty.
	memoryOf string
}

type value int

const (
	rate        value = iota // work a second: more is better
	latency                  // the median in milliseconds: less is better
	tailLatency              // the 99th percentile in milliseconds
	cpuTime                  // of all servers, in microseconds
)

// rival is what Usher is compared with. Without a load, it is a limit that Usher's own benchmark measures: the rate of a server
// that does no work, or the latency of disk and network alone.
type rival struct {
	name string
	load *load.Load
}

// picture shows how throughput and latency depend on one number, x.
type picture struct {
	id, title string
	work      string // what is counted each second
	x         string
	curves    []curve
	// The points of a long picture are measured as long as long rows.
	long bool
}

type curve struct {
	name   string
	system int // its colour
	points []point
}

type point struct {
	x    int
	load *load.Load
}

// Colours of the curves, see [report.Curve].
const (
	ofUsher = iota
	ofUsherAlone
	ofRedis
	ofPostgres
	ofEtcd
)

const (
	seats = 90_000 // of an event, as in a stadium
	// hotTTL is how long a winner keeps a hot seat in Redis. In usher bench claims --hot, a winner gives the seat back instead. With
	// this TTL, about as many claims win in both systems.
	hotTTL = 25 * time.Millisecond
	// longTTL is longer than any run.
	longTTL = 10 * time.Minute
)

type size int

const (
	normal size = iota
	quick
	large
)

func newPlan(size size) *plan {
	leases := 5_000_000
	tickets := 3_000_000
	switch size {
	case quick:
		leases = 500_000
		tickets = 300_000
	case large:
		leases = 48_000_000
		tickets = 10_000_000
	}

	redis := redisCallers(4096)
	http := usherAPI("http", "Usher, HTTP, 64 connections, 1 replica")
	return &plan{
		rows: slices.Concat(headlineRows(), stockRows(), realRows(), tripRows(), stayRows(), []row{
			{
				id: "claims", work: "library: claims of 4,096 callers", usher: usherCallers(4096, 3),
				rivals: []rival{{name: "Redis, pipelined by 128", load: redis}},
			}, {
				id: "many", work: "library: many claims in one call", usher: usherMany(1),
				rivals: []rival{{name: "Redis, pipelined by 128", load: redis}},
			}, {
				id: "one", work: "library: one caller's claim, median", usher: usherCallers(1, 3), value: latency,
				rivals: []rival{{name: "the limit of disk and network"}, {name: "etcd, 3 nodes", load: etcdCallers(1)}},
			}, {
				id: "http", work: "claims over HTTP, 1 replica", usher: http,
				rivals: []rival{{name: "PostgreSQL, 64 clients", load: postgresCallers(64)}, {name: "an empty net/http handler"}},
			}, {
				id: "api-port", work: "claims over HTTP to --api-listen, 1 replica", usher: usherAPI("api-port", "Usher, HTTP to --api-listen, 64 connections, 1 replica"),
				rivals: []rival{{name: "PostgreSQL, 64 clients", load: postgresCallers(64)}, {name: "Usher over HTTP", load: http}},
			}, {
				id: "websocket", work: "claims over one websocket, 1 replica", usher: usherAPI("websocket", "Usher, one websocket, 1 replica"),
				rivals: []rival{
					{name: "Usher over HTTP", load: http},
					{name: "Redis, pipelined by 16", load: redisPipelined(16)},
				},
			}, {
				id: "batch", work: "claims in batches over HTTP, 1 replica", usher: usherAPI("batch", "Usher, POST /v1/batch, 1 replica"),
				rivals: []rival{{name: "Usher over HTTP", load: http}},
			},
			mapRow("map", seats),
			mapRow("small-map", 10_000),
			{
				id: "lease", work: "library: attempts at leases of 4,096 callers", usher: usherLeases("Usher, leases", leases),
			}, {
				id: "leases", work: "library: many attempts at leases in one call",
				usher: usherLeases("Usher, leases, attempts in a call: 256", leases, "--clients", "64", "--batch", "256"),
			}, {
				id: "queue", work: "library: joining a lobby", memoryOf: "ticket",
				usher: load.UsherBench{Args: []string{"queue", "--tickets", strconv.Itoa(tickets)}, Rate: "joins_per_second"}.Load("Usher, lobby"),
			}, {
				id: "hot", work: "library: attempts on 500 seats", usher: usherHot(500),
				rivals: []rival{{name: "Redis, pipelined by 128", load: redisHot(500)}},
			}, {
				id: "hots", work: "library: many attempts on 500 seats in one call",
				usher:  usherClaims("Usher, hot seats: 500, claims in a call: 256", "--hot", "500", "--batch", "256"),
				rivals: []rival{{name: "Redis, pipelined by 128", load: redisHot(500)}},
			},
			fanOutRow(),
		}),
		pictures: []picture{
			{
				id: "callers", title: "Claims by callers, with Usher as a library", work: "claims", x: "callers, each with one claim at a time",
				curves: []curve{
					series("Usher, 3 replicas", ofUsher, func(n int) *load.Load { return usherCallers(n, 3) }, 1, 8, 64, 512, 4096),
					series("Usher, 1 replica", ofUsherAlone, func(n int) *load.Load { return usherCallers(n, 1) }, 1, 8, 64, 512, 4096),
					series("Redis", ofRedis, redisCallers, 1, 8, 64, 512, 4096),
					series("PostgreSQL", ofPostgres, postgresCallers, 1, 8, 64),
					series("etcd, 3 nodes", ofEtcd, etcdCallers, 1, 8, 64, 512),
				},
			}, {
				id: "seats", title: "All callers want the same seats, with Usher as a library", work: "attempts", x: "seats that 4,096 callers want",
				curves: []curve{
					series("Usher, 3 replicas", ofUsher, usherHot, 5, 500, 50_000),
					series("Redis", ofRedis, redisHot, 5, 500, 50_000),
				},
			}, {
				id: "events", title: "Claims by events on sale at a time", work: "claims", x: "events, spread over 8 groups of 3 replicas",
				curves: []curve{
					series("Usher, 256 claims in a call", ofUsher, usherMany, 1, 8, 64),
					series("Usher, 4,096 callers", ofUsherAlone, usherEvents, 1, 8, 64),
				},
			}, {
				id: "replicas", title: "Claims by replicas, with Usher as a library", work: "claims", x: "replicas, each with its own log on disk",
				curves: []curve{
					series("Usher, 4,096 callers", ofUsher, func(n int) *load.Load { return usherCallers(4096, n) }, 1, 3, 5),
					series("etcd, 512 callers", ofEtcd, func(n int) *load.Load { return etcdNodes(n, 512) }, 1, 3, 5),
				},
			},
			latencyPicture(),
		},
	}
}

func (p *plan) only(ids []string) (*plan, error) {
	if len(ids) == 0 {
		return p, nil
	}

	// The id "readme" stands for all rows of the README's table.
	if i := slices.Index(ids, "readme"); i >= 0 {
		readme := &plan{rows: headlineRows()}
		ids = slices.Concat(ids[:i], ids[i+1:], strings.Split(readme.ids(), ", "))
		ids = slices.Compact(slices.Sorted(slices.Values(ids)))
	}
	subset := &plan{}
	for _, r := range p.rows {
		if slices.Contains(ids, r.id) {
			subset.rows = append(subset.rows, r)
		}
	}
	for _, picture := range p.pictures {
		if slices.Contains(ids, picture.id) {
			subset.pictures = append(subset.pictures, picture)
		}
	}
	if len(subset.rows)+len(subset.pictures) < len(ids) {
		return nil, fmt.Errorf("--only %s: there are only %s", strings.Join(ids, ","), p.ids())
	}
	return subset, nil
}

func (p *plan) ids() string {
	var ids []string
	for _, r := range p.rows {
		ids = append(ids, r.id)
	}
	for _, picture := range p.pictures {
		ids = append(ids, picture.id)
	}
	return strings.Join(ids, ", ")
}

// loads returns the loads of one round, each once. The loads of a row are adjacent.
func (p *plan) loads(size size) (all []timedLoad) {
	add := func(l *load.Load, d time.Duration) {
		if l != nil && !slices.ContainsFunc(all, func(o timedLoad) bool { return o.Name == l.Name }) {
			all = append(all, timedLoad{l, d})
		}
	}
	forLong := 3 * time.Second
	forRow := 2 * time.Second
	forPicture := time.Second
	if size == quick {
		forLong = time.Second
		forRow = time.Second
		forPicture = 500 * time.Millisecond
	}
	for _, r := range p.rows {
		d := forRow
		if r.long {
			d = forLong
		}
		add(r.usher, d)
		for _, o := range r.rivals {
			add(o.load, d)
		}
	}
	for _, picture := range p.pictures {
		d := forPicture
		if picture.long {
			d = forLong
		}
		for _, curve := range picture.curves {
			for _, at := range curve.points {
				add(at.load, d)
			}
		}
	}
	return all
}

func series(name string, system int, at func(int) *load.Load, xs ...int) curve {
	l := curve{name: name, system: system}
	for _, x := range xs {
		l.points = append(l.points, point{x, at(x)})
	}
	return l
}

func mapRow(id string, seats int) row {
	what := fmt.Sprintf("packed map of %d,000 seats", seats/1000)
	usher := func(from load.MapPort) *load.Load {
		return load.UsherMap(fmt.Sprintf("Usher, %s, from %s", what, from), seats, from)
	}
	const tuned, debianDefaults = true, false
	return row{
		id: id, work: "GET of a " + what + " from a gateway", usher: usher(load.GatewayPort),
		rivals: []rival{
			{name: "nginx, tuned", load: load.NginxFile("nginx, tuned, "+what, seats, tuned)},
			{name: "nginx, Debian's settings", load: load.NginxFile("nginx, "+what, seats, debianDefaults)},
			{name: string(load.MainPort), load: usher(load.MainPort)},
			{name: string(load.APIPort), load: usher(load.APIPort)},
		},
	}
}
