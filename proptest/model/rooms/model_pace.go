package rooms

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/waitroom"
)

// Admissions are paced by a token bucket. A pace of n admissions a minute adds n credit each ms, so one admission costs 60,000. The
// bucket holds the credit of one second, or of one admission if that is more.
const creditPerAdmission = 60_000

func (m *Model) creditCap() int64 { return max(creditPerAdmission, int64(m.Pace)*1000) }

func (m *Model) addCredit(now int64) {
	if now > m.CreditAt {
		ms := min(now-m.CreditAt, 60_000) // 60 s fill the credit at any pace
		m.Credit = min(m.Credit+ms*int64(m.Pace), m.creditCap())
		m.CreditAt = now
	}
}

// lastMinute counts the times in the present slot of 100 ms and the 600 slots before it.
func lastMinute(times []int64, now int64) (n int) {
	for _, at := range times {
		if at/100 >= now/100-600 {
			n++
		}
	}
	return n
}

func (m *Model) isAdmitting() bool {
	return m.State == waitroom.Open || m.State == waitroom.Draining
}

func (m *Model) allowed(now int64) int {
	m.addCredit(now)
	if m.Phase == waitroom.Before || !m.isAdmitting() {
		return 0
	}
	byPace := int(m.Credit / creditPerAdmission)
	byMinute := int(m.Cfg.NewPerMinute) - lastMinute(m.Admissions, now)
	byCapacity := int(m.Cfg.MaxActive) - m.count(waitroom.Admitted, waitroom.InShop)
	return max(0, min(byPace, byMinute, byCapacity))
}

func (m *Model) countPossible() (n int) {
	for _, t := range m.Tickets {
		if t.State == waitroom.Waiting && m.isPossible(t) {
			n++
		}
	}
	return n
}

func (m *Model) admit(now int64, limit int) (done int) {
	// A room with requests admits nobody while the waiting list is being served, so that the list gets the seats first.
	if m.stock.Busy && len(m.requests()) > 0 {
		m.sawIf(m.allowed(now) > 0 && m.next() != nil, "waiting list comes first")
		return 0
	}
	workedBefore := m.worked
	for n := min(m.allowed(now), limit); done < n; done++ {
		t := m.next()
		if t == nil {
			return done
		}
		if t.Request.Quantity > 0 && m.outOfBudget(m.worked-workedBefore) {
			return done
		}
		m.advanceClock(int(t.Lane))
		t.State = waitroom.Admitted
		t.Deadline = now + m.Cfg.FirstUse
		m.Admissions = append(m.Admissions, now)
		m.Credit -= creditPerAdmission
		m.sawIf(done > 0 && t.Request.Quantity > 0, "offer later in an entry")
		m.sawIf(m.Cfg.Standalone && !m.stock.Left(m.Events[0], now), "admission without stock")
		m.serve(t)
	}
	return done
}

// expire ends up to limit admissions whose deadline has passed, the earliest first.
func (m *Model) expire(now int64, limit int) {
	var over []*Ticket
	for _, t := range m.Tickets {
		if t.inside() && t.Deadline <= now {
			over = append(over, t)
		}
	}
	slices.SortFunc(over, func(a, b *Ticket) int {
		return cmp.Or(cmp.Compare(a.Deadline, b.Deadline), cmp.Compare(a.No, b.No))
	})
	for _, t := range over[:min(limit, len(over))] {
		if t.Offer.Pending {
			if m.worked >= offerBudget {
				m.seen["expiry waits for the next entry"]++
				return
			}
			m.worked += expiryWork
		}
		m.endExpired(t)
	}
}

func (m *Model) endExpired(t *Ticket) {
	if t.State == waitroom.Admitted {
		m.end(t, waitroom.Lapsed)
	} else {
		m.sawIf(t.Deadline < t.SessionEnd, "idle session ends")
		m.end(t, waitroom.TimedOut)
	}
}

func (m *Model) due(now int64) bool {
	mustOpen := m.Phase == waitroom.Before && now >= m.Cfg.OpensAt
	if mustOpen || m.Phase == waitroom.Drawing || len(m.overduePages()) > 0 {
		return true
	}
	if slices.ContainsFunc(m.Tickets, func(t *Ticket) bool { return t.inside() && t.Deadline <= now }) {
		return true
	}
	return m.allowed(now) > 0 && m.countPossible() > 0
}
