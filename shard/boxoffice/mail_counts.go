package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/opcode"
)

// CountMail counts a message that a visitor causes without paying, or fails with network.ErrMail at a limit. It is idempotent for
// a day.
//
// A visitor can type anybody's address, so a message counts against the visitor's network, and against that network and the
// recipient together. A stranger in another network cannot use up the recipient's own allowance. The engine sends all counts of
// one network to the same group.
type CountMail struct {
	Network   network.ID
	Recipient uint64 // a keyed hash of the mailbox
	Message   uint64 // the same for each attempt to send the message
	// The most messages in any 24 hours: from the network to the recipient, and from the network to anybody.
	PerRecipient, PerNetwork uint32
}

var opCountMail = opcode.Define[CountMail](opcode.Op{Number: 244, Since: network.Since, Office: true})

func (*CountMail) Op() *opcode.Op { return opCountMail }

// Fields implements [fields.Value].
func (c *CountMail) Fields(f *fields.Fields) {
	f.U32((*uint32)(&c.Network))
	f.U64(&c.Recipient)
	f.U64(&c.Message)
	f.U32(&c.PerRecipient)
	f.U32(&c.PerNetwork)
}

// mailsInWork is how many messages can be scanned at the cost of one hold.
const mailsInWork = 64

// Work implements [opcode.Costly]. It assumes a network at its limit, which has the most messages to scan and can ask again and again.
func (c *CountMail) Work() int { return 16 + int(c.PerNetwork/mailsInWork) }

func (c *CountMail) apply(o *Office, now int64, out *shard.Result) {
	inAll, toRecipient := uint32(0), uint32(0)
	for _, n := range slices.Backward(o.mailed.byNetwork[c.Network]) {
		earlier := o.mailed.get(n)
		if earlier.keptUntil() <= now {
			break
		}
		inAll++
		if earlier.Recipient != c.Recipient {
			continue
		}
		if earlier.Message == c.Message {
			return
		}
		toRecipient++
	}
	if inAll >= c.PerNetwork || toRecipient >= c.PerRecipient {
		out.Err = network.ErrMail
		return
	}
	o.mailed.add(o.gen, countedMail{Network: c.Network, Recipient: c.Recipient, Message: c.Message, At: now})
}

type countedMail struct {
	Network            network.ID
	Recipient, Message uint64
	At                 int64 // unix ms
}

func (r *countedMail) Fields(f *fields.Fields) {
	f.U32((*uint32)(&r.Network))
	f.U64(&r.Recipient)
	f.U64(&r.Message)
	f.I64(&r.At)
}

func (r *countedMail) keptUntil() int64 { return r.At + day }

// mailCounts stores the counted messages of the last day, and some older ones, since records are forgotten by the page.
type mailCounts struct {
	ledger[countedMail]
	byNetwork map[network.ID][]uint32 // ascending
}

func (m *mailCounts) init() {
	m.byNetwork = make(map[network.ID][]uint32)
	m.ledger = newLedger(frameMailCounts,
		func(n uint32, r *countedMail) { addTo(m.byNetwork, r.Network, n) },
		func(n uint32, r *countedMail) { removeFrom(m.byNetwork, r.Network, n) })
}

// noteFreeSale copies a guest's mark to the mail log, because the hold is soon forgotten.
func (o *Office) noteFreeSale(sale shard.Sale) {
	e := o.seats.Event(sale.Event)
	h, known := e.Hold(sale.Hold)
	isGuest := known && h.Mark().Network() != 0
	if !isGuest {
		return
	}
	hasAddress := o.Order(sale.Event, sale.Booking).Email != ""
	if !hasAddress || o.hasPaid(sale) {
		return
	}
	log := o.MailLog(sale.Event, sale.Booking)
	log.Mark = h.Mark()
	o.write(sale.Event).mail.store(o.gen, log)
}

func (o *Office) hasPaid(sale shard.Sale) bool {
	booking := o.seats.Event(sale.Event).Booking(sale.Booking)
	checkout, _ := o.seats.Checkout(booking.Checkout)
	return booking.Amount > 0 || checkout.Amount > 0
}
