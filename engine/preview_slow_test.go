//go:build slow

package engine_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/renewal"
)

// firstGroupHeader begins the Raft connections of group 1.
const firstGroupHeader = "USHR\x02\x01\x00\x01"

func TestPreviewsWaitForTheLeader(t *testing.T) {
	t.Parallel()
	nodes, proxies := openBehindProxies(t)
	at := findFollower(nodes, 1)
	lagging, other := nodes[at], nodes[(at+1)%len(nodes)]
	nights := renewalSeason(t, other, "last", time.Now().Add(2*renewalDay), 3, nil)
	next := renewalSeason(t, other, "next", time.Now().Add(30*renewalDay), 2, nil)
	b := book(t, other, claim(t, other, engine.HoldRequest{EventID: nights[0], Through: nights[1], SeatIDs: []string{"A-1", "A-2"}}))
	awaitMoney(t, other, b.BookingID, engine.PaymentCaptured)

	extension := engine.MoveRequest{BookingID: b.BookingID, Through: nights[2]}
	voucher := engine.VoucherAddition{EventID: nights[0], List: []pricing.CodedVoucher{{Code: "NEWS", Percent: 5}}}
	previews := map[string]func(context.Context) error{
		"an extension": func(ctx context.Context) error { return errOf(lagging.PreviewMove(ctx, extension)) },
		"a move": func(ctx context.Context) error {
			return errOf(lagging.PreviewMove(ctx, engine.MoveRequest{BookingID: b.BookingID, Seats: pairs{"A-2": "pit"}, EventIDs: nights[:1]}))
		},
		"a night's cancellation": func(ctx context.Context) error {
			return errOf(lagging.PreviewCancel(ctx, engine.CancelRequest{BookingID: b.BookingID, EventIDs: nights[1:2]}))
		},
		"a booking's cancellation": func(ctx context.Context) error {
			return errOf(lagging.PreviewCancel(ctx, engine.CancelRequest{BookingID: b.BookingID}))
		},
		"an event's cancellation": func(ctx context.Context) error { return errOf(lagging.PreviewCancellation(ctx, nights[0])) },
		"a chart": func(ctx context.Context) error {
			return errOf(lagging.PreviewChartChange(ctx, engine.ChartChange{EventID: nights[0], ChartID: "hall"}))
		},
		"vouchers": func(ctx context.Context) error { return errOf(lagging.PreviewVouchers(ctx, voucher)) },
		"a series": func(ctx context.Context) error {
			return errOf(lagging.ChangeSeries(ctx, engine.SeriesChange{AddVouchers: &voucher, DryRun: true}))
		},
		"renewals": func(ctx context.Context) error {
			deadline := time.Now().Add(9 * renewalDay).Format(time.DateOnly)
			r := renewal.Request{EventID: next[0], Package: "all", FromEventID: nights[0], Deadline: deadline, DryRun: true}
			return errOf(boxoffice.Of(lagging).StartRenewals(ctx, r))
		},
		"an import": func(ctx context.Context) error {
			item := engine.ImportItem{EventID: nights[0], SeatIDs: []string{"C-1"}, OrderReference: "1"}
			return errOf(lagging.ImportBookings(ctx, engine.ImportRequest{Items: []engine.ImportItem{item}, DryRun: true}))
		},
	}
	for name, preview := range previews {
		wantIs(t, name, preview(t.Context()), nil)
	}

	// The follower misses a change. It must not respond from what it has, even if the caller accepts stale reads.
	makeFollower(t, lagging, 1)
	resume := proxies[at].Stall([]byte(firstGroupHeader))
	defer resume()
	must(other.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{"A-1"}, EventIDs: nights[:2]}))(t)
	var done sync.WaitGroup
	for name, preview := range previews {
		done.Go(func() {
			ctx, cancel := context.WithTimeout(engine.WithConsistency(t.Context(), engine.Stale), time.Second)
			defer cancel()
			if err := preview(ctx); err == nil || replicas.IsRejection(err) {
				t.Errorf("%s on a lagging node in the state %s: %v", name, lagging.Admin().Status()[1].State, err)
			}
		})
	}
	done.Wait()
	resume()
	if p := must(lagging.PreviewMove(t.Context(), extension))(t); p.Due != 60_00 {
		t.Errorf("one seat for one night costs %d", p.Due)
	}
}
