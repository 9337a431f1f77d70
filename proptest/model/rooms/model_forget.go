package rooms

import (
	"slices"

	"github.com/usherhq/usher/waitroom"
)

// A room forgets ended tickets by the page. Only a standalone room gets that far in a run: it keeps two spent pages.
const (
	pageTickets = 1024
	keptPages   = 2
)

// overduePages returns the pages that the room must forget, the oldest first.
func (m *Model) overduePages() (pages [][]*Ticket) {
	if !m.Cfg.Standalone || m.Phase != waitroom.Opened || m.over(waitroom.Nights{}) {
		return nil
	}
	for page := range slices.Chunk(m.Tickets, pageTickets) {
		if len(page) == pageTickets && page[0].State != waitroom.Forgotten && !slices.ContainsFunc(page, m.needs) {
			pages = append(pages, page)
		}
	}
	return pages[:max(len(pages)-keptPages, 0)]
}

func (m *Model) needs(t *Ticket) bool {
	return t.live() || slices.Contains(m.Listed, t.No)
}

// forget forgets one page, which is all that a step with a limit below two pages does.
func (m *Model) forget() {
	pages := m.overduePages()
	if len(pages) == 0 {
		return
	}
	m.seen["page forgotten"]++
	m.sawIf(slices.ContainsFunc(m.Tickets[:pages[0][0].No], (*Ticket).live), "page forgotten behind a live ticket")
	for _, t := range pages[0] {
		*t = Ticket{No: t.No, State: waitroom.Forgotten}
	}
}

func (m *Model) hasForgotten() bool { return m.count(waitroom.Forgotten) > 0 }
