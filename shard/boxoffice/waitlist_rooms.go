package boxoffice

// An offer needs no admission, so the waiting list of an event with a waiting room follows the room's rules itself. A party joins
// on the same conditions as a visitor, and takes its turn after everybody who was in the room at that moment.

// Queues is what waiting lists must know of the waiting rooms. It is replicated by the same log as the office, and locked with
// it. An event without a room sets no conditions.
type Queues interface {
	// RefuseParty returns why a holder with this invitation code may not join the event's waiting room, or nil. seats is the limit
	// that the holder's invitations then set, or 0 if there is none.
	RefuseParty(event uint32, holder []byte, code string) (seats uint32, err error)
	// AddParty uses the code, which RefuseParty has accepted. It returns the room's newest queue ticket and the holder's own.
	AddParty(now int64, event uint32, entrant [16]byte, holder []byte, code string) (newest, own uint32)
	// IsInvited reports whether a holder has used an invitation that is still valid, or needs none.
	IsInvited(event uint32, holder []byte) bool
	// HoldsUp reports whether the room is paused or closed, or a queue ticket up to newest, other than own, still waits for
	// the event or is admitted.
	HoldsUp(event, newest, own uint32) bool
	// TakeMoved removes and returns an event for which HoldsUp may have become false, if any is left.
	TakeMoved() (event uint32, ok bool)
}

type noQueues struct{}

func (noQueues) RefuseParty(uint32, []byte, string) (uint32, error)             { return 0, nil }
func (noQueues) AddParty(int64, uint32, [16]byte, []byte, string) (_, _ uint32) { return 0, 0 }
func (noQueues) IsInvited(uint32, []byte) bool                                  { return true }
func (noQueues) HoldsUp(_, _, _ uint32) bool                                    { return false }
func (noQueues) TakeMoved() (uint32, bool)                                      { return 0, false }

// SetQueues connects the group's waiting rooms.
func (o *Office) SetQueues(q Queues) { o.queues = q }

// isBehindQueue reports whether a party must not be offered seats yet, nor any party after it.
func (o *Office) isBehindQueue(event uint32, p *partyRecord) bool {
	return o.isolated() && o.queues.HoldsUp(event, p.Behind, p.OwnTicket)
}

func (o *Office) isUninvited(event uint32, p *partyRecord) bool {
	return o.isolated() && !o.queues.IsInvited(event, p.Holder)
}

func (o *Office) followQueues(now int64) {
	for event, ok := o.queues.TakeMoved(); ok; event, ok = o.queues.TakeMoved() {
		o.wake(now, event)
	}
}

func (o *Office) wake(now int64, event uint32) {
	if !o.isAwaited(now, event) {
		return
	}
	w := &o.read(event).waitlist
	r := w.round()
	if r.State != roundBehindQueue {
		return
	}
	stoppedAt := w.get(r.Next)
	stillHeldUp := stoppedAt != nil && stoppedAt.waits() && o.isBehindQueue(event, stoppedAt)
	if !stillHeldUp {
		o.seats.Own(event).NoteFreed()
	}
}
