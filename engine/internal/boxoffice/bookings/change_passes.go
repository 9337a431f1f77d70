package bookings

import (
	"cmp"
	"context"

	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
)

// PlanSeasonReissue reissues a package's named tickets, or else those of the named events, or else its passes. first and booking
// name its first record. The caller sets the idempotency key. The errors are those of PlanChange.
func PlanSeasonReissue(ctx context.Context, first *catalog.Event, booking uint32, eventIDs, ticketIDs []string) (*boxoffice.ReissueSeason, error) {
	cmd := &boxoffice.ReissueSeason{Event: first.No, Booking: booking, Scope: boxoffice.ReissuePasses}
	if len(ticketIDs) > 0 {
		cmd.Scope = boxoffice.ReissueNamed
	} else if len(eventIDs) > 0 {
		cmd.Scope = boxoffice.ReissueNights
	}

	parts, err := tickets.ByPart(ctx, first, booking, eventIDs, ticketIDs, cmd.Scope == boxoffice.ReissuePasses)
	for i := 0; i < len(parts) && err == nil; i++ {
		err = txn.Local(ctx, parts[i].Event, func(v txn.View) error {
			isLastChance := len(cmd.Nights) == 0 && i == len(parts)-1 // at least one night must record the reissue
			if cmd.Scope == boxoffice.ReissuePasses && tickets.LongOver(v) && !isLastChance {
				return nil
			}
			night, err := planSeasonNight(v, parts[i], cmd.Scope)
			cmd.Nights = append(cmd.Nights, night)
			return err
		})
	}
	return cmd, err
}

func planSeasonNight(v txn.View, part tickets.Part, scope boxoffice.ReissueScope) (boxoffice.SeasonNight, error) {
	p, cmd, err := newPlanner(v, Reissue(part))
	err = cmp.Or(err, refuseNight(v, p.Change))

	// pick rejects a night without a valid ticket, but a night whose tickets are all for resale must not stop a reissue of the passes.
	skipsPick := scope == boxoffice.ReissuePasses && v.Office.Resells(v.No, part.Booking)
	if err == nil && !skipsPick {
		err = p.pick(&cmd)
	}

	if scope != boxoffice.ReissueNamed {
		cmd.Changes = nil
	}
	return boxoffice.SeasonNight{Event: v.No, Booking: part.Booking, Hold: cmd.Hold, From: cmd.From, Changes: cmd.Changes}, err
}
