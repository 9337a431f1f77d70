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

// This file keeps a new leader from sending some mail twice. Mail is made from the changes in a Raft group's feed, which are numbered
// by Seq, and a "letter" is such a change in the mail queue. The log stores a "position" for each subscriber of the feed. The position
// of mail is the Seq up to which all mail is settled, and a new leader continues from there.
//
// Mail about a booking is also recorded in that booking's mail log, which prevents duplicates. Mail about offers, admissions and
// renewals is "unlogged": only the position records that it was sent. But venues take turns, so one venue's mail can be far ahead of
// the position. Such a venue therefore gets a "mark": a position of its own, which says how far its unlogged mail was sent. The log
// stores a mark as if it were the position of a venue's webhook. A lost mark costs only duplicates.

// markPrefix begins the webhook id of a mark's subscriber.
const markPrefix = "mail"

// isUnlogged reports whether the message for a change is in no mail log.
func isUnlogged(k inventory.ChangeKind) bool {
	return k == inventory.NewsOffered || k == inventory.NewsAdmitted || k == inventory.NewsRenewal
}

// markOf returns the subscriber id under which the log stores a venue's mark. The id is a short hash of the venue's id. The hash uses the
// feed's secret key, so that nobody can choose a venue id whose hash collides with another venue's.
func markOf(key shard.FeedKey, venue string) [16]byte {
	mac := hmac.New(sha256.New, key.Secret[:])
	mac.Write([]byte("mail mark " + venue))
	webhookID := [10]byte(mac.Sum([]byte(markPrefix))) // markPrefix, followed by the first bytes of the MAC
	return shard.VenueSubscriber(webhookID)
}

// marksInUse returns the marks of a group that the position of mail has not reached yet.
func (o *Outbox) marksInUse(group int) (marks [][16]byte) {
	// Find the bytes with which the subscriber ids of all marks begin, by making one from markPrefix alone.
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

// usesMark reports whether a letter is tracked by its venue's mark. The letter must be unlogged, and the feed must have the secret key
// that markOf needs. An old feed may have no key yet.
func usesMark(s *shard.State, l *letter) bool {
	key := s.FeedKey()
	return isUnlogged(l.Kind) && !key.IsZero()
}

// covers reports whether an earlier leader has sent a letter.
func (m *newsMarks) covers(s *shard.State, l *letter) bool {
	return usesMark(s, l) && l.Seq <= s.DeliveredUpTo(m.of(s, l.venue).mark)
}

// follow starts to track a letter if it is unlogged. Letters must be added in the order of the feed.
func (m *newsMarks) follow(s *shard.State, l *letter) {
	if usesMark(s, l) {
		news := m.of(s, l.venue)
		news.letters = append(news.letters, l)
	}
}

// of returns the entry of a venue, and adds one if there is none.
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
		if reached > d.at { // d.at is the position of mail
			_, _ = d.writeToLog(context.WithoutCancel(ctx), &shard.Deliver{Subscriber: news.mark, Seq: reached})
		}
	}
	m.venues = slices.DeleteFunc(m.venues, func(news *venueNews) bool { return len(news.letters) == 0 })
}

// isOver reports whether a letter needs no further attempt: it is done, or was rejected permanently. A rejection within a run of
// unexplained rejections does not count, because it may still be turned into a temporary one.
func (l *letter) isOver() bool {
	if l.done {
		return true
	}
	return l.rejection != nil && l.rejection.isFinal() && runOf(l.rejection.result.err) == nil
}
