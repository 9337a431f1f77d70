package features

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/till"
	"github.com/usherhq/usher/proptest/internal/property"
	"pgregory.net/rapid"
)

// All views of a booking must agree exactly. That needs no prediction, so the steps (views_steps_test.go) go beyond
// the model, and the engine may reject any of them. views_compare_test.go has the comparisons.

func TestViewsAgree(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(r *rapid.T) {
		o := newOffice(newWorld(t, property.Rapid(r)))
		defer o.close()
		if err := attempt(o.open); err != nil {
			r.Fatal(err)
		}
		property.Repeat(r, o)
	})
}

// TestViewsFromSeeds goes on after a disagreement, and reports the shortest example of each kind. It also shows that the rare
// steps happen.
func TestViewsFromSeeds(t *testing.T) {
	t.Parallel()
	found := disagreements{}
	seed := property.FirstSeed(t)
	defer func() {
		if err := found.err(); err != nil {
			t.Error(err)
		}
	}()
	property.Seeds(t, 1, 40, viewsReach(), inWorld(t, func(w *world) error {
		o := newOffice(w)
		defer o.close()
		o.found = found
		o.name = fmt.Sprint("seed ", seed, ": ")
		seed++
		o.open()
		for range 60 {
			o.take(o.pickStep(o.steps()))
		}
		o.compareReports()
		return nil
	}))
}

func viewsReach() property.Tally {
	cases := property.Once(
		"EUR", "JPY", "KWD", "close a till", "pay out", "refund kept money", "a dispute is won", "a partial dispute", "a dispute after a refund",
		"an exchange changes the rates", "an exchange at the same rates has a refund", "an exchange at the same rates has a surcharge",
		"only the fees of several nights are kept", "a cancelled event refunds a disputed booking",
	)
	stays := []string{"online", "cash", "card", "percent off", "amount off", "channel", "span", "fees", "added tax", "exchanged", "disputed"}
	sales := []string{"online", "cash", "card", "percent off", "amount off", "free", "limited voucher", "channel", "package", "span", "fees", "added tax"}
	return withPairs(cases, map[string][]string{
		"sell":            append(sales, "no series"),
		"move":            append(sales, "exchanged", "disputed", "listed"),
		"exchange":        append(sales, "exchanged", "disputed", "listed", "kept money"),
		"there and back":  append(sales, "exchanged"),
		"cancel":          append(sales, "exchanged", "disputed", "listed", "no series"),
		"extension":       stays,
		"shortening":      stays,
		"shift":           stays,
		"longer and back": {"span", "fees", "amount off", "percent off"},
		"cancel a night":  {"package", "span", "exchanged", "disputed"},
		"resold":          {"package", "span", "exchanged", "disputed", "cash"},
		"dispute":         {"package", "span", "exchanged", "listed", "kept money", "no series"},
		"event ends":      {"package", "span", "exchanged", "disputed", "listed", "no series"},
	})
}

// office is a world in which the views are compared with each other, and not with the model.
type office struct {
	*world
	name   string   // of the run, in failures
	run    []*night // the nights of the series
	sales  []*sale
	closed []till.Report // as they were when the tills were closed
	found  disagreements
	server interface { // for exports; nil until the first one
		Handler() http.Handler
		Close()
	}
}

// sale is a booking with what it was sold with. A ticket from the channel has the channel's name as that of its attendee, which
// follows it through all changes.
type sale struct {
	*order    // has only the id and the terms, for the auditor
	voucher   *voucher
	places    int            // on each night
	relocated bool           // a ticket has been moved or exchanged
	repriced  bool           // some night's prices have changed since
	now       engine.Booking // as it was last read
	compared  string         // the money of the booking when its views were last compared
	story     []string       // the steps that concern it
}

func (s *sale) voucherCode() string {
	if s.voucher == nil {
		return ""
	}
	return s.voucher.code
}

func (s *sale) tell(format string, args ...any) {
	s.story = append(s.story, fmt.Sprintf(format, args...))
}

func newOffice(w *world) *office {
	w.longRun = true
	w.mailbox = new(enginetest.Mailbox)
	return &office{world: w, found: disagreements{}}
}

// open creates a series of four nights with a package, and a night of no series. The second night differs from the first only in
// its tax rate, and the third not at all.
func (o *office) open() {
	o.e = enginetest.Open(o.t, o.options()...)
	o.currency = property.Pick(o, currencies...)
	o.seen[o.code]++
	first := o.taxedPrices()
	second := *first
	second.taxes = property.Pick(o, where(ticketTaxes, func(t taxes) bool { return !slices.Equal(t, first.taxes) })...)
	add := func(date, series string, prices *priceList) {
		n := &night{layout: firstLayout(), prices: prices, series: series}
		o.create(n, engine.EventSpec{EventDate: date, Series: series}, n.apply)
	}
	for i, prices := range []*priceList{first, &second, first, o.taxedPrices()} {
		add(fmt.Sprint("2030-05-2", i+1), "run", prices)
	}
	o.putPackage()
	o.run = slices.Clone(o.nights)
	add("2030-05-25", "", o.taxedPrices())
}

func (o *office) close() {
	if o.server != nil {
		o.server.Close()
	}
	o.world.close()
}

// ticketTaxes leave out the rate culture, so that all tax at that rate is tax on fees.
var ticketTaxes = []taxes{{lowVAT}, {highVAT}, {addedVAT}, {city, state}}

func (o *office) taxedPrices() *priceList {
	l := o.randomPrices()
	l.taxes = property.Pick(o, ticketTaxes...)
	l.typeTaxes = nil
	l.fees = randomFees(o)
	own := property.Pick(o, taxes{culture}, taxes{culture}, nil)
	for i := range l.fees {
		l.fees[i].taxes = own
	}
	return l
}

// rapidSteps is how many of rapid's steps a run takes. Tills and reports read all bookings, so later steps get ever slower.
const rapidSteps = 30

// Actions implements property.Run.
func (o *office) Actions() map[string]func() error {
	actions := make(map[string]func() error)
	for _, s := range o.steps() {
		for i := range s.weight {
			actions[fmt.Sprintf("%s (%d)", s.name, i+1)] = func() error {
				if o.verified >= rapidSteps {
					return nil
				}
				return attempt(func() { o.take(s) })
			}
		}
	}
	return actions
}

// Verify implements property.Run.
func (o *office) Verify() error { return o.found.err() }

// Thaw implements property.Run.
func (o *office) Thaw() error { return errors.Join(attempt(o.compareReports), o.found.err()) }

// take takes a step, and compares the views of the bookings that it has changed.
func (o *office) take(s step) {
	s.take(o.world)
	o.settle()
	o.compareBookings()
	o.verified++
	if o.verified%auditEvery == 0 {
		o.compareReports()
	}
}

// settle waits for captures and refunds, and reads all bookings again.
func (o *office) settle() {
	o.clock.Advance(time.Second)
	enginetest.Drain(o.t, o.e)
	for _, s := range o.sales {
		s.now = must(o.e.BookingByID(staff, s.bookingID))
	}
}

// disagreement is an example of a failed comparison.
type disagreement struct {
	steps int
	text  string
}

// disagreements has the shortest example of each kind.
type disagreements map[string]disagreement

func (d disagreements) err() error {
	if len(d) == 0 {
		return nil
	}
	kinds := slices.Sorted(maps.Keys(d))
	text := "these views disagree:\n  " + strings.Join(kinds, "\n  ")
	for _, kind := range kinds {
		text += fmt.Sprintf("\n\n=== %s\n%s", kind, d[kind].text)
	}
	return errors.New(text)
}

// compare runs a comparison of the views of some bookings, and notes if it fails.
func (o *office) compare(kind string, comparison func(), of ...*sale) {
	err := attempt(comparison)
	if err == nil {
		return
	}
	lines := []string{o.name + err.Error()}
	steps := 0
	for _, s := range of {
		steps += len(s.story)
		lines = slices.Concat(lines, []string{s.bookingID + " has had these steps:"}, indent(s.story), []string{"and has now:"}, indent(describeBooking(&s.now)))
	}
	if known, ok := o.found[kind]; !ok || steps < known.steps {
		o.found[kind] = disagreement{steps, strings.Join(slices.Concat(lines, []string{"Today's prices in " + o.code + ":"}, indent(o.describePrices())), "\n")}
	}
}

// agree ends a comparison unless two views have the same value.
func agree[T comparable](what string, one T, other string, another T) {
	if one != another {
		need(false, "%s:\n    %+v\n%s:\n    %+v", what, one, other, another)
	}
}

func indent(lines []string) (indented []string) {
	for _, l := range lines {
		indented = append(indented, "    "+l)
	}
	return indented
}

// day returns the short name of a night in failures.
func day(eventID string) string { return "May " + eventID[len("hall:2030-05-"):][:2] }

func describeTicket(t *engine.Ticket) string {
	return strings.Join(strings.Fields(fmt.Sprint(day(t.EventID), " ", t.SeatID+t.AreaID, " ", t.TicketType, " ", t.Name)), " ")
}

func describeTickets(tickets []engine.Ticket) (lines []string) {
	for _, t := range tickets {
		lines = append(lines, fmt.Sprint("ticket ", describeTicket(&t), ": ", costOf(t.Tax, cents(t.Price))))
	}
	slices.Sort(lines)
	return lines
}

func describeBooking(b *engine.Booking) []string {
	lines := describeTickets(b.Tickets)
	for _, e := range ledgerOf(b).Entries {
		lines = append(lines, fmt.Sprint(day(e.EventID), " ", e.Type, " ", e.Reason, " ", e.State, " ", e.Method, ": ", costOf(e.Tax, e.Amount)))
	}
	return lines
}

func (o *office) describePrices() (lines []string) {
	for _, n := range o.nights {
		line := fmt.Sprint(day(n.id), ": ", n.prices.usual, " ", n.prices.taxes)
		for _, f := range n.prices.fees {
			line += fmt.Sprintf(", %d + %d%% per %s %s %v", f.amount, f.percent, f.per, f.only, f.taxes)
		}
		lines = append(lines, line)
	}
	return append(lines, fmt.Sprint("package: ", o.season.usual, ", child ", o.season.child))
}
