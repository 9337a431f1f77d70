package transport

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

func bookFrame(hold, key, payment string) string {
	return fmt.Sprintf(`{"call":"POST /v1/bookings","idempotency_key":%q,"body":{"hold_id":%q,"email":"ann@example.org","payment":%s}}`, key, hold, payment)
}

func receipt(reference string) string {
	return fmt.Sprintf(`{"method":"external","reference":%q}`, reference)
}

func withLogMetrics(s *setup) {
	withMetrics(s)
	s.engine.Registerer = s.config.Registerer
}

// logged returns how many commands or entries the groups of events have proposed.
func (h *testServer) logged(what string) (sum int) {
	series := regexp.MustCompile(`(?m)^usher_log_` + what + `_total\{.*group="[1-9].*\} (\d+)$`)
	for _, match := range series.FindAllSubmatch(h.ops().get("/metrics").body, -1) {
		sum += must(strconv.Atoi(string(match[1])))
	}
	return sum
}

func TestPrepaidBookingsOfABatchAreOneCommandEachInOneEntry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const n = 3 * 64
		h := newServer(t, withExternal, seats(n), withLogMetrics)
		frames := make([]string, n)
		for i := range frames {
			frames[i] = bookFrame(h.hold(fmt.Sprint("s", i)), fmt.Sprint("k", i), receipt(fmt.Sprint("r", i)))
		}
		commands, entries := h.logged("commands"), h.logged("entries")
		answers := h.batch(frames)
		commands = h.logged("commands") - commands
		entries = h.logged("entries") - entries
		if commands != n || entries != 1 {
			t.Errorf("%d bookings took %d commands in %d entries", n, commands, entries)
		}

		audited := h.get("/v1/audit?limit=1000").count("items", n)
		for i, retry := range h.batch(frames) {
			first := answers[i].is(201).fields(fields{"payment_id": fmt.Sprint("r", i), "seat_ids.0": fmt.Sprint("s", i), "email": "ann@example.org"})
			retry.is(201).equals(string(first.body))
			h.get(first.location()).fields(fields{"payment_status": "captured", "email": "ann@example.org"})
			audited.occurs(first.location(), 1)
		}
	})
}

func TestBookingsOfABatchFailAlone(t *testing.T) {
	h := newServer(t, withExternal)
	twice := h.hold("s0")
	wrong := h.hold("s1")
	released := h.hold("s2")
	rival := h.hold("s3")
	h.delete("/v1/reservations/" + released)
	got := h.batch([]string{
		bookFrame(twice, "a", receipt("a")), bookFrame(twice, "a", receipt("a")), bookFrame(twice, "a2", receipt("a")),
		bookFrame(wrong, "b", `{"method":"external","reference":"b","amount":{"amount":1,"currency":"EUR"}}`),
		bookFrame(released, "c", receipt("c")),
		bookFrame("hold_none", "d", receipt("d")),
		bookFrame(h.hold("s4"), "e", `{"method":"external"}`),
		bookFrame(h.hold("s5"), "f", `{"method":"sandbox"}`),
		bookFrame(rival, "g", receipt("g")), bookFrame(rival, "h", receipt("h")),
	})
	for _, same := range got[:3] {
		same.is(201).field("booking_id", got[0].str("booking_id"))
	}
	got[3].fails(422, "amount_mismatch")
	got[4].fails(410, "hold_expired")
	got[5].fails(404, "unknown_hold")
	got[6].invalid("payment.reference")
	got[7].is(201)
	winner, loser := got[8], got[9]
	if loser.status == 201 {
		winner, loser = loser, winner
	}
	loser.fails(409, "already_booked").field("booking_id", winner.is(201).str("booking_id"))

	// The wrong amount has left the hold, and the attempt is counted in the id of a payment without a reference.
	h.payWith(wrong, receipt("b2")).is(201)
	enginetest.Drain(t, h.engine)
	h.get("/v1/audit").occurs(`"external_payment"`, 10).occurs(`"status":201`, 5)
}

// A payment without a reference has the key of its attempt as its id, whether or not one command books it.
func TestCashIsNamedAfterItsAttempt(t *testing.T) {
	h := newServer(t, provider("cash", payment.NewCounter("cash")))
	first, second := h.hold("s0"), h.hold("s1")
	h.payWith(first, `{"method":"cash"}`).is(201).field("payment_id", first)
	h.payWith(second, `{"method":"cash","amount":{"amount":1,"currency":"EUR"}}`).fails(422, "amount_mismatch")
	h.payWith(second, `{"method":"cash"}`).is(201).field("payment_id", second+".1")
}

// meeting is a provider whose payments are authorized only when all are in flight.
type meeting struct {
	*payment.External
	all *sync.WaitGroup
}

func (m meeting) Authorize(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	m.all.Done()
	m.all.Wait()
	return m.External.Authorize(ctx, c)
}

// An application's wrapper of External is a provider like any other: it is asked once, and only for a checkout that is in the log.
func TestPaymentsOfABatchWaitTogether(t *testing.T) {
	const n = 3 * 64
	m := meeting{must(payment.NewExternal()), new(sync.WaitGroup)}
	m.all.Add(n)
	h := newServer(t, provider("external", m), seats(n), withLogMetrics)
	frames := make([]string, n)
	for i := range frames {
		frames[i] = bookFrame(h.hold(fmt.Sprint("s", i)), fmt.Sprint("k", i), receipt(fmt.Sprint("r", i)))
	}
	before := h.logged("commands")
	for _, answer := range h.batch(frames) {
		answer.is(201)
	}
	if commands := h.logged("commands") - before; commands < 2*n {
		t.Errorf("%d payments took only %d commands", n, commands)
	}
}

// slowCheck is a provider that is slow to check a payment, which is before its booking can join the others.
type slowCheck struct {
	*payment.External
	proceed <-chan struct{}
}

func (s slowCheck) Check(options json.RawMessage) error {
	<-s.proceed
	return s.External.Check(options)
}

func TestSlowBookingOfABatchDelaysNoOther(t *testing.T) {
	proceed := make(chan struct{})
	h := newServer(t, onlyNode, withExternal, provider("cash", slowCheck{payment.NewCounter("cash"), proceed})).mainPort()
	response := h.postForLines(bookFrame(h.hold("s0"), "a", `{"method":"cash"}`), bookFrame(h.hold("s1"), "b", receipt("b")))
	defer response.Body.Close()
	lines := bufio.NewReader(response.Body)
	awaitBooking := func(seat string) {
		if line := must(lines.ReadString('\n')); !strings.Contains(line, `"status":201`) || !strings.Contains(line, seat) {
			t.Errorf("want the booking of %s, got %s", seat, line)
		}
	}
	awaitBooking(`"s1"`)
	close(proceed)
	awaitBooking(`"s0"`)
}

func TestBookingsOfABatchKeepNoResponseBeyondTheBudget(t *testing.T) {
	const places, calls = 1000, 60
	h := newServer(t, onlyNode, withExternal, seats(places), config(func(c *Config) { c.Limits.RequestBytes = 3 << 20 }))
	ids := make([]string, places)
	for i := range ids {
		ids[i] = fmt.Sprint("s", i)
	}
	frame := bookFrame(h.hold(ids...), "k", receipt("r"))
	var size, refused int
	for _, answer := range h.batch(slices.Repeat([]string{frame}, calls)) {
		size += len(answer.body)
		if answer.status != 201 {
			answer.fails(503, "overloaded").field("outcome", "unknown")
			refused++
		}
	}
	if refused == 0 || refused == calls {
		t.Errorf("%d of %d calls were refused, and the responses have %d bytes", refused, calls, size)
	}
	h.batch([]string{frame})[0].is(201)
}
