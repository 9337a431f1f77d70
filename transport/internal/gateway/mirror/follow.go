package mirror

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
)

const (
	requestTimeout = pollTimeout + 20*time.Second
	// refreshInterval is the least time between two refreshes of an event, however many callers read their own writes.
	refreshInterval = 10 * time.Millisecond
	minBackoff      = 50 * time.Millisecond
	maxBackoff      = time.Second
	// unpublishedFor is how long an unpublished event is kept, so that its hub and downstream gateways can learn that it was not
	// deleted.
	unpublishedFor = 5 * time.Second
	maxFormer      = 8
)

const (
	returnAtOnce = false // the request is not a long poll
	noWrites     = 0     // the response is not known to show any particular write
)

var errBehind = errors.New("mirror: the upstream is behind")

// follower is the goroutine that updates an event. It has one request in flight at a time, so responses apply in order. While
// polls fail, the copy is still served, marked stale.
type follower struct {
	*event
	pollAt, refreshAt time.Time       // the earliest times of the next requests
	goneAt            time.Time       // when an unpublished event counts as gone
	backoff           time.Duration   // 0 unless the last request failed
	former            []engine.Cursor // the last version of each earlier epoch
}

func (f *follower) run() {
	for f.ctx.Err() == nil {
		f.step()

		// Keep a stale event, because it could not be loaded again during an outage.
		switch st := f.state.Load(); {
		case st.status == loading, st.status == gone:
			f.mirror.dropIfIdle(f.event, 0)
		case st.status == published && st.staleSince.IsZero():
			f.mirror.dropIfIdle(f.event, idleTimeout)
		}
	}
	f.mirror.mu.Lock()
	f.mirror.drop(f.event)
	f.mirror.mu.Unlock()
	f.signalWatchers()
}

func (f *follower) step() {
	ctx, cancel := context.WithCancel(f.ctx)
	defer cancel()

	f.mu.Lock()
	wanted := f.next != nil
	f.interrupt = cancel
	f.mu.Unlock()

	switch st := *f.state.Load(); {
	case st.status == unpublished && !time.Now().Before(f.goneAt):
		st.status = gone
		f.state.Store(&st)
		f.signalWatchers()
	case wanted:
		f.refresh()
	case st.status != published:
		sleep(ctx, time.Second)
	default:
		if !sleep(ctx, time.Until(f.pollAt)) {
			return
		}
		longPoll := f.backoff == 0            // after a failure, ask for an immediate response
		_ = f.update(ctx, longPoll, noWrites) // the outcome is recorded in the state
	}
}

func (f *follower) refresh() {
	sleep(f.ctx, time.Until(f.refreshAt))
	f.refreshAt = time.Now().Add(refreshInterval)

	f.mu.Lock()
	wanted := f.next
	f.current = wanted
	f.next = nil
	wanted.writes = f.mirror.writes.Count()
	f.mu.Unlock()

	// Retry once if the event got another chart between the snapshot and the fetch of its chart.
	wanted.err = f.update(f.ctx, returnAtOnce, wanted.writes)
	if errors.Is(wanted.err, engine.ErrEpochChanged) {
		wanted.err = f.update(f.ctx, returnAtOnce, wanted.writes)
	}

	// A failed first load stays in f.current, for readers who already hold the event. Later readers start a new load.
	if f.state.Load().status == loading {
		f.mirror.events.CompareAndDelete(f.id, f.event)
	} else {
		f.mu.Lock()
		f.current = nil
		f.mu.Unlock()
	}
	if f.ctx.Err() == nil {
		close(wanted.done)
	}
}

// update makes a request, a long poll if wait is set, and stores the resulting state. The response is known to show the gateway's
// writes up to the number writes.
func (f *follower) update(ctx context.Context, wait bool, writes uint64) error {
	old := f.state.Load()
	sent := time.Now()
	req := SeatsRequest{EventID: f.id, Wait: wait, Stale: !old.staleSince.IsZero(), Settings: old.settings.Revision, Limited: old.settings.Limited}
	if old.table != nil {
		req.Version = old.table.version.Load()
		req.Epoch = old.table.epoch
	}

	timed, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	st := *old
	res, err := f.mirror.src.Seats(timed, req)
	if err == nil {
		err = f.apply(&st, &res)
	}
	switch {
	case err == nil:
		st.writes = max(st.writes, writes)
		f.backoff = 0
		f.pollAt = time.Now().Add(res.Tick)
	case ctx.Err() != nil:
		return err
	case st.status == loading: // there is no copy yet that could be marked stale
		return err
	case errors.Is(err, engine.ErrUnknownEvent):
		st.status = gone
	case timed.Err() != nil: // the request has timed out, so the event has been stale since it was sent
		f.fail(&st, sent, err)
	default:
		f.fail(&st, time.Now(), err)
	}
	f.state.Store(&st)

	if concernsWatchers(old, &st, &req, &res) {
		f.signalWatchers()
	}
	return err
}

func concernsWatchers(old, now *state, req *SeatsRequest, res *SeatsResponse) bool {
	switch {
	case now.status != old.status:
		return true
	case now.table != old.table || res.Version > req.Version:
		return true
	case res.Settings != nil || !maps.Equal(now.settings.Limited, req.Limited):
		return true
	}
	isStale := !now.staleSince.IsZero()
	return isStale != req.Stale
}

func (f *follower) fail(st *state, since time.Time, err error) {
	if f.backoff == 0 && !errors.Is(err, engine.ErrNoQuorum) { // the link logs an outage once for all events
		f.mirror.log.Warn("an event's seats could not be read from the upstream", "event_id", f.id, "error", err)
	}
	if st.staleSince.IsZero() {
		st.staleSince = since
	}
	f.backoff = min(max(2*f.backoff, minBackoff), maxBackoff)
	f.pollAt = time.Now().Add(f.backoff)
}

// apply applies a response to st, which is unchanged after an error.
func (f *follower) apply(st *state, res *SeatsResponse) (err error) {
	received := time.Now()
	switch {
	case res.Snapshot != nil:
		err = f.replaceTable(st, res)
	case st.table != nil && res.Unpublished:
		if st.status == published {
			st.status = unpublished
			f.goneAt = received.Add(unpublishedFor)
		}
		return nil
	case st.table != nil && res.Epoch == st.table.epoch:
		err = st.table.apply(res)
	default:
		err = errMalformed
	}
	if err != nil {
		return err
	}

	if res.Settings != nil {
		st.settings = *res.Settings
	}
	st.settings.Limited = res.Limited
	st.status = published
	st.staleSince = time.Time{}
	if res.Stale > 0 {
		st.staleSince = received.Add(-res.Stale)
	}
	return nil
}

// replaceTable replaces the seats with the snapshot of another epoch. Epochs have no order, and a failover to an upstream that
// lags may bring an earlier one back. It is accepted unless the mirror has already served a later version of it.
func (f *follower) replaceTable(st *state, res *SeatsResponse) error {
	seen := f.former
	if st.table != nil {
		seen = append(seen, st.table.cursor())
	}
	if slices.ContainsFunc(seen, func(c engine.Cursor) bool { return c.Epoch == res.Epoch && c.Version > res.Version }) {
		return fmt.Errorf("%w: it has version %d of epoch %s", errBehind, res.Version, res.Epoch)
	}
	ctx, cancel := context.WithTimeout(f.ctx, requestTimeout) // a refresh must not interrupt this, since it needs the chart too
	defer cancel()

	eventLayout, err := f.mirror.layouts.get(ctx, f.mirror.src, f.id, res.Snapshot.Chart)
	if err != nil {
		return err
	}
	fresh, err := newTable(f.id, eventLayout, res)
	if err != nil {
		return err
	}
	if err := f.mirror.reserve(f.event, eventLayout); err != nil {
		return err
	}

	seen = slices.DeleteFunc(seen, func(c engine.Cursor) bool { return c.Epoch == res.Epoch })
	st.table = fresh
	f.former = seen[max(0, len(seen)-maxFormer):]
	return nil
}

func sleep(ctx context.Context, d time.Duration) bool {
	if d > 0 {
		select {
		case <-time.After(d):
		case <-ctx.Done():
		}
	}
	return ctx.Err() == nil
}
