package mailing

import (
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
)

// Money can move while the tickets stay, as when a provider refuses a refund. So a mail log has a hash of the amounts in its last
// message, and RefundChanged is due once those are no longer true.

// amounts is what a message says about an order's money, in minor units. A requested refund counts as made, since the message
// that announces it stays true when it arrives.
type amounts struct {
	paid, refunded, onHold, refused, owed, chargedBack, kept int64
	// promised means that an event's cancellation is about to refund more, so refunded is not final.
	promised bool
}

func amountsOf(o *mail.Order) amounts {
	awaitsRefund := func(ev mail.Event) bool { return ev.Cancelled && ev.Refunds && ev.Refundable && !ev.Exchanged }
	return amounts{
		paid: minorUnits(o.Amount), refunded: minorUnits(o.Refunded), onHold: minorUnits(o.Refunds.OnHold), refused: minorUnits(o.Refunds.Refused),
		owed: minorUnits(o.Owed), chargedBack: minorUnits(o.ChargedBack), kept: minorUnits(o.Kept), promised: slices.ContainsFunc(o.Events, awaitsRefund),
	}
}

func minorUnits(m *payment.Money) int64 {
	if m == nil {
		return 0
	}
	return m.Amount
}

// hash is stored, so what goes into it never changes.
func (a amounts) hash() uint64 {
	if a.promised {
		a.refunded = 0
	}
	return hash(fmt.Sprint(a.paid, a.refunded, a.onHold, a.refused, a.owed, a.chargedBack, a.kept, a.promised))
}

// stillTrue returns an order's amounts, and the earlier ones that need no correction.
func stillTrue(o *mail.Order) []amounts {
	all := []amounts{amountsOf(o)}
	allow := func(change func(*amounts)) {
		for _, earlier := range slices.Clone(all) {
			change(&earlier)
			all = append(all, earlier)
		}
	}
	// The provider makes the refund that was promised. And a refund that is about to be recorded is news once it has an amount.
	allow(func(a *amounts) { a.promised = !a.promised })
	// The buyer knows of their own chargeback. It is news only if it changes another amount.
	allow(func(a *amounts) { a.chargedBack = 0 })
	// A refused refund is being tried again, and may fail again. It is news when it has arrived.
	allow(func(a *amounts) { a.refused += minorUnits(o.Refunds.Requested) })
	return all
}

func (b *booking) hasMoneyNews() bool {
	switch {
	case b.log.Accepted == 0 || b.money == b.log.Money:
		return false
	case b.log.Money == 0:
		return b.wasRefundedSinceMessage()
	}
	return !slices.ContainsFunc(stillTrue(&b.order), func(a amounts) bool { return a.hash() == b.log.Money })
}

// recentRefund is long enough for the retries of a message during an outage of the mail server.
const recentRefund = 3 * 24 * time.Hour

// wasRefundedSinceMessage is for a last message from before shard.RefundMailVersion, whose amounts are unknown. Only a recent
// refund counts: any later change of the event would otherwise mail buyers about money that they got months ago.
func (b *booking) wasRefundedSinceMessage() bool {
	if b.ledger == nil {
		return false
	}
	since := b.readAt.Add(-recentRefund).UnixMilli()
	for _, m := range b.log.Mails {
		if m.Reply == accepted {
			since = max(since, m.At)
		}
	}
	return slices.ContainsFunc(b.ledger.Entries, func(e ledger.Entry) bool {
		wasWaived := e.Reason == ledger.Waived && e.At.UnixMilli() > since
		return wasWaived || max(e.PaidOutAt.UnixMilli(), e.FailedAt.UnixMilli()) > since
	})
}

// isDueForOldRefund reports whether a message is due only by wasRefundedSinceMessage. The feed may have passed that refund before the
// upgrade, so the message is not known to be queued.
func (b *booking) isDueForOldRefund() bool { return b.log.Money == 0 && b.kind() == mail.RefundChanged }
