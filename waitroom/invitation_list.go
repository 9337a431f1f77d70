package waitroom

import "github.com/usherhq/usher/shard/frame"

const invitationsInPage = 256

// invitation is an invitation's record. A withdrawn one has only zeros.
type invitation struct {
	code   string
	holder string
	seats  uint32
	ticket uint32
}

type invitationPage struct {
	gen  uint64 // see ticketPage
	recs [invitationsInPage]invitation
}

// allowance is what the invitations of one holder allow.
type allowance struct {
	seats     uint32 // sum of those with a limit
	unlimited uint32 // how many have none
}

// add adds an invitation to the allowance (by = 1), or removes it (by = -1).
func (a *allowance) add(v *invitation, by int32) {
	if v.seats == 0 {
		a.unlimited += uint32(by)
	} else {
		a.seats += uint32(by) * v.seats
	}
}

// limit returns the maximum number of seats and places; 0: there is none.
func (a allowance) limit() uint32 {
	if a.unlimited > 0 {
		return 0
	}
	return a.seats
}

// guestList has the invitations of a room. They are numbered from 1 in the order in which they were added. No number is
// given twice.
type invitationList struct {
	pages []*invitationPage

	// Derived.
	byCode    map[string]uint32 // CodeKey → number
	byHolder  map[string]allowance
	byEntrant map[[16]byte]allowance // the same, for offers
	used      uint32
	restored  uint32 // the last one that Restore has read
}

func (g *invitationList) init() {
	g.byCode = make(map[string]uint32)
	g.byHolder = make(map[string]allowance)
	g.byEntrant = make(map[[16]byte]allowance)
}

// at returns invitation n, which is not withdrawn, for reading.
func (g *invitationList) at(n uint32) *invitation {
	return &g.pages[(n-1)/invitationsInPage].recs[(n-1)%invitationsInPage]
}

// own returns invitation n for writing. It adds the page if needed.
func (g *invitationList) forWrite(gen uint64, n uint32) *invitation {
	at := int((n - 1) / invitationsInPage)
	for at >= len(g.pages) {
		g.pages = append(g.pages, nil)
	}
	switch p := g.pages[at]; {
	case p == nil:
		g.pages[at] = &invitationPage{gen: gen}
	case p.gen != gen:
		c := *p
		c.gen = gen
		g.pages[at] = &c
	}
	return &g.pages[at].recs[(n-1)%invitationsInPage]
}

// eachInvitation calls do with the invitations from…last that are not withdrawn, until do returns false. pages may end early,
// because a restore does not recreate pages whose invitations are all withdrawn.
func eachInvitation(pages []*invitationPage, from, last uint32, do func(n uint32, v *invitation) bool) {
	for n := from; n <= last && int((n-1)/invitationsInPage) < len(pages); n++ {
		p := pages[(n-1)/invitationsInPage]
		if p == nil {
			n += invitationsInPage - 1 - (n-1)%invitationsInPage // to the end of the page
			continue
		}
		if v := &p.recs[(n-1)%invitationsInPage]; v.code != "" && !do(n, v) {
			return
		}
	}
}

// dropPage frees the page of invitation n if all its numbers were given, and all are withdrawn.
func (g *invitationList) dropPage(n, last uint32) {
	at := (n - 1) / invitationsInPage
	if last < (at+1)*invitationsInPage {
		return
	}
	for i := range g.pages[at].recs {
		if g.pages[at].recs[i].code != "" {
			return
		}
	}
	g.pages[at] = nil
}

// sum returns the digest of invitation n.
func (v *invitation) sum(n uint32) uint64 {
	if v.code == "" {
		return 0
	}
	h := frame.Mix(uint64(n)<<32|uint64(v.seats), uint64(v.ticket)^frame.K2)
	return frame.MixBytes(frame.MixBytes(h, []byte(v.code)), []byte(v.holder))
}

// allow adds an invitation to its holder's allowance (by = 1), or removes it (by = -1).
func (r *Room) countAllowance(v *invitation, by int32) {
	if v.holder != "" {
		r.invited.used += uint32(by)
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

// change lets write change invitation n, and updates the digest and the holder's allowance.
func (r *Room) changeInvitation(n uint32, write func(*invitation)) {
	v := r.invited.forWrite(r.rooms.gen, n)
	r.sum -= v.sum(n)
	r.countAllowance(v, -1)
	write(v)
	r.countAllowance(v, 1)
	r.sum += v.sum(n)
}

// bytes returns about how much memory the invitations take. Maps have 7/16 to 7/8 of their slots filled.
func (g *invitationList) bytes() (n int) {
	for _, p := range g.pages {
		n += 8
		if p == nil {
			continue
		}
		n += invitationsInPage * 40
		for i := range p.recs {
			n += len(p.recs[i].code) + len(p.recs[i].holder)
		}
	}
	return n + (len(g.byCode)*(16+4+1)+(len(g.byHolder)+len(g.byEntrant))*(16+8+1))*12/7
}

// SeatsOfEntrant returns what Rooms.SeatsAllowed does for an entrant, once it has also used a code, which may be empty.
func (r *Room) SeatsOfEntrant(id [16]byte, code string) uint32 {
	g := &r.general().invited
	a := g.byEntrant[id]
	if n := g.byCode[CodeKey(code)]; n != 0 && g.at(n).holder == "" {
		a.add(g.at(n), 1)
	}
	return a.limit()
}
