package boxoffice

import (
	"fmt"
	"math"
	"runtime"
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/lookup"
)

func liveHeap() float64 {
	runtime.GC() // only the second collection frees what earlier tests have left in a sync.Pool
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc)
}

// The records are as small as they come: one seat, no idempotency key, no checkout and no price.
func TestIndexesAddATenthToMemoryAtMost(t *testing.T) {
	const event, records = 1, 20_000
	w := newWorld(t)
	apply := func(c shard.Command) {
		var out shard.Result
		w.s.Apply(w.now, c, &out)
		if out.Err != nil {
			t.Fatal(out.Err)
		}
	}
	if err := w.s.PutChart(&shard.ChartChunk{Sum: [32]byte{2}, Blob: sha([]byte("y")), Seats: records, Size: 1, Data: []byte("y")}); err != nil {
		t.Fatal(err)
	}
	apply(&shard.CreateEvent{ID: "arena:2030-06-01", Chart: [32]byte{2}})

	// measure adds the records, and then lets each search read them. A search that finds nothing must visit hardly any.
	measure := func(what string, add func(n uint32), searches ...lookup.Search) {
		empty := liveHeap()
		for n := range uint32(records) {
			add(n + 1)
		}
		plain := liveHeap()
		visited := 0
		for _, search := range searches {
			for range search.After(event, new(uint32), records, new(math.MaxInt)) {
				visited++
			}
		}
		record := (plain - empty) / records
		index := (liveHeap() - plain) / records
		t.Logf("a %s takes %.1f bytes, and %.1f more in the indexes", what, record, index)
		if index > record/10 || visited > records/100 {
			t.Errorf("the indexes add %.0f %% to a %s, and searches visit %d records", 100*index/record, what, visited)
		}
	}
	measure("hold", func(n uint32) {
		apply(&shard.Hold{Event: event, Seats: []uint32{n - 1}, TTL: 60_000, Holder: fmt.Append(nil, "buyer-", n)})
	}, w.s.SearchHolds("nobody"))
	measure("booking", func(n uint32) {
		apply(&shard.Book{Event: event, Hold: n})
		order := Order{Reference: fmt.Sprint("order-", n), Email: fmt.Sprintf("ada.%d@example.org", n), BuyerName: fmt.Sprint("Ada Lovelace", n)}
		w.o.write(event).orders.store(w.o.gen, orderRecord{Booking: n, Order: order})
	}, w.s.SearchBookings("nobody"), w.o.SearchOrders(&OrderQuery{Email: "nobody@example.org"}), w.o.SearchTexts([]string{"nobody"}, true))
	runtime.KeepAlive(w)
}
