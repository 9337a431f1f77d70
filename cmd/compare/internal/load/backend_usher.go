//go:build linux

package load

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/internal/process"
	"github.com/usherhq/usher/transport/client"
)

// Usher measures three nodes. If Batch is 1, all callers share one Go client with its defaults. Otherwise each caller sends its
// own batches to the leader.
func (b Backend) Usher(name string) *Load {
	measure := func(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error) {
		nodes, err := lab.Nodes(ctx, "usher", backendServers, noAddressLimits, "--payments=external")
		if err != nil {
			return Figures{}, err
		}
		sale := &usherSale{nodes: nodes, seats: b.Seats}
		claims := b.claims()
		if err := sale.open(ctx, lab, claims); err != nil {
			return Figures{}, err
		}

		s := shop{servers: nodes, free: sale.free, booked: sale.booked}
		s.leader, err = findLeader(ctx, nodes)
		if err != nil {
			return Figures{}, err
		}
		connect := b.throughClient
		if b.Batch > 1 {
			connect = b.inBatches
		}
		s.serve, err = connect(ctx, sale, s.leader)
		if err != nil {
			return Figures{}, err
		}
		return b.sell(ctx, lab, s, claims, d)
	}
	return &Load{Name: name, Programs: []string{"usher"}, measure: measure}
}

// newClient returns a client that knows all nodes. It stays with the first of its list, so that is the leader, as Valkey's client
// is given the primary.
func newClient(nodes process.Tier, leader *process.Process, secret string) (*client.Client, error) {
	followers := slices.DeleteFunc(nodes.Addrs(), func(addr string) bool { return addr == leader.Addr })
	servers := "http://" + leader.Addr + ",http://" + strings.Join(followers, ",http://")
	return client.New(client.Config{Server: servers, Key: secret})
}

// throughClient serves each buyer as an application does, with the methods of the Go client.
func (b Backend) throughClient(_ context.Context, sale *usherSale, leader *process.Process) (serveFunc, error) {
	usher, err := newClient(sale.nodes, leader, sale.shop.Secret)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context, _ int, one []claim) ([]response, error) {
		c := &one[0]
		seats := []client.SeatRequest{{SeatID: strconv.Itoa(c.seats[0]), TicketType: buyer.ChildTicket}, {SeatID: strconv.Itoa(c.seats[1])}}
		request := client.HoldRequest{EventID: sale.event, HolderID: c.holder, Seats: seats}
		hold, err := usher.Reserve(ctx, request, client.IdempotencyKey(c.key), client.Header("Admission-Token", c.admission))
		if err != nil {
			return nil, err
		}
		if !b.Book {
			return granted(hold.SeatIDs, "")
		}

		payment := client.PaymentRequest{Method: "external", Reference: paymentOf(c)}
		booking, pending, err := usher.Book(ctx, client.BookRequest{HoldID: hold.HoldID, Payment: payment}, client.IdempotencyKey(payment.Reference))
		if err != nil {
			return nil, err
		}
		if pending != nil {
			return nil, fmt.Errorf("the booking of %s is still pending", c.holder)
		}
		return granted(booking.SeatIDs, booking.BookingID)
	}, nil
}

// granted returns one buyer's response. The ids of seats are their numbers.
func granted(seatIDs []string, booking string) (_ []response, err error) {
	got := response{seats: make([]int, len(seatIDs)), booking: booking}
	for i, id := range seatIDs {
		got.seats[i], err = strconv.Atoi(id)
		if err != nil {
			return nil, err
		}
	}
	return []response{got}, nil
}

func (b Backend) inBatches(ctx context.Context, sale *usherSale, leader *process.Process) (serveFunc, error) {
	conns, err := dialBatches(ctx, leader.Addr, sale.shop.Secret, b.Callers)
	if err != nil {
		return nil, err
	}
	return func(_ context.Context, caller int, claims []claim) ([]response, error) {
		responses := make([]response, len(claims))
		holds := make([]string, len(claims))
		writeClaim := func(to []byte, i int) []byte {
			c := &claims[i]
			body := buyer.ClaimBody(sale.event, c.holder, strconv.Itoa(c.seats[0]), strconv.Itoa(c.seats[1]))
			return fmt.Appendf(to, `%s,"idempotency_key":"%s","headers":{"Admission-Token":"%s"}`, body, c.key, c.admission)
		}
		writeBooking := func(to []byte, i int) []byte {
			const form = `{"hold_id":"%s","payment":{"method":"external","reference":"%[2]s"}},"idempotency_key":"%[2]s"`
			return fmt.Appendf(to, form, holds[i], paymentOf(&claims[i]))
		}

		// Holds and bookings both name their hold and their seats.
		read := func(i, status int, body []byte) error {
			responses[i] = parseSeats(status == http.StatusCreated, body)
			if responses[i].refused != "" {
				return fmt.Errorf("a call of %s got %d: %s", claims[i].holder, status, responses[i].refused)
			}
			holds[i] = string(between(body, `"hold_id":"`, `"`))
			responses[i].booking = string(between(body, `"booking_id":"`, `"`))
			return nil
		}
		err := conns[caller].post("/v1/reservations", len(claims), writeClaim, read)
		if err == nil && b.Book {
			err = conns[caller].post("/v1/bookings", len(claims), writeBooking, read)
		}
		return responses, err
	}, nil
}
