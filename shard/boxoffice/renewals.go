package boxoffice

import (
	"fmt"
	"iter"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// A campaign makes the renewals for one package, and each request to run it is a round. A renewal's record outlives its hold, so
// that nothing is held again that was paid or declined. It has no personal data, which stays with last season's booking.

const maxRenewalName = 1 << 10

// CampaignStatus says whether the group's leader has work to do for a Campaign.
type CampaignStatus uint8

// The states of a campaign. The numbers are in the log and never change.
const (
	CampaignRunning CampaignStatus = 0
	CampaignDone    CampaignStatus = 1
	CampaignStopped CampaignStatus = 2 // before it had reached every subscriber
)

// Campaign is the latest request for the renewals of a package.
type Campaign struct {
	Package              string
	Nights               []uint32 // the package's events. They tell it from packages of the same name in other series
	FromGroup, FromEvent uint32   // the Raft group and an event of last season
	FromPackage, Channel string   // last season's package, and the channel whose seats the holds may include
	Deadline             int64    // unix ms
	Round                uint32   // counts the requests; 0 in a command
	Status               CampaignStatus
}

// Fields implements [fields.Value].
func (c *Campaign) Fields(f *fields.Fields) {
	f.Text(&c.Package, maxRenewalName)
	f.U32s(&c.Nights, shard.MaxItems)
	f.U32(&c.FromGroup)
	f.U32(&c.FromEvent)
	f.Text(&c.FromPackage, maxRenewalName)
	f.Text(&c.Channel, inventory.MaxChannelName)
	f.I64(&c.Deadline)
	f.U32(&c.Round)
	fields.Enum(f, &c.Status, CampaignStopped)
}

func (*Campaign) keptUntil() int64 { return never }

// RenewalStatus says what has become of a Renewal.
type RenewalStatus uint8

// The states of a renewal. The numbers are in snapshots and never change.
const (
	RenewalNotHeld  RenewalStatus = 0
	RenewalHeld     RenewalStatus = 1
	RenewalPaid     RenewalStatus = 2
	RenewalDeclined RenewalStatus = 3
	RenewalExpired  RenewalStatus = 4
)

// Subscription identifies one of last season's bookings, by its first booking record.
type Subscription struct{ Group, Event, Booking uint32 }

func (s *Subscription) list(f *fields.Fields) {
	f.U32(&s.Group)
	f.U32(&s.Event)
	f.U32(&s.Booking)
}

// Renewal is what a campaign has done for one subscriber.
type Renewal struct {
	Campaign, Round uint32 // the campaign's number, and its last round that handled the subscriber
	From            Subscription
	Status          RenewalStatus
	Deadline        int64         // unix ms
	Places          uint32        // how many the subscriber had
	Missed          []MissedPlace // the subscriber's places that could not be held
	TypesDropped    bool          // some places have lost their ticket type
	Channel         string        // the channel whose seats the hold may include

	// The remaining fields describe the hold's first night. They are zero if nothing was ever held.

	FirstEvent, FirstHold uint32 // the hold that the subscriber's link names
	Event, Hold           uint32 // the latest hold
	Booking               uint32 // the booking that the hold became, or 0
	Seats                 []uint32
}

// Fields implements [fields.Value].
func (r *Renewal) Fields(f *fields.Fields) {
	f.U32(&r.Campaign)
	f.U32(&r.Round)
	r.From.list(f)
	fields.Enum(f, &r.Status, RenewalExpired)
	f.I64(&r.Deadline)
	f.U32(&r.Places)
	fields.List(f, &r.Missed, seating.MaxSeatsPerHold, func(f *fields.Fields, m *MissedPlace) { m.list(f) })
	f.Bool(&r.TypesDropped)
	f.U32(&r.FirstEvent)
	f.U32(&r.FirstHold)
	f.U32(&r.Event)
	f.U32(&r.Hold)
	f.U32(&r.Booking)
	f.U32s(&r.Seats, seating.MaxSeatsPerHold)
	f.Text(&r.Channel, inventory.MaxChannelName)
}

func (*Renewal) keptUntil() int64 { return never }

// IsSettled reports whether a round of its campaign has nothing left to do for the renewal, which may be nil.
func (r *Renewal) IsSettled(round uint32) bool {
	if r == nil {
		return false
	}
	return r.Round == round || r.Status == RenewalPaid || r.Status == RenewalDeclined
}

type holdRef struct{ event, hold uint32 }

type subscriberRef struct {
	campaign uint32
	from     Subscription
}

// renewals stores a group's campaigns and renewals forever. They span events, so they are in no event's file.
type renewals struct {
	ledger[Renewal]
	campaigns    ledger[Campaign]
	byCampaign   map[uint32][]uint32 // ascending
	bySubscriber map[subscriberRef]uint32
	byHold       map[holdRef]uint32 // by FirstHold and by Hold
	byBooking    map[bookingRef]uint32
	ended        []uint32 // the records whose hold the current command has ended
}

func (s *renewals) init() {
	*s = renewals{
		byCampaign:   map[uint32][]uint32{},
		bySubscriber: map[subscriberRef]uint32{},
		byHold:       map[holdRef]uint32{},
		byBooking:    map[bookingRef]uint32{},
	}
	s.campaigns = newLedger(frameCampaigns, func(uint32, *Campaign) {}, nil)
	s.ledger = newLedger(frameRenewals, func(n uint32, r *Renewal) {
		addTo(s.byCampaign, r.Campaign, n)
		s.bySubscriber[subscriberRef{r.Campaign, r.From}] = n
		if r.Hold != 0 {
			s.byHold[holdRef{r.FirstEvent, r.FirstHold}] = n
			s.byHold[holdRef{r.Event, r.Hold}] = n
		}
		if r.Booking != 0 {
			s.byBooking[bookingRef{r.Event, r.Booking}] = n
		}
	}, nil)
}

func (s *renewals) store(gen uint64, r Renewal) uint32 {
	n := s.bySubscriber[subscriberRef{r.Campaign, r.From}]
	old := s.get(n)
	if old == nil {
		return s.add(gen, r)
	}
	delete(s.byHold, holdRef{old.Event, old.Hold})
	s.put(gen, n, r)
	return n
}

// StartRenewals begins a campaign, or its next round.
type StartRenewals struct {
	Event    uint32 // the event that remembers Key
	Key      inventory.Key
	Campaign Campaign
}

var opStartRenewals = opcode.Define[StartRenewals](opcode.Op{Number: 234, Since: shard.SeasonsVersion, Office: true})

func (*StartRenewals) Op() *opcode.Op { return opStartRenewals }

// Fields implements [fields.Value].
func (c *StartRenewals) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	key(f, &c.Key)
	c.Campaign.Fields(f)
}

func (c *StartRenewals) apply(o *Office, now int64, out *shard.Result) {
	o.seats.Once(now, c.Event, &c.Key, out, func(*inventory.Event) {
		next := c.Campaign
		next.Round = 1
		next.Status = CampaignRunning
		if n, old := o.FindCampaign(next.Package, next.Nights); old == nil {
			o.renewals.campaigns.add(o.gen, next)
		} else {
			next.Round += old.Round
			o.renewals.campaigns.put(o.gen, n, next)
		}
	})
}

// The records that the following methods return must not be changed, and are valid until the next command. All are read-only.

// Campaigns returns all campaigns by number.
func (o *Office) Campaigns() iter.Seq2[uint32, *Campaign] { return o.renewals.campaigns.all() }

// Campaign returns campaign n, or nil.
func (o *Office) Campaign(n uint32) *Campaign { return o.renewals.campaigns.get(n) }

// FindCampaign returns the campaign of the package with this name and any of these nights, or nil.
func (o *Office) FindCampaign(name string, nights []uint32) (uint32, *Campaign) {
	for n, c := range o.Campaigns() {
		if c.Package == name && slices.ContainsFunc(nights, func(event uint32) bool { return slices.Contains(c.Nights, event) }) {
			return n, c
		}
	}
	return 0, nil
}

// Renewal returns renewal n, or nil.
func (o *Office) Renewal(n uint32) *Renewal { return o.renewals.get(n) }

// RenewalsOf returns the numbers of a campaign's renewals. The list grows only at its end.
func (o *Office) RenewalsOf(campaign uint32) []uint32 { return o.renewals.byCampaign[campaign] }

// RenewalFor returns a subscriber's renewal, or nil.
func (o *Office) RenewalFor(campaign uint32, from Subscription) *Renewal {
	return o.Renewal(o.renewals.bySubscriber[subscriberRef{campaign, from}])
}

// RenewalOfHold returns the renewal that has a hold, or had it before the hold was replaced, or nil.
func (o *Office) RenewalOfHold(event, hold uint32) *Renewal {
	for ; hold != 0; event, hold = o.ReplacementOf(event, hold) {
		if n := o.renewals.byHold[holdRef{event, hold}]; n != 0 {
			return o.Renewal(n)
		}
	}
	return nil
}

// HoldsOfRenewal yields each event and hold that a renewal has had, oldest first, except forgotten replacements.
func (o *Office) HoldsOfRenewal(r *Renewal) iter.Seq2[uint32, uint32] {
	return func(yield func(event, hold uint32) bool) {
		latest := holdRef{r.Event, r.Hold}
		at := holdRef{r.FirstEvent, r.FirstHold}
		for at.hold != 0 && at != latest {
			if !yield(at.event, at.hold) {
				return
			}
			at.event, at.hold = o.ReplacementOf(at.event, at.hold)
		}
		yield(r.Event, r.Hold)
	}
}

// RenewalOfBooking returns the renewal that has become a booking, or nil.
func (o *Office) RenewalOfBooking(event, booking uint32) *Renewal {
	return o.Renewal(o.renewals.byBooking[bookingRef{event, booking}])
}

// RenewalChannel returns the channel whose seats a renewal's hold may include, or "".
func (o *Office) RenewalChannel(event, hold uint32) string {
	if r := o.RenewalOfHold(event, hold); r != nil {
		return r.Channel
	}
	return ""
}

// RefuseRenewalGrowth returns an error if a subscriber asks for more places than they had, or than staff have given them since.
func (o *Office) RefuseRenewalGrowth(event, hold uint32, seats []uint32) error {
	r := o.RenewalOfHold(event, hold)
	if r == nil || inventory.People(seats) > r.Places {
		return ErrChangeOfLongHold
	}
	if _, added := inventory.Difference(r.Seats, seats); len(added) > 0 && o.Campaign(r.Campaign).Status == CampaignRunning {
		return ErrOffering // the added seats may belong to a subscriber whose turn is yet to come
	}
	return nil
}

func (o *Office) noteEndedRenewal(event, hold uint32) {
	if n := o.renewals.byHold[holdRef{event, hold}]; n != 0 {
		o.renewals.ended = append(o.renewals.ended, n)
	}
}

func (o *Office) followRenewals() {
	for _, n := range o.renewals.ended {
		renewal := *o.Renewal(n)
		if event, next := o.ReplacementOf(renewal.Event, renewal.Hold); next != 0 {
			renewal.Event = event
			renewal.Hold = next
		}
		switch h, _ := o.seats.Event(renewal.Event).HoldInfo(renewal.Hold); h.State {
		case inventory.HoldHeld:
			renewal.Places = max(renewal.Places, inventory.People(h.Seats))
			renewal.Seats = h.Seats
		case inventory.HoldBooked:
			renewal.Status = RenewalPaid
			renewal.Booking = h.Booking
		case inventory.HoldReleased:
			renewal.Status = RenewalDeclined
		default:
			renewal.Status = RenewalExpired
		}
		o.renewals.store(o.gen, renewal)
	}
	o.renewals.ended = o.renewals.ended[:0]
}

// noteLateRenewal marks a renewal as paid by a late payment. That is booked with another hold, so the renewal is found through
// the checkout.
func (o *Office) noteLateRenewal(sale shard.Sale) {
	if len(o.renewals.byHold) == 0 {
		return
	}
	checkout, _ := o.seats.Checkout(o.seats.Event(sale.Event).Booking(sale.Booking).Checkout)
	if sale.Instead != 0 {
		checkout = shard.CheckoutInfo{Event: sale.Event, Hold: sale.Instead}
	}
	renewal := o.RenewalOfHold(sale.Event, checkout.Hold)
	if renewal == nil {
		return
	}

	// Each night has a sale, but the renewal records only that of its first night.
	isFirstNight := checkout.Event == sale.Event && renewal.Event == sale.Event
	endedUnpaid := renewal.Status != RenewalHeld && renewal.Booking == 0
	if isFirstNight && endedUnpaid {
		paid := *renewal
		paid.Status = RenewalPaid
		paid.Booking = sale.Booking
		o.renewals.store(o.gen, paid)
	}
}

func (o *Office) checkRenewals() error {
	for n, r := range o.renewals.all() {
		if !o.renewalIsConsistent(r) {
			return fmt.Errorf("renewal %d is %+v", n, *r)
		}
	}
	return nil
}

func (o *Office) renewalIsConsistent(r *Renewal) bool {
	isIndexed := o.RenewalFor(r.Campaign, r.From) == r
	if o.Campaign(r.Campaign) == nil || !isIndexed || int(r.Event) >= o.seats.Events() {
		return false
	}
	if isPaid, isBooked := r.Status == RenewalPaid, r.Booking != 0; isPaid != isBooked {
		return false
	}
	if r.Status != RenewalHeld {
		return true
	}

	h, known := o.seats.Event(r.Event).Hold(r.Hold)
	isActive := known && h.Renewal() && h.State() == inventory.HoldHeld
	return isActive && o.seats.EventDue(r.Event) <= max(h.Expires(), o.seats.Now())
}
