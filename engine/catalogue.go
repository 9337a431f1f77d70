package engine

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/engine/internal/chartstore"
	"github.com/usherhq/usher/engine/internal/floorplan"
	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/engine/saga"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// eventRef has an event's settings, and what follows from them. They are read once, so that claims work with numbers in place
// of names. When the settings change, the catalogue makes a new eventRef. Of an old one only attempts, routing and room change.
type eventRef struct {
	replicas   *replicas.Set
	from       *catalogue
	id         string
	group      int
	no         uint32
	epoch      string
	rawEpoch   [16]byte
	created    int64
	offsale    int64 // unix ms; 0: the sale has no end
	settings   settings
	version    uint32                   // of the settings, from 1
	past       []boxoffice.PastSettings // earlier settings that holds were made with, the oldest first
	gated      bool                     // a claim needs an admission token
	chart      *chart.Index             // by the numbers that seats have in the log; chart.Shown is in chart order
	shape      *heat.Shape              // of chart.Shown
	scale      *floorplan.Scale         // likewise
	attempts   *heat.Counter
	chartSum   [32]byte
	chartSHA   string   // chartSum in hex
	planSum    [32]byte // hash of the seating plan
	ciphers    publicid.Ciphers
	list       *priceList
	pastLists  pastPrices     // as in past
	pastCharts []*chart.Index // likewise, by number
	routing    eventRouting
	room       atomic.Pointer[eventRoom] // see roomOf
}

// catalogue finds events by their ids and by those of their holds, bookings and checkouts. It caches the
// events' constants.
type catalogue struct {
	replicas *replicas.Set
	charts   *chartstore.Store
	heat     *heat.Heat
	ready    func() error                                      // returns nil once the engine is ready
	finish   func(context.Context, *directory.Placement) error // completes an event whose creation was interrupted

	events sync.Map // event id → *eventRef
	byNo   sync.Map // eventNo → *eventRef

	changedDates changedDates
}

// forget clears all caches.
func (c *catalogue) forget() {
	c.events.Clear()
	c.byNo.Clear()
	c.changedDates.forget()
	c.charts.Forget()
}

// settingsChanged forgets events whose settings have changed in a group; nil: all events of the group. It is called while no
// entry is applied, and does not block.
func (c *catalogue) settingsChanged(group int, events []uint32) {
	for _, no := range events {
		if ref, ok := c.byNo.LoadAndDelete(eventNo{group, no}); ok {
			c.events.Delete(ref.(*eventRef).id)
		}
	}
	if events != nil {
		return
	}
	c.byNo.Range(func(k, ref any) bool {
		if k.(eventNo).group == group {
			c.byNo.Delete(k)
			c.events.Delete(ref.(*eventRef).id)
		}
		return true
	})
}

// newer returns the event of an eventRef that the caller has found to be out of date. The catalogue itself hears of changes only
// at the end of a batch of entries.
func (c *catalogue) newer(ctx context.Context, old *eventRef) (*eventRef, error) {
	c.events.CompareAndDelete(old.id, old)
	c.byNo.CompareAndDelete(eventNo{old.group, old.no}, old)
	return c.event(ctx, old.id)
}

type eventNo struct {
	group int
	no    uint32
}

// cached returns an event if it is in the cache, and otherwise nil.
func (c *catalogue) cached(id string) *eventRef {
	known, _ := c.events.Load(id)
	ref, _ := known.(*eventRef)
	return ref
}

// event finds an event by its id. If the event's creation was interrupted, event completes it.
func (c *catalogue) event(ctx context.Context, id string) (*eventRef, error) {
	if ref := c.cached(id); ref != nil {
		return ref, nil
	}
	if id == "" {
		return nil, missing("event_id", ErrUnknownEvent)
	}
	// Only a ready engine puts events into the cache.
	if err := c.ready(); err != nil {
		return nil, err
	}
	p, err := c.placement(ctx, id)
	if err != nil {
		return nil, err
	}
	if !p.Active {
		if err := c.finish(ctx, p); err != nil {
			return nil, err
		}
	}
	return c.load(ctx, p)
}

// placement returns an event's entry in the directory, or ErrUnknownEvent.
func (c *catalogue) placement(ctx context.Context, id string) (p *directory.Placement, err error) {
	err = c.replicas.RetryAfterCatchUp(ctx, 0, func() error {
		if err := c.replicas.Reader(0).ViewDirectory(func(d *directory.Directory) { p = d.Placement(id) }); err != nil {
			return err
		}
		if p == nil {
			return fmt.Errorf("%w: %s", ErrUnknownEvent, id)
		}
		return nil
	})
	return p, err
}

// all returns all events in the directory, also those not yet completely created.
func (c *catalogue) all() (all []*directory.Listed, err error) {
	viewErr := c.replicas.Reader(0).ViewDirectory(func(d *directory.Directory) { all = d.Events() })
	return all, viewErr
}

// eventByNumber finds an event by its group and number. The ids of holds and bookings contain both.
func (c *catalogue) eventByNumber(ctx context.Context, group int, no uint32) (*eventRef, error) {
	if ref, ok := c.byNo.Load(eventNo{group, no}); ok {
		return ref.(*eventRef), nil
	}
	if err := c.ready(); err != nil {
		return nil, err
	}
	if group < 1 || group >= c.replicas.Groups() {
		return nil, ErrUnknownEvent
	}
	var id string
	err := c.replicas.RetryAfterCatchUp(ctx, group, func() error {
		if err := c.replicas.Reader(group).View(func(s *shard.State) {
			if ev := s.Event(no); ev != nil {
				id = ev.ID()
			}
		}); err != nil {
			return err
		}
		if id == "" {
			return ErrUnknownEvent
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return c.event(ctx, id)
}

// load reads an active event from its group, and again if its settings change meanwhile.
func (c *catalogue) load(ctx context.Context, p *directory.Placement) (*eventRef, error) {
	for {
		ref, err := c.loadOnce(ctx, p)
		if err != nil {
			return nil, err
		}
		version := uint32(0)
		if err := c.replicas.Reader(ref.group).ViewOffice(func(o *boxoffice.Office) { version = o.SettingsVersion(ref.no) }); err != nil {
			return nil, err
		}
		if version == ref.version {
			return ref, nil
		}
		c.settingsChanged(ref.group, []uint32{ref.no}) // the change came before ref was in the cache
	}
}

func (c *catalogue) loadOnce(ctx context.Context, p *directory.Placement) (*eventRef, error) {
	ref := &eventRef{replicas: c.replicas, from: c, id: p.Create.ID, group: int(p.Group)}
	var secret [32]byte
	var eras []inventory.Era
	if err := c.replicas.RetryAfterCatchUp(ctx, ref.group, ref.fromGroup(c.replicas, &secret, &eras)); err != nil {
		return nil, err
	}
	ref.gated = ref.settings.WaitingRoom != nil || ref.settings.Strategy == ModeQueue
	var err error
	if ref.ciphers, err = publicid.NewCiphers(secret, eras); err != nil {
		return nil, err
	}
	if ref.chart, err = c.charts.Numbered(ref.group, ref.chartSum, ref.planSum); err != nil {
		return nil, err
	}
	if ref.shape, err = c.charts.Shape(ref.chart.Shown()); err != nil {
		return nil, err
	}
	ref.scale = c.charts.Scale(ref.chart.Shown())
	ref.attempts = c.heat.Counter(ref.heatKey(), ref.shape)
	ref.list, ref.pastLists = newPriceList(&ref.settings, ref.chart), make(pastPrices, len(ref.past))
	ref.pastCharts = make([]*chart.Index, len(ref.past))
	for i := range ref.past {
		if ref.pastCharts[i], err = c.charts.Numbered(ref.group, ref.past[i].Chart, ref.past[i].Plan); err != nil {
			return nil, err
		}
	}
	actual, _ := c.events.LoadOrStore(ref.id, ref)
	ref = actual.(*eventRef)
	c.byNo.Store(eventNo{ref.group, ref.no}, ref)
	if err := c.ready(); err != nil { // the engine may have called forget in the meantime
		c.forget()
		return nil, err
	}
	return ref, nil
}

// fromGroup returns a function that reads the event's constants from its group.
func (ref *eventRef) fromGroup(set *replicas.Set, secret *[32]byte, eras *[]inventory.Era) func() error {
	return func() error {
		found := false
		var meta []byte
		if err := set.Reader(ref.group).ViewOffice(func(o *boxoffice.Office) {
			s := o.Seats()
			if ref.no, found = s.Find(ref.id); found {
				ev := s.Event(ref.no)
				meta, ref.version, ref.past = ev.Meta(), o.SettingsVersion(ref.no), o.PastSettings(ref.no)
				ref.rawEpoch, ref.chartSum, ref.planSum, ref.created = ev.Epoch(), ev.Chart(), ev.PlanSum(), ev.CreatedAt()
				ref.offsale = ev.OffsaleAt()
				*secret, *eras = ev.Secret(), ev.Eras()
			}
		}); err != nil {
			return err
		}
		if !found {
			return fmt.Errorf("%w: %s", replicas.ErrNotHere, ref.id)
		}
		ref.epoch, ref.chartSHA = hex.EncodeToString(ref.rawEpoch[:]), hex.EncodeToString(ref.chartSum[:])
		var err error
		ref.settings, err = readSettings(ref.id, meta)
		return err
	}
}

// places splits codes of the log into seat ids and areas.
func (r *eventRef) places(codes []uint32) (ids []string, areas []AreaRequest) {
	r, codes = r.knowing(codes)
	ids = make([]string, 0, len(codes))
	for _, c := range codes {
		if no, n, ok := inventory.SplitCode(c); ok {
			areas = append(areas, AreaRequest{AreaID: r.chart.Areas()[no].AreaID, Quantity: int(n)})
		} else {
			ids = append(ids, r.chart.ID(c))
		}
	}
	return ids, areas
}

// ids returns the ids of seats.
func (r *eventRef) ids(seats []uint32) []string {
	r, seats = r.knowing(seats)
	out := make([]string, len(seats))
	for i, s := range seats {
		out[i] = r.chart.ID(s)
	}
	return out
}

func (r *eventRef) holdID(number uint32) string {
	return r.ciphers.ID(publicid.Hold, r.group, r.no, number)
}

func (r *eventRef) bookingID(number uint32) string {
	return r.ciphers.ID(publicid.Booking, r.group, r.no, number)
}

// find resolves an id of this kind. unknown is the error for a forged or malformed id.
func (c *catalogue) find(ctx context.Context, kind publicid.Kind, id string, unknown error) (*eventRef, uint32, error) {
	raw, ok := publicid.Parse(kind, id)
	switch {
	case id == "":
		return nil, 0, missing(kind.Field(), unknown)
	case !ok:
		return nil, 0, unknown
	}
	ref, err := c.eventByNumber(ctx, raw.Group, raw.Event)
	if errors.Is(err, ErrUnknownEvent) || err == nil && !raw.MadeWith(&ref.ciphers) {
		return nil, 0, unknown
	}
	return ref, raw.Number, err
}

// findCheckout returns the checkout of a charge, or ErrUnknownHold. If the checkout's record is gone, the
// result comes from the booking and has Number 0.
func (c *catalogue) findCheckout(ctx context.Context, charge string) (*eventRef, *shard.CheckoutInfo, error) {
	hold, try, ok := saga.ParseChargeKey(charge)
	if !ok {
		return nil, nil, ErrUnknownHold
	}
	ref, n, err := c.find(ctx, publicid.Hold, hold, ErrUnknownHold)
	if err != nil {
		return nil, nil, err
	}
	var info shard.CheckoutInfo
	look := func() error {
		found := false
		if err := c.replicas.Reader(ref.group).View(func(s *shard.State) {
			if info, found = s.CheckoutTry(ref.no, n, try); found {
				return
			}
			if h, _ := s.Event(ref.no).HoldInfo(n); h.State == inventory.HoldBooked {
				info, found = s.CheckoutOfBooking(ref.no, h.Booking), true // the checkout's record is gone
			}
		}); err != nil {
			return err
		}
		if !found {
			return ErrUnknownHold
		}
		return nil
	}
	if err := c.replicas.RetryAfterCatchUp(ctx, ref.group, look); err != nil {
		return nil, nil, err
	}
	return ref, &info, nil
}

// channelHash returns the form of a channel's key in the log. Nobody can get the key from the log.
func channelHash(eventID, key string) [16]byte { return halfSum("channel", eventID, key) }

// chartSum returns the SHA-256 of a chart, found by its id and, if given, its hash in hex.
func (c *catalogue) chartSum(ctx context.Context, chartID, hexSum string) (sum [32]byte, err error) {
	if err := c.ready(); err != nil {
		return sum, err
	}
	return c.charts.Find(ctx, chartID, hexSum)
}

// ChartInfo describes a stored chart.
type ChartInfo struct {
	ChartID    string `json:"chart_id"`
	Seats      int    `json:"seats"`
	Sections   int    `json:"sections"`
	Categories int    `json:"categories"`
	Areas      int    `json:"areas"`
	SHA256     string `json:"sha256"` // hex, of the canonical JSON
}

// PutChart validates a chart and stores it under chartID, in place of an earlier one; existing events keep
// their chart. Before that it adds a layout if the chart has none, and sorts the seats of each row by
// position (chart.Arrange); both change c. created is false if chartID already has this very chart. The
// error for an invalid chart is a *chart.BadChart with every problem.
func (e *Engine) PutChart(ctx context.Context, chartID string, c *chart.Chart) (info ChartInfo, created bool, err error) {
	if err := e.check(ctx); err != nil {
		return ChartInfo{}, false, err
	}
	canonical, sum, err := prepareChart(chartID, c)
	if err != nil {
		return info, false, err
	}
	if c.HasWhole() {
		if err := e.replicas.AwaitVersion(ctx, raftfsm.BoxOfficeVersion, "charts with tables that are sold whole"); err != nil {
			return info, false, err
		}
	}
	if len(c.Views) > 0 || len(c.Floors()) > 0 { // an older node refuses fields that it does not know, and could not sell the chart
		if err := e.replicas.AwaitVersion(ctx, raftfsm.FloorsVersion, "charts with floors or views"); err != nil {
			return info, false, err
		}
	}
	if err := e.charts.Send(ctx, 0, chartstore.Pack(sum, uint32(c.Seats()), canonical)); err != nil {
		return info, false, err
	}
	r := propose.NewRequest()
	r.Cmd = &directory.NameChart{ChartID: chartID, Sum: sum}
	res, err := e.replicas.Propose(ctx, 0, r, true)
	if err == nil {
		err = res.Err
	}
	return chartInfo(chartID, c, sum), res.Changed() > 0, err
}

// CheckChart does what PutChart does except for storing the chart, and needs no engine. It returns the same
// info, and the same error for a chart that can never be stored. It changes c as PutChart does.
func CheckChart(chartID string, c *chart.Chart) (ChartInfo, error) {
	_, sum, err := prepareChart(chartID, c)
	if err != nil {
		return ChartInfo{}, err
	}
	return chartInfo(chartID, c, sum), nil
}

// prepareChart validates a chart, adds a layout, sorts its rows, and returns its canonical JSON with the
// SHA-256.
func prepareChart(chartID string, c *chart.Chart) (canonical []byte, sum [32]byte, err error) {
	if !chart.IsID(chartID) {
		return nil, sum, badID("chart_id", chartID)
	}
	if c == nil {
		return nil, sum, &InvalidError{"chart", "is nil"}
	}
	if err := c.Validate(); err != nil {
		return nil, sum, err
	}
	c.Layout()
	c.Arrange()
	canonical = c.Encode()
	return canonical, chart.Sum(canonical), nil
}

func chartInfo(id string, c *chart.Chart, sum [32]byte) ChartInfo {
	return ChartInfo{
		ChartID: id, Seats: c.Seats(), Sections: len(c.Sections), Categories: len(c.Categories),
		Areas: len(c.Areas), SHA256: hex.EncodeToString(sum[:]),
	}
}

// Chart returns the canonical JSON of the chart that chartID names now or, with sha256 (hex), of an earlier
// one with this id. The caller may change the bytes. Errors: ErrUnknownChart, those of reads.
func (e *Engine) Chart(ctx context.Context, chartID, sha256 string) (canonical []byte, info ChartInfo, err error) {
	info, sum, err := e.findChart(ctx, chartID, sha256)
	if err != nil {
		return nil, info, err
	}
	canonical, err = e.charts.Document(sum)
	return canonical, info, err
}

// FindChart is Chart without the document, which it does not read.
func (e *Engine) FindChart(ctx context.Context, chartID, sha256 string) (ChartInfo, error) {
	info, _, err := e.findChart(ctx, chartID, sha256)
	return info, err
}

func (e *Engine) findChart(ctx context.Context, chartID, sha256 string) (info ChartInfo, sum [32]byte, err error) {
	if err := e.check(ctx); err != nil {
		return info, sum, err
	}
	if chartID == "" {
		return info, sum, missing("chart_id", ErrUnknownChart)
	}
	if sum, err = e.catalogue.chartSum(ctx, chartID, sha256); err != nil {
		return info, sum, err
	}
	x, err := e.charts.Index(sum)
	if err != nil {
		return info, sum, err
	}
	return chartInfo(chartID, x.Chart(), sum), sum, nil
}
