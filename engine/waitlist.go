package engine

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Errors of waiting lists.
var (
	// ErrSeatsLeft means that there are free seats that suit the party. Claim them.
	ErrSeatsLeft = boxoffice.ErrSeatsLeft
	// ErrAlreadyWaiting means that the holder waits for seats of the event already, or was offered some. *WaitingError has the
	// entry.
	ErrAlreadyWaiting = boxoffice.ErrAlreadyWaiting
	ErrWaitlistFull   = boxoffice.ErrWaitlistFull // MaxWaiting parties wait
	// ErrUnknownEntry also comes for a forged id, and for an entry that was left more than 24 hours ago.
	ErrUnknownEntry = boxoffice.ErrUnknownParty
)

const (
	// MaxWaiting is how many parties can wait for seats of an event at a time.
	MaxWaiting = boxoffice.MaxWaiting // 100,000
	// MaxParty is the most seats and places that a party can wait for.
	MaxParty = boxoffice.MaxParty // 100
)

// WaitingError says which entry of the waiting list a holder has.
type WaitingError struct{ EventID, EntryID string }

func (e *WaitingError) Error() string {
	return fmt.Sprintf("usher: the holder is on the waiting list of %s already, as %s", e.EventID, e.EntryID)
}

// Is makes errors.Is(err, ErrAlreadyWaiting) true.
func (e *WaitingError) Is(target error) bool { return target == ErrAlreadyWaiting }

// WaitRequest puts a party on the waiting list of an event that has no seats for it.
type WaitRequest struct {
	EventID  string
	HolderID string
	Quantity int    // seats and places: 1…MaxParty
	Category string // empty: any
	// Apart lets the party be offered seats that are not side by side.
	Apart bool
	// Accessible and Companion are how many of Quantity must be accessible and companion seats.
	Accessible, Companion int
	IdempotencyKey        string
}

// WaitStatus is the state of an entry of a waiting list.
type WaitStatus string

// The states of an entry. The last three are final.
const (
	WaitWaiting WaitStatus = "waiting"
	WaitOffered WaitStatus = "offered" // seats are held for the party
	WaitBooked  WaitStatus = "booked"
	WaitLapsed  WaitStatus = "lapsed" // the party did not buy in time, or the sale has ended
	WaitLeft    WaitStatus = "left"
)

var waitStatus = map[boxoffice.PartyStatus]WaitStatus{
	boxoffice.PartyWaiting: WaitWaiting, boxoffice.PartyOffered: WaitOffered, boxoffice.PartyBooked: WaitBooked,
	boxoffice.PartyLapsed: WaitLapsed, boxoffice.PartyLeft: WaitLeft,
}

// WaitlistEntry is a party that is or was on a waiting list.
type WaitlistEntry struct {
	EntryID    string     `json:"entry_id"`
	EventID    string     `json:"event_id"`
	HolderID   string     `json:"holder_id"`
	Quantity   int        `json:"quantity"`
	Category   string     `json:"category,omitempty"`
	Apart      bool       `json:"apart,omitempty"`
	Accessible int        `json:"accessible,omitempty"`
	Companion  int        `json:"companion,omitempty"`
	Status     WaitStatus `json:"status"`
	JoinedAt   time.Time  `json:"joined_at"`
	Ahead      *int       `json:"ahead,omitempty"`           // while it waits: how many waiting parties came before
	HoldID     string     `json:"hold_id,omitempty"`         // that the party was offered
	ExpiresAt  time.Time  `json:"offer_expires_at,omitzero"` // while it is offered seats
	BookingID  string     `json:"booking_id,omitempty"`      // that the offer became
}

// WaitlistQuery selects entries of an event's waiting list.
type WaitlistQuery struct {
	EventID string
	Status  WaitStatus // empty: any
	After   string     // WaitlistPage.Next of the previous page of the same query
	Limit   int        // 1…1000; 0 means 100
}

// WaitlistPage is one page of a waiting list, in the order in which the parties came.
type WaitlistPage struct {
	Items []WaitlistEntry `json:"items"`
	Next  string          `json:"next,omitempty"` // empty on the last page
}

// JoinWaitlist puts a party on the waiting list of an event. When enough seats that suit the party come back, and suit
// nobody who came before, they are held for its holder for the event's HoldSeconds, at most until the sale ends. Such a hold needs no
// admission. If the holder does not book it, the seats go to the next party. Errors: *InvalidError, ErrUnknownEvent,
// ErrSeatsLeft, *WaitingError, *LimitError, ErrWaitlistFull, ErrNotOnSale, ErrNoPlan, those of idempotency keys, and those of
// consensus.
func (e *Engine) JoinWaitlist(ctx context.Context, r WaitRequest) (WaitlistEntry, error) {
	if err := e.check(ctx); err != nil {
		return WaitlistEntry{}, err
	}
	ref, err := e.catalogue.event(ctx, r.EventID)
	if err != nil {
		return WaitlistEntry{}, err
	}
	if r.HolderID, err = e.holder(ctx, r.HolderID); err == nil {
		err = checkHolder(r.HolderID)
	}
	if err != nil {
		return WaitlistEntry{}, err
	}
	cmd := &boxoffice.JoinWaitlist{Event: ref.no, Holder: []byte(r.HolderID), Offer: int64(ref.settings.HoldSeconds) * 1000}
	if cmd.Wish, err = ref.wish(&r); err != nil {
		return WaitlistEntry{}, err
	}
	if err := e.checkPossible(ref, &r, &cmd.Wish); err != nil {
		return WaitlistEntry{}, err
	}
	if cmd.Key, err = officeKey(ctx, "waitlist", ref, r.IdempotencyKey, r.HolderID, fmt.Sprint(cmd.Wish)); err != nil {
		return WaitlistEntry{}, err
	}
	res, refused := e.changeInOffice(ctx, ref, "waiting lists", cmd)
	if refused != nil && !errors.Is(refused, ErrAlreadyWaiting) {
		return WaitlistEntry{}, refused
	}
	p, err := e.party(ctx, ref, res.Number)
	switch {
	case refused == nil:
		return ref.waitlistEntry(&p), replicas.Applied(err)
	case err != nil:
		return WaitlistEntry{}, err
	}
	return WaitlistEntry{}, &WaitingError{ref.id, ref.waitlistEntry(&p).EntryID}
}

// wish converts what a party wants to the log's form.
func (ref *eventRef) wish(r *WaitRequest) (boxoffice.Wish, error) {
	if r.Quantity < 1 || r.Quantity > MaxParty {
		return boxoffice.Wish{}, &InvalidError{"quantity", fmt.Sprintf("%d is not between 1 and %d", r.Quantity, MaxParty)}
	}
	b := itemBuilder{ref: ref, in: ItemRequest{Best: &BestRequest{
		Quantity: r.Quantity, Category: r.Category, Apart: r.Apart, Accessible: r.Accessible, Companion: r.Companion,
	}}}
	best, err := b.best()
	var bad *InvalidError
	if errors.As(err, &bad) {
		return boxoffice.Wish{}, &InvalidError{strings.TrimPrefix(bad.Field, "best."), bad.Problem}
	}
	if err != nil {
		return boxoffice.Wish{}, err
	}
	return boxoffice.Wish{
		Quantity: uint32(best.Quantity), Category: uint32(best.Category), Accessible: uint32(best.Accessible), Companion: uint32(best.Companion), Apart: best.Apart,
	}, ref.checkClaimSize(r.Quantity)
}

// checkPossible refuses a party that no seats of the event could ever suit.
func (e *Engine) checkPossible(ref *eventRef, r *WaitRequest, w *boxoffice.Wish) error {
	possible := true
	err := e.replicas.Reader(ref.group).ViewOffice(func(o *boxoffice.Office) {
		if ev := o.Seats().Event(ref.no); ev.Plan() != nil {
			possible = w.Possible(ev.Plan())
		}
	})
	if err != nil || possible {
		return err
	}
	what := "has"
	if r.Category != "" {
		what = fmt.Sprintf("has in category %q", r.Category)
	}
	if r.Apart {
		return &InvalidError{"quantity", fmt.Sprintf("is %d, more than the event %s for such a party", r.Quantity, what)}
	}
	return &InvalidError{"quantity", fmt.Sprintf("is %d, more than the event %s side by side; with apart the party can be split up", r.Quantity, what)}
}

// WaitlistEntry returns an entry of a waiting list. Errors: ErrUnknownEntry, those of reads.
func (e *Engine) WaitlistEntry(ctx context.Context, entryID string) (WaitlistEntry, error) {
	if err := e.check(ctx); err != nil {
		return WaitlistEntry{}, err
	}
	ref, p, err := e.findParty(ctx, entryID)
	if err != nil {
		return WaitlistEntry{}, err
	}
	return ref.waitlistEntry(&p), nil
}

// LeaveWaitlist takes a party off its waiting list. Seats that were offered to it go to the next party. Repeated, it is no
// error. Errors: ErrAlreadyBooked, ErrPaymentOpen while the offer is being paid, ErrUnknownEntry, those of consensus.
func (e *Engine) LeaveWaitlist(ctx context.Context, entryID string) error {
	if err := e.check(ctx); err != nil {
		return err
	}
	ref, p, err := e.findParty(ctx, entryID)
	if err != nil {
		return err
	}
	_, err = e.changeInOffice(ctx, ref, "waiting lists", &boxoffice.LeaveWaitlist{Event: ref.no, Party: p.Number})
	return err
}

// Waitlist lists the parties who wait for seats of an event, or have waited for some. Errors: ErrUnknownEvent,
// *InvalidError, those of reads.
func (e *Engine) Waitlist(ctx context.Context, q WaitlistQuery) (WaitlistPage, error) {
	if err := e.check(ctx); err != nil {
		return WaitlistPage{}, err
	}
	if q.Limit == 0 {
		q.Limit = defaultPage
	}
	if q.Limit < 1 || q.Limit > maxPage {
		return WaitlistPage{}, &InvalidError{"limit", fmt.Sprintf("%d is not between 1 and %d", q.Limit, maxPage)}
	}
	if err := q.Status.check(); err != nil {
		return WaitlistPage{}, err
	}
	ref, err := e.catalogue.event(ctx, q.EventID)
	if err != nil {
		return WaitlistPage{}, err
	}
	scope := []string{"waitlist", ref.id, string(q.Status)}
	after := uint32(0)
	if q.After != "" {
		b, ok := publicid.OpenPosition(q.After, scope...)
		if !ok || len(b) != 4 {
			return WaitlistPage{}, &InvalidError{"after", "is not a value of next from this list"}
		}
		after = binary.BigEndian.Uint32(b)
	}
	if err := e.replicas.AwaitFreshness(ctx, ref.group); err != nil {
		return WaitlistPage{}, err
	}
	page := WaitlistPage{Items: []WaitlistEntry{}}
	for more := true; more && page.Next == ""; {
		if err := e.replicas.Reader(ref.group).ViewOffice(func(o *boxoffice.Office) {
			found := o.Parties(ref.no, after, maxPage)
			more = len(found) == maxPage
			for _, p := range found {
				if q.Status != "" && waitStatus[p.Status] != q.Status {
					after = p.Number
					continue
				}
				if len(page.Items) == q.Limit {
					page.Next = publicid.SealPosition(binary.BigEndian.AppendUint32(nil, after), scope...)
					return
				}
				page.Items, after = append(page.Items, ref.waitlistEntry(&p)), p.Number
			}
		}); err != nil {
			return WaitlistPage{}, err
		}
	}
	return page, nil
}

func (s WaitStatus) check() error {
	switch s {
	case "", WaitWaiting, WaitOffered, WaitBooked, WaitLapsed, WaitLeft:
		return nil
	}
	return &InvalidError{"status", fmt.Sprintf("%s is not one of waiting, offered, booked, lapsed, left", strconv.Quote(string(s)))}
}

func (e *Engine) party(ctx context.Context, ref *eventRef, n uint32) (p boxoffice.Party, err error) {
	err = e.replicas.RetryAfterCatchUp(ctx, ref.group, func() error {
		found := false
		err := e.replicas.Reader(ref.group).ViewOffice(func(o *boxoffice.Office) { p, found = o.Party(ref.no, n) })
		if err == nil && !found {
			err = ErrUnknownEntry
		}
		return err
	})
	return p, err
}

// findParty returns the party with this id, and its event.
func (e *Engine) findParty(ctx context.Context, entryID string) (*eventRef, boxoffice.Party, error) {
	raw, ok := publicid.Parse(publicid.Party, entryID)
	switch {
	case entryID == "":
		return nil, boxoffice.Party{}, missing(publicid.Party.Field(), ErrUnknownEntry)
	case !ok:
		return nil, boxoffice.Party{}, ErrUnknownEntry
	}
	ref, err := e.catalogue.eventByNumber(ctx, raw.Group, raw.Event)
	if errors.Is(err, ErrUnknownEvent) {
		err = ErrUnknownEntry
	}
	if err == nil {
		err = e.replicas.AwaitFreshness(ctx, ref.group)
	}
	if err != nil {
		return nil, boxoffice.Party{}, err
	}
	p, err := e.party(ctx, ref, raw.Number)
	if err != nil {
		return nil, boxoffice.Party{}, err
	}
	if ciphers := ref.ciphers.At(p.FirstHold); !raw.MadeWith(&ciphers) {
		return nil, boxoffice.Party{}, ErrUnknownEntry
	}
	return ref, p, nil
}

func (ref *eventRef) waitlistEntry(p *boxoffice.Party) WaitlistEntry {
	ciphers := ref.ciphers.At(p.FirstHold)
	w := WaitlistEntry{
		EntryID: ciphers.ID(publicid.Party, ref.group, ref.no, p.Number), EventID: ref.id, HolderID: p.Holder,
		Quantity: int(p.Wish.Quantity), Apart: p.Wish.Apart, Accessible: int(p.Wish.Accessible), Companion: int(p.Wish.Companion),
		Status: waitStatus[p.Status], JoinedAt: unixMilli(p.JoinedAt),
	}
	if p.Wish.Category > 0 {
		w.Category = ref.chart.Chart().Categories[p.Wish.Category-1].Name
	}
	if p.Status == boxoffice.PartyWaiting {
		w.Ahead = &p.Ahead
	}
	if p.Hold > 0 {
		w.HoldID = ref.holdID(p.Hold)
	}
	if p.Expires > 0 {
		w.ExpiresAt = unixMilli(p.Expires)
	}
	if p.Booking > 0 {
		w.BookingID = ref.bookingID(p.Booking)
	}
	return w
}

// waitlistNews returns what the feed shows of a party that was offered seats.
func (e *Engine) waitlistNews(ctx context.Context, ref *eventRef, party uint32) (any, error) {
	p, err := e.party(ctx, ref, party)
	if errors.Is(err, ErrUnknownEntry) {
		return nil, nil // it left, and was forgotten
	}
	if err != nil {
		return nil, err
	}
	return ref.waitlistEntry(&p), nil
}
