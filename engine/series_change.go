package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/mailing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/engine/preview"
	"github.com/usherhq/usher/engine/pricing"
)

// A change of a series is not atomic: once a night has been changed, the outcome of a failed call is unknown.

const (
	// MaxChangedNights is how many events one SeriesChange may select, besides those that it skips.
	MaxChangedNights = 20_000
	// MaxSeriesChange bounds the size of a result. If a change selects up to this many events, each reports up to 50 differences
	// and 50 warnings. If it selects more, each reports fewer.
	MaxSeriesChange = 1000
)

// SeriesChange applies one operation to several events of a series, its nights.
type SeriesChange struct {
	// Exactly one of these four is set. Its EventID is any event of the series, which is changed only if Nights selects it.
	Settings         *EventChange       // Change gets each night's own settings; IfVersion must be 0
	Block            *BlockRequest      // see also ShiftUntil
	AddVouchers      *VoucherAddition   // generated codes are the same on all nights; at most MaxVouchers, counted for each night
	WithdrawVouchers *VoucherWithdrawal // with the same limit

	Nights NightFilter // the zero value selects all that are to come
	// ShiftUntil moves the end of a block with each night's start, so that it is as far from that start as Block.Until is from
	// the start of Block.EventID.
	ShiftUntil bool
	DryRun     bool // changes nothing, and returns what would happen. It does not check quotas
}

// NightFilter selects the events of a series that match all its fields. Past ones are selected only with EventIDs or From.
type NightFilter struct {
	EventIDs []string       // empty: any
	From     string         // YYYY-MM-DD, inclusive
	To       string         // YYYY-MM-DD, inclusive
	Weekdays []time.Weekday // empty: any
	ShowTime string         // HH:MM; empty: any
}

// SeriesResult says what a SeriesChange has done to each night.
type SeriesResult struct {
	Series   string                 `json:"series"`
	DryRun   bool                   `json:"dry_run,omitempty"` // as in the request
	Rejected int                    `json:"rejected"`          // how many of Items are ChangeRejected
	Made     []pricing.CodedVoucher `json:"made,omitempty"`    // the vouchers that got a generated code; none in a dry run
	Items    []NightResult          `json:"items"`             // by date
}

// ChangeStatus says whether a night takes a SeriesChange.
type ChangeStatus string

// The values of ChangeStatus.
const (
	ChangeApplied  ChangeStatus = "applied"      // also if the night already was as requested
	ChangePossible ChangeStatus = "would_change" // in a dry run
	ChangeNeedless ChangeStatus = "unchanged"    // in a dry run: the night already is as requested
	ChangeSkipped  ChangeStatus = "skipped"      // see NightResult.Reason
	ChangeRejected ChangeStatus = "rejected"     // see NightResult.Err
)

// NightResult is the result of a SeriesChange for one event.
type NightResult struct {
	EventID   string       `json:"event_id"`
	EventDate string       `json:"event_date"`
	ShowTime  string       `json:"show_time,omitempty"`
	Status    ChangeStatus `json:"status"`
	// Reason says why a night is skipped: "out_of_scope" of the caller, "cancelled", or "past" if it has begun and sells no more.
	Reason string `json:"reason,omitempty"`
	Err    error  `json:"-"` // that of the operation on this event alone; it lists at most 50 seats
	// Changed counts the seats and places that leave or return to general sale, the vouchers, or the differences of a dry run.
	Changed  int                  `json:"changed,omitempty"`
	Changes  []preview.Difference `json:"changes,omitempty"`  // of a dry run of Settings: the first 50
	Warnings []chart.Problem      `json:"warnings,omitempty"` // the first 50
}

const maxPerNight = 50

// ChangeSeries changes the selected nights one after the other, each as the operation on a single event does. A night that rejects
// the change does not stop the others. After an error with OutcomeUnknown some nights may have changed: retry. A retry with the
// idempotency key changes no night twice, and gets the same rejections.
//
// Errors: ErrUnknownEvent, also for a named night that is not in the series or the caller's scope; *InvalidError;
// ErrTooManyVouchers; idempotency errors; and consensus errors.
func (eng *Engine) ChangeSeries(ctx context.Context, r SeriesChange) (SeriesResult, error) {
	e := instanceOf(eng)
	eventID, codes, err := r.check()
	ref, _, err := e.find(ctx, catalog.EventID(eventID), err, (&EventFilter{From: r.Nights.From, To: r.Nights.To}).check())
	if err == nil && r.DryRun {
		ctx, ref, err = txn.ForPreview(ctx, ref)
	}
	if err != nil {
		return SeriesResult{}, err
	}

	out := SeriesResult{Series: ref.Settings.Series, DryRun: r.DryRun}
	out.Items, err = e.selectNights(ctx, ref, &r.Nights)
	if err != nil {
		return SeriesResult{}, err
	}
	nights := len(nightsToChange(out.Items))
	if nights > MaxChangedNights {
		return SeriesResult{}, input.Invalid("to", "%d nights are selected, at most %d are allowed: choose a shorter period", nights, MaxChangedNights)
	}
	if codes*nights > MaxVouchers {
		return SeriesResult{}, fmt.Errorf("%w: %d codes on %d nights are more than %d in one request", ErrTooManyVouchers, codes, nights, MaxVouchers)
	}

	listLimit := maxPerNight * MaxSeriesChange / max(nights, MaxSeriesChange)

	// A rejection is recorded in its night's result, and any other error ends the call.
	step, err := stepOfSeries(ctx, eng, ref, &r, &out)
	if err != nil {
		return SeriesResult{}, err
	}
	if r.Settings != nil && !r.DryRun && nights > 1 {
		resumeMail, err := mailing.PauseSeries(ctx, ref)
		if err != nil {
			return SeriesResult{}, err
		}
		defer resumeMail()
	}
	applied := 0
	for i := range out.Items {
		night := &out.Items[i]
		if night.Status == ChangeSkipped {
			continue
		}
		replicas.Pause(ctx) // let other requests take their turn between two nights
		if err := cmp.Or(replicas.Resume(ctx), ctx.Err()); err != nil {
			return SeriesResult{}, replicas.AfterSteps(applied, err)
		}
		err := e.changeOneNight(ctx, night, step, r.DryRun, listLimit)
		keyIsOfOtherRequest := applied == 0 && errors.Is(err, ErrIdempotencyMismatch)
		switch {
		case err == nil:
			if !r.DryRun {
				applied++
			}
		case replicas.IsRejection(err) && !keyIsOfOtherRequest:
			night.reject(err, listLimit)
			out.Rejected++
		case OutcomeOf(err) == OutcomeApplied: // to this night, but not to the later ones
			return SeriesResult{}, replicas.MaybeApplied(err)
		default:
			return SeriesResult{}, replicas.AfterSteps(applied, err)
		}
	}
	return out, nil
}

func (r *SeriesChange) check() (eventID string, codes int, err error) {
	var ids []string
	if s := r.Settings; s != nil {
		ids = append(ids, s.EventID)
		err = input.Required("change", s.Change != nil)
		if s.IfVersion != 0 {
			err = input.Invalid("if_version", "is for a single event: each night has its own version")
		}
	}
	if b := r.Block; b != nil {
		ids = append(ids, b.EventID)
		err = b.check()
		if err == nil && !r.DryRun {
			err = b.checkIdempotencyKey()
		}
	}
	if v := r.AddVouchers; v != nil {
		ids = append(ids, v.EventID)
		codes = len(v.List)
	}
	if v := r.WithdrawVouchers; v != nil {
		ids = append(ids, v.EventID)
		codes = len(v.Codes)
	}
	if len(ids) != 1 {
		return "", 0, input.Invalid("change", "needs exactly one of Settings, Block, AddVouchers and WithdrawVouchers")
	}
	hasUntil := r.Block != nil && r.Block.Until != ""
	if r.ShiftUntil && !hasUntil {
		err = input.Invalid("shift_until", "needs until")
	}
	return ids[0], codes, err
}

// selectNights returns a result for each selected night. Only those to skip have a status.
func (e *instance) selectNights(ctx context.Context, ref *catalog.Event, filter *NightFilter) (selected []NightResult, _ error) {
	if ref.Settings.Series == "" {
		return nil, input.Invalid("event_id", "%s is not in a series", ref.ID)
	}
	// Read the leader's list, because a night may just have been created through another node. If the filter names nights, list
	// all dates, so that one outside the period is not reported as unknown.
	period := catalog.Period{From: filter.From, To: filter.To, WithoutPast: filter.From == ""}
	if len(filter.EventIDs) > 0 {
		period = catalog.Period{}
	}
	all, err := ref.DatedNights(WithConsistency(ctx, Linearizable), period, e.cfg.Clock.Wall())
	if err != nil {
		return nil, err
	}

	caller := identityFrom(ctx)
	inSeries := make(map[string]bool)
	for _, night := range all {
		inSeries[night.ID] = true
	}
	named := make(map[string]bool)
	for _, id := range filter.EventIDs {
		if !inSeries[id] || !caller.Reaches(id) {
			return nil, fmt.Errorf("%w: the series %s has no night %s", ErrUnknownEvent, ref.Settings.Series, id)
		}
		named[id] = true
	}

	for _, night := range all {
		if selectsNight(filter, night, named) {
			selected = append(selected, newNightResult(night, caller.Reaches(night.ID)))
		}
	}
	if len(selected) == 0 {
		return nil, input.Invalid("night", "no night of the series %s matches, except for past ones", ref.Settings.Series)
	}
	return selected, nil
}

func selectsNight(f *NightFilter, night catalog.DatedNight, named map[string]bool) bool {
	if len(named) > 0 && !named[night.ID] {
		return false
	}
	asksForPast := len(named) > 0 || f.From != ""
	if night.Past && !asksForPast {
		return false
	}
	day, _ := time.Parse(time.DateOnly, night.EventDate)
	rightDay := len(f.Weekdays) == 0 || slices.Contains(f.Weekdays, day.Weekday())
	rightTime := f.ShowTime == "" || f.ShowTime == night.ShowTime
	return night.Between(f.From, f.To) && rightDay && rightTime
}

func newNightResult(night catalog.DatedNight, inScope bool) NightResult {
	result := NightResult{EventID: night.ID, EventDate: night.EventDate, ShowTime: night.ShowTime}
	switch {
	case !inScope:
		result.Reason = "out_of_scope"
	case night.Cancelled:
		result.Reason = "cancelled"
	case night.Past:
		result.Reason = "past"
	}
	if result.Reason != "" {
		result.Status = ChangeSkipped
	}
	return result
}

func nightsToChange(selected []NightResult) (ids []string) {
	for _, n := range selected {
		if n.Status != ChangeSkipped {
			ids = append(ids, n.EventID)
		}
	}
	return ids
}

func (e *instance) changeOneNight(ctx context.Context, night *NightResult, step seriesStep, dryRun bool, listLimit int) error {
	ref, err := e.catalog.Event(ctx, night.EventID)
	if err == nil {
		ref, err = e.catalog.Local(ctx, ref)
	}
	if err != nil {
		return err
	}

	night.Status = ChangeNeedless // the step of a dry run may change this
	err = step(ref, night)
	if !dryRun {
		night.Status = ChangeApplied
	} else if night.Changed > 0 {
		night.Status = ChangePossible
	}
	night.Changes, night.Warnings = firstOf(night.Changes, listLimit), firstOf(night.Warnings, listLimit)
	return err
}

func (n *NightResult) reject(err error, listLimit int) {
	if taken, ok := errors.AsType[*SeatsUnavailableError](err); ok {
		taken.Conflicts = firstOf(taken.Conflicts, listLimit)
	} else if unknown, ok := errors.AsType[*invalid.UnknownSeatError](err); ok {
		err = &invalid.UnknownSeatError{SeatIDs: firstOf(unknown.SeatIDs, listLimit)}
	}
	n.Status = ChangeRejected
	n.Err = err
	n.Changed = 0
	n.Changes = nil
	n.Warnings = nil
}

// firstOf copies, so that the rest of the list is freed.
func firstOf[T any](list []T, n int) []T { return slices.Clone(list[:min(len(list), n)]) }
