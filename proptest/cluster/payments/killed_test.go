//go:build slow && !race

package payments

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/proptest/process"
)

// TestCheckoutKilledAtEveryStep kills the process that drives a checkout with SIGKILL, at each step
// of the checkout. A single node is killed at one step after the other, and restarted. The leader of
// three nodes is killed while there is a checkout at every step, so the next leader has to finish them
// all. This happens USHER_PROPTEST_KILLS times (default 2). Every checkout soon reaches the final state
// of its step, and provider, API, feed and data directories agree. With -v it prints the tables.
func TestCheckoutKilledAtEveryStep(t *testing.T) {
	t.Parallel()
	t.Run("alone", func(t *testing.T) {
		t.Parallel()
		rows := make([]string, len(checkoutSteps))
		var all sync.WaitGroup
		for lane := range killLanes {
			all.Go(func() {
				t.Run(fmt.Sprintf("lane %d", lane), func(t *testing.T) { killAlone(t, lane, rows) })
			})
		}
		all.Wait()
		printSteps(t, rows, 1)
	})
	t.Run("three", func(t *testing.T) {
		t.Parallel()
		kills := property.FromEnv(t, "USHER_PROPTEST_KILLS", 2)
		s := newKillStage(t, kills, process.Config{Shards: 1}) // so that one node leads all
		for range kills {
			printSteps(t, s.runAll(), len(s.c.Nodes))
			s.back()
		}
		s.verify()
	})
}

// killLanes is how many single nodes share the steps, because most of the time is spent waiting.
const killLanes = 3

// killAlone kills one node at every step of its lane, and fills in the rows of the table.
func killAlone(t *testing.T, lane int, rows []string) {
	s := newKillStage(t, 1, process.Config{Alone: true})
	for i := lane; i < len(rows); i += killLanes {
		rows[i] = s.run(&checkoutSteps[i])
	}
	s.verify()
}

// stageSeats is the number of seats in a row. Each case has four of them.
const stageSeats = 40

// newKillStage starts the nodes, and puts enough seats on sale to run all steps this many times.
func newKillStage(t *testing.T, times int, cfg process.Config) *killStage {
	s := &killStage{t: t, provider: newFakeProvider(t), shop: newFeedShop()}
	t.Cleanup(s.buyers.Wait)
	s.c = s.provider.startNodes(t, cfg)
	s.prices = newPriceList(len(hallPrices), 1+times*len(checkoutSteps)/(stageSeats/4), stageSeats)
	s.prices.build(t, s.c)
	return s
}

// printSteps prints the table. A step without a row was not reached, which is a failure.
func printSteps(t *testing.T, rows []string, nodes int) {
	t.Helper()
	for i, row := range rows {
		if row == "" {
			t.Errorf("no node was killed at the step %q", checkoutSteps[i].at)
		}
	}
	t.Logf("%d steps of a checkout × SIGKILL, %d node(s)\n%s\n%s\n%s", len(rows), nodes,
		"| killed (-9) when | hold, payment | booking, money | seats | bank | settled after |", "|---|---|---|---|---|---|", strings.Join(rows, "\n"))
}

// run runs one step, and returns its row of the table.
func (s *killStage) run(step *checkoutStep) string {
	s.t.Helper()
	d := step.play(s)
	got := s.end(d, step)
	took := time.Since(s.at)
	s.repeat(d, step)
	return fmt.Sprintf("| %s | %s | %s | %s | %s | %.1f s |", step.at, got.hold, orNone(got.booking), got.seats, got.bank, took.Seconds())
}

// end waits until a case has the final state of its step.
func (s *killStage) end(d *checkoutCase, step *checkoutStep) (got checkoutEnd) {
	s.t.Helper()
	s.c.Eventually(func() (err error) {
		got, err = d.endState()
		if err == nil && got != step.end {
			err = fmt.Errorf("killed when %q (hold %s):\n got %+v\nwant %+v", step.at, d.hold, got, step.end)
		}
		if err != nil && s.shared != nil {
			time.Sleep(150 * time.Millisecond) // many stages poll at the same time
		}
		return err
	})
	return got
}

// repeat repeats the buyer's request with the same key, whether or not the first one was answered.
func (s *killStage) repeat(d *checkoutCase, step *checkoutStep) {
	s.t.Helper()
	<-d.paid
	want := map[string]int{"booked": http.StatusCreated, "declined": http.StatusPaymentRequired}
	status := want["booked"]
	ok := strings.HasPrefix(step.end.hold, "booked") && step.end != endsUnpaid
	if step.end == endsDeclined {
		status = want["declined"]
		ok = true
	}
	if d.err == nil && d.answer.Status == http.StatusCreated && step.end.booking == "" {
		s.t.Errorf("%s: the buyer was told of a booking, but there is none: %s", step.at, d.answer.Body)
	}
	if step.end == endsRejected {
		d.release() // the buyer still has the hold, and no payment is open
	}
	if !ok {
		return
	}
	a := s.must(status, d.request())
	if status == http.StatusCreated && !strings.Contains(a.Body, d.booked) {
		s.t.Errorf("%s: a repeated request must return booking %s, but returned %s", step.at, d.booked, a.Body)
	}
}

// verify compares all cases with the provider's payments, and checks the data directories.
func (s *killStage) verify() {
	s.t.Helper()
	s.buyers.Wait()
	nodes := s.c.Running()
	if len(nodes) > 1 {
		s.c.AwaitApplied(nodes)
	}
	sums := s.sums()
	sums.compare(s.t, s.provider.Payments(), s.prices)
	s.shop.compare(s.t, sums)
	for _, n := range nodes {
		n.Stop(s.t)
	}
	if len(nodes) > 1 {
		s.c.Inspect(nodes)
	} else if out, err := s.c.Usher("check", "--data", nodes[0].Dir, "--json"); err != nil || !strings.HasPrefix(out, `{"ok":true`) {
		s.t.Errorf("usher check: %v: %.2000s", err, out)
	}
}

func (s *killStage) sums() *sums {
	s.t.Helper()
	out := newSums()
	for _, event := range s.prices.events {
		s.c.Eventually(func() error { return out.read(s.c.Running()[0], event) })
	}
	s.c.Eventually(func() error { return s.shop.follow(s.c.Running()[0]) })
	s.t.Logf("the feed has told of %d bookings in %d pages, over all kills", len(s.shop.db), s.shop.pages)
	return out
}
