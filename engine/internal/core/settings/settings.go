// Package settings validates an event's settings, and converts them to their forms in the log. The log stores them as
// JSON that it cannot read, beside the few rules that it enforces. The package does no I/O.
package settings

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Settings are an event's settings as the log stores them, with the defaults filled in.
type Settings struct {
	eventspec.Spec
	StartsAt time.Time `json:"starts_at"`
	// FirstChannels are the channels of a new event, as encoded inventory.ChannelChanges. Spec.Channels is always nil here, because
	// it would reveal the channels' keys.
	FirstChannels []byte `json:"first_channels,omitempty"`
	// Rounded means that fees and discounts are rounded to payment.Step. It is set only in the currencies where that matters.
	Rounded bool `json:"rounded,omitempty"`
	// Presales are those of Spec.Channels, by channel.
	Presales map[string]eventspec.Presale `json:"presales,omitempty"`
	// Packages are those that the event is a night of, by name. They are not in Spec, so a change keeps them, and a copy has none.
	Packages map[string]Package `json:"packages,omitempty"`
}

const (
	// MaxName is the maximum length of an event's name, in bytes.
	MaxName = 200

	defaultHoldSeconds = 480
)

// New fills in the defaults of a spec, and rejects invalid values. It leaves out the channels, and checks nothing that
// depends on the chart.
func New(spec *eventspec.Spec) (*Settings, error) { return fromSpec(spec, nil) }

// Changed returns the settings that replace s when an existing event gets a new spec. It fills in defaults and validates as New
// does.
func (s *Settings) Changed(spec *eventspec.Spec) (*Settings, error) { return fromSpec(spec, s) }

// fromSpec makes validated settings from a spec. old is nil for a new event.
func fromSpec(spec *eventspec.Spec, old *Settings) (*Settings, error) {
	s := &Settings{Spec: *spec}
	s.Channels = nil
	if old != nil {
		s.Packages = old.Packages
	}
	s.Timezone = cmp.Or(s.Timezone, "UTC")
	s.HoldSeconds = cmp.Or(s.HoldSeconds, defaultHoldSeconds)
	s.Strategy = cmp.Or(s.Strategy, eventspec.ModeDirect)

	// The venue and the start come first, since the later checks need them.
	if err := cmp.Or(input.CheckID("venue_id", s.VenueID), s.fillStandalone(old), input.CheckOptionalID("series", s.Series)); err != nil {
		return nil, err
	}
	if err := s.setStart(old); err != nil {
		return nil, err
	}
	return s, cmp.Or(
		input.InRange("hold_seconds", s.HoldSeconds, 1, 3600),
		input.InRange("id_suffix", cmp.Or(s.IDSuffix, 2), 2, 99),
		CheckMode("strategy", s.Strategy),
		input.CheckPrintable("name", s.Name, MaxName),
		input.CheckOptionalText("Idempotency-Key", s.IdempotencyKey),
		s.checkSale(),
		CheckOrphans(s.Orphans),
		input.OneOf("cancel_on_dispute", s.CancelOnDispute, payment.DisputeOpen, payment.DisputeLost),
		input.OneOf("mail_to", s.MailTo, eventspec.MailToGuests, eventspec.MailToEveryone, eventspec.MailToNobody),
		input.OneOf("resale", s.Resale, eventspec.ResaleAlways, eventspec.ResaleWhenSoldOut, eventspec.ResaleOff),
		checkLimits(s.Limits),
		s.fillRoom(),
		s.checkRoomLimits(),
		s.fillCheckout(),
		s.fillTypeLimits(),
		s.fillPresales(spec.Channels, old),
	)
}

// Encode returns the settings as the log stores them.
func (s *Settings) Encode() ([]byte, error) {
	meta, err := json.Marshal(s)
	if len(meta) > inventory.MaxMetaLen {
		return nil, tooLarge(meta)
	}
	return meta, err
}

// tooLarge returns the error for encoded settings that exceed the limit. It names the largest setting.
func tooLarge(meta []byte) error {
	var all map[string]json.RawMessage
	_ = json.Unmarshal(meta, &all) // it was just encoded
	field := slices.MaxFunc(input.SortedKeys(all), func(a, b string) int { return len(all[a]) - len(all[b]) })
	size := len(all[field])
	advice := ""
	switch field {
	case "first_channels":
		field = "channels"
	case "vouchers":
		advice = ": add vouchers in bulk instead, which does not count"
	}
	return input.Invalid(field, "takes %d bytes, and all settings of an event together may take %d, not %d%s", size, inventory.MaxMetaLen, len(meta), advice)
}

// Onsale returns when the sale begins, in unix ms; 0 means at once.
func (s *Settings) Onsale() int64 {
	if s.OnsaleAt == nil {
		return 0
	}
	return max(s.OnsaleAt.UnixMilli(), 0)
}

// Read decodes the result of Encode.
func Read(eventID string, meta []byte) (s Settings, err error) {
	if err := json.Unmarshal(meta, &s); err != nil {
		return s, fmt.Errorf("%w: settings of event %s: %w", disk.ErrDamaged, eventID, err)
	}
	s.correctStart()
	return s, nil
}

// EventID returns the id of an event that is created with these settings.
func (s *Settings) EventID() string {
	if s.IDSuffix == 0 {
		return s.Slot()
	}
	return fmt.Sprint(s.Slot(), "_", s.IDSuffix)
}

// Slot returns venue_id:event_date[:show_time]. Only one event can take place in it.
func (s *Settings) Slot() string {
	id := s.VenueID + ":" + s.EventDate
	if s.ShowTime != "" {
		id += ":" + s.ShowTime
	}
	return id
}

// DeepCopy returns a copy that shares no memory with the settings, which claims read meanwhile.
func (s *Settings) DeepCopy() (spec eventspec.Spec, err error) {
	text, err := json.Marshal(&s.Spec)
	if err == nil {
		err = json.Unmarshal(text, &spec)
	}
	return spec, err
}

// CheckImmutable returns an error if next differs in a setting that cannot be changed.
func (s *Settings) CheckImmutable(next *Settings) error {
	for _, f := range []struct {
		name string
		same bool
	}{
		{"venue_id", s.VenueID == next.VenueID}, {"chart_id", s.ChartID == next.ChartID}, {"id_suffix", s.IDSuffix == next.IDSuffix},
		{"series", s.Series == next.Series}, {"strategy", s.Strategy == next.Strategy},
	} {
		if !f.same {
			return input.Invalid(f.name, "cannot be changed")
		}
	}
	return checkRoomChange(s.WaitingRoom, next.WaitingRoom)
}

// NeedsBoxOffice names a setting that nodes before raftfsm.BoxOfficeVersion would ignore. It returns "" if there is none.
func (s *Settings) NeedsBoxOffice() string {
	switch {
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
	case len(s.TicketTypeInfo) > 0 || !maps.Equal(s.Fees, withoutDisplayNames(s.Fees)):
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

// NeedsVersion17 names a setting that nodes before cluster version 17 do not know, or returns "". It leaves out the settings for
// guests.
func (s *Settings) NeedsVersion17() string {
	for name, t := range s.TicketTypeInfo {
		if t != (eventspec.TicketTypeInfo{DisplayName: t.DisplayName}) {
			return "ticket types with taxes, dates, a cap or preselect"
		} else if name == "" { // an older node would reject every later change of the event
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
	case s.WaitingRoom != nil && (s.WaitingRoom.Standalone || s.WaitingRoom.PerHolder != 0 || s.WaitingRoom.Guarantee):
		return "waiting rooms with standalone, per_holder or guarantee"
	}
	return ""
}
