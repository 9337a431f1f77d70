package mailing

import (
	"testing"
	"time"

	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard/boxoffice"
)

// These states last only moments, or until a provider responds, so a test of the engine cannot stop at them.
func TestMoneyNewsOfRefundsInFlight(t *testing.T) {
	all := &payment.Money{Amount: 50_00, Currency: "EUR"}
	refunded := func(r mail.Refunds) mail.Order { return mail.Order{Amount: all, Refunded: all, Refunds: r} }
	paid := mail.Order{Amount: all}
	promised := mail.Order{Amount: all, Events: []mail.Event{{Cancelled: true, Refunds: true, Refundable: true}}}
	requested := refunded(mail.Refunds{Requested: all})
	refused := refunded(mail.Refunds{Refused: all})
	made := refunded(mail.Refunds{Made: all})
	for name, c := range map[string]struct {
		told, now mail.Order
		want      bool
	}{
		"a refund is about to be recorded":    {paid, promised, false},
		"a promised refund is made":           {promised, made, false},
		"a promised refund is refused":        {promised, refused, true},
		"a promised refund is owed":           {promised, mail.Order{Amount: all, Owed: all}, true},
		"a requested refund is made":          {requested, made, false},
		"a refused refund is tried again":     {refused, requested, false},
		"a refused refund is made":            {refused, made, true},
		"the payment is released, not repaid": {requested, mail.Order{}, true},
	} {
		b := &booking{order: c.now, money: amountsOf(&c.now).hash(), log: boxoffice.MailLog{Accepted: 1, Money: amountsOf(&c.told).hash()}}
		if b.hasMoneyNews() != c.want {
			t.Errorf("%s: a message is due: %t", name, !c.want)
		}
	}
}

func TestOnlyARecentPayoutCorrectsAMessageOfUnknownAmounts(t *testing.T) {
	now := time.Date(2030, 5, 1, 0, 0, 0, 0, time.UTC)
	log := boxoffice.MailLog{Accepted: 1, Mails: []boxoffice.Mail{{At: now.AddDate(0, -6, 0).UnixMilli(), Reply: accepted}}}
	for age, want := range map[time.Duration]bool{time.Hour: true, 30 * 24 * time.Hour: false} {
		payout := ledger.Entry{Type: ledger.Refund, PaidOutAt: now.Add(-age)}
		b := &booking{readAt: now, money: 1, log: log, ledger: &ledger.Ledger{Entries: []ledger.Entry{payout}}}
		if b.hasMoneyNews() != want {
			t.Errorf("a payout of %v ago is news: %t", age, !want)
		}
	}
}
