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

// This file makes renewals: long holds that keep last season's seats for their subscribers, on every night (event) of the new
// season's package. A campaign makes the renewals of one package, and each run of it is a round. The leader reads last season's
// bookings, and proposes them in batches as Renew commands. A place is held only if it is free on all nights.

// MaxRenew is the maximum number of subscribers in a Renew.
const MaxRenew = 256

// RenewalSubject is added to a renewal's number in the feed, to tell it from a waiting list's parties and from queue tickets.
const RenewalSubject = 1 << 30

// MissReason says why a subscriber's place was not held. Zero means that it was.
type MissReason uint8

// The reasons. The numbers are in the log and never change.
const (
	MissNotInChart MissReason = 1
	MissUnpriced   MissReason = 2
	MissErased     MissReason = 3
	MissTooMany    MissReason = 4
	MissBlocked    MissReason = 5
	MissChannel    MissReason = 6
	MissTaken      MissReason = 7
	MissWhole      MissReason = 8
)

// MissedPlace is a seat, or one place in an area, that could not be held.
type MissedPlace struct {
	ID     string // the new chart may have no number for it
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
	Codes []uint32 // the place's number in each night's chart, as TicketPlace returns it
	Type  string
}

// Subscriber is what to hold for one of last season's bookings.
type Subscriber struct {
	From         Subscription
	Holder       []byte
	Places       []WantedPlace
	TypesDropped bool
}

// Renew is a step of a campaign's round. It skips the subscribers that are settled, so it is idempotent.
type Renew struct {
	Campaign, Round uint32
	Subscribers     []Subscriber
	Status          CampaignStatus // the campaign's status after this step
	Terms           Terms          // for each night to hold, without ticket types
}

var opRenew = opcode.Define[Renew](opcode.Op{Number: 235, Since: shard.SeasonsVersion, Office: true})

func (*Renew) Op() *opcode.Op { return opRenew }

// Fields encodes the command for the log, or decodes it.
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

// Work estimates the cost of applying the command. It implements [opcode.Costly].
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

// refuse returns ErrSettingsChanged if the command is outdated, and inventory.ErrBadRequest if it is malformed.
func (c *Renew) refuse(o *Office, now int64) error {
	campaign := o.Campaign(c.Campaign)
	nights := c.Terms.Events
	if campaign == nil || campaign.Round != c.Round || campaign.Status != CampaignRunning || len(c.Subscribers) > 0 && campaign.Deadline <= now {
		return ErrSettingsChanged
	}
	for i := range nights {
		no := nights[i].Event
		if e := o.seats.Live(no); e == nil || e.SaleOver(now) || nights[i].Settings != o.SettingsVersion(no) {
			return ErrSettingsChanged
		}
		if slices.ContainsFunc(nights[:i], func(t EventTerms) bool { return t.Event == no }) {
			return inventory.ErrBadRequest
		}
	}
	for _, s := range c.Subscribers {
		if len(s.Holder) == 0 || len(nights) == 0 || slices.ContainsFunc(s.Places, func(p WantedPlace) bool { return p.Reason == 0 && len(p.Codes) != len(nights) }) {
			return inventory.ErrBadRequest
		}
	}
	return nil
}

// renew holds a subscriber's places, or moves the deadline of those that are held.
func (c *Renew) renew(o *Office, now int64, campaign *Campaign, s *Subscriber) {
	r := Renewal{Campaign: c.Campaign, From: s.From}
	if old := o.RenewalFor(c.Campaign, s.From); old.IsSettled(c.Round) {
		return
	} else if old != nil {
		r = *old
	}
	if r.Status == RenewalExpired && !o.seats.Deleted(r.Event) {
		if paid, _ := o.seats.CheckoutOf(r.Event, r.Hold); paid.State == shard.CheckoutLapsed {
			return // its payment may still succeed
		}
	}

	// Bring the renewal up to this round. The feed is notified only of a new hold or a new deadline.
	r.Channel = cmp.Or(campaign.Channel, r.Channel)
	isNews := r.Status != RenewalHeld || r.Deadline != campaign.Deadline
	r.Round = c.Round
	r.Deadline = campaign.Deadline
	if r.Status != RenewalHeld {
		c.hold(o, now, r.Channel, s, &r)
	} else if isNews {
		o.seats.MoveDeadline(r.Event, r.Hold, r.Deadline)
	}
	if n := o.renewals.store(o.gen, r); isNews && r.Status == RenewalHeld {
		o.seats.Notify(now, r.Event, inventory.NewsRenewal, RenewalSubject+n)
	}
}

// hold holds the subscriber's places that are free on all nights, and records the result in r.
func (c *Renew) hold(o *Office, now int64, channel string, s *Subscriber, r *Renewal) {
	var free []WantedPlace
	free, r.Missed = c.choose(o, now, channel, s.Places)
	r.Status = RenewalNotHeld
	r.Places = uint32(len(s.Places))
	r.Seats = nil
	if len(free) == 0 {
		return
	}

	// Grant one hold in each night, with its ticket types.
	r.TypesDropped = c.dropSoldOutTypes(o, free) || s.TypesDropped
	items := make([]inventory.Item, len(c.Terms.Events))
	for night := range items {
		items[night] = inventory.Item{Event: c.Terms.Events[night].Event, Seats: seatsOn(night, free)}
	}
	parts := o.seats.GrantRenewal(now, r.Deadline, items, s.Holder, channel)
	for night, t := range c.Terms.Events {
		t.Types = typesOn(night, free)
		o.storeTerms(now, parts[night].Hold, &t)
	}
	r.Status = RenewalHeld
	r.Event = parts[0].Event
	r.Hold = parts[0].Hold
	r.Seats = items[0].Seats
	if r.FirstHold == 0 || o.seats.Deleted(r.FirstEvent) { // otherwise the earlier link stays valid
		delete(o.renewals.byHold, holdRef{r.FirstEvent, r.FirstHold})
		r.FirstEvent, r.FirstHold = r.Event, r.Hold
	}
}

// choose divides the wanted places into those that can be held on all nights, and those that cannot.
func (c *Renew) choose(o *Office, now int64, channel string, wanted []WantedPlace) (free []WantedPlace, missed []MissedPlace) {
	// sortOut appends a place to free, or to missed with the reason that why gives for the first night that fails.
	sortOut := func(p WantedPlace, why func(e *inventory.Event, night int) MissReason) {
		for night := 0; p.Reason == 0 && night < len(p.Codes); night++ {
			p.Event = c.Terms.Events[night].Event
			p.Reason = why(o.seats.Event(p.Event), night)
		}
		if p.Reason == 0 {
			free = append(free, p)
		} else {
			missed = append(missed, p.MissedPlace)
		}
	}

	// First check that each place is available, together with the places accepted before it.
	for _, p := range wanted {
		with := append(free, p)
		sortOut(p, func(e *inventory.Event, night int) MissReason {
			return whyMissed(e, now, channel, seatsOn(night, with))
		})
	}

	// Then drop the seats that would split a table or box that is sold whole.
	wanted = free
	free = nil
	for _, p := range wanted {
		sortOut(p, func(e *inventory.Event, night int) MissReason {
			if e.SplitsWhole(p.Codes[night], seatsOn(night, wanted)) {
				return MissWhole
			}
			return 0
		})
	}
	return free, missed
}

// whyMissed returns why some seats cannot be held, or 0 if they can. All but one of the seats are known to be free.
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

// dropSoldOutTypes gives the standard price to the places for which a night has no ticket of their type left.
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

// seatsOn returns the places as a hold on one night lists them.
func seatsOn(night int, places []WantedPlace) []uint32 {
	codes := make([]uint32, len(places))
	for i := range places {
		codes[i] = TicketPlace(places[i].Codes[night])
	}
	return merged(codes)
}

// typesOn returns the ticket types of the places on one night.
func typesOn(night int, places []WantedPlace) (types []TicketType) {
	for _, p := range places {
		t := TicketType{Name: p.Type, Count: 1, Seat: p.Codes[night], OfSeat: true}
		if area, _, inArea := inventory.SplitCode(t.Seat); inArea {
			t.Seat = inventory.AreaCode(area, 0)
		}
		if t.Name != "" {
			types = append(types, t)
		}
	}
	return types
}
