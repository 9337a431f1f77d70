//go:build linux

package load

import (
	"bufio"
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/internal/process"
)

// RoundTrips is a workload in which each buyer sends one real claim for named seats, which must win, and waits for the response.
// The same client code calls every system: it writes bytes that were prepared before the clock started, and parses only the seats
// in a response.
type RoundTrips struct {
	// Seats is the size of the event. The measurement ends early if four fifths of them are sold.
	Seats int
	// Servers is how many processes store each claim.
	Servers int
	// Clients is the number of connections. Each has one claim at a time.
	Clients int
	// Rate is how many claims become due each second, at random times. A claim is timed from when it was due, even if no connection
	// was free then. If Rate is 0, a client sends its next claim as soon as it has a response.
	Rate int
}

// seller is a system under test whose buyers are admitted, and whose requests are encoded.
type seller struct {
	servers  process.Tier
	addrs    []string // the clients are spread over these
	requests [][]byte // one for each claim
	read     func(*bufio.Reader) (response, error)
	// free returns the seats that are free in one server's copy, in any order.
	free func(ctx context.Context, server int) ([]int, error)
}

// warmUp is how many claims each client makes before the clock starts.
const warmUp = 2

func (t RoundTrips) real() Real { return Real{Seats: t.Seats, Connections: 1} }

// claims leaves out buyers whose turn would not come within d at a fixed rate, since admitting them takes time.
func (t RoundTrips) claims(d time.Duration) []claim {
	const event = 0
	all := t.real().claims(event)
	if t.Rate == 0 {
		return all
	}
	needed := warmUp*t.Clients + int(float64(t.Rate)*d.Seconds())
	return all[:min(len(all), needed)]
}

func (t RoundTrips) sell(ctx context.Context, s seller, claims []claim, d time.Duration) (Figures, error) {
	ctx, disconnect := context.WithCancel(ctx)
	defer disconnect()
	clients, err := s.connect(ctx, t.Clients)
	if err != nil {
		return Figures{}, err
	}

	const unpaced = 0
	first, rest := s.requests[:warmUp*t.Clients], s.requests[warmUp*t.Clients:]
	early, _, err := clients.run(ctx, first, unpaced, time.Minute)
	if err != nil {
		return Figures{}, err
	}

	cpuBefore := s.servers.CPU()
	start := time.Now()
	responses, latencies, err := clients.run(ctx, rest, t.Rate, d)
	if err != nil {
		return Figures{}, err
	}
	elapsed := time.Since(start)
	cpu := s.servers.CPU() - cpuBefore
	n := float64(len(responses))
	f := Figures{PerSecond: n / elapsed.Seconds(), Costs: map[string]float64{CPU: float64(cpu.Microseconds()) / n}}
	f.latencies(latencies)
	return f, t.audit(ctx, s, claims, slices.Concat(early, responses))
}

func (t RoundTrips) audit(ctx context.Context, s seller, claims []claim, responses []response) error {
	return awaitEach(ctx, s.servers, func(ctx context.Context, server int) error {
		free, err := s.free(ctx, server)
		if err != nil {
			return err
		}
		return t.real().audit(claims, responses, free)
	})
}

// awaitEach retries the check, because a replica may be a moment behind.
func awaitEach(ctx context.Context, servers process.Tier, check func(ctx context.Context, server int) error) error {
	for i, server := range servers {
		if err := process.Await(ctx, server.Name, func(ctx context.Context) error { return check(ctx, i) }); err != nil {
			return err
		}
	}
	return nil
}

type tripClient struct {
	conn  net.Conn
	in    *bufio.Reader
	read  func(*bufio.Reader) (response, error)
	alarm *alarm
}

type tripClients []tripClient

// connect returns n clients, which are closed when ctx ends.
func (s seller) connect(ctx context.Context, n int) (clients tripClients, _ error) {
	for i := range n {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", s.addrs[i%len(s.addrs)])
		if err != nil {
			return nil, err
		}
		context.AfterFunc(ctx, func() { conn.Close() })
		alarm, err := newAlarm(ctx)
		if err != nil {
			return nil, err
		}
		clients = append(clients, tripClient{conn: conn, in: bufio.NewReader(conn), read: s.read, alarm: alarm})
	}
	return clients, nil
}

type trip struct {
	request  []byte
	due      time.Time // zero if the request may be sent at once
	answered time.Time
}

// run sends the requests in order. If rate is 0, it stops after d. Otherwise it sends them all, because stopping early would hide
// the slowest responses of a server that has fallen behind.
func (cs tripClients) run(ctx context.Context, requests [][]byte, rate int, d time.Duration) ([]response, []time.Duration, error) {
	trips := schedule(requests, rate)
	if rate > 0 {
		d = time.Hour // in effect, no deadline
	}

	exchange := func(_ context.Context, client int, one []trip) ([]response, error) {
		got, err := cs[client].exchange(&one[0])
		return []response{got}, err
	}
	responses, latencies, err := send(ctx, len(cs), 1, exchange, trips, time.Now().Add(d))

	if rate > 0 {
		for i := range latencies {
			latencies[i] = trips[i].answered.Sub(trips[i].due)
		}
	}
	return responses, latencies, err
}

// schedule makes the trips due as a Poisson process, unless rate is 0. The seed is fixed, so every system gets the same arrivals.
func schedule(requests [][]byte, rate int) []trip {
	const headStart = 10 * time.Millisecond // for the clients to begin waiting
	trips := make([]trip, len(requests))
	random := rand.New(rand.NewPCG(1, 1))
	due := time.Now().Add(headStart)
	for i, request := range requests {
		trips[i].request = request
		if rate > 0 {
			due = due.Add(time.Duration(random.ExpFloat64() / float64(rate) * float64(time.Second)))
			trips[i].due = due
		}
	}
	return trips
}

func (c *tripClient) exchange(t *trip) (response, error) {
	if err := c.alarm.sleepUntil(t.due); err != nil {
		return response{}, err
	}
	if _, err := c.conn.Write(t.request); err != nil {
		return response{}, err
	}
	got, err := c.read(c.in)
	t.answered = time.Now()
	if err == nil && got.refused != "" {
		err = fmt.Errorf("a claim was refused: %s", got.refused)
	}
	return got, err
}

// take returns the next n bytes, which are valid until the next read.
func take(in *bufio.Reader, n int) ([]byte, error) {
	b, err := in.Peek(n)
	if err != nil {
		return nil, err
	}
	_, err = in.Discard(n)
	return b, err
}
