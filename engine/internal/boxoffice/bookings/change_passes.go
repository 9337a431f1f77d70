package bookings

import (
	"cmp"
	"context"

	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
)

// This file plans new codes for the tickets of a package: several events ("nights") that were sold together. Such a booking has a
// ticket for each night, and also a "pass" for each seat, which is one code for all nights.
//
// To "reissue" a ticket is to revoke its code and give it a new one. A tickets.Part names the booking's record in one night, and the
// tickets to reissue there.

// PlanSeasonReissue plans a reissue for the booking of a package. It reissues the named tickets, or else the tickets of the named
// events, or else the passes. first is the booking's first event, and booking is the number of its record there. The caller sets the
// idempotency key. The errors are the same as for PlanChange.
func PlanSeasonReissue(ctx context.Context, first *catalog.Event, booking uint32, eventIDs, ticketIDs []string) (*boxoffice.ReissueSeason, error) {
	cmd := &boxoffice.ReissueSeason{Event: first.No, Booking: booking, Scope: boxoffice.ReissuePasses}
	if len(ticketIDs) > 0 {
		cmd.Scope = boxoffice.ReissueNamed
	} else if len(eventIDs) > 0 {
		cmd.Scope = boxoffice.ReissueNights
	}

	// Plan each night. A reissue of the passes skips the nights that are long over, but keeps the last night if it has skipped all
	// others.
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

// planSeasonNight plans one night's share of the reissue.
func planSeasonNight(v txn.View, part tickets.Part, scope boxoffice.ReissueScope) (boxoffice.SeasonNight, error) {
	p, cmd, err := newPlanner(v, Reissue(part))
	err = cmp.Or(err, refuseNight(v, p.Change))

	// pick selects the tickets, and rejects a night that has no valid ticket. A night whose tickets are all listed for resale must not
	// stop a reissue of the passes, so such a reissue skips pick if the night has any listings.
	skipsPick := scope == boxoffice.ReissuePasses && v.Office.Resells(v.No, part.Booking)
	if err == nil && !skipsPick {
		err = p.pick(&cmd)
	}

	// Only a reissue of named tickets lists them. The other scopes cover the whole night.
	if scope != boxoffice.ReissueNamed {
		cmd.Changes = nil
	}
	return boxoffice.SeasonNight{Event: v.No, Booking: part.Booking, Hold: cmd.Hold, From: cmd.From, Changes: cmd.Changes}, err
}
