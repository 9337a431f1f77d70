package fakestripe

import (
	"bytes"
	"container/heap"
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	stripego "github.com/stripe/stripe-go/v87"
)

type Webhook struct {
	URL    string // empty: no events are sent
	Secret string
	// Sendings returns one delay for each time that an event is sent, so an empty list loses it. nil means once, at once. It is
	// called for one event at a time, and must not call the Server.
	Sendings func(Event) []time.Duration
	// Client sends the events; nil means a client with a timeout of 10 s.
	Client *http.Client
}

type Event struct{ ID, Type, Charge, Intent string }

const (
	maxOutbox  = 1 << 17
	pageSize   = 100
	senders    = 32
	maxTries   = 6
	retryAfter = 20 * time.Millisecond
)

type sending struct {
	at    time.Time
	tries int
	body  []byte
}

type outbox struct {
	hook   Webhook
	ctx    context.Context
	cancel context.CancelFunc
	all    sync.WaitGroup

	mu      sync.Mutex
	changed *sync.Cond
	queue   sendings
	busy    int
	lost    int64
}

func newOutbox(hook Webhook) *outbox {
	if hook.Client == nil {
		hook.Client = &http.Client{Timeout: 10 * time.Second, Transport: &http.Transport{MaxIdleConnsPerHost: senders}}
	}
	o := &outbox{hook: hook}
	o.ctx, o.cancel = context.WithCancel(context.Background())
	o.changed = sync.NewCond(&o.mu)
	for range senders {
		o.all.Go(o.run)
	}
	return o
}

func (s *Server) sendEvent(kind string, pi *intent) {
	object := pi.object(chargeID)
	if kind == "charge.refunded" {
		object = pi.chargeObject()
	}
	s.event(kind, pi, object)
}

func (s *Server) sendRefundEvent(kind string, pi *intent, r *refund) { s.event(kind, pi, r.object(pi)) }

// event records an event and hands it to the outbox. The caller holds s.mu.
func (s *Server) event(kind string, pi *intent, object map[string]any) {
	e := Event{ID: s.nextID("evt"), Type: kind, Charge: pi.metadata["usher_charge"], Intent: pi.id}
	now := time.Now().Unix()
	event := encode(map[string]any{
		"id": e.ID, "object": "event", "type": kind, "api_version": accountVersion, "created": now,
		"livemode": false, "data": map[string]any{"object": object},
	})
	s.events = append(s.events, storedEvent{e, now, event})
	if s.outbox != nil {
		s.outbox.add(e, event)
	}
}

type storedEvent struct {
	Event
	created int64 // unix seconds
	body    json.RawMessage
}

func (s *Server) listEvents(query url.Values) response {
	var types []string
	for name, values := range query {
		if name == "type" || strings.HasPrefix(name, "types[") {
			types = append(types, values...)
		}
	}

	since, _ := strconv.ParseInt(query.Get("created[gte]"), 10, 64)
	oldest := len(s.events)
	for oldest > 0 && s.events[oldest-1].created >= since {
		oldest--
	}
	events := s.events[oldest:]

	if after := query.Get("starting_after"); after != "" {
		cursor := slices.IndexFunc(events, func(e storedEvent) bool { return e.ID == after })
		events = events[:max(cursor, 0)]
	}

	data := []json.RawMessage{}
	more := false
	for _, e := range slices.Backward(events) {
		if !slices.Contains(types, e.Type) {
			continue
		}
		if len(data) == pageSize {
			more = true
			break
		}
		data = append(data, e.body)
	}
	return done("", map[string]any{"object": "list", "url": "/v1/events", "has_more": more, "data": data})
}

func (o *outbox) add(e Event, body []byte) {
	after := []time.Duration{0}
	if o.hook.Sendings != nil {
		after = o.hook.Sendings(e)
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, d := range after {
		o.push(sending{at: time.Now().Add(d), body: body})
	}
	o.changed.Broadcast()
}

// push runs under o.mu.
func (o *outbox) push(s sending) {
	if len(o.queue) >= maxOutbox || o.ctx.Err() != nil {
		o.lost++
		return
	}
	heap.Push(&o.queue, s)
}

func (o *outbox) run() {
	for {
		s, ok := o.next()
		if !ok {
			return
		}
		err := o.send(s)
		o.mu.Lock()
		s.tries++
		if err != nil && s.tries < maxTries {
			s.at = time.Now().Add(retryAfter << s.tries)
			o.push(s)
		} else if err != nil {
			o.lost++
		}
		o.busy--
		o.changed.Broadcast()
		o.mu.Unlock()
	}
}

func (o *outbox) next() (s sending, ok bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for o.ctx.Err() == nil {
		if len(o.queue) == 0 {
			o.changed.Wait()
			continue
		}
		wait := time.Until(o.queue[0].at)
		if wait <= 0 {
			o.busy++
			return heap.Pop(&o.queue).(sending), true
		}
		alarm := time.AfterFunc(wait, func() {
			o.mu.Lock()
			defer o.mu.Unlock()
			o.changed.Broadcast()
		})
		o.changed.Wait()
		alarm.Stop()
	}
	return sending{}, false
}

func (o *outbox) send(s sending) error {
	r, err := http.NewRequestWithContext(o.ctx, http.MethodPost, o.hook.URL, bytes.NewReader(s.body))
	if err != nil {
		return err
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Stripe-Signature", Signature(o.hook.Secret, time.Now(), s.body))
	resp, err := o.hook.Client.Do(r)
	if err != nil {
		return err
	}
	if err := resp.Body.Close(); err != nil {
		return err
	}
	if resp.StatusCode/100 != 2 {
		return fmt.Errorf("fakestripe: the receiver answered %s", resp.Status)
	}
	return nil
}

func Signature(secret string, at time.Time, body []byte) string {
	return fmt.Sprintf("t=%d,v1=%s", at.Unix(), hex.EncodeToString(stripego.ComputeSignature(at, body, secret)))
}

func (o *outbox) drain() {
	o.mu.Lock()
	defer o.mu.Unlock()
	for len(o.queue)+o.busy > 0 && o.ctx.Err() == nil {
		o.changed.Wait()
	}
}

func (o *outbox) close() {
	o.mu.Lock()
	o.cancel()
	o.changed.Broadcast()
	o.mu.Unlock()
	o.all.Wait()
	o.hook.Client.CloseIdleConnections()
}

// LostEvents counts the sendings that never got a 2xx, or that found the outbox full.
func (s *Server) LostEvents() int64 {
	if s.outbox == nil {
		return 0
	}
	s.outbox.mu.Lock()
	defer s.outbox.mu.Unlock()
	return s.outbox.lost
}

type sendings []sending

func (q sendings) Len() int           { return len(q) }
func (q sendings) Less(i, j int) bool { return q[i].at.Before(q[j].at) }
func (q sendings) Swap(i, j int)      { q[i], q[j] = q[j], q[i] }

func (q *sendings) Push(s any) { *q = append(*q, s.(sending)) }

func (q *sendings) Pop() any {
	old := *q
	s := old[len(old)-1]
	old[len(old)-1] = sending{}
	*q = old[:len(old)-1]
	return s
}

// ForgetEvents empties the list of events, as Stripe does with those that are 30 days old.
func (s *Server) ForgetEvents() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.events = nil
}
