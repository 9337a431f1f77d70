package boxoffice

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// MaxRenew limits Renew.Subscribers.
const MaxRenew = 256

// RenewalSubject is added to a renewal's number in the feed, to tell it from entries of waiting lists and from queue tickets.
const RenewalSubject = 1 << 30

// MissReason says why a subscriber's place was not held. Zero means that it was.
type MissReason uint8

// The reasons. The numbers are in the log and never change.
const (
	MissNotInChart MissReason = 1
	MissUnpriced   MissReason = 2 // the package has no price for the place
	MissErased     MissReason = 3
	MissTooMany    MissReason = 4 // a limit on holds or places is reached
	MissBlocked    MissReason = 5
	MissChannel    MissReason = 6
	MissTaken      MissReason = 7 // somebody else has the place, or it is promised to a waiting room
	MissWhole      MissReason = 8 // the seat belongs to a table or box that is sold only whole
)

// MissedPlace is a seat, or one place in an area, that could not be held.
type MissedPlace struct {
	ID     string // the place's id as text, because the new chart may have no number for it
	InArea bool
	Reason MissReason
	Event  uint32 // the first night to which the reason applies
}

func (m *MissedPlace) list(f *fields.Fields) {
	f.Text(&m.ID, maxRenewalName)
	f.Bool(&m.InArea)
	fields.Enum(f, &m.Reason, MissWhole)
	f.U32(&m.Event)
}

// WantedPlace is a place that a subscriber had last season. Its Reason is set if the engine already knows that it cannot be held.
type WantedPlace struct {
	MissedPlace
	Codes []uint32 // for each night: a seat's number, or its area's code
	Type  string
}

// Subscriber is what to hold for one of last season's bookings.
type Subscriber struct {
	From         Subscription
	Holder       []byte
	Places       []WantedPlace
	TypesDropped bool
}

// Renew is a step of a campaign's round: the leader reads last season's bookings, and proposes them in batches. A place is held
// only if it is free on all nights. Renew is idempotent, because it skips the subscribers whom this round has handled, or who
// have paid or declined.
type Renew struct {
	Campaign, Round uint32
	Subscribers     []Subscriber
	Status          CampaignStatus // the campaign's status after this step
	Terms           Terms          // the nights to hold, each with what determines its price, except for ticket types
}

var opRenew = opcode.Define[Renew](opcode.Op{Number: 235, Since: shard.SeasonsVersion, Office: true})

func (*Renew) Op() *opcode.Op { return opRenew }

// Fields implements [fields.Value].
func (c *Renew) Fields(f *fields.Fields) {
	f.U32(&c.Campaign)
	f.U32(&c.Round)
	fields.List(f, &c.Subscribers, MaxRenew, func(f *fields.Fields, s *Subscriber) {
		s.From.list(f)
		f.Bytes(&s.Holder, inventory.MaxHolderLen)
		fields.List(f, &s.Places, seating.MaxSeatsPerHold, func(f *fields.Fields, p *WantedPlace) {
			p.list(f)
			f.U32s(&p.Codes, shard.MaxItems)
			f.Text(&p.Type, MaxTypeName)
		})
		f.Bool(&s.TypesDropped)
	})
	fields.Enum(f, &c.Status, CampaignStopped)
	c.Terms.Fields(f)
}

// Work implements [opcode.Costly].
func (c *Renew) Work() int { return 1 + 4*len(c.Subscribers)*len(c.Terms.Events) }

// apply fails with ErrSettingsChanged if the round is over, or a night has changed.
func (c *Renew) apply(o *Office, now int64, out *shard.Result) {
	if out.Err = c.refuse(o, now); out.Err != nil {
		return
	}
	for i := range c.Terms.Events {
		o.seats.EndExpired(now, c.Terms.Events[i].Event)
	}
	campaign := *o.Campaign(c.Campaign)
	for i := range c.Subscribers {
		c.renew(o, now, &campaign, &c.Subscribers[i])
	}
	campaign.Status = c.Status
	o.renewals.campaigns.put(o.gen, c.Campaign, campaign)
}

func (c *Renew) refuse(o *Office, now int64) error {
	campaign := o.Campaign(c.Campaign)
	nights := c.Terms.Events
	if campaign == nil || campaign.Round != c.Round || campaign.Status != CampaignRunning {
		return ErrSettingsChanged
	}
	if len(c.Subscribers) > 0 && campaign.Deadline <= now { // after the deadline, a command may only set the status
		return ErrSettingsChanged
	}
	for i := range nights {
		event := nights[i].Event
		if e := o.seats.Live(event); e == nil || e.SaleOver(now) || nights[i].Settings != o.SettingsVersion(event) {
			return ErrSettingsChanged
		}
		if slices.ContainsFunc(nights[:i], func(t EventTerms) bool { return t.Event == event }) {
			return inventory.ErrBadRequest
		}
	}
	for _, s := range c.Subscribers {
		lacksCodes := func(p WantedPlace) bool { return p.Reason == 0 && len(p.Codes) != len(nights) }
		if len(s.Holder) == 0 || len(nights) == 0 || slices.ContainsFunc(s.Places, lacksCodes) {
			return inventory.ErrBadRequest
		}
	}
	return nil
}

func (c *Renew) renew(o *Office, now int64, campaign *Campaign, subscriber *Subscriber) {
	renewal := Renewal{Campaign: c.Campaign, From: subscriber.From}
	old := o.RenewalFor(c.Campaign, subscriber.From)
	if old.IsSettled(c.Round) {
		return
	}
	if old != nil {
		renewal = *old
	}
	if renewal.Status == RenewalExpired && !o.seats.Deleted(renewal.Event) {
		if paid, _ := o.seats.CheckoutOf(renewal.Event, renewal.Hold); paid.State == shard.CheckoutLapsed {
			return // its payment may still succeed
		}
	}

	// The feed is notified only of a new hold or a new deadline.
	renewal.Channel = cmp.Or(campaign.Channel, renewal.Channel)
	isNews := renewal.Status != RenewalHeld || renewal.Deadline != campaign.Deadline
	renewal.Round = c.Round
	renewal.Deadline = campaign.Deadline
	if renewal.Status != RenewalHeld {
		c.hold(o, now, renewal.Channel, subscriber, &renewal)
	} else if isNews {
		o.seats.MoveDeadline(renewal.Event, renewal.Hold, renewal.Deadline)
	}
	if n := o.renewals.store(o.gen, renewal); isNews && renewal.Status == RenewalHeld {
		o.seats.Notify(now, renewal.Event, inventory.NewsRenewal, RenewalSubject+n)
	}
}

func (c *Renew) hold(o *Office, now int64, channel string, subscriber *Subscriber, renewal *Renewal) {
	var free []WantedPlace
	free, renewal.Missed = c.choose(o, now, channel, subscriber.Places)
	renewal.Status = RenewalNotHeld
	renewal.Places = uint32(len(subscriber.Places))
	renewal.Seats = nil
	if len(free) == 0 {
		return
	}

	renewal.TypesDropped = c.dropSoldOutTypes(o, free) || subscriber.TypesDropped
	items := make([]inventory.Item, len(c.Terms.Events))
	for night := range items {
		items[night] = inventory.Item{Event: c.Terms.Events[night].Event, Seats: seatsOn(night, free)}
	}
	parts := o.seats.GrantRenewal(now, renewal.Deadline, items, subscriber.Holder, channel)
	for night, t := range c.Terms.Events {
		t.Types = typesOn(night, free)
		o.storeTerms(now, parts[night].Hold, &t)
	}
	renewal.Status = RenewalHeld
	renewal.Event = parts[0].Event
	renewal.Hold = parts[0].Hold
	renewal.Seats = items[0].Seats

	// The subscriber's link names the first hold, and stays valid unless that hold's event was deleted.
	if renewal.FirstHold == 0 || o.seats.Deleted(renewal.FirstEvent) {
		delete(o.renewals.byHold, holdRef{renewal.FirstEvent, renewal.FirstHold})
		renewal.FirstEvent, renewal.FirstHold = renewal.Event, renewal.Hold
	}
}

func (c *Renew) choose(o *Office, now int64, channel string, wanted []WantedPlace) (free []WantedPlace, missed []MissedPlace) {
	var available []WantedPlace
	for _, place := range wanted {
		together := append(available, place)
		place = c.checkOnAllNights(o, place, func(e *inventory.Event, night int) MissReason {
			return whyMissed(e, now, channel, seatsOn(night, together))
		})
		if place.Reason == 0 {
			available = append(available, place)
		} else {
			missed = append(missed, place.MissedPlace)
		}
	}

	for _, place := range available {
		checked := c.checkOnAllNights(o, place, func(e *inventory.Event, night int) MissReason {
			if e.SplitsWhole(place.Codes[night], seatsOn(night, available)) {
				return MissWhole
			}
			return 0
		})
		if checked.Reason == 0 {
			free = append(free, checked)
		} else {
			missed = append(missed, checked.MissedPlace)
		}
	}
	return free, missed
}

func (c *Renew) checkOnAllNights(o *Office, place WantedPlace, check func(e *inventory.Event, night int) MissReason) WantedPlace {
	for night := 0; place.Reason == 0 && night < len(place.Codes); night++ {
		place.Event = c.Terms.Events[night].Event
		place.Reason = check(o.seats.Event(place.Event), night)
	}
	return place
}

// whyMissed returns 0 if the seats can be held. All but one are known to be free, so the first conflict is about that seat. A
// seat that is kept for a channel also has the status Blocked.
func whyMissed(e *inventory.Event, now int64, channel string, seats []uint32) MissReason {
	var out inventory.Outcome
	switch {
	case e.HoldsUsedUp():
		return MissTooMany
	case e.CheckSeats(seats, seating.MaxSeatsPerHold) != nil:
		return MissNotInChart
	case e.UnavailableIn(channel, now, seats, &out) == nil:
		if e.Guarantees(now) && e.RefusePromised(now, nil, e.GeneralAmong(seats, channel), &out) != nil {
			return MissTaken
		}
		return 0
	case out.Conflicts[0].Status != inventory.Blocked:
		return MissTaken
	case e.KeptFor(out.Conflicts[0].Seat) != "":
		return MissChannel
	}
	return MissBlocked
}

func (c *Renew) dropSoldOutTypes(o *Office, places []WantedPlace) (dropped bool) {
	for i := range places {
		for night := 0; places[i].Type != "" && night < len(c.Terms.Events); night++ {
			if o.refuseTypes(0, c.Terms.Events[night].Event, typesOn(night, places[:i+1]), nil, ignoreDates, new(inventory.Outcome)) != nil {
				places[i].Type = ""
				dropped = true
			}
		}
	}
	return dropped
}

func seatsOn(night int, places []WantedPlace) []uint32 {
	codes := make([]uint32, len(places))
	for i := range places {
		codes[i] = TicketPlace(places[i].Codes[night])
	}
	return merged(codes)
}

func typesOn(night int, places []WantedPlace) (types []TicketType) {
	for _, p := range places {
		t := TicketType{Name: p.Type, Count: 1, Seat: p.Codes[night], OfSeat: true}
		if area, _, inArea := inventory.SplitCode(t.Seat); inArea {
			t.Seat = inventory.AreaCode(area, 0) // a type names an area without a quantity
		}
		if t.Name != "" {
			types = append(types, t)
		}
	}
	return types
}
