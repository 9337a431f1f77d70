package engine_test

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// issued has ids, each with a function that reads what it names.
type issued map[string]func(e *engine.Engine) (string, error)

// issueIDs makes one of each kind of id for a holder. room is an event with a waiting room.
func issueIDs(t *testing.T, e *engine.Engine, event, room, holder, seat string) issued {
	ctx := t.Context()
	ids := issued{}
	h := claim(t, e, engine.HoldRequest{EventID: event, HolderID: holder, SeatIDs: []string{seat}})
	ids[h.HoldID] = func(e *engine.Engine) (string, error) {
		h, err := e.HoldByID(ctx, h.HoldID)
		return h.HolderID, err
	}
	b := payInSandbox(t, e, h.HoldID)
	ids[b.BookingID] = func(e *engine.Engine) (string, error) {
		got, err := e.BookingByID(ctx, b.BookingID)
		if err == nil && (got.PaymentID != b.PaymentID || got.Tickets[0].TicketID != b.Tickets[0].TicketID) {
			t.Errorf("the booking %+v has become %+v", b, got)
		}
		return got.HolderID, err
	}
	in := must(e.CheckIn(ctx, engine.CheckinRequest{Ticket: b.Tickets[0].TicketID, EventID: b.Tickets[0].EventID, Door: holder}))(t)
	ids[in.CheckinID] = func(e *engine.Engine) (string, error) {
		in, err := e.CheckinByID(ctx, in.CheckinID)
		return in.Door, err
	}
	position := must(e.Join(ctx, engine.JoinRequest{EventID: room, HolderID: holder}))(t)
	ids[position.Ticket] = func(e *engine.Engine) (string, error) { return holder, errOf(e.QueuePlace(ctx, position.Ticket)) }
	maps.Copy(ids, joinList(t, e, event, holder))
	enginetest.Drain(t, e)
	changes := func(e *engine.Engine) []engine.FeedItem { return must(e.Feed(ctx, engine.FeedQuery{}))(t).Items }
	id := changes(e)[len(changes(e))-1].ID
	ids[id] = func(e *engine.Engine) (string, error) {
		all := changes(e)
		if i := slices.IndexFunc(all, func(c engine.FeedItem) bool { return c.ID == id }); i >= 0 {
			return all[i].Booking.HolderID, nil
		}
		return "", fmt.Errorf("the feed has no change %s", id)
	}
	return ids
}

// joinList makes an entry for more seats than are left.
func joinList(t *testing.T, e *engine.Engine, event, holder string) issued {
	w := must(e.JoinWaitlist(t.Context(), engine.WaitRequest{EventID: event, HolderID: holder, Quantity: 10, Category: "stalls", Apart: true}))(t)
	return issued{w.EntryID: func(e *engine.Engine) (string, error) {
		w, err := e.WaitlistEntry(t.Context(), w.EntryID)
		return w.HolderID, err
	}}
}

// TestRestoreKeepsEveryID: over several restores, an id in the backup names the same thing, and a later one names nothing.
func TestRestoreKeepsEveryID(t *testing.T) {
	t.Parallel()
	e, event := voucherHouse(t, engine.Config{Dir: t.TempDir(), Groups: 1}, nil)
	gated := engine.EventSpec{VenueID: "hall", EventDate: "2099-01-02", ChartID: "hall", WaitingRoom: &engine.WaitingRoom{MaxActive: 1, NewPerMinute: 1}}
	room := must(e.CreateEvent(t.Context(), gated))(t).EventID
	seats := smallChart(1).Sections[0].Rows[0].Seats
	kept := map[string]issued{}
	lost := issued{}
	for round := range 3 {
		holder := fmt.Sprint("kept ", round)
		if round == 1 { // an era without a hold
			kept[holder] = joinList(t, e, event, holder)
		} else {
			kept[holder] = issueIDs(t, e, event, room, holder, seats[round].SeatID)
		}
		for holder, ids := range kept {
			for id, read := range ids {
				if got, err := read(e); got != holder || err != nil {
					t.Errorf("after %d restores %s names %q: %v; want %q", round, id, got, err, holder)
				}
			}
		}
		for id, read := range lost {
			if got, err := read(e); err == nil {
				t.Errorf("after %d restores the lost %s names %q", round, id, got)
			}
		}
		if round < 2 {
			raw := backupOf(t, e)
			maps.Copy(lost, issueIDs(t, e, event, room, fmt.Sprint("lost ", round), seats[3].SeatID))
			e, _ = restore(t, raw, engine.RestoreOptions{})
		}
	}
}

// TestBackupsOfResalesAreValid: the checks accept a booking without seats under a limit, and a blocked seat that was taken back.
func TestBackupsOfResalesAreValid(t *testing.T) {
	t.Parallel()
	e, event := voucherHouse(t, engine.Config{Groups: 1}, nil)
	ctx := t.Context()
	noError(t, changeSpec(t, e, event, func(s *engine.EventSpec) { s.Limits = &engine.Limits{PerHolder: 4} }))
	b := payInSandbox(t, e, claim(t, e, withVoucher(event, "")).HoldID)
	resale := engine.ResaleRequest{BookingID: b.BookingID}
	valid := func(err error) {
		t.Helper()
		noError(t, err)
		must(engine.VerifyBackup(bytes.NewReader(backupOf(t, e))))(t)
	}
	valid(errOf(e.GiveBack(ctx, resale)))
	valid(errOf(e.Block(ctx, engine.BlockRequest{EventID: event, SeatIDs: b.SeatIDs, Reason: "camera"})))
	valid(errOf(e.TakeBack(ctx, resale)))
	valid(errOf(e.CancelBooking(ctx, engine.CancelRequest{BookingID: b.BookingID})))
}
