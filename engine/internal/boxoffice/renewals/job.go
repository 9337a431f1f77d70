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

const (
	pollInterval = 250 * time.Millisecond
	retryBackoff = 5 * time.Second
	// seatsAtOnce is for one command, over all nights. Applying it takes about a millisecond.
	seatsAtOnce = 512
	// bytesAtOnce leaves room in a command for one more subscriber, and for the terms.
	bytesAtOnce = boxoffice.MaxCommand / 4
)

var errStopped = errors.New("the deadline has passed, or the package is no longer on offer")

// round is one attempt to complete a round of a campaign. It needs no cursor: the log knows who is settled.
type round struct {
	boxoffice.Campaign
	catalog *catalog.Catalog
	group   int
	number  uint32 // of the campaign
}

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

// findPackage returns the new season's package, or errStopped if no night is left or the deadline has passed.
func (r *round) findPackage(ctx context.Context) (*catalog.Package, error) {
	for _, no := range r.Nights {
		ref, err := r.catalog.ByNumber(ctx, r.group, no)
		if errors.Is(err, shard.ErrUnknownEvent) {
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

	for i, ref := range pkg.Nights {
		cmd.Terms.Events = append(cmd.Terms.Events, boxoffice.EventTerms{Event: ref.No, Settings: ref.Version, Package: pkg.Share(i)})
	}
	return left, r.commit(ctx, cmd)
}

// plan gives a Reason to each place that the settings or the charts rule out. The state machine later checks which seats are free.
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

// resolve returns the code of one of last season's places in each night's chart, or a Reason.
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

// offersType reports whether all nights sell a ticket type. A sale that has yet to begin counts, because renewals come before the
// public sale.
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
