// Package settings validates an event's settings, and converts them to their forms in the log. The log stores them as JSON that
// it cannot read, called meta, beside the few rules that it enforces. The package does no I/O.
package settings

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/shard/inventory"
)

// Settings are the stored form, with the defaults filled in.
type Settings struct {
	Spec
	StartsAt time.Time `json:"starts_at"`
	// FirstChannels are a new event's channels, as encoded inventory.ChannelChanges. Spec.Channels is always nil here, because it
	// would reveal the keys.
	FirstChannels []byte `json:"first_channels,omitempty"`
	// Rounded means that fees and discounts are rounded to payment.Step. It is set only in currencies where that matters.
	Rounded bool `json:"rounded,omitempty"`
	// Narrowed means that a change has forbidden claims that were allowed before, by a rule that only the engine checks. Claims then
	// carry terms, so that the log rejects those of a node that lacks the change.
	Narrowed bool `json:"narrowed,omitempty"`
	// Presales is keyed by channel.
	Presales map[string]eventspec.Presale `json:"presales,omitempty"`
	// Packages are not in Spec, so they survive a change of the spec, and a copy of the event has none.
	Packages map[string]Package `json:"packages,omitempty"`
}

const (
	// MaxName is in bytes.
	MaxName = 200

	defaultHoldSeconds = 480
)

// New fills in a spec's defaults and validates it. It leaves out the channels, and checks nothing that depends on the chart.
func New(spec *Spec) (*Settings, error) { return fromSpec(spec, nil) }

// Changed is New for an existing event, whose settings are s.
func (s *Settings) Changed(spec *Spec) (*Settings, error) { return fromSpec(spec, s) }

// fromSpec makes validated settings. Here and in the methods that it calls, old is nil for a new event.
func fromSpec(spec *Spec, old *Settings) (*Settings, error) {
	s := &Settings{Spec: *spec}
	s.Channels = nil
	if old != nil {
		s.Packages = old.Packages
		s.Narrowed = old.Narrowed
		s.Timezone = cmp.Or(s.Timezone, old.Timezone)
	}
	s.Timezone = cmp.Or(s.Timezone, "UTC")
	s.HoldSeconds = cmp.Or(s.HoldSeconds, defaultHoldSeconds)
	s.Strategy = cmp.Or(s.Strategy, eventspec.ModeDirect)

	// The later checks need the venue and the start.
	if err := s.fillVenueAndStart(old); err != nil {
		return nil, err
	}
	return s, cmp.Or(
		input.InRange("hold_seconds", s.HoldSeconds, 1, 3600),
		input.InRange("id_suffix", cmp.Or(s.IDSuffix, 2), 2, 99), // 0 means no suffix
		input.CheckOptionalID("space", s.Space),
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

func (s *Settings) fillVenueAndStart(old *Settings) error {
	switch {
	case old != nil && old.StockID != s.StockID:
		return input.Invalid("stock_id", "cannot be changed")
	case s.IsStock():
		return s.fillStock()
	}
	if err := cmp.Or(input.CheckID("venue_id", s.VenueID), s.fillStandalone(old), input.CheckOptionalID("series", s.Series)); err != nil {
		return err
	}
	return s.setStart(old)
}

func (s *Settings) Encode() ([]byte, error) {
	meta, err := json.Marshal(s)
	if len(meta) > inventory.MaxMetaLen {
		return nil, tooLarge(meta)
	}
	return meta, err
}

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
	return input.Refused(invalid.SettingsTooLong, field, "takes %d bytes, and all settings of an event together may take %d, not %d%s", size, inventory.MaxMetaLen, len(meta), advice)
}

// Onsale is in Unix milliseconds; 0 means at once.
func (s *Settings) Onsale() int64 {
	if s.OnsaleAt == nil {
		return 0
	}
	return max(s.OnsaleAt.UnixMilli(), 0)
}

// UndatedSum hashes the settings, except those in which the nights of a span usually differ.
func (s *Settings) UndatedSum() ([sha256.Size]byte, error) {
	undated := *s
	undated.Name = ""
	undated.IDSuffix = 0
	undated.EventDate = ""
	undated.ShowTime = ""
	undated.StartsAt = time.Time{}
	undated.OnsaleAt = nil
	undated.OffsaleAt = nil
	undated.FirstChannels = nil
	undated.Packages = nil
	text, err := json.Marshal(&undated)
	return sha256.Sum256(text), err
}

func Read(eventID string, meta []byte) (s Settings, err error) {
	if err := json.Unmarshal(meta, &s); err != nil {
		return s, fmt.Errorf("%w: settings of event %s: %w", disk.ErrDamaged, eventID, err)
	}
	s.correctStart()
	return s, nil
}

// EventID returns a new event's id: venue_id:event_date[:show_time][_id_suffix][~space]. The space comes last because it may
// contain underscores.
func (s *Settings) EventID() string {
	if s.IsStock() {
		return s.StockID
	}
	id := s.Slot()
	if s.IDSuffix != 0 {
		id += fmt.Sprint("_", s.IDSuffix)
	}
	if s.Space != "" {
		id += "~" + s.Space
	}
	return id
}

func (s *Settings) Slot() string {
	id := s.VenueID + ":" + s.EventDate
	if s.ShowTime != "" {
		id += ":" + s.ShowTime
	}
	return id
}

// Clashes reports whether two events would take the same space at the same time. Between events on different charts, a suffix counts
// as a space of its own.
func (s *Settings) Clashes(other *Settings) bool {
	isNumberedApart := s.IDSuffix != other.IDSuffix && s.ChartID != other.ChartID
	return s.Slot() == other.Slot() && s.Space == other.Space && !isNumberedApart
}

// DeepCopy returns a spec that the caller may change while concurrent claims read the settings.
func (s *Settings) DeepCopy() (spec Spec, err error) {
	text, err := json.Marshal(&s.Spec)
	if err == nil {
		err = json.Unmarshal(text, &spec)
	}
	return spec, err
}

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
