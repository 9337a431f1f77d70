package webhooks

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
)

// Failed is a dead-lettered message.
type Failed struct {
	Hook int // index among the hooks that were asked for
	Entry
	Aside              shard.AsideInfo
	EventID, BookingID string // BookingID is empty for an event notification
	position           failedPosition
}

// failedPosition sorts dead letters across groups and receivers. Cursors must not reveal the feed's sequence numbers, so it uses
// parts of the message's id, which callers see anyway.
type failedPosition struct {
	since int64 // when the message was dead-lettered, in unix ms
	group int
	hook  int
	at    int64  // the time of the change; 0 if the message's id does not contain it
	tail  uint64 // the last 8 bytes of the message's id
}

// setPosition uses the change's time only if the message's id contains it.
func (f *Failed) setPosition() {
	id := f.id()
	f.position = failedPosition{since: f.Aside.Since, group: f.Group, hook: f.Hook, tail: binary.BigEndian.Uint64(id[9:])}
	if f.key.Covers(f.Seq) {
		f.position.at = f.At
	}
}

func (p failedPosition) compare(q failedPosition) int {
	return cmp.Or(cmp.Compare(p.since, q.since), cmp.Compare(p.group, q.group), cmp.Compare(p.hook, q.hook), cmp.Compare(p.at, q.at), cmp.Compare(p.tail, q.tail))
}

// failedList names this list in cursors, so that another list's cursor is rejected.
const failedList = "failed messages"

// The sizes of a cursor without and with at.
const (
	shortCursor = 18
	longCursor  = 26
)

// seal encodes the position as a cursor: one byte each for the group and the hook, then eight bytes each for since, tail and, unless
// it is 0, at.
func (p failedPosition) seal() string {
	b := binary.BigEndian.AppendUint64([]byte{byte(p.group), byte(p.hook)}, uint64(p.since))
	b = binary.BigEndian.AppendUint64(b, p.tail)
	if p.at != 0 {
		b = binary.BigEndian.AppendUint64(b, uint64(p.at))
	}
	return publicid.SealPosition(b, failedList)
}

func CheckFailedPosition(text string) error {
	_, err := parseFailedPosition(text)
	return err
}

func parseFailedPosition(text string) (p failedPosition, err error) {
	if text == "" {
		return p, nil
	}
	b, ok := publicid.OpenPosition(text, failedList)
	hasValidSize := len(b) == shortCursor || len(b) == longCursor
	if !ok || !hasValidSize {
		return p, input.ErrCursor
	}
	p = failedPosition{since: int64(binary.BigEndian.Uint64(b[2:])), group: int(b[0]), hook: int(b[1]), tail: binary.BigEndian.Uint64(b[10:])}
	if len(b) > shortCursor {
		p.at = int64(binary.BigEndian.Uint64(b[18:]))
	}
	return p, nil
}

// Failed returns a page of the dead letters of some subscribers, oldest first. next is empty at the end. incomplete says that a
// group has halted. A bad cursor is input.ErrCursor.
func (o *Outbox) Failed(ctx context.Context, hooks [][16]byte, scope *access.Identity, after string, limit int) (found []Failed, next string, incomplete bool, err error) {
	from, err := parseFailedPosition(after)
	if err != nil {
		return nil, "", false, err
	}

	incomplete, err = o.Replicas.EachRunningGroup(ctx, func(group int) error {
		more, err := o.deadLetters(group, hooks)
		more = slices.DeleteFunc(more, func(f Failed) bool { return f.position.compare(from) <= 0 || !scope.Reaches(f.EventID) })
		found = append(found, more...)
		slices.SortFunc(found, func(a, b Failed) int { return a.position.compare(b.position) })
		found = found[:min(len(found), limit+1)]
		return err
	})
	if err != nil {
		return nil, "", false, err
	}
	if len(found) > limit {
		found = found[:limit]
		next = found[limit-1].position.seal()
	}

	for i := range found {
		if f := &found[i]; f.Booking != 0 {
			ref, err := o.Catalog.ByNumber(ctx, f.Group, f.Event)
			if err != nil {
				return nil, "", false, err
			}
			f.BookingID = ref.BookingID(f.Booking)
		}
	}
	return found, next, incomplete, nil
}

// deadLetters leaves BookingID empty.
func (o *Outbox) deadLetters(group int, hooks [][16]byte) (all []Failed, err error) {
	err = o.Replicas.Reader(group).View(func(s *shard.State) {
		feed := feedOf(group, s)
		for i, id := range hooks {
			for a := range s.AsideChanges(id) {
				all = append(all, Failed{Hook: i, Entry: Entry{feed, a.FeedEntry}, Aside: a, EventID: s.Facts(a.Event).ID})
			}
		}
	})
	for i := range all {
		all[i].setPosition()
	}
	return all, err
}

// Choice selects dead-lettered messages: those with these ids, or all if it is nil.
type Choice []messageID

func (o *Outbox) Choose(messageIDs []string, all bool) (c Choice, err error) {
	switch {
	case all == (len(messageIDs) > 0):
		return nil, input.Invalid("message_ids", "give either message_ids or all")
	case len(messageIDs) > input.MaxPage:
		return nil, input.Invalid("message_ids", "has %d messages, at most %d are allowed", len(messageIDs), input.MaxPage)
	}
	for i, text := range messageIDs {
		id, ok := parseMessageID(text)
		if !ok || !o.Replicas.Has(id.group()) {
			return nil, input.Invalid(fmt.Sprintf("message_ids[%d]", i), "is not the id of a message, msg_…")
		}
		c = append(c, id)
	}
	return c, nil
}

// ResendOrDrop applies shard.AsideRetry or shard.AsideDrop to the selected dead letters. A halted group is an error, but only
// after the other groups have been changed.
func (o *Outbox) ResendOrDrop(ctx context.Context, hooks [][16]byte, which Choice, step shard.AsideStep) (changed int, err error) {
	if replicas.IsRepeat(ctx) {
		return 0, nil
	}
	var halted error
	for group := 1; group < o.Replicas.Groups(); group++ {
		if which != nil && !slices.ContainsFunc(which, func(id messageID) bool { return id.group() == group }) {
			continue
		}
		if err := o.Replicas.CatchUp(ctx, group, replicas.Linearizable); errors.Is(err, outcome.ErrHalted) {
			halted = err
			continue
		} else if err != nil {
			return changed, replicas.AfterSteps(changed, err)
		}
		for _, c := range o.stepCommands(group, hooks, which, step) {
			res, err := o.Replicas.Commit(ctx, group, &c)
			if err != nil {
				return changed, replicas.AfterSteps(changed, err)
			}
			changed += res.Changed()
		}
	}
	return changed, replicas.AfterSteps(changed, halted)
}

func (o *Outbox) stepCommands(group int, hooks [][16]byte, which Choice, step shard.AsideStep) (commands []shard.SetAside) {
	all, _ := o.deadLetters(group, hooks) // if the replica has halted, there is nothing to do
	for i := range all {
		switch f := &all[i]; {
		case which == nil:
			commands = append(commands, shard.SetAside{Subscriber: hooks[f.Hook], Step: step}) // no Seq: all of them
		case slices.Contains(which, f.id()):
			commands = append(commands, shard.SetAside{Subscriber: hooks[f.Hook], Seq: f.Seq, Step: step})
		}
	}
	return slices.Compact(commands) // with a nil Choice, one command for each subscriber is enough
}
