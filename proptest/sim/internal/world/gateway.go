//go:build linux

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"slices"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	gateways "github.com/usherhq/usher/transport/gateway"
)

const gatewayIP = "127.0.0.2"

var (
	gateway    *server // nil unless the plan has that workload
	httpClient = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: maxBuyers}}
)

func startGateway() {
	gateway = &server{Host: &kernel.Host{Name: "gateway", IP: gatewayIP}}
	go gateway.supervise(func(*kernel.Process) {
		var c gateways.Config
		c.Server.Logger = slog.New(&logHandler{source: gateway.Name})
		for i := range script.Nodes {
			c.Upstreams = append(c.Upstreams, "http://"+apiAddr(nodeIP(i)))
		}
		g, err := gateways.New(c)
		must(err)
		fail("gateway stops", "%v", g.Serve(context.Background(), listen(apiAddr(gatewayIP)), nil))
	})
}

var rejections = map[string]error{
	"ticket_type_sold_out": engine.ErrTicketTypeSoldOut,
	"voucher_used_up":      engine.ErrVoucherUsedUp,
	"admission_replayed":   engine.ErrAdmissionReplayed,
	"admission_expired":    engine.ErrAdmissionExpired,
	"admission_required":   engine.ErrAdmissionRequired,
	"limit_exceeded":       engine.ErrLimitExceeded,
	"unauthenticated":      access.ErrUnauthenticated,
}

// holdAtGateway makes one attempt of a claim over HTTP, and converts the response to what Engine.Hold would return.
func holdAtGateway(r engine.HoldRequest, secret string) (h engine.Hold, err error) {
	fields := map[string]any{"event_id": r.EventID, "holder_id": r.HolderID, "ttl_seconds": r.TTL.Seconds()}
	if len(r.Areas) > 0 {
		fields["areas"] = r.Areas
	} else {
		seats := []map[string]string{{"seat_id": r.SeatIDs[0]}, {"seat_id": r.SeatIDs[1]}}
		if len(r.Tickets) > 0 {
			seats[1]["ticket_type"] = r.Tickets[0].Type
		}
		fields["seats"] = seats
	}
	if r.Voucher != "" {
		fields["voucher"] = r.Voucher
	}
	header := http.Header{"Idempotency-Key": {r.IdempotencyKey}}
	if secret != "" {
		header.Set("Authorization", "Bearer "+secret)
	}
	if r.AdmissionToken != "" {
		header.Set("Admission-Token", r.AdmissionToken)
	}

	status, body, err := post("/v1/reservations", header, fields)
	if err != nil {
		return h, fmt.Errorf("%w: %w", errNoResponse, err)
	}
	if status == http.StatusCreated {
		count("claim through gateway")
		err = json.Unmarshal(body, &h)
		return h, err
	}

	var problem struct {
		Code, Outcome string
		Retryable     bool
		Version       uint64
		Conflicts     []struct {
			SeatID string `json:"seat_id"`
			Status string
		}
	}
	must(json.Unmarshal(body, &problem))
	switch {
	case problem.Code == "seats_unavailable":
		taken := &engine.SeatsUnavailableError{EventID: r.EventID, Version: problem.Version}
		for _, c := range problem.Conflicts {
			status := map[string]engine.SeatStatus{"held": engine.SeatHeld, "booked": engine.SeatBooked}[c.Status]
			taken.Conflicts = append(taken.Conflicts, engine.SeatConflict{SeatID: c.SeatID, Status: status})
		}
		return h, taken
	case rejections[problem.Code] != nil:
		return h, rejections[problem.Code]
	case problem.Retryable && problem.Outcome == string(engine.OutcomeNotApplied):
		return h, fmt.Errorf("%w: %s", errRefused, problem.Code)
	case problem.Retryable:
		return h, fmt.Errorf("%w: %s", errNoResponse, problem.Code)
	}
	return h, fmt.Errorf("status %d: %s", status, body)
}

func post(path string, header http.Header, fields any) (status int, body []byte, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), script.Timeout)
	defer cancel()
	body, err = json.Marshal(fields)
	must(err)
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+apiAddr(gatewayIP)+path, bytes.NewReader(body))
	must(err)
	req.Header = header
	res, err := httpClient.Do(req)
	if err != nil {
		return 0, nil, err
	}
	defer res.Body.Close()
	body, err = io.ReadAll(res.Body)
	return res.StatusCode, body, err
}

// watcher follows a seat map at the gateway, and resumes after a lost connection, as the JavaScript client does.
type watcher struct {
	event *event
	live  process.LiveMap
}

var watchers []*watcher

// transientErrors are the refusals after which that client subscribes again.
var transientErrors = []string{"starting", "no_quorum", "overloaded", "closing", "halted"}

func startWatchers() {
	for _, ev := range events {
		w := &watcher{event: ev}
		watchers = append(watchers, w)
		go func() {
			for !afterDisaster { // the checks do not allow for a restore from the backup
				kernel.Trace("the watcher of %s: %v", ev.id, w.follow())
				time.Sleep(kernel.Between(100*time.Millisecond, time.Second))
			}
		}()
	}
}

func (w *watcher) follow() error {
	ws, _, err := (&websocket.Dialer{HandshakeTimeout: 10 * time.Second}).Dial("ws://"+apiAddr(gatewayIP)+"/v1/live", nil)
	if err != nil {
		return err
	}
	defer ws.Close()
	subscribe := map[string]any{"event_id": w.event.id}
	if w.live.Epoch != "" {
		subscribe["since"] = map[string]any{"epoch": w.live.Epoch, "version": w.live.Version}
	}
	if err := ws.WriteJSON(map[string]any{"id": 1, "subscribe": subscribe}); err != nil {
		return err
	}
	w.live.Stale = false
	w.live.Recovered = false
	for {
		_, frame, err := ws.ReadMessage()
		if err != nil || afterDisaster {
			return err
		}
		var response struct {
			ID       int
			Snapshot any
			Error    struct{ Code string }
		}
		must(json.Unmarshal(frame, &response))
		if slices.Contains(transientErrors, response.Error.Code) {
			return fmt.Errorf("%s", frame)
		}
		if response.ID != 0 && response.Snapshot != nil { // a lagging server may restart the subscription at an older version
			w.live.Version = 0
		}

		before := w.live
		if err := w.live.Apply(frame); err != nil {
			fail("watchers", "the watcher of %s: %v: %s", w.event.id, err, frame)
		}
		w.event.sawMap("a watcher", w.live.Version, w.live.Seats)
		if w.live.Recovered && !before.Recovered {
			count("watcher resumed")
		}
		if w.live.Stale && !before.Stale {
			count("watcher stale")
		}
	}
}

func checkWatchers() error {
	for _, w := range watchers {
		m := mustRead("the map of "+w.event.id, w.event.seatMap)
		if w.live.Version != m.Version || !bytes.Equal(w.live.Seats, m.Packed) || w.live.Stale {
			return fmt.Errorf("the watcher of %s has %+v, but version %d is %v", w.event.id, w.live, m.Version, m.Packed)
		}
	}
	return nil
}
