package transport

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
)

// realSale is an event with all the features of a real on-sale, in the world of TestWhoMayCall.
type realSale struct {
	*rightsWorld
	eventID string
	ways    []claimWay
	rows    int // that claims have named so far
}

type claimWay struct {
	name string
	send func(caller, method string, r asked) reply
}

// The first section of the sale's chart is for the best seats, the second is blocked, and the third is the channel "club".
const firstNamedSeat = 300

func newRealSale(t *testing.T) *realSale {
	w := newRightsWorld(t)
	w.h.putChart("sale", hallChart(3000, chart.Area{AreaID: "pit", Name: "Pit", Capacity: 1000, Category: "grey"}))
	euros := func(cents int64) map[string]engine.Money {
		return map[string]engine.Money{"gold": {Amount: cents, Currency: "EUR"}, "grey": {Amount: cents, Currency: "EUR"}}
	}
	spec := engine.EventSpec{
		VenueID: "hall", EventDate: "2099-12-29", ChartID: "sale", Prices: euros(8000), Limits: &engine.Limits{PerHolder: 4}, Orphans: engine.OrphansForbid,
		WaitingRoom: &engine.WaitingRoom{Scope: "event", MaxActive: 100_000, NewPerMinute: 1_000_000, FirstUseSeconds: 300},
	}
	spec.TicketTypes = map[string]map[string]engine.Money{"child": euros(4000)}
	spec.Fees = map[string]engine.Fee{"service": {Per: engine.PerTicket, Amount: &engine.Money{Amount: 250, Currency: "EUR"}}}
	spec.Vouchers = map[string]engine.Voucher{"SPRING": {Amount: &engine.Money{Amount: 1000, Currency: "EUR"}}}
	ev := must(w.e.CreateEvent(t.Context(), spec))
	for from, block := range map[int]engine.BlockRequest{100: {}, 200: {Channel: "club", ChannelKey: "club-key"}} {
		for block.EventID = ev.EventID; len(block.SeatIDs) < 100; from++ {
			block.SeatIDs = append(block.SeatIDs, fmt.Sprint("s", from))
		}
		must(w.e.Block(t.Context(), block))
	}
	ways := []claimWay{{"http", w.overHTTP}, {"api", w.overAPIPort}, {"batch", w.inBatch}, {"socket", w.overSocket}}
	return &realSale{rightsWorld: w, eventID: ev.EventID, ways: ways}
}

// admit returns n new holders and their admission tokens.
func (s *realSale) admit(n int) (holders, tokens []string) {
	joins := make([]engine.JoinRequest, n)
	for i := range joins {
		s.nextHolder()
		joins[i].HolderID = s.holder
		holders = append(holders, s.holder)
	}
	places := must(s.e.JoinMany(s.Context(), s.eventID, joins))
	s.clock.Advance(time.Second)
	for _, p := range places {
		tokens = append(tokens, must(s.e.QueuePlace(s.Context(), p.Ticket)).AdmissionToken)
	}
	return holders, tokens
}

// claim returns a claim for a new row of seats, which wants calls $0 to $9. Its headers may name $HOLDER and $ADMISSION.
func (s *realSale) claim(wants string, headers []string, holder, admission string) asked {
	names := []string{"$HOLDER", holder, "$ADMISSION", admission, "$EVENT", s.eventID}
	for i := range 10 {
		names = append(names, fmt.Sprint("$", i), fmt.Sprintf(`"s%d"`, firstNamedSeat+10*s.rows+i))
	}
	s.rows++
	fill := strings.NewReplacer(names...).Replace
	r := asked{path: "/v1/reservations", body: fill("{" + wants + "}"), headers: []string{"Idempotency-Key: order-" + holder}}
	for _, line := range headers {
		r.headers = append(r.headers, fill(line))
	}
	r.headers = slices.Clip(r.headers)
	return r
}

// sameEverywhere sends a claim in each way, beginning with the given one. It has an idempotency key, so all must get one response.
func (s *realSale) sameEverywhere(first int, caller string, r asked) reply {
	s.Helper()
	want := s.ways[first].send(caller, "POST", r)
	for i, way := range s.ways {
		if i != first {
			got := way.send(caller, "POST", r)
			got.about = fmt.Sprint(way.name, " ", r.body, r.headers)
			got.sameAs(want)
		}
	}
	return want
}

const (
	forHolder = `"event_id":"$EVENT","holder_id":"$HOLDER",`
	realPair  = `"seats":[{"seat_id":$0},{"seat_id":$1,"ticket_type":"child"}],"voucher":"spring"`
)

var withAdmission = []string{"Admission-Token: $ADMISSION"}

// realClaims are claims, and a part of the response to a caller who may make them.
var realClaims = []struct {
	wants   string
	headers []string
	has     string
}{
	{forHolder + realPair, withAdmission, `"fees":[{"name":"service","amount":{"amount":500,"currency":"EUR"},"per_ticket":true}],"discounts":[{"voucher":"SPRING","amount":{"amount":1000,`},
	{forHolder + `"best":{"quantity":2,"section":"S0","ticket_types":{"child":1}}`, withAdmission, `"ticket_type":"child","price":{"amount":4000,`},
	{forHolder + `"areas":[{"area_id":"pit","quantity":2}],"mode":"auto"`, withAdmission, `"areas":[{"area_id":"pit","quantity":2}]`},
	{forHolder + `"best":{"quantity":2,"section":"S2"},"channel_key":"club-key"`, withAdmission, `"seat_ids":["s2`},
	{`"holder_id":"$HOLDER","items":[{"event_id":"$EVENT",` + realPair + `}]`, withAdmission, `"items":[{"event_id":`},
	{`"event_id":"$EVENT",` + realPair, []string{"admission-token: $ADMISSION", "Usher-Holder: $HOLDER", "Origin: https://shop.example"}, `"status":"held"`},
	{forHolder + realPair, nil, `"code":"admission_required"`},
	{forHolder + realPair, []string{"Admission-Token: x$ADMISSION"}, `"code":"admission_`},
	{forHolder + realPair, []string{"Admission-Token: " + strings.Repeat("x", 1025)}, `"field":"Admission-Token"`},
	{forHolder + realPair, []string{"Admission-Token: $ADMISSION", "Usher-Holder: nobody"}, `holder`},
	{forHolder + `"seat_ids":["s100","s101"]`, withAdmission, `"code":"seats_unavailable"`},
	{forHolder + `"seat_ids":[$0,$1,$2,$3,$4]`, withAdmission, `"limit":4`},
	{forHolder + `"seat_ids":[$1,$2]`, withAdmission, `"code":"orphan_seats"`},
	{forHolder + `"seat_ids":[$0,$1],"voucher":"autumn"`, withAdmission, `"code":"unknown_voucher"`},
	{forHolder + `"seats":[{"seat_id":$0},{"seat_id":$1,"ticket_type":7}]`, withAdmission, `"field":"seats[1].ticket_type"`},
}

// TestRealClaimsAreTheSameEverywhere makes real claims as each caller, in each way in which calls can be made.
func TestRealClaimsAreTheSameEverywhere(t *testing.T) {
	s := newRealSale(t)
	refusedWith := map[string]int{
		"none": 401, "another": 403, "elsewhere": 404, "viewer": 403, "viewer'": 403, "box-office'": 404, "shop'": 404,
	}
	for n, c := range s.callers {
		if c.column == "wrong" {
			continue // its batch or websocket is rejected as a whole
		}
		holders, tokens := s.admit(len(realClaims))
		for i, row := range realClaims {
			got := s.sameEverywhere((n+i)%len(s.ways), c.header(holders[i]), s.claim(row.wants, row.headers, holders[i], tokens[i]))
			switch status, refused := refusedWith[c.column]; {
			case refused && got.status < 400, refused && i == 0 && got.status != status:
				t.Errorf("%s as %s: %d %s", row.wants, c.name, got.status, got.body)
			case !refused && !strings.Contains(string(got.body), row.has):
				t.Errorf("%s %q as %s: %d %s\nwant %s", row.wants, row.headers, c.name, got.status, got.body, row.has)
			}
		}
	}
}

// TestChannelsOfATokenCountEverywhere: the token alone names the holder, and opens the channel.
func TestChannelsOfATokenCountEverywhere(t *testing.T) {
	t.Parallel()
	s := newRealSale(t)
	k := must(s.e.Access().Create(t.Context(), access.NewKey{Name: "club", Role: access.Shop}))
	holders, tokens := s.admit(len(s.ways))
	for i, holder := range holders {
		r := s.claim(fmt.Sprintf(`"event_id":"$EVENT","seat_ids":["s2%d0","s2%[1]d1"]`, i), withAdmission, holder, tokens[i])
		for _, x := range []struct {
			channel string
			status  int
		}{{"other", 409}, {"club", 201}} {
			r.headers[0] += x.channel
			caller := bearer(k.KeyID, k.SigningKey, holder, jwt.MapClaims{"channels": x.channel})
			if got := s.sameEverywhere(i, caller, r); got.status != x.status {
				t.Errorf("%s with the channel %s: %d %s", s.ways[i].name, x.channel, got.status, got.body)
			}
		}
	}
}

// TestEmbeddersHolderCountsEverywhere: a caller whom Config.Callers limits to one holder cannot claim for another.
func TestEmbeddersHolderCountsEverywhere(t *testing.T) {
	w := newRightsWorld(t)
	w.h = newServer(t, onEngine(w.e), config(func(c *Config) {
		c.Callers = func(*http.Request) (engine.Caller, error) { return engine.Caller{Holder: "ann"}, nil }
	}))
	for _, way := range []claimWay{{"http", w.overHTTP}, {"batch", w.inBatch}, {"socket", w.overSocket}} {
		for holder, status := range map[string]int{"ann": 201, "bob": 403} {
			w.holder = holder
			if got := way.send("X-None: 1", "POST", w.claim()); got.status != status {
				t.Errorf("%s for %s: %d %s", way.name, holder, got.status, got.body)
			}
		}
	}
}
