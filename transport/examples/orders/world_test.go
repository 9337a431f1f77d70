//go:build linux

package main

import (
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/transport/client"
)

const (
	item  = "air.42"
	rival = "rival" // the holder and reference of a sale that is not the shop's
)

// services are the processes that all worlds share.
type services struct {
	usherURL, bankURL string
	usher             *client.Client
	stocks            atomic.Int32
}

func startServices(t *testing.T) *services {
	s := &services{usherURL: startUsher(t)}
	s.bankURL, _ = serve(t, build(t, "bank"))
	s.usher = must(client.New(client.Config{Server: s.usherURL}))
	return s
}

// world is a stock, a database, and the shop between them.
type world struct {
	*services
	t                       *testing.T
	binary, database, stock string
	db                      *sql.DB
	stragglers              []*http.Request // the requests that were delayed
}

func (s *services) newWorld(t *testing.T, binary, database string) *world {
	w := &world{services: s, t: t, binary: binary, database: database, stock: fmt.Sprint("shop:s", s.stocks.Add(1)), db: must(open(database))}
	t.Cleanup(func() { _ = w.db.Close() })
	return w
}

// createStock creates the stock with some units.
func (w *world) createStock(holdSeconds, units int64) {
	must(w.usher.CreateEvent(w.t.Context(), client.EventSpec{StockID: w.stock, HoldSeconds: holdSeconds}))
	must(w.usher.AdjustStock(w.t.Context(), w.stock, client.Adjustment{Counts: client.Counts{item: units}}))
}

func (w *world) restock() {
	must(w.usher.AdjustStock(w.t.Context(), w.stock, client.Adjustment{Counts: client.Counts{item: 1}}))
}

func (w *world) level() client.Level { return must(w.usher.Stock(w.t.Context(), w.stock)).Items[item] }

// expire waits until no unit is held.
func (w *world) expire() {
	await(w.t, func() error {
		if level := w.level(); *level.Held > 0 {
			return fmt.Errorf("no hold expires: %+v", level)
		}
		return nil
	})
}

// sellOut lets the holds expire, and sells the free unit to a rival, if there is one.
func (w *world) sellOut() {
	w.expire()
	if w.level().Free == 0 {
		return
	}
	hold := must(w.usher.Reserve(w.t.Context(), client.HoldRequest{StockID: w.stock, HolderID: rival, Counts: client.Counts{item: 1}}))
	must(w.usher.Confirm(w.t.Context(), hold.HoldID, client.ConfirmRequest{Reference: rival}))
}

// cancel cancels a booking, as staff would.
func (w *world) cancel() { must(w.usher.CancelAll(w.t.Context(), w.bookings()[0].BookingID)) }

func (w *world) bookings() []client.Booking {
	return must(w.usher.Bookings(w.t.Context(), client.BookingsParams{EventID: w.stock, Status: "booked"})).Items
}

// recoverTo starts the shop, and waits until the audit passes with so many orders in each state. Then it delivers the delayed requests,
// with a free unit for them to take, and audits again.
func (w *world) recoverTo(want map[string]int) error {
	shop := w.startShop(trap{})
	if err := w.settle(shop, want); err != nil || len(w.stragglers) == 0 {
		return err
	}
	w.restock()
	for _, request := range w.stragglers {
		forward(httptest.NewRecorder(), request)
	}
	return w.settle(shop, want)
}

// settle returns nil once the audit passes, or its error once the shop has had several rounds of recovery. Each begins with the feed.
func (w *world) settle(shop *life, want map[string]int) (verdict error) {
	const rounds = 8
	last := shop.count("feed") + rounds
	await(w.t, func() error {
		isOver := shop.count("feed") > last
		verdict = w.audit(want)
		if isOver {
			return nil
		}
		return verdict
	})
	return verdict
}

const (
	paidWithoutGoods    = "is paid, but has no goods"
	goodsWithoutPayment = "has goods, but is not paid"
)

// audit compares the bank, Usher and the table of orders.
func (w *world) audit(want map[string]int) error {
	var faults []error
	fault := func(format string, args ...any) { faults = append(faults, fmt.Errorf(format, args...)) }

	// Money and goods must agree with each other.
	paid := w.paidOrders()
	goods := map[string]string{}
	bookings := w.bookings()
	for _, b := range bookings {
		switch {
		case b.PaymentID == rival:
			continue
		case goods[b.PaymentID] != "":
			fault("%s has two bookings", b.PaymentID)
		case !paid[b.PaymentID]:
			fault("%s %s", b.PaymentID, goodsWithoutPayment)
		}
		goods[b.PaymentID] = b.BookingID
	}
	for id := range paid {
		if goods[id] == "" {
			fault("%s %s", id, paidWithoutGoods)
		}
	}
	if level := w.level(); *level.Held != 0 || *level.Sold != int64(len(bookings)) {
		fault("%d bookings have left the level %+v", len(bookings), level)
	}

	// The table must agree with both.
	states := map[string]int{}
	confirmed := map[string]string{}
	for _, o := range w.orders() {
		states[o.state]++
		if o.state == "confirmed" {
			confirmed[o.id] = o.bookingID
		}
	}
	if !maps.Equal(confirmed, goods) {
		fault("the confirmed orders are %v, but the bookings %v", confirmed, goods)
	}
	if !maps.Equal(states, want) {
		fault("the orders are %v, want %v", states, want)
	}
	return errors.Join(faults...)
}

// paidOrders returns the orders that the bank has charged, and not refunded.
func (w *world) paidOrders() map[string]bool {
	response := must(http.Get(w.bankURL + "/payments"))
	defer response.Body.Close()
	var payments map[string]string
	if err := json.NewDecoder(response.Body).Decode(&payments); err != nil {
		w.t.Fatal(err)
	}
	paid := map[string]bool{}
	for id, state := range payments {
		if strings.HasPrefix(id, w.orderID("")) && state == "charged" {
			paid[id] = true
		}
	}
	return paid
}

// orderID returns an ID that no other world has.
func (w *world) orderID(name string) string { return strings.TrimPrefix(w.stock, "shop:") + "-" + name }

func (w *world) orders() (all []order) {
	rows := must(w.db.Query(`SELECT id, state, booking_id FROM orders`))
	defer rows.Close()
	for rows.Next() {
		var o order
		if err := rows.Scan(&o.id, &o.state, &o.bookingID); err != nil {
			w.t.Fatal(err)
		}
		all = append(all, o)
	}
	if err := rows.Err(); err != nil {
		w.t.Fatal(err)
	}
	return all
}
