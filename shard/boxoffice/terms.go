package boxoffice

import (
	"cmp"
	"errors"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// The engine validates and prices the terms of a claim. The office checks the limits that only the log can enforce, such as a
// voucher's uses, and stores the terms with the hold so that its price can be computed again.

// Limits of the terms of a claim.
const (
	MaxTypeName    = MaxTicketType // bytes of a ticket type's name
	MaxVoucher     = 64            // bytes of a voucher's code
	MaxFees        = 20            // of an event
	MaxPackageName = 64            // bytes
)

// Errors of claims with a voucher.
var (
	// ErrVoucherUsedUp means that a voucher has reached its limit of uses or tickets.
	ErrVoucherUsedUp = errors.New("usher: the voucher is used up")
	// ErrVoucherExpired means that the voucher's end has passed, by the log's time.
	ErrVoucherExpired = errors.New("usher: the voucher has expired")
	// ErrVoucherTooSmall means that a voucher covers fewer tickets than the claim is for. Outcome.Count says how many.
	ErrVoucherTooSmall = errors.New("usher: the voucher covers fewer tickets")
)

// Terms say what a claim's seats are to cost. Claims of seats at their usual prices have none.
type Terms struct {
	Events []EventTerms // at most one element for each event of the claim
}

// EventTerms are the terms for the seats of one event.
type EventTerms struct {
	Event    uint32
	Settings uint32 // the version that these terms were checked with, which must be current; 0 for any
	HoldTerms
	VoucherUses uint32 // how many holds and bookings may use the voucher at a time; 0 for any number
	Instead     uint32 // an ended, paid hold that the new one replaces at the same price, or 0
	Limits      VoucherLimits
	Tickets     uint32 // how many seats and places the claim is for; 0 unless Limits counts them
	OtherNights uint32 // if the voucher counts over a series of events: its tickets in the claim's other events
}

// SetTickets notes that the claim is for n seats and places, if the voucher's limits count tickets. Limits must be set first.
func (t *EventTerms) SetTickets(n uint32) {
	t.Tickets = 0
	if t.Limits.Tickets > 0 || t.Limits.PerUse > 0 || t.Limits.Series != 0 {
		t.Tickets = n
	}
}

// HoldTerms are the terms that a hold keeps.
type HoldTerms struct {
	Types    []TicketType
	Voucher  string        // empty if there is none
	Discount Discount      // encoded separately at the end, like the next two fields
	Counter  *CounterSale  // nil if the fees are those of an online sale
	Package  *PackageShare // nil if the hold has the prices of single tickets
}

// PackageShare says that a hold is one night of a package or of a span. It never changes.
//
// A package needs shard.SeasonsVersion, and has its prices in the event's settings. A span needs shard.SpansVersion, and has the
// usual prices of each night. Its share stores Off and Total, because these depend on the other nights, which may be evicted.
type PackageShare struct {
	Name   string // empty for a span
	Nights uint64 // of a package: a bit for each of its nights that is sold with it
	First  bool   // this night has the fees per booking

	Off   int64 // of a span: this night's share of a voucher with a fixed amount, in minor units
	Total int64 // of a span's first night: the discounted prices of all nights; 0 unless a fee per booking depends on it
}

// Most nights of spans share these two values, which saves an allocation for each night on each replica.
var plainFirstNight, plainLaterNight = PackageShare{First: true}, PackageShare{}

// PlainSpanShare returns the share of a span's night that has no amounts. Callers must not change it.
func PlainSpanShare(first bool) *PackageShare {
	if first {
		return &plainFirstNight
	}
	return &plainLaterNight
}

// IsPlainSpan reports whether a hold is a night of a span, and its share has no amounts. p may be nil.
func (p *PackageShare) IsPlainSpan() bool { return p != nil && *p == *PlainSpanShare(p.First) }

// IsSpan reports whether a hold is one night of a span. p may be nil.
func (p *PackageShare) IsSpan() bool { return p != nil && p.Name == "" }

// IsNamed reports whether a hold is one night of a package, which has prices of its own. p may be nil.
func (p *PackageShare) IsNamed() bool { return p != nil && p.Name != "" }

func (p *PackageShare) list(f *fields.Fields) {
	f.Text(&p.Name, MaxPackageName)
	f.U64(&p.Nights)
	f.Bool(&p.First)
	if p.IsSpan() {
		f.I64(&p.Off)
		f.I64(&p.Total)
		f.Require(p.Off >= 0 && p.Total >= 0, "an amount of a span is negative")
	}
}

func readShare(f *fields.Fields) *PackageShare {
	var p PackageShare
	p.list(f)
	if p.IsPlainSpan() {
		return PlainSpanShare(p.First)
	}
	return new(p)
}

// isLater reports whether a hold is a later night of a package or a span. p may be nil.
func (p *PackageShare) isLater() bool { return p != nil && !p.First }

// CounterSale says that a hold has the fees of a sale at the counter. It needs shard.TaxVersion, and never changes.
type CounterSale struct {
	Waived []string // names of fees, ascending
}

// listRare covers the terms that few holds have. Flags come first, so that all other holds pay one byte for them.
func listRare(f *fields.Fields, sale **CounterSale, share **PackageShare, series *uint64, otherNights *uint32) {
	const hasSale, hasShare, hasSeries = 1, 2, 4
	var flags uint8
	if *sale != nil {
		flags |= hasSale
	}
	if *share != nil {
		flags |= hasShare
	}
	if *series != 0 {
		flags |= hasSeries
	}
	fields.Enum(f, &flags, hasSale|hasShare|hasSeries)
	if flags&hasSale != 0 {
		if f.Reading() {
			*sale = new(CounterSale)
		}
		fields.List(f, &(*sale).Waived, MaxFees, func(f *fields.Fields, name *string) { f.Text(name, MaxTypeName) })
	}
	if flags&hasShare != 0 && f.Reading() {
		*share = readShare(f)
	} else if flags&hasShare != 0 {
		(*share).list(f)
	}
	if flags&hasSeries != 0 {
		f.U64(series)
		f.U32(otherNights)
		f.Require(*series != 0, "the voucher's series is zero")
	}
}

func (t *EventTerms) listRare(f *fields.Fields) {
	listRare(f, &t.Counter, &t.Package, &t.Limits.Series, &t.OtherNights)
}

// IsPlainNight reports whether the terms say only that their hold is a night of a span. A claim can then leave them out: see
// shard.Claim.Settings.
func (t *EventTerms) IsPlainNight() bool {
	return len(t.Types) == 0 && t.Package.IsPlainSpan() && t.optionalFields() == plainSpanTerms(t.Package.First)
}

func (t *EventTerms) hasRare() bool {
	return t.Counter != nil || t.Package != nil || t.Limits.Series != 0
}

// TicketType says how many places are of a type of ticket.
type TicketType struct {
	Name  string
	Count uint32
	// With OfSeat, the type applies to the seat Seat, or to places in the area that Seat names (an inventory.AreaCode with quantity
	// 0). Otherwise any of the hold's places may be of this type.
	Seat   uint32
	OfSeat bool
}

// Fields implements [fields.Value].
func (t *Terms) Fields(f *fields.Fields) {
	fields.List(f, &t.Events, shard.MaxItems, func(f *fields.Fields, e *EventTerms) {
		f.U32(&e.Event)
		f.U32(&e.Settings)
		e.HoldTerms.list(f)
		f.U32(&e.VoucherUses)
		f.U32(&e.Instead)
	})
	if f.AtEnd() {
		return
	}

	// The fields that were added later follow, each for all events, in the order in which they were added.
	for i := range t.Events {
		t.Events[i].Discount.list(f)
	}
	for i := range t.Events { // no voucher has limits before shard.TicketsVersion
		t.Events[i].Limits.list(f)
		f.U32(&t.Events[i].Tickets)
	}
	for i := range t.Events {
		t.Events[i].listRare(f)
	}
}

func (t *HoldTerms) list(f *fields.Fields) {
	listTypes(f, &t.Types)
	f.Text(&t.Voucher, MaxVoucher)
}

func listTypes(f *fields.Fields, types *[]TicketType) {
	fields.List(f, types, seating.MaxSeatsPerHold, func(f *fields.Fields, p *TicketType) {
		f.Text(&p.Name, MaxTypeName)
		f.U32(&p.Count)
		f.Bool(&p.OfSeat)
		f.U32(&p.Seat)
	})
}

// Refuses reports whether a claim with these terms cannot be granted at now, and then writes the rejection to out. Read-only.
func (o *Office) Refuses(now int64, t *Terms, out *shard.Result) bool {
	for i := range t.Events {
		if err := o.refuseTerms(now, &t.Events[i], 0, &out.Outcome); err != nil {
			number, count := out.Number, out.Count
			out.Reset(now)
			out.Event = t.Events[i].Event
			out.Number = number
			out.Count = count
			out.Err = err
			return true
		}
	}
	return false
}

// RefusesAfterOffers is like Refuses, for a second check after BeforeClaim, whose offers may have used up the voucher or the
// ticket types. Read-only.
func (o *Office) RefusesAfterOffers(now int64, t *Terms, out *shard.Result) bool {
	for i := range t.Events {
		e := &t.Events[i]
		canBeUsedUp := e.Voucher != "" || len(e.Types) > 0
		if canBeUsedUp && o.read(e.Event).waitlist.last() > 0 {
			return o.Refuses(now, t, out)
		}
	}
	return false
}

// refuseTerms checks a new hold's terms. replaced is the hold that it replaces, or 0, whose voucher and tickets do not count.
// With an error, it sets out.Number and out.Count.
func (o *Office) refuseTerms(now int64, t *EventTerms, replaced uint32, out *inventory.Outcome) (err error) {
	out.Number = 0
	out.Count, err = o.refuseVoucher(now, t, replaced)
	if err != nil {
		return err
	}
	var owned []TicketType
	if replaced != 0 {
		owned = o.read(t.Event).terms.typesOf(replaced)
	}

	// The types' dates of sale do not bind a late payment.
	return o.refuseTypes(now, t.Event, t.Types, owned, t.Instead == 0, out)
}

// refuseVoucher checks the settings' version and the voucher. With ErrVoucherTooSmall, covered is how many tickets the voucher covers.
func (o *Office) refuseVoucher(now int64, t *EventTerms, replaced uint32) (covered uint32, _ error) {
	switch {
	case o.seats.Event(t.Event) == nil:
		return 0, shard.ErrUnknownEvent
	case t.Settings != 0 && t.Settings != o.SettingsVersion(t.Event):
		return 0, ErrSettingsChanged
	case t.Voucher == "":
		return 0, nil
	// The engine must have read the voucher as the list has it now. A late payment keeps the voucher as it was.
	case t.Instead == 0 && !o.read(t.Event).vouchers.agrees(t):
		return 0, ErrSettingsChanged
	case t.Limits.Until != 0 && now >= t.Limits.Until:
		return 0, ErrVoucherExpired
	case o.VoucherIsGone(t.Event, t.Instead):
		return 0, ErrVoucherUsedUp
	}
	return o.refuseUse(t, replaced)
}

// RefuseSettings returns ErrSettingsChanged unless an event's settings have this version. It implements shard.Office.
func (o *Office) RefuseSettings(event, version uint32) error {
	if version != o.SettingsVersion(event) {
		return ErrSettingsChanged
	}
	return nil
}

// VoucherIsGone reports whether an ended hold had a voucher that others have used up since. The voucher's end date does not count,
// because the hold was made before it. It returns false for hold 0. It implements shard.Office.
func (o *Office) VoucherIsGone(event, hold uint32) bool {
	record := o.read(event).terms.of(hold)
	if record == nil {
		return false
	}
	stored := record.more()
	_, err := o.refuseUse(&EventTerms{
		Event: event, HoldTerms: record.holdTerms(), VoucherUses: stored.VoucherUses, Limits: VoucherLimits{Tickets: stored.VoucherTickets, Series: stored.Series},
		Tickets: stored.Tickets, OtherNights: stored.OtherNights,
	}, 0)
	return err != nil
}

// NoteTerms stores the terms of the holds that a claim was granted.
func (o *Office) NoteTerms(t *Terms, out *shard.Result) {
	granted := out.Granted
	if len(granted) == 0 {
		granted = []inventory.Granted{{Event: out.Event, Hold: out.Number}}
	}
	for _, g := range granted {
		for i := range t.Events {
			if e := &t.Events[i]; e.Event == g.Event {
				o.storeTerms(out.Now, g.Hold, e)
			}
		}
	}
}

func (o *Office) storeTerms(now int64, hold uint32, t *EventTerms) {
	f := o.write(t.Event)
	record := termsRecord{Hold: hold, Types: t.Types, RecheckAt: now + recheckDelay, rest: t.optionalFields()}

	// A package's hold can last for weeks. Put the recheck off until it expires, or it would run every hour.
	if t.Package != nil {
		if h, ok := o.seats.Event(t.Event).Hold(hold); ok && h.State() == inventory.HoldHeld {
			record.RecheckAt = min(h.Expires(), now+inventory.MaxLongTTL) + recheckDelay
		}
	}

	// A hold that replaces an ended hold keeps that hold's prices.
	if ended, ok := o.termsOf(t.Event, t.Instead); ok {
		details := record.change()
		details.Channel = ended.more().Channel
		details.Instead = cmp.Or(ended.more().Instead, t.Instead)
		details.Series = ended.more().Series
		if details.Series != 0 {
			details.Tickets = ended.more().Tickets
		}
	} else if channel := channelOf(o.seats.Event(t.Event), hold); channel.Seats != nil {
		record.change().Channel = channel
	}
	o.addTerms(f, record)
}

// optionalFields returns the terms that a record keeps behind a pointer: nil for most holds, and a shared value for the plain
// nights of spans.
func (t *EventTerms) optionalFields() *moreTerms {
	hasVoucher := t.Voucher != "" || t.Discount != (Discount{})
	hasVoucherLimits := t.VoucherUses != 0 || t.Limits.Tickets != 0 || t.Tickets != 0
	if !hasVoucher && !hasVoucherLimits && t.Instead == 0 {
		if !t.hasRare() {
			return nil
		}
		countsInSeries := t.Limits.Series != 0 || t.OtherNights != 0
		if t.Package.IsPlainSpan() && t.Counter == nil && !countsInSeries {
			return plainSpanTerms(t.Package.First)
		}
	}
	return &moreTerms{
		Voucher: t.Voucher, Discount: t.Discount, Instead: t.Instead,
		VoucherUses: t.VoucherUses, VoucherTickets: t.Limits.Tickets, Tickets: t.Tickets,
		Counter: t.Counter, Package: t.Package, Series: t.Limits.Series, OtherNights: t.OtherNights,
	}
}

// ChannelSeats are the seats of a hold that a channel kept when the hold was made. They are stored because a channel can have its
// own prices, and can end.
type ChannelSeats struct {
	Name  string
	Seats []uint32 // ascending; each place of an area has its own code, with its ordinal as quantity
}

// AddPlaces adds the first places of an area.
func (c *ChannelSeats) AddPlaces(area, places uint32) {
	for ordinal := range places {
		c.Seats = append(c.Seats, inventory.AreaCode(area, ordinal+1))
	}
}

// channelOf returns the seats of a hold that a channel keeps now. A claim has at most one channel's key.
func channelOf(e *inventory.Event, hold uint32) (c ChannelSeats) {
	if e.Channels() == 0 {
		return c
	}
	h, _ := e.Hold(hold)
	for _, seat := range h.Seats() {
		if area, _, inArea := inventory.SplitCode(seat); inArea {
			if places, name := e.PlacesOfChannel(hold, area); places > 0 {
				c.Name = name
				c.AddPlaces(area, places)
			}
		} else if e.Channel(seat) != "" {
			c.Name = e.Channel(seat)
			c.Seats = append(c.Seats, seat)
		}
	}
	return c
}

// PriceTerms are what the price of a hold or its booking is computed from.
type PriceTerms struct {
	HoldTerms
	Hold    uint32   // the price is what it was when this hold was made
	Seats   []uint32 // all seats that were sold, even if cancelled since; if nil, the hold or booking lists them
	Channel ChannelSeats
}

// PriceTerms returns a hold's PriceTerms. Callers must not change them. Read-only.
func (o *Office) PriceTerms(event, hold uint32) PriceTerms {
	r, ok := o.termsOf(event, hold)
	if !ok {
		return PriceTerms{Hold: hold}
	}
	m := r.more()
	return PriceTerms{r.holdTerms(), cmp.Or(m.Instead, hold), m.Seats, m.Channel}
}

// VoucherUsage returns how much of a voucher an event uses now. Read-only.
func (o *Office) VoucherUsage(event uint32, code string) Usage {
	return o.usage(event, code, 0)
}
