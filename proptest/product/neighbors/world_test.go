//go:build slow && !race

package neighbors

import (
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/proptest/process"
)

// The events. They are in one group, so they share a log.
const (
	concert = "quiet:2031-01-01" // is on sale
	stadium = "loud:2031-01-01"  // has a large seat map
	soldOut = "loud:2031-01-02"  // has a waiting list
)

// world is one node with two organizers, quiet and loud.
type world struct {
	testing.TB
	node        *process.Node
	apiPort     string
	quiet, loud key
	sold        atomic.Int64 // seats of the concert
	days        atomic.Int64 // on which loud has tried to create events
}

type key struct {
	ID      string `json:"key_id"`
	Secret  string `json:"secret"`
	Signing string `json:"signing_key"`
}

const rowLength = 200

// concertRows keeps the concert from selling out on a busy machine: its seats last for 15 minutes.
const concertRows = int(15*time.Minute/arrival) / rowLength

func newWorld(t testing.TB) *world {
	t.Setenv("GOMEMLIMIT", memoryLimit)
	w := &world{TB: t, apiPort: process.FreeAddress(t)}
	// Behind a proxy, callers have addresses of their own, although all are on this machine.
	flags := []string{"--api-listen", w.apiPort, "--trusted-proxy", "127.0.0.0/8", "--payments", "sandbox"}
	w.node = process.Start(t, process.Config{Alone: true, Shards: 1, Flags: flags}).Nodes[0]
	w.quiet, w.loud = w.newKey("quiet"), w.newKey("loud")
	w.newEvent(w.quiet, concert, concertRows, "")
	w.newEvent(w.loud, stadium, 200, `,"vouchers":{"SUMMER-7Q4K":{"percent":100}}`)
	w.newEvent(w.loud, soldOut, 50, "")
	return w
}

func (w *world) newKey(venue string) (k key) {
	r := process.Post("/v1/keys", fmt.Sprintf(`{"name":"web-shop","role":"shop","venues":[%q]}`, venue))
	r.Header = map[string]string{"Usher-Operator": "test"}
	w.node.Admin().Must(w, 201, r, &k)
	return k
}

// chartCSV returns a chart whose seats are A-1-1 to A-rows-seats.
func chartCSV(rows, seats int) string {
	var b strings.Builder
	b.WriteString("section,row,seat,category\n")
	for row := range rows {
		fmt.Fprintf(&b, "A,%d,1-%d,std\n", row+1, seats)
	}
	return b.String()
}

func seat(n int) string { return fmt.Sprintf("A-%d-%d", n/rowLength+1, n%rowLength+1) }

func (w *world) newEvent(k key, id string, rows int, more string) {
	venue, date, _ := strings.Cut(id, ":")
	chart := fmt.Sprint(venue, ".", rows)
	w.must(k.Secret, 201, process.Request{Method: "PUT", Path: "/v1/charts/" + chart, Body: chartCSV(rows, rowLength), MediaType: "text/csv"}, nil)
	w.must(k.Secret, 201, process.Post("/v1/events", fmt.Sprintf(
		`{"venue_id":%q,"event_date":%q,"chart_id":%q,"prices":{"std":{"amount":5000,"currency":"EUR"}}%s}`, venue, date, chart, more)), nil)
}

func (w *world) must(secret string, status int, r process.Request, into any) {
	w.Helper()
	r.Secret = secret
	w.node.Public().Must(w, status, r, into)
}

// token returns a buyer's token.
func (k key) token(venue, holder string) string {
	t := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{"sub": holder, "venues": venue, "exp": time.Now().Add(time.Hour).Unix()})
	t.Header["kid"] = k.ID
	signed, _ := t.SignedString([]byte(k.Signing)) // HS256 takes any key
	return signed
}

// arrival is the time between two buyers of the sale. They come whether or not the earlier ones have been served, so a stall
// counts for everybody whom it delays.
const arrival = 10 * time.Millisecond

// sell lets so many buyers buy a seat of the concert, while its shop follows the feed and exports the bookings. It returns how
// long each call of a buyer took. Any failed call fails the test.
func (w *world) sell(buyers int) (took []time.Duration) {
	var all sync.WaitGroup
	var mu sync.Mutex
	tick := time.NewTicker(arrival)
	defer tick.Stop()
	for i := range buyers {
		<-tick.C
		all.Go(func() {
			calls := w.buy()
			mu.Lock()
			defer mu.Unlock()
			took = append(took, calls...)
		})
		if i%250 == 0 {
			all.Go(w.runShop)
		}
	}
	all.Wait()
	return took
}

func (w *world) buy() (took []time.Duration) {
	n := int(w.sold.Add(1))
	token := w.quiet.token("quiet", fmt.Sprint("buyer", n))
	from := map[string]string{"X-Forwarded-For": fmt.Sprint("198.51.100.", n%250+1)}
	call := func(secret string, status int, r process.Request, into any) bool {
		r.Secret = secret
		r.Header = from
		start := time.Now()
		res, err := w.node.Public().Expect(status, r, into)
		if res.Status == http.StatusAccepted {
			err = nil // on a busy machine, a payment may outlast its call
		}
		took = append(took, time.Since(start))
		if err != nil {
			w.Errorf("a call of the sale failed: %v", err)
		}
		return err == nil
	}
	var hold process.Hold
	claim := process.Post("/v1/reservations", fmt.Sprintf(`{"event_id":%q,"seat_ids":[%q]}`, concert, seat(n)))
	claim.Key = fmt.Sprint("claim-", n)
	if call("", 200, process.Get("/v1/events/"+concert), nil) && call(token, 201, claim, &hold) {
		call(token, 201, process.Post("/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox"}}`, hold.HoldID)), nil)
	}
	return took
}

// runShop makes the calls of the sale's organizer that need a slot.
func (w *world) runShop() {
	for _, r := range []process.Request{
		process.Get("/v1/feed?wait_seconds=1&limit=10"),
		process.Get("/v1/bookings?format=csv&event_id=" + concert),
		process.Get("/v1/events/" + concert + "/tickets?format=csv"),
		{Method: "PUT", Path: "/v1/charts/quiet.next?dry_run=true", Body: chartCSV(10, 10), MediaType: "text/csv"},
	} {
		r.Secret = w.quiet.Secret
		if _, err := w.node.Public().Expect(200, r, nil); err != nil {
			w.Errorf("a call of the sale's shop failed: %v", err)
		}
	}
}

var goroutines = regexp.MustCompile(`(?m)^go_goroutines (\d+)`)

// awaitQuiet waits until the node has ended the work of callers who have gone.
func (w *world) awaitQuiet() {
	process.Eventually(w, func() error {
		res, err := w.node.Admin().Do(process.Get("/metrics"))
		if err != nil {
			return err
		}
		n, _ := strconv.Atoi(goroutines.FindStringSubmatch(res.Body)[1])
		return process.Unless(n < 600, "the node has %d goroutines", n)
	})
}
