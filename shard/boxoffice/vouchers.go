package boxoffice

import (
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// MaxVoucherChanges limits the vouchers in one command.
const MaxVoucherChanges = 1000

// ErrTooManyVouchers means that an event's voucher list would exceed its limit.
var ErrTooManyVouchers = errors.New("usher: the event has too many vouchers")

// Voucher is an entry of an event's voucher list, or a change of one. The list overrides the vouchers in the event's settings,
// and can withdraw them. A hold stores a copy of the discount, so changing the list affects no existing hold.
type Voucher struct {
	Code     string
	Amount   int64 // minor units of Currency, if Percent is 0
	Currency [3]byte
	Percent  uint32 // in hundredths of a percent
	Uses     uint32 // how many holds and bookings may use the voucher at a time; 0 for any number
	Limits   VoucherLimits
	// InSettings means that the event's settings have the code too. Only then does the list keep a withdrawn voucher.
	InSettings bool
	Withdrawn  bool
}

// Fields implements [fields.Value].
func (v *Voucher) Fields(f *fields.Fields) {
	f.Text(&v.Code, MaxVoucher)
	f.Bool(&v.InSettings)
	f.Bool(&v.Withdrawn)
	f.U32(&v.Uses)
	f.U32(&v.Percent)
	f.I64(&v.Amount)
	f.Raw(v.Currency[:])
	v.Limits.list(f)
	f.U64(&v.Limits.Series)
}

// VoucherLimits are the limits of a voucher besides its uses. They need shard.TicketsVersion. A zero means no limit.
type VoucherLimits struct {
	Until   int64  // from then on no hold gets the voucher, unix ms
	Tickets uint32 // how many tickets may have it at a time, see Usage
	PerUse  uint32 // how many tickets a hold with it may have
	// Series identifies the events over which the uses and the tickets count; 0 means only this event. It needs
	// shard.SeasonsVersion, and the method list does not encode it.
	Series uint64
}

func (l *VoucherLimits) list(f *fields.Fields) {
	f.I64(&l.Until)
	f.U32(&l.Tickets)
	f.U32(&l.PerUse)
}

// keptUntil lets a page of records be dropped as soon as all are empty.
func (v *Voucher) keptUntil() int64 {
	if v.Code == "" {
		return 0
	}
	return never
}

// SetTerms gives the terms of a claim the voucher's discount and limits.
func (v *Voucher) SetTerms(t *EventTerms) {
	t.Discount = v.Discount()
	t.VoucherUses = v.Uses
	t.Limits = v.Limits
}

// Discount returns what a hold with the voucher keeps.
func (v *Voucher) Discount() Discount {
	return Discount{Listed: true, Amount: v.Amount, Percent: v.Percent}
}

// Discount is what a voucher of the list takes off. The zero value means that the discount, if any, is in the event's settings.
type Discount struct {
	Listed  bool
	Amount  int64 // minor units, if Percent is 0
	Percent uint32
}

func (d *Discount) list(f *fields.Fields) {
	f.Bool(&d.Listed)
	f.I64(&d.Amount)
	f.U32(&d.Percent)
}

// listVouchers puts a length before each voucher, so that it can get further fields.
func listVouchers(f *fields.Fields, list *[]Voucher) {
	fields.List(f, list, MaxVoucherChanges, func(f *fields.Fields, v *Voucher) {
		f.Limit(v.Code != "") // an empty element's length could be trimmed with the trailing zeros
		f.Nested(v, maxRecord)
	})
}

// vouchers is an event's voucher list. A removed entry stays as an empty record.
type vouchers struct {
	ledger[Voucher]
	byCode map[string]uint32
}

func (l *vouchers) init() {
	l.ledger = newLedger(frameVouchers, func(n uint32, v *Voucher) {
		if l.byCode == nil {
			l.byCode = make(map[string]uint32)
		}
		if v.Code != "" {
			l.byCode[v.Code] = n
		}
	}, nil)
}

func (l *vouchers) find(code string) *Voucher { return l.get(l.byCode[code]) }

// change adds, replaces or withdraws an entry, and reports whether the code has become valid or invalid.
func (l *vouchers) change(gen uint64, v Voucher) bool {
	n := l.byCode[v.Code]
	wasValid := v.InSettings // without an entry, the settings decide
	if n != 0 {
		wasValid = !l.get(n).Withdrawn
	}
	switch {
	case v.Withdrawn && !v.InSettings:
		l.remove(gen, v.Code)
	case n == 0:
		l.add(gen, v)
	default:
		l.put(gen, n, v)
	}
	isValid := !v.Withdrawn
	return wasValid != isValid
}

func (l *vouchers) remove(gen uint64, code string) {
	if n := l.byCode[code]; n != 0 {
		delete(l.byCode, code)
		l.put(gen, n, Voucher{})
	}
}

func (l *vouchers) hasRoomFor(list []Voucher, limit uint32) bool {
	fresh := 0
	for i := range list {
		if v := &list[i]; !v.Withdrawn && !v.InSettings && l.byCode[v.Code] == 0 {
			fresh++
		}
	}
	return fresh == 0 || len(l.byCode)+fresh <= int(limit)
}

func (l *vouchers) dropOverrides(gen uint64) {
	var codes []string
	for _, v := range l.all() {
		if v.InSettings {
			codes = append(codes, v.Code)
		}
	}
	for _, code := range codes {
		l.remove(gen, code)
	}
}

func (l *vouchers) agrees(t *EventTerms) bool {
	v := l.find(t.Voucher)
	if v == nil {
		return !t.Discount.Listed
	}
	return !v.Withdrawn && v.Discount() == t.Discount && v.Uses == t.VoucherUses && v.Limits == t.Limits
}

func (l *vouchers) check() error {
	for n, v := range l.all() {
		if v.Code == "" {
			continue
		}
		shouldBeRemoved := v.Withdrawn && !v.InSettings
		if l.byCode[v.Code] != n || shouldBeRemoved {
			return fmt.Errorf("voucher %d is listed twice, or is withdrawn and still listed", n)
		}
	}
	return nil
}

// ChangeVouchers adds, replaces and withdraws vouchers of an event's list.
type ChangeVouchers struct {
	Event     uint32
	IfVersion uint32 // the version that the settings must have, because Voucher.InSettings depends on them
	Limit     uint32 // the most entries that the list may have; it does not stop a withdrawal
	List      []Voucher
	Key       inventory.Key
}

var opChangeVouchers = opcode.Define[ChangeVouchers](opcode.Op{Number: 65, Since: shard.IsolationVersion, Office: true})

func (*ChangeVouchers) Op() *opcode.Op { return opChangeVouchers }

// Fields implements [fields.Value].
func (c *ChangeVouchers) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.IfVersion)
	f.U32(&c.Limit)
	listVouchers(f, &c.List)
	key(f, &c.Key)
}

// Work implements [opcode.Costly].
func (c *ChangeVouchers) Work() int { return 1 + len(c.List) }

// apply sets out.Count to the number of codes that were added or withdrawn.
func (c *ChangeVouchers) apply(o *Office, now int64, out *shard.Result) {
	o.seats.Once(now, c.Event, &c.Key, out, func(*inventory.Event) {
		switch {
		case slices.ContainsFunc(c.List, func(v Voucher) bool { return v.Code == "" }):
			out.Err = inventory.ErrBadRequest
		case c.IfVersion != o.SettingsVersion(c.Event):
			out.Err = ErrSettingsChanged
		case !o.read(c.Event).vouchers.hasRoomFor(c.List, c.Limit):
			out.Err = ErrTooManyVouchers
		default:
			out.Count = o.changeVouchers(c.Event, c.List)
			if slices.ContainsFunc(c.List, func(v Voucher) bool { return v.InSettings }) {
				o.noteNewSettings(now, c.Event, o.read(c.Event).header.settings)
			}
		}
	})
}

func (o *Office) changeVouchers(event uint32, list []Voucher) (count uint32) {
	for _, v := range list {
		if v.Code != "" && o.write(event).vouchers.change(o.gen, v) {
			count++
		}
	}
	return count
}

// VoucherEntries returns the number of entries in an event's voucher list. Read-only.
func (o *Office) VoucherEntries(event uint32) int {
	if a := o.slot(event).archived; a != nil {
		return int(a.vouchers)
	}
	return len(o.read(event).vouchers.byCode)
}

// Voucher returns the entry of an event's voucher list for a code. Read-only.
func (o *Office) Voucher(event uint32, code string) (v Voucher, listed bool) {
	if o.VoucherEntries(event) == 0 {
		return v, false
	}
	if found := o.read(event).vouchers.find(code); found != nil {
		return *found, true
	}
	return v, false
}

// Vouchers returns the entries of an event's voucher list after a number, with their numbers. Callers must not change them.
// Read-only.
func (o *Office) Vouchers(event, after uint32) iter.Seq2[uint32, *Voucher] {
	return func(yield func(uint32, *Voucher) bool) {
		list := &o.read(event).vouchers
		for n := after; n < list.last(); {
			n++
			if v := list.get(n); v != nil && v.Code != "" && !yield(n, v) {
				return
			}
		}
	}
}
