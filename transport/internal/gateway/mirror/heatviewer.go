package mirror

import (
	"context"
	"encoding/binary"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/internal/serving"
)

// HeatViewer returns a viewer with no focus. Its focus counts in the upstream's heat from the next report on.
func (m *Seats) HeatViewer(ctx context.Context, eventID string) (serving.HeatViewer, error) {
	ev, _, err := m.find(ctx, eventID)
	if err != nil {
		return nil, err
	}
	return &viewer{ev: ev}, nil
}

// viewer is a gateway's client, counted for what it looks at. Without a focus it holds nothing.
type viewer struct {
	ev     *event
	focus  heat.Focus
	tally  *tally // nil without a focus
	people int    // how many people the viewer stands for; another gateway reports many as one viewer
}

func (v *viewer) Look(at heat.Sight) error { return v.LookAs(1, at) }

func (v *viewer) LookAs(people int, at heat.Sight) error {
	if v.ev.mirror.ctx.Err() != nil {
		return engine.ErrClosed
	}
	eventLayout := v.ev.state.Load().table.layout
	focus, err := at.Focus(eventLayout.index, eventLayout.shape)
	if err != nil {
		return err
	}
	v.focus = focus
	v.ev.heat.move(v, eventLayout, eventLayout.sight(focus), people)
	return nil
}

func (v *viewer) Focus() heat.Focus { return v.focus }

func (v *viewer) Close() { v.ev.heat.move(v, nil, Sight{}, 0) }

// sight converts a focus to the form in which it is reported. The result is empty if the focus is on a chart of another shape.
func (l *layout) sight(f heat.Focus) Sight {
	seats, section := l.shape.Target(f)
	return Sight{Seats: seats, Section: section + 1}
}

// key returns a map key that is equal for sights on the same seats or section, whatever their numbers of viewers.
func (s Sight) key() string {
	key := binary.AppendUvarint(make([]byte, 0, 32), uint64(s.Section))
	for _, seat := range s.Seats {
		key = binary.AppendUvarint(key, uint64(seat))
	}
	return string(key)
}

type tally struct {
	Sight
	id tallyID
}

// tallyID includes the layout, because seat numbers mean nothing in another chart.
type tallyID struct {
	layout *layout
	key    string
}

func (h *eventHeat) move(v *viewer, l *layout, to Sight, people int) {
	id := tallyID{l, to.key()}
	h.mu.Lock()
	defer h.mu.Unlock()
	if t := v.tally; t != nil {
		t.Viewers -= v.people
		if t.Viewers == 0 {
			delete(h.tallies, t.id)
		}
	}
	v.tally = nil
	if to.Section == 0 && len(to.Seats) == 0 {
		return
	}
	h.start()
	if h.tallies[id] == nil {
		h.tallies[id] = &tally{to, id}
	}
	v.tally = h.tallies[id]
	v.people = people
	v.tally.Viewers += people
}
