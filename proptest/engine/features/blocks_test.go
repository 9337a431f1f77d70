package features

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/proptest/internal/property"
)

// block is a seat, or some places of an area, that is off general sale. Its reason is unique, and so is its channel if it has one.
type block struct {
	place           *place
	quantity        int
	reason, channel string
	until           time.Time // zero: it has no end
}

// blockedNight is a night with its blocks, the oldest first. The rest of the model does not know them, so nothing is sold meanwhile.
type blockedNight struct {
	*world
	n      *night
	blocks []*block
	starts time.Time
}

// TestFeaturesOfBlocks changes the chart, date and time zone of a night with sales. Each block stays as it is, or a warning names it.
func TestFeaturesOfBlocks(t *testing.T) {
	t.Parallel()
	cases := property.Once("lost: seat", "lost: area", "lost: channel", "renamed: seat", "renamed: area", "renamed: channel",
		"recognized: seat", "recognized: area", "recognized: channel",
		"left behind: seat", "left behind: area", "left behind: channel", "ended: seat", "ended: area", "ended: channel", "restore")
	property.Seeds(t, 3, 30, cases, inWorld(t, func(w *world) error {
		w.open()
		for range 3 {
			w.buy()
		}
		b := &blockedNight{world: w, n: w.nights[0], starts: must(w.e.Event(staff, w.nights[0].id)).StartsAt}
		for i := range 50 {
			property.Pick(w, b.block, b.block, b.block, b.changeIDs, b.changeIDs, b.changeStart, w.advanceTime, w.retry)()
			if i == 40 && property.OneIn(w, 3) {
				w.reopen()
			}
			b.verifyBlocks()
		}
		for _, one := range b.blocks {
			r := b.request(one)
			r.Unblock = true
			if !one.place.isArea() {
				r.Channel = ""
			}
			must(w.e.Block(staff, r))
		}
		return w.Verify()
	}))
}

func (b *blockedNight) at(p *place) []*block {
	return where(b.blocks, func(one *block) bool { return one.place == p })
}

func (b *blockedNight) onSale(p *place) int {
	free := b.n.free(p)
	for _, one := range b.at(p) {
		free -= one.quantity
	}
	return free
}

func (b *blockedNight) request(one *block) engine.BlockRequest {
	r := engine.BlockRequest{EventID: b.n.id, Reason: one.reason, Channel: one.channel, IdempotencyKey: b.unique("block")}
	r.SeatIDs, r.Areas = b.n.layout.request(slices.Repeat([]*ticket{{place: one.place}}, one.quantity))
	return r
}

func (b *blockedNight) block() {
	p, ok := pick(b, where(b.n.layout.places(), func(p *place) bool { return p.channel == "" && !p.whole && b.onSale(p) > 0 }))
	if !ok {
		return
	}
	one := &block{place: p, quantity: 1 + b.Roll(b.onSale(p)), reason: b.unique("reason"), channel: property.Pick(b, "", b.unique("channel"))}
	r := b.request(one)
	if one.channel != "" {
		r.ChannelKey = "key of " + one.channel
		r.AllowGuessable = true
	}
	if lasts := property.Pick(b, 0, 7*time.Minute, 20*time.Hour); lasts > 0 {
		one.until = b.clock.Now().Add(lasts).Truncate(time.Second).UTC()
		r.Until = one.until.Format(time.RFC3339)
	}
	b.log("block", r)
	must(b.e.Block(staff, r))
	b.blocks = append(b.blocks, one)
}

// changeIDs gives some places new ids. Their blocks follow whether or not the request lists them as renamed, unless the places are
// missing from a chart in between.
func (b *blockedNight) changeIDs() {
	r := engine.ChartChange{EventID: b.n.id, Renamed: make(map[string]string), IdempotencyKey: b.unique("key")}
	var lost []*block
	returning := layout{}
	for _, p := range pickSome(b, b.n.layout.places()) {
		id := b.unique(p.name)
		isUnsold := p.channel == "" && countPlaces(b.n.tickets)[p] == 0
		switch {
		case isUnsold && property.OneIn(b, 2):
			lost = append(lost, b.at(p)...)
			returning[p] = id
			delete(b.n.layout, p)
			continue
		case isUnsold && property.OneIn(b, 2):
			b.count("recognized", b.at(p))
		default:
			r.Renamed[b.n.layout[p]] = id
			b.count("renamed", b.at(p))
		}
		b.n.layout[p] = id
	}
	r.ChartID = b.store(b.n.layout.chart(b.n.names))
	preview := must(b.e.PreviewChartChange(staff, r))
	needWarnings(preview.Warnings, lost)
	need(preview.NeedsOverride || len(lost) == 0, "the move needs no override to lose %v", lost)
	if preview.NeedsOverride {
		_, err := b.e.ChangeChart(staff, r)
		same(engine.Code(err), "bad_request", "a move with losses")
		r.IdempotencyKey = b.unique("key")
		r.Override = true
	}
	ev, _ := send(staff, b.world, "change of chart", (*engine.Engine).ChangeChart, r, nil)
	needWarnings(ev.Warnings, lost)
	b.count("lost", lost)
	b.blocks = without(b.blocks, lost)
	if len(returning) > 0 {
		maps.Copy(b.n.layout, returning)
		must(b.e.ChangeChart(staff, engine.ChartChange{EventID: b.n.id, ChartID: b.store(b.n.layout.chart(b.n.names))}))
	}
}

// changeStart moves the night to an earlier or a later day. Sometimes it corrects the time zone, and then changes it back, since the
// auditor knows only one.
func (b *blockedNight) changeStart() {
	date := property.Pick(b, "2030-05-13", "2030-05-20", "2030-12-20")
	for _, name := range []string{property.Pick(b, zone, "Asia/Tokyo"), zone} {
		b.log("new start", date+" "+name)
		ev := b.changeEvent(b.n, func(s *engine.EventSpec) {
			s.EventDate = date
			s.Timezone = name
		})
		starts := must(time.ParseInLocation(time.DateTime, date+" 20:00:00", must(time.LoadLocation(name))))
		timed := where(b.blocks, func(one *block) bool { return !one.until.IsZero() && !starts.Equal(b.starts) })
		needWarnings(ev.Warnings, timed)
		b.count("left behind", timed)
		b.n.offsale = starts.Add(4 * time.Hour)
		b.starts = starts
		same([2]int64{ev.StartsAt.Unix(), ev.OffsaleAt.Unix()}, [2]int64{starts.Unix(), b.n.offsale.Unix()}, "the start and the end of sale")
	}
}

// needWarnings requires a warning with the name and size of each of these blocks, and none about another block.
func needWarnings(warnings []chart.Problem, blocks []*block) {
	warnings = where(warnings, func(p chart.Problem) bool { return p.Where == "blocks" || strings.HasPrefix(p.Where, "channels.") })
	same(len(warnings), len(blocks), "the number of", warnings)
	for _, one := range blocks {
		need(slices.ContainsFunc(warnings, func(p chart.Problem) bool {
			return strings.Contains(p.Problem, `"`+cmp.Or(one.channel, one.reason)+`"`) && strings.Contains(p.Problem, fmt.Sprintf(" %d s", one.quantity))
		}), "%v does not name %+v", warnings, *one)
	}
}

func (b *blockedNight) verifyBlocks() {
	b.catchUp()
	over := where(b.blocks, func(one *block) bool { return !one.until.IsZero() && b.isPast(one.until) })
	b.count("ended", over)
	b.blocks = without(b.blocks, over)
	got := make(map[string]block)
	for _, g := range must(b.e.Blocks(staff, b.n.id)).Items {
		one := block{quantity: len(g.SeatIDs), reason: g.Reason, channel: g.Channel}
		if len(g.Areas) > 0 {
			one.place = b.n.layout.find(g.Areas[0].AreaID)
			one.quantity = g.Areas[0].Quantity
		} else {
			one.place = b.n.layout.find(g.SeatIDs[0])
		}
		if g.Until != nil {
			one.until = g.Until.UTC()
		}
		got[g.Reason] = one
	}
	same(got[""].quantity, 3, "the seats of the fan club")
	same(len(got)-1, len(b.blocks), "the number of blocks")
	for _, one := range b.blocks {
		same(got[one.reason], *one, "the block", one.reason)
	}
}

func (b *blockedNight) count(what string, blocks []*block) {
	for _, one := range blocks {
		for kind, is := range map[string]bool{"seat": !one.place.isArea(), "area": one.place.isArea(), "channel": one.channel != ""} {
			if is {
				b.seen[what+": "+kind]++
			}
		}
	}
}
