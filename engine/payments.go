package engine

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/checkout"
	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/engine/saga"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
)

// PaymentQuery selects a page of payments of all events.
type PaymentQuery struct {
	After string // Next of the previous page
	Limit int    // 1…1000; 0 means 100
}

// Payment is a hold's checkout as operators see it.
type Payment struct {
	// CheckoutID is the hold's id. It ends in ".1" for the second attempt to pay, and in ":500" after 500
	// (in minor units) were refunded.
	CheckoutID string `json:"checkout_id"`
	EventID    string `json:"event_id"`
	HoldID     string `json:"hold_id"`
	BookingID  string `json:"booking_id,omitempty"`
	State      string `json:"state"` // paying, booked, captured, lapsed, unwinding, declined, failed, voided, refunding, refunded, uncollected
	Method     string `json:"method"`
	PaymentID  string `json:"payment_id,omitempty"` // the provider's id; empty until it is known
}

// OpenPayment is a payment that needs another step by its provider.
type OpenPayment struct {
	Payment
	Wants    string    `json:"wants"`               // the provider's next step: authorize, capture, void or refund
	Amount   *Money    `json:"amount,omitempty"`    // the whole price; nil: none
	ToReturn *Money    `json:"to_return,omitempty"` // the amount to refund now, or to write off; nil: none, or none known
	Since    time.Time `json:"since"`               // since when it waits for this step
	// Problem is the latest alarm about this payment. Only the leader of the event's group knows it.
	Problem string `json:"problem,omitempty"`
	// OnItsWay means that the refund was made but has not arrived; a bank may take days. Only the leader of
	// the event's group knows it.
	OnItsWay bool `json:"on_its_way,omitempty"`
}

// OpenPaymentPage is one page of open payments; those that have waited longest come first.
type OpenPaymentPage struct {
	Items []OpenPayment `json:"items"`
	Next  string        `json:"next,omitempty"` // empty on the last page
	// FailedRefunds lists refunds that failed after their payments were completed: someone must return this
	// money in another way. Only the first page has them, and it has all of them.
	FailedRefunds []FailedRefund `json:"failed_refunds,omitempty"`
	// FailedRefundsProblem says why FailedRefunds may be incomplete; empty if it is complete.
	FailedRefundsProblem string `json:"failed_refunds_problem,omitempty"`
}

// EndedPayment is a payment that an operator ended. State is its state since then.
type EndedPayment struct {
	Payment
	Returned *Money    `json:"returned,omitempty"` // the refund that the provider no longer has to make
	By       string    `json:"by"`                 // as in EndPaymentRequest, like Reason
	Reason   string    `json:"reason"`
	At       time.Time `json:"ended_at"`
}

// EndedPaymentPage is one page of ended payments, the oldest first.
type EndedPaymentPage struct {
	Items []EndedPayment `json:"items"`
	Next  string         `json:"next,omitempty"` // empty on the last page
}

// OpenPayments lists the payments that need another step by their provider. A payment that takes a step
// while the pages are read may be listed twice. Providers that can list failed refunds are asked for them,
// for at most 5 s. Errors: *InvalidError, those of reads.
func (e *Engine) OpenPayments(ctx context.Context, q PaymentQuery) (page OpenPaymentPage, err error) {
	if err := e.check(ctx); err != nil {
		return OpenPaymentPage{}, err
	}
	found, next, err := paymentPage(ctx, e, &q, "open payments",
		func(g *raftfsm.Group, after shard.Place, most int) ([]waitingCheckout, error) {
			return longestWaiting(g, after, most, checkout.ScanAtOnce)
		},
		func(c *waitingCheckout) (uint32, shard.Place) { return c.Event, c.place() })
	page = OpenPaymentPage{Items: make([]OpenPayment, len(found)), Next: next}
	for i := range found {
		c := &found[i].item
		problem, onItsWay := e.checkouts.Problem(found[i].ref.group, c.Number)
		page.Items[i] = OpenPayment{
			Payment: found[i].ref.payment(&c.CheckoutInfo), Wants: saga.Wants(&c.CheckoutInfo).String(),
			Amount: moneyOf(c.Amount, c.Currency), ToReturn: moneyOf(c.Owes(), c.Currency), Since: unixMilli(c.since),
			Problem: problem, OnItsWay: onItsWay,
		}
		if c.Owes() == 0 {
			page.Items[i].ToReturn = nil
		}
	}
	if err == nil && q.After == "" {
		ctx, cancel := context.WithTimeout(ctx, failedPatience)
		defer cancel()
		var unknown error
		if page.FailedRefunds, unknown = e.refunds.list(ctx); unknown != nil {
			page.FailedRefundsProblem = unknown.Error()
		}
	}
	return page, err
}

// waitingCheckout is an open checkout, with the time since when it has waited.
type waitingCheckout struct {
	shard.CheckoutInfo
	since int64
}

func (c *waitingCheckout) place() shard.Place { return shard.Place{At: c.since, Number: c.Number} }

// longestWaiting returns up to most of a group's open checkouts after a position; those that have waited
// longest come first. It scans all open checkouts, atOnce under one lock.
func longestWaiting(g *raftfsm.Group, after shard.Place, most, atOnce int) (found []waitingCheckout, err error) {
	last, looked := uint32(0), atOnce
	for looked == atOnce && err == nil {
		looked = 0
		err = g.View(func(s *shard.State) {
			for info := range s.OpenCheckouts(last) {
				if c := (waitingCheckout{info, s.OwedSince(&info)}); c.place().Compare(after) > 0 {
					found = append(found, c)
				}
				last = info.Number
				if looked++; looked == atOnce {
					break
				}
			}
		})
		slices.SortFunc(found, func(a, b waitingCheckout) int { return a.place().Compare(b.place()) })
		found = found[:min(most, len(found))]
	}
	return found, err
}

// EndedPayments lists the payments that operators ended with EndPayment. They are kept for ever. Errors:
// *InvalidError, those of reads.
func (e *Engine) EndedPayments(ctx context.Context, q PaymentQuery) (page EndedPaymentPage, err error) {
	if err := e.check(ctx); err != nil {
		return EndedPaymentPage{}, err
	}
	found, next, err := paymentPage(ctx, e, &q, "ended payments",
		func(g *raftfsm.Group, after shard.Place, most int) (found []shard.EndingInfo, err error) {
			err = g.View(func(s *shard.State) { found = s.EndingsAfter(after, most) })
			return found, err
		},
		func(d *shard.EndingInfo) (uint32, shard.Place) {
			return d.Event, shard.Place{At: d.At, Number: d.Number}
		})
	page = EndedPaymentPage{Items: make([]EndedPayment, len(found)), Next: next}
	for i := range found {
		d := &found[i].item
		c := shard.CheckoutInfo{State: d.State, Hold: d.Hold, Booking: d.Booking, Try: d.Try, Returned: d.Step, Method: d.Method, Payment: d.Payment}
		page.Items[i] = EndedPayment{Payment: found[i].ref.payment(&c), By: d.By, Reason: d.Reason, At: unixMilli(d.At)}
		if d.Amount > 0 {
			page.Items[i].Returned = moneyOf(d.Amount, d.Currency)
		}
	}
	return page, err
}

// listEntry is an entry of a list over all groups.
type listEntry[T any] struct {
	item  T
	ref   *eventRef
	group int
	shard.Place
}

func (p *listEntry[T]) compare(q *listEntry[T]) int {
	return cmp.Or(cmp.Compare(p.At, q.At), cmp.Compare(p.group, q.group), cmp.Compare(p.Number, q.Number))
}

// paymentPage merges the entries of all groups after a position; read returns one page from a group. of
// returns an entry's event and its position in the group.
func paymentPage[T any](ctx context.Context, e *Engine, q *PaymentQuery, list string,
	read func(*raftfsm.Group, shard.Place, int) ([]T, error), of func(*T) (uint32, shard.Place),
) (found []listEntry[T], next string, err error) {
	after, err := q.open(list)
	if err == nil {
		err = e.Ready()
	}
	if err != nil {
		return nil, "", err
	}
	for group := 1; group < e.replicas.Groups(); group++ {
		if err := e.replicas.AwaitFreshness(ctx, group); err != nil {
			return nil, "", err
		}
		from := after.Place
		switch {
		case group < after.group:
			from.Number = ^uint32(0)
		case group > after.group:
			from.Number = 0
		}
		got, err := read(e.replicas.Reader(group), from, q.Limit+1)
		if err != nil {
			return nil, "", err
		}
		for i := range got {
			_, at := of(&got[i])
			found = append(found, listEntry[T]{item: got[i], group: group, Place: at})
		}
	}
	slices.SortFunc(found, func(a, b listEntry[T]) int { return a.compare(&b) })
	if len(found) > q.Limit {
		found = found[:q.Limit]
		last := &found[q.Limit-1]
		next = sealPlace(list, last.group, last.Place)
	}
	for i := range found {
		no, _ := of(&found[i].item)
		if found[i].ref, err = e.catalogue.eventByNumber(ctx, found[i].group, no); err != nil {
			return nil, "", err
		}
	}
	return found, next, nil
}

func (ref *eventRef) payment(c *shard.CheckoutInfo) Payment {
	hold := ref.holdID(c.Hold)
	p := Payment{
		CheckoutID: checkoutID(hold, c.Try, c.Returned), EventID: ref.id, HoldID: hold, State: checkout.StateName(c.State),
		Method: c.Method, PaymentID: c.Payment,
	}
	if c.Booking != 0 {
		p.BookingID = ref.bookingID(c.Booking)
	}
	return p
}

func sealPlace(list string, group int, p shard.Place) string {
	b := binary.BigEndian.AppendUint64([]byte{byte(group)}, uint64(p.At))
	return publicid.SealPosition(binary.BigEndian.AppendUint32(b, p.Number), list)
}

// open checks the query and decodes its position.
func (q *PaymentQuery) open(list string) (after listEntry[struct{}], err error) {
	if q.Limit == 0 {
		q.Limit = defaultPage
	}
	if q.Limit < 1 || q.Limit > maxPage {
		return after, &InvalidError{"limit", fmt.Sprintf("%d is not between 1 and %d", q.Limit, maxPage)}
	}
	if q.After == "" {
		return after, nil
	}
	b, ok := publicid.OpenPosition(q.After, list)
	if !ok || len(b) != 13 {
		return after, &InvalidError{"after", "is not a value of next from this list"}
	}
	after.group, after.Place = int(b[0]), shard.Place{At: int64(binary.BigEndian.Uint64(b[1:])), Number: binary.BigEndian.Uint32(b[9:])}
	return after, nil
}

// EndPaymentRequest says that money was returned without its provider, or written off.
type EndPaymentRequest struct {
	CheckoutID string // Payment.CheckoutID
	By         string // the operator's name, 1–128 characters
	Reason     string // 1–255 bytes
}

// EndPayment ends a refund, or the release of reserved money, that the provider may never make: the caller
// has returned the money in another way, or has written it off. Usher no longer asks the provider for this
// money; a failed refund is marked as settled at the provider. Seats do not change, and the feed reports
// the money as if the provider had returned it.
//
// It returns the payment's present state. The call can be repeated: it changes nothing if the money that
// CheckoutID names is not open.
//
// Errors: *InvalidError, ErrUnknownHold, and ErrMoneyWanted while the money may still pay for seats.
func (e *Engine) EndPayment(ctx context.Context, r EndPaymentRequest) (Payment, error) {
	if err := e.check(ctx); err != nil {
		return Payment{}, err
	}
	switch err := checkText("by", r.By); {
	case err != nil:
		return Payment{}, err
	case r.Reason == "" || !printable(r.Reason, maxReason):
		return Payment{}, &InvalidError{"reason", fmt.Sprintf("is not 1 to %d bytes without control characters", maxReason)}
	}
	charge, step, ok := parseCheckoutID(r.CheckoutID)
	if !ok {
		return Payment{}, ErrUnknownHold
	}
	p, err := e.endOpenPayment(ctx, &r, charge, step)
	if err != nil && !errors.Is(err, ErrUnknownHold) {
		return p, err
	}
	switch seen, lost := e.refunds.end(ctx, &r); {
	case lost != nil:
		return p, lost
	case seen != nil && err != nil: // the hold's record is gone, but its failed refund is known
		return *seen, nil
	}
	return p, err
}

// endOpenPayment ends the part of a payment that is open in the log.
func (e *Engine) endOpenPayment(ctx context.Context, r *EndPaymentRequest, charge string, step int64) (Payment, error) {
	ref, c, err := e.catalogue.findCheckout(ctx, charge)
	if err == nil && c.Number == 0 { // completed long ago, or not on this replica yet
		if err = e.replicas.CatchUp(ctx, ref.group, replicas.Leader); err == nil {
			ref, c, err = e.catalogue.findCheckout(ctx, charge)
		}
	}
	if err != nil {
		return Payment{}, err
	}
	p := ref.payment(c)
	p.CheckoutID = r.CheckoutID
	if c.Number == 0 {
		return e.completedPayment(ctx, ref, c.Booking, p)
	}
	if err := e.replicas.AwaitCheckouts(ctx); err != nil {
		return Payment{}, err
	}
	req := propose.NewRequest()
	req.Cmd = &shard.EndPayment{Checkout: c.Number, Step: step, By: []byte(r.By), Reason: []byte(r.Reason)}
	res, err := e.replicas.Propose(ctx, ref.group, req, true)
	switch {
	case err != nil:
		return Payment{}, err
	case errors.Is(res.Err, shard.ErrUnknownCheckout):
		return p, nil // the checkout was completed, and its record has just been removed
	case errors.Is(res.Err, ErrMoneyWanted):
		return Payment{}, fmt.Errorf("%w: %s", ErrMoneyWanted, wantedFor[res.Checkout])
	case res.Err != nil:
		return Payment{}, res.Err
	}
	p.State = checkout.StateName(res.Checkout)
	if res.Changed() > 0 {
		e.cfg.Logger.Warn("usher: checkout: an operator ended a payment without its provider", "event", ref.id, "checkout", r.CheckoutID,
			"method", c.Method, "payment", c.Payment, "state", p.State, "by", r.By, "reason", r.Reason)
	}
	return p, replicas.Applied(e.replicas.AwaitWrites(ctx, ref.group))
}

// completedPayment returns a payment whose record is gone because it was completed long ago. The state comes
// from its booking.
func (e *Engine) completedPayment(ctx context.Context, ref *eventRef, booking uint32, p Payment) (Payment, error) {
	b, err := e.readBooking(ctx, ref, booking, false)
	p.State = string(b.PaymentStatus)
	return p, err
}

// wantedFor says what must happen before a payment in this state can be ended.
var wantedFor = map[shard.CheckoutState]string{
	shard.CheckoutPaying: "the hold is being paid; release it, or wait until it ends",
	shard.CheckoutBooked: "its seats are booked, and its money will be captured; cancel the booking first",
}

// checkoutID names the part of a hold's payment that is to be refunded next.
func checkoutID(hold string, try uint32, returned int64) string {
	id := saga.ChargeKey(hold, try)
	if returned > 0 {
		id += ":" + strconv.FormatInt(returned, 10)
	}
	return id
}

// parseCheckoutID is the reverse of checkoutID.
func parseCheckoutID(id string) (charge string, returned int64, ok bool) {
	charge, step, later := strings.Cut(id, ":")
	if !later {
		return charge, 0, true
	}
	returned, err := strconv.ParseInt(step, 10, 64)
	return charge, returned, err == nil && returned > 0
}
