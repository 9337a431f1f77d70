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

// seriesRoutes gives a change of many nights the same path suffix, permission and body as that of a single event.
func (a *API) seriesRoutes() []Route {
	const path = "/v1/events/{event_id}/series"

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

		// ShiftUntil gives each night its own end of the block, as far from that night's start as the request's end is from the
		// start of the event in the path.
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

func shareCalendar(c *Request, res Response) (Response, error) {
	if c.URL.Query().Has("unpublished") || engine.ConsistencyFrom(c.Context()) != engine.Stale {
		return private(res), nil
	}
	res.Header = http.Header{}
	shareBriefly(res.Header)
	return currentForKnownCallers(c, res)
}

type seriesChange struct {
	engine.SeriesChange
	file voucherList // zero unless vouchers change
}

var weekdayNames = []string{"sun", "mon", "tue", "wed", "thu", "fri", "sat"}

// readNightFilter reads the nights from the query, so that the audit log records them.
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

// readPatch reads a JSON merge patch of an event's settings. If-Match is left to package dispatch.
func readPatch(c *Request, body *request.Fields) (engine.EventChange, request.EventDocument) {
	patch := request.EventPatch(body)
	return engine.EventChange{
		EventID: c.Path("event_id"), IdempotencyKey: c.IdempotencyKey(), Change: patchChange(patch, body), Fingerprint: string(patch.Text()), Vouchers: patch.VoucherCodes(),
		Override: readOverride(c, body.Flag("override", false)),
	}, patch
}

func readSeriesSettings(c *Request, r *seriesChange) {
	const why = "differs from night to night: use it for one event at a time"
	body := c.BodyOf(request.MaxList)
	body.Forbid(why, "event_date", "show_time", "if_version")
	change, patch := readPatch(c, body)
	r.Settings = &change
	if patch["offsale_at"] != nil {
		body.Refuse("offsale_at", why+", or set offsale_before_seconds")
	}
}

// readEventCopy checks the scope after the patch has been applied, because it may name another venue.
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
	apply := change.Change
	change.Change = func(spec *engine.EventSpec) error {
		if err := apply(spec); err != nil {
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

// changeSeries returns a result for each night. A merge patch can only be checked against each night's settings, so a request
// that is invalid in the same way for all of them is turned into one error here.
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

func isSameBadRequest(problems []*problem.Problem) bool {
	for _, p := range problems {
		if p.Status != http.StatusBadRequest || p.Detail != problems[0].Detail {
			return false
		}
	}
	return len(problems) > 0
}
