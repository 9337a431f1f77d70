package boxoffice

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

func (w *Venues) Actions() map[string]func() error {
	return map[string]func() error{
		"store a chart": w.storeChart, "delete a chart": w.deleteChart, "set a quota": w.setQuota,
		"place": w.assign, "place too": w.assign, "place again": w.withEvent(w.assignAgain), "create": w.withEvent(w.create), "create too": w.withEvent(w.create),
		"sell": w.withEvent(w.sell), "grow": w.withEvent(w.grow), "delete": w.withEvent(w.delete), "delete too": w.withEvent(w.delete),
		"remove": w.withEvent(w.remove), "remove too": w.withEvent(w.remove), "activate": w.withEvent(w.activate),
		"save": w.saveDraft, "save again": w.saveAgain, "delete a draft": w.deleteDraft, "sweep": w.sweep,
		"time passes": func() error { w.now += int64(w.Roll(9)) * 3_600_000; return nil }, "restart": w.restart,
	}
}

// withEvent runs step on a recent event. That event may already be deleted, which tests a command that arrives late.
func (w *Venues) withEvent(step func(*venueEvent) error) func() error {
	return func() error {
		if len(w.all) == 0 {
			return nil
		}
		return step(property.Pick(w, w.all[max(0, len(w.all)-5):]...))
	}
}

// chartDocument returns a chart's only chunk. The number of seats identifies the version in the model.
func chartDocument(seats uint32) *shard.ChartChunk {
	data := fmt.Append(nil, "chart ", seats)
	sum := sha256.Sum256(data)
	return &shard.ChartChunk{Sum: sum, Blob: sum, Seats: seats, Size: uint32(len(data)), Data: data}
}

func inScope(by directory.Scope, venue string) bool {
	return len(by) == 0 || slices.Contains(by, venue)
}

// pickChart returns a caller, a chart's id, and the error if the id is not the caller's.
func (w *Venues) pickChart() (directory.Scope, string, error) {
	by, id := property.Pick(w, callerScopes...), property.Pick(w, slices.Sorted(maps.Keys(chartVenues))...)
	if !inScope(by, chartVenues[id]) {
		return by, id, directory.ErrForeignChart
	}
	return by, id, nil
}

func (w *Venues) storeChart() error {
	by, id, want := w.pickChart()
	doc := chartDocument(uint32(1 + w.Roll(3)))
	c := &directory.NameChart{ChartID: id, Sum: doc.Sum, By: by, Dated: property.OneIn(w, 2), Conditional: property.OneIn(w, 4)}
	var expected, current uint32 // seats; 0: no chart
	if versions := w.charts[id]; len(versions) > 0 {
		current = versions[len(versions)-1]
	}
	expected = uint32(w.Roll(4))
	if c.Conditional && expected > 0 {
		c.If = chartDocument(expected).Sum
	}
	conditionFails := c.Conditional && current != expected && current != doc.Seats
	if want == nil && conditionFails {
		want = directory.ErrChartReplaced
	}
	if want == nil && !slices.Contains(w.charts[id], doc.Seats) {
		want = w.exceeds(chartVenues[id], by, directory.Charts, 1)
	}
	if _, err := w.expect(directoryGroup, nil, doc); err != nil {
		return err
	}
	if want == nil {
		w.charts[id] = append(w.charts[id], doc.Seats)
	}
	_, err := w.expect(directoryGroup, want, c)
	return err
}

func (w *Venues) deleteChart() error {
	by, id, want := w.pickChart()
	c := &directory.DeleteChart{ChartID: id, By: by, OldVersions: property.OneIn(w, 2)}
	versions := w.charts[id]
	hasOnlyDraft := len(versions) == 0 && w.drafts[id] != nil
	deletesOnlyDraft := hasOnlyDraft && !c.OldVersions

	const anyVersion = 0
	inUse := func(seats uint32) bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(w.events)), func(e *venueEvent) bool {
			usesVersion := seats == anyVersion || e.assignment.Create.Chart == chartDocument(seats).Sum
			return e.assignment.ChartID == id && inScope(by, e.venue) && usesVersion
		})
	}
	switch {
	case want != nil:
	case len(versions) == 0 && !deletesOnlyDraft:
		want = directory.ErrUnknownChart
	case c.OldVersions:
		w.charts[id] = slices.DeleteFunc(slices.Clone(versions), func(v uint32) bool { return v != versions[len(versions)-1] && !inUse(v) })
	case inUse(anyVersion):
		want = directory.ErrChartInUse
	default:
		delete(w.charts, id)
		w.discard(id)
	}
	_, err := w.expect(directoryGroup, want, c)
	return err
}

func (w *Venues) setQuota() error {
	c := &directory.SetQuota{Venue: property.Pick(w, venueIDs...)}
	limits := directory.Amounts{}
	for r := range directory.Resources {
		limits[r] = w.limit(c.Venue, r)
		c.Limits[r] = directory.Unchanged
	}
	r := property.Pick(w, directory.Events, directory.Seats, directory.Charts)
	c.Limits[r] = property.Pick[int64](w, directory.Default, directory.Default, 1, 3)
	limits[r] = c.Limits[r]
	w.limits[c.Venue] = limits
	_, err := w.expect(directoryGroup, nil, c)
	return err
}

// assign begins the creation of an event. All events use the same series name, to test that unrelated organizers do not share a series.
func (w *Venues) assign() error {
	if len(w.charts) == 0 {
		return nil
	}
	by, chart := property.Pick(w, callerScopes...), property.Pick(w, slices.Sorted(maps.Keys(w.charts))...)
	e := &venueEvent{venue: property.Pick(w, venueIDs...)}
	if len(by) > 0 {
		e.venue = property.Pick(w, by...)
	}
	w.created++
	doc := chartDocument(w.charts[chart][len(w.charts[chart])-1])
	create := shard.CreateEvent{ID: fmt.Sprint(e.venue, ":", w.Roll(2)), Chart: doc.Sum, Epoch: [16]byte{w.created}, Secret: [32]byte{w.created}}
	e.assignment = directory.PlaceEvent{Series: "summer", ChartID: chart, Create: create, By: by}
	e.seats = int64(doc.Seats)
	return w.admit(e)
}

// assignAgain retries an assignment. It skips an event whose removal the directory has forgotten, because the retry would count
// as a new event.
func (w *Venues) assignAgain(e *venueEvent) error {
	var want error
	if e.removedAt != 0 {
		want = shard.ErrEventDeleted
		if e.removedAt+inventory.Retention <= w.now {
			return nil
		}
	}
	_, err := w.expect(directoryGroup, want, &e.assignment)
	return err
}

func (w *Venues) admit(e *venueEvent) error {
	id := e.assignment.Create.ID
	by := e.assignment.By
	want := shard.ErrEventExists
	if w.events[id] == nil {
		want = cmp.Or(w.exceeds(e.venue, by, directory.Events, 1), w.exceeds(e.venue, by, directory.Seats, e.seats))
	}
	if _, err := w.expect(directoryGroup, want, &e.assignment); err != nil || want != nil {
		return err
	}
	if slices.ContainsFunc(w.all, func(old *venueEvent) bool { return old.assignment.Create.ID == id }) {
		w.Seen["id used again"]++
	}
	e.nonce = w.directory().Listed(id).Nonce
	e.series = cmp.Or(w.seriesFor(e.venue, by), e)
	w.events[id] = e
	w.all = append(w.all, e)
	return nil
}

// seriesFor returns the first event of the series that a new event joins, or nil if it begins one.
func (w *Venues) seriesFor(venue string, by directory.Scope) *venueEvent {
	live := slices.DeleteFunc(slices.Clone(w.all), func(e *venueEvent) bool { return e.removedAt != 0 })
	if at := slices.IndexFunc(live, func(e *venueEvent) bool { return e.venue == venue }); at >= 0 {
		return live[at].series
	}

	for _, e := range live {
		members := slices.DeleteFunc(slices.Clone(live), func(other *venueEvent) bool { return other.series != e.series })
		if mayJoinSeries(members, venue, by) {
			w.Seen["tour"]++
			return e.series
		}
	}
	return nil
}

func mayJoinSeries(members []*venueEvent, venue string, by directory.Scope) bool {
	// For a caller with all venues, the creator of some event in the series must have been able to act for this venue.
	if len(by) == 0 {
		return slices.ContainsFunc(members, func(e *venueEvent) bool { return inScope(e.assignment.By, venue) })
	}

	// Any other caller must have all venues of the series in its scope.
	isForeign := func(e *venueEvent) bool { return !inScope(by, e.venue) }
	return !slices.ContainsFunc(members, isForeign)
}

func (w *Venues) create(e *venueEvent) error {
	if e.deleted {
		_, err := w.expect(eventsGroup, shard.ErrEventDeleted, &e.assignment.Create)
		return err
	}
	c := w.directory().Chart(e.assignment.Create.Chart)
	if _, err := w.expect(eventsGroup, nil, chartDocument(c.Seats)); err != nil {
		return err
	}
	out, err := w.expect(eventsGroup, nil, &e.assignment.Create)
	e.inGroup = true
	e.no = out.Event
	return err
}

// activate checks that a late activation of a removed event leaves alone a new event with the same id. The nonce tells the two apart.
func (w *Venues) activate(e *venueEvent) error {
	if !e.inGroup {
		return nil
	}
	if property.OneIn(w, 4) {
		return w.withdraw(e)
	}
	id := e.assignment.Create.ID
	var want error
	e.active = e.removedAt == 0 && !e.withdrawn
	if e.withdrawn {
		want = shard.ErrEventDeleted
	}
	if e.removedAt != 0 {
		want = shard.ErrUnknownEvent
		if w.events[id] != nil {
			w.Seen["late activation"]++
		}
	}
	_, err := w.expect(directoryGroup, want, &directory.ActivateEvent{EventID: id, Placement: e.nonce})
	return err
}

// withdraw checks that of a withdrawal and an activation only the first takes effect.
func (w *Venues) withdraw(e *venueEvent) error {
	var want error
	switch {
	case e.removedAt != 0:
		want = shard.ErrEventDeleted
	case e.active:
		want = shard.ErrEventExists
	default:
		e.withdrawn = true
	}
	_, err := w.expect(directoryGroup, want, &directory.WithdrawEvent{EventID: e.assignment.Create.ID, Placement: e.nonce})
	return err
}

func (w *Venues) sell(e *venueEvent) error {
	if !e.inGroup || e.booked {
		return nil
	}
	var want error
	if e.deleted {
		want = shard.ErrUnknownEvent
	}
	h, err := w.expect(eventsGroup, want, &shard.Hold{Event: e.no, Seats: []uint32{0}, TTL: inventory.MaxTTL, Holder: []byte("ada")})
	if err != nil || e.deleted {
		return err
	}
	e.booked = property.OneIn(w, 3)
	if e.booked {
		_, err = w.expect(eventsGroup, nil, &shard.Book{Event: e.no, Hold: h.Number})
	} else {
		_, err = w.expect(eventsGroup, nil, &shard.Release{Event: e.no, Hold: h.Number})
	}
	return err
}

// grow reserves more seats, as a change of chart does. With the larger amount, two venues of one API key can exceed their shared
// default quota.
func (w *Venues) grow(e *venueEvent) error {
	c := &directory.Reserve{By: e.assignment.By}
	c.ID = e.assignment.Create.ID
	c.Placement = e.nonce
	c.Seats = property.Pick[uint32](w, 3, 6_000_000)
	want := shard.ErrUnknownEvent
	if e.removedAt == 0 {
		want = w.exceeds(e.venue, c.By, directory.Seats, int64(c.Seats)-e.seats)
	}
	if want == nil {
		e.seats = max(e.seats, int64(c.Seats))
	}
	_, err := w.expect(directoryGroup, want, c)
	return err
}

func (w *Venues) delete(e *venueEvent) error {
	var want error
	switch {
	case !e.inGroup:
		want = shard.ErrUnknownEvent
	case e.booked:
		want = shard.ErrEventInUse
	default:
		e.deleted = true
	}
	_, err := w.expect(eventsGroup, want, &boxoffice.DeleteEvent{ID: e.assignment.Create.ID, Placement: e.nonce})
	return err
}

func (w *Venues) remove(e *venueEvent) error {
	if !e.deleted {
		return nil
	}
	if e.removedAt == 0 {
		e.removedAt = w.now
		delete(w.events, e.assignment.Create.ID)
	}
	_, err := w.expect(directoryGroup, nil, &directory.RemoveEvent{ID: e.assignment.Create.ID, Placement: e.nonce})
	return err
}
