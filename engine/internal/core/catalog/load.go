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

		// The server runs a limited number of calls at once, and this one gave up its turn while Finish waited for the log.
		// Loading takes work for each seat, so wait for a turn again.
		if err := replicas.Resume(ctx); err != nil {
			return nil, err
		}
	}
	return c.load(ctx, placement)
}

// load reads and caches an event. It starts again if the settings change meanwhile.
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

		// Try again even after an error, because the change of settings may have freed the chart that was needed.
		c.SettingsChanged(ref.Group, []uint32{ref.No}) // the change's own notification came before ref was cached
	}
}

// loadOnce fills in ref and caches it. If another goroutine has cached the event first, it returns that Event.
func (c *Catalog) loadOnce(ctx context.Context, ref *Event) (*Event, error) {
	var secret [32]byte
	var eras []inventory.Era
	if err := c.Replicas.RetryAfterCatchUp(ctx, ref.Group, func() error { return ref.readFromGroup(&secret, &eras) }); err != nil {
		return nil, err
	}
	if err := ref.findOverrides(); err != nil {
		return nil, err
	}

	ref.Gated = ref.Settings.Rules().Gated
	ref.rank = rankOfSettings(ref.ID, &ref.Settings)
	ref.hasPrices = ref.Settings.HasPrices()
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

	actual, _ := c.events.LoadOrStore(ref.ID, ref)
	ref = actual.(*Event)
	c.byNo.Store(Key{ref.Group, ref.No}, ref)
	if err := c.Ready(); err != nil { // the engine may have called Forget in the meantime
		c.Forget()
		return nil, err
	}
	return ref, nil
}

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
			ref.Cancelled = o.IsCancelled(ref.No)
			ref.RawEpoch = MapEpoch(ev.Epoch(), ref.Cancelled)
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

func (ref *Event) findOverrides() error {
	if len(ref.Settings.Vouchers) == 0 || !ref.hasVoucherList {
		return nil
	}
	g := ref.Replicas.Reader(ref.Group)
	defer g.Pin(ref.No)()
	return g.ViewOffice(func(o *boxoffice.Office) {
		for code := range ref.Settings.Vouchers {
			_, ref.OverridesVouchers = o.Voucher(ref.No, code)
			if ref.OverridesVouchers {
				return
			}
		}
	})
}
