package shard

import (
	"cmp"
	"fmt"
	"iter"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// A change that a subscriber keeps rejecting becomes a dead letter ("aside" in names), so that later changes can be delivered.
// The feed lists only the newest change of each booking, so a dead letter stores just the position, and disappears when its
// booking changes again. Lists are copied before they change, because a snapshot may be reading them.

// AsideStep says what SetAside does with a dead letter.
type AsideStep uint8

// The steps. Numbers are in logs: they never change.
const (
	AsideSet   AsideStep = 1 // dead-letter the change, and continue with the next one
	AsideRetry AsideStep = 2 // send the change again, at an operator's request
	AsideDrop  AsideStep = 3 // remove the change from the list: the subscriber has it now, or does not need it
)

// SetAside changes a subscriber's dead letters, so that it receives later changes although it rejects this one.
type SetAside struct {
	Subscriber [16]byte // not zero
	Seq        uint64   // FeedEntry.Seq of the change; for AsideRetry and AsideDrop 0 means all changes in the list
	Step       AsideStep
	Status     uint16 // of AsideSet: the HTTP status of the subscriber's response; 0 if there was no response
}

var opSetAside = opcode.Define[SetAside](opcode.Op{Number: 43, Since: 5})

func (*SetAside) Op() *opcode.Op { return opSetAside }

func (c *SetAside) Fields(f *fields.Fields) {
	f.Array(c.Subscriber[:])
	fields.Fixed64(f, &c.Seq)
	fields.Fixed8(f, &c.Step)
	fields.Fixed16(f, &c.Status)
	f.Require(c.Subscriber != [16]byte{}, "the subscriber's id is all zeros")
	f.Require(AsideSet <= c.Step && c.Step <= AsideDrop, "the dead-letter action is unknown")
}

type aside struct {
	seq    uint64
	at     int64 // unix ms of the last refusal
	status uint16
	retry  bool
}

// AsideInfo describes a dead letter.
type AsideInfo struct {
	inventory.FeedEntry
	Since  int64  // unix ms of the last refusal
	Status uint16 // HTTP status of the response; 0 if there was no response
	Retry  bool   // an operator has asked to send it again
}

// apply sets out.Count to the number of changes affected, which is 0 for a duplicate retry or drop. The error is ErrBadRequest
// for a Seq beyond the feed's end, one subscriber too many, or more than MaxAside dead letters.
func (c *SetAside) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	subscriberIndex := s.feed.indexOf(c.Subscriber)
	switch {
	case !c.valid():
		out.Err = inventory.ErrBadRequest
	case c.Step == AsideSet:
		s.addDeadLetter(now, c, subscriberIndex, out)
	case subscriberIndex >= 0:
		out.Count = s.amendDeadLetters(subscriberIndex, c)
		if c.Step == AsideRetry {
			s.changes.retries += uint64(out.Count)
		}
	}
}

func (c *SetAside) valid() bool {
	switch c.Step {
	case AsideSet:
		return c.Subscriber != [16]byte{} && c.Seq > 0
	case AsideRetry, AsideDrop:
		return c.Subscriber != [16]byte{} && c.Status == 0
	}
	return false
}

// addDeadLetter applies AsideSet. subscriberIndex is -1 for a new subscriber.
func (s *State) addDeadLetter(now int64, c *SetAside, subscriberIndex int, out *Result) {
	var list []aside
	deliveredUpTo := uint64(0)
	if subscriberIndex >= 0 {
		list, deliveredUpTo = s.feed.subscribers[subscriberIndex].aside, s.feed.subscribers[subscriberIndex].seq
	}
	i, isListed := findDeadLetter(list, c.Seq)
	switch {
	case !isListed && c.Seq <= deliveredUpTo:
		return // the subscriber has it already, from another leader
	case !isListed && len(list) == MaxAside:
		out.Err = inventory.ErrBadRequest
		return
	}

	subscriberIndex, out.Err = s.subscribe(c.Subscriber, c.Seq)
	if out.Err != nil {
		return
	}

	next := aside{seq: c.Seq, at: now, status: c.Status}
	switch {
	case isListed:
		list = slices.Clone(list)
		list[i] = next
	case !s.isNewestChange(c.Seq):
		return // the booking has changed since, and has a later position in the feed
	default:
		list = append(slices.Clip(list), next) // at the end, because changes are refused in the order of the feed
	}
	s.feed.subscribers = slices.Clone(s.feed.subscribers)
	s.feed.subscribers[subscriberIndex].aside = list
	s.changes.add(feedChanged)
	out.Count = 1
}

func (s *State) amendDeadLetters(subscriberIndex int, c *SetAside) (n uint32) {
	var list []aside
	for _, a := range s.feed.subscribers[subscriberIndex].aside {
		selected := c.Seq == 0 || c.Seq == a.seq
		switch {
		case selected && c.Step == AsideDrop:
			n++
			continue
		case selected && !a.retry:
			n++
			a.retry = true
		}
		list = append(list, a)
	}
	if n > 0 {
		s.feed.subscribers = slices.Clone(s.feed.subscribers)
		s.feed.subscribers[subscriberIndex].aside = list
		s.changes.add(feedChanged)
	}
	return n
}

// dropDeadLetter removes a superseded change from all lists.
func (f *feed) dropDeadLetter(seq uint64) {
	if seq == 0 {
		return // a new booking
	}
	for at := range f.subscribers {
		if i, ok := findDeadLetter(f.subscribers[at].aside, seq); ok {
			f.subscribers = slices.Clone(f.subscribers)
			f.subscribers[at].aside = slices.Delete(slices.Clone(f.subscribers[at].aside), i, i+1)
		}
	}
}

func findDeadLetter(list []aside, seq uint64) (int, bool) {
	return slices.BinarySearchFunc(list, seq, func(a aside, seq uint64) int { return cmp.Compare(a.seq, seq) })
}

func (s *State) isNewestChange(seq uint64) bool {
	next := s.Feed(seq-1, 1, nil)
	return len(next) > 0 && next[0].Seq == seq
}

// AsideChanges returns a subscriber's dead letters, in the order of the feed. Read-only.
func (s *State) AsideChanges(id [16]byte) iter.Seq[AsideInfo] {
	return func(yield func(AsideInfo) bool) {
		at := s.feed.indexOf(id)
		if at < 0 {
			return
		}
		var buf [1]inventory.FeedEntry
		for _, a := range s.feed.subscribers[at].aside {
			change := s.Feed(a.seq-1, 1, buf[:0])[0]
			if !yield(AsideInfo{FeedEntry: change, Since: a.at, Status: a.status, Retry: a.retry}) {
				return
			}
		}
	}
}

// RetryCount counts the dead letters that were queued for a retry on this replica.
func (s *State) RetryCount() uint64 { return s.changes.retries }

// AsideCount returns the number of a subscriber's dead letters.
func (s *State) AsideCount(id [16]byte) int {
	if at := s.feed.indexOf(id); at >= 0 {
		return len(s.feed.subscribers[at].aside)
	}
	return 0
}

func (a *aside) sum(h uint64) uint64 {
	flags := uint64(a.status) << 1
	if a.retry {
		flags |= 1
	}
	return frame.Mix(frame.Mix(h, a.seq^frame.K2), uint64(a.at)<<17|flags)
}

func (f *feed) hasDeadLetters() bool {
	return slices.ContainsFunc(f.subscribers, func(h subscriber) bool { return len(h.aside) > 0 })
}

func (h *subscriber) writeDeadLetters(f *frame.Writer) {
	f.U16(uint16(len(h.aside)))
	for _, a := range h.aside {
		f.U64(a.seq)
		f.I64(a.at)
		f.U16(a.status)
		f.Flag(a.retry)
	}
}

func (h *subscriber) readDeadLetters(f *frame.Reader) {
	n := f.U16()
	if n > MaxAside {
		f.Fail("subscriber %x has %d dead letters", h.id, n)
	}
	for ; n > 0 && f.Err == nil; n-- {
		h.aside = append(h.aside, aside{seq: f.U64(), at: f.I64(), status: f.U16(), retry: f.Flag()})
	}
}

func (h *subscriber) checkDeadLetters(isNewestChange func(seq uint64) bool) error {
	if len(h.aside) > MaxAside {
		return fmt.Errorf("subscriber %x has %d dead letters", h.id, len(h.aside))
	}
	last := uint64(0)
	for _, a := range h.aside {
		inOrder := last < a.seq && a.seq <= h.seq
		validTime := 0 <= a.at && a.at <= maxStamp
		if !inOrder || !validTime || !isNewestChange(a.seq) {
			return fmt.Errorf("subscriber %x has received %d changes, but has the dead letter %d after change %d, at %d", h.id, h.seq, a.seq, last, a.at)
		}
		last = a.seq
	}
	return nil
}
