//go:build slow && !race

package cluster

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/process"
)

// TestClusterHalfUpgraded has one node of this source lead two of the last release before the box office. What those do
// not know is refused without effect. All else works at any node, and both binaries make the same state of the log. Once all nodes are
// upgraded, the refused calls work.
func TestClusterHalfUpgraded(t *testing.T) {
	t.Parallel()
	released := releasedBinary(t, beforeBoxOffice[len(beforeBoxOffice)-1])
	c := newCluster(t, process.Config{Binary: released})
	upgraded, old := c.Nodes[0], c.Nodes[1]
	c.must(old, process.Hall(nil)[0])
	for day := 1; day <= 3; day++ {
		c.must(old, process.Post("/v1/events", newEvent(day, "")))
	}
	booking := c.sellAtBoth(0, old, old)
	c.beginUpgrade(upgraded)

	c.sellAtBoth(1, old, upgraded)
	c.sellAtBoth(2, upgraded, old)
	calls := c.newCalls(upgraded, booking)
	c.checkTooEarly(upgraded, calls...)
	// These look new, but the log needs nothing new for them.
	c.must(upgraded, process.Post("/v1/reservations", claimOf(process.Events[0], `"seats":[{"seat_id":"9-0"}]`)))
	c.must(upgraded, process.Post("/v1/reservations", claimOf(process.Events[0], `"best":{"quantity":1,"ticket_types":{}}`)))

	// A backup has snapshots, as a released node gets them when it is far behind.
	backup := filepath.Join(t.TempDir(), "backup")
	run(t, upgraded.Binary, "backup", "--admin", upgraded.Ops, "--out", backup)
	run(t, released, "restore", "--file", backup, "--data", filepath.Join(t.TempDir(), "data"))
	c.finishUpgrade(released, upgraded)
	for _, w := range calls {
		c.must(old, w)
	}
	c.AwaitApplied(c.Nodes)
	for _, n := range c.Nodes {
		n.Stop(t)
	}
	c.Inspect(c.Nodes)
}

// TestClusterHalfUpgradedBoxOffice has one node of this source lead two of a release whose tickets are only positions in a booking.
// Both change the same bookings, and make the same state of the log. Its tickets admit after the upgrade.
func TestClusterHalfUpgradedBoxOffice(t *testing.T) {
	t.Parallel()
	released := releasedBinary(t, "9def9081")
	c := newCluster(t, process.Config{Binary: released})
	upgraded, old := c.Nodes[0], c.Nodes[1]
	c.must(old, process.PutChart(process.Rows, process.Seats, func(row int) string { return []string{"seat", "box"}[row%2] }))
	c.must(old, process.CreateEvent(process.Events[0], `,"prices":{"seat":{"amount":2500,"currency":"EUR"},"box":{"amount":4000,"currency":"EUR"}}`))
	c.beginUpgrade(upgraded)

	tickets := slices.Concat(c.changeAtBoth(0, old, upgraded), c.changeAtBoth(2, upgraded, old))
	c.finishUpgrade(released, upgraded)
	for _, ticket := range tickets {
		c.must(old, process.Post("/v1/checkins", `{"event_id":"`+process.Events[0]+`","ticket":"`+ticket+`"}`))
	}
}

// TestClusterHalfUpgradedWaitingRoom has a waiting room of the last release without requests and presales. It takes them after the
// upgrade, also from those who have joined before.
func TestClusterHalfUpgradedWaitingRoom(t *testing.T) {
	t.Parallel()
	released := releasedBinary(t, "17667fe9")
	event := "/v1/events/" + process.Events[0]
	c := newCluster(t, process.Config{Binary: released})
	upgraded, old := c.Nodes[0], c.Nodes[1]
	patch := func(body string) process.Request {
		return process.Request{Method: http.MethodPatch, Path: event, Body: body}
	}
	join := func(fields string) process.Request { return process.Post(event+"/queue", "{"+fields+"}") }
	in := func(d time.Duration) string { return time.Now().Add(d).Format(`"` + time.RFC3339 + `"`) }
	c.must(old, process.Hall(nil)[0])
	c.must(old, process.Post("/v1/events", newEvent(1, `,"onsale_at":`+in(time.Hour)+`,"waiting_room":{"max_active":10,"new_per_minute":600},
		"limits":{"per_holder":4},"channels":{"fans":{"key":"fans-only","seat_ids":["0-0","0-1"]}}`)))
	ada := field(c.must(old, join(`"holder_id":"ada"`)), "ticket")
	c.beginUpgrade(upgraded)

	c.must(upgraded, join(`"holder_id":"ben"`))
	c.must(upgraded, patch(`{"prices":{"seat":{"amount":2000,"currency":"EUR"}}}`))
	c.must(upgraded, process.Post("/v1/events", newEvent(2, `,"waiting_room":{"max_active":10,"new_per_minute":600}`)))
	fan := join(`"holder_id":"fan","channel_key":"fans-only","request":{"quantity":2}`)
	calls := []process.Request{
		{Method: http.MethodPut, Path: "/v1/queue/" + ada + "/request", Body: `{"quantity":2,"max_price":{"amount":2000,"currency":"EUR"}}`},
		join(`"holder_id":"cy","request":{"quantity":1}`),
		patch(`{"channels":{"fans":{"presale":{"from":` + in(0) + `}}}}`),
		patch(`{"pair_companions":true}`),
		process.Post("/v1/events", newEvent(3, `,"waiting_room":{"max_active":10,"new_per_minute":600,"first_use_seconds":86400}`)),
		fan,
	}
	c.checkTooEarly(upgraded, calls...)
	c.finishUpgrade(released, upgraded)
	for _, w := range calls {
		c.must(old, w)
	}
	buy := func(holder, ticket string) {
		var hold string
		c.Eventually(func() error {
			position := c.answered(old, process.Request{Method: http.MethodGet, Path: "/v1/queue/" + ticket})
			hold = field(position, "hold_id")
			if hold == "" {
				return fmt.Errorf("%s has no hold: %s", holder, position.Body)
			}
			return nil
		})
		c.must(old, process.Post("/v1/reservations/"+hold+"/accept", `{"holder_id":"`+holder+`"}`))
		c.must(old, process.Post("/v1/bookings", `{"hold_id":"`+hold+`","payment":{"method":"sandbox"}}`))
	}
	buy("fan", field(c.must(old, fan), "ticket"))
	c.must(old, patch(`{"onsale_at":`+in(0)+`}`))
	buy("ada", ada)
}

// beginUpgrade restarts a node with this source, and makes it the leader.
func (c *cluster) beginUpgrade(upgraded *process.Node) {
	upgraded.Stop(c.T)
	upgraded.Binary = process.Binary(c.T)
	upgraded.Start(c.T)
	c.WaitReady(upgraded)
	c.makeLeader(upgraded)
}

// checkTooEarly checks that calls are rejected without effect, because not all nodes are upgraded.
func (c *cluster) checkTooEarly(upgraded *process.Node, calls ...process.Request) {
	var waiting sync.WaitGroup // each call waits some seconds for the other nodes
	for _, w := range calls {
		waiting.Go(func() {
			a, err := upgraded.Public().Do(w)
			if err != nil || a.Status != http.StatusServiceUnavailable || field(a, "code") != "starting" || field(a, "outcome") != "not_applied" {
				c.T.Errorf("%s %s %s beside released nodes: %d %.300s, %v", w.Method, w.Path, w.Body, a.Status, a.Body, err)
			}
		})
	}
	waiting.Wait()
}

// finishUpgrade checks that both releases have made the same state, and restarts all nodes with this source.
func (c *cluster) finishUpgrade(released string, upgraded *process.Node) {
	c.AwaitApplied(c.Nodes)
	for _, n := range c.Nodes {
		n.Stop(c.T)
	}
	c.compareDigests(released, upgraded)

	for _, n := range c.Nodes {
		n.Binary = upgraded.Binary
		n.Start(c.T)
	}
	c.WaitReady(c.Nodes...)
}

// changeAtBoth sells seats of a row and changes them, also for more expensive ones of the next row. It makes each call at one node, and
// retries it at the other. It returns the signed tickets that are left.
func (c *cluster) changeAtBoth(row int, first, second *process.Node) (signed []string) {
	twice := func(w process.Request) process.Response {
		c.must(first, w)
		return c.must(second, w)
	}
	seats := strings.NewReplacer("S", fmt.Sprint(row), "B", fmt.Sprint(row+1)).Replace
	hold := field(twice(process.Post("/v1/reservations", claimOf(process.Events[0], seats(`"seat_ids":["S-0","S-1","S-2","B-0"]`)))), "hold_id")
	booking := "/v1/bookings/" + field(twice(process.Post("/v1/bookings", `{"hold_id":"`+hold+`","payment":{"method":"sandbox"}}`)), "booking_id")
	twice(process.Post(booking+"/move", seats(`{"seats":{"S-0":"B-1"},"payment":{"method":"sandbox"}}`)))
	twice(process.Post(booking+"/move", seats(`{"seats":{"B-0":"S-3"}}`)))
	twice(process.Post(booking+"/resale", seats(`{"seat_ids":["S-1"]}`)))
	twice(process.Request{Method: http.MethodDelete, Path: booking + "/resale"})
	twice(process.Post(booking+"/cancel", seats(`{"seat_ids":["S-2"]}`)))

	var tickets struct {
		Items []struct {
			Ticket string
			SeatID string `json:"seat_id"`
		}
	}
	if err := second.Public().Read(booking+"/tickets", &tickets); err != nil {
		c.T.Fatal(err)
	}
	var has []string
	for _, it := range tickets.Items {
		has, signed = append(has, it.SeatID), append(signed, it.Ticket)
	}
	if want := seats("S-1 S-3 B-1"); strings.Join(has, " ") != want {
		c.T.Errorf("the booking has %v, want %s", has, want)
	}
	return signed
}

// releasedBinary returns the path of the binary that was built from a commit.
func releasedBinary(t *testing.T, commit string) string {
	all := process.Released(t)
	return all[slices.IndexFunc(all, func(p string) bool { return release(p) == commit })]
}

// newCalls returns requests that need more than that release can read. They can succeed in this order.
func (c *cluster) newCalls(n *process.Node, booking string) []process.Request {
	event := "/v1/events/" + process.Events[0]
	other := "/v1/events/" + process.Events[2]
	var tickets struct{ Items []struct{ Ticket string } }
	if err := n.Public().Read(booking+"/tickets", &tickets); err != nil {
		c.T.Fatal(err)
	}
	hold := field(c.must(n, process.Post("/v1/reservations", claimOf(process.Events[0], `"seat_ids":["8-0"],"ttl_seconds":3600`))), "hold_id")
	long := c.must(n, process.Post("/v1/reservations", claimOf(process.Events[0], `"seat_ids":["8-1"],"ttl_seconds":3600`)))
	return []process.Request{
		process.Post("/v1/events", newEvent(4, `,"ticket_types":{"child":{}}`)),
		process.Post("/v1/events", newEvent(5, `,"keep_after_decline":true`)),
		process.Post("/v1/events", newEvent(6, `,"limits":{"max_per_claim":4}`)),
		process.Post("/v1/events", newEvent(7, `,"channels":{"press":{"key":"press-key-1","seat_ids":["0-0"]}}`)),
		{Method: http.MethodPut, Path: "/v1/charts/tables", MediaType: "text/csv", Body: "seat_id,section,row,number,category,whole\nT-1,main,T,1,seat,yes\nT-2,main,T,2,seat,yes\n"},
		{Method: http.MethodPatch, Path: event, Body: `{"name":"First night"}`},
		process.Post(other+"/chart", `{"chart_id":"hall","renamed":{}}`),
		process.Post("/v1/reservations", claimOf(process.Events[0], `"seat_ids":["8-2"],"ttl_seconds":86400`)),
		process.Post("/v1/reservations", `{"holder_id":"ada","ttl_seconds":86400,"items":[{"event_id":"`+process.Events[0]+`","seat_ids":["8-3"]},{"event_id":"`+process.Events[1]+`","seat_ids":["8-3"]}]}`),
		process.Post("/v1/reservations/"+field(long, "hold_id")+"/extend", `{"ttl_seconds":86400,"fencing_token":`+field(long, "fencing_token")+`}`),
		process.Post("/v1/bookings", `{"hold_id":"`+hold+`","payment":{"method":"sandbox"},"order_reference":"W-1"}`),
		process.Post("/v1/bookings/import", `{"items":[{"event_id":"`+process.Events[0]+`","seat_ids":["8-4"],"order_reference":"old-1"}]}`),
		{Method: http.MethodPatch, Path: booking, Body: `{"email":"ada@example.org"}`},
		process.Post("/v1/checkins", `{"event_id":"`+process.Events[0]+`","ticket":"`+tickets.Items[0].Ticket+`"}`),
		process.Post(booking+"/move", `{"seats":{"0-2":"8-5"}}`),
		process.Post(booking+"/resale", `{"seat_ids":["0-3"]}`),
		process.Post(c.soldOut(n)+"/waitlist", `{"holder_id":"ada","quantity":2}`),
		process.Post(other+"/cancel", `{"reason":"storm"}`),
		process.Post("/v1/erasures", `{"holder_id":"ada"}`),
	}
}

// soldOut returns the path of a new event that has no seats left.
func (c *cluster) soldOut(n *process.Node) string {
	event := "/v1/events/" + field(c.must(n, process.Post("/v1/events", newEvent(9, ""))), "event_id")
	var ids []string
	for i := range process.Rows * process.Seats {
		ids = append(ids, process.Seat(i/process.Seats, i%process.Seats))
	}
	c.must(n, process.Post(event+"/seats", `{"action":"block","seat_ids":["`+strings.Join(ids, `","`)+`"]}`))
	return event
}

// sellAtBoth sells seats of a row in several ways. It makes each call at one node, and repeats it at the other, which must
// know its idempotency key. It returns the path of a booking of the seats 1 to 3.
func (c *cluster) sellAtBoth(row int, first, second *process.Node) string {
	calls := 0
	twice := func(status int, w process.Request) process.Response {
		calls++
		w.Key = fmt.Sprintf("%d-%d", row, calls)
		a, b := c.answered(first, w), c.answered(second, w)
		if a.Status != status || b.Status != status || field(a, "hold_id") != field(b, "hold_id") || field(a, "booking_id") != field(b, "booking_id") {
			c.T.Fatalf("%s %s, want %d twice:\n%s: %+v\n%s: %+v", w.Path, w.Body, status, first.ID, a, second.ID, b)
		}
		return a
	}
	pay := func(status int, claim, outcome string) string {
		hold := field(twice(http.StatusCreated, process.Post("/v1/reservations", claim)), "hold_id")
		return "/v1/bookings/" + field(twice(status, process.Post("/v1/bookings", `{"hold_id":"`+hold+`","payment":{"method":"sandbox"`+outcome+`}}`)), "booking_id")
	}
	seats := func(numbers ...int) string {
		var ids []string
		for _, n := range numbers {
			ids = append(ids, process.Seat(row, n))
		}
		return `"seat_ids":["` + strings.Join(ids, `","`) + `"]`
	}
	twice(http.StatusCreated, process.Post("/v1/events", newEvent(10+row, `,"limits":{"per_holder":4}`)))
	booking := pay(http.StatusCreated, claimOf(process.Events[0], seats(0, 1, 2, 3)), "")
	twice(http.StatusOK, process.Post(booking+"/cancel", "{"+seats(0)+"}"))
	pay(http.StatusPaymentRequired, claimOf(process.Events[0], seats(4)), `,"outcome":"decline"`)
	pay(http.StatusCreated, claimOf(process.Events[1], `"best":{"quantity":3}`), "")
	stay := fmt.Sprintf(`{"holder_id":"ada","items":[{"event_id":%q,%s},{"event_id":%q,%[2]s}]}`, process.Events[0], seats(5), process.Events[2])
	twice(http.StatusOK, process.Request{Method: http.MethodDelete, Path: pay(http.StatusCreated, stay, "")})
	twice(http.StatusOK, process.Post("/v1/events/"+process.Events[0]+"/seats", `{"action":"allot","channel":"press","channel_key":"press-key-1",`+seats(6)+"}"))
	pay(http.StatusCreated, claimOf(process.Events[0], `"channel_key":"press-key-1",`+seats(6)), "")
	return booking
}

// newEvent returns the body that creates an event on a day of the month of process.Events. more begins with a comma.
func newEvent(day int, more string) string {
	return fmt.Sprintf(`{"venue_id":"hall","event_date":"2031-01-%02d","show_time":"19:30","chart_id":"hall","prices":{"seat":{"amount":2500,"currency":"EUR"}}%s}`, day, more)
}

func claimOf(event, wish string) string {
	return fmt.Sprintf(`{"event_id":%q,"holder_id":"ada",%s}`, event, wish)
}

// field returns a text or a number of a response; empty if it has no such field.
func field(a process.Response, name string) string {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal([]byte(a.Body), &fields) // what is no JSON has no fields
	return strings.Trim(string(fields[name]), `"`)
}

// answered retries a request until the node gives its result.
func (c *cluster) answered(n *process.Node, w process.Request) (a process.Response) {
	c.T.Helper()
	c.Eventually(func() (err error) {
		a, err = n.Public().Do(w)
		if err == nil && a.Status == http.StatusServiceUnavailable {
			err = fmt.Errorf("%s %s: %s", w.Method, w.Path, a.Body)
		}
		return err
	})
	return a
}

// must makes a request that has to succeed.
func (c *cluster) must(n *process.Node, w process.Request) process.Response {
	c.T.Helper()
	w.Key = fmt.Sprintf("%x", sha256.Sum256([]byte(w.Path+w.Body)))
	a := c.answered(n, w)
	if a.Status >= http.StatusBadRequest {
		c.T.Fatalf("%s %s %.200s at node %s: %d %s", w.Method, w.Path, w.Body, n.ID, a.Status, a.Body)
	}
	return a
}

// makeLeader makes a node the leader of all groups.
func (c *cluster) makeLeader(n *process.Node) {
	for group := range c.Shards + 1 {
		c.Eventually(func() error {
			if c.Leader(group) == n {
				return nil
			}
			_, err := c.Usher("cluster", "transfer", "--admin", n.Ops, "--group", fmt.Sprint(group), "--to", n.ID)
			return fmt.Errorf("node %s does not lead group %d: %v", n.ID, group, err)
		})
	}
}

// run runs a program that has to succeed, and returns what it prints.
func run(t testing.TB, program string, args ...string) string {
	t.Helper()
	out, err := exec.Command(program, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %v: %v: %s", program, args, err, out)
	}
	return string(out)
}

// digests returns the digests that a binary computes from the logs in a data directory.
func digests(t testing.TB, program, dir string) []string {
	return regexp.MustCompile(`"digest":"\w+"`).FindAllString(run(t, program, "check", "--data", dir, "--json"), -1)
}
