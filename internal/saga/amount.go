package saga

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
)

const wrongAmountPrefix = "the payment is over "

// wrongAmountReason returns a text whose wording must not change. The log stores the reason for a failure only as text, which
// nodes of every version can show, and WrongAmount parses the amounts out of it.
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

// wrongPaid parses the paid amount from a reason that wrongAmountReason or the state machine has written.
func wrongPaid(c *shard.CheckoutInfo) (paid payment.Money, ok bool) {
	text, ok := strings.CutPrefix(c.Reason, wrongAmountPrefix)
	if !ok {
		ok = paidInMinorUnits(c.Reason, &paid)
		return paid, ok
	}

	// Verify the parse of an amount such as "12.50 EUR," by writing the reason again.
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

// paidInMinorUnits parses the text of mismatch in shard/provider_report.go.
func paidInMinorUnits(reason string, paid *payment.Money) bool {
	var due payment.Money
	reason = strings.ReplaceAll(reason, "without a currency", `""`)
	n, err := fmt.Sscanf(reason, "%d %q were asked for, %d %q paid", &due.Amount, &due.Currency, &paid.Amount, &paid.Currency)
	return n == 4 && err == nil
}

func Reason(c *shard.CheckoutInfo) string {
	if e := WrongAmount(c); e != nil {
		return wrongAmountReason(c, e.Paid)
	}

	if KeptHold(c) {
		return strings.TrimPrefix(c.Reason, keptDeclinePrefix)
	}
	return c.Reason
}
