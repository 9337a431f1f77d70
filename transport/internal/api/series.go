package api

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/scope"
)

// This file defines the routes for a series: events that belong together, such as the run of a play. Each event is a night. The
// routes return the series' calendar, apply one change to many nights, and copy an event.

// seriesRoutes returns the routes of a series. A route that changes many nights has the same path suffix, permission and body as
// the route that changes a single event.
func (a *API) seriesRoutes() []Route {
	const path = "/v1/events/{event_id}/series"

	// change defines a route that selects nights by the query, and calls read to decode what to do to them.
	change := func(method, rest string, permission access.Right, read func(*Request, *seriesChange)) Route {
		return dispatch.Define(method, path+rest, permission, scope.Event, func(c *Request) seriesChange {
			r := readNightFilter(c)
			read(c, &r)
			return r
		}, a.changeSeries, dispatch.OK).Costly()
	}
	return []Route{
		dispatch.Define("GET", path, access.See, scope.None, readCalendarQuery, a.Backend.Office.Calendar, dispatch.OK).Costly().Then(shareCalendar),
		change("PATCH", "", access.Make, readSeriesSettings),

		// This route blocks seats on many nights. ShiftUntil gives each night its own end of the block. For example, if the request's end
		// is two hours before the event in the path starts, each night's block ends two hours before that night starts.
		change("POST", "/seats", access.Run, func(c *Request, r *seriesChange) {
			r.ShiftUntil = c.Query().Flag("shift_until")
			r.Block = new(readBlock(c))
		}),
		change("POST", "/vouchers", access.Make, func(c *Request, r *seriesChange) {
			vouchers := a.readNewVouchers(c)
			r.file = vouchers.voucherList
			r.AddVouchers = &vouchers.request
		}).Long(),
		change("POST", "/vouchers/withdraw", access.Make, func(c *Request, r *seriesChange) {
			vouchers := readOldVouchers(c)
			r.file = vouchers.voucherList
			r.WithdrawVouchers = &vouchers.request
		}).Long(),
		dispatch.Define("POST", "/v1/events/{event_id}/copy", access.Make, scope.Event, readEventCopy, a.Engine.CopyEvent, eventCreated).Costly(),
	}
}

func readCalendarQuery(c *Request) boxoffice.CalendarQuery {
	c.Consistency()
	q := c.Query()
	r := boxoffice.CalendarQuery{EventID: c.Path("event_id"), From: q.Text("from"), To: q.Text("to"), Unpublished: q.Flag("unpublished")}
	r.After, r.Limit = q.Page()
	return r
}

// shareCalendar lets shared caches keep a calendar for a second, unless it includes unpublished events, asks for more than the default
// consistency (engine.Stale), or is for a caller with credentials.
func shareCalendar(c *Request, res Response) (Response, error) {
	if c.URL.Query().Has("unpublished") || engine.ConsistencyFrom(c.Context()) != engine.Stale {
		return private(res), nil
	}
	res.Header = http.Header{}
	shareBriefly(res.Header)
	return currentForKnownCallers(c, res)
}

// seriesChange is the decoded form of a change of many nights.
type seriesChange struct {
	engine.SeriesChange
	file voucherList // the uploaded list, for its warnings and to locate errors; zero unless vouchers change
}

var weekdayNames = []string{"sun", "mon", "tue", "wed", "thu", "fri", "sat"}

// readNightFilter begins a seriesChange with the nights that it applies to. They are selected in the query, so that the audit log
// records them.
func readNightFilter(c *Request) (r seriesChange) {
	q := c.Query()
	r.Nights = engine.NightFilter{EventIDs: q.Texts("night"), From: q.Text("from"), To: q.Text("to"), ShowTime: q.Text("show_time")}
	for _, name := range q.Texts("weekday") {
		day := slices.Index(weekdayNames, name)
		r.Nights.Weekdays = append(r.Nights.Weekdays, time.Weekday(day))
		if day < 0 {
			q.Refuse("weekday", "must be one of "+request.Joined(weekdayNames))
		}
	}
	r.DryRun = q.Flag("dry_run")
	if r.DryRun {
		c.SkipAudit()
	}
	return r
}

// readPatch reads a JSON merge patch of the settings of {event_id}. It returns the change that applies the patch, and the patch
// itself, whose fields the caller can examine. The change does not check If-Match, which is left to package dispatch.
func readPatch(c *Request, body *request.Fields) (engine.EventChange, request.EventDocument) {
	patch := request.EventPatch(body)
	return engine.EventChange{
		EventID: c.Path("event_id"), IdempotencyKey: c.IdempotencyKey(), Change: patch.Apply, Fingerprint: string(patch.Text()), Vouchers: patch.VoucherCodes(),
	}, patch
}

// readSeriesSettings decodes a patch of the settings of many nights. It rejects the settings that differ from night to night.
func readSeriesSettings(c *Request, r *seriesChange) {
	const why = "differs from night to night: use it for one event at a time"
	body := c.BodyOf(request.MaxList)
	body.Forbid(why, "event_date", "show_time", "if_version")
	change, patch := readPatch(c, body)
	change.Override = readOverride(c, body.Flag("override", false))
	r.Settings = &change
	if patch["offsale_at"] != nil {
		body.Refuse("offsale_at", why+", or set offsale_before_seconds")
	}
}

// readEventCopy decodes a request to copy an event. The body patches the copy's settings, and must give its date. The patch may
// name another venue, so the scope is checked once it has been applied.
func readEventCopy(c *Request) engine.EventCopy {
	body := c.BodyOf(request.MaxList)
	caller := c.Caller.Identity
	change, patch := readPatch(c, body)
	if patch["event_date"] == nil {
		body.Refuse("event_date", "is missing")
	}
	withoutRoom := body.Flag("without_waiting_room", false)
	if withoutRoom && patch["waiting_room"] == nil {
		patch["waiting_room"] = nil // removes the source's
		change.Fingerprint = string(patch.Text())
	}
	change.Change = func(spec *engine.EventSpec) error {
		if err := patch.Apply(spec); err != nil {
			return err
		}
		spec.WithoutWaitingRoom = withoutRoom
		return scope.CheckVenues(caller, spec.VenueID)
	}
	return engine.EventCopy{EventChange: change, WithoutBlocks: !body.Flag("copy_blocks", true), WithoutVouchers: !body.Flag("copy_vouchers", true)}
}

// changedSeries is a result with problem documents in place of errors.
type changedSeries struct {
	engine.SeriesResult
	Items    []changedNight  `json:"items"`
	Warnings []chart.Problem `json:"warnings,omitempty"`
}

type changedNight struct {
	engine.NightResult
	Error json.RawMessage `json:"error,omitempty"`
}

// changeSeries applies a change to the selected nights, and returns a result for each. A merge patch can only be checked against
// each night's settings, so an invalid request fails night by night. If it fails in the same way for every night, changeSeries
// returns that as one error.
func (a *API) changeSeries(ctx context.Context, r seriesChange) (changedSeries, error) {
	res, err := a.Engine.ChangeSeries(ctx, r.SeriesChange)
	out := changedSeries{SeriesResult: res, Warnings: r.file.Warnings}
	var problems []*problem.Problem
	anySucceeded := false
	for _, night := range res.Items {
		item := changedNight{NightResult: night}
		if night.Err != nil {
			p := problem.Of(r.file.Explain(night.Err))
			if p.Status == http.StatusInternalServerError { // so that it is logged
				return out, night.Err
			}
			item.Error = p.Body(engine.OutcomeNotApplied)
			problems = append(problems, p)
		} else if night.Status != engine.ChangeSkipped {
			anySucceeded = true
		}
		out.Items = append(out.Items, item)
	}
	if !anySucceeded && isSameBadRequest(problems) {
		return out, problems[len(problems)-1]
	}
	return out, err
}

// isSameBadRequest reports whether there are problems, and all of them are a 400 with the same detail.
func isSameBadRequest(problems []*problem.Problem) bool {
	for _, p := range problems {
		if p.Status != http.StatusBadRequest || p.Detail != problems[0].Detail {
			return false
		}
	}
	return len(problems) > 0
}
