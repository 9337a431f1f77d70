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

// A booking's mail log keeps a new leader from sending its mail twice. Mail about offers, admissions and renewals is "unlogged":
// only the position records that it was sent. But venues take turns, so one venue's mail can be far ahead of the position. Such a
// venue gets a "mark", a position of its own for unlogged mail, which the log stores like that of a venue's webhook. A lost mark
// costs only duplicates.

const markPrefix = "mail"

func isUnlogged(k inventory.ChangeKind) bool {
	return k == inventory.NewsOffered || k == inventory.NewsAdmitted || k == inventory.NewsRenewal
}

// markOf returns the subscriber id of a venue's mark. The short hash is keyed, so that nobody can choose a venue id that collides
// with another.
func markOf(key shard.FeedKey, venue string) [16]byte {
	mac := hmac.New(sha256.New, key.Secret[:])
	mac.Write([]byte("mail mark " + venue))
	webhookID := [10]byte(mac.Sum([]byte(markPrefix))) // markPrefix, followed by the first bytes of the MAC
	return shard.VenueSubscriber(webhookID)
}

// marksInUse returns the marks that the position of mail has not reached yet.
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

type venueNews struct {
	venue   string
	mark    [16]byte
	letters []*letter // in the order of the feed
}

// usesMark reports whether a mark tracks the letter. An old feed may lack the key that markOf needs.
func usesMark(s *shard.State, l *letter) bool {
	key := s.FeedKey()
	return isUnlogged(l.Kind) && !key.IsZero()
}

// covers reports whether an earlier leader has sent a letter.
func (m *newsMarks) covers(s *shard.State, l *letter) bool {
	return usesMark(s, l) && l.Seq <= s.DeliveredUpTo(m.of(s, l.venue).mark)
}

// follow tracks an unlogged letter. Letters must come in the order of the feed.
func (m *newsMarks) follow(s *shard.State, l *letter) {
	if usesMark(s, l) {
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

// store advances the marks, and writes those that are ahead of the position.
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

// isOver reports whether a letter needs no further attempt. A rejection within a run may still become temporary.
func (l *letter) isOver() bool {
	if l.done {
		return true
	}
	return l.rejection != nil && l.rejection.isFinal() && runOf(l.rejection.result.err) == nil
}
