package settings

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/waitroom"
)

const MaxRoomLimit = 10_000_000

const (
	defaultSessionSeconds  = 600
	defaultFirstUseSeconds = 120
	maxFirstUseSeconds     = 7 * 24 * 3600
	// With a first_use_seconds up to this, buyers must keep the queue's page open, or miss their turn.
	maxLiveFirstUse = 300
)

type room eventspec.WaitingRoom

func (s *Settings) fillRoom() error {
	if s.WaitingRoom == nil {
		return nil
	}
	s.WaitingRoom = new(*s.WaitingRoom)
	w := (*room)(s.WaitingRoom)
	w.SessionSeconds = cmp.Or(w.SessionSeconds, defaultSessionSeconds)
	w.FirstUseSeconds = cmp.Or(w.FirstUseSeconds, defaultFirstUseSeconds)
	w.Pace = cmp.Or(w.Pace, "fixed")
	w.Lobby = cmp.Or(w.Lobby, new(true))
	if w.Scope == "" && s.Series != "" {
		w.Scope = eventspec.ScopeSeries
	}
	w.Scope = cmp.Or(w.Scope, eventspec.ScopeEvent)

	// per_holder is optional, so 0 is checked as 1.
	return input.WithPath("waiting_room.", cmp.Or(
		input.InRange("max_active", w.MaxActive, 1, MaxRoomLimit),
		input.InRange("new_per_minute", w.NewPerMinute, 1, MaxRoomLimit),
		input.InRange("session_seconds", w.SessionSeconds, 1, 86_400),
		input.InRange("first_use_seconds", w.FirstUseSeconds, 1, maxFirstUseSeconds),
		input.InRange("per_holder", cmp.Or(w.PerHolder, 1), 1, maxPerHolder),
		input.OneOf("pace", w.Pace, "fixed", "auto"),
		w.checkScope(s.Series),
		w.checkTiers(),
		w.checkReturnURLs(),
	))
}

func (w *room) checkScope(series string) error {
	if w.Scope == eventspec.ScopeSeries && series == "" {
		return input.Invalid("scope", "is series, but the event has no series")
	}
	return input.OneOf("scope", w.Scope, eventspec.ScopeEvent, eventspec.ScopeSeries)
}

// IsBallot reports whether an admitted buyer has so long to begin shopping that buyers need not watch the line, and can be told
// by mail.
func (s *Settings) IsBallot() bool {
	return s.WaitingRoom != nil && s.WaitingRoom.FirstUseSeconds > maxLiveFirstUse
}

func SameRoom(a, b *eventspec.WaitingRoom) bool { return sameJSON(a, b) }

// sameJSON compares values as they are stored, where an empty map equals a nil one.
func sameJSON(a, b any) bool {
	x, errA := json.Marshal(a)
	y, errB := json.Marshal(b)
	return errA == nil && errB == nil && bytes.Equal(x, y)
}

func (w *room) checkTiers() error {
	if len(w.Tiers) > waitroom.MaxTiers {
		return input.Invalid("tiers", "%d tiers, at most %d are allowed", len(w.Tiers), waitroom.MaxTiers)
	}
	for _, name := range input.SortedKeys(w.Tiers) {
		if _, _, ok := parseRatio(w.Tiers[name]); !ok || input.CheckText("tier", name) != nil {
			return input.Invalid("tiers."+name, "%q is not a ratio such as \"3:1\"", w.Tiers[name])
		}
	}
	return nil
}

// parseRatio parses a tier's ratio. "3:1" means three general admissions for each one from the tier's lane.
func parseRatio(s string) (general, lane uint16, ok bool) {
	generalText, laneText, hasColon := strings.Cut(s, ":")
	general, generalOK := parseRatioTerm(generalText)
	lane, laneOK := parseRatioTerm(laneText)
	if !hasColon || !generalOK || !laneOK {
		return 0, 0, false
	}
	return general, lane, true
}

func parseRatioTerm(text string) (term uint16, ok bool) {
	v, err := strconv.Atoi(text)
	isPlainNumber := err == nil && text == strconv.Itoa(v) // without a sign or leading zeros
	isInRange := v >= 1 && v <= waitroom.MaxRatio
	return uint16(v), isPlainNumber && isInRange
}

func (s *Settings) RoomConfig() waitroom.Config {
	w := s.WaitingRoom
	c := waitroom.Config{
		MaxActive: uint32(w.MaxActive), NewPerMinute: uint32(w.NewPerMinute),
		FirstUse: int64(w.FirstUseSeconds) * 1000, Session: int64(w.SessionSeconds) * 1000,
		Lobby: w.Lobby == nil || *w.Lobby, Auto: w.Pace == "auto", Invited: w.InvitedOnly, OpensAt: s.Onsale(),
		Standalone: w.Standalone, PerHolder: uint32(w.PerHolder), Guarantee: w.Guarantee,
	}
	for _, name := range input.SortedKeys(w.Tiers) {
		general, lane, _ := parseRatio(w.Tiers[name]) // checked when the event was created
		c.Tiers = append(c.Tiers, waitroom.Tier{Name: name, General: general, Lane: lane})
	}
	return c
}

const maxReturnURLs = 16

func (w *room) checkReturnURLs() error {
	if len(w.ReturnURLs) > maxReturnURLs {
		return input.Invalid("return_urls", "%d URLs, at most %d are allowed", len(w.ReturnURLs), maxReturnURLs)
	}
	for i, raw := range w.ReturnURLs {
		if err := w.checkReturnURL(raw); err != nil {
			return input.Refused(invalid.NotAURL, fmt.Sprintf("return_urls[%d]", i), "%v", err)
		}
	}
	return nil
}

func (w *room) checkReturnURL(raw string) error {
	u, err := input.ParseReturnURL(raw, w.Standalone)
	if err != nil {
		return err
	}
	if u.RawQuery != "" || u.ForceQuery {
		return errors.New("has a query; only scheme, host, port and the beginning of the path are allowed")
	}
	return nil
}
