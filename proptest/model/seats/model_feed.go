package seats

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Copies of the model share the list of subscribers, so every change clones the list first.

// ModelFeed is the state of the feed. The entries themselves are in the bookings.
type ModelFeed struct {
	Begun       bool // the feed starts with its first use, and then lists the older bookings too
	Seq         uint64
	Key         shard.FeedKey
	Subscribers []ModelSubscriber
}

// ModelSubscriber is a webhook, which has received the feed up to Seq.
type ModelSubscriber struct {
	ID    [16]byte
	Seq   uint64
	Aside []ModelAside // its dead letters, including superseded changes, which no longer count
}

// ModelAside is a dead letter.
type ModelAside struct {
	Seq    uint64
	At     int64
	Status uint16 // the receiver's HTTP status
	Retry  bool   // an operator has asked to send it again
}

func (m *Model) beginFeed() {
	if m.Feed.Begun {
		return
	}
	m.Feed.Begun = true
	for _, b := range m.bookings() {
		if b.Cancelled {
			m.appendToFeed(b.CancelledAt, b, inventory.ChangeCancelled)
		} else {
			m.appendToFeed(b.BookedAt, b, inventory.ChangeBooked)
		}
	}
}

func (m *Model) bookings() (all []*ModelBooking) {
	for _, e := range m.Events {
		all = append(all, e.Bookings...)
	}
	return all
}

func (m *Model) changed(now int64, b *ModelBooking, kind inventory.ChangeKind) {
	// Once the feed has a key, the times of one booking's changes strictly increase.
	if !m.Feed.Key.IsZero() && now <= b.Last.At {
		now = b.Last.At + 1
	}
	if m.Feed.Begun {
		m.appendToFeed(now, b, kind)
	}
}

func (m *Model) appendToFeed(at int64, b *ModelBooking, kind inventory.ChangeKind) {
	m.Feed.Seq++
	b.Last = inventory.FeedEntry{Seq: m.Feed.Seq, Kind: kind, At: at, Event: b.Event, Booking: b.Number}
}

// hasRoomFor reports whether the feed accepts a new subscriber. It ignores the separate limit on the webhooks of venues, which
// the generators never reach.
func (m *Model) hasRoomFor(id [16]byte) bool {
	countedApart := func(id [16]byte) bool { return !m.Feed.Key.IsZero() && shard.IsVenueSubscriber(id) }
	counted := slices.DeleteFunc(slices.Clone(m.Feed.Subscribers), func(h ModelSubscriber) bool { return countedApart(h.ID) })
	return countedApart(id) || len(counted) < shard.MaxSubscribers
}

func (m *Model) feedAfter(seq uint64) (list []inventory.FeedEntry) {
	for _, b := range m.bookings() {
		if b.Last.Seq > seq {
			list = append(list, b.Last)
		}
	}
	slices.SortFunc(list, func(a, b inventory.FeedEntry) int { return int(a.Seq) - int(b.Seq) })
	return list
}

func (m *Model) deliver(c *shard.Deliver, out *shard.Result) {
	i := m.subscriberAt(c.Subscriber)
	switch {
	case c.Subscriber == [16]byte{}:
		out.Err = inventory.ErrBadRequest
	case c.Gone && i >= 0:
		m.Feed.Subscribers = slices.Delete(slices.Clone(m.Feed.Subscribers), i, i+1)
	case !c.Gone:
		out.Err = m.setDelivered(c.Subscriber, c.Seq)
	}
}

func (m *Model) subscriberAt(id [16]byte) int {
	return slices.IndexFunc(m.Feed.Subscribers, func(h ModelSubscriber) bool { return h.ID == id })
}

func (m *Model) setDelivered(id [16]byte, seq uint64) error {
	i := m.subscriberAt(id)
	end := m.Feed.Seq
	if !m.Feed.Begun {
		end = uint64(len(m.bookings()))
	}
	noRoom := i < 0 && !m.hasRoomFor(id)
	if seq > end || noRoom {
		return inventory.ErrBadRequest
	}
	if i < 0 {
		m.beginFeed()
		m.Feed.Subscribers = append(slices.Clone(m.Feed.Subscribers), ModelSubscriber{ID: id, Seq: seq})
	} else if seq > m.Feed.Subscribers[i].Seq {
		m.Feed.Subscribers = slices.Clone(m.Feed.Subscribers)
		m.Feed.Subscribers[i].Seq = seq
	}
	return nil
}

// setAside applies a command about dead letters, and counts the affected ones in out.Count. With Seq 0, AsideRetry and AsideDrop
// apply to all.
func (m *Model) setAside(now int64, c *shard.SetAside, out *shard.Result) {
	byOperator := c.Step == shard.AsideRetry || c.Step == shard.AsideDrop
	switch {
	case c.Subscriber == [16]byte{}:
		out.Err = inventory.ErrBadRequest
	case c.Step == shard.AsideSet && c.Seq != 0:
		m.addDeadLetter(now, c, out)
	case byOperator && c.Status == 0:
		m.retryOrDropDeadLetters(c, out)
	default:
		out.Err = inventory.ErrBadRequest
	}
}

// addDeadLetter counts the change as delivered, so that the subscriber moves on.
func (m *Model) addDeadLetter(now int64, c *shard.SetAside, out *shard.Result) {
	isThisChange := func(a ModelAside) bool { return a.Seq == c.Seq }
	isDeadLetter := slices.ContainsFunc(m.aside(c.Subscriber), isThisChange)
	if !isDeadLetter && c.Seq <= m.delivered(c.Subscriber) {
		return // the receiver has already accepted it
	}
	if out.Err = m.setDelivered(c.Subscriber, c.Seq); out.Err != nil {
		return
	}
	list := slices.DeleteFunc(m.aside(c.Subscriber), isThisChange)
	if m.isNewestChange(c.Seq) {
		out.Count = 1
		list = append(list, ModelAside{Seq: c.Seq, At: now, Status: c.Status})
	}
	m.storeDeadLetters(c.Subscriber, list)
}

func (m *Model) retryOrDropDeadLetters(c *shard.SetAside, out *shard.Result) {
	var list []ModelAside
	for _, a := range m.aside(c.Subscriber) {
		selected := c.Seq == 0 || c.Seq == a.Seq
		if selected && c.Step == shard.AsideDrop {
			out.Count++
			continue
		}
		if selected && !a.Retry {
			a.Retry = true
			out.Count++
		}
		list = append(list, a)
	}
	m.storeDeadLetters(c.Subscriber, list)
}

func (m *Model) storeDeadLetters(subscriber [16]byte, list []ModelAside) {
	if i := m.subscriberAt(subscriber); i >= 0 {
		m.Feed.Subscribers = slices.Clone(m.Feed.Subscribers)
		m.Feed.Subscribers[i].Aside = list
	}
}

func (m *Model) isNewestChange(seq uint64) bool {
	return slices.ContainsFunc(m.bookings(), func(b *ModelBooking) bool { return b.Last.Seq == seq })
}

// aside returns a subscriber's dead letters that no later change has superseded.
func (m *Model) aside(subscriber [16]byte) (list []ModelAside) {
	if i := m.subscriberAt(subscriber); i >= 0 {
		for _, a := range m.Feed.Subscribers[i].Aside {
			if m.isNewestChange(a.Seq) {
				list = append(list, a)
			}
		}
	}
	slices.SortFunc(list, func(a, b ModelAside) int { return int(a.Seq) - int(b.Seq) })
	return list
}

func (m *Model) delivered(subscriber [16]byte) uint64 {
	if i := m.subscriberAt(subscriber); i >= 0 {
		return m.Feed.Subscribers[i].Seq
	}
	return 0
}
