package lookup

import (
	"iter"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// store is a Source whose records are lists of numbers.
type store struct {
	*Index
	records  [][][]uint64 // by event
	archived map[uint32]bool
	written  []uint32
	read     int // how many keys the index has asked for
}

func newStore(events int, pageSize uint32) *store {
	s := &store{records: make([][][]uint64, events), archived: map[uint32]bool{}}
	s.Index = New(Source{
		PageSize: pageSize,
		Written: func(yield func(uint32) bool) {
			slices.Values(s.written)(yield)
			s.written = nil
		},
		Last: func(event uint32) (uint32, bool) {
			if s.archived[event] {
				return 0, true
			}
			return s.last(event), false
		},
		Keys: func(event, after, last uint32) iter.Seq[Key] {
			return func(yield func(Key) bool) {
				for _, value := range slices.Concat(s.records[event][after:last]...) {
					s.read++
					if !yield(Whole(value)) {
						return
					}
				}
			}
		},
	})
	return s
}

func (s *store) last(event uint32) uint32 { return uint32(len(s.records[event])) }

func (s *store) write(event uint32) {
	s.archived[event] = false
	s.written = append(s.written, event)
}

func (s *store) add(event uint32, values ...uint64) {
	s.write(event)
	s.records[event] = append(s.records[event], values)
}

func (s *store) change(event, n uint32, values ...uint64) {
	s.write(event)
	s.records[event][n-1] = values
	s.Changed(event, n)
}

func (s *store) search(value uint64) Search { return s.Search(Query{{Whole(value)}}) }

// candidates returns the records of an event that the index does not exclude, from scans with the given budget each.
func (s *store) candidates(event uint32, value uint64, budget int) (found []uint32) {
	for at := uint32(0); at < s.last(event); {
		found = slices.AppendSeq(found, s.search(value).After(event, &at, s.last(event), new(budget)))
	}
	return found
}

func (s *store) candidatesBackward(event uint32, value uint64, budget int) (found []uint32) {
	for at := s.last(event); at > 0; {
		found = slices.AppendSeq(found, s.search(value).Before(event, &at, new(budget)))
	}
	slices.Reverse(found)
	return found
}

func TestSearchesAgreeWithAScan(t *testing.T) {
	const events, values = 70, 300
	for seed := range uint64(12) {
		dice := rand.New(rand.NewPCG(seed, 0))
		s := newStore(events, []uint32{1, 4, 64}[seed%3])
		someValues := func() (list []uint64) {
			for range dice.IntN(3) {
				list = append(list, dice.Uint64N(values))
			}
			return list
		}
		for range 400 {
			event := []uint32{0, 1, 63, 64, 69}[dice.IntN(5)]
			switch roll := dice.IntN(40); {
			case roll == 0:
				s.archived[event] = true
				s.Forget(event)
			case roll == 1:
				s.write(event)
				s.records[event] = nil
				s.Forget(event)
			case roll == 2:
				s.add(event, append(make([]uint64, maxKeys), dice.Uint64N(values))...)
			case roll < 12 && s.last(event) > 0:
				s.change(event, 1+dice.Uint32N(s.last(event)), someValues()...)
			case roll < 25:
				for range dice.IntN(40) {
					s.add(event, someValues()...)
				}
			default:
				s.compareWithScan(t, dice, event, dice.Uint64N(values))
			}
		}
	}
}

func (s *store) compareWithScan(t *testing.T, dice *rand.Rand, event uint32, value uint64) {
	t.Helper()
	lacksValue := func(n uint32) bool { return !slices.Contains(s.records[event][n-1], value) }
	var want []uint32
	for n := range s.last(event) {
		if !lacksValue(n + 1) {
			want = append(want, n+1)
		}
	}
	if dice.IntN(2) == 0 && s.search(value).Events().From(event) != event && len(want) > 0 {
		t.Fatalf("event %d is excluded, but has %d in the records %v", event, value, want)
	}
	scan := s.candidates
	if dice.IntN(2) == 0 {
		scan = s.candidatesBackward
	}
	if got := slices.DeleteFunc(scan(event, value, 1+dice.IntN(50)), lacksValue); !slices.Equal(got, want) {
		t.Fatalf("event %d has %d in the records %v, want %v", event, value, got, want)
	}
	if err := s.Check(); err != nil {
		t.Fatal(err)
	}
}

// largeStore has 100 events of 1,000 records. Record n of an event has the value event×1000+n.
func largeStore() *store {
	s := newStore(100, 64)
	for value := range uint64(100_000) {
		s.add(uint32(value/1000), value+1)
	}
	return s
}

func (s *store) indexAll() {
	for event := range uint32(len(s.records)) {
		s.catchUp(event, new(math.MaxInt))
	}
}

func TestASearchVisitsHardlyMoreThanItsMatches(t *testing.T) {
	s := largeStore()
	s.indexAll()
	const searches = 200
	visited := 0
	for i := range uint64(searches) {
		value := 1 + 499*i
		events := s.search(value).Events()
		for event := events.From(0); event != noEvent; event = events.From(event + 1) {
			visited += len(s.candidates(event, value, math.MaxInt))
		}
	}
	if pages := visited / searches / 64; pages > 2 || s.read != 100_000 {
		t.Errorf("a search visits %d pages of 1,600, and the index has read %d keys of 100,000", pages, s.read)
	}
}

func TestTheFirstSearchesIndexInShortSteps(t *testing.T) {
	s := largeStore()
	if first := s.search(0).Events().From(99); first != 99 || s.read > keysAtOnce+64 {
		t.Errorf("the first search has read %d keys, and goes on with event %d", s.read, first)
	}
	s.read = 0
	for range s.search(0).Before(99, new(s.last(99)), new(100)) {
		t.Fatal("a record is visited before the newest is indexed")
	}
	if s.read != 128 {
		t.Errorf("a budget of 100 has read %d keys, want two pages", s.read)
	}
}

func TestChangedKeysLeaveAtOnce(t *testing.T) {
	s := newStore(2, 64)
	s.add(0, 7)
	s.add(1, 8)
	s.indexAll()
	s.change(0, 1)
	block, column := s.filters.locate(s.events[0].pages[0].filter)
	if slices.ContainsFunc(block.rows[:], func(row uint64) bool { return row&column != 0 }) {
		t.Error("the filter still has bits of the old key")
	}

	s.indexAll()
	s.Forget(1)
	if block.rows != nil {
		t.Error("a block without keys keeps its memory")
	}
}
