//go:build slow

package cluster

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/proptest/product/guides"
)

const (
	// badDoor is the door at which a check-in panics. It stands for personal data: no report may have it.
	badDoor = "ada@example.org"
	// storesCheckin is in CheckIn.apply. A panic after it leaves the state half changed.
	storesCheckin = "default:\n\t\tout.Number = o.write(scan.Ticket.Event).checkins.record(o.gen, now, scan)"
)

// panicRun is a cluster with a bug, and the bookings that it has acknowledged.
type panicRun struct {
	*cluster
	t *testing.T

	mu     sync.Mutex
	seats  int // that were claimed, in any event
	booked []string
}

// buy books the next seat of an event. Both requests have idempotency keys.
func (r *panicRun) buy(api process.API, event string) (booking string, err error) {
	r.mu.Lock()
	n := r.seats
	r.seats++
	r.mu.Unlock()
	claim := process.Post("/v1/reservations", fmt.Sprintf(`{"event_id":%q,"seat_ids":[%q],"holder_id":"ann"}`, event, process.Seat(n/process.Seats, n%process.Seats)))
	claim.Key = fmt.Sprint("hold-", n)
	var h process.Hold
	if _, err := api.Expect(201, claim, &h); err != nil {
		return "", err
	}
	pay := process.Post("/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"fencing_token":%d,"payment":{"method":"sandbox"}}`, h.HoldID, h.Token))
	pay.Key = fmt.Sprint("book-", n)
	var b engine.Booking
	if _, err := api.Expect(201, pay, &b); err != nil {
		return "", err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.booked = append(r.booked, b.BookingID)
	return b.BookingID, nil
}

func (r *panicRun) mustBuy(api process.API, event string) string {
	r.t.Helper()
	booking, err := r.buy(api, event)
	if err != nil {
		r.t.Fatal(err)
	}
	return booking
}

// scan returns the request that checks in a new ticket for the first event.
func (r *panicRun) scan(api process.API, door string) process.Request {
	var tickets struct{ Items []struct{ Ticket string } }
	booking := r.mustBuy(api, process.Events[0])
	api.Must(r.t, 200, process.Get("/v1/bookings/"+booking+"/tickets"), &tickets)
	scan := process.Post("/v1/checkins", fmt.Sprintf(`{"event_id":%q,"ticket":%q,"door":%q}`, process.Events[0], tickets.Items[0].Ticket, door))
	scan.Key = "scan-" + booking
	return scan
}

// halt sends a scan that panics, and waits until the group has halted on all running nodes.
func (r *panicRun) halt(api process.API, scan process.Request) *engine.GroupPanic {
	r.t.Helper()
	if a := api.Must(r.t, 503, scan, nil); !strings.Contains(a.Body, `"halted"`) || !strings.Contains(a.Body, `"outcome":"unknown"`) {
		r.t.Errorf("the scan got %s", a.Body)
	}
	return r.awaitHalt()
}

func (r *panicRun) awaitHalt() (p *engine.GroupPanic) {
	r.t.Helper()
	r.Eventually(func() error {
		v, err := r.Status(r.Running()[0])
		if err != nil {
			return err
		}
		p = v.Groups[1].Panics[r.Running()[0].ID]
		return process.Unless(len(v.Groups[1].Panics) == len(r.Running()), "halted: %v", v.Groups[1].Panics)
	})
	return p
}

// wantOthersServed checks what a node or a gateway serves while the first event's group is halted.
func (r *panicRun) wantOthersServed(api process.API) {
	r.t.Helper()
	r.mustBuy(api, process.Events[1])
	if _, err := r.buy(api, process.Events[0]); err == nil || !strings.Contains(err.Error(), `"outcome":"not_applied"`) || !strings.Contains(err.Error(), `"halted"`) {
		r.t.Errorf("a claim in the halted group: %v", err)
	}
	for _, list := range []string{"/v1/events", "/v1/bookings?holder_id=ann", "/v1/feed"} {
		r.Eventually(func() error { // a gateway caches the events
			a := api.Must(r.t, 200, process.Get(list), nil)
			ok := strings.Contains(a.Body, process.Events[1]) && !strings.Contains(a.Body, process.Events[0]) && strings.Contains(a.Body, `"incomplete":true`)
			return process.Unless(ok, "%s: %.300s", list, a.Body)
		})
	}
	api.Must(r.t, 200, process.Get("/v1/events/"+process.Events[1]+"/seats"), nil)
	api.Must(r.t, 200, process.Get("/v1/charts/hall"), nil)
}

func (r *panicRun) wantBookings(n *process.Node) {
	r.t.Helper()
	for _, id := range r.booked {
		r.Eventually(func() error {
			var b engine.Booking
			err := n.Public().Read("/v1/bookings/"+id, &b)
			return process.Unless(err == nil && b.Status == engine.BookingBooked, "%s is %q on %s: %v", id, b.Status, n.ID, err)
		})
	}
}

// follow runs the command under a heading of the manual, for this panic. It returns the output, and the output in the manual.
func (r *panicRun) follow(heading string, p *engine.GroupPanic) (got, want string, err error) {
	page, err := os.ReadFile("../../docs/operations/troubleshooting.md")
	if err != nil {
		r.t.Fatal(err)
	}
	blocks := guides.Blocks(string(page))
	text := blocks[slices.IndexFunc(blocks, func(b guides.Block) bool { return b.Heading == heading })].Text
	text = strings.NewReplacer("roup 2", "roup 1", "entry 17", fmt.Sprint("entry ", p.Entry), "ommand 1", fmt.Sprint("ommand ", p.Command)).Replace(text)
	line, want, _ := strings.Cut(text, "\n")
	run := exec.Command("sh", "-c", strings.Replace(line, "$ usher", process.Binary(r.t), 1)+" --admin "+r.Running()[0].Ops)
	out, err := run.CombinedOutput()
	return string(out), want, err
}

func TestClusterPanic(t *testing.T) {
	buggy := process.Patched(t, "../../shard/boxoffice/checkins.go", storesCheckin, fmt.Sprintf("%s\nif c.Door == %q { panic(c.Door) }", storesCheckin, badDoor))
	store := "file://" + t.TempDir()
	flags := []string{"--backup-to", store, "--trust-callers"}
	r := &panicRun{cluster: newCluster(t, process.Config{Binary: buggy, Flags: flags}), t: t}
	n1 := r.Nodes[0]
	n2 := r.Nodes[1]
	n3 := r.Nodes[2]
	for _, w := range process.Hall(process.Events[:2]) {
		n1.Public().Must(t, 201, w, nil)
	}
	gateway := r.StartGateway(r.CreateKey("gateway"), r.Nodes...)
	scan := r.scan(n1.Public(), badDoor)

	// The panic comes while buyers book in both groups, on all nodes.
	var buyers sync.WaitGroup
	for i := range 6 {
		buyers.Go(func() {
			for range 40 {
				if _, err := r.buy(r.Nodes[i/2].Public(), process.Events[i%2]); err != nil && i%2 == 1 {
					t.Errorf("the other group: %v", err)
				} else if err != nil {
					return
				}
			}
		})
	}
	r.mustBuy(n2.Public(), process.Events[0])
	p := r.halt(n2.Public(), scan)
	buyers.Wait()
	for _, when := range []string{"live", "after kill -9"} {
		r.WaitReady(r.Nodes...)
		r.WaitConnected(gateway, true)
		for _, n := range []*process.Node{n1, n2, n3, gateway} {
			r.wantOthersServed(n.Public())
		}
		location := fmt.Sprintf("at entry %d, command %d", p.Entry, p.Command)
		status, _, err := r.follow("Find the command", p)
		_, doctor := r.Usher("doctor", "--admin", n1.Ops)
		entry, _ := n3.Metric(fmt.Sprintf(`usher_group_panic_entry{command="%d",group="1",type="boxoffice.CheckIn"}`, p.Command))
		if err != nil || !strings.Contains(status, location) || !strings.Contains(status, "HALTED") || doctor == nil || entry != float64(p.Entry) {
			t.Errorf("%s: metric %v, doctor: %v, status: %v\n%s", when, entry, doctor, err, status)
		}
		if log := n1.LogFrom(0); !strings.Contains(log, "boxoffice.(*CheckIn).apply") || strings.Contains(log+status, badDoor) {
			t.Errorf("%s: the log must have the function, and neither it nor the status the door", when)
		}
		if when == "live" {
			for _, n := range r.Nodes {
				n.Kill(t)
			}
			for _, n := range r.Nodes {
				n.Start(t)
			}
		}
	}

	// A node is lost, and replaced while the group is halted.
	n3.Kill(t)
	r.Leader(1)
	if out, _, err := r.follow("Skip the command", p); err == nil || !strings.Contains(out, "node n3 does not respond") {
		t.Errorf("a skip without n3: %v: %s", err, out)
	}
	n4 := r.Grow("n4")
	n4.Stop(t)
	n4.Flags = append(n4.Flags, flags...)
	n4.Start(t)
	if _, err := r.Usher("cluster", "remove", "n3", "--force", "--during-sales", "--admin", n1.Ops); err != nil {
		t.Fatal(err)
	}
	r.WaitReady(n4)
	var began time.Time
	r.Eventually(func() error {
		began = time.Now()
		out, want, err := r.follow("Skip the command", p)
		return process.Unless(err == nil && out == want, "%v: %s", err, out)
	})
	r.Eventually(func() error { _, err := r.buy(n1.Public(), process.Events[0]); return err })
	t.Logf("the group sold again %v after the skip began; %d bookings were acknowledged", time.Since(began).Round(time.Millisecond), len(r.booked))
	if out, err := r.Usher("audit", "--admin", n1.Ops); err != nil || !strings.Contains(out, "/cluster/skip?") || !strings.Contains(out, "bug in check-ins") {
		t.Errorf("the audit log: %v: %s", err, out)
	}
	nodes := []*process.Node{n1, n2, n4}
	for _, n := range nodes {
		r.wantBookings(n)
	}
	r.Eventually(func() error { _, err := r.buy(gateway.Public(), process.Events[0]); return err })

	// A second panic is resolved by a fixed binary, which applies that command and still skips the first.
	second := r.scan(n1.Public(), badDoor)
	r.halt(n1.Public(), second)
	for _, n := range nodes {
		n.Kill(t)
		n.Binary = process.Binary(t)
		n.Start(t)
		r.WaitReady(n)
		r.Eventually(func() error { _, err := r.buy(n.Public(), process.Events[0]); return err })
	}
	wantScans := func(n *process.Node) {
		t.Helper()
		r.wantBookings(n)
		n.Public().Must(t, 409, process.Post(second.Path, second.Body), nil)
		n.Public().Must(t, 201, process.Post(scan.Path, scan.Body), nil)
	}
	for _, n := range nodes { // only the node that acknowledged a booking is sure to know of it
		r.Eventually(func() error {
			lag, err := n.Metric("usher_backup_lag_seconds")
			return process.Unless(err == nil && lag == 0, "on %s, the backup is %v s behind: %v", n.ID, lag, err)
		})
	}
	restored := process.Start(t, process.Config{Alone: true, Flags: []string{"--trust-callers"}})
	alone := restored.Nodes[0]
	alone.Stop(t)
	alone.Dir = filepath.Join(restored.Folder, "restored")
	if _, err := r.Usher("restore", "--from", store, "--data", alone.Dir); err != nil {
		t.Fatal(err)
	}
	alone.Start(t)
	restored.WaitReady(alone)
	wantScans(alone)
	wantScans(n4)
	r.AwaitApplied(nodes)
	for _, n := range nodes {
		n.Stop(t)
	}
	r.Inspect(nodes)
}
