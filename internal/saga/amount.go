package saga

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
)

// This file handles the failure of a checkout whose payment had the wrong amount. The log stores the reason for a failure only as
// human-readable text, which nodes of every version can show. WrongAmount therefore parses the amounts out of that text, so its
// wording must not change.

const wrongAmountPrefix = "the payment is over "

// wrongAmountReason returns the text for a payment whose amount differs from the checkout's.
func wrongAmountReason(c *shard.CheckoutInfo, paid payment.Money) string {
	e := payment.AmountError{Paid: paid, Due: money(c, c.Amount)}
	return strings.TrimPrefix(e.Error(), "payment: ")
}

// WrongAmount returns both amounts if a checkout failed because another amount was paid, and nil
// otherwise.
func WrongAmount(c *shard.CheckoutInfo) *payment.AmountError {
	if paid, ok := wrongPaid(c); ok {
		return &payment.AmountError{Paid: paid, Due: money(c, c.Amount)}
	}
	return nil
}

// wrongPaid parses the paid amount from a checkout's reason. ok is false if the reason is about something else. The reason has one of two
// forms: that of wrongAmountReason, which begins with wrongAmountPrefix, or that of the state machine, which gives the amounts in minor
// units.
func wrongPaid(c *shard.CheckoutInfo) (paid payment.Money, ok bool) {
	text, ok := strings.CutPrefix(c.Reason, wrongAmountPrefix)
	if !ok {
		ok = paidInMinorUnits(c.Reason, &paid)
		return paid, ok
	}

	// The text continues with an amount such as "12.50 EUR,". Verify the parse by writing the reason again.
	text, _, _ = strings.Cut(text, ",")
	number, currency, _ := strings.Cut(text, " ")
	amount, err := strconv.ParseInt(strings.ReplaceAll(number, ".", ""), 10, 64)
	paid = payment.Money{Amount: amount, Currency: currency}
	ok = err == nil && wrongAmountReason(c, paid) == c.Reason
	if currency == "\x00\x00\x00" { // earlier releases wrote this for money without a currency
		paid.Currency = ""
	}
	return paid, ok
}

// paidInMinorUnits reads the paid amount from a text that the state machine wrote (mismatch in
// shard/provider_report.go).
func paidInMinorUnits(reason string, paid *payment.Money) bool {
	var due payment.Money
	reason = strings.ReplaceAll(reason, "without a currency", `""`)
	n, err := fmt.Sscanf(reason, "%d %q were asked for, %d %q paid", &due.Amount, &due.Currency, &paid.Amount, &paid.Currency)
	return n == 4 && err == nil
}

// Reason returns a human-readable reason why a checkout failed.
func Reason(c *shard.CheckoutInfo) string {
	if e := WrongAmount(c); e != nil {
		return wrongAmountReason(c, e.Paid)
	}

	// After a decline that has kept the hold, the stored reason begins with a prefix that marks this case, and that is not meant for
	// people.
	if KeptHold(c) {
		return strings.TrimPrefix(c.Reason, keptDeclinePrefix)
	}
	return c.Reason
}
