package waitroom

import (
	"container/heap"

	"github.com/usherhq/usher/shard/table"
)

// deadlines is a min-heap of the times at which admissions expire. When an admission ends or gets a new deadline, its outdated
// entry stays for a while, and is ignored.
type deadlines []deadline

type deadline struct {
	at     int64 // in unix ms
	ticket uint32
}

// add avoids heap.Push, which would allocate.
func (a *deadlines) add(at int64, ticket uint32) {
	*a = table.Append(*a, deadline{at, ticket})
	heap.Fix(a, len(*a)-1)
}

func (a *deadlines) popFirst() deadline { return heap.Pop(a).(deadline) }

func (a deadlines) Len() int { return len(a) }

// Less breaks ties by ticket, so that all replicas end admissions in the same order.
func (a deadlines) Less(i, j int) bool {
	if a[i].at != a[j].at {
		return a[i].at < a[j].at
	}
	return a[i].ticket < a[j].ticket
}

func (a deadlines) Swap(i, j int) { a[i], a[j] = a[j], a[i] }

func (a *deadlines) Push(x any) { *a = append(*a, x.(deadline)) }

func (a *deadlines) Pop() any {
	last := len(*a) - 1
	x := (*a)[last]
	*a = (*a)[:last]
	return x
}
