package boxoffice

import (
	"fmt"
	"math"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/opcode"
)

// The office stores no mail, only hashes of what each buyer was last told. A message is due while that differs from the booking.
// The engine compares the two whenever the booking appears in the feed.

// Limits of mail.
const (
	MaxMailLog    = 12  // messages that are remembered for one booking
	MaxQueuedMail = 256 // bookings in one QueueMail
)

// MailContent identifies what a message says, and to whom. Only the engine interprets the hashes.
type MailContent struct {
	Address, Tickets, Dates uint64 // hashes of the recipient, and of what the message says
	Resends                 uint32 // MailLog.Resends when the message was written
}

// Mail is a message that the mail server has accepted or rejected.
type Mail struct {
	Kind    uint8 // only the engine interprets it
	Content MailContent
	Reply   uint32 // the SMTP code of a rejection; 0 if accepted
	At      int64  // unix ms; 0 in a command
}

func (m *Mail) list(f *fields.Fields) {
	fields.Enum(f, &m.Kind, math.MaxUint8)
	f.U64(&m.Content.Address)
	f.U64(&m.Content.Tickets)
	f.U64(&m.Content.Dates)
	f.U32(&m.Content.Resends)
	f.U32(&m.Reply)
	f.I64(&m.At)
}

// MailedNight holds hashes of what a buyer was told about one night of a booking. Passes is set only for the first night.
type MailedNight struct{ Tickets, Date, Event, Passes uint32 }

func listMailedNights(f *fields.Fields, nights *[]MailedNight) {
	fields.List(f, nights, math.MaxUint8, func(f *fields.Fields, n *MailedNight) {
		f.U32(&n.Tickets)
		f.U32(&n.Date)
		f.U32(&n.Event)
		f.U32(&n.Passes)
	})
}

// MailLog records the messages about one booking.
type MailLog struct {
	Booking  uint32
	Resends  uint32        // how often staff have asked for a resend
	Accepted uint32        // counts the accepted messages, including those dropped from Mails
	Mails    []Mail        // oldest first, never with two rejections in a row; replaced, never changed in place
	Nights   []MailedNight // of the last accepted message
	Mark     network.Mark  // set for a guest's free booking, whose mail counts against the guest's network
	// LocalDates hashes the local dates and show times in the last accepted message; 0 if unknown.
	LocalDates uint64
	Reissues   uint32 // how many reissues preceded the last accepted message
	// Money hashes the amounts in the last accepted message; 0 if unknown.
	Money uint64
	// Entries names the calendar entries that the messages about a span have had. Only the engine interprets it. It is replaced, never
	// changed in place.
	Entries []byte
}

// Fields implements [fields.Value].
func (r *MailLog) Fields(f *fields.Fields) {
	f.U32(&r.Booking)
	f.U32(&r.Resends)
	f.U32(&r.Accepted)
	fields.List(f, &r.Mails, MaxMailLog, func(f *fields.Fields, m *Mail) { m.list(f) })
	listMailedNights(f, &r.Nights)
	r.Mark.List(f)
	f.U64(&r.LocalDates)
	f.U32(&r.Reissues)
	f.U64(&r.Money)
	f.Bytes(&r.Entries, math.MaxUint8)
}

func (r *MailLog) keptUntil() int64 { return never }

// IsZero reports whether no message was sent or asked for.
func (r *MailLog) IsZero() bool { return r.Resends == 0 && len(r.Mails) == 0 }

// Told returns the content of the last accepted message, if any.
func (r *MailLog) Told() (MailContent, bool) {
	for _, m := range slices.Backward(r.Mails) {
		if m.Reply == 0 {
			return m.Content, true
		}
	}
	return MailContent{}, false
}

// Rejected returns the last message if it was rejected, or nil.
func (r *MailLog) Rejected() *Mail {
	if n := len(r.Mails); n > 0 && r.Mails[n-1].Reply != 0 {
		return &r.Mails[n-1]
	}
	return nil
}

// NoteMail adds a message to a booking's mail log. It is idempotent.
type NoteMail struct {
	Event, Booking uint32
	Mail           Mail
	Nights         []MailedNight
	LocalDates     uint64
	Reissues       uint32 // how often its tickets had been reissued; 0 before MailPauseVersion
	Money          uint64 // as in MailLog; 0 before shard.RefundMailVersion
	Entries        []byte // as in MailLog; nil before shard.RefundMailVersion
}

var opNoteMail = opcode.Define[NoteMail](opcode.Op{Number: 211, Since: shard.GuestVersion, Office: true})

func (*NoteMail) Op() *opcode.Op { return opNoteMail }

// Fields implements [fields.Value].
func (c *NoteMail) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Booking)
	c.Mail.list(f)
	listMailedNights(f, &c.Nights)
	f.U64(&c.LocalDates)
	f.U32(&c.Reissues)
	f.U64(&c.Money)
	f.Bytes(&c.Entries, math.MaxUint8)
}

// apply logs the message, unless it repeats the last accepted one or the order has no address. The address may have been erased
// while the message was in flight.
func (c *NoteMail) apply(o *Office, now int64, out *shard.Result) {
	o.seats.Once(now, c.Event, new(inventory.Key), out, func(*inventory.Event) {
		log := o.MailLog(c.Event, c.Booking)
		message := c.Mail
		if told, ok := log.Told(); ok && told == message.Content && log.Money == c.Money {
			return
		}
		if o.Order(c.Event, c.Booking).Email == "" {
			return
		}

		// A rejection is overwritten by another rejection, or by its successful retry.
		if rejection := log.Rejected(); rejection != nil {
			isRejected := message.Reply != 0
			isRetry := message.Content == rejection.Content
			if isRejected || isRetry {
				log.Mails = log.Mails[:len(log.Mails)-1]
			}
		}

		message.At = now
		if message.Reply == 0 {
			log.Accepted++
			log.Nights = c.Nights
			log.LocalDates = c.LocalDates
			log.Reissues = c.Reissues
			log.Money = c.Money
			log.Entries = c.Entries
		}
		dropped := max(len(log.Mails)-MaxMailLog+1, 0)
		log.Mails = slices.Concat(log.Mails[dropped:], []Mail{message})
		o.write(c.Event).mail.store(o.gen, log)
	})
}

// QueueMail moves bookings to the end of the feed, so that their mail is looked at again.
type QueueMail struct {
	Event    uint32
	Bookings []uint32
	Resend   bool // a message is due even if nothing has changed
	Key      inventory.Key
}

var opQueueMail = opcode.Define[QueueMail](opcode.Op{Number: 212, Since: shard.GuestVersion, Office: true})

func (*QueueMail) Op() *opcode.Op { return opQueueMail }

// Fields implements [fields.Value].
func (c *QueueMail) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32s(&c.Bookings, MaxQueuedMail)
	f.Bool(&c.Resend)
	key(f, &c.Key)
}

// Work implements [opcode.Costly].
func (c *QueueMail) Work() int { return 1 + 2*len(c.Bookings) }

// apply moves the bookings that have an address. Unless Resend is set, it skips cancelled ones, whose cancellation is in the feed.
func (c *QueueMail) apply(o *Office, now int64, out *shard.Result) {
	o.seats.Once(now, c.Event, &c.Key, out, func(e *inventory.Event) {
		for _, booking := range c.Bookings {
			if !o.seats.BookingIsShown(c.Event, booking) || o.Order(c.Event, booking).Email == "" {
				continue
			}
			if c.Resend {
				log := o.MailLog(c.Event, booking)
				log.Resends++
				o.write(c.Event).mail.store(o.gen, log)
			} else if e.Booking(booking).State == inventory.BookingCancelled {
				continue
			}
			o.seats.NoteChange(now, c.Event, booking, inventory.ChangeDetails)
		}
	})
}

// MailLog returns the mail log of a booking, which may be empty. Callers must not change its list. Read-only.
func (o *Office) MailLog(event, booking uint32) MailLog {
	logs := &o.read(event).mail
	if r := logs.get(logs.byBooking.get(booking)); r != nil {
		return *r
	}
	return MailLog{Booking: booking}
}

// eraseMail empties a booking's mail log, since a guessed address could be tested against its hashes.
func (o *Office) eraseMail(event, booking uint32) {
	if r := o.MailLog(event, booking); !r.IsZero() || r.Mark != 0 {
		o.write(event).mail.store(o.gen, MailLog{Booking: booking})
	}
}

type mailLogs struct {
	ledger[MailLog]
	byBooking recordNumbers
}

func (s *mailLogs) init() {
	s.ledger = newLedger(frameMail, func(n uint32, r *MailLog) { s.byBooking.set(r.Booking, n) }, nil)
}

func (s *mailLogs) store(gen uint64, r MailLog) {
	if n := s.byBooking.get(r.Booking); n != 0 {
		s.put(gen, n, r)
	} else {
		s.add(gen, r)
	}
}

func (s *mailLogs) check(e *inventory.Event) error {
	for n, r := range s.all() {
		if _, told := r.Told(); !hasBooking(e, r.Booking) || s.byBooking.get(r.Booking) != n || told != (r.Accepted > 0) {
			return fmt.Errorf("mail log %d is of booking %d, with %d accepted messages", n, r.Booking, r.Accepted)
		}
	}
	return nil
}
