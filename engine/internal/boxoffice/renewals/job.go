package renewals

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// This file holds last season's seats for its subscribers, in the background. A "campaign" is the stored request to do so for one
// package, which is a set of events ("nights") sold together. Each time that staff start it is a "round". The group's leader holds
// seats for a few subscribers per command, until the log shows every subscriber as settled.
//
// A subscriber is "settled" once a round has nothing more to do for them.

const (
	pollInterval = 250 * time.Millisecond
	retryBackoff = 5 * time.Second
	// seatsAtOnce is how many seats one command holds, over all nights. Applying it takes about a millisecond.
	seatsAtOnce = 512
	// bytesAtOnce leaves room in a command for one more subscriber, and for the terms.
	bytesAtOnce = boxoffice.MaxCommand / 4
)

// errStopped means that a round cannot be completed.
var errStopped = errors.New("the deadline has passed, or the package is no longer on offer")

// round is one attempt to complete a round of a campaign. It needs no cursor: the log knows who is settled.
type round struct {
	boxoffice.Campaign
	catalog *catalog.Catalog
	group   int
	number  uint32 // of the campaign
}

// Start starts the job that works on a group's campaigns during one term of its leader.
func Start(term *jobs.Runner, c *catalog.Catalog, g int) {
	retryAt := make(map[uint32]time.Duration)
	term.Poll(pollInterval, func() (next time.Duration) {
		var open []round
		_ = c.Replicas.Reader(g).ViewOffice(func(o *boxoffice.Office) { // a halted replica has none
			for n, campaign := range o.Campaigns() {
				if campaign.Status == boxoffice.CampaignRunning && term.Now() >= retryAt[n] {
					open = append(open, round{Campaign: *campaign, catalog: c, group: g, number: n})
				}
			}
		})
		next = jobs.Never
		for _, r := range open {
			if err := r.run(term.Context()); err == nil || errors.Is(err, boxoffice.ErrSettingsChanged) {
				next = 0 // the state has changed, so another poll may find work
			} else if term.Context().Err() == nil {
				retryAt[r.number] = term.Now() + retryBackoff
				c.Logger.Warn("usher: could not complete renewals; retrying", "group", g, "package", r.Package, "err", err)
			}
		}
		return next
	})
}

// run completes the round, and records whether it is done or had to stop. After any other error the round is retried.
func (r *round) run(ctx context.Context) error {
	ctx = replicas.OneRead(replicas.WithLevel(ctx, replicas.Linearizable))
	end := &boxoffice.Renew{Status: boxoffice.CampaignDone}
	switch err := r.holdAll(ctx); {
	// A package is incomplete while it is being saved, so the round is retried until its deadline.
	case errors.Is(err, catalog.ErrPackageIncomplete) && r.now() < r.Deadline:
		return err
	case errors.Is(err, errStopped), errors.Is(err, inventory.ErrNotOnSale), errors.Is(err, shard.ErrUnknownEvent), errors.Is(err, catalog.ErrUnknownPackage):
		end.Status = boxoffice.CampaignStopped
	case err != nil:
		return err
	}
	return r.commit(ctx, end)
}

func (r *round) commit(ctx context.Context, cmd *boxoffice.Renew) error {
	cmd.Campaign, cmd.Round = r.number, r.Round
	_, err := r.catalog.Replicas.Commit(ctx, r.group, cmd)
	return err
}

// holdAll finds last season's subscribers, and holds seats for all that are not settled yet.
func (r *round) holdAll(ctx context.Context) error {
	p, err := r.findPackage(ctx)
	if err != nil {
		return err
	}
	from, err := r.catalog.ByNumber(ctx, int(r.FromGroup), r.FromEvent)
	if err = cmp.Or(err, r.catalog.Replicas.AwaitFreshness(ctx, int(r.FromGroup))); err != nil {
		return err
	}
	season, err := SeasonOf(ctx, from, r.FromPackage)
	if err != nil {
		return err
	}
	left, err := season.Subscribers(ctx)
	for err == nil && len(left) > 0 {
		left, err = r.step(ctx, p, left)
	}
	return err
}

// findPackage returns the new season's package, which it looks up through the first night that still exists. The error is errStopped
// if no night is left, or if the deadline has passed.
func (r *round) findPackage(ctx context.Context) (*catalog.Package, error) {
	for _, no := range r.Nights {
		ref, err := r.catalog.ByNumber(ctx, r.group, no)
		if errors.Is(err, shard.ErrUnknownEvent) { // deleted
			continue
		} else if err != nil {
			return nil, err
		}
		p, err := r.catalog.Package(ctx, ref.ID, r.Package)
		if err == nil && r.Deadline <= r.now() {
			err = errStopped
		}
		return p, err
	}
	return nil, errStopped
}

func (r *round) now() int64 { return r.catalog.Replicas.Reader(r.group).Now() }

// step commits one command for the first subscribers, and returns the others. Other sales get their turn between two steps.
func (r *round) step(ctx context.Context, pkg *catalog.Package, left []*Subscriber) ([]*Subscriber, error) {
	cmd := new(boxoffice.Renew)
	var seats, bytes int
	hasRoom := func() bool {
		return seats < seatsAtOnce && bytes < bytesAtOnce && len(cmd.Subscribers) < boxoffice.MaxRenew
	}
	for ; len(left) > 0 && hasRoom(); left = left[1:] {
		settled := false
		if err := r.catalog.Replicas.Reader(r.group).ViewOffice(func(o *boxoffice.Office) {
			settled = o.RenewalFor(r.number, left[0].from).IsSettled(r.Round)
		}); err != nil {
			return nil, err
		} else if settled {
			continue
		}
		planned, err := r.plan(ctx, pkg, left[0])
		if err != nil {
			return nil, err
		}
		cmd.Subscribers = append(cmd.Subscribers, planned)
		seats += len(planned.Places) * len(pkg.Nights)
		bytes += len(fields.Append(nil, &boxoffice.Renew{Subscribers: []boxoffice.Subscriber{planned}}))
	}

	// Add two facts for each night: what its holds must record about the package, and the version of its settings that the plan is based
	// on.
	for i, ref := range pkg.Nights {
		cmd.Terms.Events = append(cmd.Terms.Events, boxoffice.EventTerms{Event: ref.No, Settings: ref.Version, Package: pkg.Share(i)})
	}
	return left, r.commit(ctx, cmd)
}

// plan lists the places to hold for one subscriber. A place that the settings or the charts rule out gets a Reason. The state machine
// later checks which seats are free.
func (r *round) plan(ctx context.Context, pkg *catalog.Package, sub *Subscriber) (boxoffice.Subscriber, error) {
	person, err := PersonOf(ctx, r.catalog, sub.from)
	planned := boxoffice.Subscriber{From: sub.from, Holder: []byte(person.Holder)}
	for i, had := range sub.places {
		wanted := resolve(pkg, had.place)
		switch {
		case person.Erased:
			wanted.Reason = boxoffice.MissErased
		case had.lost:
			wanted.Reason = boxoffice.MissTaken
			wanted.Event = pkg.Nights[0].No
		case (i+1)*len(pkg.Nights) > seating.MaxSeatsPerHold:
			wanted.Reason = boxoffice.MissTooMany
		}
		if wanted.Reason != 0 {
			wanted.Codes = nil
		} else if had.ticketType == "" || offersType(pkg, had.ticketType, r.now()) {
			wanted.Type = had.ticketType
		} else {
			planned.TypesDropped = true
		}
		planned.Places = append(planned.Places, wanted)
	}
	return planned, err
}

// resolve looks one of last season's places up in the chart of each night. It sets a Reason if a night lacks the place, or if the
// package does not sell it.
// The result has one "code" for each night: the seat's number in that night's chart, or a standing area's number packed with a quantity.
func resolve(pkg *catalog.Package, had place) (wanted boxoffice.WantedPlace) {
	wanted.ID, wanted.InArea = had.id, had.inArea
	for _, ref := range pkg.Nights {
		code, found := codeIn(ref, had)
		wanted.Codes = append(wanted.Codes, code)
		if !found {
			wanted.Reason = boxoffice.MissNotInChart
			wanted.Event = ref.No
			return wanted
		}
	}
	if !pkg.Sells(idsOf(&wanted.MissedPlace)) {
		wanted.Reason = boxoffice.MissUnpriced
	}
	return wanted
}

// codeIn returns the code of a place in a night's chart, and whether the chart has that place.
func codeIn(ref *catalog.Event, p place) (code uint32, found bool) {
	if p.inArea {
		area, found := ref.Chart.FindArea(p.id)
		return inventory.AreaCode(uint32(area), 1), found
	}
	return ref.Chart.Find(p.id)
}

func idsOf(m *boxoffice.MissedPlace) (seatID, areaID string) {
	if m.InArea {
		return "", m.ID
	}
	return m.ID, ""
}

// offersType reports whether all nights of a package sell a ticket type. Renewals come before the public sale, so a type whose sale has
// yet to begin counts as sold.
func offersType(p *catalog.Package, name string, now int64) bool {
	lacksType := func(ref *catalog.Event) bool {
		_, known := ref.Settings.TicketTypes[name]
		if !known {
			return true
		}
		limits := ref.Prices.TypeLimits
		i := limits.Index(name)
		hasLimits := i >= 0 // a type without limits is always on sale
		return hasLimits && !limits[i].OnSale(max(now, limits[i].From))
	}
	return !slices.ContainsFunc(p.Nights, lacksType)
}
