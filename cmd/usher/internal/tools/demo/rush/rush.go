// Package rush is the on-sale of usher demo: a crowd many times the size of a hall comes at once, and buys until all seats are sold.
//
// The people are those of package buyer, with seconds in place of minutes. Start with [Start] and [Rush.run].
package rush

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/tools/bench"
	"github.com/usherhq/usher/cmd/usher/internal/tools/demo/cluster"
	"github.com/usherhq/usher/engine"
)

const (
	// callers limits the crowd's calls in flight.
	callers = 256
	// mapEvery is about as often as a page refreshes its seat map.
	mapEvery  = 200 * time.Millisecond
	saleLasts = 2 * time.Hour
	// admittedPerSeat is the admissions per minute for each seat. People buy over two seats each, so the hall sells out in about
	// a minute.
	admittedPerSeat = 0.6
	maxDates        = 5000
)

type Config struct {
	Cluster *cluster.Cluster
	// Event's date is the earliest to try. Seats is the size of its chart.
	Event engine.EventSpec
	Seats int
	// PaymentMethod is the sandbox's name.
	PaymentMethod string
	WaitingRoom   bool
	People        int
	// Lobby is the time until the sale opens.
	Lobby time.Duration
	// OnClaim is called concurrently. took includes the retries.
	OnClaim func(eventID string, took time.Duration, granted bool)
}

// Rush is an event with its crowd. It is safe for concurrent use.
type Rush struct {
	EventID string
	Group   int

	cfg    Config
	chart  string // the SHA-256 of the chart that taste ranks
	opens  time.Time
	taste  buyer.RowTaste
	seen   atomic.Pointer[seatView]
	due    chan *person // people whose pause is over; it has room for all
	record record

	paused atomic.Bool
	inside atomic.Int64 // people in the shop, if there is no waiting room
	paying atomic.Int64 // payments in flight, which are not in record yet

	end  context.CancelCauseFunc // ends the rush; the first cause becomes the outcome
	done chan struct{}

	mu      sync.Mutex // guards the fields below
	granted int64
	refused int64
	latency bench.Histogram
	endedAt time.Time
	outcome error // errSoldOut, or why the rush ended earlier
}

var (
	errSoldOut    = errors.New("sold out")
	errOtherChart = errors.New("the event was moved to another chart")
)

// Start puts a new event on sale, and lets the crowd come until it is sold out or Stop is called.
func Start(ctx context.Context, cfg Config) (*Rush, error) {
	r := &Rush{cfg: cfg, opens: time.Now().Add(cfg.Lobby).Truncate(time.Millisecond), latency: bench.NewHistogram(), done: make(chan struct{})}
	if err := r.createEvent(ctx); err != nil {
		return nil, err
	}
	m, err := r.readMap(ctx)
	if err != nil {
		return nil, err
	}
	r.taste = buyer.NewRowTaste(m.Chart)
	r.see(m)
	r.due = make(chan *person, cfg.People)

	running, end := context.WithCancelCause(cfg.Cluster.Context())
	r.end = end
	go r.run(running)
	return r, nil
}

// createEvent uses the first date without an event, because earlier rushes keep theirs.
func (r *Rush) createEvent(ctx context.Context) error {
	spec := r.cfg.Event
	first, err := time.Parse(time.DateOnly, spec.EventDate)
	if err != nil {
		return err
	}
	spec.OnsaleAt = &r.opens
	spec.OffsaleAt = new(r.opens.Add(saleLasts))
	if r.cfg.WaitingRoom {
		perMinute := max(int(admittedPerSeat*float64(r.cfg.Seats)), 30)
		spec.WaitingRoom = &engine.WaitingRoom{MaxActive: perMinute / 5, NewPerMinute: perMinute, SessionSeconds: 180, FirstUseSeconds: 60}
	}
	var event engine.Event
	for day := range maxDates {
		spec.EventDate = first.AddDate(0, 0, day).Format(time.DateOnly)
		spec.IdempotencyKey = fmt.Sprintf("rush-%x", rand.Uint64())
		event, err = cluster.Retry(ctx, r.cfg.Cluster, func(ctx context.Context, e *engine.Engine) (engine.Event, error) { return e.CreateEvent(ctx, spec) })
		if !errors.Is(err, engine.ErrEventExists) {
			break
		}
	}
	if err != nil {
		return err
	}
	r.EventID = event.EventID
	r.chart = event.ChartSHA256
	r.Group, err = cluster.Retry(ctx, r.cfg.Cluster, func(ctx context.Context, e *engine.Engine) (int, error) { return e.Groups().Of(ctx, r.EventID) })
	return err
}

func (r *Rush) run(ctx context.Context) {
	defer close(r.done)
	var running sync.WaitGroup

	running.Go(func() { r.end(r.followMap(ctx)) })
	running.Go(func() {
		if err := r.bringCrowd(ctx); err != nil {
			r.end(err)
		}
	})
	for range callers {
		running.Go(func() { r.end(r.serveDue(ctx)) })
	}
	<-ctx.Done()
	r.mu.Lock()
	r.endedAt = time.Now()
	r.outcome = context.Cause(ctx)
	r.mu.Unlock()
	running.Wait()
}

// followMap returns errSoldOut once every seat is sold and every buyer has been told.
func (r *Rush) followMap(ctx context.Context) error {
	for cli.Sleep(ctx, mapEvery) {
		m, err := r.readMap(ctx)
		if err != nil {
			return err
		}
		if err := r.followStaff(ctx); err != nil {
			return err
		}
		if m.Seats != r.seen.Load().Seats {
			return errOtherChart
		}
		seats := r.see(m)
		if seats.Total == 0 {
			return errors.New("all seats were blocked")
		}
		if seats.Sold == seats.Total && r.paying.Load() == 0 {
			return errSoldOut
		}
	}
	return ctx.Err()
}

// followStaff fails if staff have changed the event so that the rush cannot go on, and notes whether admissions are paused. A
// crowd that only waits in line would notice neither.
func (r *Rush) followStaff(ctx context.Context) error {
	_, err := cluster.Retry(ctx, r.cfg.Cluster, func(ctx context.Context, e *engine.Engine) (any, error) {
		event, err := e.Event(ctx, r.EventID)
		switch {
		case err != nil:
			return nil, err
		case event.Status == engine.EventCancelled, event.OffsaleAt != nil && event.OffsaleAt.Before(time.Now()):
			return nil, engine.ErrNotOnSale
		case event.ChartSHA256 != r.chart:
			return nil, errOtherChart
		case event.OnsaleAt == nil || event.OnsaleAt.Sub(r.opens).Abs() > time.Second:
			return nil, errors.New("the start of the sale was moved")
		case !r.cfg.WaitingRoom && event.WaitingRoom != nil:
			return nil, engine.ErrAdmissionRequired
		case !r.cfg.WaitingRoom:
			return nil, nil
		}
		room, err := e.Rooms().Room(ctx, r.EventID)
		if err == nil {
			r.paused.Store(room.State == "paused" || room.State == "closed")
		}
		return nil, err
	})
	return err
}

func (r *Rush) readMap(ctx context.Context) (*engine.SeatMap, error) {
	return cluster.Retry(ctx, r.cfg.Cluster, func(ctx context.Context, e *engine.Engine) (*engine.SeatMap, error) {
		return e.SeatMap(ctx, r.EventID, 0)
	})
}

func (r *Rush) countClaim(took time.Duration, granted bool) {
	r.cfg.OnClaim(r.EventID, took, granted)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.latency.Add(took, 1)
	if granted {
		r.granted++
	} else {
		r.refused++
	}
}

// Done is closed when the rush has ended and none of its calls is in flight.
func (r *Rush) Done() <-chan struct{} { return r.done }

// Stop does not wait for calls in flight: see Done.
func (r *Rush) Stop() { r.end(errors.New("the rush was stopped")) }

func (r *Rush) EndSale(ctx context.Context) error {
	_, err := cluster.Retry(ctx, r.cfg.Cluster, func(ctx context.Context, e *engine.Engine) (any, error) { return nil, EndSale(ctx, e, r.EventID) })
	return err
}

// EndSale takes an event off sale, which closes its waiting room. Its bookings remain.
func EndSale(ctx context.Context, e *engine.Engine, eventID string) error {
	_, err := e.ChangeEvent(ctx, engine.EventChange{EventID: eventID, Change: func(spec *engine.EventSpec) error {
		now := time.Now()
		if spec.OnsaleAt != nil && !spec.OnsaleAt.Before(now) { // a sale must open before it ends
			spec.OnsaleAt = new(now.Add(-time.Second))
		}
		spec.OffsaleAt = &now
		spec.OffsaleBeforeSeconds = nil
		return nil
	}})
	if isOffSale(err) {
		return nil
	}
	return err
}

func isOffSale(err error) bool {
	saleEnded := errors.Is(err, engine.ErrNotOnSale) || errors.Is(err, engine.ErrRoomClosed)
	eventGone := errors.Is(err, engine.ErrEventCancelled) || errors.Is(err, engine.ErrUnknownEvent)
	return saleEnded || eventGone
}

func (r *Rush) Inside() int {
	select {
	case <-r.done:
		return 0
	default:
		return int(r.inside.Load())
	}
}

type Phase string

const (
	Lobby   Phase = "lobby"
	Selling Phase = "selling"
	SoldOut Phase = "sold_out"
	Failed  Phase = "failed"
)

type State struct {
	WaitingRoom bool   `json:"waiting_room"`
	Phase       Phase  `json:"phase"`
	Problem     string `json:"problem,omitempty"`
	Paused      bool   `json:"paused"` // staff have stopped the waiting room's admissions
	// People is less than FullCrowd if the machine was busy.
	People    int `json:"people"`
	FullCrowd int `json:"full_crowd"`
	// Seconds counts from the opening to the rush's end, and is negative in the lobby.
	Seconds       float64 `json:"seconds"`
	ClaimsGranted int64   `json:"claims_granted"`
	ClaimsRefused int64   `json:"claims_refused"`
	bench.Latency         // of all claims so far
}

func (r *Rush) State() State {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := State{
		WaitingRoom: r.cfg.WaitingRoom, Phase: Selling, Paused: r.paused.Load(), People: r.cfg.People, FullCrowd: FullCrowd,
		Seconds:       float64(cmp.Or(r.endedAt, time.Now()).Sub(r.opens).Milliseconds()) / 1000,
		ClaimsGranted: r.granted, ClaimsRefused: r.refused, Latency: r.latency.Latency(),
	}
	switch {
	case r.outcome == errSoldOut:
		s.Phase = SoldOut
	case r.outcome != nil:
		s.Phase = Failed
		s.Problem = problemOf(r.outcome)
	case s.Seconds < 0:
		s.Phase = Lobby
	}
	return s
}

func problemOf(err error) string {
	switch {
	case errors.Is(err, engine.ErrAdmissionRequired):
		return "the event was given a waiting room"
	case errors.Is(err, engine.ErrRoomClosed):
		return "the waiting room was closed"
	case isOffSale(err):
		return "the event was taken off sale"
	}
	return err.Error()
}
