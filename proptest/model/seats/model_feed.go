package seats

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This is the model of the feed, which lists each booking at its last change. Changes have ascending sequence numbers (Seq). Webhooks
// subscribe to the feed, and a change that a webhook's receiver rejects becomes a dead letter ("aside"), until an operator retries or
// drops it.
//
// Each command's method writes the expected result into out. Copies of the model share the list of subscribers, so every change clones the
// list first.

// ModelFeed is the state of the feed. The entries themselves are in the bookings.
type ModelFeed struct {
	Begun       bool // the feed starts with its first use, and then lists the older bookings too
	Seq         uint64
	Key         shard.FeedKey // a secret for the ids of changes and for cursors; zero until a KeyFeed command sets it
	Subscribers []ModelSubscriber
}

// ModelSubscriber is a webhook: how far it has received the feed, and what it refused.
type ModelSubscriber struct {
	ID    [16]byte
	Seq   uint64
	Aside []ModelAside // its dead letters, including superseded changes, which no longer count
}

// ModelAside is a rejected change that was dead-lettered.
type ModelAside struct {
	Seq    uint64
	At     int64
	Status uint16 // the receiver's HTTP status
	Retry  bool   // an operator has asked to send it again
}

// beginFeed adds all existing bookings to the feed, event by event.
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

// changed records a change of a booking, once the feed has begun.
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

// hasRoomFor reports whether the feed accepts a new subscriber. Once the feed has a key, the webhooks of venues have a separate
// limit, which the generators never reach.
func (m *Model) hasRoomFor(id [16]byte) bool {
	countedApart := func(id [16]byte) bool { return !m.Feed.Key.IsZero() && shard.IsVenueSubscriber(id) }
	counted := slices.DeleteFunc(slices.Clone(m.Feed.Subscribers), func(h ModelSubscriber) bool { return countedApart(h.ID) })
	return countedApart(id) || len(counted) < shard.MaxSubscribers
}

// feedAfter returns the changes after seq.
func (m *Model) feedAfter(seq uint64) (list []inventory.FeedEntry) {
	for _, b := range m.bookings() {
		if b.Last.Seq > seq {
			list = append(list, b.Last)
		}
	}
	slices.SortFunc(list, func(a, b inventory.FeedEntry) int { return int(a.Seq) - int(b.Seq) })
	return list
}

// deliver records a subscriber's progress, or removes the subscriber.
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

// subscriberAt returns a subscriber's index, or -1.
func (m *Model) subscriberAt(id [16]byte) int {
	return slices.IndexFunc(m.Feed.Subscribers, func(h ModelSubscriber) bool { return h.ID == id })
}

// setDelivered records that a subscriber, perhaps a new one, has received all changes up to seq.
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

// setAside applies a command about a subscriber's dead letters, and counts the affected ones in out.Count. c.Step is the kind of command:
//   - AsideSet makes change c.Seq a dead letter, unless a later change of its booking has superseded it. If the change is a dead letter
//     already, its entry is replaced.
//   - AsideRetry marks dead letters to be sent again, and AsideDrop removes them. With Seq 0, both apply to all dead letters.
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

// addDeadLetter applies AsideSet. A dead letter counts as delivered, so that the subscriber moves on.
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

// retryOrDropDeadLetters applies AsideRetry or AsideDrop.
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

// storeDeadLetters replaces a subscriber's dead letters. It does nothing for an unknown subscriber.
func (m *Model) storeDeadLetters(subscriber [16]byte, list []ModelAside) {
	if i := m.subscriberAt(subscriber); i >= 0 {
		m.Feed.Subscribers = slices.Clone(m.Feed.Subscribers)
		m.Feed.Subscribers[i].Aside = list
	}
}

// isNewestChange reports whether a change is the last one of its booking.
func (m *Model) isNewestChange(seq uint64) bool {
	return slices.ContainsFunc(m.bookings(), func(b *ModelBooking) bool { return b.Last.Seq == seq })
}

// aside returns a subscriber's refused changes that no later change has replaced, in the order of the feed.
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

// delivered returns the sequence number up to which a subscriber has received the feed, or 0 for an unknown subscriber.
func (m *Model) delivered(subscriber [16]byte) uint64 {
	if i := m.subscriberAt(subscriber); i >= 0 {
		return m.Feed.Subscribers[i].Seq
	}
	return 0
}
