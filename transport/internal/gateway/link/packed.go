package link

import (
	"encoding/json"
	"net/netip"

	"github.com/usherhq/usher/engine"
)

// This file encodes two kinds of records between a gateway and its upstream (a node, or another gateway): the authenticated caller
// of a client's websocket, and the traffic of a tunnel, which is a client's subscription that the upstream serves. "Packed" is their
// compact binary form, and older peers use JSON. Each fields function serves for both encoding and decoding, because a Packer either
// writes or fills the fields that it is given.

// The records that only peers with [Policy.Packed] exchange.
const (
	KindIdentify Kind = 15 // an encoded Client; replaces the query Identify
	KindCaller   Kind = 31 // its result; see AppendCaller
)

// AppendCaller appends a caller without its Name, which a gateway replaces.
func AppendCaller(to []byte, caller engine.Caller) []byte {
	c := Packer{Data: to}
	callerFields(&c, &caller)
	return c.Data
}

// DecodeCaller reads the result of AppendCaller.
func DecodeCaller(payload []byte) (caller engine.Caller, _ error) {
	c := Unpacker(payload)
	callerFields(c, &caller)
	return caller, c.Err
}

func callerFields(p *Packer, caller *engine.Caller) {
	address := caller.Address.AsSlice()
	trusted := caller.Identity == nil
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
	i := caller.Identity
	p.Text((*string)(&i.Role), &i.KeyID, &i.Name, &i.Organizer, &i.Page, &i.Tier, &i.Origin)
	p.TextLike(&i.Holder, caller.Holder)
	p.Texts(&i.Venues)
	p.Texts(&i.Events)
	p.Texts(&i.Channels)
	p.Time(&i.Expires)
	p.Text(&i.Booking, &i.Email)
}

// TunnelRequest is what a gateway sends into a tunnel. The first one has all fields.
type TunnelRequest struct {
	Client []byte `json:",omitempty"` // encoded; replaces the tunnel's caller
	Frame  []byte `json:",omitempty"` // the client's frame
	Binary bool   `json:",omitempty"` // the client's subprotocol has binary frames
}

// TunnelFrame is what comes out of a tunnel. It is packed if the tunnel's first request was.
type TunnelFrame struct {
	Label   string
	Payload []byte
	Binary  bool `json:",omitempty"`
}

// IsPacked tells the two encodings of a tunnel's records apart.
func IsPacked(payload []byte) bool { return len(payload) > 0 && payload[0] != '{' }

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

// EncodeTunnel returns a record's payload, in JSON unless packed.
func EncodeTunnel(r TunnelRecord, packed bool) []byte {
	if !packed {
		payload, _ := json.Marshal(r) // strings and bytes cannot fail
		return payload
	}
	var c Packer
	r.fields(&c)
	return c.Data
}

// DecodeTunnel reads the result of EncodeTunnel. The record may share the payload's memory.
func DecodeTunnel(payload []byte, r TunnelRecord) error {
	if !IsPacked(payload) {
		return json.Unmarshal(payload, r)
	}
	c := Unpacker(payload)
	r.fields(c)
	return c.Err
}
