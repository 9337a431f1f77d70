//go:build slow

package season

import (
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/usherhq/usher/internal/fakestripe"
)

// books is all that was written down about the season, by the theatre, the provider and Usher.
type books struct {
	ledger    []*sale
	payments  []fakestripe.Payment
	upgrades  map[string]string   // the booking that a payment for a move belongs to, by the hold that the payment names
	bookings  []booking           // from the lists of the events
	feed      []booking           // the last that the feed told of each
	maps      map[string]seatMap  // by event
	attendees map[string][]ticket // by event: the list for the doors
}

// feedReader is a shop's copy of the bookings. It follows the feed through the season, at changing nodes.
type feedReader struct {
	next     string
	bookings map[string]booking
}

// followFeed reads what is new in the feed.
func (th *theatre) followFeed() {
	for more := len(th.cluster.Running()) > 0; more; {
		var page struct {
			Items []struct{ Data booking }
			Next  string
			More  bool
		}
		path := "/v1/feed?limit=1000"
		if th.feed.next != "" {
			path += "&after=" + th.feed.next
		}
		th.call("GET "+path, nil).into(http.StatusOK, &page)
		for _, item := range page.Items {
			th.feed.bookings[item.Data.BookingID] = item.Data
		}
		th.feed.next, more = page.Next, page.More
	}
}

func (th *theatre) readBooks() *books {
	b := &books{ledger: th.ledger.sales, maps: map[string]seatMap{}, attendees: map[string][]ticket{}}
	for n := range night(nights) {
		var m seatMap
		th.read(n.path()+"/seats", &m)
		b.maps[n.id()] = m
		b.bookings = append(b.bookings, readPages[booking](th, "/v1/bookings?event_id="+n.id())...)
		b.attendees[n.id()] = readPages[ticket](th, n.path()+"/tickets")
	}
	th.followFeed()
	for _, told := range th.feed.bookings {
		b.feed = append(b.feed, told)
	}
	b.payments = th.provider.Payments()
	b.upgrades = th.findUpgrades(b.payments)
	return b
}

// findUpgrades asks Usher about the money that was taken for holds which the theatre did not make.
func (th *theatre) findUpgrades(payments []fakestripe.Payment) map[string]string {
	own := map[string]bool{}
	found := map[string]string{}
	for _, s := range th.ledger.sales {
		own[s.holdID] = true
	}
	for _, p := range payments {
		if p.Captures > 0 && !own[p.Hold] {
			var h hold
			th.read("/v1/reservations/"+p.Hold, &h)
			for _, s := range th.ledger.sales {
				if s.eventID == h.EventID && s.holderID == h.HolderID {
					found[p.Hold] = s.bookingID
				}
			}
		}
	}
	return found
}

// waitForPayments waits until no money is on its way, in either direction.
func (th *theatre) waitForPayments() {
	th.cluster.AwaitApplied(th.cluster.Nodes)
	waitFor("all payments to end", func() (any, bool) {
		var open struct{ Items []json.RawMessage }
		err := th.cluster.Nodes[0].Admin().Read("/payments/open", &open)
		return fmt.Sprintf("%s, %v", open.Items, err), err == nil && len(open.Items) == 0
	})
}

// closeBooks waits until no money is on its way, and audits the books. Then it stops the nodes, and checks that their data
// directories are sound and have the same digests.
func (th *theatre) closeBooks() {
	nodes := th.cluster.Nodes
	th.waitForPayments()
	th.cluster.AwaitApplied(nodes)
	b := th.readBooks()
	faults := b.audit()
	need(len(faults) == 0, "the books differ in %d ways:\n%s", len(faults), faults.firstOfEachBook())
	totals := th.provider.Totals()
	th.t.Logf("%d bookings; the provider took %d cents in %d payments, and returned %d cents", len(b.ledger), totals.Captured.Cents, totals.Captured.Count, totals.Refunded.Cents)

	for _, n := range nodes {
		n.Stop(th.t)
	}
	th.cluster.Inspect(nodes)
}
