package engine

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/events"
	"github.com/usherhq/usher/engine/internal/boxoffice/vouchers"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/inventory"
)

// A copy takes several writes: it is created unpublished, gets the source's blocks and vouchers, and is then published. Each
// write has an idempotency key that is derived from the request, so a retry continues where an earlier attempt stopped.
//
// A call gives up its turn (see serving.Pauser) while it waits for a commit, so the copier calls replicas.Resume after each write.

// EventCopy creates an event from another one.
type EventCopy struct {
	// EventChange names the source. Its Change gives the copy a date, and may change any other setting. It may be called twice.
	EventChange
	WithoutBlocks   bool // leaves out blocks, and the seats and places of channels
	WithoutVouchers bool // leaves out the source's vouchers
}

// CopyEvent creates an event with the settings, blocks, channels and vouchers of another one, on the current version of its chart.
// The ends of blocks move with the start, and so does OffsaleAt unless Change alters it. Other times stay, but a new OnsaleAt drops
// the presales. Channels get unknown keys unless Change gives them one, since only hashes are stored. A voucher with a limit on its
// uses or tickets is copied only if that limit counts for both events together, or if Vouchers names it.
//
// If the chart lacks places that are blocked or in a channel, a copy at the same venue is rejected with the subcode
// invalid.DropsSettings, unless it has Override or WithoutBlocks.
//
// A copy at another venue has the time zone of that venue's events. The copy of a night without a waiting room joins that of its
// series, as any new event does.
//
// The copy is unpublished until it is complete, and stays so if it rejects a block or the vouchers. Event.Warnings says what it
// lacks. A retry with the idempotency key completes it. Errors: ErrUnknownEvent, ErrSettingsChanged, and those of CreateEvent.
func (eng *Engine) CopyEvent(ctx context.Context, r EventCopy) (Event, error) {
	e := instanceOf(eng)
	source, _, err := e.find(ctx, catalog.EventID(r.EventID), input.Required("change", r.Change != nil), input.CheckOptionalText("Idempotency-Key", r.IdempotencyKey))
	if err == nil {
		source, err = e.catalog.Current(ctx, source)
	}
	if err != nil {
		return Event{}, err
	}
	if source.Settings.IsStock() {
		return Event{}, input.Invalid("event_id", "is a stock, which cannot be copied: an adjustment creates another")
	}
	if r.IfVersion != 0 && r.IfVersion != source.Version {
		return Event{}, ErrSettingsChanged
	}

	// The steps need a key even if the caller gave none.
	c := eventCopier{EventCopy: r, eng: eng, source: source}
	c.IdempotencyKey = cmp.Or(r.IdempotencyKey, rand.Text())
	if err := c.prepare(ctx); err != nil {
		return Event{}, err
	}
	if err := c.check(ctx); err != nil {
		return Event{}, err
	}
	ctx = txn.Resumable(ctx) // only a retry with the same key can complete a copy whose step was rejected
	id, err := c.create(ctx)
	if err != nil {
		return Event{}, err
	}
	ev, err := c.complete(ctx, id)
	if err != nil {
		return Event{}, replicas.MaybeApplied(err)
	}
	ev.Warnings = c.warnings
	return ev, nil
}

type eventCopier struct {
	EventCopy
	eng    *Engine
	source *catalog.Event

	// prepare sets these fields.
	spec      settings.Spec
	inSpec    map[string]Voucher // the vouchers that Change was given; copyVouchers copies the others
	leftOut   int                // vouchers with limits that the copy does not get
	sameSeats []string           // the channels that get the seats and places that they have in the source

	warnings   []chart.Problem
	incomplete bool // a block or the vouchers were rejected, so the copy stays unpublished
}

// key returns the idempotency key of one write. It hashes the whole request, so ErrIdempotencyMismatch can only mean that the
// source has changed since an earlier attempt.
func (c *eventCopier) key(step ...any) string {
	return fmt.Sprintf("%x", input.HalfFingerprint(c.IdempotencyKey, c.EventID, c.Fingerprint, fmt.Sprint(c.WithoutBlocks, c.WithoutVouchers), fmt.Sprintf("%#v", step)))
}

func (c *eventCopier) warn(where, format string, args ...any) {
	c.warnings = append(c.warnings, chart.Problem{Where: where, Problem: fmt.Sprintf(format, args...)})
}

func (c *eventCopier) prepare(ctx context.Context) (err error) {
	original := &c.source.Settings
	spec := &c.spec
	if !c.WithoutVouchers {
		_, c.inSpec, err = vouchers.Begin(ctx, c.source, c.Vouchers)
		if err != nil {
			return err
		}
	}
	channels, err := c.applyChange(original.Timezone)
	if err != nil {
		return err
	}
	if err := c.adaptZone(ctx); err != nil {
		return err
	}
	if original.WaitingRoom != nil && spec.WaitingRoom == nil { // the caller has removed the room, so the series must not bring it back
		spec.WithoutWaitingRoom = true
	}

	for code, v := range spec.Vouchers {
		spec.Vouchers[code] = c.scoped(v)
		_, isInherited := c.inSpec[code]
		isNamed := slices.ContainsFunc(c.Vouchers, func(named string) bool { return pricing.Code(named) == code })
		if isInherited && !isNamed && c.wouldServeTwice(v) {
			delete(spec.Vouchers, code)
			c.leftOut++
		}
	}
	if spec.Limits != nil && spec.Limits.IsEmpty() {
		spec.Limits = nil
	}
	end := original.OffsaleAt
	keptEnd := end != nil && spec.OffsaleAt != nil && spec.OffsaleAt.Equal(*end)
	if keptEnd {
		spec.OffsaleAt = new(movedWithStart(*end, &original.Spec, spec))
	}
	c.adaptChannels(channels)
	return nil
}

// applyChange sets c.spec to the source's settings in zone, as changed by the caller. It returns the source's channels.
func (c *eventCopier) applyChange(zone string) (channels []string, err error) {
	c.spec, err = events.SpecOf(c.source)
	if err != nil {
		return nil, err
	}
	channels = input.SortedKeys(c.spec.Channels)
	c.spec.IDSuffix = 0
	c.spec.Timezone = zone
	c.spec.Vouchers = maps.Clone(c.inSpec)
	if err := c.Change((*EventSpec)(&c.spec)); err != nil {
		return nil, err
	}
	c.spec.Timezone = cmp.Or(c.spec.Timezone, zone)
	return channels, nil
}

// adaptZone gives a copy at another venue the time zone of that venue's events, unless the caller names one. Change is applied again,
// because it may convert local times, and because only a second result shows whether it names the source's zone or merely keeps it.
func (c *eventCopier) adaptZone(ctx context.Context) error {
	original := &c.source.Settings
	if c.spec.VenueID == original.VenueID || c.spec.Timezone != original.Timezone {
		return nil
	}
	const directoryGroup = 0
	e := instanceOf(c.eng)
	if err := e.replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable); err != nil {
		return err
	}
	zones, err := e.events.ZonesOf(c.spec.VenueID)
	other := slices.IndexFunc(zones, func(zone string) bool { return zone != original.Timezone })
	if err != nil || other < 0 {
		return err
	}
	if _, err := c.applyChange(zones[other]); err != nil || c.spec.Timezone == original.Timezone {
		return err
	}
	return events.RequireOneZone(zones)
}

func (c *eventCopier) adaptChannels(sourceChannels []string) {
	original := &c.source.Settings
	spec := &c.spec
	sameSale := spec.OnsaleAt != nil && (&settings.Settings{Spec: *spec}).Onsale() == original.Onsale()
	for _, name := range sourceChannels {
		channel, kept := spec.Channels[name]
		if !kept {
			continue
		}
		if channel.Key == "" {
			channel.Key = rand.Text()
			c.warn("channels."+name+".key", "cannot be copied: set a key, unless only the counter and buyers' tokens use the channel")
		}
		if channel.SeatIDs == nil && channel.Sections == nil {
			channel.SeatIDs = []string{}
			c.sameSeats = append(c.sameSeats, name)
		}

		// If the sale begins at another time, drop an unchanged presale, whose old start could open the copy at once.
		if p := channel.Presale; p != nil && *p == original.Presales[name] && !sameSale {
			channel.Presale = nil
			c.warn("channels."+name+".presale", "was not copied, because the sale begins at once or at another time")
		}
		spec.Channels[name] = channel
	}
}

// check rejects a copy that would give away what the source does not. It lets a retry complete an existing copy.
func (c *eventCopier) check(ctx context.Context) error {
	refusal := cmp.Or(events.CheckNewSecrets(&c.spec, c.inSpec), c.checkBlocksFit(ctx))
	if !replicas.IsRejection(refusal) {
		return refusal
	}
	_, err := instanceOf(c.eng).catalog.Event(ctx, (&settings.Settings{Spec: c.spec}).EventID())
	if errors.Is(err, ErrUnknownEvent) {
		return refusal
	}
	return err
}

// checkBlocksFit accepts any chart at another venue, whose places cannot be those of the source under new names.
func (c *eventCopier) checkBlocksFit(ctx context.Context) error {
	if c.WithoutBlocks || c.Override || c.spec.ChartID == "" || c.spec.VenueID != c.source.Settings.VenueID {
		return nil
	}
	blocks, err := c.blocksToCopy(ctx)
	if err != nil || len(blocks) == 0 {
		return err
	}
	e := instanceOf(c.eng)
	sum, err := e.catalog.ChartForEvent(ctx, c.spec.ChartID, "")
	if err != nil {
		return err
	}
	index, err := e.charts.Index(sum)
	if err != nil {
		return err
	}
	newIDs := c.source.Chart.Successors(index)
	var missing []string
	for i := range blocks {
		_, _, lacking := blockedOnChart(&blocks[i], index, newIDs)
		missing = append(missing, lacking...)
	}
	if len(missing) == 0 {
		return nil
	}
	return input.Refused(invalid.DropsSettings, "chart_id", "%s. Move the source to this chart first, or set override to copy without them", lackingPlaces(missing))
}

func lackingPlaces(ids []string) string {
	return fmt.Sprintf("the chart lacks %d of the seats and areas that are off general sale in the source: %s", len(ids), strings.Join(firstOf(ids, maxPerNight), ", "))
}

// create creates the copy unpublished, or finds that of an earlier attempt.
func (c *eventCopier) create(ctx context.Context) (string, error) {
	spec := c.spec
	spec.Unpublished = true
	spec.AllowGuessable = true // check has seen which vouchers are inherited
	spec.IdempotencyKey = c.key()
	ev, err := c.eng.CreateEvent(ctx, EventSpec(spec))
	c.warnings = append(ev.Warnings, c.warnings...)
	switch {
	case errors.Is(err, ErrIdempotencyMismatch): // An earlier attempt has created the copy, and the source has changed since.
		return (&settings.Settings{Spec: spec}).EventID(), nil
	case err != nil && OutcomeOf(err) == OutcomeApplied: // only this step was applied, not the whole copy
		return "", replicas.MaybeApplied(err)
	}
	return ev.EventID, err
}

// complete copies the contents, and ends by raising the settings' version above 1. A retry leaves a copy of such a version alone,
// even after the steps' idempotency keys have expired.
func (c *eventCopier) complete(ctx context.Context, id string) (Event, error) {
	if err := replicas.Resume(ctx); err != nil {
		return Event{}, err
	}
	e := instanceOf(c.eng)
	ref, err := e.catalog.Event(ctx, id)
	if err == nil {
		ref, err = e.catalog.Current(ctx, ref)
	}
	if err != nil {
		return Event{}, err
	}

	if ref.Version == 1 {
		if err := c.copyContents(ctx, ref); err != nil {
			return Event{}, err
		}
	}

	if ref.Version > 1 || c.incomplete {
		return e.describe(ctx, ref, txn.Fresh, addChannelCounts)
	}
	return c.eng.ChangeEvent(ctx, EventChange{EventID: id, IdempotencyKey: c.key(), Change: func(s *EventSpec) error {
		s.Unpublished = c.spec.Unpublished
		return nil
	}})
}

func (c *eventCopier) copyContents(ctx context.Context, ref *catalog.Event) error {
	if !c.WithoutBlocks {
		if err := c.copyBlocks(ctx, ref); err != nil {
			return err
		}
	}
	if c.WithoutVouchers {
		return nil
	}
	return c.copyVouchers(ctx, ref)
}

// afterStep turns a step's rejection into a warning, and resumes the call.
func (c *eventCopier) afterStep(ctx context.Context, where string, err error) error {
	if replicas.IsRejection(err) {
		c.warn(where, "not all were copied, so the event stays unpublished: %s", strings.TrimPrefix(err.Error(), "usher: "))
		c.incomplete = true
		err = nil
	}
	return cmp.Or(err, replicas.Resume(ctx))
}

// blocksToCopy returns the source's blocks that apply to the copy, with their ends there.
func (c *eventCopier) blocksToCopy(ctx context.Context) (blocks []BlockGroup, _ error) {
	list, err := c.eng.Blocks(ctx, c.EventID)
	for _, block := range list.Items {
		if block.Channel != "" && !slices.Contains(c.sameSeats, block.Channel) {
			continue
		}
		if block.Until != nil {
			block.Until = new(movedWithStart(*block.Until, &c.source.Settings.Spec, &c.spec))
			if !block.Until.After(instanceOf(c.eng).cfg.Clock.Wall()) {
				continue
			}
		}
		blocks = append(blocks, block)
	}
	return blocks, err
}

func (c *eventCopier) copyBlocks(ctx context.Context, ref *catalog.Event) error {
	blocks, err := c.blocksToCopy(ctx)
	newIDs := c.source.Chart.Successors(ref.Chart)
	var missing []string
	for _, block := range blocks {
		request := BlockRequest{EventID: ref.ID, Reason: block.Reason, Channel: block.Channel}
		if block.Until != nil {
			request.Until = block.Until.Format(time.RFC3339Nano)
		}
		seats, areas, lacking := blockedOnChart(&block, ref.Chart, newIDs)
		missing = append(missing, lacking...)
		request.Areas = areas
		if err := c.blockInChunks(ctx, request, seats); err != nil {
			return err
		}
	}
	if len(missing) > 0 {
		c.warn("blocks", "%s", lackingPlaces(missing))
	}
	return err
}

// blockedOnChart maps a block to another chart. newIDs has the ids that differ from the source's.
func blockedOnChart(block *BlockGroup, index *chart.Index, newIDs map[string]string) (seats []string, areas []AreaRequest, missing []string) {
	for _, id := range block.SeatIDs {
		id = cmp.Or(newIDs[id], id)
		if _, has := index.Find(id); has {
			seats = append(seats, id)
		} else {
			missing = append(missing, id)
		}
	}
	for _, a := range block.Areas {
		a.AreaID = cmp.Or(newIDs[a.AreaID], a.AreaID)
		if _, has := index.FindArea(a.AreaID); has {
			areas = append(areas, AreaRequest{AreaID: a.AreaID, Quantity: a.Quantity})
		} else {
			missing = append(missing, a.AreaID)
		}
	}
	return seats, areas, missing
}

// blockInChunks uses several commands if the seats exceed the limit of one. The areas go with the first.
func (c *eventCopier) blockInChunks(ctx context.Context, request BlockRequest, seats []string) error {
	for chunk := 0; len(seats)+len(request.Areas) > 0; chunk++ {
		request.IdempotencyKey = c.key(request.Channel, request.Reason, request.Until, chunk)
		request.SeatIDs = seats[:min(len(seats), inventory.MaxBlockSeats)]
		_, err := c.eng.Block(ctx, request)
		if err = c.afterStep(ctx, "blocks", err); err != nil {
			return err
		}
		seats = seats[len(request.SeatIDs):]
		request.Areas = nil
	}
	return nil
}

// scoped clears a voucher's Scope "series" if the copy has no series, because the copy would reject such a voucher.
func (c *eventCopier) scoped(v Voucher) Voucher {
	if c.spec.Series == "" && v.Scope == "series" {
		v.Scope = ""
	}
	return v
}

// wouldServeTwice reports whether the copy would grant a voucher's limited uses or tickets a second time.
func (c *eventCopier) wouldServeTwice(v Voucher) bool {
	original := &c.source.Settings
	sharesCounts := v.Scope == "series" && c.spec.Series == original.Series && c.spec.VenueID == original.VenueID
	return v.Uses+v.Tickets > 0 && !sharesCounts
}

// copyVouchers adds the source's vouchers that Change was not given.
func (c *eventCopier) copyVouchers(ctx context.Context, ref *catalog.Event) error {
	var list []pricing.CodedVoucher
	q := VoucherQuery{EventID: c.EventID}
	for {
		page, err := c.eng.ListVouchers(ctx, q)
		if err != nil {
			return err
		}
		for _, v := range page.Items {
			_, decided := c.inSpec[v.Code]
			switch {
			case decided:
				continue
			case c.wouldServeTwice(v.Voucher):
				c.leftOut++
			default:
				list = append(list, pricing.CodedVoucher{Code: v.Code, Voucher: c.scoped(v.Voucher)})
			}
		}
		if page.Next == "" {
			break
		}
		q.After = page.Next
	}
	if c.leftOut > 0 {
		c.warn("vouchers", "those with limits were not copied (%d): to share a limit, give them the scope series. To grant it again, name them in vouchers", c.leftOut)
	}
	_, err := c.eng.AddVouchers(ctx, VoucherAddition{EventID: ref.ID, List: list, AllowGuessable: true}) // adding them again changes nothing
	return c.afterStep(ctx, "vouchers", err)
}
