package link

import (
	"net/netip"

	"github.com/usherhq/usher/engine"
)

// The records that authenticate the client of a websocket.
const (
	KindIdentify Kind = 15 // an encoded Client
	KindCaller   Kind = 31 // its result; see AppendCaller
)

// AppendCaller appends a caller without its Name and its Locality, which a gateway determines itself.
func AppendCaller(to []byte, caller engine.Caller) []byte {
	packer := Packer{Data: to}
	callerFields(&packer, &caller)
	return packer.Data
}

func DecodeCaller(payload []byte) (caller engine.Caller, _ error) {
	packer := Unpacker(payload)
	callerFields(packer, &caller)
	return caller, packer.Err
}

// callerFields encodes or decodes a caller. A caller without an identity is trusted with everything, and missing fields are read
// as zero. So the flag trusted must confirm a missing identity, or a truncated payload would grant full access.
func callerFields(p *Packer, caller *engine.Caller) {
	address := caller.Address.AsSlice()
	trusted := caller.Identity == nil // when decoding, Flags overwrites this
	p.Flags(&trusted, &caller.MayRepeatKeyless)
	p.Text(&caller.Holder)
	p.Bytes(&address)
	caller.Address, _ = netip.AddrFromSlice(address)
	if !PackPresent(p, &caller.Identity) {
		if !trusted {
			p.Err = errMalformedPack
		}
		return
	}
	identity := caller.Identity
	p.Text((*string)(&identity.Role), &identity.KeyID, &identity.Name, &identity.Organizer, &identity.Page, &identity.Tier, &identity.Origin)
	p.TextLike(&identity.Holder, caller.Holder)
	p.Texts(&identity.Venues)
	p.Texts(&identity.Events)
	p.Texts(&identity.Channels)
	p.Time(&identity.Expires)
	p.Text(&identity.Booking, &identity.Email)
}

// TunnelRequest is what a gateway sends into a tunnel. The first one has all fields.
type TunnelRequest struct {
	Client []byte // encoded; replaces the tunnel's caller
	Frame  []byte
	Binary bool // the client's subprotocol has binary frames
}

type TunnelFrame struct {
	Label   string
	Payload []byte
	Binary  bool
}

type TunnelRecord interface{ fields(*Packer) }

func (r *TunnelRequest) fields(p *Packer) {
	p.Flags(&r.Binary)
	p.Bytes(&r.Client)
	p.Bytes(&r.Frame)
}

func (f *TunnelFrame) fields(p *Packer) {
	p.Flags(&f.Binary)
	p.Text(&f.Label)
	p.Bytes(&f.Payload)
}

func EncodeTunnel(r TunnelRecord) []byte {
	var packer Packer
	r.fields(&packer)
	return packer.Data
}

// DecodeTunnel reads the result of EncodeTunnel. The record may share the payload's memory.
func DecodeTunnel(payload []byte, r TunnelRecord) error {
	packer := Unpacker(payload)
	r.fields(packer)
	return packer.Err
}
