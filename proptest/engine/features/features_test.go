package features

import (
	"cmp"
	"flag"
	"strconv"
	"testing"
	"testing/synctest"

	"pgregory.net/rapid"

	"github.com/usherhq/usher/proptest/internal/property"
	_ "github.com/usherhq/usher/shard/ballast" // fewer collections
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
	property.Seeds(t, 2, 60, property.Once("event ends: two nights", "event owes: two nights"), inBubble(t, func(w *world) error {
		w.open()
		for range 20 {
			w.buy()
		}
		w.catchUp()
		w.cancelEvent(property.Pick(w, w.nights...))
		w.verify()
		w.payOut()
		return w.Verify()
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
// play must not reopen the engine: on disk, a purge sleeps with a mutex held, which can stop the bubble's time forever.
func inBubble(t *testing.T, play func(*world) error) func(property.Dice) (property.Tally, error) {
	return func(d property.Dice) (seen property.Tally, err error) {
		synctest.Test(t, func(t *testing.T) { seen, err = inWorld(t, play)(d) })
		return seen, err
	}
}

func reach() property.Tally {
	cases := property.Once(
		"restart", "restore", "recover", "a day passes", "offer", "offer changed", "sale ends while a party waits", "the second night cancels on a dispute",
		"offline scan of a moved ticket", "ticket named by its type", "override", "category renamed while a party waits",
	)
	for what, with := range map[string][]string{
		"sale":              {"area", "table", "channel", "type", "voucher", "fees", "two nights", "waiting room", "offer"},
		"cancel":            {"area", "type", "voucher", "fees", "import", "inside", "resale", "two methods", "kept money", "chargeback"},
		"move":              {"area", "table", "channel", "type", "voucher", "fees", "import", "inside", "resale", "old prices"},
		"type change":       {"area", "voucher", "fees", "inside"},
		"give back":         {"area", "table", "type", "voucher", "import", "inside"},
		"take back":         {"area", "type", "waiting room"},
		"resold":            {"area", "voucher", "import"},
		"reissue":           {"area", "inside", "two nights"},
		"check-in":          {"area", "import", "two nights"},
		"event ends":        {"import", "resale"},
		"event owes":        {"import"},
		"dispute":           {"two nights", "kept money"},
		"refund kept":       {"two nights", "import"},
		"correct tender":    {"two nights"},
		"retry":             {"hold", "book", "cancel", "move", "give back", "take back", "reissue", "check-in", "import", "wait", "rejection"},
		"no hold":           {"limit", "invitation", "ticket rule", "table", "voucher used up", "voucher too small", "voucher expired", "taken", "sale over"},
		"change of hold":    {"area", "table", "channel", "type", "voucher", "fees", "waiting room", "listed place"},
		"no change of hold": {"taken", "table", "ticket rule", "limit", "prices", "two nights", "no admission"},
		"smaller hold":      {"area", "type", "voucher", "fees", "old prices"},
		"move to channel":   {"area", "voucher", "fees"},
		"no give back":      {"ticket rule", "table", "inside"},
		"no take back":      {"limit", "taken"},
	} {
		for _, other := range with {
			cases[what+": "+other] = 1
		}
	}
	return cases
}
