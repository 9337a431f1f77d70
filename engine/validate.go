package engine

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/localtime"
	"github.com/usherhq/usher/engine/internal/queue"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
	"github.com/usherhq/usher/waitroom"
)

// Limits on requests.
const (
	MaxSeatsPerHold = seating.MaxSeatsPerHold                 // 1,000, with places in areas
	MaxKeyLen       = 128                                     // characters of an IdempotencyKey
	MaxLongHold     = inventory.MaxLongTTL * time.Millisecond // 45 days
	maxName         = 200
	defaultHold     = 480
	maxReason       = inventory.MaxReasonLen
)

func badID(field, v string) error {
	if v == "" {
		return &InvalidError{field, "is required"}
	}
	return &InvalidError{field, fmt.Sprintf("%q is not 1–64 of A-Z a-z 0-9 . _ -", v)}
}

// checkText allows only 1–128 printable ASCII characters.
func checkText(field, v string) error {
	if v == "" {
		return &InvalidError{field, "is required"}
	}
	return checkOptionalText(field, v)
}

func checkOptionalText(field, v string) error {
	if len(v) > MaxKeyLen {
		return &InvalidError{field, fmt.Sprintf("has %d characters, at most %d are allowed", len(v), MaxKeyLen)}
	}
	for i := range len(v) {
		if v[i] < ' ' || v[i] > '~' {
			return &InvalidError{field, fmt.Sprintf("has a character that is not printable ASCII at position %d", i+1)}
		}
	}
	return nil
}

func checkTTL(field string, d time.Duration) error {
	if d < time.Second || d > MaxLongHold || d%time.Millisecond != 0 {
		return &InvalidError{field, fmt.Sprintf("%v is not between 1 second and 1 hour, or 45 days for who runs sales, in whole milliseconds", d)}
	}
	return nil
}

// longestHold is how long a hold may last that anybody may have.
const longestHold = time.Hour

// checkLongHold returns nil if a hold may last so long: beyond longestHold only for who runs sales.
func (e *Engine) checkLongHold(ctx context.Context, d time.Duration) error {
	if d <= longestHold {
		return nil
	}
	if !CallerFrom(ctx).Identity.May(access.Run) {
		return &InvalidError{"ttl_seconds", fmt.Sprintf("%v is more than 1 hour; only who runs sales may hold seats for longer", d)}
	}
	if err := checkTTL("ttl_seconds", d); err != nil {
		return err
	}
	return e.replicas.AwaitVersion(ctx, raftfsm.BoxOfficeVersion, "holds of more than an hour")
}

// parseDate parses an existing day in the form YYYY-MM-DD.
func parseDate(field, v string) (time.Time, error) {
	t, err := time.Parse(time.DateOnly, v)
	if err != nil || len(v) != len(time.DateOnly) {
		if v == "" {
			return t, &InvalidError{field, "is required"}
		}
		return t, &InvalidError{field, fmt.Sprintf("%q is not a real date as YYYY-MM-DD", v)}
	}
	return t, nil
}

// startsAt returns when the event starts, in UTC. It refuses a local time that the time zone skips.
func (s *EventSpec) startsAt() (time.Time, error) {
	day, err := parseDate("event_date", s.EventDate)
	if err != nil {
		return day, err
	}
	zone, err := time.LoadLocation(s.Timezone)
	if err != nil || s.Timezone == "Local" {
		return day, &InvalidError{"timezone", fmt.Sprintf("%q is not an IANA time zone such as %s", s.Timezone, localtime.SuggestZone(s.Timezone))}
	}
	var clock time.Time
	if s.ShowTime != "" {
		if clock, err = time.Parse("15:04", s.ShowTime); err != nil || len(s.ShowTime) != 5 {
			return day, &InvalidError{"show_time", fmt.Sprintf("%q is not a real time as HH:MM", s.ShowTime)}
		}
	}
	t := time.Date(day.Year(), day.Month(), day.Day(), clock.Hour(), clock.Minute(), 0, 0, zone)
	if s.ShowTime != "" && t.Format("15:04") != s.ShowTime {
		return t, &InvalidError{"show_time", fmt.Sprintf("%s does not exist on %s in %s: clocks go forward", s.ShowTime, s.EventDate, s.Timezone)}
	}
	if y := t.UTC().Year(); y < 1 || y > 9999 {
		return t, &InvalidError{"event_date", fmt.Sprintf("%s is not between the years 1 and 9999, in UTC", s.EventDate)}
	}
	return t.UTC(), nil
}

// eventID returns venue_id:event_date[:show_time].
func (s *EventSpec) eventID() string {
	id := s.VenueID + ":" + s.EventDate
	if s.ShowTime != "" {
		id += ":" + s.ShowTime
	}
	return id
}

// normalize fills in defaults and refuses invalid values. It leaves out the channels.
func (s *EventSpec) normalize() (settings, error) {
	if s.Timezone == "" {
		s.Timezone = "UTC"
	}
	if s.HoldSeconds == 0 {
		s.HoldSeconds = defaultHold
	}
	if s.Strategy == "" {
		s.Strategy = ModeDirect
	}
	for _, f := range []struct{ name, v string }{{"venue_id", s.VenueID}, {"chart_id", s.ChartID}, {"series", s.Series}} {
		if !chart.IsID(f.v) && !(f.name == "series" && f.v == "") {
			return settings{}, badID(f.name, f.v)
		}
	}
	starts, err := s.startsAt()
	if err != nil {
		return settings{}, err
	}
	switch {
	case s.HoldSeconds < 1 || s.HoldSeconds > 3600:
		err = &InvalidError{"hold_seconds", fmt.Sprintf("%d is not between 1 and 3600", s.HoldSeconds)}
	case !s.Strategy.known():
		err = &InvalidError{"strategy", fmt.Sprintf("%q is not one of %s", s.Strategy, modeNames)}
	case !printable(s.Name, maxName):
		err = &InvalidError{"name", fmt.Sprintf("has control characters, or more than %d bytes", maxName)}
	default:
		err = checkOptionalText("Idempotency-Key", s.IdempotencyKey)
	}
	if err == nil {
		err = s.checkSale()
	}
	if err == nil {
		err = s.checkRules()
	}
	set := settings{EventSpec: *s, StartsAt: starts}
	set.Channels = nil
	return set, err
}

const (
	maxPerHolder = 1000
	maxRoom      = 10_000_000 // the highest value of a waiting room's limits

	defaultSession  = 600
	defaultFirstUse = 120
)

var orphanPolicies = map[Orphans]seating.Orphans{
	"": seating.OrphansAllow, OrphansAllow: seating.OrphansAllow, OrphansAvoid: seating.OrphansAvoid, OrphansForbid: seating.OrphansForbid,
}

func (o Orphans) check() error {
	if _, ok := orphanPolicies[o]; !ok {
		return &InvalidError{"orphans", fmt.Sprintf("%q is not one of allow, avoid, forbid", o)}
	}
	return nil
}

// checkRules checks the event's rules for claims, and fills in defaults.
func (s *EventSpec) checkRules() error {
	if err := s.Orphans.check(); err != nil {
		return err
	}
	if err := s.Limits.check(); err != nil {
		return err
	}
	if s.WaitingRoom == nil {
		return nil
	}
	room := *s.WaitingRoom
	s.WaitingRoom = &room
	return room.fill(s.Series, s.WaitingRoom)
}

// rules returns the event's rules in the log's form.
func (s *settings) rules() inventory.Rules {
	r := inventory.Rules{Orphans: orphanPolicies[s.Orphans], Gated: s.WaitingRoom != nil || s.Strategy == ModeQueue}
	if s.Limits != nil && s.Limits.PerHolder > 0 {
		r.PerHolder = uint32(s.Limits.PerHolder)
	} else if s.WaitingRoom != nil && s.WaitingRoom.InvitedOnly {
		r.PerHolder = inventory.CountHolders // invitations may limit the seats of their holders
	}
	return r
}

func sortedKeys[V any](m map[string]V) []string {
	var keys []string
	keys = slices.AppendSeq(slices.Grow(keys, len(m)), maps.Keys(m))
	slices.Sort(keys)
	return keys
}

// printable reports whether s is valid UTF-8 of at most limit bytes without control characters.
func printable(s string, limit int) bool {
	if len(s) > limit || !utf8.ValidString(s) {
		return false
	}
	for _, r := range s {
		if unicode.IsControl(r) {
			return false
		}
	}
	return true
}

// checkSale checks onsale_at and offsale_at, and rounds them to milliseconds.
func (s *EventSpec) checkSale() error {
	for _, f := range []struct {
		name string
		at   **time.Time
	}{{"onsale_at", &s.OnsaleAt}, {"offsale_at", &s.OffsaleAt}} {
		if *f.at == nil {
			continue
		}
		t := (*f.at).UTC().Truncate(time.Millisecond)
		if *f.at = &t; t.Year() < 1970 || t.Year() > 9999 {
			return &InvalidError{f.name, "is not between the years 1970 and 9999"}
		}
	}
	if s.OnsaleAt != nil && s.OffsaleAt != nil && !s.OffsaleAt.After(*s.OnsaleAt) {
		return &InvalidError{"offsale_at", fmt.Sprintf("%s is not after onsale_at, %s", s.OffsaleAt.Format(time.RFC3339), s.OnsaleAt.Format(time.RFC3339))}
	}
	return nil
}

// endOfDay returns the end of the event's day in its time zone.
func (s *EventSpec) endOfDay() (time.Time, error) {
	day, err := parseDate("event_date", s.EventDate)
	if err != nil {
		return day, err
	}
	zone, err := time.LoadLocation(s.Timezone)
	return localtime.NextDay(day, zone), err
}

// doubtfulPrices returns warnings about probable mistakes: an unknown currency, and categories without a
// price. An explicit price of 0 gives no warning.
func (s *EventSpec) doubtfulPrices(c *chart.Chart) (warnings []chart.Problem) {
	for _, category := range sortedKeys(s.Prices) {
		if code := s.Prices[category].Currency; !payment.IsCurrency(code) {
			warnings = append(warnings, chart.Problem{Where: "prices." + category + ".currency", Problem: fmt.Sprintf("%s is no currency of today (ISO 4217)", code)})
			break // all prices of an event have the same currency
		}
	}
	for _, cat := range c.Contents().Categories {
		if _, priced := s.Prices[cat.Name]; priced || cat.Seats+cat.Standing == 0 {
			continue
		}
		var free []string
		if cat.Seats > 0 {
			free = append(free, countText(cat.Seats, "seat"))
		}
		if cat.Standing > 0 {
			free = append(free, countText(cat.Standing, "standing place"))
		}
		warnings = append(warnings, chart.Problem{Where: "prices." + cat.Name, Problem: "has no price, so all of it is free: " + strings.Join(free, ", ")})
	}
	return warnings
}

func countText(n int, what string) string {
	if n != 1 {
		what += "s"
	}
	return fmt.Sprintf("%d %s", n, what)
}

// The values of WaitingRoom.Scope.
const (
	ScopeEvent  = "event"
	ScopeSeries = "series"
)

// fill checks the waiting room and writes it, with defaults filled in, to out.
func (w WaitingRoom) fill(series string, out *WaitingRoom) error {
	w.defaults(series)
	for _, check := range []func() error{w.checkNumbers, func() error { return w.checkScope(series) }, w.checkTiers, w.checkReturnURLs} {
		if err := check(); err != nil {
			return err
		}
	}
	*out = w
	return nil
}

func (w *WaitingRoom) defaults(series string) {
	if w.SessionSeconds == 0 {
		w.SessionSeconds = defaultSession
	}
	if w.FirstUseSeconds == 0 {
		w.FirstUseSeconds = defaultFirstUse
	}
	if w.Pace == "" {
		w.Pace = "fixed"
	}
	if w.Lobby == nil {
		yes := true
		w.Lobby = &yes
	}
	if w.Scope == "" {
		w.Scope = ScopeEvent
		if series != "" {
			w.Scope = ScopeSeries
		}
	}
}

func (w *WaitingRoom) checkNumbers() error {
	for _, f := range []struct {
		name       string
		v, min, at int
	}{
		{"max_active", w.MaxActive, 1, maxRoom}, {"new_per_minute", w.NewPerMinute, 1, maxRoom},
		{"session_seconds", w.SessionSeconds, 1, 86_400}, {"first_use_seconds", w.FirstUseSeconds, 1, 300},
	} {
		if f.v < f.min || f.v > f.at {
			return &InvalidError{"waiting_room." + f.name, fmt.Sprintf("%d is not between %d and %d", f.v, f.min, f.at)}
		}
	}
	if w.Pace != "fixed" && w.Pace != "auto" {
		return &InvalidError{"waiting_room.pace", fmt.Sprintf("%q is neither fixed nor auto", w.Pace)}
	}
	return nil
}

func (w *WaitingRoom) checkScope(series string) error {
	switch {
	case w.Scope != ScopeEvent && w.Scope != ScopeSeries:
		return &InvalidError{"waiting_room.scope", fmt.Sprintf("%q is neither event nor series", w.Scope)}
	case w.Scope == ScopeSeries && series == "":
		return &InvalidError{"waiting_room.scope", "is series, and the event has no series"}
	}
	return nil
}

func (w *WaitingRoom) checkTiers() error {
	if len(w.Tiers) > waitroom.MaxTiers {
		return &InvalidError{"waiting_room.tiers", fmt.Sprintf("%d tiers, at most %d are possible", len(w.Tiers), waitroom.MaxTiers)}
	}
	for _, name := range sortedKeys(w.Tiers) {
		if _, _, ok := parseRatio(w.Tiers[name]); !ok || checkText("tier", name) != nil {
			return &InvalidError{"waiting_room.tiers." + name, fmt.Sprintf("%q is not a ratio such as \"3:1\"", w.Tiers[name])}
		}
	}
	return nil
}

// parseRatio parses "3:1": three general admissions for each one of the tier.
func parseRatio(s string) (general, lane uint16, ok bool) {
	a, b, ok := strings.Cut(s, ":")
	var n [2]uint16
	for i, part := range []string{a, b} {
		v, err := strconv.Atoi(part)
		if !ok || err != nil || v < 1 || v > waitroom.MaxRatio || part != strconv.Itoa(v) {
			return 0, 0, false
		}
		n[i] = uint16(v)
	}
	return n[0], n[1], true
}

// config converts the waiting room to its form in the log, without OpensAt. Tiers are ordered by name.
func (w *WaitingRoom) config() waitroom.Config {
	c := waitroom.Config{
		MaxActive: uint32(w.MaxActive), NewPerMinute: uint32(w.NewPerMinute),
		FirstUse: int64(w.FirstUseSeconds) * 1000, Session: int64(w.SessionSeconds) * 1000,
		Lobby: w.Lobby == nil || *w.Lobby, Auto: w.Pace == "auto", Invited: w.InvitedOnly,
	}
	for _, name := range sortedKeys(w.Tiers) {
		general, lane, _ := parseRatio(w.Tiers[name]) // checked when the event was created
		c.Tiers = append(c.Tiers, waitroom.Tier{Name: name, General: general, Lane: lane})
	}
	return c
}

const maxReturnURLs = 16

// checkReturnURLs checks the addresses to which admitted holders may be sent.
func (w *WaitingRoom) checkReturnURLs() error {
	if len(w.ReturnURLs) > maxReturnURLs {
		return &InvalidError{"waiting_room.return_urls", fmt.Sprintf("%d addresses, at most %d are possible", len(w.ReturnURLs), maxReturnURLs)}
	}
	for i, raw := range w.ReturnURLs {
		u, err := queue.ParseReturnURL(raw)
		if err == nil && (u.RawQuery != "" || u.ForceQuery) {
			err = errors.New("has a query; only scheme, host, port and the beginning of the path are allowed")
		}
		if err != nil {
			return &InvalidError{fmt.Sprintf("waiting_room.return_urls[%d]", i), err.Error()}
		}
	}
	return nil
}

// AllowsReturn reports whether an admitted holder may be sent to the address raw: its scheme, host and port
// must be those of one of ReturnURLs, and its path must be equal to that URL's or below it.
func (w *WaitingRoom) AllowsReturn(raw string) bool {
	return w != nil && queue.AllowsReturn(w.ReturnURLs, raw)
}
