//go:build linux

package load

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/internal/process"
)

// Real is the workload of "usher bench claims --real", for a system other than Usher. Each claim comes from a new buyer, wants a
// pair of seats, and is checked for its idempotency key, its admission and the per-holder limit. Creating events and admitting
// buyers is not measured. Every claim must win.
type Real struct {
	// Seats is the size of an event. Once four fifths of its seats are sold, the next event goes on sale.
	Seats int
	Best  bool
	// Connections each send Batch claims at once, and wait for the responses.
	Connections, Batch int
}

type claim struct {
	event     int
	holder    string
	admission string
	key       string
	quantity  int
	seats     []int  // the wanted seats, or nil to ask for the best available
	basket    []line // in a [Drop], in place of seats
}

// request returns the text that a system stores with the idempotency key, to detect its reuse for another request.
func (c *claim) request() string {
	b := strconv.AppendInt(nil, int64(c.event), 10)
	b = append(b, '/')
	b = append(b, c.holder...)
	b = append(b, '/')
	b = strconv.AppendInt(b, int64(c.quantity), 10)
	for _, seat := range c.seats {
		b = strconv.AppendInt(append(b, '/'), int64(seat), 10)
	}
	return string(b)
}

// response is a hold, or the reason why there is none.
type response struct {
	refused string // one of the constants below, or ""
	hold    int64  // the hold's id, from a counter, so it is also the fencing token
	expires int64  // Unix milliseconds
	seats   []int
	booking string // the id of the booking, if the hold was booked
}

const (
	keyReused   = "key_reused"
	notAdmitted = "not_admitted"
	overLimit   = "over_limit"
	unavailable = "unavailable"
)

// inventory is a system that decides real claims. Its events are sold either by named seats or by best available.
type inventory interface {
	open(ctx context.Context, event int) error
	admit(ctx context.Context, claims []claim, until time.Time) error
	// claim sends the claims at once over a connection that no other call uses. They are on disk when it returns.
	claim(ctx context.Context, connection int, claims []claim) ([]response, error)
	// free returns the event's free seats, in any order.
	free(ctx context.Context, event int) ([]int, error)
}

// system starts a server with empty data, and calls use with connections to it.
type system func(ctx context.Context, lab *process.Lab, r Real, use func(inventory) (Figures, error)) (Figures, error)

func (r Real) load(name string, start system, programs ...string) *Load {
	return &Load{Name: name, Programs: programs, measure: func(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
		return start(ctx, lab, r, func(inv inventory) (Figures, error) { return r.sell(ctx, inv, d) })
	}}
}

func (r Real) sell(ctx context.Context, inv inventory, d time.Duration) (Figures, error) {
	var elapsed time.Duration
	var latencies []time.Duration
	for event := 0; elapsed < d; event++ {
		claims := r.claims(event)
		if err := inv.open(ctx, event); err != nil {
			return Figures{}, err
		}
		if err := inv.admit(ctx, claims, time.Now().Add(buyer.AdmissionTime)); err != nil {
			return Figures{}, err
		}

		start := time.Now()

		responses, took, err := send(ctx, r.Connections, r.Batch, inv.claim, claims, start.Add(d-elapsed))
		if err != nil {
			return Figures{}, err
		}
		elapsed += time.Since(start)
		latencies = append(latencies, took...)

		free, err := inv.free(ctx, event)
		if err != nil {
			return Figures{}, err
		}
		if err := r.audit(claims, responses, free); err != nil {
			return Figures{}, err
		}
	}
	f := Figures{PerSecond: float64(len(latencies)) / elapsed.Seconds()}
	f.latencies(latencies)
	return f, nil
}

// claims returns the claims of an event's buyers. Seats are numbered from 0, row by row, the best row first.
func (r Real) claims(event int) []claim {
	// No two buyers get the same seats, so every claim can win.
	pairs := buyer.PairsOf(r.Seats)
	claims := make([]claim, pairs.Buyers())
	for i := range claims {
		buyerNumber := event*len(claims) + i
		const scramble = 0x9e3779b97f4a7c15 // odd, so that each buyer gets a distinct token that looks random
		claims[i] = claim{event: event, quantity: 2, admission: fmt.Sprintf("%032x", uint64(buyerNumber)*scramble)}
		claims[i].holder, claims[i].key = buyer.Names(buyerNumber)
		if !r.Best {
			seat := pairs.Seat(i)
			claims[i].seats = []int{seat, seat + 1}
		}
	}
	return claims
}

// audit checks that each claim got what it asked for, and that each seat is either free or in exactly one response.
func (r Real) audit(claims []claim, responses []response, free []int) error {
	seen := slices.Clone(free)
	for i, got := range responses {
		c := &claims[i]
		switch {
		case got.refused != "":
			return fmt.Errorf("the claim of %s was refused: %s", c.holder, got.refused)
		case !c.isSatisfiedBy(got.seats):
			return fmt.Errorf("%s got the wrong seats: %v", c.holder, got.seats)
		}
		seen = append(seen, got.seats...)
	}
	slices.Sort(seen)
	for i := 1; i < len(seen); i++ {
		if seen[i] == seen[i-1] {
			return fmt.Errorf("seat %d was sold twice, or is sold and still free", seen[i])
		}
	}
	if len(seen) != r.Seats {
		return fmt.Errorf("%d of %d seats are free or have a holder", len(seen), r.Seats)
	}
	return nil
}

func (c *claim) isSatisfiedBy(seats []int) bool {
	if len(seats) != c.quantity || !sideBySide(seats) {
		return false
	}
	return c.seats == nil || slices.Equal(c.seats, seats)
}

func sideBySide(seats []int) bool {
	for i, seat := range seats {
		if seat != seats[0]+i || seat/buyer.RowSeats != seats[0]/buyer.RowSeats {
			return false
		}
	}
	return true
}
