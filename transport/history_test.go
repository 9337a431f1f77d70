package transport

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/history"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/transport/internal/problem"
)

// slowCapture captures in a later millisecond than it authorizes.
type slowCapture struct {
	*payment.Sandbox
	clock *enginetest.Clock
}

func (p *slowCapture) Capture(ctx context.Context, c payment.Call) (payment.Payment, error) {
	p.clock.Advance(5 * time.Millisecond)
	return p.Sandbox.Capture(ctx, c)
}

// changedStay is a booking in a series of six nights, whose changes are ten seconds apart.
type changedStay struct {
	*testServer
	nights []string
	path   string
}

// newChangedStay sells places on the first three nights.
func newChangedStay(t *testing.T, places string, options ...option) *changedStay {
	t.Parallel()
	slow := &slowCapture{Sandbox: payment.NewSandbox(0)}
	h := newServer(t, append(options, withClock, withAreas, provider("sandbox", slow))...)
	slow.clock = h.clock
	nights, _ := h.season(2040, slices.Repeat([]string{"hall"}, 6)...)
	return &changedStay{h, nights, h.sellTo(fmt.Sprintf(`{"event_id":%q,"through":%q,"holder_id":"ann",%s}`, nights[0], nights[2], places), "")}
}

// change sends a request in whose body #1 stands for the first night's id.
func (s *changedStay) change(method, route, body string, headers ...string) reply {
	s.Helper()
	for i, id := range s.nights {
		body = strings.ReplaceAll(body, fmt.Sprint("#", i+1), id)
	}
	enginetest.Drain(s.T, s.engine)
	s.clock.Advance(10 * time.Second)
	return s.call(method, s.path+route, body, headers...)
}

func (s *changedStay) words(places []history.Place) string {
	var words []string
	for _, p := range places {
		nights := fmt.Sprint(slices.Index(s.nights, p.EventID) + 1)
		if p.Through != "" {
			nights += fmt.Sprint("-", slices.Index(s.nights, p.Through)+1)
		}
		words = append(words, strings.TrimRight(nights+":"+p.SeatID+p.AreaID+"/"+p.TicketType, ":/"))
	}
	return strings.Join(words, ",")
}

// reads checks the items after the sale, and the places that have ended.
func (s *changedStay) reads(ended string, want ...string) {
	s.Helper()
	enginetest.Drain(s.T, s.engine)
	s.engine.Access().AwaitEnds()
	var got history.History
	s.get(s.path + "/history").is(200).decode(&got)
	var lines []string
	for _, item := range got.Items[1:] {
		line := fmt.Sprint(item.Type, " ", s.words(item.Places), s.words(item.From), " ", s.words(item.To))
		if item.Paid != nil {
			line += fmt.Sprint(" +", item.Paid.Amount)
		}
		lines = append(lines, strings.Join(strings.Fields(line), " "))
	}
	if !slices.Equal(lines, want) || s.words(got.Ended) != ended {
		s.Errorf("the history is\n%s\nended %s, want\n%s\nended %s", strings.Join(lines, "\n"), s.words(got.Ended), strings.Join(want, "\n"), ended)
	}
}

const withSurcharge = `,"payment":{"method":"sandbox"}}`

func TestHistoryHasOneItemForEachChangeOfAStay(t *testing.T) {
	s := newChangedStay(t, `"seat_ids":["s0"]`)
	for i, r := range []struct{ method, route, body string }{
		{"POST", "/move", `{"event_id":"#2","through":"#5"` + withSurcharge},
		{"POST", "/cancel", `{"event_ids":["#3"]}`},
		{"POST", "/move", `{"nights":[{"event_id":"#2"},{"event_id":"#3"},{"event_id":"#4"},{"event_id":"#5"}]` + withSurcharge},
		{"POST", "/move", `{"event_ids":["#5"],"seats":{"s0":"s2"},"ticket_types":{"s0":"child"}}`},
		{"POST", "/move", `{"event_ids":["#5"],"event_id":"#6"}`},
		{"POST", "/move", `{"through":"#3"}`},
		{"PATCH", "", `{"buyer_name":"Bo"}`},
		{"POST", "/reissue", `{"event_ids":["#2"]}`},
	} {
		for range 2 {
			s.change(r.method, r.route, r.body, fmt.Sprint("Idempotency-Key: change-", i)).is(200)
		}
	}
	s.reads("1:s0,4:s0,5:s2,6:s2",
		"moved 1-3:s0 2-5:s0 +5000", "tickets_cancelled 3:s0", "moved 2:s0,4-5:s0 2-5:s0 +5000", "moved 2-5:s0 2-4:s0,5:s2/child",
		"moved 5:s2/child 6:s2/child", "moved 2-4:s0,6:s2/child 2-3:s0", "changed", "reissued 2:s0")
}

func TestHistoryCountsPlacesOfAnAreaThatAreValidAgain(t *testing.T) {
	s := newChangedStay(t, `"counts":{"pit":2}`)
	s.change("POST", "/move", `{"through":"#2"}`).is(200)
	s.change("POST", "/move", `{"nights":[{"event_id":"#1"},{"event_id":"#2"},{"event_id":"#3","counts":{"pit":1}}]`+withSurcharge).is(200)
	s.reads("3:pit", "moved 1-3:pit,1-3:pit 1-2:pit,1-2:pit", "moved 1-2:pit 1-3:pit +5000")
}

func TestHistoryKeepsTheDatesOfALargeChange(t *testing.T) {
	s := newChangedStay(t, `"counts":{"pit":60}`)
	s.change("POST", "/move", `{"event_id":"#2","through":"#4"}`).is(200)
	s.reads(strings.Repeat("1:pit,", 59)+"1:pit", "moved 1-3 2-4")
}

func TestHistoryJoinsARetryToAnAttemptWithoutAnOutcome(t *testing.T) {
	failed := false
	loseFirstOutcome := func(ctx context.Context, call Call, next func(context.Context) (any, error)) (any, error) {
		result, err := next(ctx)
		if _, isMove := call.Request.(*engine.MoveRequest); isMove && !failed {
			failed = true
			return nil, engine.ErrNoQuorum
		}
		return result, err
	}
	s := newChangedStay(t, `"seat_ids":["s0"]`, func(s *setup) { s.config.Intercept = loseFirstOutcome })
	const move = `{"event_ids":["#1"],"seats":{"s0":"s2"}}`
	s.change("POST", "/move", move, "Idempotency-Key: k").fails(503, "no_quorum")
	s.change("POST", "/move", move, "Idempotency-Key: k").is(200)
	s.reads("", "moved 1-3:s0 1:s2,2-3:s0")
}

func TestRefusedChangesHaveSubcodes(t *testing.T) {
	s := newChangedStay(t, `"seats":[{"seat_id":"s0","ticket_type":"child"},{"seat_id":"s2"}]`)
	s.patch("/v1/events/"+s.nights[3], `{"ticket_types":{"child":null}}`).is(200)
	s.change("POST", "/resale", `{"event_ids":["#3"],"seat_ids":["s2"]}`).is(200)
	for body, subcode := range map[string]string{
		`{"through":"#3"}`: "nothing_changes",
		`{"nights":[{"event_id":"#1"},{"event_id":"#2"},{"event_id":"#3"}]}`: "nothing_changes",
		`{"through":"#2"}`:                         "listed_for_resale",
		`{"through":"#4"}`:                         "type_not_offered",
		`{"event_ids":["#1"],"seats":{"s0":"s2"}}`: "seat_twice",
		`{"event_ids":["#1"],"seats":{"s4":"s6"}}`: "not_of_booking",
	} {
		s.change("POST", "/move/preview", body).fails(400, "bad_request").field("subcode", subcode)
	}
	if got := problem.Of(errors.Join(engine.ErrStarting, engine.ErrOldNodes)); got.Code != "starting" || got.Extra["subcode"] != "old_nodes" {
		t.Errorf("a request that needs an upgrade gets %s with %v", got.Code, got.Extra)
	}
}
