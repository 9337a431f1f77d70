package settings

import (
	"maps"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/shard/boxoffice"
)

// This file tells which cluster version an event's settings need. During a rolling upgrade, older nodes would ignore or lose a
// setting that they do not know, so such a setting must wait until all nodes are upgraded. Each function returns a description of
// the first such setting, for the error message.

// NeedsBoxOffice names a setting that nodes before raftfsm.BoxOfficeVersion would ignore. It returns "" if there is none.
func (s *Settings) NeedsBoxOffice() string {
	switch {
	// Older nodes know only one price for each category. FirstChannels are the channels (reserved sets of seats) that an event is created
	// with.
	case !s.onlyByCategory():
		return "ticket types, fees and vouchers"
	case s.FirstChannels != nil:
		return "events with channels in their settings"
	case limitsClaims(s.Limits):
		return "events with min_per_claim or max_per_claim"
	case s.KeepAfterDecline:
		return "events with keep_after_decline"
	}
	return ""
}

// NeedsVersion16 names a setting that nodes before raftfsm.Version16 would ignore, and lose in a change. It returns "" if there is
// none.
func (s *Settings) NeedsVersion16() string {
	for _, v := range s.Vouchers {
		if VoucherLimits(&v) != (boxoffice.VoucherLimits{}) {
			return LimitedVouchers
		}
	}
	switch {
	case s.Checkout != nil:
		return "events with checkout settings"
	case len(s.TicketTypeInfo) > 0, s.feesHaveDisplayNames():
		return "display names of ticket types and fees"
	case s.CancelOnDispute != "":
		return "events with cancel_on_dispute"
	case s.HoldLimits().Life != 0:
		return "events with max_hold_seconds"
	case s.Unpublished:
		return "unpublished events"
	case len(s.ReservedTypes) > 0:
		return "reserved ticket types"
	}
	return ""
}

// feesHaveDisplayNames reports whether any fee has a display name.
func (s *Settings) feesHaveDisplayNames() bool {
	return !maps.Equal(s.Fees, withoutDisplayNames(s.Fees))
}

// NeedsVersion17 names a setting that nodes before cluster version 17 do not know, or returns "". It does not check the settings for
// guests, the buyers without an account.
func (s *Settings) NeedsVersion17() string {
	for name, t := range s.TicketTypeInfo {
		// Of a ticket type's fields, older nodes know only the display name.
		onlyDisplayName := eventspec.TicketTypeInfo{DisplayName: t.DisplayName}
		if t != onlyDisplayName {
			return "ticket types with taxes, dates, a cap or preselect"
		}

		// The base type has the empty name. If it had a display name, an older node would reject every later change of the event.
		if name == "" {
			return "names for the base ticket type"
		}
	}
	for _, v := range s.Vouchers {
		if v.Scope == eventspec.ScopeSeries {
			return "vouchers of a series"
		}
	}
	for _, fee := range s.Fees {
		if fee.Only != "" || fee.SkipFree || fee.Taxes != nil {
			return "fees with only, skip_free or taxes"
		}
	}
	switch {
	case len(s.Packages) > 0:
		return "packages"
	case s.IDSuffix != 0:
		return "events with id_suffix"
	case len(s.Presales) > 0:
		return "presales"
	case s.PairCompanions:
		return "events with pair_companions"
	case s.IsBallot():
		return "waiting rooms with first_use_seconds above 300"
	case len(s.Taxes) > 0:
		return "taxes"
	}
	return ""
}

// NeedsVersion18 names a setting that nodes before cluster version 18 do not know, or returns "".
func (s *Settings) NeedsVersion18() string {
	switch {
	case s.GuestRules().Percent != 0:
		return "events with network_percent"
	case s.OffsaleBeforeSeconds != nil:
		return "events with offsale_before_seconds"
	case s.Resale != "" && s.Resale != eventspec.ResaleAlways:
		return "events that restrict resale"
	case s.IsStandalone(), s.tourLimit() != 0, s.Guarantees(): // tourLimit is the waiting room's per_holder
		return "waiting rooms with standalone, per_holder or guarantee"
	}
	return ""
}
