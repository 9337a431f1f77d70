package webhooks

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file keeps a new leader from sending some mail twice. Mail about a booking is recorded in that booking's mail log. Mail about
// offers, admissions and renewals is "unlogged": only the mail's position in the feed records that it was sent.
//
// But venues take turns, so one venue's mail can be far ahead of that position, and the next leader would send all of it again. Such a
// venue therefore gets a "mark": a second position, stored as a subscriber of its own, that says how far its unlogged mail was sent. A
// lost mark costs only duplicates. A "letter" is a change of the feed in the mail queue.

// markPrefix begins the webhook id of a mark's subscriber.
const markPrefix = "mail"

// isUnlogged reports whether the message for a change is in no mail log.
func isUnlogged(k inventory.ChangeKind) bool {
	return k == inventory.NewsOffered || k == inventory.NewsAdmitted || k == inventory.NewsRenewal
}

// markOf returns the subscriber of a venue's mark. It depends on the feed's key, so that nobody can name a venue to share the
// mark of another.
func markOf(key shard.FeedKey, venue string) [16]byte {
	mac := hmac.New(sha256.New, key.Secret[:])
	mac.Write([]byte("mail mark " + venue))
	return shard.VenueSubscriber([10]byte(mac.Sum([]byte(markPrefix))))
}

// marksInUse returns the marks of a group that the position of mail has not reached yet.
func (o *Outbox) marksInUse(group int) (marks [][16]byte) {
	var id [10]byte
	copy(id[:], markPrefix)
	blank := shard.VenueSubscriber(id)
	prefix := bytes.TrimRight(blank[:], "\x00")
	_ = o.Replicas.Reader(group).View(func(s *shard.State) { // a halted replica has none
		marks = slices.DeleteFunc(s.Subscribers(), func(id [16]byte) bool {
			return !bytes.HasPrefix(id[:], prefix) || s.DeliveredUpTo(id) <= s.DeliveredUpTo(MailSubscriber)
		})
	})
	return marks
}

// newsMarks follows the unlogged letters of a queue. The zero value has none.
type newsMarks struct{ venues []*venueNews }

// venueNews holds the unlogged letters of a venue that are after its mark.
type venueNews struct {
	venue   string
	mark    [16]byte
	letters []*letter // in the order of the feed
}

// isMarked reports whether a mark can record a letter. A feed without a key has no room for marks.
func isMarked(s *shard.State, l *letter) bool {
	key := s.FeedKey()
	return isUnlogged(l.Kind) && !key.IsZero()
}

// covers reports whether an earlier leader has sent a letter.
func (m *newsMarks) covers(s *shard.State, l *letter) bool {
	return isMarked(s, l) && l.Seq <= s.DeliveredUpTo(m.of(s, l.venue).mark)
}

// follow adds a letter, which is later than all before it.
func (m *newsMarks) follow(s *shard.State, l *letter) {
	if isMarked(s, l) {
		news := m.of(s, l.venue)
		news.letters = append(news.letters, l)
	}
}

func (m *newsMarks) of(s *shard.State, venue string) *venueNews {
	i := slices.IndexFunc(m.venues, func(news *venueNews) bool { return news.venue == venue })
	if i >= 0 {
		return m.venues[i]
	}
	news := &venueNews{venue: venue, mark: markOf(s.FeedKey(), venue)}
	m.venues = append(m.venues, news)
	return news
}

// store moves each venue's mark past the letters that need no other attempt, and writes the marks that are ahead of the position.
func (m *newsMarks) store(ctx context.Context, d *delivery) {
	for _, news := range m.venues {
		var reached uint64
		for len(news.letters) > 0 && news.letters[0].isOver() {
			reached = news.letters[0].Seq
			news.letters = news.letters[1:]
		}
		if reached > d.at {
			_, _ = d.writeToLog(context.WithoutCancel(ctx), &shard.Deliver{Subscriber: news.mark, Seq: reached})
		}
	}
	m.venues = slices.DeleteFunc(m.venues, func(news *venueNews) bool { return len(news.letters) == 0 })
}

// isOver reports whether a letter was sent, or was rejected permanently.
func (l *letter) isOver() bool {
	return l.done || l.rejection != nil && l.rejection.isFinal() && runOf(l.rejection.result.err) == nil
}
