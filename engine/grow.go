package engine

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// ChartChange moves an event to another chart, or to the one that its chart id stands for now.
type ChartChange struct {
	EventID string
	ChartID string
	// Renamed has the new ids of seats and areas by their ids until now. All others are known by their ids: one that the new
	// chart lacks is taken out.
	Renamed map[string]string
	// Prices are by category name, for categories of the new chart. All others keep theirs.
	Prices         map[string]Money
	IfVersion      uint32 // the Event.SettingsVersion that the change is for; 0: any
	IdempotencyKey string // as in EventSpec; a repeated request is answered with the event as it is then
}

// ChangeChart gives an event another chart, also while people buy. Holds and bookings keep their seats and what they cost. The
// event gets a new Epoch, because its seats are numbered anew: read the seat map again. Errors: ErrUnknownEvent,
// ErrUnknownChart, *InvalidError, ErrSettingsChanged, ErrTooManyChanges, ErrEventCancelled, those of idempotency keys, and those of consensus. If
// the chart lacks seats that are held, booked or for resale, the error is a *SeatsUnavailableError that lists them, and nothing has
// changed. It also lists the areas that would be smaller than what is held and booked there, with how many places are left.
func (e *Engine) ChangeChart(ctx context.Context, r ChartChange) (Event, error) {
	if err := e.check(ctx); err != nil {
		return Event{}, err
	}
	if err := checkOptionalText("Idempotency-Key", r.IdempotencyKey); err != nil {
		return Event{}, err
	}
	if err := e.replicas.AwaitVersion(ctx, raftfsm.BoxOfficeVersion, "charts of events on sale"); err != nil {
		return Event{}, err
	}
	var warnings []chart.Problem
	var err error
	for range changeTries {
		warnings, err = e.tryChart(ctx, &r)
		if !errors.Is(err, boxoffice.ErrChartChanged) && (!errors.Is(err, ErrSettingsChanged) || r.IfVersion != 0) {
			break
		}
	}
	if err != nil {
		return Event{}, err
	}
	ev, err := e.Event(ctx, r.EventID)
	if err != nil {
		return Event{}, replicas.Applied(err)
	}
	ev.Warnings = warnings
	return ev, nil
}

// tryChart changes the chart of the event as this replica has it, once it has caught up. It returns warnings about prices.
func (e *Engine) tryChart(ctx context.Context, r *ChartChange) ([]chart.Problem, error) {
	ref, err := e.newestEvent(ctx, r.EventID)
	if err != nil {
		return nil, err
	}
	said, err := json.Marshal([]any{r.ChartID, r.Renamed, r.Prices, r.IfVersion})
	if err != nil {
		return nil, err
	}
	cmd := &boxoffice.ChangeChart{Event: ref.no, IfVersion: ref.version, From: ref.planSum}
	if cmd.Key, err = officeKey(ctx, "chart", ref, r.IdempotencyKey, string(said)); err != nil {
		return nil, err
	}
	if _, err := rand.Read(cmd.Epoch[:]); err != nil {
		return nil, err
	}
	if known, err := e.wasAnswered(ref, &cmd.Key); known || err != nil {
		return nil, err
	}
	if r.IfVersion != 0 && r.IfVersion != ref.version {
		return nil, ErrSettingsChanged
	}
	if cmd.Chart, err = e.catalogue.chartSum(ctx, r.ChartID, ""); err != nil {
		return nil, err
	}
	x, err := e.growChart(ctx, ref, r, cmd)
	if err != nil {
		return nil, err
	}
	next := ref.settings.onChart(r, x)
	if err := next.fitPrices(x.Shown()); err != nil {
		return nil, err
	}
	if err := e.creator.checkCharges(next.pricing()); err != nil {
		return nil, err
	}
	if cmd.Meta, err = json.Marshal(next); err != nil {
		return nil, err
	}
	if len(cmd.Meta) > inventory.MaxMetaLen {
		return nil, &InvalidError{"prices", "the event's settings are too large"}
	}
	cmd.Priced = !ref.settings.samePrices(next) || !sameCategories(ref.chart, x)
	if _, err := e.changeInOffice(ctx, ref, "charts of events on sale", cmd); err != nil {
		return nil, err
	}
	return next.doubtfulPrices(x.Shown().Chart()), nil
}

// growChart writes the chart with its plan to the event's group, and returns the chart by number.
func (e *Engine) growChart(ctx context.Context, ref *eventRef, r *ChartChange, cmd *boxoffice.ChangeChart) (x *chart.Index, err error) {
	cmd.Plan, x, err = e.charts.Grow(ctx, ref.group, ref.chartSum, ref.planSum, cmd.Chart, r.Renamed)
	switch {
	case errors.Is(err, chart.ErrBadRename):
		return nil, &InvalidError{"renamed", err.Error()}
	case errors.Is(err, chart.ErrTooMany):
		return nil, &InvalidError{"chart_id", err.Error()}
	case err == nil && x == nil:
		return nil, &InvalidError{"chart_id", "has too many sections, categories or areas for an event that is on sale, with those that it had before"}
	}
	return x, err
}

// onChart returns the settings for an event that moves to a chart, given by number. Prices of what the chart lacks are left out.
func (s *settings) onChart(r *ChartChange, x *chart.Index) *settings {
	next := *s
	next.EventSpec = s.clone()
	next.ChartID = r.ChartID
	fit := func(prices map[string]Money) map[string]Money {
		prices = maps.Clone(prices)
		maps.DeleteFunc(prices, func(category string, _ Money) bool {
			return !slices.ContainsFunc(x.Shown().Chart().Categories, func(c chart.Category) bool { return c.Name == category })
		})
		return prices
	}
	fitTypes := func(types map[string]map[string]Money) map[string]map[string]Money {
		types = maps.Clone(types)
		for name, prices := range types {
			types[name] = fit(prices)
		}
		return types
	}
	next.TicketTypes = fitTypes(s.TicketTypes)
	for channel, c := range next.ChannelPrices {
		next.ChannelPrices[channel] = ChannelPrices{Prices: fit(c.Prices), TicketTypes: fitTypes(c.TicketTypes)}
	}
	next.renameSeatPrices(r.Renamed, x)
	if next.Prices = fit(s.Prices); next.Prices == nil && len(r.Prices) > 0 {
		next.Prices = make(map[string]Money)
	}
	maps.Copy(next.Prices, r.Prices)
	return &next
}

// renameSeatPrices gives the prices of single seats the ids that these have in a chart.
func (s *settings) renameSeatPrices(renamed map[string]string, x *chart.Index) {
	old := s.SeatPrices
	if old == nil {
		return
	}
	s.SeatPrices = make(map[string]SeatPrice, len(old))
	for id, price := range old {
		if _, stays := x.Find(id); stays && renamed[id] == "" {
			s.SeatPrices[id] = price
		}
	}
	for was, is := range renamed { // last, because a seat may get the id of one that was taken out
		delete(s.SeatPrices, is)
		if price, ok := old[was]; ok {
			s.SeatPrices[is] = price
		}
	}
}

// sameCategories reports whether all seats and areas of the old chart have the same categories in the new one, both given by
// number.
func sameCategories(old, x *chart.Index) bool {
	for n := range uint32(old.Len()) {
		if old.Category(n) != x.Category(n) {
			return false
		}
	}
	for n := range old.Areas() {
		if old.Areas()[n].Category != x.Areas()[n].Category {
			return false
		}
	}
	return true
}

// viewEvent reads an event's seats. It calls read with the eventRef that has the event's present chart, and returns it.
func (e *Engine) viewEvent(ctx context.Context, ref *eventRef, read func(*eventRef, *inventory.Event)) (*eventRef, error) {
	for {
		same := false
		err := e.replicas.Reader(ref.group).View(func(s *shard.State) {
			ev := s.Event(ref.no)
			if same = ev.Epoch() == ref.rawEpoch; same {
				read(ref, ev)
			}
		})
		if err != nil || same {
			return ref, err
		}
		if ref, err = e.catalogue.newer(ctx, ref); err != nil {
			return nil, err
		}
	}
}

// knowing returns the eventRef whose chart has these seats and places, and the codes. That is r, unless the event has moved to
// another chart since r was read. If this replica has not heard of that yet, knowing waits. If the engine ends meanwhile, the
// codes that nobody can name any more are left out.
func (r *eventRef) knowing(codes []uint32) (*eventRef, []uint32) {
	for r.lacks(codes) {
		newer, err := r.from.eventByNumber(context.Background(), r.group, r.no)
		if err != nil {
			return r, slices.DeleteFunc(slices.Clone(codes), func(c uint32) bool { return r.lacks([]uint32{c}) })
		}
		if newer == r {
			time.Sleep(time.Millisecond)
		}
		r = newer
	}
	return r, codes
}

func (r *eventRef) lacks(codes []uint32) bool {
	for _, c := range codes {
		no, _, area := inventory.SplitCode(c)
		if area && int(no) >= len(r.chart.Areas()) || !area && int(c) >= r.chart.Len() {
			return true
		}
	}
	return false
}

// cursor returns the event's present epoch and version.
func (e *Engine) cursor(ref *eventRef) (c Cursor, err error) {
	var epoch [16]byte
	err = e.replicas.Reader(ref.group).View(func(s *shard.State) {
		ev := s.Event(ref.no)
		epoch, c.Version = ev.Epoch(), ev.Version()
	})
	if c.Epoch = ref.epoch; epoch != ref.rawEpoch {
		c.Epoch = hex.EncodeToString(epoch[:])
	}
	return c, err
}

// byPlace converts a packed map whose seats are in the order of their numbers to one in chart order.
func (ref *eventRef) byPlace(packed []byte) []byte {
	x := ref.chart
	if x.Shown() == x {
		return packed
	}
	out := make([]byte, (x.Shown().Len()+3)/4)
	for place := range uint32(x.Shown().Len()) {
		n := x.Number(place)
		out[place>>2] |= packed[n>>2] >> (2 * (n & 3)) & 3 << (2 * (place & 3))
	}
	return out
}

// changesByPlace converts changes in the order of the seats' numbers to ones in chart order.
func (ref *eventRef) changesByPlace(raw []inventory.Change) []SeatChange {
	out := make([]SeatChange, 0, len(raw))
	for _, c := range raw {
		if place := ref.chart.Place(c.Seat); place != chart.NoSeat {
			out = append(out, SeatChange{Seat: place, Status: SeatStatus(c.Status)})
		}
	}
	if ref.chart.Shown() != ref.chart {
		slices.SortFunc(out, func(a, b SeatChange) int { return cmp.Compare(a.Seat, b.Seat) })
	}
	return out
}
