package api

import (
	"context"
	"io"
	"time"

	"github.com/usherhq/usher/engine/till"
	"github.com/usherhq/usher/transport/internal/boxoffice/exports"
)

func (t tills) reportSheet(ctx context.Context, q tillQuery, r *till.Report) (Response, error) {
	zone, err := t.zoneOf(ctx, q, r.Span)
	if err != nil {
		return Response{}, err
	}
	return t.api.downloadSheet("till-"+r.To.In(zone).Format(time.DateOnly), q.Format, func(w io.Writer) error {
		switch {
		case q.Readable && q.entries:
			return exports.NewNames(ctx, t.api.Backend).TillEntries(q.Format, w, r)
		case q.Readable:
			return exports.ReadableTillItems(q.Format, w, r, zone)
		case q.entries:
			return exports.TillEntries(q.Format, w, r)
		}
		return exports.TillItems(q.Format, w, r)
	}), nil
}

func (t tills) closingsSheet(ctx context.Context, q tillQuery, all []till.Closing) (Response, error) {
	span := q.Span
	if len(all) > 0 {
		span = all[0].Span
	}
	zone, err := t.zoneOf(ctx, q, span)
	if err != nil {
		return Response{}, err
	}
	return t.api.downloadSheet("till-closings", q.Format, func(w io.Writer) error {
		if q.Readable {
			return exports.ReadableTillClosings(q.Format, w, all, zone)
		}
		return exports.TillClosings(q.Format, w, all)
	}), nil
}

// zoneOf returns UTC unless the sheet is readable. A till has no zone of its own, so a readable sheet uses that of the event of
// the till's last entry.
func (t tills) zoneOf(ctx context.Context, q tillQuery, span till.Span) (*time.Location, error) {
	if !q.Readable {
		return time.UTC, nil
	}
	r, err := t.ReportUpTo(ctx, span, 1)

	earliest := time.Unix(1, 0)
	isEmpty := err == nil && len(r.Entries) == 0
	if isEmpty && r.From.After(earliest) {
		span.From = earliest
		r, err = t.ReportUpTo(ctx, span, 1)
	}
	if err != nil || len(r.Entries) == 0 {
		return time.UTC, err
	}
	return exports.NewNames(ctx, t.api.Backend).Zone(r.Entries[0].EventID)
}
