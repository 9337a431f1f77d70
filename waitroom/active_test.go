package waitroom

import "testing"

// TestActive: Active reports each admission once, with its deadline, whether or not the session has begun.
func TestActive(t *testing.T) {
	rs := New(newStock())
	c := testConfig()
	c.MaxActive = 300
	c.NewPerMinute = 6_000_000
	c.FirstUse = 1000
	c.Session = 5000
	c.OpensAt = 0
	no, err := rs.Open(1, &OpenRoom{ID: "event/a", Event: 1, Config: c})
	if err != nil {
		t.Fatal(err)
	}
	const people = 400
	join := &Join{Room: no}
	for n := range uint64(people) {
		join.Entrants = append(join.Entrants, Entrant{ID: ident(n)})
	}
	if _, err := rs.Join(10, join); err != nil {
		t.Fatal(err)
	}
	for rs.Due(10) {
		rs.Step(10, people)
	}
	r := rs.Room(no)
	seen := func() (ends map[uint32]int64, begun int) {
		ends = map[uint32]int64{}
		r.EachAdmission(func(ticket uint32, deadline int64, started bool) {
			if _, twice := ends[ticket]; twice {
				t.Errorf("ticket %d twice", ticket)
			}
			ends[ticket] = deadline
			if info, _ := r.Ticket(ticket, 10); info.Deadline != deadline || (info.State == InShop) != started {
				t.Errorf("ticket %d ends at %d, started %v: %+v", ticket, deadline, started, info)
			}
			if started {
				begun++
			}
		})
		return ends, begun
	}
	ends, begun := seen()
	if len(ends) != 300 || begun != 0 {
		t.Fatalf("%d admissions, %d begun", len(ends), begun)
	}
	for ticket, end := range ends {
		if end != 1010 {
			t.Fatalf("ticket %d has until %d", ticket, end)
		}
		if ticket%3 == 0 {
			if _, err := rs.Enter(20, TicketRef{no, ticket}, 1); err != nil {
				t.Fatal(err)
			}
		}
		if ticket%3 == 1 {
			if err := rs.Leave(20, &Leave{no, ticket}); err != nil {
				t.Fatal(err)
			}
		}
	}
	ends, begun = seen()
	if begun != 100 || uint32(len(ends)) != r.countInside() {
		t.Errorf("%d admissions, %d begun, %d inside", len(ends), begun, r.countInside())
	}
}

func TestLeaversLeaveNoDeadlines(t *testing.T) {
	rs := New(newStock())
	c := testConfig()
	c.MaxActive = 10
	c.NewPerMinute = 6_000_000
	c.FirstUse = 100_000
	c.Session = 200_000
	c.OpensAt = 0
	no, err := rs.Open(1, &OpenRoom{ID: "event/a", Event: 1, Config: c})
	if err != nil {
		t.Fatal(err)
	}
	const people, stayers = 5000, 3
	for n := range uint32(people) {
		now := int64(10 + n)
		if _, err := rs.Join(now, &Join{Room: no, Entrants: []Entrant{{ID: ident(uint64(n))}}}); err != nil {
			t.Fatal(err)
		}
		for rs.Due(now) {
			rs.Step(now, people)
		}
		if _, err := rs.Enter(now, TicketRef{no, n + 1}, 1); err != nil {
			t.Fatal(err)
		}
		if n < stayers {
			continue
		}
		if err := rs.Leave(now, &Leave{no, n + 1}); err != nil {
			t.Fatal(err)
		}
	}
	r := rs.Room(no)
	if len(r.active.deadlines) > people/4 {
		t.Errorf("%d deadlines for %d admissions", len(r.active.deadlines), r.countInside())
	}

	// Those who have stayed still expire, each at their own time.
	for n := range uint32(stayers) {
		rs.Step(10+int64(n)+c.Session, people)
		if r.countInside() != stayers-n-1 {
			t.Errorf("%d are inside after %d sessions", r.countInside(), n+1)
		}
	}
}
