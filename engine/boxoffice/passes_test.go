package boxoffice_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
)

// turnstiles has a series of four nights. Ada has booked the first three as a package, and places in the pit.
type turnstiles struct {
	*engine.Engine
	t       *testing.T
	clock   *enginetest.Clock
	nights  []string
	booking string
	passes  []boxoffice.Pass
	lists   map[string]*boxoffice.DoorList // what each night's scanner has
}

func newTurnstiles(t *testing.T) *turnstiles {
	s := &turnstiles{t: t, clock: enginetest.NewClock(time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)), lists: map[string]*boxoffice.DoorList{}}
	s.Engine = enginetest.Open(t, enginetest.WithClock(s.clock))
	for _, date := range []string{"2030-01-02", "2030-03-02", "2030-03-09", "2030-03-16"} {
		s.addNight(date, "20:00")
	}
	s.offer(s.nights[:3]...)
	s.sell(2, "A-1", "A-2")
	for night := range s.nights {
		s.sync(night)
	}
	t.Cleanup(func() { s.ok(nil, enginetest.Check(s.Engine)) })
	return s
}

func (s *turnstiles) ok(_ any, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *turnstiles) addNight(date, showTime string) {
	s.nights = append(s.nights, enginetest.Hall(s.t, s.Engine, func(e *engine.EventSpec) {
		e.Series = "league"
		e.EventDate = date
		e.ShowTime = showTime
	}))
}

func (s *turnstiles) offer(nights ...string) {
	n := int64(len(nights)) // no discount, so that exchanges cost nothing
	s.ok(s.PutPackage(s.t.Context(), engine.PackageChange{EventID: nights[0], Name: "season", PackageSpec: engine.PackageSpec{
		EventIDs: nights, Prices: map[string]engine.Money{"seated": euros(6000 * n), "standing": euros(3000 * n)},
	}}))
}

func (s *turnstiles) sell(standing int, seats ...string) {
	ctx := s.t.Context()
	h := must(s.Hold(ctx, engine.HoldRequest{EventID: s.nights[1], Package: "season", HolderID: "ada", SeatIDs: seats, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: standing}}}))(s.t)
	s.booking = must(s.Book(ctx, engine.BookRequest{HoldID: h.HoldID, PaymentMethod: "sandbox", BuyerName: "Ada Lovelace"}))(s.t).BookingID
	enginetest.Drain(s.t, s.Engine)
	s.passes = must(boxoffice.Of(s.Engine).Passes(ctx, s.booking))(s.t)
}

// sync updates a scanner's list with the changes, and compares it with the other lists and the counts.
func (s *turnstiles) sync(night int) []boxoffice.DoorBooking {
	s.t.Helper()
	ctx := s.t.Context()
	id := s.nights[night]
	if s.lists[id] == nil {
		s.lists[id] = new(boxoffice.DoorList)
	}
	kept := s.lists[id]
	page := must(boxoffice.Of(s.Engine).DoorList(ctx, boxoffice.DoorListQuery{EventID: id, After: kept.Next, Limit: 1000}))(s.t)
	kept.Next = page.Next
	kept.Items = append(slices.DeleteFunc(kept.Items, func(b boxoffice.DoorBooking) bool {
		return page.Reset || page.Cancelled || slices.ContainsFunc(page.Items, func(c boxoffice.DoorBooking) bool { return c.BookingID == b.BookingID })
	}), page.Items...)
	synced := map[string]string{}
	attendees := map[string]string{}
	adas := 0
	for _, b := range kept.Items {
		for _, t := range b.Tickets {
			synced[t.TicketID] = t.Name
		}
		for _, p := range b.Passes {
			synced[p.TicketID] += p.PassHash
		}
		if b.BuyerName != "" && len(b.Tickets) > 0 {
			adas++
		}
	}
	delete(synced, "")
	for _, g := range must(boxoffice.Of(s.Engine).Guests(ctx, boxoffice.GuestQuery{EventID: id, Limit: 1000}))(s.t).Items {
		attendees[g.TicketID] = g.Name + g.PassHash
	}
	found := must(boxoffice.Of(s.Engine).DoorList(ctx, boxoffice.DoorListQuery{EventID: id, Name: "lovelace"}))(s.t).Items
	count := must(s.Checkins(ctx, id))(s.t).Tickets
	if !reflect.DeepEqual(synced, attendees) || count != len(attendees) || len(found) != adas {
		s.t.Errorf("night %d: the scanner has %v, the guest list %v; %d are counted, and %d of %d found by name", night, synced, attendees, count, len(found), adas)
	}
	return kept.Items
}

// want scans a pass on each night, and checks the place that it admits to, or why it does not. An offline door must agree.
func (s *turnstiles) want(pass boxoffice.Pass, want string) {
	s.t.Helper()
	for night, want := range strings.Fields(want) {
		var offline boxoffice.DoorPass
		for _, b := range s.sync(night) {
			if i := slices.IndexFunc(b.Passes, func(p boxoffice.DoorPass) bool { return p.PassHash == boxoffice.PassHash(pass.PassID) }); i >= 0 {
				offline = b.Passes[i]
			}
		}
		in, err := s.CheckIn(s.t.Context(), engine.CheckinRequest{Ticket: pass.Signed, EventID: s.nights[night]})
		got := in.SeatID + in.AreaID
		reason := ""
		switch refused, is := errors.AsType[*engine.PassError](err); {
		case is:
			got, reason = refused.Reason, refused.Reason
		case errors.Is(err, engine.ErrTicketForeign):
			got = "foreign"
		case errors.Is(err, engine.ErrTicketLost):
			got = "lost"
		case errors.Is(err, engine.ErrEventCancelled):
			got = "off"
			reason = offline.Reason
		case err == nil:
			wantIs(s.t, "the night's ticket after its pass", errOf(s.CheckIn(s.t.Context(), engine.CheckinRequest{Ticket: in.TicketID, EventID: in.EventID})), engine.ErrAlreadyCheckedIn)
			s.ok(s.UndoCheckin(s.t.Context(), in.CheckinID))
		}
		if got != want || offline.TicketID != in.TicketID || offline.Reason != reason {
			s.t.Errorf("night %d: got %q (%v), want %s; offline: %+v", night, got, err, want, offline)
		}
	}
}

func (s *turnstiles) replacePasses() []boxoffice.Pass {
	s.t.Helper()
	s.ok(boxoffice.Of(s.Engine).ReissueTickets(s.t.Context(), boxoffice.ReissueRequest{BookingID: s.booking}))
	return must(boxoffice.Of(s.Engine).Passes(s.t.Context(), s.booking))(s.t)
}

func TestPassFollowsItsNights(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	list := func(s *turnstiles) {
		s.ok(s.GiveBack(ctx, engine.ResaleRequest{BookingID: s.booking, EventIDs: s.nights[1:2], SeatIDs: []string{"A-1"}}))
	}
	for name, c := range map[string]struct {
		change         func(s *turnstiles)
		seat, standing string // the results of the first pass and the last
	}{
		"as sold": {func(*turnstiles) {}, "A-1 A-1 A-1 foreign", "pit pit pit foreign"},
		"listed":  {list, "A-1 listed A-1", "pit pit pit"},
		"resold": {func(s *turnstiles) {
			list(s)
			s.sync(1)
			buy(s.t, s.Engine, s.nights[1], "A-1")
		}, "A-1 resold A-1", "pit pit pit"},
		"taken back after a lost card": {func(s *turnstiles) {
			r := engine.ResaleRequest{BookingID: s.booking, EventIDs: s.nights[1:2]}
			lost := s.passes[0]
			s.ok(s.GiveBack(ctx, r))
			s.passes = s.replacePasses()
			s.want(s.passes[0], "A-1 listed A-1")
			s.ok(s.TakeBack(ctx, r))
			s.want(lost, "replaced replaced replaced foreign")
		}, "A-1 A-1 A-1", "pit pit pit"},
		"moved": {func(s *turnstiles) {
			s.ok(s.MoveBooking(ctx, engine.MoveRequest{BookingID: s.booking, EventIDs: s.nights[2:3], Seats: map[string]string{"A-1": "B-5"}}))
			if p := must(boxoffice.Of(s.Engine).PassByText(ctx, s.passes[0].PassID))(s.t); p.SeatID != "A-1" || p.Signed != s.passes[0].Signed {
				s.t.Errorf("the pass has become %+v", p)
			}
		}, "A-1 A-1 B-5", "pit pit pit"},
		"first night exchanged": {func(s *turnstiles) {
			s.ok(s.MoveBooking(ctx, engine.MoveRequest{BookingID: s.booking, EventIDs: s.nights[:1], EventID: s.nights[3]}))
			s.sync(3)
			s.ok(s.ChangeBooking(ctx, engine.BookingChange{BookingID: s.booking, Names: map[string]string{"A-1": "Tom"}}))
			for night := 1; night < 4; night++ {
				if b := s.sync(night)[0]; b.Tickets[0].Name != "Tom" || b.BuyerName == "" || b.BookingCode != s.passes[0].BookingCode {
					s.t.Errorf("night %d lists %+v", night, b)
				}
			}
		}, "exchanged A-1 A-1 foreign", "exchanged pit pit foreign"},
		"one seat exchanged within the package": {func(s *turnstiles) {
			s.ok(s.MoveBooking(ctx, engine.MoveRequest{BookingID: s.booking, EventIDs: s.nights[1:2], EventID: s.nights[2], Seats: map[string]string{"A-1": "B-5"}}))
		}, "A-1 exchanged A-1", "pit pit pit"},
		"first night cancelled": {func(s *turnstiles) {
			s.ok(s.CancelBooking(ctx, engine.CancelRequest{BookingID: s.booking, EventIDs: s.nights[:1]}))
		}, "cancelled A-1 A-1", "cancelled pit pit"},
		"another standing place cancelled": {func(s *turnstiles) {
			s.ok(s.CancelBooking(ctx, engine.CancelRequest{BookingID: s.booking, TicketIDs: s.passes[2].TicketIDs[1:2]}))
			s.want(s.passes[2], "pit cancelled pit")
		}, "A-1 A-1 A-1", "pit pit pit"},
		"first event cancelled": {func(s *turnstiles) {
			s.ok(s.CancelEvent(ctx, engine.EventCancellation{EventID: s.nights[0], Reason: "snow"}))
		}, "off A-1 A-1", "off pit pit"},
		"night reissued": {func(s *turnstiles) {
			s.ok(boxoffice.Of(s.Engine).ReissueTickets(ctx, boxoffice.ReissueRequest{BookingID: s.booking, EventIDs: s.nights[:2]}))
		}, "reissued reissued A-1", "reissued reissued pit"},
		"moved ticket reissued": {func(s *turnstiles) {
			s.ok(s.MoveBooking(ctx, engine.MoveRequest{BookingID: s.booking, EventIDs: s.nights[1:2], Seats: map[string]string{"A-1": "B-5"}}))
			s.ok(boxoffice.Of(s.Engine).ReissueTickets(ctx, boxoffice.ReissueRequest{BookingID: s.booking, TicketIDs: must(boxoffice.Of(s.Engine).Passes(ctx, s.booking))(s.t)[0].TicketIDs[1:2]}))
		}, "A-1 reissued A-1", "pit pit pit"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newTurnstiles(t)
			c.change(s)
			enginetest.Drain(t, s.Engine)
			s.want(s.passes[0], c.seat)
			s.want(s.passes[3], c.standing)
			if now := must(boxoffice.Of(s.Engine).Passes(ctx, s.booking))(t); len(now) != 4 || len(now[0].TicketIDs) != strings.Count(c.seat, "-") {
				t.Errorf("the passes are %+v", now)
			}
			s.ok(s.CheckIn(ctx, engine.CheckinRequest{Ticket: s.replacePasses()[0].PassID, EventID: s.nights[2]}))
			wantIs(t, "the lost pass", errOf(s.CheckIn(ctx, engine.CheckinRequest{Ticket: s.passes[0].PassID, EventID: s.nights[2]})), engine.ErrTicketEnded)
		})
	}
}

func TestPassFindsItsNight(t *testing.T) {
	t.Parallel()
	s := newTurnstiles(t)
	s.addNight("2030-03-09", "14:00")
	other := enginetest.Hall(t, s.Engine, func(e *engine.EventSpec) { e.VenueID = "rival" })
	s.offer(s.nights[0], s.nights[1], s.nights[2], s.nights[4])
	evenings := s.passes[0]
	s.sell(1)
	s.clock.Advance(5 * 24 * time.Hour)
	s.clock.Advance(62 * 24 * time.Hour) // to noon on 9 March
	if !isArchived(s.Engine, s.nights[0]) {
		t.Fatal("the first night is in memory")
	}
	s.sync(2)
	if changed := must(boxoffice.Of(s.Engine).DoorList(t.Context(), boxoffice.DoorListQuery{EventID: s.nights[2], After: s.lists[s.nights[2]].Next}))(t); len(changed.Items) > 0 {
		t.Errorf("changes without a cause: %+v", changed)
	}
	for name, c := range map[string]struct {
		r     engine.CheckinRequest
		key   access.Identity
		night int
		err   error
	}{
		"today":                 {r: engine.CheckinRequest{Ticket: strings.ToUpper(evenings.PassID)}, night: 2},
		"the key's event":       {key: access.Identity{Events: s.nights[4:]}, night: 4},
		"an exit past midnight": {r: engine.CheckinRequest{ScannedAt: time.Date(2030, 3, 3, 0, 30, 0, 0, time.UTC), Exit: true}, night: 1},
		"a day off":             {r: engine.CheckinRequest{ScannedAt: s.clock.Now().Add(-24 * time.Hour)}, err: engine.ErrTicketForeign},
		"not the key's event":   {r: engine.CheckinRequest{EventID: s.nights[2]}, key: access.Identity{Events: s.nights[4:]}, err: engine.ErrTicketForeign},
		"another venue's key":   {key: access.Identity{Venues: []string{"rival"}}, err: engine.ErrTicketForeign},
		"another venue's door":  {r: engine.CheckinRequest{EventID: other}, err: engine.ErrTicketForeign},
		"another venue's exit":  {r: engine.CheckinRequest{Ticket: evenings.TicketIDs[1], Exit: true}, key: access.Identity{Venues: []string{"rival"}}, err: engine.ErrTicketForeign},
		"made from a ticket":    {r: engine.CheckinRequest{Ticket: "pass_" + evenings.TicketIDs[0][4:]}, err: engine.ErrTicketInvalid},
	} {
		c.r.Ticket = cmp.Or(c.r.Ticket, s.passes[0].Signed)
		c.key.Role = access.Door
		in, err := s.CheckIn(engine.WithCaller(t.Context(), engine.Caller{Identity: &c.key}), c.r)
		if !errors.Is(err, c.err) || err == nil && in.EventID != s.nights[c.night] {
			t.Errorf("%s: %s, %v", name, in.EventID, err)
		}
	}
	if invalid, _ := errors.AsType[*engine.InvalidError](errOf(s.CheckIn(t.Context(), engine.CheckinRequest{Ticket: s.passes[0].Signed}))); invalid == nil || invalid.Field != "event_id" {
		t.Errorf("with two nights today: %v", invalid)
	}
	if list := string(must(json.Marshal(s.sync(2)))(t)); strings.Contains(list, evenings.PassID[5:]) || !strings.Contains(list, "last_scan") {
		t.Errorf("the list has a pass's id, or lacks its scan: %s", list)
	}
}

func TestLostPass(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	s := newTurnstiles(t)
	var backup bytes.Buffer
	noError(t, s.Backup(ctx, &backup))
	before := s.clock.Now()
	s.clock.Advance(time.Minute)
	var second []boxoffice.Pass
	for range 2 { // the retry changes nothing
		s.ok(boxoffice.Of(s.Engine).ReissueTickets(ctx, boxoffice.ReissueRequest{BookingID: s.booking, IdempotencyKey: "lost"}))
		second = append(second, must(boxoffice.Of(s.Engine).Passes(ctx, s.booking))(t)...)
	}
	s.want(second[0], "A-1 A-1 A-1")
	wantIs(t, "the old QR code", errOf(boxoffice.Of(s.Engine).PassByText(ctx, s.passes[0].Signed)), engine.ErrTicketEnded)
	wantIs(t, "an old ticket", errOf(s.TicketByText(ctx, s.passes[0].TicketIDs[2])), engine.ErrTicketEnded)
	scan := engine.CheckinRequest{Ticket: s.passes[0].Signed, EventID: s.nights[1], ScannedAt: s.clock.Now()}
	wantIs(t, "an offline scan after the loss", errOf(s.CheckIn(ctx, scan)), engine.ErrTicketEnded)
	scan.ScannedAt = before
	s.ok(s.CheckIn(ctx, scan))

	restored := engine.Config{Dir: filepath.Join(t.TempDir(), "restored")}
	must(engine.Restore(ctx, bytes.NewReader(backup.Bytes()), restored.Dir, engine.RestoreOptions{Replace: true}))(t)
	s.Engine = enginetest.OpenOnDisk(t, enginetest.WithConfig(restored))
	s.want(s.passes[0], "A-1 A-1 A-1")
	s.want(second[0], "lost lost lost")
	third := s.replacePasses()
	s.want(third[0], "A-1 A-1 A-1")
	wantIs(t, "the pass that the restore has lost", errOf(boxoffice.Of(s.Engine).PassByText(ctx, second[0].PassID)), engine.ErrTicketEnded)
	s.ok(s.CancelBooking(ctx, engine.CancelRequest{BookingID: s.booking}))
	s.want(third[0], "cancelled cancelled cancelled")
}

func TestPassOnNightsWithOtherSeatNumbers(t *testing.T) {
	t.Parallel()
	s := newTurnstiles(t)
	swap := func(night int) {
		hall := enginetest.Chart(enginetest.Layout{Seats: 31, Areas: []chart.Area{{AreaID: "pit", Category: "standing", Capacity: 100}}})
		_, _, err := s.PutChart(t.Context(), "larger", hall)
		s.ok(nil, err)
		s.ok(s.ChangeChart(t.Context(), engine.ChartChange{EventID: s.nights[night], ChartID: "larger", Renamed: map[string]string{"B-1": "B-2", "B-2": "B-1"}}))
	}
	swap(1)
	s.sell(1, "B-1", "B-2")
	s.want(s.passes[0], "B-1 B-1 B-1")
	swap(2)
	s.want(s.passes[0], "B-1 B-1 B-2")
}

func TestReissueOfNightsWithoutAPackage(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	s := newTurnstiles(t)
	id := buy(t, s.Engine, s.nights[0], "C-1", "C-2").BookingID
	for night, seat := range []string{"C-1", "C-2"} { // the first night ends
		s.ok(s.MoveBooking(ctx, engine.MoveRequest{BookingID: id, EventID: s.nights[night+1], Seats: map[string]string{seat: seat}}))
	}
	for _, nights := range [][]string{nil, s.nights[:2]} {
		old := must(s.BookingByID(ctx, id))(t).Tickets
		now := must(boxoffice.Of(s.Engine).ReissueTickets(ctx, boxoffice.ReissueRequest{BookingID: id, EventIDs: nights}))(t).Tickets
		if now[0].TicketID == old[0].TicketID || (now[1].TicketID == old[1].TicketID) != (nights != nil) {
			t.Errorf("a reissue of %v has made %v of %v", nights, now, old)
		}
		s.sync(1)
	}
	wantIs(t, "only the ended night", errOf(boxoffice.Of(s.Engine).ReissueTickets(ctx, boxoffice.ReissueRequest{BookingID: id, EventIDs: s.nights[:1]})), engine.ErrNotOfBooking)
}

func TestPassIsScannedDuringMoves(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	s := newTurnstiles(t)
	moved := make(chan error, 1)
	go func() {
		var err error
		for i, seats := 0, [...]string{"A-1", "B-1"}; i < 12 && err == nil; i++ {
			_, err = s.MoveBooking(ctx, engine.MoveRequest{BookingID: s.booking, EventIDs: s.nights[:1], Seats: map[string]string{seats[i%2]: seats[1-i%2]}})
		}
		moved <- err
	}()
	for len(moved) == 0 {
		s.ok(s.CheckIn(ctx, engine.CheckinRequest{Ticket: s.passes[0].PassID, EventID: s.nights[0], Exit: true}))
	}
	s.ok(nil, <-moved)
}

func TestNewPassLeavesPlayedNightsInTheArchive(t *testing.T) {
	t.Parallel()
	s := newTurnstiles(t)
	s.addNight("2030-06-01", "20:00")
	s.offer(s.nights[0], s.nights[1], s.nights[4])
	s.sell(1)
	s.clock.Advance(70 * 24 * time.Hour)
	s.clock.Advance(40 * 24 * time.Hour)
	now := s.replacePasses()
	if len(now) != 1 || now[0].TicketIDs[1] != s.passes[0].TicketIDs[1] || !isArchived(s.Engine, s.nights[1]) {
		t.Fatalf("the passes %+v have become %+v", s.passes, now)
	}
	wantIs(t, "the lost pass", errOf(boxoffice.Of(s.Engine).PassByText(t.Context(), s.passes[0].PassID)), engine.ErrTicketEnded)
	s.ok(s.CheckIn(t.Context(), engine.CheckinRequest{Ticket: now[0].Signed, EventID: s.nights[4]}))
}

func TestPassThatWasTooEarlyIsNotUsedUpLater(t *testing.T) {
	t.Parallel()
	s := newTurnstiles(t)
	scan := engine.CheckinRequest{Ticket: s.passes[0].Signed, IdempotencyKey: "early"}
	for _, attempt := range []string{"on the day before", "delayed until the first night"} {
		if _, err := s.CheckIn(t.Context(), scan); !errors.Is(err, engine.ErrTicketForeign) {
			t.Errorf("%s: %v", attempt, err)
		}
		s.clock.Advance(13 * time.Hour)
	}
	scan.IdempotencyKey = "in time"
	s.ok(s.CheckIn(t.Context(), scan))
}
