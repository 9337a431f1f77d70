package engine

import (
	"context"
	"encoding/json"
	"errors"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/events"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/engine/preview"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// ChartChange moves an event to another chart, or to another version of its chart.
type ChartChange struct {
	EventID string
	ChartID string
	// Renamed maps old seat and area ids to new ones. All others are matched by id, and removed if the new chart lacks
	// them.
	Renamed map[string]string
	// Prices are by category name, for categories of the new chart. Other categories keep their prices.
	Prices         map[string]Money
	IfVersion      uint32 // the Event.SettingsVersion that the change is for; 0: any
	IdempotencyKey string // as in EventSpec; a retry returns the event as it is then
	ChartSHA256    string // one of the chart's versions, in hex; empty: the current one
	// RenamedCategories maps names of the event's categories to different ones of the new chart. The new category takes over all prices
	// of the old one: the base price, and the prices for ticket types and channels. They replace any prices that the new category had.
	// An entry in Prices then overrides the base price. Parties who wait for the old name then wait for the new one.
	RenamedCategories map[string]string
	// Override removes places even if they are blocked, in a channel, priced individually or limited, or if WaitingRoom.Guarantee keeps
	// them for admitted buyers.
	Override bool
}

// fingerprint leaves out the optional fields that are not set.
func (r *ChartChange) fingerprint() (string, error) {
	fields := []any{r.ChartID, r.Renamed, r.Prices, r.IfVersion}
	if len(r.RenamedCategories) > 0 {
		fields = append(fields, r.RenamedCategories)
	}
	text, err := json.Marshal(fields)
	return string(text) + r.ChartSHA256, err
}

func (r *ChartChange) move() events.Move {
	return events.Move{ChartID: r.ChartID, SHA256: r.ChartSHA256, Renamed: r.Renamed, RenamedCategories: r.RenamedCategories, Prices: r.Prices, Override: r.Override}
}

// ChangeChart moves an event to another chart, even during a sale. Holds and bookings keep their seats and prices. The
// event gets a new Epoch, because its seats are renumbered: read the seat map again. Errors: ErrUnknownEvent,
// ErrUnknownChart, *InvalidError, ErrSettingsChanged, ErrTooManyChanges, ErrEventCancelled, *quota.Error, idempotency errors, and
// consensus errors. If the chart lacks seats that are held, booked or for resale, the error is a *SeatsUnavailableError
// that lists them, and nothing has changed. It also lists the areas that would be smaller than what is held and booked
// there, with how many places are left.
//
// Blocks, channels and seat prices stay with their seats, also if only the ids of these change. A move that would lose any of them,
// a product's limit, or the special prices of a category that it replaces, is rejected with the subcode invalid.DropsSettings. With
// Override, Event.Warnings names the losses.
func (eng *Engine) ChangeChart(ctx context.Context, r ChartChange) (Event, error) {
	e := instanceOf(eng)
	request, err := r.fingerprint()
	ref, _, err := e.find(ctx, catalog.EventID(r.EventID), err, input.CheckOptionalSum("chart_sha256", r.ChartSHA256))
	if err != nil {
		return Event{}, err
	}
	var warnings []chart.Problem
	ev, err := commit(ctx, txn.Op[Event]{
		Event: ref, Key: idempotencyKey(ctx, "chart", r.IdempotencyKey), Fields: []string{request},
		Optimistic: true, IfVersion: r.IfVersion,
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			cmd, found, err := e.events.PlanChart(ctx, ref, r.move())
			if err == nil {
				cmd.Key = key
				warnings = found
			}
			return cmd, err
		},
		ReadBack: func(ref *catalog.Event, _ *shard.Result) (Event, error) {
			ev, err := e.describe(ctx, ref, txn.Fresh, omitChannelCounts)
			e.events.LeaveChart(ctx, ref)
			ev.Warnings = append(warnings, e.overrideWarnings(ctx, ref.ID, r.Override)...)
			return ev, err
		},
	})

	// A missing price or a loss stops the move before the log can look at the seats. Sold seats that the chart lacks come first, since
	// they may rule the chart out.
	if bad, ok := errors.AsType[*InvalidError](err); ok && (strings.HasPrefix(bad.Field, "prices.") || bad.Subcode == invalid.DropsSettings) {
		if _, previewErr := e.previewMove(ctx, r.EventID, r.IfVersion, r.move()); errors.Is(previewErr, ErrSeatsUnavailable) {
			return Event{}, previewErr
		}
	}
	return ev, err
}

// PreviewChartChange returns what ChangeChart would do now, or its error, and changes nothing. It does not check quotas.
func (eng *Engine) PreviewChartChange(ctx context.Context, r ChartChange) (preview.ChartChange, error) {
	p, err := instanceOf(eng).previewMove(ctx, r.EventID, r.IfVersion, r.move())
	if err != nil {
		return preview.ChartChange{}, err
	}
	return p, nil
}

// MaxPreviewedEvents is how many events one call of PreviewUpload may name.
const MaxPreviewedEvents = 20

// PreviewUpload returns what moving each event to a chart would do now, if PutChart stored it first. It stores nothing and checks no
// quotas, and changes c as PutChart does. An event that is unknown or cannot move has that error in its result. Errors:
// *chart.BadChart, *InvalidError, read errors.
func (eng *Engine) PreviewUpload(ctx context.Context, chartID string, c *chart.Chart, eventIDs []string) ([]preview.Move, error) {
	e := instanceOf(eng)
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	if len(eventIDs) > MaxPreviewedEvents {
		return nil, input.Invalid("event_id", "is given %d times, at most %d are allowed", len(eventIDs), MaxPreviewedEvents)
	}
	if err := arrangeChart(chartID, c); err != nil {
		return nil, err
	}
	to := events.Move{ChartID: chartID, Upload: chart.NewIndex(c)}
	moves := make([]preview.Move, len(eventIDs))
	for i, id := range eventIDs {
		const anyVersion = 0
		p, err := e.previewMove(ctx, id, anyVersion, to)
		if err != nil && !replicas.IsRejection(err) {
			return nil, err
		}
		moves[i] = preview.Move{EventID: id, ChartChange: p, Err: err}
	}
	return moves, nil
}

// previewMove returns the preview even with the error of a move that the log would reject.
func (e *instance) previewMove(ctx context.Context, eventID string, ifVersion uint32, to events.Move) (preview.ChartChange, error) {
	ref, _, err := e.find(ctx, catalog.EventID(eventID), input.CheckOptionalSum("chart_sha256", to.SHA256))
	if err == nil {
		ctx, ref, err = txn.ForPreview(ctx, ref)
	}
	if err != nil {
		return preview.ChartChange{}, err
	}
	if ifVersion != 0 && ifVersion != ref.Version {
		return preview.ChartChange{}, ErrSettingsChanged
	}
	p, res, err := e.events.PreviewChart(ctx, ref, to)
	if err == nil && res.Err != nil {
		err = rejection(ref, &res, nil)
	}
	return p, err
}
