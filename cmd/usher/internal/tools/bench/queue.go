package bench

import (
	"cmp"
	"context"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

// QueueCmd measures a waiting room. The "places" in its help and report are positions in the line.
type QueueCmd struct {
	engineFlags
	RequestsFlag

	Tickets int `json:"tickets" required:"" placeholder:"N" help:"How many people join before the opening, up to 50000000. A tenth as many join after the draw."`
}

func (*QueueCmd) Help() string {
	return `People join with engine.JoinMany: 16,384 in a call, four calls at once, each person under another name. joins_per_second is measured from the first call to the last response. A join returns once it is in the log of a majority. line_joins_per_second is the same for people who join after the draw, while others are admitted.

The benchmark steps the clock forward to the opening. draw_ms is the time from there until every place is drawn, first_admission_ms until somebody is admitted.

bytes_per_ticket is the growth of the heap for each ticket and replica, measured after garbage collections; it includes Raft's caches of the newest entries. structure_bytes_per_ticket is what the line itself counts. position_ns is the time to find the place of a random ticket with a query of its own, position_shared_ns with a query for many tickets, as the websockets use it.

With --requests, each request has one to six tickets, one to four categories, one or two ticket types, and one of 250,000 maximum prices. No request takes more memory. The command fails if one in a sample is read back differently, or if an admission holds seats that do not fit it or that somebody else holds.

The command fails if somebody in a sample joins again and gets another ticket, if there are more or fewer tickets than people, if replicas disagree about a place in a sample of 100,000, or if the draw, replayed from the published list, gives other places.`
}

type queueReport struct {
	Bench          string  `json:"bench"`
	JoinsPerSecond float64 `json:"joins_per_second"`
	BytesPerTicket float64 `json:"bytes_per_ticket"`
	PositionNS     float64 `json:"position_ns"`
	DrawMS         float64 `json:"draw_ms"`
	FirstAdmission float64 `json:"first_admission_ms"`
	LineJoins      float64 `json:"line_joins_per_second"`
	StructureBytes float64 `json:"structure_bytes_per_ticket"`
	PositionShared float64 `json:"position_shared_ns"`
	VerifySeconds  float64 `json:"verify_s"`
	QueueCmd
	LineTickets     int     `json:"line_tickets"`
	SecondTickets   int     `json:"second_tickets"`     // people who got another ticket when they joined again
	Disagreeing     int     `json:"disagreeing_places"` // places on which replicas differ
	UnknownTickets  int     `json:"unknown_tickets"`    // tickets minus people
	DrawDisagrees   string  `json:"draw_disagrees,omitempty"`
	Sampled         int     `json:"sampled"`
	JoiningSeconds  float64 `json:"joining_s"`
	JoinCPU         float64 `json:"join_cpu_us"` // in the lobby, of all replicas and the callers
	AdmittedAtCheck int     `json:"admitted"`
	Offers          int     `json:"offers"` // holds that admissions have made
}

const (
	maxQueueTickets = 50_000_000
	lineShare       = 10        // --tickets divided by this many people join after the draw
	queueLead       = time.Hour // from the start until the waiting room opens
	// A run may take queueTime, plus its tickets at queueRate, the rate of the slowest expected machine.
	queueTime = 2 * time.Minute
	queueRate = 100_000 // tickets a second
	// Few people are admitted, because the line is what is measured. They may stay for long, so
	// that the line does not move while replicas are compared.
	queueActive    = 20_000
	queuePerMinute = 60_000
)

func (c *QueueCmd) Run(ctx context.Context, t *cli.Term) error {
	if err := cmp.Or(InRange("--tickets", c.Tickets, 1, maxQueueTickets), c.CheckRequests()); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, queueTime+time.Duration(c.Tickets)*time.Second/queueRate)
	defer cancel()
	clock := newFastClock(time.Now())
	return runBenchmark(ctx, t, &c.engineFlags, queueCallers, engine.Config{Clock: clock}, func(e *engine.Engine) (*queueReport, error) {
		q, err := newQueueStage(ctx, e, clock, c)
		if err != nil {
			return nil, err
		}
		rep := &queueReport{Bench: "queue", QueueCmd: *c, LineTickets: c.Tickets / lineShare}
		return rep, c.Profiled(func() error { return q.run(ctx, rep) })
	})
}

func (q *queueStage) run(ctx context.Context, rep *queueReport) error {
	q.empty = heapInUse() // the baseline for measureMemory
	for _, step := range []func(context.Context, *queueReport) error{
		q.joinLobby, q.joinAgain, q.open, q.joinLine, q.pause, q.measureMemory, q.timePositions, q.compare, q.checkRequests, q.checkOffers, q.redraw,
	} {
		if err := step(ctx, rep); err != nil {
			return err
		}
	}
	return nil
}

func (r *queueReport) Verdict() error {
	return cmp.Or(
		Fault(r.SecondTickets > 0, "%d of %d people who joined again got another ticket", r.SecondTickets, r.Sampled),
		Fault(r.UnknownTickets != 0, "the number of tickets minus the number of people is %+d, not 0", r.UnknownTickets),
		Fault(r.Disagreeing > 0, "replicas disagree about %s", cli.Counted(r.Disagreeing, "place")),
		Fault(r.DrawDisagrees != "", "replaying the draw from its published list gives other places: %s", r.DrawDisagrees),
	)
}

func (r *queueReport) Print(t *cli.Term) {
	t.Printf("%d people in the lobby, %d after them, %s\n", r.Tickets, r.LineTickets, r.Setup())
	t.Printf("  joins     %12.0f /s in the lobby, %.0f /s after the draw\n", r.JoinsPerSecond, r.LineJoins)
	t.Printf("  memory    %12.1f bytes a ticket and replica; %.1f by its own count\n", r.BytesPerTicket, r.StructureBytes)
	t.Printf("  position  %12.0f ns; %.0f in a query for many\n", r.PositionNS, r.PositionShared)
	t.Printf("  draw      %12.1f ms; the first person was admitted after %.1f ms\n", r.DrawMS, r.FirstAdmission)
	t.Printf("  second tickets %d, tickets without people %d, places that replicas disagree about %d\n", r.SecondTickets, r.UnknownTickets, r.Disagreeing)
	if r.Requests > 0 {
		t.Printf("  %.4g %% have a request; %d of the %d admitted hold seats that fit it\n", 100*r.Requests, r.Offers, r.AdmittedAtCheck)
	}
	if r.DrawDisagrees == "" {
		t.Printf("  The draw was replayed from its published list in %.1f s, with the same places.\n", r.VerifySeconds)
	}
}
