package bench

import "container/heap"

type fanSchedule []fanStep

type fanStep struct {
	at   int64  // milliseconds since the opening
	who  uint32 // index in onsale.fans
	what intent
}

type intent uint8

const (
	toArrive intent = iota
	toGiveUp        // leave the lobby
	toAskETA        // read the estimated wait, a minute after the position is known
	toReconsider
	toEnterShop
	toChoose
	toDecide // pay, release the hold, or let it expire
)

func (d fanSchedule) Len() int { return len(d) }

func (d fanSchedule) Less(i, j int) bool { return d[i].at < d[j].at }

func (d fanSchedule) Swap(i, j int) { d[i], d[j] = d[j], d[i] }

func (d *fanSchedule) Push(x any) { *d = append(*d, x.(fanStep)) }

func (d *fanSchedule) Pop() any {
	last := len(*d) - 1
	e := (*d)[last]
	*d = (*d)[:last]
	return e
}

func (d *fanSchedule) add(at int64, who uint32, what intent) { heap.Push(d, fanStep{at, who, what}) }

func (d *fanSchedule) due(now int64) (e fanStep, ok bool) {
	if len(*d) == 0 || (*d)[0].at > now {
		return e, false
	}
	return heap.Pop(d).(fanStep), true
}
