package response

import (
	"sync"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

// SeatTexts renders seat maps as JSON, with a cache of the charts that were used last.
type SeatTexts struct {
	mu   sync.Mutex
	list []chartText // most recently used first, at most maxTexts
}

type chartText struct {
	chart *chart.Index
	text  func() *seatText // prepared on the first call, outside of SeatTexts.mu
}

// maxTexts keeps the texts below 100 MB, even for stadiums.
const maxTexts = 8

// Render returns the JSON of the seats from ≤ i < to. cuts is for State.Cuts.
func (t *SeatTexts) Render(seatMap *engine.SeatMap, from, to uint32, areas bool) (body []byte, cuts []int) {
	return t.forChart(seatMap.Chart).render(seatMap, from, to, areas)
}

func (t *SeatTexts) forChart(index *chart.Index) *seatText {
	t.mu.Lock()
	at := 0
	for at < len(t.list) && t.list[at].chart != index {
		at++
	}
	if at == len(t.list) {
		found := chartText{index, sync.OnceValue(func() *seatText { return newSeatText(index) })}
		t.list = append(t.list, found)
	}

	found := t.list[at]
	copy(t.list[1:at+1], t.list[:at])
	t.list[0] = found
	t.list = t.list[:min(len(t.list), maxTexts)]
	t.mu.Unlock()
	return found.text()
}

// seatText is the JSON of a chart's seats without their status, the only part that changes. The text of seat i is
// text[ends[i-1]:ends[i]]. 90,000 seats take about 9 MB.
type seatText struct {
	text []byte
	ends []uint32
}

var statusText = [4]string{`available"},`, `held"},`, `booked"},`, `blocked"},`}

// seatsBetweenCuts makes a piece of about 50 kB, which is more than the 32 kB that gzip looks back.
const seatsBetweenCuts = 512

func newSeatText(index *chart.Index) *seatText {
	const usualSeatSize = 104 // bytes
	t := &seatText{text: make([]byte, 0, usualSeatSize*index.Len()), ends: make([]uint32, 0, index.Len())}
	for i := range uint32(index.Len()) {
		seat := index.Seat(i)
		t.text = AppendString(t.text, `{"seat_id":`, seat.SeatID)
		t.text = AppendString(t.text, `,"section":`, index.Section(i))
		t.text = AppendString(t.text, `,"row":`, index.Row(i))
		t.text = AppendString(t.text, `,"number":`, seat.Number)
		t.text = AppendString(t.text, `,"category":`, seat.Category)
		t.text = append(t.text, `,"status":"`...)
		t.ends = append(t.ends, uint32(len(t.text)))
	}
	return t
}

func (t *seatText) render(seatMap *engine.SeatMap, from, to uint32, areas bool) (b []byte, cuts []int) {
	start := uint32(0)
	if from > 0 {
		start = t.ends[from-1]
	}
	const envelopeSize = 220
	size := envelopeSize + int(to-from)*len(statusText[0])
	if to > from {
		size += int(t.ends[to-1] - start)
	}
	if seatMap.Versions != nil {
		size += int(to-from) * len(`,"version":1234567`)
	}
	b = AppendString(make([]byte, 0, size), `{"event_id":`, seatMap.EventID)
	b = AppendString(b, `,"epoch":`, seatMap.Epoch)
	b = AppendUint(b, `,"version":`, seatMap.Version)
	if seatMap.Stale > 0 {
		b = append(b, `,"stale":true`...)
	}
	b = append(b, `,"seats":[`...)

	for i := from; i < to; i++ {
		if i > from && (i-from)%seatsBetweenCuts == 0 {
			cuts = append(cuts, len(b))
		}
		b = append(b, t.text[start:t.ends[i]]...)
		b = append(b, statusText[seatMap.Status(int(i))]...)
		if seatMap.Versions != nil {
			b = append(AppendUint(b[:len(b)-len(`},`)], `,"version":`, seatMap.Versions[i]), `},`...)
		}
		start = t.ends[i]
	}
	b = CloseList(b)
	if areas && len(seatMap.Areas) > 0 {
		b = AppendValue(b, `,"areas":`, areasOf(seatMap))
	}
	return append(b, '}'), cuts
}

type areaText struct {
	AreaID   string  `json:"area_id"`
	Name     string  `json:"name"`
	Category string  `json:"category"`
	Capacity int     `json:"capacity"`
	Free     int     `json:"free"`
	Held     int     `json:"held"`
	Booked   int     `json:"booked"`
	Blocked  int     `json:"blocked,omitempty"`
	Version  *uint64 `json:"version,omitempty"`
}

func areasOf(seatMap *engine.SeatMap) []areaText {
	list := make([]areaText, len(seatMap.Areas))
	for i, a := range seatMap.Areas {
		c := seatMap.Chart.Areas()[i]
		list[i] = areaText{a.AreaID, c.Name, c.Category, a.Capacity, a.Free, a.Held, a.Booked, a.Blocked, nil}
		if seatMap.AreaVersions != nil {
			list[i].Version = &seatMap.AreaVersions[i]
		}
	}
	return list
}
