//go:build linux

package load

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/internal/process"
)

type Cluster struct {
	// Binary is an absolute path, or empty for the default usher.
	Binary string
	// Spread lets the clients call all nodes. Otherwise they call the leader of the event's group.
	Spread bool
	// Delay is added to each round trip between two nodes.
	Delay time.Duration
}

// noAddressLimits is needed because all buyers share one address. The limits for each buyer stay.
const noAddressLimits = "--limit=address-calls=off,address-holds=off,address-joins=off"

// Usher sends each claim with its buyer's token, an admission and an idempotency key.
func (t RoundTrips) Usher(name string, c Cluster) *Load {
	measure := func(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
		nodes, err := c.start(ctx, lab, t.Servers)
		if err != nil {
			return Figures{}, err
		}

		sale := usherSale{nodes: nodes, seats: t.Seats}
		claims := t.claims(d)
		if c.Delay > 0 {
			// Each claim takes at least c.Delay, so spend no time on admitting more buyers than can claim within d.
			mostPerClient := warmUp + int(d/c.Delay)
			claims = claims[:min(len(claims), t.Clients*mostPerClient)]
		}
		if err := sale.open(ctx, lab, claims); err != nil {
			return Figures{}, err
		}

		s := seller{servers: nodes, addrs: nodes.Addrs(), requests: sale.requests(claims), read: readHold, free: sale.free}
		if !c.Spread {
			leader, err := findLeader(ctx, nodes)
			if err != nil {
				return Figures{}, err
			}
			s.addrs = []string{leader.Addr}
		}
		return t.sell(ctx, s, claims, d)
	}
	return &Load{Name: name, Programs: []string{"usher"}, measure: measure}
}

func (c Cluster) start(ctx context.Context, lab *process.Lab, n int) (process.Tier, error) {
	peers, err := lab.Addresses(n)
	if err != nil {
		return nil, err
	}
	advertised := slices.Clone(peers)
	if c.Delay > 0 {
		for i, peer := range peers {
			advertised[i], err = startRelay(ctx, peer, c.Delay/2)
			if err != nil {
				return nil, err
			}
		}
	}
	return lab.NodesAt(ctx, cmp.Or(c.Binary, "usher"), peers, advertised, noAddressLimits)
}

type usherSale struct {
	nodes process.Tier
	seats int
	event string
	shop  usherKey // the API key that signs the buyers' tokens
}

// realEvent has a waiting room that admits everybody at once.
var realEvent = fmt.Sprintf(`{"venue_id":"stadium","event_date":"2099-01-01","chart_id":"stadium","hold_seconds":%[1]d,"orphans":"avoid",
	"limits":{"per_holder":%[2]d},"prices":{"seat":{"amount":8000,"currency":"EUR"}},
	"ticket_types":{%[3]q:{"seat":{"amount":4000,"currency":"EUR"}}},
	"fees":{"service":{"per":"ticket","amount":{"amount":250,"currency":"EUR"}}},
	"waiting_room":{"scope":"event","max_active":10000000,"new_per_minute":10000000,"first_use_seconds":%[4]d,"session_seconds":%[1]d}}`,
	int(buyer.HoldTTL.Seconds()), buyer.PerHolder, buyer.ChildTicket, int(buyer.AdmissionTime.Seconds()))

// open puts the event on sale, and admits the buyers. It creates the shop's API key last, because the cluster trusts every caller
// only until its first API key exists.
func (u *usherSale) open(ctx context.Context, lab *process.Lab, claims []claim) error {
	leader, err := findLeader(ctx, u.nodes)
	if err != nil {
		return err
	}
	if err := importChart(ctx, lab, "http://"+leader.Addr, "stadium", u.seats); err != nil {
		return err
	}
	u.event, err = postEvent(ctx, leader.Addr, realEvent)
	if err != nil {
		return err
	}
	if err := u.admit(ctx, leader.Addr, claims); err != nil {
		return err
	}
	u.shop, err = createKey(ctx, lab, leader, "shop")
	if err != nil {
		return err
	}

	// Reading a node's map shows that the event and the key have reached it.
	return awaitEach(ctx, u.nodes, func(ctx context.Context, node int) error {
		_, err := u.states(ctx, node)
		return err
	})
}

// admit joins until all holders are admitted. Joining again returns a holder's current status.
func (u *usherSale) admit(ctx context.Context, addr string, claims []claim) error {
	const connections, maxBatch = 4, 1000
	ctx, disconnect := context.WithCancel(ctx)
	defer disconnect()
	conns, err := dialBatches(ctx, addr, "", connections)
	if err != nil {
		return err
	}
	join := func(_ context.Context, conn int, batch []*claim) ([]struct{}, error) {
		return nil, u.join(conns[conn], batch)
	}
	var waiting []*claim
	for i := range claims {
		waiting = append(waiting, &claims[i])
	}
	return process.Await(ctx, "the waiting room", func(context.Context) error {
		if _, _, err := send(ctx, connections, maxBatch, join, waiting, time.Now().Add(buyer.AdmissionTime)); err != nil {
			return err
		}
		waiting = slices.DeleteFunc(waiting, func(c *claim) bool { return c.admission != "" })
		if len(waiting) > 0 {
			return fmt.Errorf("%d buyers are not admitted", len(waiting))
		}
		return nil
	})
}

// join stores each admission token in its claim. The token is empty if the holder must still wait.
func (u *usherSale) join(conn *usherConn, claims []*claim) error {
	request := func(to []byte, i int) []byte { return fmt.Appendf(to, `{"holder_id":%q}`, claims[i].holder) }
	return conn.post("/v1/events/"+u.event+"/queue", len(claims), request, func(i, status int, body []byte) error {
		if status >= http.StatusMultipleChoices {
			return fmt.Errorf("a join got %d: %.300s", status, body)
		}
		claims[i].admission = string(between(body, `"admission_token":"`, `"`))
		return nil
	})
}

func (u *usherSale) requests(claims []claim) (all [][]byte) {
	const form = "POST /v1/reservations HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: Bearer %s\r\nIdempotency-Key: %s\r\n" +
		"Admission-Token: %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
	for _, c := range claims {
		token := buyer.Token(u.shop.ID, u.shop.SigningKey, c.holder, u.event)
		body := buyer.ClaimBody(u.event, c.holder, strconv.Itoa(c.seats[0]), strconv.Itoa(c.seats[1]))
		all = append(all, fmt.Appendf(nil, form, token, c.key, c.admission, len(body), body))
	}
	return all
}

// states reads the map of one node's own replica.
func (u *usherSale) states(ctx context.Context, node int) ([]byte, error) {
	return seatStates(ctx, "http://"+u.nodes[node].Addr+"/v1/events/"+u.event+"/seats?format=packed", u.shop.Secret, u.seats)
}

func (u *usherSale) free(ctx context.Context, node int) (free []int, _ error) {
	states, err := u.states(ctx, node)
	for seat, state := range states {
		if state == seatFree {
			free = append(free, seat)
		}
	}
	return free, err
}

func (u *usherSale) booked(ctx context.Context, node int) (int, error) {
	states, err := u.states(ctx, node)
	return bytes.Count(states, []byte{seatBooked}), err
}

func readHold(in *bufio.Reader) (response, error) {
	created, size, err := readHead(in)
	if err != nil {
		return response{}, err
	}
	body, err := take(in, size)
	if err != nil {
		return response{}, err
	}
	return parseSeats(created, body), nil
}

// parseSeats picks the seat ids out of a hold or a booking, without parsing the JSON. Any other body is returned as a refusal.
func parseSeats(created bool, body []byte) (got response) {
	for id := range bytes.SplitSeq(between(body, `"seat_ids":["`, `"]`), []byte(`","`)) {
		seat, err := strconv.Atoi(string(id))
		if err != nil || !created {
			return response{refused: fmt.Sprintf("%.300q", body)}
		}
		got.seats = append(got.seats, seat)
	}
	return got
}

func readHead(in *bufio.Reader) (created bool, size int, _ error) {
	for {
		line, err := in.ReadSlice('\n')
		if err != nil {
			return false, 0, err
		}
		if len(line) == len("\r\n") {
			return created, size, nil
		}
		if bytes.HasPrefix(line, []byte("HTTP/1.1 201")) {
			created = true
		}
		if value, ok := bytes.CutPrefix(line, []byte("Content-Length:")); ok {
			size, _ = strconv.Atoi(string(bytes.TrimSpace(value))) // without a size, the response has no seats
		}
	}
}

// between returns the text from the first start to the next end. It is empty if there is no start.
func between(text []byte, start, end string) []byte {
	_, rest, _ := bytes.Cut(text, []byte(start))
	found, _, _ := bytes.Cut(rest, []byte(end))
	return found
}
