package waitroom

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/network"
)

// Equal rooms must give equal bytes, so records are written in a fixed order, and optional data only if there is some. The write
// methods of frozenRoom that have a result return the digest of what they wrote.

func (z *frozenRoom) write(f *frame.Writer) uint64 {
	f.Begin(frameRoom)
	z.head.write(f)
	for _, s := range z.sched {
		f.U64(s.base)
		f.U64(s.served)
	}
	z.writeExtras(f)
	z.writeForgotten(f, z.sched)
	f.End()
	if z.message != "" {
		f.Begin(frameMessage)
		f.Str([]byte(z.message))
		f.End()
	}

	sum := z.head.headSum(z.sched)
	for i, page := range z.pages {
		if page.isForgotten() {
			continue
		}
		used := z.usedIn(uint32(i))
		sum += lapSum(uint32(i), page.lap)
		page.write(f, &z.head, uint32(i))
		page.writeMarks(f, used)
		for k := range used {
			number := uint32(i)*ticketsInPage + k + 1
			sum += page.sum(number)
		}
	}
	sum += z.writeActive(f)
	if z.cfg.Invited {
		sum += z.writeInvitations(f)
	}
	return sum
}

func (h *head) write(f *frame.Writer) {
	f.Str([]byte(h.id))
	f.U32s(h.events)
	h.cfg.write(f)
	f.Raw(h.secret[:])
	f.Raw(h.seed[:])
	f.Raw(h.epoch[:])
	f.U32(uint32(len(h.eras)))
	for _, e := range h.eras {
		f.U32(e.First)
		f.Raw(e.Salt[:])
	}
	f.U8(uint8(h.state))
	f.Str([]byte(h.reason))
	f.U32(h.pace)
	f.U32(h.keyNo)
	f.U64(h.version)
	f.U8(uint8(h.phase))
	f.U32(h.tickets)
	f.I64(h.drawAt)
	f.U32(h.entrants)
	f.U32(h.scanned)
	f.U32(h.listed)
	f.U32(h.drawn)
	f.Raw(h.drawDigest[:])
	f.I64(h.admitsSince)
	f.I64(h.credit)
	f.I64(h.creditAt)
	f.U64(h.clock)
	h.admissions.write(f)
	h.gaveUp.write(f)
	h.gaveUpNear.write(f)
}

func (h *head) hasExtras() bool {
	hasOwnExtras := h.channel != "" || h.takesRequests || h.pacing != Pacing{} || h.drawEntropy != Entropy{} || h.forgotten > 0
	return hasOwnExtras || h.cfg.hasOptions()
}

func (h *head) writeExtras(f *frame.Writer) {
	if h.hasExtras() {
		f.Str(fields.Append(nil, headExtras{h}))
	}
}

// writeForgotten writes each lane's number of slots and each era's lap, but only once the room has forgotten tickets.
func (h *head) writeForgotten(f *frame.Writer, sched []schedule) {
	if h.forgotten == 0 {
		return
	}
	for _, s := range sched {
		f.U64(s.ordinals)
	}
	for _, e := range h.eras {
		f.U32(e.Lap)
	}
}

type headExtras struct{ *head }

func (x headExtras) Fields(f *fields.Fields) {
	f.Text(&x.channel, maxChannelName)
	f.U32(&x.generalNo)
	f.Bool(&x.takesRequests)
	x.names.Fields(f)
	x.search.list(f)
	x.cfg.listOptions(f)
	x.pacing.list(f)
	f.Raw(x.drawEntropy[:])
	f.U64(&x.forgotten)
	f.U32(&x.lap)
}

func (c *Config) write(f *frame.Writer) {
	f.U32(c.MaxActive)
	f.U32(c.NewPerMinute)
	f.I64(c.FirstUse)
	f.I64(c.Session)
	f.I64(c.OpensAt)
	f.Flag(c.Lobby)
	f.Flag(c.Auto)
	f.U32(uint32(len(c.Tiers)))
	for _, t := range c.Tiers {
		f.Str([]byte(t.Name))
		f.U16(t.General)
		f.U16(t.Lane)
	}
}

// write writes the buckets, oldest first.
func (m *minuteCounter) write(f *frame.Writer) {
	f.I64(m.newest)
	for k := range int64(buckets) {
		f.U32(m.counts[(m.newest+1+k)%buckets])
	}
}

func (p *ticketPage) write(f *frame.Writer, room *head, no uint32) {
	used := room.usedIn(no)
	list := p.tickets[:used]
	f.Begin(frameTickets)
	f.U32(no)
	f.U32(uint32(len(list)))
	if room.lap > 0 {
		f.U32(p.lap)
	}

	// Writing field by field keeps similar bytes together, which compress well.
	for i := range list {
		f.Raw(list[i].id[:])
	}
	for i := range list {
		f.U32(list[i].slot)
	}
	for i := range list {
		f.U32(list[i].lowNights)
	}
	for i := range list {
		f.U8(list[i].lane)
	}
	for i := range list {
		f.U8(list[i].state)
	}

	if len(room.events) > NarrowNights {
		p.writeHighNights(f, used)
	}
	p.writeRequests(f, used)
	f.End()
}

// writeHighNights writes a flag that says whether a ticket of the page names an event beyond the first NarrowNights. If one does, each
// ticket's bits for those events follow.
func (p *ticketPage) writeHighNights(f *frame.Writer, used uint32) {
	hasHighNights := p.highNights != nil && *p.highNights != [ticketsInPage]uint64{}
	f.Flag(hasHighNights)
	if hasHighNights {
		for _, high := range p.highNights[:used] {
			f.U64(high)
		}
	}
}

// writeRequests writes the page's requests and then its contacts, each only if a ticket has one. A reader finds the contacts after the
// requests, so the requests are also written whenever there are contacts.
func (p *ticketPage) writeRequests(f *frame.Writer, used uint32) {
	list := p.tickets[:used]
	hasContacts := p.contacts != nil && *p.contacts != [ticketsInPage]*Contact{}
	if hasContacts || slices.ContainsFunc(list, func(t ticket) bool { return t.request != 0 }) {
		for i := range used {
			request := p.request(i)
			f.Raw(request[:])
		}
	}
	if hasContacts {
		for _, contact := range p.contacts[:used] {
			f.Str(fields.Append(nil, cmp.Or(contact, new(Contact))))
		}
	}
}

func (p *ticketPage) writeMarks(f *frame.Writer, used uint32) {
	if p.marks == nil || *p.marks == [ticketsInPage]network.Mark{} {
		return
	}
	f.Begin(frameMarks)
	for _, mark := range p.marks[:used] {
		f.U32(uint32(mark))
	}
	f.End()
}

func (z *frozenRoom) writeActive(f *frame.Writer) (sum uint64) {
	frameNo := uint32(0)
	for chunk := range slices.Chunk(z.sortedAdmissions(), activeInFrame) {
		f.Begin(frameActive)
		f.U32(frameNo)
		f.U32(uint32(len(chunk)))
		for i := range chunk {
			a := &chunk[i]
			f.U32(a.ticket)
			f.I64(a.deadline)
			f.U8(uint8(len(a.holds)))
			for _, h := range a.holds {
				f.U32(h.event)
				f.U32(h.hold)
			}
			sum += a.sum()
		}
		z.writeOffersAndExtras(f, chunk)
		f.End()
		frameNo++
	}
	return sum
}

// sortedAdmissions orders by ticket, because the order in memory differs between replicas.
func (z *frozenRoom) sortedAdmissions() (list []admissionRecord) {
	for _, page := range z.active {
		for i := range page.recs {
			if page.recs[i].ticket != 0 {
				list = append(list, page.recs[i])
			}
		}
	}
	slices.SortFunc(list, func(a, b admissionRecord) int { return cmp.Compare(a.ticket, b.ticket) })
	return list
}

func (z *frozenRoom) writeOffersAndExtras(f *frame.Writer, chunk []admissionRecord) {
	if z.takesRequests {
		for i := range chunk {
			chunk[i].offer.write(f)
		}
	}
	if slices.ContainsFunc(chunk, func(a admissionRecord) bool { return a.activeExtras != activeExtras{} }) {
		for i := range chunk {
			f.Str(fields.Append(nil, &chunk[i].activeExtras))
		}
	}
}

// activeInFrame admissions fit into maxFrame with all their holds.
const activeInFrame = 1024

// writeInvitations writes at least one frame, which is how a snapshot says that a room is for invited buyers.
func (z *frozenRoom) writeInvitations(f *frame.Writer) (sum uint64) {
	next := uint32(1)
	for frameNo := uint32(0); frameNo == 0 || next <= z.lastInvitation; frameNo++ {
		var numbers []uint32
		after := z.lastInvitation + 1
		eachInvitation(z.invited, next, z.lastInvitation, func(n uint32, _ *invitation) bool {
			if len(numbers) == invitationsInFrame {
				after = n
				return false
			}
			numbers = append(numbers, n)
			return true
		})
		next = after

		f.Begin(frameInvitations)
		f.U32(frameNo)
		f.U32(z.lastInvitation)
		f.U32(uint32(len(numbers)))
		for _, n := range numbers {
			v := &z.invited[(n-1)/invitationsInPage].recs[(n-1)%invitationsInPage]
			f.U32(n)
			f.U32(v.seats)
			f.U32(v.ticket)
			f.Str([]byte(v.code))
			f.Str([]byte(v.holder))
			sum += v.sum(n)
		}
		f.End()
	}
	return sum
}

// invitationsInFrame invitations fit into maxFrame even with the longest texts.
const invitationsInFrame = 1024
