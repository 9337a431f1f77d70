package command

import (
	"bytes"
	"encoding/binary"

	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/fields"
)

// usualOfficeBytes is enough for the most frequent command of the box office: a payment with an order.
const usualOfficeBytes = 192

// officeCommand is a command of the box office. Package boxoffice lists its fields.
var officeCommand = kind{
	forwardable: true,
	fits: func(c *Command) bool {
		return c.Office != nil && len(fields.Append(make([]byte, 0, usualOfficeBytes), c.Office)) <= boxoffice.MaxCommand
	},
	put: func(buf []byte, c *Command) []byte {
		return putFields(append(buf, c.Office.Number()), c.Office)
	},
	read: func(r *Reader, c *Command) {
		number := r.U8()
		data := r.Bytes()
		if r.Err != nil {
			return
		}
		var err error
		if p := &r.payBuffer; number == p.Number() { // one for each sale
			*p = boxoffice.PayOrder{}
			c.Office, err = p, fields.Read(data, p)
		} else {
			c.Office, err = boxoffice.Read(number, data)
		}
		if err != nil {
			r.Fail("%v", err)
		}
	},
	office: func(o *boxoffice.Office, now int64, c *Command, out *shard.Result) { o.Apply(now, c.Office, out) },
}

// maxTerms is the most bytes that the terms of a claim take.
const maxTerms = boxoffice.MaxCommand / 2

// putTerms appends the prefix of a claim with terms, and nothing if t is nil.
func putTerms(buf []byte, t *boxoffice.Terms) []byte {
	if t == nil {
		return buf
	}
	return putFields(append(buf, byte(OpTerms)), t)
}

// putFields appends the fields of v, as wire.PutBytes would append their bytes.
func putFields(buf []byte, v fields.Value) []byte {
	buf = wire.PutU32(buf, 0)
	at := len(buf)
	buf = fields.Append(buf, v)
	binary.LittleEndian.PutUint32(buf[at-4:], uint32(len(buf)-at))
	return buf
}

// termsReader decodes terms. Most claims of an on-sale have the same terms as the one before, and then share them.
type termsReader struct {
	fields fields.Fields
	last   *boxoffice.Terms // never changed
	bytes  []byte           // of last
}

// terms reads what putTerms wrote, and the op of the claim that follows.
func (r *Reader) terms(c *Command) {
	t := &r.termsReader
	if data := r.Bytes(); t.last == nil || !bytes.Equal(data, t.bytes) {
		memory := new(struct {
			boxoffice.Terms
			first [1]boxoffice.EventTerms
		})
		memory.Events = memory.first[:0]
		t.last, t.bytes = &memory.Terms, append(t.bytes[:0], data...)
		if err := t.fields.Read(data, t.last); err != nil {
			t.last = nil
			r.Fail("the terms of a claim: %v", err)
		}
	}
	if c.Terms, c.Op = t.last, Op(r.U8()); r.Err == nil && !c.IsClaim() && c.Op != OpAdmission {
		r.Fail("command %d cannot have terms", c.Op)
	}
}

// termsFit reports whether the command may have its terms: only claims may have some.
func (c *Command) termsFit() bool {
	return c.Terms == nil || c.IsClaim() && (c.Terms.MaxSize() <= maxTerms || len(fields.Append(nil, c.Terms)) <= maxTerms)
}
