package engine_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
)

// TestWatchersEndWithTheMap: while callers hold, release, book, cancel and block seats, watchers apply only
// deltas. At the end each watcher, even a slow one, has exactly the seat map.
func TestWatchersEndWithTheMap(t *testing.T) {
	t.Parallel()
	withReplicas(t, func(t *testing.T, replicas int) {
		e, id := open(t, engine.Config{Groups: 1, Replicas: replicas})
		ctx := t.Context()
		stop, cancel := context.WithCancel(ctx)
		var watchers, callers sync.WaitGroup
		maps := make([][30]engine.SeatStatus, 4)
		at := make([]uint64, len(maps))
		for i := range maps {
			w := must(e.Watch(ctx, id, engine.Cursor{}))(t)
			defer w.Close()
			watchers.Go(func() {
				for {
					d, err := w.Next(stop)
					if err != nil {
						d, err = drain(w)
						if err != nil {
							return
						}
					}
					if d.From != at[i] || d.To <= d.From {
						t.Errorf("delta from %d to %d, the watcher is at %d", d.From, d.To, at[i])
						return
					}
					last := -1
					for _, c := range d.Seats {
						if int(c.Seat) <= last {
							t.Errorf("seats of a delta out of order: %v", d.Seats)
						}
						last = int(c.Seat)
						maps[i][c.Seat] = c.Status
					}
					at[i] = d.To
					time.Sleep(time.Duration(i) * time.Millisecond)
				}
			})
		}
		for c := range 8 {
			callers.Go(func() { trade(t, e, id, rand.New(rand.NewPCG(1, uint64(c))), 60) })
		}
		callers.Wait()
		cancel()
		watchers.Wait()
		m := must(e.SeatMap(ctx, id, 0))(t)
		all, err := e.Changes(ctx, id, 0, m.Version)
		if err != nil || len(all.Deltas[1].Seats) != 0 || all.Version != m.Version {
			t.Errorf("%+v, %v", all, err)
		}
		var fromChanges [30]engine.SeatStatus
		for _, c := range all.Deltas[0].Seats {
			fromChanges[c.Seat] = c.Status
		}
		for seat := range 30 {
			if fromChanges[seat] != m.Status(seat) {
				t.Errorf("seat %d is %v, Changes say %v", seat, m.Status(seat), fromChanges[seat])
			}
			for i := range maps {
				if maps[i][seat] != m.Status(seat) || at[i] != m.Version {
					t.Errorf("watcher %d at %d has seat %d %v, the map at %d has %v", i, at[i], seat, maps[i][seat], m.Version, m.Status(seat))
				}
			}
		}
		if m.Version < 100 {
			t.Errorf("only %d changes", m.Version)
		}
	})
}

// drain returns the remaining changes without waiting for more.
func drain(w *engine.Watcher) (engine.Delta, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 50*time.Millisecond)
	defer cancel()
	return w.Next(ctx)
}

// trade does random actions of buyers and operators.
func trade(t *testing.T, e *engine.Engine, id string, r *rand.Rand, steps int) {
	ctx := t.Context()
	all := seatIDs(3, 10)
	var err error
	for range steps {
		seats := []string{all[r.IntN(30)]}
		if s := all[r.IntN(30)]; s != seats[0] {
			seats = append(seats, s)
		}
		if r.IntN(8) == 0 {
			_, err = e.Block(ctx, engine.BlockRequest{EventID: id, SeatIDs: seats, Unblock: r.IntN(2) == 0})
		} else if h, herr := e.Hold(ctx, keyed(engine.HoldRequest{EventID: id, SeatIDs: seats, HolderID: "ada"})); herr != nil {
			err = herr
		} else if r.IntN(3) > 0 {
			err = e.Release(ctx, engine.ReleaseRequest{HoldID: h.HoldID, FencingToken: h.FencingToken})
		} else if b, berr := e.Book(ctx, bookRequest(h, "")); berr != nil {
			err = berr
		} else if r.IntN(4) > 0 {
			_, err = e.CancelBooking(ctx, engine.CancelRequest{BookingID: b.BookingID})
		}
		if err != nil && !errors.Is(err, engine.ErrSeatsUnavailable) {
			t.Error(err)
			return
		}
		err = nil
	}
}

func TestCursors(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1})
	ctx := t.Context()
	h := hold(t, e, id, "A-1")
	c, err := e.SeatVersion(ctx, id)
	if err != nil || c.Version != h.Version || len(c.Epoch) != 32 {
		t.Fatalf("%+v, %v", c, err)
	}
	_, err = e.Watch(ctx, id, engine.Cursor{Epoch: strings.Repeat("0", 32)})
	wantRefusal(t, "another epoch", err, engine.ErrEpochChanged)
	_, err = e.Changes(ctx, id, c.Version+1)
	wantRefusal(t, "a version to come", err, engine.ErrEpochChanged)
	for _, read := range []func() error{
		func() error { _, err := e.Watch(ctx, "x", c); return err },
		func() error { _, err := e.Changes(ctx, "x"); return err },
		func() error { _, err := e.SeatVersion(ctx, "x"); return err },
		func() error { _, err := e.SeatMap(ctx, "x", 0); return err },
		func() error { _, err := e.Event(ctx, "x"); return err },
		func() error { _, err := e.Block(ctx, engine.BlockRequest{EventID: "x"}); return err },
	} {
		wantRefusal(t, "unknown event", read(), engine.ErrUnknownEvent)
	}
	// SeatMap with a future version waits for it.
	got := make(chan uint64, 1)
	go func() {
		m, err := e.SeatMap(ctx, id, h.Version+1)
		if err != nil {
			t.Error(err)
			got <- 0
			return
		}
		got <- m.Version
	}()
	hold(t, e, id, "A-2")
	if v := <-got; v != h.Version+1 {
		t.Errorf("waited for version %d, got %d", h.Version+1, v)
	}
	w := must(e.Watch(ctx, id, c))(t)
	if d, err := w.Next(ctx); err != nil || fmt.Sprint(d) != "{1 2 [{1 held}] []}" {
		t.Errorf("%v, %v", d, err)
	}
	w.Close()
	w.Close()
	_, err = w.Next(ctx)
	wantRefusal(t, "closed watcher", err, engine.ErrClosed)
}

// TestWatchAllEndsWithTheMaps: while callers trade in many events, some of them created meanwhile, watchers of all
// events apply only deltas. At the end each has exactly the maps of the events that it selects.
func TestWatchAllEndsWithTheMaps(t *testing.T) {
	t.Parallel()
	const events = 12
	e, first := open(t, engine.Config{Groups: 3})
	ctx := t.Context()
	stop, cancel := context.WithCancel(ctx)
	known := make([]map[string]map[string]engine.SeatStatus, 3) // by watcher, event id and seat id
	at := make([]map[string]engine.Cursor, len(known))
	var mu sync.Mutex // guards both
	var watchers, callers sync.WaitGroup
	for i := range known {
		filter := engine.EventFilter{}
		if i == 2 {
			filter.Series = "odd"
		}
		w := must(e.WatchAll(ctx, filter, nil))(t)
		defer w.Close()
		known[i] = map[string]map[string]engine.SeatStatus{}
		at[i] = map[string]engine.Cursor{}
		watchers.Go(func() {
			for {
				d, err := w.Next(stop)
				if err != nil {
					return
				}
				mu.Lock()
				if d.From != at[i][d.EventID].Version || d.To <= d.From || d.To != d.Cursor.Version {
					t.Errorf("a delta of %s from %d to %d, with %+v; the watcher is at %+v", d.EventID, d.From, d.To, d.Cursor, at[i][d.EventID])
				}
				if known[i][d.EventID] == nil {
					known[i][d.EventID] = map[string]engine.SeatStatus{}
				}
				maps.Insert(known[i][d.EventID], d.SeatsByID())
				at[i][d.EventID] = d.Cursor
				mu.Unlock()
				time.Sleep(time.Duration(i) * time.Millisecond)
			}
		})
	}
	ids := []string{first}
	for n := 1; n < events; n++ {
		spec := engine.EventSpec{VenueID: "later", EventDate: fmt.Sprintf("2099-01-%02d", n), ChartID: "small"}
		if n%2 == 1 {
			spec.Series = "odd"
		}
		ev := must(e.CreateEvent(ctx, spec))(t)
		ids = append(ids, ev.EventID)
		callers.Go(func() { trade(t, e, ev.EventID, rand.New(rand.NewPCG(2, uint64(n))), 40) })
	}
	callers.Wait()
	now, err := e.Cursors(ctx)
	if err != nil || len(now) != events {
		t.Fatalf("%d cursors, %v", len(now), err)
	}
	for i := range known {
		for n, id := range ids {
			selected := i != 2 || n%2 == 1
			eventually(t, "the watcher has caught up", func() bool {
				mu.Lock()
				defer mu.Unlock()
				return !selected || now[id].Version == 0 || at[i][id] == now[id]
			})
		}
	}
	cancel()
	watchers.Wait()
	for n, id := range ids {
		m := must(e.SeatMap(ctx, id, 0))(t)
		for i := range known {
			if i == 2 && n%2 == 0 {
				if known[i][id] != nil {
					t.Errorf("watcher %d was told of %s, which it does not select", i, id)
				}
				continue
			}
			if m.Version > 0 && at[i][id] != now[id] {
				t.Errorf("watcher %d is at %+v of %s, want %+v", i, at[i][id], id, now[id])
			}
			for seat := range m.Seats {
				if got := known[i][id][m.Chart.ID(uint32(seat))]; got != m.Status(seat) {
					t.Errorf("watcher %d has seat %d of %s %v, want %v", i, seat, id, got, m.Status(seat))
				}
			}
		}
	}
}

func TestWatchAllFromCursors(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 2})
	ctx := t.Context()
	other := must(e.CreateEvent(ctx, engine.EventSpec{VenueID: "club", EventDate: "2099-01-01", ChartID: "small"}))(t)
	hold(t, e, id, "A-1")
	hold(t, e, other.EventID, "A-1")
	from := must(e.Cursors(ctx))(t)
	restored := engine.Cursor{Epoch: strings.Repeat("0", 32), Version: 7}
	hold(t, e, id, "A-2")
	for name, c := range map[string]struct {
		from map[string]engine.Cursor
		want string
	}{
		"what came later": {from, "1 2 map[A-2:held]"},
		"another epoch":   {map[string]engine.Cursor{id: restored, other.EventID: from[other.EventID]}, "0 2 map[A-1:held A-2:held]"},
	} {
		w := must(e.WatchAll(ctx, engine.EventFilter{}, c.from))(t)
		defer w.Close()
		if d, err := w.Next(ctx); err != nil || d.EventID != id || fmt.Sprint(d.From, d.To, maps.Collect(d.SeatsByID())) != c.want {
			t.Errorf("%s: %+v, %v", name, d, err)
		}
		short, cancel := context.WithTimeout(ctx, 20*time.Millisecond)
		if d, err := w.Next(short); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("%s: more than was changed: %+v, %v", name, d, err)
		}
		cancel()
		w.Close()
		w.Close()
		_, err := w.Next(ctx)
		wantRefusal(t, "closed watcher", err, engine.ErrClosed)
	}
	_, err := e.WatchAll(ctx, engine.EventFilter{Limit: 5}, nil)
	wantInvalid(t, "a page", err, "limit")
}

// TestAreasAndVersionsOfMaps: maps and deltas have the free places of areas; SeatVersions also has the
// versions.
func TestAreasAndVersionsOfMaps(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{}, engine.EventSpec{})
	ctx := t.Context()
	first := claim(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-2"}})
	pit := claim(t, e, engine.HoldRequest{EventID: ids[0], Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 3}}})
	m := must(e.SeatVersions(ctx, ids[0], pit.Version))(t)
	if want := (engine.AreaCount{AreaID: "pit", Capacity: 20, Free: 17, Held: 3}); len(m.Areas) != 1 || m.Areas[0] != want {
		t.Errorf("areas %+v", m.Areas)
	}
	if m.Versions[1] != first.Version || m.Versions[0] != 0 || !slices.Equal(m.AreaVersions, []uint64{pit.Version}) || len(m.Versions) != m.Seats {
		t.Errorf("versions %v, %v", m.Versions, m.AreaVersions)
	}
	c := must(e.Changes(ctx, ids[0], 0, first.Version, pit.Version))(t)
	if got := fmt.Sprint(c.Deltas); got != "[{0 2 [{1 held}] [{0 17}]} {1 2 [] [{0 17}]} {2 2 [] []}]" {
		t.Errorf("changes %s", got)
	}
	plain, err := e.SeatMap(ctx, ids[0], 0)
	if err != nil || plain.Versions != nil || plain.AreaVersions != nil || len(plain.Areas) != 1 {
		t.Errorf("%+v, %v", plain, err)
	}
}

func TestBlocks(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{}, engine.EventSpec{})
	ctx := t.Context()
	for _, r := range []engine.BlockRequest{
		{SeatIDs: []string{"A-9", "A-1"}, Reason: "camera"},
		{SeatIDs: []string{"A-3", "A-4"}, Channel: "club", ChannelKey: "12345678", Reason: "camera"},
		{SeatIDs: []string{"A-2"}},
	} {
		r.EventID = ids[0]
		must(e.Block(ctx, r))(t)
	}
	claim(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-3"}, ChannelKey: "12345678"})
	list := must(e.Blocks(ctx, ids[0]))(t)
	if got := fmt.Sprint(list.Items); got != "[{[A-1 A-9] [] camera  <nil>} {[A-2] []   <nil>} {[A-3 A-4] [] camera club <nil>}]" || list.Version != 6 {
		t.Errorf("got %s at %d", got, list.Version)
	}
	taken := engine.BlockRequest{EventID: ids[0], SeatIDs: []string{"A-5"}, Channel: "press", ChannelKey: "12345678"}
	if _, err := e.Block(ctx, taken); err == nil || engine.OutcomeOf(err) != engine.OutcomeNotApplied {
		t.Errorf("a key opens two channels: %v", err)
	}
}
