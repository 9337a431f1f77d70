package catalog

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file builds an Event, the node's cached snapshot of one version of an event's settings, which variables call ref. The directory
// (Raft group 0) holds the event's "placement": which group has the event, and whether its creation is complete (Active). That group
// holds the settings.
//
// The public ids of holds and bookings are made with ciphers, which follow from the event's secret and its "eras", of which each
// restore from a backup begins a new one. A "plan" is the compact form of a chart that the log uses, and gives the seats their
// numbers.

// loadPlaced loads the event that this replica of the directory (group 0) has under an id.
func (c *Catalog) loadPlaced(ctx context.Context, id string) (*Event, error) {
	var placement *directory.Placement
	if err := c.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { placement = d.Placement(id) }); err != nil {
		return nil, err
	}
	if placement == nil {
		return nil, unknownEvent(id)
	}
	if !placement.Active {
		if err := c.finishInTurn(ctx, placement); errors.Is(err, shard.ErrEventDeleted) {
			return nil, unknownEvent(id)
		} else if err != nil {
			return nil, err
		}

		// The server runs a limited number of calls at once, and a call gives up its turn while it waits for the log, as Finish did.
		// Loading takes work for each seat, so wait for a turn again.
		if err := replicas.Resume(ctx); err != nil {
			return nil, err
		}
	}
	return c.load(ctx, placement)
}

// load reads an active event from its group and caches it. It starts again if the event's settings change meanwhile.
func (c *Catalog) load(ctx context.Context, p *directory.Placement) (*Event, error) {
	for {
		ref := &Event{Replicas: c.Replicas, Catalog: c, ID: p.Create.ID, Group: int(p.Group), Nonce: p.Nonce(), SeriesNo: p.SeriesNo}
		loaded, err := c.loadOnce(ctx, ref)
		if err == nil {
			ref = loaded
		}

		if ref.Version == 0 {
			return loaded, err // the settings could not even be read
		}
		if !ref.Stale() {
			return loaded, err
		}

		// The settings have changed since they were read. Try again even after an error, because the change may have freed the chart
		// that was needed.
		c.SettingsChanged(ref.Group, []uint32{ref.No}) // the change's own notification came before ref was cached
	}
}

// loadOnce fills in ref, which has only its placement so far, and caches it. If another goroutine has cached the event first, it
// returns that Event.
func (c *Catalog) loadOnce(ctx context.Context, ref *Event) (*Event, error) {
	// Read the settings from the group.
	var secret [32]byte
	var eras []inventory.Era
	if err := c.Replicas.RetryAfterCatchUp(ctx, ref.Group, func() error { return ref.readFromGroup(&secret, &eras) }); err != nil {
		return nil, err
	}
	if err := ref.findOverrides(); err != nil {
		return nil, err
	}

	// Derive what operations need: the ciphers of the event's ids, its chart and its prices.
	ref.Gated = ref.Settings.Rules().Gated
	ref.rank = rankOfSettings(ref.ID, &ref.Settings)
	var err error
	if ref.Settings.Series != "" {
		ref.rulesSum, err = ref.Settings.UndatedSum()
		if err != nil {
			return nil, err
		}
	}
	ref.Ciphers, err = publicid.NewCiphers(secret, eras)
	if err != nil {
		return nil, err
	}
	ref.Chart, err = c.Charts.Numbered(ref.Group, ref.ChartSum, ref.PlanSum)
	if err != nil {
		return nil, err
	}
	// Shown is the chart in the order in which it is drawn. Its Shape, the division into sections, is used to count contested claims
	// (Heat).
	ref.Shape, err = c.Charts.Shape(ref.Chart.Shown())
	if err != nil {
		return nil, err
	}
	ref.Scale = c.Charts.Scale(ref.Chart.Shown())
	ref.Attempts = c.Heat.Counter(ref.HeatKey(), ref.Shape)
	ref.Prices = newPriceList(&ref.Settings, ref.Chart)

	// Older holds keep the settings that they were made with, so those charts are needed too.
	ref.pastLists = make(pastPrices, len(ref.past))
	ref.pastCharts = make([]*chart.Index, len(ref.past))
	for i := range ref.past {
		ref.pastCharts[i], err = c.Charts.Numbered(ref.Group, ref.past[i].Chart, ref.past[i].Plan)
		if err != nil {
			return nil, err
		}
	}

	// Publish the event.
	actual, _ := c.events.LoadOrStore(ref.ID, ref)
	ref = actual.(*Event)
	c.byNo.Store(Key{ref.Group, ref.No}, ref)
	if err := c.Ready(); err != nil { // the engine may have called Forget in the meantime
		c.Forget()
		return nil, err
	}
	return ref, nil
}

// readFromGroup reads the event's settings and constants from its group. It sets secret and eras, which make the event's ciphers.
func (ref *Event) readFromGroup(secret *[32]byte, eras *[]inventory.Era) error {
	found := false
	deleted := false
	var meta []byte
	if err := ref.Replicas.Reader(ref.Group).ViewOffice(func(o *boxoffice.Office) {
		s := o.Seats()
		_, deleted = s.FindDeleted(ref.ID, ref.Nonce)
		if deleted {
			return
		}
		ref.No, found = s.Find(ref.ID)
		if found {
			ev := s.Head(ref.No)
			ref.Evicted = o.Archived(ref.No)
			ref.hasVoucherList = o.VoucherEntries(ref.No) > 0
			meta = ev.Meta()
			ref.Version = o.SettingsVersion(ref.No)
			ref.past = o.PastSettings(ref.No)
			ref.RawEpoch = ev.Epoch()
			ref.ChartSum = ev.Chart()
			ref.PlanSum = ev.PlanSum()
			ref.Created = ev.CreatedAt()
			ref.Offsale = ev.OffsaleAt()
			*secret = ev.Secret()
			*eras = ev.Eras()
		}
	}); err != nil {
		return err
	}

	if deleted {
		return unknownEvent(ref.ID)
	}
	if !found {
		return fmt.Errorf("%w: %s", replicas.ErrNotHere, ref.ID)
	}
	ref.Epoch, ref.ChartSHA = hex.EncodeToString(ref.RawEpoch[:]), hex.EncodeToString(ref.ChartSum[:])
	var err error
	ref.Settings, err = settings.Read(ref.ID, meta)
	return err
}

// findOverrides sets OverridesVouchers if a voucher code in the event's settings is also in its separate list of vouchers.
func (ref *Event) findOverrides() error {
	if len(ref.Settings.Vouchers) == 0 || !ref.hasVoucherList {
		return nil
	}
	g := ref.Replicas.Reader(ref.Group)
	defer g.Pin(ref.No)() // keeps the event in memory until the read is over
	return g.ViewOffice(func(o *boxoffice.Office) {
		for code := range ref.Settings.Vouchers {
			_, ref.OverridesVouchers = o.Voucher(ref.No, code)
			if ref.OverridesVouchers {
				return
			}
		}
	})
}
