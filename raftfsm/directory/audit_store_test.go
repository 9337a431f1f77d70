package directory

import (
	"reflect"
	"strings"
	"testing"
)

// writer numbers the entries of a log.
type writer struct {
	auditStore
	last uint32
	now  int64
}

func (w *writer) begin(share uint64, pool AuditPool) uint32 {
	w.last++
	w.Begin(AuditEntry{Number: w.last, At: w.now, Share: share, Pool: pool, Action: longAction})
	return w.last
}

var longAction = strings.Repeat("x", 4000)

func (w *writer) add(n int, share uint64, pool AuditPool, rejected bool) {
	for range n {
		w.End(w.begin(share, pool), rejected, "result")
	}
}

func (w *writer) count(share uint64, pool AuditPool) (n, bytes int) {
	for _, e := range w.Entries() {
		if e.Share == share && e.Pool == pool && !e.Pending {
			n++
			bytes += e.size()
		}
	}
	return n, bytes
}

const flood = 10_000 // entries; more than any pool takes

func TestFloodPushesOutOnlyItself(t *testing.T) {
	for name, c := range map[string]struct {
		share    uint64
		pool     AuditPool
		rejected bool
	}{
		"another share's changes":        {2, AuditChanges, false},
		"another share's rejected calls": {2, AuditChanges, true},
		"its own rejected calls":         {1, AuditChanges, true},
		"its own sales":                  {1, AuditRoutine, false},
	} {
		var w writer
		w.add(1000, 1, AuditChanges, false)
		w.add(flood, c.share, c.pool, c.rejected)
		if n, _ := w.count(1, AuditChanges); n != 1000 {
			t.Errorf("after %s, %d of 1000 changes are left", name, n)
		}
		if c.rejected {
			c.pool = AuditRejected
		}
		if n, bytes := w.count(c.share, c.pool); n == 0 || bytes > auditCapacity[c.pool] {
			t.Errorf("%s: %d entries with %d bytes", name, n, bytes)
		}
	}
}

func TestRejectedCallsLeaveAFullPoolAlone(t *testing.T) {
	var w writer
	w.add(flood, 1, AuditChanges, false)
	before, _ := w.count(1, AuditChanges)
	first := w.last + 1
	for range flood {
		w.begin(1, AuditChanges)
	}
	for n := first; n <= w.last; n++ {
		w.End(n, true, "404")
	}
	if after, _ := w.count(1, AuditChanges); after != before {
		t.Errorf("%d changes were left of %d", after, before)
	}
}

func TestNewShareGetsItsPartOfAFullPool(t *testing.T) {
	var w writer
	w.add(flood, 1, AuditChanges, false)
	w.add(flood, 2, AuditChanges, false)
	one, _ := w.count(1, AuditChanges)
	two, _ := w.count(2, AuditChanges)
	if one == 0 || max(one-two, two-one) > 1 {
		t.Errorf("the shares have %d and %d entries", one, two)
	}
}

func TestEntryWithoutResultCountsAsAChange(t *testing.T) {
	var w writer
	lost := w.begin(1, AuditChanges)
	w.now += auditPendingFor
	w.begin(2, AuditChanges)
	w.End(lost, true, "too late")
	if n, _ := w.count(1, AuditChanges); n != 1 {
		t.Errorf("%d changes", n)
	}
}

func TestRestoredLogEvictsTheSameEntries(t *testing.T) {
	var w writer
	for share := range uint64(5) {
		w.add(flood/5, share, AuditChanges, share == 4)
		w.begin(share, AuditRoutine)
	}
	restored := writer{last: w.last}
	for _, e := range w.Entries() {
		if err := restored.Restore(*e); err != nil {
			t.Fatal(err)
		}
	}
	w.add(1000, 9, AuditChanges, false)
	restored.add(1000, 9, AuditChanges, false)
	if !reflect.DeepEqual(w.Entries(), restored.Entries()) {
		t.Error("the logs differ")
	}
}
