package waitroom

import "github.com/usherhq/usher/shard/frame"

// This file stores the invitation codes of a waiting room, and keeps the total number of places that each holder's codes allow. The
// records are kept in pages that are copied on write, because a snapshot may share them.
//
// Each snapshot begins a new generation, gen, and a page of an older generation is copied before it is changed. The room's digest, by
// which replicas compare their state, is a sum of one hash for each record.

// invitationList holds the invitations of a room. They are numbered from 1 in the order in which they were added, and no number is
// given twice.
type invitationList struct {
	pages []*invitationPage // a page whose invitations are all withdrawn may be nil

	// Snapshots leave out these fields.
	byCode    map[string]uint32      // maps a CodeKey to the invitation's number
	byHolder  map[string]allowance   // what each holder's used invitations allow
	byEntrant map[[16]byte]allowance // the same allowances by the holder's hash, which is all that a queue ticket knows
	used      uint32                 // how many invitations have a holder
	restored  uint32                 // the last number that Restore has read
}

// invitation is the record of one invitation. A withdrawn invitation is the zero value.
type invitation struct {
	code   string
	holder string // who has used the code; empty if it is unused
	seats  uint32 // the most places that the holder may have in each event; 0 means no limit
	ticket uint32 // the queue ticket for which the code was used
}

type invitationPage struct {
	gen  uint64 // the generation in which the page was made
	recs [invitationsInPage]invitation
}

const invitationsInPage = 256

func (list *invitationList) init() {
	list.byCode = make(map[string]uint32)
	list.byHolder = make(map[string]allowance)
	list.byEntrant = make(map[[16]byte]allowance)
}

// at returns invitation n, which is not withdrawn, for reading.
func (list *invitationList) at(n uint32) *invitation {
	return &list.pages[(n-1)/invitationsInPage].recs[(n-1)%invitationsInPage]
}

// forWrite returns invitation n for writing. It adds the page if it is missing, and copies it if it is from a generation before gen.
func (list *invitationList) forWrite(gen uint64, n uint32) *invitation {
	pageNo := int((n - 1) / invitationsInPage)
	for pageNo >= len(list.pages) {
		list.pages = append(list.pages, nil)
	}
	switch page := list.pages[pageNo]; {
	case page == nil:
		list.pages[pageNo] = &invitationPage{gen: gen}
	case page.gen != gen:
		copied := *page
		copied.gen = gen
		list.pages[pageNo] = &copied
	}
	return &list.pages[pageNo].recs[(n-1)%invitationsInPage]
}

// changeInvitation calls write with the record of invitation n, and keeps the room's digest and the holder's allowance up to date.
func (r *Room) changeInvitation(n uint32, write func(*invitation)) {
	record := r.invited.forWrite(r.rooms.gen, n)
	r.sum -= record.sum(n)
	r.countAllowance(record, -1)
	write(record)
	r.countAllowance(record, 1)
	r.sum += record.sum(n)
}

// eachInvitation calls do with the invitations from…last that are not withdrawn, until do returns false. pages may end early,
// because a restore does not recreate pages whose invitations are all withdrawn.
func eachInvitation(pages []*invitationPage, from, last uint32, do func(n uint32, v *invitation) bool) {
	for n := from; n <= last && int((n-1)/invitationsInPage) < len(pages); n++ {
		page := pages[(n-1)/invitationsInPage]
		if page == nil {
			n += invitationsInPage - 1 - (n-1)%invitationsInPage // to the end of the page
			continue
		}
		if v := &page.recs[(n-1)%invitationsInPage]; v.code != "" && !do(n, v) {
			return
		}
	}
}

// dropPage frees the page of invitation n if all the page's numbers were given, and all are withdrawn. last is the newest number.
func (list *invitationList) dropPage(n, last uint32) {
	pageNo := (n - 1) / invitationsInPage
	if last < (pageNo+1)*invitationsInPage {
		return
	}
	for i := range list.pages[pageNo].recs {
		if list.pages[pageNo].recs[i].code != "" {
			return
		}
	}
	list.pages[pageNo] = nil
}

// sum returns what the invitation, whose number is n, adds to the room's digest.
func (v *invitation) sum(n uint32) uint64 {
	if v.code == "" {
		return 0
	}
	h := frame.Mix(uint64(n)<<32|uint64(v.seats), uint64(v.ticket)^frame.K2)
	return frame.MixBytes(frame.MixBytes(h, []byte(v.code)), []byte(v.holder))
}

// allowance is what the invitations of one holder allow together.
type allowance struct {
	seats     uint32 // the sum of the invitations that have a limit
	unlimited uint32 // how many invitations have no limit
}

// limit returns the most places that the holder may have, or 0 if there is no limit.
func (a allowance) limit() uint32 {
	if a.unlimited > 0 {
		return 0
	}
	return a.seats
}

// add adds an invitation to the allowance (by = 1), or removes it (by = -1).
func (a *allowance) add(v *invitation, by int32) {
	if v.seats == 0 {
		a.unlimited += uint32(by)
	} else {
		a.seats += uint32(by) * v.seats
	}
}

// countAllowance adds a used invitation to its holder's allowance (by = 1), or removes it (by = -1). It ignores an unused invitation.
func (r *Room) countAllowance(v *invitation, by int32) {
	if v.holder != "" {
		r.invited.used += uint32(by)
		r.pin(v.ticket, by)
		allowIn(r.invited.byHolder, v.holder, v, by)
		allowIn(r.invited.byEntrant, r.ticket(v.ticket).id, v, by)
	}
}

// allowIn updates one allowance in an index, and removes it if it becomes empty.
func allowIn[Key comparable](index map[Key]allowance, key Key, v *invitation, by int32) {
	a := index[key]
	a.add(v, by)
	if a == (allowance{}) {
		delete(index, key)
	} else {
		index[key] = a
	}
}

// bytes returns about how much memory the invitations take.
func (list *invitationList) bytes() (total int) {
	const pointerBytes, recordBytes = 8, 40
	for _, page := range list.pages {
		total += pointerBytes
		if page == nil {
			continue
		}
		total += invitationsInPage * recordBytes
		for i := range page.recs {
			total += len(page.recs[i].code) + len(page.recs[i].holder)
		}
	}

	// A map's slot holds a key, a value and a control byte. Between 7/16 and 7/8 of the slots are filled, and this assumes 7/12.
	const codeSlotBytes, allowanceSlotBytes = 16 + 4 + 1, 16 + 8 + 1
	inMaps := len(list.byCode)*codeSlotBytes + (len(list.byHolder)+len(list.byEntrant))*allowanceSlotBytes
	return total + inMaps*12/7
}
