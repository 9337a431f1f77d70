package features

import (
	"cmp"
	"flag"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"

	"github.com/usherhq/usher/proptest/internal/property"
	_ "github.com/usherhq/usher/shard/ballast" // fewer collections
	"pgregory.net/rapid"
)

// A run needs an engine, so rapid makes a tenth of the runs that it makes for a simulation. The command line overrides this.
func init() {
	checks := flag.Lookup("rapid.checks").Value
	n, _ := strconv.Atoi(checks.String())
	if err := checks.Set(strconv.Itoa(n / 10)); err != nil {
		panic(err)
	}
}

func TestFeaturesAgainstModel(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(r *rapid.T) {
		w := newWorld(t, property.Rapid(r))
		defer w.close()
		if err := attempt(w.open); err != nil {
			r.Fatal(err)
		}
		property.Repeat(r, w)
	})
}

// TestFeaturesFromSeeds makes longer runs, and shows that they reach each feature, and the pairs of features that interact.
func TestFeaturesFromSeeds(t *testing.T) {
	t.Parallel()
	property.Seeds(t, 2, 60, reach(), inWorld(t, func(w *world) error {
		w.open()
		return property.Play(150, property.Stepper(w), w.Thaw)
	}))
}

// TestFeaturesWhileAnEventIsCancelled scans the tickets for one night before the cancellation of the other has reached it.
func TestFeaturesWhileAnEventIsCancelled(t *testing.T) {
	t.Parallel()
	property.Seeds(t, 2, 60, property.Once("event ends: import", "event ends: two nights", "event owes: two nights"), inBubble(t, func(w *world) error {
		w.open()
		w.importBooking()
		for range 20 {
			w.buy()
		}
		w.catchUp()
		w.cancelEvent(property.Pick(w, w.nights...))
		w.verify()
		w.payOut()
		return w.Thaw()
	}))
}

// TestFeaturesAfterTheDoorsOpen cancels one standing ticket of each party whose last has gone in, which random steps seldom do.
func TestFeaturesAfterTheDoorsOpen(t *testing.T) {
	t.Parallel()
	property.Seeds(t, 2, 20, property.Once("a count spares a used ticket"), inWorld(t, func(w *world) error {
		w.open()
		for range 12 {
			w.buy()
		}
		for _, o := range slices.Clone(w.orders) {
			standing := where(o.night().of(o.with(valid)), func(t *ticket) bool { return t.place.isArea() })
			if len(standing) > 1 && !o.isFrozen() {
				w.scanTicket(standing[len(standing)-1])
				w.cancelTicketsOf(o, standing[:1])
				w.verify()
			}
		}
		return nil
	}))
}

// TestTaxesFromSeeds changes a few holds and bookings again and again, while the rates and the fees change.
func TestTaxesFromSeeds(t *testing.T) {
	t.Parallel()
	reach := property.Once(
		"a move changes only the tax", "a surcharge lowers a tax", "taxed surcharge of an import", "move: chargeback", "move: kept money",
		"change of hold: ended type", "smaller hold: old rates",
	)
	property.Seeds(t, 1, 60, reach, inWorld(t, func(w *world) error {
		w.plainOdds = 4
		w.counterOdds = 2
		w.open()
		for range 15 {
			w.changeOutdatedHold()
		}
		for range 60 {
			if slices.ContainsFunc(w.orders, func(o *order) bool { return len(o.terms) == 1 && o.with(valid) != nil }) {
				w.pickStep(moneySteps).take(w)
			} else {
				property.Pick(w, w.buy, w.buy, w.buyAndDispute, w.buyAndDispute, w.importBooking)()
			}
			w.verify()
		}
		return nil
	}))
}

// TestSeasonsFromSeeds plays a series of four nights, three of which are a package.
func TestSeasonsFromSeeds(t *testing.T) {
	t.Parallel()
	property.Seeds(t, 1, 60, seasonReach(), inWorld(t, func(w *world) error {
		w.longRun = true
		w.plainOdds = 4
		w.open()
		for range 6 {
			w.buy()
		}
		w.verify()
		if property.OneIn(w, 2) {
			w.renew()
		}
		for range 100 {
			w.pickStep(slices.Concat(steps, nightSteps)).take(w)
			w.verify()
		}
		w.moveOnEveryNight()
		w.moveOnEveryNight()
		return w.Thaw()
	}))
}

// TestSpansFromSeeds plays a series of six nights that is sold in spans, as a package and night by night, and whose stays change. In
// the middle of a run, two nights pass and are evicted.
func TestSpansFromSeeds(t *testing.T) {
	t.Parallel()
	property.Seeds(t, 1, 60, spanReach(), inWorld(t, func(w *world) error {
		w.longRun = true
		w.sellsSpans = true
		w.surveyed = true
		w.plainOdds = 4
		w.open()
		for range 5 {
			w.buy()
		}
		for i := range 70 {
			switch i {
			case 30:
				w.nearEndOfFirstSale()
			case 42, 58:
				w.evictEarlyNights()
			}
			w.pickStep(slices.Concat(steps, spanSteps)).take(w)
			w.verify()
		}
		w.reopen()
		w.verify()
		return w.Thaw()
	}))
}

// inWorld returns a function that calls play with a new world.
func inWorld(t *testing.T, play func(*world) error) func(property.Dice) (property.Tally, error) {
	return func(d property.Dice) (_ property.Tally, err error) {
		w := newWorld(t, d)
		defer w.close()
		ended := attempt(func() { err = play(w) })
		return w.seen, cmp.Or(err, w.explain(ended))
	}
}

// inBubble is inWorld in a bubble of synctest, where the engine's timers fire only while the test waits, however busy the machine is.
// The engine is not reopened there: on disk, a purge sleeps with a mutex held, which can stop the bubble's time forever.
func inBubble(t *testing.T, play func(*world) error) func(property.Dice) (property.Tally, error) {
	return func(d property.Dice) (seen property.Tally, err error) {
		synctest.Test(t, func(t *testing.T) {
			seen, err = inWorld(t, func(w *world) error { w.inBubble = true; return play(w) })(d)
		})
		return seen, err
	}
}

func reach() property.Tally {
	cases := property.Once(
		"restart", "restore", "recover", "a day passes", "offer", "offer changed", "sale ends while a party waits", "the second night cancels on a dispute",
		"offline scan of a moved ticket", "ticket named by its type", "override", "category renamed while a party waits",
		"import beyond a cap", "offer without its type",
	)
	return withPairs(cases, map[string][]string{
		"sale": {
			"area", "table", "channel", "type", "voucher", "fees", "two nights", "waiting room", "offer",
			"tax in EUR", "tax in JPY", "tax in KWD", "counter fees", "waiver", "skipped fee",
		},
		"cancel": {
			"area", "type", "voucher", "fees", "import", "inside", "resale", "two methods", "kept money", "chargeback",
			"old rates", "cap",
		},
		"move": {
			"area", "table", "channel", "type", "voucher", "fees", "import", "inside", "resale", "old prices",
			"old rates", "waiver", "skipped fee",
		},
		"type change":    {"area", "voucher", "fees", "inside", "tax", "cap", "ended type"},
		"give back":      {"area", "table", "type", "voucher", "import", "inside", "cap"},
		"take back":      {"area", "type", "waiting room"},
		"resold":         {"area", "voucher", "import", "tax", "cap"},
		"reissue":        {"area", "inside", "two nights"},
		"check-in":       {"area", "import", "two nights"},
		"event ends":     {"resale", "tax"},
		"event owes":     {"import"},
		"dispute":        {"two nights", "kept money", "tax"},
		"refund kept":    {"two nights", "import", "tax"},
		"correct tender": {"two nights"},
		"retry":          {"hold", "book", "cancel", "move", "give back", "take back", "reissue", "check-in", "import", "wait", "rejection"},
		"no hold": {
			"limit", "invitation", "ticket rule", "table", "voucher used up", "voucher too small", "voucher expired", "taken", "sale over",
			"type sold_out", "too few of a type", "type upcoming", "type ended",
		},
		"change of hold": {
			"area", "table", "channel", "type", "voucher", "fees", "waiting room", "listed place",
			"counter fees", "waiver", "cap",
		},
		"no change of hold": {"taken", "table", "ticket rule", "limit", "prices", "two nights", "no admission", "type sold_out"},
		"smaller hold":      {"area", "type", "voucher", "fees", "old prices", "waiver"},
		"move to channel":   {"area", "voucher", "fees"},
		"no give back":      {"ticket rule", "table", "inside", "resale off", "resale when_sold_out"},
		"no take back":      {"limit", "taken"},
		"no move":           {"type sold_out", "type ended"},
		"late sale":         {"old rates", "waiver", "two nights", "cap", "ended type"},
		"no late sale":      {"type sold_out"},
	})
}

func seasonReach() property.Tally {
	cases := property.Once(
		"restart", "restore", "package in mid-season", "the last night is cancelled", "seats named on several nights",
		"exchange for a night that was cancelled", "exchange for a night that was exchanged", "a move charges one night and refunds another",
		"a series voucher is short of several nights", "a renewal misses a place", "a renewal is paid with a cancelled night",
	)
	return withPairs(cases, map[string][]string{
		"sale":             {"package", "series voucher", "renewal"},
		"late sale":        {"package"},
		"change of hold":   {"package", "renewal"},
		"exchange":         {"package", "area", "table", "channel", "voucher", "fees", "tax", "waiver", "cap", "import", "resale", "chargeback", "arrived"},
		"no exchange":      {"taken", "declined", "unpaid", "inside", "limit", "cancelled", "payment open", "overtaken", "own listing"},
		"no move":          {"needless payment"},
		"pending exchange": {"new prices", "reopen", "check-in", "cancelled night", "cancelled event"},
		"cancel a night":   {"package", "tax", "kept money", "chargeback", "import", "arrived"},
		"event ends":       {"package", "later night", "arrived"},
		"move":             {"package", "several nights", "arrived"},
		"resold":           {"package", "later night", "arrived"},
		"take back":        {"package", "later night"},
		"reissue":          {"package", "arrived"},
		"pass":             {"area", "later night"},
		"no pass":          {"ended", "inside"},
		"retry":            {"exchange", "pass"},
	})
}

func spanReach() property.Tally {
	cases := property.Once(
		"restart", "restore", "sale: package", "the best seats keep a gap whole", "some nights are in the way",
		"nights are in the way together", "retry: hold", "retry: change of stay", "a single night becomes a stay", "no night of a stay stays",
		"a stay gets a night back", "a stay that has begun gains a night", "a night that stays takes over a voucher",
		"several added nights are in the way",
	)
	prices := []string{"area", "channel", "type", "amount off", "percent off", "booking fee", "percent fee", "tax"}
	return withPairs(cases, map[string][]string{
		"sale of a span":           append(prices, "table", "series voucher", "waiver", "waiting room"),
		"change of hold of a span": prices,
		"smaller hold of a span":   {"amount off", "percent fee"},
		"late sale of a span":      {"percent fee"},
		"move of a span":           append(prices, "evicted"),
		"cancel a night of a span": {"amount off", "booking fee", "evicted"},
		"pass of a span":           {"area", "arrived", "later night", "evicted"},
		"extension":                append(prices, "table", "waiver", "inside", "old prices", "evicted", "chargeback"),
		"shortening":               append(prices, "evicted"),
		"shift":                    append(prices, "arrived", "evicted"),
		"pending stay":             {"paid", "another change", "new prices", "reopen", "check-in", "cancelled night", "cancelled event"},
		"no change of stay":        {"taken", "declined", "unpaid", "inside", "limit", "sale over", "resale", "no stay", "same nights", "overtaken"},
		"no hold":                  {"no seats throughout", "sale over", "limit"},
		"no hold during a payment": {"limit"},
	})
}

func withPairs(cases property.Tally, pairs map[string][]string) property.Tally {
	for what, with := range pairs {
		for _, other := range with {
			cases[what+": "+other] = 1
		}
	}
	return cases
}
