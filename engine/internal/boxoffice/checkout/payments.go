package checkout

import (
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/guard"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file validates a payment before its checkout begins, and converts between checkouts and their public ids. A "prepaid" payment
// only records money that the shop has collected itself, such as cash. A "charge" is the key that names a hold and one attempt to pay
// it.
//
// A provider of prepaid payments implements payment.Believer, since it believes what the caller says.

// Payment identifies a checkout for operators. It has the same fields as engine.Payment.
type Payment struct{ CheckoutID, EventID, HoldID, BookingID, State, Method, PaymentID string }

// Check rejects an unknown payment method, and options that its provider does not understand.
func (s *Service) Check(method string, options json.RawMessage) error {
	p, ok := s.Providers[method]
	if !ok {
		return input.Invalid("payment.method", "%q is not one of %s", method, strings.Join(input.SortedKeys(s.Providers), ", "))
	}
	if err := checkMethod(method); err != nil {
		return err
	}
	if len(options) > shard.MaxOptionsLen {
		return input.Invalid("payment", "%d bytes, at most %d are allowed", len(options), shard.MaxOptionsLen)
	}
	if err := p.Check(options); err != nil {
		return badPayment(err)
	}
	return nil
}

// Prepaid reports whether a payment is valid, and says that its money has already been taken, as with the method "external".
func (s *Service) Prepaid(method string, options json.RawMessage) bool {
	return s.TrustsCaller(method) && s.Check(method, options) == nil
}

// TrustsCaller reports whether a method is for prepaid payments.
func (s *Service) TrustsCaller(method string) bool {
	_, trusts := s.Providers[method].(payment.Believer)
	return trusts
}

// Receipt is what a prepaid payment says about the money that was taken.
type Receipt struct {
	Reference string        // the caller's id of the payment, if it gave one
	Amount    payment.Money // zero if the caller gave no amount
	method    string
}

// Receipt returns the receipt of a prepaid payment. It is zero for other payments.
func (s *Service) Receipt(method string, options json.RawMessage) Receipt {
	if !s.Prepaid(method, options) {
		return Receipt{}
	}
	return readReceipt(method, options)
}

// readReceipt decodes a receipt from a payment's options. It returns the zero receipt if they are not valid JSON.
func readReceipt(method string, options json.RawMessage) Receipt {
	r := Receipt{method: method}
	if json.Unmarshal(options, &r) != nil {
		return Receipt{}
	}
	return r
}

// Matches reports whether the receipt is that of a recorded payment. A receipt without a reference matches none.
func (r *Receipt) Matches(method, paymentID string, amount payment.Money) bool {
	if !r.Names(method, paymentID) {
		return false
	}
	statesNoAmount := r.Amount == payment.Money{}
	return statesNoAmount || r.Amount.Matches(amount)
}

// IsPaying reports whether a checkout may still buy its seats with the receipt's payment.
func (r *Receipt) IsPaying(c *shard.CheckoutInfo) bool {
	undecided := c.State == shard.CheckoutPaying || c.State == shard.CheckoutLapsed
	return undecided && r.Names(c.Method, readReceipt(c.Method, c.Options).Reference)
}

// Names reports whether the receipt has the method and the id of a recorded payment, whatever its amount.
func (r *Receipt) Names(method, paymentID string) bool {
	return r.Reference != "" && r.Reference == paymentID && r.method == method
}

// badPayment turns a provider's rejection of the payment object into an *InvalidError, with the field if the
// provider names one. A panic of the provider stays a separate error.
func badPayment(err error) error {
	var crash *guard.Panic
	var option *payment.OptionError
	switch {
	case errors.As(err, &crash):
		return err
	case !errors.As(err, &option):
		return input.Invalid("payment", "%s", err.Error())
	case option.Field == "":
		return input.Invalid("payment", "%s", option.Problem)
	}
	return input.Invalid("payment."+option.Field, "%s", option.Problem)
}

// checkMethod returns an error if the log would not accept a payment method's name. Config.Payments may contain such names, but nobody
// can pay with them.
func checkMethod(name string) error {
	if name == "" || len(name) > shard.MaxMethodLen || strings.Contains(name, ":") {
		return input.Invalid("payment.method", "%q is not 1 to %d bytes without a colon", name, shard.MaxMethodLen)
	}
	return nil
}

// Describe returns a checkout as operators see it.
func Describe(ref *catalog.Event, c *shard.CheckoutInfo) Payment {
	hold := ref.HoldID(c.Hold)
	p := Payment{
		CheckoutID: checkoutID(hold, c.Try, c.Returned), EventID: ref.ID, HoldID: hold, State: stateNames[c.State],
		Method: c.Method, PaymentID: c.Payment,
	}
	if c.Booking != 0 {
		p.BookingID = ref.BookingID(c.Booking)
	}
	return p
}

// checkoutID returns a checkout's public id: its charge key, followed by the amount refunded so far, if any. Each partial refund
// therefore has an id of its own.
func checkoutID(hold string, try uint32, returned int64) string {
	id := saga.ChargeKey(hold, try)
	if returned > 0 {
		id += ":" + strconv.FormatInt(returned, 10)
	}
	return id
}

// parseCheckoutID splits a checkout's public id into its charge key and the amount refunded so far.
func parseCheckoutID(id string) (charge string, returned int64, ok bool) {
	charge, amount, hasRefunds := strings.Cut(id, ":")
	if !hasRefunds {
		return charge, 0, true
	}
	returned, err := strconv.ParseInt(amount, 10, 64)
	return charge, returned, err == nil && returned > 0
}

// raiseAlarm tells operators that payments and bookings may be inconsistent.
func (s *Service) raiseAlarm(ref *catalog.Event, c *shard.CheckoutInfo, what string, err error) {
	s.alarm(ref.Group, names{Event: ref.ID, Hold: ref.HoldID(c.Hold)}, c, what, err)
}

// holdOfCharge returns the hold that a charge pays for, and the number of the attempt. Error: ErrUnknownHold.
func (s *Service) holdOfCharge(ctx context.Context, charge string) (ref *catalog.Event, hold, try uint32, err error) {
	id, try, ok := saga.ParseChargeKey(charge)
	if !ok {
		return nil, 0, 0, inventory.ErrUnknownHold
	}
	ref, hold, err = catalog.HoldID(id)(ctx, s.Catalog)
	return ref, hold, try, err
}

// findCharge returns the checkout of a charge, or ErrUnknownHold. If the checkout's record is gone, the
// result comes from the booking and has Number 0.
func (s *Service) findCharge(ctx context.Context, charge string) (*catalog.Event, *shard.CheckoutInfo, error) {
	ref, hold, try, err := s.holdOfCharge(ctx, charge)
	if err != nil {
		return nil, nil, err
	}
	var info shard.CheckoutInfo
	read := func() error {
		found := false
		if err := s.Replicas.Reader(ref.Group).View(func(st *shard.State) {
			info, found = st.CheckoutTry(ref.No, hold, try)
			if found {
				return
			}
			if h, _ := st.Event(ref.No).HoldInfo(hold); h.State == inventory.HoldBooked {
				info = st.CheckoutOfBooking(ref.No, h.Booking) // the checkout's record is gone
				found = true
			}
		}); err != nil {
			return err
		}
		if !found {
			return inventory.ErrUnknownHold
		}
		return nil
	}
	if err := s.Replicas.RetryAfterCatchUp(ctx, ref.Group, read); err != nil {
		return nil, nil, err
	}
	return ref, &info, nil
}
