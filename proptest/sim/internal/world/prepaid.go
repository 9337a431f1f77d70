//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/shard"
)

// shopMethod is the payment method of a shop that takes the money itself, and refunds it as soon as its booking is rejected.
const shopMethod = "external"

// receipt is one payment that the shop has taken.
type receipt struct {
	buyer    *buyer
	request  engine.BookRequest
	confirms bool // the shop sends the hold and the reference to Confirm, in place of Book

	// The final response sets one of these.
	booking   engine.Booking
	rejection error
}

var receipts []*receipt

// payAtShop pays until a payment has bought the hold, or the hold has ended. Sometimes two tills take money for it at once.
func (b *buyer) payAtShop() (engine.Booking, callTimes, error) {
	b.booked = callTimes{start: kernel.Now()}
	for round := 0; ; round++ {
		taken := []*receipt{b.newReceipt(b.hold.Amount)}
		switch {
		case kernel.OneIn(3):
			amount := b.hold.Amount
			amount.Amount += rand.N[int64](2)
			taken = append(taken, b.newReceipt(amount))
		case round == 0 && kernel.OneIn(3):
			// Without a key, only a rejection that lasts is final. One for another till's open payment is not.
			taken[0].request.IdempotencyKey = ""
			count("prepaid without a key")
		}
		// The buyers of an event that is being cancelled have no status, and might find no tickets to read.
		taken[0].confirms = script.Confirm && (beforeHoliday || kernel.OneIn(2)) && b.status == engine.SeatHeld
		var tills sync.WaitGroup
		for _, r := range taken {
			tills.Go(func() {
				time.Sleep(rand.N(10 * script.SyncTime)) // so that either may be first, by about a commit
				r.confirm()
			})
		}
		tills.Wait()
		b.booked.end = kernel.Now()

		if i := slices.IndexFunc(taken, func(r *receipt) bool { return r.rejection == nil }); i >= 0 {
			count("prepaid booking")
			return taken[i].whole(), b.booked, nil
		}
		if err := taken[0].rejection; !errors.Is(err, engine.ErrPaymentOpen) {
			return engine.Booking{}, b.booked, err
		}
		think()
	}
}

func (b *buyer) newReceipt(amount engine.Money) *receipt {
	reference := fmt.Sprint(b.holder, "-receipt", len(receipts))
	r := &receipt{buyer: b, request: engine.BookRequest{
		HoldID: b.hold.HoldID, PaymentMethod: shopMethod, Receipt: engine.Receipt{Reference: reference, Amount: amount}, IdempotencyKey: reference,
	}}
	r.request.Email = b.email()
	receipts = append(receipts, r)
	return r
}

func (r *receipt) confirm() {
	paid := r.request.Receipt
	isWrong := paid.Amount != r.buyer.hold.Amount
	r.booking, r.rejection = r.send()
	switch {
	case r.rejection == nil && (isWrong || r.booking.PaymentID != paid.Reference):
		fail("prepaid", "%+v for a hold of %v has got the booking of the payment %q", paid, r.buyer.hold.Amount, r.booking.PaymentID)
	case isWrong && errors.Is(r.rejection, engine.ErrPaymentFailed):
		count("wrong amount refunded")
	case isAny(r.rejection, engine.ErrAlreadyBooked, engine.ErrPaymentOpen):
		count("rival payment refunded")
	case !cancelBegun:
		expect(paid.Reference, r.rejection)
	}

	if kernel.OneIn(2) {
		think()
		r.checkRetry()
	}
}

func (r *receipt) checkRetry() {
	again, err := r.send()
	if again.BookingID != r.booking.BookingID {
		fail("prepaid", "%s has got %q (%v), but its retry got %q (%v)", r.request.Receipt.Reference, r.booking.BookingID, r.rejection, again.BookingID, err)
	}
	count("prepaid retried")
}

func (r *receipt) send() (engine.Booking, error) {
	booking, _, err := retry(r.request.Receipt.Reference, func() (engine.Booking, string, error) {
		n := anyNode()
		inBatch := kernel.OneIn(2)
		if inBatch && lastBatch.isOpen() {
			n = lastBatch.node
		}
		booking, err := attempt(n, asBuyer(r.buyer, audited(func(ctx context.Context, e *engine.Engine) (engine.Booking, error) {
			switch {
			case inBatch:
				return batchAt(n, e).book(ctx, r)
			case r.confirms:
				return e.Confirm(ctx, r.confirmation())
			}
			return e.Book(ctx, r.request)
		})))
		return booking, n.Name, err
	})
	return booking, err
}

func (r *receipt) confirmation() engine.ConfirmRequest {
	return engine.ConfirmRequest{HoldID: r.request.HoldID, Reference: r.request.Receipt.Reference, OrderDetails: r.request.OrderDetails}
}

func isOfShop(method string) bool { return method == shopMethod || method == shard.SettledMethod }

// batch is the bookings that reach one node within a moment.
type batch struct {
	node     *node
	engine   *engine.Engine
	closes   time.Duration
	size     int
	bookings serving.Bookings[engine.BookRequest, engine.ConfirmRequest, engine.Booking]
}

var lastBatch *batch

func (b *batch) isOpen() bool { return b != nil && kernel.Now() < b.closes }

func batchAt(n *node, e *engine.Engine) *batch {
	if !lastBatch.isOpen() || lastBatch.engine != e {
		lastBatch = &batch{node: n, engine: e, closes: kernel.Now() + rand.N(300*time.Millisecond), bookings: serving.NewBookings(e)}
	}
	return lastBatch
}

// book makes one booking of the batch. The call that wakes first proposes all that have begun.
func (b *batch) book(ctx context.Context, r *receipt) (engine.Booking, error) {
	b.size++
	if b.size == 2 {
		count("bookings in one batch")
	}
	var finish func() (engine.Booking, error)
	if r.confirms {
		_, finish = b.bookings.BeginConfirm(ctx, r.confirmation())
	} else {
		_, finish = b.bookings.Begin(ctx, r.request)
	}
	time.Sleep(b.closes - kernel.Now())

	shared, cancel := context.WithTimeout(context.Background(), script.Timeout)
	context.AfterFunc(shared, cancel) // other calls may need it after this one has returned
	b.bookings.Propose(shared)
	return finish()
}

// keptByShop returns what the shop has taken for a booking, less the refunds that the booking's ledger has told it to make.
func (b *buyer) keptByShop(booking engine.Booking) (kept int64) {
	for _, r := range receipts {
		if r.buyer == b && r.rejection == nil {
			kept += r.request.Receipt.Amount.Amount
		}
	}
	for _, entry := range booking.Ledger.Entries {
		if isOfShop(entry.Method) && entry.Type == ledger.Refund {
			kept -= entry.Amount
		}
	}
	return kept
}

// checkReceipts checks that an accepted payment has exactly its booking, and that a refunded one has none, not even a cancelled one.
func checkReceipts(ctx context.Context, e *engine.Engine) error {
	bought := map[string][]string{} // the ids of bookings, by payment
	for _, ev := range events {
		page, err := e.Bookings(ctx, engine.BookingQuery{EventID: ev.id, Limit: 1000})
		if err != nil {
			return err
		}
		for _, b := range page.Items {
			if isOfShop(b.PaymentMethod) && !slices.Contains(bought[b.PaymentID], b.BookingID) {
				bought[b.PaymentID] = append(bought[b.PaymentID], b.BookingID)
			}
		}
	}
	for _, r := range receipts {
		var want []string
		if r.rejection == nil {
			want = []string{r.booking.BookingID}
		}
		if reference := r.request.Receipt.Reference; !slices.Equal(bought[reference], want) {
			return fmt.Errorf("%s has bought %q, but the shop was told %q (%v)", reference, bought[reference], want, r.rejection)
		}
	}
	return nil
}
