package features

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/proptest/internal/property"
)

// world is an engine beside its model.
type world struct {
	property.Dice
	t     *testing.T
	e     *engine.Engine
	clock *enginetest.Clock
	bank  *bank
	dir   string // empty while the engine is in memory

	mailbox *enginetest.Mailbox // nil: the engine sends no mail

	currency
	plainOdds   int  // one in so many price lists has no fees, and one in so many no taxes
	counterOdds int  // one in so many holds is made at the counter
	longRun     bool // the nights are a series of four
	sellsSpans  bool // the nights are a series of six, two of which are soon over
	inBubble    bool // of synctest, so the engine must stay in memory

	nights       []*night
	season       *season // nil without a series
	orders       []*order
	codes        map[string]*ticket // by every ticket_id that was ever issued
	checkins     []*checkin
	requests     []*request
	lateAttempts []*request // of rejected requests, which arrive at the next retry
	refusal      error      // of the last request
	feed         feedCopy

	field    int  // the capacity of an area that the model does not know; 0: there is none
	surveyed bool // charts have positions and accessible seats, so that the model can tell which seats are the best

	verified int // how many steps
	serial   int
	history  []string
	seen     property.Tally
}

const zone = "America/New_York"

// start is the evening before daylight saving time begins in zone.
var start = time.Date(2030, 3, 9, 22, 0, 0, 0, time.UTC)

var holders = []string{"ada", "bob", "cy", "dee", "eve", "fay"}

var sellers = []string{"", "ann", "=1+1"}

// retention is how long the engine remembers idempotency keys, ended holds, parties that have left and undone check-ins.
const retention = 24 * time.Hour

var staff = engine.WithCaller(context.Background(), engine.Caller{Name: "desk", Identity: &access.Identity{Role: access.Admin, Name: "desk"}})

func buyer(holder string) context.Context {
	return engine.WithCaller(context.Background(), engine.Caller{
		Name: "web/" + holder, Holder: holder, Identity: &access.Identity{Role: access.Buyer, Name: "web", Holder: holder},
	})
}

func newWorld(t *testing.T, d property.Dice) *world {
	return &world{
		Dice: d, t: t, clock: enginetest.NewClock(start),
		bank:  &bank{Sandbox: payment.NewSandbox(0), payments: make(map[string]payment.Payment)},
		codes: make(map[string]*ticket), seen: property.Tally{}, plainOdds: 2, counterOdds: 4,
	}
}

func (w *world) options() []enginetest.Option {
	providers := map[string]payment.Provider{
		sandbox: w.bank, external: must(payment.NewExternal()), "cash": payment.NewCounter("cash"), "card": payment.NewCounter("card"),
	}
	config := engine.Config{Dir: w.dir, Groups: 2, Payments: providers}
	if w.sellsSpans {
		config.ArchiveAfter = time.Hour
	}
	if w.mailbox != nil {
		config.Mail = w.mailbox
	}
	return []enginetest.Option{enginetest.WithConfig(config), enginetest.WithClock(w.clock)}
}

// open creates the nights. Those of a series are in one group, and share a waiting room and a package; others are in two groups.
func (w *world) open() {
	w.e = enginetest.Open(w.t, w.options()...)
	w.currency = property.Pick(w, currencies...)
	series := property.Pick(w, "", "run")
	dates := []string{"2030-05-20", "2030-05-21"}
	if w.longRun {
		series = "run"
		dates = append(dates, "2030-05-27", "2030-05-28")
	}
	if w.sellsSpans {
		dates = append([]string{"2030-03-12", "2030-03-13"}, dates...)
	}
	var shared *room
	if property.OneIn(w, 2) {
		shared = &room{used: make(map[string]bool)}
		if property.OneIn(w, 2) {
			shared.invited = make(map[string]int)
		}
	}
	for _, date := range dates {
		n := &night{layout: firstLayout(), prices: w.randomPrices(), limit: property.Pick(w, 0, 3, 5), childRule: property.OneIn(w, 2), series: series}
		n.onDispute = property.Pick(w, "", "", payment.DisputeOpen, payment.DisputeLost)
		n.typeLimits = make(map[string]typeLimit)
		if property.OneIn(w, 3) {
			w.limitType(n, property.Pick(w, child, senior))
		}
		if series != "" || len(w.nights) == 0 {
			n.room = shared
		}
		w.create(n, engine.EventSpec{EventDate: date, Series: series, CancelOnDispute: n.onDispute}, n.apply)
	}
	if series != "" {
		w.putPackage()
	}
	if shared != nil && shared.invited != nil {
		w.invite(shared)
	}
}

func (w *world) invite(r *room) {
	for _, holder := range holders {
		r.invited[holder] = property.Pick(w, 2, 4, 0)
		list := []engine.Invitation{{Code: invitationOf(holder), Seats: r.invited[holder]}}
		must(w.e.Rooms().Invite(staff, engine.InviteRequest{EventID: w.nights[0].id, List: list, AllowGuessable: true}))
	}
	w.log("invitations", r.invited)
}

func invitationOf(holder string) string { return "GUEST-" + holder }

func (w *world) create(n *night, s engine.EventSpec, change func(*engine.EventSpec)) {
	s.VenueID = "hall"
	s.ShowTime = "20:00"
	s.Timezone = zone
	s.ChartID = w.store(n.layout.chart(n.names))
	s.Channels = map[string]engine.Channel{fanClub: {Key: fanClubKey, SeatIDs: []string{"F-1", "F-2", "F-3"}}}
	s.AllowGuessable = true
	s.Vouchers = make(map[string]engine.Voucher)
	for _, v := range vouchers {
		s.Vouchers[v.code] = v.setting(n, w.currency)
	}
	if n.room != nil {
		s.WaitingRoom = &engine.WaitingRoom{MaxActive: 100, NewPerMinute: 60_000, InvitedOnly: n.room.invited != nil}
	}
	if w.sellsSpans {
		s.OffsaleBeforeSeconds = property.Pick(w, nil, new(0), new(2*3600), new(-8*3600))
	}
	change(&s)
	w.log("create", s)
	ev := must(w.e.CreateEvent(staff, s))
	n.id = ev.EventID
	n.offsale = *ev.OffsaleAt
	n.starts = must(time.ParseInLocation("2006-01-02 15:04", s.EventDate+" "+s.ShowTime, newYork))
	if before := s.OffsaleBeforeSeconds; before != nil {
		same(n.offsale.Unix(), n.starts.Unix()-int64(*before), "the end of the sale of", n.id)
		n.expectsLatecomers = *before < 0
	}
	w.nights = append(w.nights, n)
}

// apply writes the settings that can change.
func (n *night) apply(s *engine.EventSpec) {
	n.prices.apply(s, n.names)
	s.TicketTypeInfo = make(map[string]engine.TicketTypeInfo)
	for _, kind := range kinds {
		l := n.typeLimits[kind]
		info := engine.TicketTypeInfo{Taxes: n.prices.typeTaxes[kind].setting(), Tickets: l.tickets, From: timeSetting(l.from), Until: timeSetting(l.until)}
		if info != (engine.TicketTypeInfo{}) {
			s.TicketTypeInfo[kind] = info
		}
	}
	s.Limits = nil
	s.TicketRules = nil
	s.Resale = n.resalePolicy
	if n.limit > 0 {
		s.Limits = &engine.Limits{PerHolder: n.limit}
	}
	if n.childRule {
		s.TicketRules = map[string]engine.TicketRule{child: {}}
	}
}

func (w *world) store(c *chart.Chart) (chartID string) {
	if w.field > 0 {
		unwanted := c.Categories[slices.Index(categories, "table")].Name // by waiting parties
		c.Areas = append(c.Areas, chart.Area{AreaID: "field", Name: "field", Category: unwanted, Capacity: w.field})
	}
	if w.surveyed {
		survey(c)
	}
	chartID = w.unique("chart")
	_, _, err := w.e.PutChart(staff, chartID, c)
	check(err)
	return chartID
}

func (w *world) unique(prefix string) string {
	w.serial++
	return fmt.Sprint(prefix, "-", w.serial)
}

// inTurn varies a detail that decides nothing, and so needs no dice.
func (w *world) inTurn(values ...string) string { return values[w.serial%len(values)] }

// close frees the engine and its directory at once, since a test makes many runs.
func (w *world) close() {
	if w.e == nil {
		return
	}
	if err := w.e.Close(); err != nil {
		w.t.Error(err)
	}
	if err := os.RemoveAll(w.dir); err != nil {
		w.t.Error(err)
	}
}

// reopen continues on another engine with the same data. The model does not change.
func (w *world) reopen() {
	if w.inBubble {
		return
	}
	how := "restore"
	if w.dir != "" {
		how = property.Pick(w, "restart", "recover", "restore")
	}
	w.log(how, nil)
	w.seen[how]++
	dir := filepath.Join(w.t.TempDir(), "data")
	switch how {
	case "restart":
		if property.OneIn(w, 2) {
			check(enginetest.Snapshot(w.e))
		}
		check(w.e.Close())
		w.e = enginetest.OpenOnDisk(w.t, w.options()...)
		return
	case "recover":
		check(w.e.Close())
		must(engine.Recover(staff, w.dir, dir, engine.RestoreOptions{Live: true}))
	case "restore":
		var backup bytes.Buffer
		check(w.e.Backup(staff, &backup))
		must(engine.Restore(staff, bytes.NewReader(backup.Bytes()), dir, engine.RestoreOptions{Live: true}))
	}
	w.close()
	w.dir = dir
	w.feed = feedCopy{} // a reader of the feed begins again after a restore
	w.e = enginetest.OpenOnDisk(w.t, w.options()...)
}

func (w *world) advanceTime() {
	if property.OneIn(w, 15) {
		w.seen["a day passes"]++
		w.advance(retention + time.Hour)
		return
	}
	w.advance(property.Pick(w, time.Minute, 5*time.Minute, 10*time.Minute))
}

func (w *world) advance(d time.Duration) {
	w.log("time passes", d.String())
	w.clock.Advance(d)
	w.catchUp()
}

// catchUp waits for the engine's background work, and notes what has happened without a request.
func (w *world) catchUp() {
	enginetest.Drain(w.t, w.e)
	for _, o := range w.orders {
		if o.hold == engine.HoldHeld && w.isPast(o.expires) {
			o.endHold(engine.HoldExpired, o.expires)
		}
	}
	for _, n := range w.nights {
		w.noteOffers(n)
	}
}

func (w *world) isPast(t time.Time) bool { return !w.clock.Now().Before(t) }

// mayForget reports whether the engine may have forgotten something that ended at t. The zero time means that it has not ended.
func (w *world) mayForget(t time.Time) bool { return !t.IsZero() && w.isPast(t.Add(retention)) }

// pick returns false if there is nothing to pick.
func pick[T any](d property.Dice, from []T) (one T, ok bool) {
	if len(from) == 0 {
		return one, false
	}
	return property.Pick(d, from...), true
}

// pickSome returns at least one element of a list that is not empty.
func pickSome[T comparable](d property.Dice, from []T) []T {
	sure := property.Pick(d, from...)
	return where(from, func(one T) bool { return one == sure || property.OneIn(d, 3) })
}

// pickNight prefers the first of two nights, so that it fills up.
func (w *world) pickNight() *night {
	if w.longRun {
		return property.Pick(w, w.nights...)
	}
	return w.nights[property.Pick(w, 0, 0, 0, 1)]
}
