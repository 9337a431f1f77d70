//go:build linux

package load

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/pprof"
	"slices"
	"syscall"
	"time"

	"github.com/usherhq/usher/cmd/internal/process"
)

// Backend is a workload in which this process, as a shop's backend, serves buyers from many goroutines. Each buyer makes one real
// claim for named seats, which must win. Unlike in [RoundTrips], requests are encoded on the clock.
type Backend struct {
	// Seats is the size of the event. The measurement ends early if four fifths of them are sold.
	Seats int
	// Callers is the number of goroutines. Each serves Batch buyers at a time.
	Callers, Batch int
	// Book makes each claim a whole sale, with a payment that the shop has collected.
	Book bool
}

const backendServers = 3

// ClientCPU is the key in Figures.Costs for the CPU time that this process spends on one claim or sale, in microseconds.
const ClientCPU = "client_cpu"

// shop is a system under test whose waiting room has admitted the buyers.
type shop struct {
	servers process.Tier
	leader  *process.Process // nil unless the servers are Usher's
	serve   serveFunc
	// free and booked read one server's copy. booked counts seats.
	free   func(ctx context.Context, server int) ([]int, error)
	booked func(ctx context.Context, server int) (int, error)
}

// serveFunc makes the claims, and books them if the workload says so. No two calls with the same caller overlap.
type serveFunc = func(ctx context.Context, caller int, claims []claim) ([]response, error)

func (b Backend) real() Real { return Real{Seats: b.Seats, Connections: 1} }

func (b Backend) claims() []claim { return b.real().claims(0) }

func (b Backend) sell(ctx context.Context, lab *process.Lab, s shop, claims []claim, d time.Duration) (Figures, error) {
	f, responses, err := b.run(ctx, lab, s, claims, d)
	if err != nil {
		return Figures{}, err
	}
	return f, b.audit(ctx, s, claims, responses)
}

// run warms up, and measures for d. The responses include those of the warm-up.
func (b Backend) run(ctx context.Context, lab *process.Lab, s shop, claims []claim, d time.Duration) (Figures, []response, error) {
	// The calls get a context that is never cancelled, because thousands of goroutines would contend for one that can be. The end of
	// ctx stops the servers, and so fails the calls.
	calls := context.WithoutCancel(ctx)
	warm := warmUp * b.Callers * b.Batch
	early, _, err := send(calls, b.Callers, b.Batch, s.serve, claims[:warm], time.Now().Add(time.Minute))
	if err != nil {
		return Figures{}, nil, err
	}
	runtime.GC() // of what the preparation left

	var f Figures
	var timed []response
	err = s.profiled(lab.Profiles, func() (err error) {
		f, timed, err = b.measure(calls, s, claims[len(early):], d)
		return err
	})
	return f, slices.Concat(early, timed), err
}

func (b Backend) measure(ctx context.Context, s shop, claims []claim, d time.Duration) (Figures, []response, error) {
	serversBefore := s.servers.CPU()
	clientBefore := ownCPU()
	start := time.Now()
	responses, latencies, err := send(ctx, b.Callers, b.Batch, s.serve, claims, start.Add(d))
	if err != nil {
		return Figures{}, nil, err
	}
	n := float64(len(responses))
	f := Figures{
		PerSecond: n / time.Since(start).Seconds(),
		Costs: map[string]float64{
			CPU:       float64((s.servers.CPU() - serversBefore).Microseconds()) / n,
			ClientCPU: float64((ownCPU() - clientBefore).Microseconds()) / n,
		},
	}
	f.latencies(latencies)
	return f, responses, nil
}

func ownCPU() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // fails only for other arguments
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// audit checks that every server has taken and booked exactly the seats that the buyers were told of.
func (b Backend) audit(ctx context.Context, s shop, claims []claim, responses []response) error {
	want, err := b.bookedSeats(responses)
	if err != nil {
		return err
	}
	return awaitEach(ctx, s.servers, func(ctx context.Context, server int) error {
		booked, err := s.booked(ctx, server)
		if err != nil {
			return err
		}
		if booked != want {
			return fmt.Errorf("%d seats are booked, but the buyers were told of %d", booked, want)
		}
		free, err := s.free(ctx, server)
		if err != nil {
			return err
		}
		return b.real().audit(claims, responses, free)
	})
}

func (b Backend) bookedSeats(responses []response) (seats int, _ error) {
	if !b.Book {
		return 0, nil
	}
	for _, got := range responses {
		seats += len(got.seats)
	}
	return seats, checkOwnBookings(responses)
}

func checkOwnBookings(responses []response) error {
	seen := make(map[string]bool, len(responses))
	for _, got := range responses {
		if got.booking == "" || seen[got.booking] {
			return fmt.Errorf("a sale has no booking of its own: %+v", got)
		}
		seen[got.booking] = true
	}
	return nil
}

// profiled calls do, and records CPU profiles in dir if it is set and the servers are Usher's.
func (s shop) profiled(dir string, do func() error) error {
	if dir == "" || s.leader == nil {
		return do()
	}
	prefix := filepath.Join(dir, "cpu")
	var failed error
	err := s.servers.Profile(prefix, func() { failed = profileSelf(prefix+".client.pprof", do) })
	if err := errors.Join(failed, err); err != nil {
		return err
	}
	return os.Rename(prefix+"."+s.leader.Name+".pprof", prefix+".leader.pprof")
}

func profileSelf(path string, do func() error) (err error) {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	if err := pprof.StartCPUProfile(file); err != nil {
		return err
	}
	defer pprof.StopCPUProfile()
	return do()
}

// paymentOf returns the payment's reference, which is also the idempotency key of the booking.
func paymentOf(c *claim) string { return "pay-" + c.key }
