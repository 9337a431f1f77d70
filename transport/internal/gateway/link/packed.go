package link

import (
	"net/netip"

	"github.com/usherhq/usher/engine"
)

// The records that authenticate the client of a websocket. Each fields function below serves for both encoding and decoding, because
// a Packer either writes or fills the fields that it is given.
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

// DecodeCaller reads the result of AppendCaller.
func DecodeCaller(payload []byte) (caller engine.Caller, _ error) {
	packer := Unpacker(payload)
	callerFields(packer, &caller)
	return caller, packer.Err
}

// callerFields encodes or decodes a caller.
//
// A caller without an identity is trusted with everything. But fields beyond the end of a payload are read as zero, so a truncated payload
// would yield such a caller too. To tell the two apart, the payload begins with the flag trusted, which must confirm a missing identity.
func callerFields(p *Packer, caller *engine.Caller) {
	address := caller.Address.AsSlice()
	trusted := caller.Identity == nil // when decoding, Flags overwrites this
	p.Flags(&trusted, &caller.MayRepeatKeyless)
	p.Text(&caller.Holder)
	p.Bytes(&address)
	caller.Address, _ = netip.AddrFromSlice(address)
	if !PackPresent(p, &caller.Identity) {
		if !trusted { // a payload that was cut short must not mean full access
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
	Frame  []byte // the client's frame
	Binary bool   // the client's subprotocol has binary frames
}

// TunnelFrame is what comes out of a tunnel.
type TunnelFrame struct {
	Label   string
	Payload []byte
	Binary  bool
}

// TunnelRecord is a *TunnelRequest or a *TunnelFrame.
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

// EncodeTunnel returns a record's payload.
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
