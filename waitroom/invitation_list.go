package waitroom

import "github.com/usherhq/usher/shard/frame"

// invitationList numbers invitations from 1, and never reuses a number. Its pages are copied on write, because snapshots share them.
type invitationList struct {
	pages []*invitationPage // a page whose invitations are all withdrawn may be nil

	// Snapshots leave out these fields.
	byCode    map[string]uint32 // by CodeKey
	byHolder  map[string]allowance
	byEntrant map[[16]byte]allowance // by the holder's hash, which is all that a ticket knows
	used      uint32
	restored  uint32 // the last number that Restore has read
}

// invitation is the zero value once it is withdrawn. See InvitationInfo for the fields.
type invitation struct {
	code   string
	holder string
	seats  uint32
	ticket uint32
}

type invitationPage struct {
	gen  uint64
	recs [invitationsInPage]invitation
}

const invitationsInPage = 256

func (list *invitationList) init() {
	list.byCode = make(map[string]uint32)
	list.byHolder = make(map[string]allowance)
	list.byEntrant = make(map[[16]byte]allowance)
}

// at requires that invitation n is not withdrawn.
func (list *invitationList) at(n uint32) *invitation {
	return &list.pages[(n-1)/invitationsInPage].recs[(n-1)%invitationsInPage]
}

// forWrite copies the page if it is from a generation before gen.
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

func (r *Room) changeInvitation(n uint32, write func(*invitation)) {
	record := r.invited.forWrite(r.rooms.gen, n)
	r.sum -= record.sum(n)
	r.countAllowance(record, -1)
	write(record)
	r.countAllowance(record, 1)
	r.sum += record.sum(n)
}

// eachInvitation skips withdrawn invitations. pages may end before last, because a restore does not recreate pages that are all
// withdrawn.
func eachInvitation(pages []*invitationPage, from, last uint32, do func(n uint32, v *invitation) bool) {
	for n := from; n <= last && int((n-1)/invitationsInPage) < len(pages); n++ {
		page := pages[(n-1)/invitationsInPage]
		if page == nil {
			n += invitationsInPage - 1 - (n-1)%invitationsInPage
			continue
		}
		if v := &page.recs[(n-1)%invitationsInPage]; v.code != "" && !do(n, v) {
			return
		}
	}
}

// dropPage frees the page of invitation n if all its numbers were given and withdrawn.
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

func (v *invitation) sum(n uint32) uint64 {
	if v.code == "" {
		return 0
	}
	h := frame.Mix(uint64(n)<<32|uint64(v.seats), uint64(v.ticket)^frame.K2)
	return frame.MixBytes(frame.MixBytes(h, []byte(v.code)), []byte(v.holder))
}

type allowance struct {
	seats     uint32 // the sum of the invitations that have a limit
	unlimited uint32 // how many invitations have no limit
}

// limit returns 0 if there is no limit.
func (a allowance) limit() uint32 {
	if a.unlimited > 0 {
		return 0
	}
	return a.seats
}

func (a *allowance) add(v *invitation, by int32) {
	if v.seats == 0 {
		a.unlimited += uint32(by)
	} else {
		a.seats += uint32(by) * v.seats
	}
}

// countAllowance adds (by = 1) or removes (by = -1) a used invitation.
func (r *Room) countAllowance(v *invitation, by int32) {
	if v.holder != "" {
		r.invited.used += uint32(by)
		r.pin(v.ticket, by)
		allowIn(r.invited.byHolder, v.holder, v, by)
		allowIn(r.invited.byEntrant, r.ticket(v.ticket).id, v, by)
	}
}

func allowIn[Key comparable](index map[Key]allowance, key Key, v *invitation, by int32) {
	a := index[key]
	a.add(v, by)
	if a == (allowance{}) {
		delete(index, key)
	} else {
		index[key] = a
	}
}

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
