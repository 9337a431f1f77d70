//go:build slow

package highdemand

import (
	"slices"
	"sync"
	"testing"

	"github.com/usherhq/usher/engine"
)

// books is a story's own record of which hold has which seat on which night. It uses nothing of
// the engine's state.
type books struct {
	mu     sync.Mutex
	nights map[string]map[string]string // event → seat → hold
	double []string
}

func newBooks() *books { return &books{nights: make(map[string]map[string]string)} }

// add records the seats of a hold.
func (b *books) add(h engine.Hold) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for event, seats := range byNight(h) {
		if b.nights[event] == nil {
			b.nights[event] = make(map[string]string)
		}
		for _, seat := range seats {
			if _, taken := b.nights[event][seat]; taken {
				b.double = append(b.double, event+":"+seat)
			}
			b.nights[event][seat] = h.HoldID
		}
	}
}

// remove removes the seats of a hold that no longer has them. Call it before others can get them.
func (b *books) remove(h engine.Hold) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for event, seats := range byNight(h) {
		for _, seat := range seats {
			delete(b.nights[event], seat)
		}
	}
}

func byNight(h engine.Hold) map[string][]string {
	if len(h.Items) == 0 {
		return map[string][]string{h.EventID: h.SeatIDs}
	}
	nights := make(map[string][]string, len(h.Items))
	for _, it := range h.Items {
		nights[it.EventID] = it.SeatIDs
	}
	return nights
}

func (b *books) count(event string) int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.nights[event])
}

func (b *books) has(event, seat string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	_, ok := b.nights[event][seat]
	return ok
}

func (b *books) soldTwice() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.double)
}

// The books must detect every second sale of a seat, and nothing else.
func TestBooksDetectDoubleSales(t *testing.T) {
	b := newBooks()
	ada := engine.Hold{HoldID: "ada", EventID: "fri", SeatIDs: []string{"1", "2"}}
	b.add(ada)
	b.add(engine.Hold{HoldID: "bob", EventID: "sat", SeatIDs: []string{"1", "2"}})
	b.remove(ada)
	b.add(engine.Hold{HoldID: "cyd", EventID: "fri", SeatIDs: []string{"2"}})
	if d := b.soldTwice(); d != nil {
		t.Errorf("no seat was sold twice, but the books report %v", d)
	}
	b.add(engine.Hold{HoldID: "dan", Items: []engine.HoldItem{{EventID: "sun", SeatIDs: []string{"1"}}, {EventID: "sat", SeatIDs: []string{"2"}}}})
	if d := b.soldTwice(); !slices.Equal(d, []string{"sat:2"}) || b.count("fri") != 1 || !b.has("sun", "1") {
		t.Errorf("the books must report that sat:2 was sold twice, but report %v", d)
	}
}
