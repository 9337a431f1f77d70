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

// Payment has the same fields as engine.Payment.
type Payment struct{ CheckoutID, EventID, HoldID, BookingID, State, Method, PaymentID string }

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

// Prepaid reports whether a payment is valid, and only records money that the shop has collected itself, such as cash.
func (s *Service) Prepaid(method string, options json.RawMessage) bool {
	return s.TrustsCaller(method) && s.Check(method, options) == nil
}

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

// Receipt is zero for a payment that is not prepaid.
func (s *Service) Receipt(method string, options json.RawMessage) Receipt {
	if !s.Prepaid(method, options) {
		return Receipt{}
	}
	return readReceipt(method, options)
}

func readReceipt(method string, options json.RawMessage) Receipt {
	r := Receipt{method: method}
	if json.Unmarshal(options, &r) != nil {
		return Receipt{}
	}
	return r
}

// Matches reports whether the receipt is that of a recorded payment. One without a reference matches none.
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

func (r *Receipt) Names(method, paymentID string) bool {
	return r.Reference != "" && r.Reference == paymentID && r.method == method
}

// badPayment turns a provider's rejection into an *InvalidError. A panic stays a separate error.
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

// checkMethod rejects a name that the log would not accept. Config.Payments may have such names, but nobody can pay with them.
func checkMethod(name string) error {
	if name == "" || len(name) > shard.MaxMethodLen || strings.Contains(name, ":") {
		return input.Invalid("payment.method", "%q is not 1 to %d bytes without a colon", name, shard.MaxMethodLen)
	}
	return nil
}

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

// checkoutID ends with the amount refunded so far, so that each partial refund has an id of its own.
func checkoutID(hold string, try uint32, returned int64) string {
	id := saga.ChargeKey(hold, try)
	if returned > 0 {
		id += ":" + strconv.FormatInt(returned, 10)
	}
	return id
}

func parseCheckoutID(id string) (charge string, returned int64, ok bool) {
	charge, amount, hasRefunds := strings.Cut(id, ":")
	if !hasRefunds {
		return charge, 0, true
	}
	returned, err := strconv.ParseInt(amount, 10, 64)
	return charge, returned, err == nil && returned > 0
}

func (s *Service) raiseAlarm(ref *catalog.Event, c *shard.CheckoutInfo, what string, err error) {
	s.alarm(ref.Group, names{Event: ref.ID, Hold: ref.HoldID(c.Hold)}, c, what, err)
}

// holdOfCharge returns ErrUnknownHold if the charge names no hold.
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
				info = st.CheckoutOfBooking(ref.No, h.Booking)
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
