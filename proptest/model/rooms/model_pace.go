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

// sharing returns the lines that share the general room's limits, or nil if m has them to itself.
func (m *Model) sharing(now int64) []*Model {
	lines := m.general().family()
	if len(lines) < 2 || !slices.ContainsFunc(m.Events, func(e uint32) bool { return !m.stock.Over(e, now) }) {
		return nil
	}
	return lines
}

// space returns how many more holders may be inside, by the line's own limit and the room's.
func (m *Model) space(now int64) int {
	own := int(m.Cfg.MaxActive) - m.count(waitroom.Admitted, waitroom.InShop)
	if m.sharing(now) == nil {
		return own
	}
	return min(own, max(0, m.totalSpace(now)))
}

func (m *Model) totalSpace(now int64) int {
	space := int(m.general().Cfg.MaxActive)
	for _, line := range m.sharing(now) {
		space -= line.count(waitroom.Admitted, waitroom.InShop)
	}
	return space
}

// rivals returns the other lines that admit, and have somebody to admit.
func (m *Model) rivals(now int64) []*Model {
	return slices.DeleteFunc(m.sharing(now), func(line *Model) bool {
		return line == m || line.Phase == waitroom.Before || !line.isAdmitting() || line.countPossible() == 0
	})
}

func (m *Model) allowed(now int64) int {
	own := m.allowedAlone(now)
	lines := m.sharing(now)
	if lines == nil {
		return own
	}

	general := m.general()
	total := int(general.Cfg.NewPerMinute)
	for _, line := range lines {
		total -= lastMinute(line.Admissions, now)
	}
	total = max(0, min(total, m.totalSpace(now)))
	if !general.Cfg.Auto {
		general.addCredit(now)
		total = min(total, int(general.Credit/creditPerAdmission))
	}

	// If that is not enough for everybody, the line whose turn it is takes its part.
	competing := append(slices.DeleteFunc(m.rivals(now), func(line *Model) bool { return line.allowedAlone(now) == 0 }), m)
	waiting := 0
	for _, line := range competing {
		waiting += line.count(waitroom.Waiting)
	}
	if waiting <= total {
		return min(own, total)
	}
	first := slices.MinFunc(competing, func(a, b *Model) int { return slices.Compare(a.turn(now), b.turn(now)) })
	if first != m {
		return 0
	}
	return min(own, (total+len(competing)-1)/len(competing))
}

// turn returns a key that is lowest for the line whose turn it is.
func (m *Model) turn(now int64) []int64 {
	latest := slices.Max(append([]int64{0}, m.Admissions...))
	return []int64{latest / 100, int64(lastMinute(m.Admissions, now)), int64(m.No)}
}

func (m *Model) allowedAlone(now int64) int {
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
		if general := m.general(); general != m && m.sharing(now) != nil && !general.Cfg.Auto {
			general.Credit -= creditPerAdmission
		}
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
