package webhooks

// MailRank says how urgent a message is among those of its venue. Lower ranks are sent first.
type MailRank uint8

const (
	RankExpiring MailRank = iota // codes, links and offers of a waiting list, which last only minutes
	RankPaid                     // paid tickets that their buyer does not have yet
	RankOrder                    // other messages about one order
	RankBulk                     // news that goes to thousands at once
	mailRanks
)

// Turns is a queue in which venues take turns. A venue's items leave by rank, and then in order. The zero value is empty. It is
// not safe for concurrent use.
type Turns[T any] struct {
	byVenue map[string]*venueQueue[T]
	order   []*venueQueue[T] // the first has the next turn; PopOf may have emptied some
	count   int
}

type venueQueue[T any] struct {
	venue  string
	byRank [mailRanks][]T
	count  int
}

func (t *Turns[T]) Len() int { return t.count }

func (t *Turns[T]) LenOf(venue string) int {
	if queue := t.byVenue[venue]; queue != nil {
		return queue.count
	}
	return 0
}

func (t *Turns[T]) Push(venue string, rank MailRank, item T) {
	if t.byVenue == nil {
		t.byVenue = make(map[string]*venueQueue[T])
	}
	queue := t.byVenue[venue]
	if queue == nil {
		queue = &venueQueue[T]{venue: venue}
		t.byVenue[venue] = queue
		t.order = append(t.order, queue)
	}
	queue.byRank[rank] = append(queue.byRank[rank], item)
	queue.count++
	t.count++
}

func (t *Turns[T]) Pop() (item T, ok bool) {
	for len(t.order) > 0 {
		queue := t.order[0]
		t.order = t.order[1:]
		if queue.count > 0 {
			t.order = append(t.order, queue)
			return t.PopOf(queue.venue)
		}
		delete(t.byVenue, queue.venue)
	}
	return item, false
}

// PopOf removes a venue's next item, out of turn.
func (t *Turns[T]) PopOf(venue string) (item T, ok bool) {
	queue := t.byVenue[venue]
	if queue == nil {
		return item, false
	}
	for rank, items := range queue.byRank {
		if len(items) == 0 {
			continue
		}
		item = items[0]
		clear(items[:1])
		queue.byRank[rank] = items[1:]
		queue.count--
		t.count--
		return item, true
	}
	return item, false
}
