package mirror

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/backend"
)

const noLeader = time.Hour

// replica catches up before it rejects a ticket, except at level engine.Local, as a node of a cluster does.
type replica struct {
	backend.Reader
	catchUp time.Duration
	lacks   string // a ticket that it has only after catching up
}

func (r replica) Line(ctx context.Context, ticket string) (serving.Line[engine.Place], uint32, error) {
	line, n, err := r.Reader.Line(ctx, ticket)
	if err == nil && ticket != r.lacks {
		return line, n, nil
	}
	if engine.ConsistencyFrom(ctx) == engine.Local {
		return nil, 0, engine.ErrUnknownTicket
	}
	select {
	case <-time.After(r.catchUp):
		return line, n, err
	case <-ctx.Done():
		return nil, 0, engine.ErrNoQuorum
	}
}

func (w *roomWorld) replica(catchUp time.Duration, lacks string) RoomSource {
	b := backend.Of(w.engine)
	b.Reader = replica{b.Reader, catchUp, lacks}
	return NewRoomSource(b, anyTicket)
}

func TestUnknownTicketsDoNotHoldUpABatch(t *testing.T) {
	for name, c := range map[string]struct {
		catchUp         time.Duration
		unknown, recent error
	}{
		"with a leader":    {20 * time.Millisecond, engine.ErrUnknownTicket, nil},
		"without a leader": {noLeader, engine.ErrNoQuorum, engine.ErrNoQuorum},
	} {
		t.Run(name, func(t *testing.T) {
			withRoomWorld(t, func(w *roomWorld) {
				tickets := w.queueUp(2)
				w.use(w.replica(c.catchUp, tickets[1]))
				w.delay.Store(int64(time.Millisecond)) // so that the rest gathers in one batch
				var wrong []string
				results := make(chan string, maxBatch)
				subscribe := func(ticket string, want error) {
					go func() {
						began := time.Now()
						_, _, err := w.mirror.Line(w.Context(), ticket)
						if took := time.Since(began); !errors.Is(err, want) || took > 1100*time.Millisecond || ticket == tickets[0] && took >= 20*time.Millisecond {
							results <- fmt.Sprintf("%s: %v after %v, want %v", ticket, err, took, want)
						} else {
							results <- ""
						}
					}()
				}
				for range maxBatch - 2 {
					subscribe("unknown", c.unknown)
				}
				advance(0)
				subscribe(tickets[0], nil)
				subscribe(tickets[1], c.recent)
				for range maxBatch {
					if text := <-results; text != "" {
						wrong = append(wrong, text)
					}
				}
				slices.Sort(wrong)
				if len(wrong) > 0 {
					w.Errorf("%d wrong results, such as %s", len(wrong), wrong[0])
				}
			})
		})
	}
}

// positionsFrom reads positions from another upstream than progress.
type positionsFrom struct {
	RoomSource
	positions RoomSource
}

func (s positionsFrom) Positions(ctx context.Context, req PositionsRequest) (PositionsResponse, error) {
	return s.positions.Positions(ctx, req)
}

func TestAPlaceThatCannotBeReadIsKept(t *testing.T) {
	withRoomWorld(t, func(w *roomWorld) {
		subs := w.follow(w.queueUp(3)...)
		advance(time.Second)
		w.use(positionsFrom{sourceOf(w.engine), w.replica(noLeader, subs[1].ticket)})
		w.set(engine.RoomChange{MaxActive: new(3)})
		advance(time.Second)
		w.same(subs[2])
		if p, err := subs[1].Place(w.Context(), subs[1].n); err != nil || p.State != engine.QueueWaiting {
			w.Fatalf("the ticket that the upstream lacks: %q, %v", p.State, err)
		}
		w.use(sourceOf(w.engine))
		advance(time.Second)
		w.same(subs...)
	})
}

func TestAdmissionsDuringAGapComeFirst(t *testing.T) {
	withRoomWorld(t, func(w *roomWorld) {
		const admitted = 50
		w.set(engine.RoomChange{MaxActive: new(admitted)})
		tickets := w.queueUp(20_000)
		subs := w.follow(tickets[:3000]...)
		advance(time.Second)
		w.use(stuck{err: engine.ErrNoQuorum})
		for _, ticket := range tickets[len(subs):] { // more changes than the node remembers
			must(0, w.engine.LeaveQueue(w.Context(), ticket))
		}
		for must(w.engine.Rooms().Room(w.Context(), w.event)).Admitted < admitted {
			advance(time.Second)
		}
		w.use(sourceOf(w.engine))
		advance(onePoll)
		told := slices.DeleteFunc(subs, func(s subscription) bool { return s.position().State != engine.QueueAdmitted })
		w.same(told...)
		if len(told) != admitted {
			w.Errorf("one poll after the gap, %d of %d know that they are admitted", len(told), admitted)
		}
	}, func(s *engine.EventSpec) { s.OnsaleAt = new(time.Now().Add(3 * time.Second)) })
}

func TestAGapListsABoundedNumberOfAdmissions(t *testing.T) {
	withRoomWorld(t, func(w *roomWorld) {
		tickets := w.queueUp(maxAdmissions + 500)
		w.set(engine.RoomChange{MaxActive: new(len(tickets))})
		advance(5 * time.Second)
		if u := must(w.Progress(w.Context(), ProgressRequest{Ticket: tickets[0]})); !u.Gap || len(u.Changed) != maxAdmissions {
			w.Errorf("gap: %v, with %d tickets", u.Gap, len(u.Changed))
		}
	})
}
