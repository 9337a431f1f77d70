package waitroom

import (
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/network"
)

// Equal rooms must have equal snapshots, and an optional list is written only if it has content, so an empty one is an error.

func (r *Room) readTickets(f *frame.Reader) {
	// All pages but the newest are full. Only forgotten pages are left out.
	pageNo := f.U32()
	used := f.U32()
	f.InOrder(pageNo)
	follows := int(pageNo) == len(r.pages) || r.forgotten > 0
	exists := uint64(pageNo)*ticketsInPage < uint64(r.highestNumber())
	if f.Err != nil || !follows || !exists || used != r.usedIn(pageNo) {
		f.Fail("%d tickets in page %d of room %s, which has %d", used, pageNo, r.id, r.tickets)
		return
	}

	page := ticketPage{gen: r.rooms.gen, pins: ticketsInPage, tickets: new([ticketsInPage]ticket)}
	if r.lap > 0 {
		page.lap = f.U32()
	}
	list := page.tickets[:used]
	readTicketFields(f, list)

	// In a room with more than NarrowNights events, a flag says whether the further bits follow.
	if len(r.events) > NarrowNights && f.Flag() {
		for i := range used {
			page.setWanted(i, Nights{list[i].lowNights, f.U64()})
		}
		if page.highNights == nil {
			f.Fail("room %s has an empty list of nights", r.id)
		}
	}

	// The rest of the restore uses the tickets' values as indexes, so they must be in range.
	all := r.allNights()
	for i := range list {
		if !r.ticketIsInRange(&list[i]) || !page.wanted(uint32(i)).valid(all) {
			f.Fail("ticket %d of room %s", int(pageNo)*ticketsInPage+i+1, r.id)
			return
		}
	}
	r.extendPages(pageNo)
	r.pages = append(r.pages, page)
	r.sum += lapSum(pageNo, page.lap)
	r.readRequests(f, &r.pages[pageNo], used)
}

// readTicketFields reads tickets that are stored field by field: first all ids, then all slots, and so on.
func readTicketFields(f *frame.Reader, list []ticket) {
	for i := range list {
		copy(list[i].id[:], f.Take(16))
	}
	for i := range list {
		list[i].slot = f.U32()
	}
	for i := range list {
		list[i].lowNights = f.U32()
	}
	for i := range list {
		list[i].lane = f.U8()
	}
	for i := range list {
		list[i].state = f.U8()
	}
}

func (r *Room) ticketIsInRange(t *ticket) bool {
	stateOK := t.current() < ticketStates
	laneOK := int(t.lane) < len(r.lanes)
	slotOK := t.slot == noSlot || uint64(t.slot) < min(r.newestArrival(), slotMask+1)
	return stateOK && laneOK && slotOK
}

// readRequests reads the optional lists that follow a page's tickets: requests, and then contacts.
func (r *Room) readRequests(f *frame.Reader, page *ticketPage, used uint32) {
	if !f.More() {
		return
	}
	lastListIsEmpty := true
	for offset := range used {
		var request PackedRequest
		copy(request[:], f.Take(len(request)))
		page.setRequest(offset, &request)
		if request.Quantity() > 0 {
			lastListIsEmpty = false
		}
	}

	// Contacts can only follow a list of requests, so only the last list must have content.
	if f.More() {
		for offset := range used {
			var contact Contact
			if err := readTrimmed(f.Str(maxContact), &contact); err != nil {
				f.Fail("a contact in room %s: %v", r.id, err)
			} else if contact != (Contact{}) {
				page.setContact(offset, &contact)
			}
		}
		lastListIsEmpty = page.contacts == nil
	}
	if lastListIsEmpty {
		f.Fail("room %s has an empty list of requests or contacts", r.id)
	}
}

// readMarks reads the marks of the page that was read last.
func (r *Room) readMarks(f *frame.Reader) {
	last := len(r.pages) - 1
	pastTickets := r.active.byTicket.Len() > 0 || r.cfg.Invited
	if last < 0 || r.pages[last].marks != nil || pastTickets {
		f.Fail("room %s has marks that follow no tickets", r.id)
		return
	}
	page := &r.pages[last]
	for i := range r.usedIn(uint32(last)) {
		if mark := network.Mark(f.U32()); mark != 0 {
			page.setMark(i, mark)
		}
	}
	if page.marks == nil {
		f.Fail("room %s has an empty list of marks", r.id)
	}
}

func (r *Room) readActive(f *frame.Reader) {
	// Frames come in order, and all but the last are full.
	frameNo := f.U32()
	count := f.U32()
	f.InOrder(frameNo)
	if count == 0 || count > activeInFrame || uint64(frameNo)*activeInFrame != uint64(r.active.byTicket.Len()) {
		f.Fail("%d admissions in frame %d, %d before", count, frameNo, r.active.byTicket.Len())
	}

	// The admissions are sorted by ticket.
	var tickets []uint32
	for last := uint32(0); count > 0 && f.Err == nil; count-- {
		ticket := f.U32()
		deadline := f.I64()
		holds := f.U8()
		if r.active.get(ticket) != nil || !r.hasTicket(ticket) || ticket <= last {
			f.Fail("an admission of ticket %d in room %s", ticket, r.id)
			return
		}
		last = ticket
		tickets = append(tickets, ticket)
		r.active.put(r.rooms.gen, ticket, deadline)
		for ; holds > 0 && f.Err == nil; holds-- {
			hold := holdRef{f.U32(), f.U32()}
			if r.active.byHold.Get(hold.key()) != 0 {
				f.Fail("hold %d of event %d is in two sessions", hold.hold, hold.event)
				return
			}
			r.active.change(r.rooms.gen, ticket, func(a *admissionRecord) { a.holds = append(a.holds, hold) })
			r.active.byHold.Set(hold.key(), ticket)
		}
	}

	// Two optional lists follow, with an element for each admission: the offers, and the fields that later releases added.
	if r.takesRequests {
		for _, ticket := range tickets {
			r.active.change(r.rooms.gen, ticket, func(a *admissionRecord) { a.offer.read(f) })
		}
	}
	if f.More() {
		r.readActiveExtras(f, tickets)
	}
}

func (r *Room) readActiveExtras(f *frame.Reader, tickets []uint32) {
	empty := true
	for _, ticket := range tickets {
		var x activeExtras
		if err := readTrimmed(f.Str(maxFrame), &x); err != nil {
			f.Fail("the admission of ticket %d in room %s: %v", ticket, r.id, err)
			return
		}
		r.active.change(r.rooms.gen, ticket, func(a *admissionRecord) { a.activeExtras = x })
		r.promised += x.promise.left
		empty = empty && x == activeExtras{}
	}
	if empty {
		f.Fail("room %s has an empty list of sessions", r.id)
	}
}

// readInvitations reads a frame of invitations, which makes the room one for invited buyers.
func (r *Room) readInvitations(f *frame.Reader) {
	frameNo := f.U32()
	lastNumber := f.U32()
	count := f.U32()
	f.InOrder(frameNo)

	// Invitations refer to tickets, so they come after all pages.
	list := &r.invited
	ticketsAreRead := len(r.pages)*ticketsInPage >= int(r.tickets)
	withinLimits := lastNumber <= maxTickets && count <= invitationsInFrame
	if !ticketsAreRead || !withinLimits || !r.continuesInvitations(frameNo, lastNumber, count) {
		f.Fail("%d invitations in frame %d of room %s, %d before, %d numbers given", count, frameNo, r.id, len(list.byCode), lastNumber)
		return
	}
	r.cfg.Invited = true
	r.lastInvitation = lastNumber
	for ; count > 0 && f.Err == nil; count-- {
		r.readInvitation(f)
	}
}

// continuesInvitations reports whether a frame fits the frames before it. Every frame repeats lastNumber, the number of the
// room's newest invitation.
func (r *Room) continuesInvitations(frameNo, lastNumber, count uint32) bool {
	earlierFramesAreFull := uint64(frameNo)*invitationsInFrame == uint64(len(r.invited.byCode))
	if !earlierFramesAreFull {
		return false
	}
	hadEarlierFrame := r.cfg.Invited
	if frameNo == 0 {
		return !hadEarlierFrame
	}
	return hadEarlierFrame && lastNumber == r.lastInvitation && count > 0 // only the first frame may be empty
}

func (r *Room) readInvitation(f *frame.Reader) {
	number := f.U32()
	record := invitation{seats: f.U32(), ticket: f.U32(), code: string(f.Str(MaxCode)), holder: string(f.Str(MaxHolder))}

	list := &r.invited
	public := Invitation{Code: record.code, Seats: record.seats}
	key := CodeKey(record.code)
	numberOK := number > list.restored && number <= r.lastInvitation
	codeOK := public.valid() && list.byCode[key] == 0
	unused := record.holder == "" && record.ticket == 0
	used := record.holder != "" && r.hasTicket(record.ticket) && r.keepsPage(pageOf(record.ticket))
	holderOK := unused || used
	if !numberOK || !codeOK || !holderOK {
		f.Fail("invitation %d of room %s", number, r.id)
		return
	}
	list.restored = number
	list.byCode[key] = number
	r.changeInvitation(number, func(to *invitation) { *to = record })
}
