//go:build slow

package cluster

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/process"
)

// A seller is a shop's backend: a process with one client in its default settings, made from USHER_SERVER and SHOP_SECRET. For each line on
// its standard input, a sellerOrder, it begins a sale at once: it claims the seat, and books the hold with the method external. The holder's id
// is the payment's reference and the booking's Usher-Reason. It then prints a sellerReceipt as one line. It exits when its input ends.

type sellerOrder struct {
	Holder  string `json:"holder_id"` // different in each order
	EventID string `json:"event_id"`
	SeatID  string `json:"seat_id"`
}

type sellerReceipt struct {
	Holder    string `json:"holder_id"`
	HoldID    string `json:"hold_id"`    // empty if the claim has failed
	BookingID string `json:"booking_id"` // empty if either call has failed
	Code      string `json:"code"`       // of the client's error, like the next two
	Outcome   string `json:"outcome"`
	Error     string `json:"error"`
}

const (
	sellerCallers = 512
	// The audit log keeps 16 MiB of routine actions, which all rounds together must stay well below.
	salesPerRound = 6 * sellerCallers
	sellerRows    = 100
	sellerSeats   = 120 // in each row
	rivalEvery    = 8   // every eighth buyer wants the same seat as the one before
)

func TestGoClientSellsThroughFaults(t *testing.T) {
	root := process.Repository(t)
	program := filepath.Join(t.TempDir(), "seller")
	source := filepath.Join(root, "proptest/cluster/testdata/seller/main.go")
	if out, err := exec.Command("go", "build", "-C", filepath.Join(root, "transport/client"), "-o", program, source).CombinedOutput(); err != nil {
		t.Fatalf("go build: %v\n%s", err, out)
	}
	sellThroughFaults(t, exec.Command(program))
}

func TestTypeScriptClientSellsThroughFaults(t *testing.T) {
	sellThroughFaults(t, exec.Command("node", "testdata/seller/seller.mjs"))
}

// sellThroughFaults lets a seller sell while each node is killed, the leader is killed, and each node is paused. The client begins at the
// first node and goes on in order, so that most faults hit the node that it uses.
func sellThroughFaults(t *testing.T, program *exec.Cmd) {
	c := newCluster(t, process.Config{Flags: []string{"--payments", "external"}})
	s := c.startSeller(program)
	kill := func(n *process.Node) {
		s.round("a kill of "+n.ID, func() { n.Kill(t) })
		n.Start(t)
		c.WaitReady(n)
	}
	for _, n := range c.Nodes {
		kill(n)
	}
	for _, n := range c.Nodes {
		s.round("a pause of "+n.ID, func() { n.Signal(t, process.Pause) })
		n.Signal(t, process.Continue) // it now finds the requests that the client has given up
		c.WaitReady(n)
	}
	kill(c.Leader(process.GroupOf(s.anyHold)))

	for _, n := range c.Nodes {
		api := process.API{Base: n.API, Secret: s.admin}
		c.Eventually(func() error { return s.checkSales(api) })
		c.Eventually(func() error { return s.checkAudit(api) })
	}
}

// seller is the test's side of a seller.
type seller struct {
	t      *testing.T
	in     *json.Encoder
	out    *json.Decoder
	events []string
	admin  string // a key's secret
	keyID  string // of the seller's key

	orders   map[string]sellerOrder // by holder, like receipts
	receipts map[string]sellerReceipt
	anyHold  string
}

func (c *cluster) startSeller(program *exec.Cmd) *seller {
	t := c.T.(*testing.T)
	s := &seller{t: t, events: process.Events[:2], orders: map[string]sellerOrder{}, receipts: map[string]sellerReceipt{}}
	api := c.Nodes[0].Public()
	api.Must(t, http.StatusCreated, process.PutChart(sellerRows, sellerSeats, func(int) string { return "seat" }), nil)
	for _, event := range s.events {
		api.Must(t, http.StatusCreated, process.CreateEvent(event, `,"prices":{"seat":{"amount":2500,"currency":"EUR"}}`), nil)
	}
	admin := c.CreateKey("admin")
	shop := c.CreateKey("shop", "--key-file", admin.File)
	s.admin = admin.Secret
	s.keyID = shop.KeyID

	var servers []string
	for _, n := range c.Nodes {
		servers = append(servers, n.API)
	}
	program.Env = append(os.Environ(), "USHER_SERVER="+strings.Join(servers, ","), "SHOP_SECRET="+shop.Secret)
	program.Stderr = t.Output()
	in, err := program.StdinPipe()
	s.must(err)
	out, err := program.StdoutPipe()
	s.must(err)
	s.must(program.Start())
	t.Cleanup(func() {
		_ = program.Process.Kill() // it may have failed already
		_ = program.Wait()
	})
	s.in = json.NewEncoder(in)
	s.out = json.NewDecoder(out)
	return s
}

func (s *seller) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal("the seller: ", err)
	}
}

// round makes salesPerRound sales, sellerCallers at a time, and causes a fault in their midst. No call may fail, except that a rival
// gets the seat.
func (s *seller) round(name string, fault func()) {
	begun := time.Now()
	for range sellerCallers {
		s.order()
	}
	inDoubt := 0
	var longestSilence time.Duration
	for ended := 1; ended <= salesPerRound; ended++ {
		var r sellerReceipt
		asked := time.Now()
		s.must(s.out.Decode(&r))
		longestSilence = max(longestSilence, time.Since(asked))
		s.receipts[r.Holder] = r
		if r.BookingID != "" {
			s.anyHold = r.HoldID
		} else if r.HoldID != "" || r.Code != "seats_unavailable" {
			s.t.Fatalf("a sale has failed through %s: %+v", name, r)
		} else if r.Outcome == "unknown" {
			inDoubt++
		}
		if ended+sellerCallers <= salesPerRound {
			s.order()
		}
		if ended == salesPerRound/3 {
			fault()
		}
	}
	s.t.Logf("%d sales through %s took %v, with none for %v; %d refusals have the outcome unknown",
		salesPerRound, name, time.Since(begun).Round(time.Millisecond), longestSilence.Round(time.Millisecond), inDoubt)
}

func (s *seller) order() {
	n := len(s.orders)
	holder := fmt.Sprint("buyer-", n)
	if n%rivalEvery == rivalEvery-1 {
		n--
	}
	seat := n / len(s.events)
	o := sellerOrder{holder, s.events[n%len(s.events)], process.Seat(seat/sellerSeats, seat%sellerSeats)}
	s.orders[holder] = o
	s.must(s.in.Encode(o))
}

// checkSales compares a node's bookings and seats with the receipts. Each seat that was wanted has one buyer, who was told so, and no other
// seat is held or booked.
func (s *seller) checkSales(api process.API) error {
	type booking struct {
		BookingID string   `json:"booking_id"`
		HoldID    string   `json:"hold_id"`
		Holder    string   `json:"holder_id"`
		SeatIDs   []string `json:"seat_ids"`
	}
	booked := map[string]bool{} // by holder
	sold := map[[2]string]bool{}
	for _, event := range s.events {
		bookings, err := allPages[booking](api, "/v1/bookings?event_id="+event)
		if err != nil {
			return err
		}
		for _, b := range bookings {
			o := s.orders[b.Holder]
			r := s.receipts[b.Holder]
			place := [2]string{event, strings.Join(b.SeatIDs, ",")}
			if b.BookingID != r.BookingID || b.HoldID != r.HoldID || place != [2]string{o.EventID, o.SeatID} || sold[place] {
				return fmt.Errorf("%s has the booking %+v, but the order was %+v and the receipt %+v", api.Base, b, o, r)
			}
			booked[b.Holder] = true
			sold[place] = true
		}
		seats, err := api.Seats(event)
		if err != nil {
			return err
		}
		for _, seat := range seats {
			if isSold := sold[[2]string{event, seat.SeatID}]; isSold && seat.Status != "booked" || !isSold && seat.Status != "available" {
				return fmt.Errorf("%s shows %+v in %s, and a booking has it: %v", api.Base, seat, event, isSold)
			}
		}
	}
	for holder, o := range s.orders {
		if r := s.receipts[holder]; booked[holder] != (r.BookingID != "") || !sold[[2]string{o.EventID, o.SeatID}] {
			return fmt.Errorf("%s lacks a booking for %+v, whose receipt is %+v", api.Base, o, r)
		}
	}
	return nil
}

// checkAudit looks for each booking in a node's audit log. It goes by the reason, since an entry lacks the result if its node was killed.
func (s *seller) checkAudit(api process.API) error {
	type entry struct{ Action, Reason, Made string }
	entries, err := allPages[entry](api, "/v1/audit?key_id="+s.keyID)
	if err != nil {
		return err
	}
	audited := map[string]bool{}
	for _, e := range entries {
		r := s.receipts[e.Reason]
		results := []string{"/v1/bookings/" + r.BookingID, "/v1/reservations/" + r.HoldID, ""} // an abandoned attempt can end as pending
		if e.Action != "POST /v1/bookings" || !slices.Contains(results, e.Made) {
			return fmt.Errorf("the audit log of %s has %+v, but the receipt is %+v", api.Base, e, r)
		}
		audited[e.Reason] = true
	}
	for holder, r := range s.receipts {
		if r.BookingID != "" && !audited[holder] {
			return fmt.Errorf("none of the %d audit entries of %s is for %+v", len(entries), api.Base, r)
		}
	}
	return nil
}

// allPages returns the items of a list. path must have a query.
func allPages[T any](api process.API, path string) (all []T, err error) {
	for after := ""; ; {
		var page struct {
			Items []T
			Next  string
		}
		if err := api.Read(path+"&limit=1000"+after, &page); err != nil {
			return nil, err
		}
		all = append(all, page.Items...)
		if page.Next == "" {
			return all, nil
		}
		after = "&after=" + url.QueryEscape(page.Next)
	}
}
