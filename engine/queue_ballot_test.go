package engine_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/objectstore/storetest"
)

const ballotDay = 24 * time.Hour

// ballot returns an event whose draw is in three days, and whose admissions last seven. Its fans are drawn an hour earlier.
func (r *mailroom) ballot(maxActive int, more ...func(*engine.EventSpec)) string {
	return enginetest.Hall(r, r.e, append([]func(*engine.EventSpec){func(s *engine.EventSpec) {
		s.ShowTime = "12:00"
		s.GuestCheckout = true
		s.OnsaleAt = onsaleIn(r.clock, 3*ballotDay)
		s.EventDate = r.clock.Wall().Add(30 * ballotDay).Format(time.DateOnly)
		s.WaitingRoom = &engine.WaitingRoom{MaxActive: maxActive, NewPerMinute: 600_000, FirstUseSeconds: 7 * 86_400}
		s.Channels = map[string]engine.Channel{"fans": {Key: "fans-only", Presale: &engine.Presale{From: onsaleIn(r.clock, 71*time.Hour).Format(time.RFC3339), AllSeats: true}}}
	}}, more...)...)
}

// enterBallot joins with an address, by default as a guest, and returns the queue ticket.
func (r *mailroom) enterBallot(event, name string, q engine.JoinRequest) string {
	r.Helper()
	q.EventID = event
	q.HolderID = cmp.Or(q.HolderID, guests.HolderPrefix+name)
	q.Email = name + "@example.org"
	return must(r.e.Join(r.Context(), q))(r).Ticket
}

func (r *mailroom) drawBallot() {
	for _, d := range []time.Duration{71 * time.Hour, time.Hour, time.Second} {
		r.clock.Advance(d)
		enginetest.Drain(r, r.e)
	}
}

func TestBallotMailsTurns(t *testing.T) {
	r := newMailroom(t)
	ctx := t.Context()
	event := r.ballot(10)
	ada := r.enterBallot(event, "ada", engine.JoinRequest{Language: "fr", Request: &engine.SeatRequest{Quantity: 2, Categories: []string{"seated"}}})
	r.enterBallot(event, "bob", engine.JoinRequest{Request: &engine.SeatRequest{Quantity: 1, MaxPrice: new(euros(1))}})
	r.enterBallot(event, "cat", engine.JoinRequest{HolderID: guests.HolderPrefix + "a-cat", ChannelKey: "fans-only", Request: &engine.SeatRequest{Quantity: 3, Categories: []string{"standing"}}})
	r.enterBallot(event, "dan", engine.JoinRequest{})
	r.enterBallot(event, "eve", engine.JoinRequest{HolderID: "customer-1"})
	r.want()
	r.drawBallot()
	sent := r.want("ada queue_admitted 0", "bob queue_admitted 0", "cat queue_admitted 0", "dan queue_admitted 0")
	slices.SortFunc(sent, func(a, b *mail.Message) int { return strings.Compare(a.To, b.To) })
	h := readHold(t, r.e, positionOf(t, r.e, ada).HoldID)
	if m := sent[0]; m.Language != "fr" || *m.Amount != h.Amount || m.Event.Tickets[1].SeatID != h.SeatIDs[1] || !m.ExpiresAt.Equal(h.ExpiresAt) {
		t.Errorf("%+v for %+v", m, h)
	}
	for i, want := range []string{"2", "0too_expensive", "3", "0"} {
		if got := fmt.Sprint(sent[i].Quantity, sent[i].NoHoldReason); got != want {
			t.Errorf("%s is told %s, want %s", sent[i].To, got, want)
		}
	}
	dead := func(what, link string) {
		t.Helper()
		wantIs(t, what, errOf(boxoffice.Of(r.e).OpenLink(ctx, link)), guest.ErrLinkInvalid)
	}

	r.clock.Advance(6 * ballotDay)
	opened := must(boxoffice.Of(r.e).OpenLink(ctx, sent[0].Link))(t)
	if opened.Ticket != ada || positionOf(t, r.e, ada).SessionStarted {
		t.Errorf("the link gives %+v, or has started the session", opened)
	}
	dead("another guest's name", strings.Replace(sent[0].Link, "-ada.", "-bob.", 1))
	dead("a wrong signature", sent[0].Link+"0")
	r.enterBallot(event, "robert", engine.JoinRequest{HolderID: guests.HolderPrefix + "bob"})
	dead("a corrected address", sent[1].Link)

	pay := bookRequest(must(r.e.AcceptHold(ctx, engine.AcceptRequest{HoldID: h.HoldID, HolderID: opened.HolderID}))(t), "")
	pay.Email = "ada@example.org"
	must(r.e.Book(ctx, pay))(t)
	must(boxoffice.Of(r.e).OpenLink(ctx, sent[0].Link))(t) // as on the return from a payment provider
	r.clock.Advance(ballotDay)
	r.want("ada tickets 2")
	dead("long after the booking", sent[0].Link)
	dead("after the admission", sent[3].Link)
}

func TestBallotMailsWhatIsGuaranteed(t *testing.T) {
	r := newMailroom(t)
	event := r.ballot(10, func(s *engine.EventSpec) {
		s.WaitingRoom.Guarantee = true
		s.WaitingRoom.PerHolder = 2
	})
	r.enterBallot(event, "ada", engine.JoinRequest{})
	r.want()
	r.drawBallot()
	if m := r.want("ada queue_admitted 0")[0]; m.Guaranteed != 2 {
		t.Errorf("the mail guarantees %d places, want 2", m.Guaranteed)
	}
}

func TestBallotDeadlineIsWithinTheSale(t *testing.T) {
	r := newMailroom(t)
	presaleEnd := onsaleIn(r.clock, 71*time.Hour+30*time.Minute).Truncate(time.Second)
	saleEnd := onsaleIn(r.clock, 80*time.Hour).Truncate(time.Second)
	event := r.ballot(10, func(s *engine.EventSpec) {
		s.OffsaleAt = &saleEnd
		s.Channels["fans"].Presale.Until = presaleEnd.Format(time.RFC3339)
	})
	r.enterBallot(event, "ada", engine.JoinRequest{})
	r.enterBallot(event, "bob", engine.JoinRequest{Request: &engine.SeatRequest{Quantity: 1}})
	r.enterBallot(event, "fan", engine.JoinRequest{ChannelKey: "fans-only"})
	r.want()
	r.drawBallot()
	for _, m := range r.want("ada queue_admitted 0", "bob queue_admitted 0", "fan queue_admitted 0") {
		want := saleEnd
		if m.To == "fan@example.org" {
			want = presaleEnd
		}
		if !m.ExpiresAt.Equal(want) {
			t.Errorf("%s has until %v, want %v", m.To, m.ExpiresAt, want)
		}
	}
}

func TestBallotLinkOutlastsItsSession(t *testing.T) {
	for name, afterBooking := range map[string]error{"confirmed": nil, "anonymous": guest.ErrLinkInvalid} {
		t.Run(name, func(t *testing.T) {
			r := newMailroom(t)
			ctx := t.Context()
			event := r.ballot(1, func(s *engine.EventSpec) {
				s.WaitingRoom.SessionSeconds = 60
				s.ConfirmEmail = name == "confirmed"
			})
			holder := guests.HolderPrefix + "ada"
			if name == "confirmed" {
				asked := must(boxoffice.Of(r.e).SendGuestCode(ctx, guest.CodeRequest{EventID: event, Email: "ada@example.org"}))(t)
				enginetest.Drain(t, r.e)
				holder = must(boxoffice.Of(r.e).GuestToken(ctx, guest.Request{EventID: event, Email: "ada@example.org", Challenge: asked.Challenge, Code: r.box.Take()[0].Code}))(t).HolderID
				wantInvalid(t, "another address", errOf(r.e.Join(ctx, engine.JoinRequest{EventID: event, HolderID: holder, Email: "bob@example.org"})), "email")
			}
			ticket := r.enterBallot(event, "ada", engine.JoinRequest{HolderID: holder})
			r.drawBallot()
			link := r.want("ada queue_admitted 0")[0].Link
			claim := engine.HoldRequest{EventID: event, HolderID: holder, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}, AdmissionToken: positionOf(t, r.e, ticket).AdmissionToken}
			pay := bookRequest(must(r.e.Hold(ctx, claim))(t), "")
			r.clock.Advance(2 * time.Minute)
			enginetest.Drain(t, r.e)
			if got, p := must(boxoffice.Of(r.e).OpenLink(ctx, link))(t), positionOf(t, r.e, ticket); got.Email != "ada@example.org" || p.State == engine.QueueAdmitted {
				t.Errorf("%+v for %+v", got, p)
			}
			pay.Email = "office@example.org"
			must(r.e.Book(ctx, pay))(t)
			wantIs(t, "booked with another address", errOf(boxoffice.Of(r.e).OpenLink(ctx, link)), afterBooking)
		})
	}
}

func TestBallotMailOutlastsAnOutageAndARestart(t *testing.T) {
	t.Parallel()
	r := &mailroom{T: t, box: new(enginetest.Mailbox), clock: enginetest.NewClock(time.Now())}
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Mail: r.box, Clock: r.clock}
	r.e = start(t, cfg)
	event := r.ballot(10)
	cancelled := r.ballot(10, func(s *engine.EventSpec) { s.ShowTime = "13:00" })
	brief := r.ballot(10, func(s *engine.EventSpec) {
		s.ShowTime = "14:00"
		s.WaitingRoom.FirstUseSeconds = 301
	})
	for name, id := range map[string]string{"ada": event, "erased": event, "cancelled": cancelled, "expired": brief} {
		r.enterBallot(id, name, engine.JoinRequest{HolderID: guests.HolderPrefix + "a" + name})
	}
	left := r.enterBallot(event, "left", engine.JoinRequest{})
	r.box.Fail(mailServerDown)
	r.drawBallot()
	noError(t, r.e.LeaveQueue(t.Context(), left))
	must(r.e.Admin().Erase(t.Context(), engine.EraseRequest{Email: "erased@example.org"}))(t)
	must(r.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: cancelled, Reason: "storm"}))(t)
	r.clock.Advance(time.Hour)
	r.e = reopen(t, r.e, cfg)
	r.want()
	r.box.Fail(nil)
	r.clock.Advance(time.Hour)
	r.want("ada queue_admitted 0")
}

func TestWaitlistOffersOvertakeABallot(t *testing.T) {
	t.Parallel()
	r := &mailroom{T: t, box: new(enginetest.Mailbox), clock: enginetest.NewClock(time.Now())}
	ctx := t.Context()
	r.e = start(t, engine.Config{Groups: 1, Mail: r.box, Clock: r.clock})
	event := r.ballot(1000)
	soldOut := r.night("19:00")
	for i := range 300 {
		r.enterBallot(event, fmt.Sprint("fan", i), engine.JoinRequest{})
	}
	r.box.Fail(mailServerDown)
	r.drawBallot()
	all := must(r.e.Hold(ctx, engine.HoldRequest{EventID: soldOut, HolderID: "x", Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 100}}}))(t)
	must(r.e.JoinWaitlist(ctx, engine.WaitRequest{EventID: soldOut, HolderID: guests.HolderPrefix + "a", Quantity: 1, Category: "standing", Email: "ada@example.org"}))(t)
	noError(t, r.e.Release(ctx, engine.ReleaseRequest{HoldID: all.HoldID}))
	r.want()
	r.box.Fail(nil)
	r.clock.Advance(6 * time.Minute)
	enginetest.Drain(t, r.e)
	sent := r.box.Take()
	if at := slices.IndexFunc(sent, func(m *mail.Message) bool { return m.Kind == mail.WaitlistOffer }); len(sent) != 301 || at < 0 || at > 110 {
		t.Errorf("the offer is message %d of %d", at, len(sent))
	}
}

func TestBallotAddressesAreRemoved(t *testing.T) {
	r := newMailroom(t)
	ctx := t.Context()
	var nights []string
	for _, at := range []string{"12:00", "13:00", "14:00"} {
		nights = append(nights, r.ballot(2, func(s *engine.EventSpec) {
			s.Series = "tour"
			s.ShowTime = at
		}))
	}
	tickets := map[string]string{
		"fan":    r.enterBallot(nights[0], "ada", engine.JoinRequest{ChannelKey: "fans-only"}),
		"winner": r.enterBallot(nights[0], "winner", engine.JoinRequest{Nights: nights[:1], Request: &engine.SeatRequest{Quantity: 2}}),
	}
	r.drawBallot()
	for name, wanted := range map[string][]string{"ada": nil, "bob": nil, "any": nil, "second": nights[1:2]} {
		tickets[name] = r.enterBallot(nights[0], name, engine.JoinRequest{Nights: wanted})
	}
	wantGone := func(names ...string) {
		t.Helper()
		enginetest.Drain(t, r.e)
		for name, ticket := range tickets {
			if p := positionOf(t, r.e, ticket); p.HasEmail == slices.Contains(names, name) || p.Reason != "" {
				t.Errorf("%s has %+v", name, p)
			} else if !p.HasEmail {
				delete(tickets, name)
			}
		}
	}
	erase := func(q engine.EraseRequest, names ...string) {
		t.Helper()
		if got := must(r.e.Admin().Erase(ctx, q))(t).Erased; got != (engine.ErasedCounts{WaitlistEntries: len(names)}) {
			t.Errorf("%+v has erased %+v", q, got)
		}
		wantGone(names...)
	}
	held := positionOf(t, r.e, tickets["winner"]).HoldID
	erase(engine.EraseRequest{Email: "ADA@example.org"}, "ada", "fan")
	erase(engine.EraseRequest{EventID: nights[0]}, "winner")
	must(r.e.AcceptHold(ctx, engine.AcceptRequest{HoldID: held, HolderID: guests.HolderPrefix + "winner"}))(t)

	must(r.e.CancelEvent(ctx, engine.EventCancellation{EventID: nights[1], Reason: "storm"}))(t)
	r.clock.Advance(2 * time.Minute)
	wantGone("second")
	for _, id := range []string{nights[0], nights[2]} {
		r.change(id, func(s *engine.EventSpec) { s.OffsaleAt = onsaleIn(r.clock, time.Minute) })
	}
	r.clock.Advance(time.Hour)
	erase(engine.EraseRequest{HolderID: guests.HolderPrefix + "bob"}, "bob")
	r.clock.Advance(29 * ballotDay)
	r.clock.Advance(2 * time.Minute)
	wantGone("any")
}

func TestRestoreErasesABallotsEarlierAddress(t *testing.T) {
	store := new(storetest.Memory)
	h := newTheatre(t, func(c *engine.Config) { c.Backup = &engine.ContinuousBackup{Store: store} })
	r := &mailroom{T: t, e: h.Engine, clock: h.clock}
	ada := engine.JoinRequest{HolderID: "zebulon"}
	event := r.ballot(1, func(s *engine.EventSpec) { s.VenueID = "arena" })
	r.enterBallot(event, "mistyped", ada)
	r.enterBallot(event, "keepme", engine.JoinRequest{})
	noError(t, h.Admin().FlushBackup(h.ctx))
	before := h.clock.Now().Add(time.Millisecond)
	dir := t.TempDir()
	h.clock.Advance(time.Second)
	r.enterBallot(event, "right", ada)
	h.erase(engine.EraseRequest{Email: "right@example.org"})
	noError(t, h.Admin().FlushBackup(h.ctx))
	must(engine.RestoreFrom(h.ctx, engine.BackupSource{Store: store, At: before}, dir, engine.RestoreOptions{Replace: true}))(t)
	h.wantState(h.machinesIn(dir), []string{"zebulon", "mistyped"}, []string{"keepme@"})
}
