package boxoffice

import (
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/frame"
)

// A snapshot is a sequence of checksummed frames: first the ledgers of the whole group, then the file of each event, which is a
// header and the event's own ledgers, and last the digest. Reading functions return the kind of the next frame, because a section
// ends only when a frame of another kind has been read.

// Kinds of frames, in the order in which a snapshot has them. The numbers never change.
const (
	frameHeader          frame.Kind = 1
	frameUnpaidOrders    frame.Kind = 2
	frameMoves           frame.Kind = 3
	frameCampaigns       frame.Kind = 58
	frameRenewals        frame.Kind = 59
	frameMailCounts      frame.Kind = 70
	frameReschedules     frame.Kind = 71
	frameMailPauses      frame.Kind = 143
	frameReservedImports frame.Kind = 24
	frameImportDecisions frame.Kind = 25
	frameFile            frame.Kind = 4  // for each event with a file; its ledgers follow
	frameEvicted         frame.Kind = 60 // in place of a file's frames: its summary, which its blocks follow
	frameTerms           frame.Kind = 5
	frameOrders          frame.Kind = 6
	framePaid            frame.Kind = 7
	frameWaitlist        frame.Kind = 8
	frameResale          frame.Kind = 9
	frameCheckins        frame.Kind = 10
	frameVouchers        frame.Kind = 35
	frameRound           frame.Kind = 40
	frameJournal         frame.Kind = 55
	frameSellers         frame.Kind = 56
	frameMail            frame.Kind = 57
	frameAdjustments     frame.Kind = 100
	frameAssignments     frame.Kind = 101
	frameConfirms        frame.Kind = 104
	frameLastingKeys     frame.Kind = 117
	frameTrailer         frame.Kind = 255
)

// Magic is how an office's snapshot begins.
const Magic = "USHERBOX"

const snapshotVersion = 1

// maxFrame is in bytes. A frame holds a page of records.
const maxFrame = 1 << 30

// ErrBadSnapshot is wrapped by the errors of Restore, which say what is wrong and where.
var ErrBadSnapshot = errors.New("usher: corrupt box office snapshot")

func (o *Office) ofGroup() []anyLedger {
	return []anyLedger{
		o.unpaid.ledger, o.moves.ledger, o.renewals.campaigns, o.renewals.ledger, o.mailed.ledger, o.rescheduled, o.pauses.ledger,
		o.imports.reserved, o.imports.decisions,
	}
}

// Digest returns a hash that is equal for equal offices; 0 for an empty one.
func (o *Office) Digest() uint64 {
	h := digestOf(0, o.ofGroup())
	for _, s := range o.slots {
		switch {
		case s.file != nil:
			h = frame.Mix(h, s.file.digest())
		case s.archived != nil:
			h = frame.Mix(h, s.archived.digest)
		}
	}
	return h
}

// Frozen is an office at one moment. One goroutine may read it and write it out while the original changes.
type Frozen struct {
	ledgers []anyLedger
	files   []func(*frame.Writer)
	digest  uint64
}

// Freeze returns the office as it is now, for a snapshot. It copies only pointers, and begins a new copy-on-write generation.
func (o *Office) Freeze() *Frozen {
	o.gen++
	z := &Frozen{ledgers: freezeAll(o.ofGroup()), digest: o.Digest()}
	for event, s := range o.slots {
		if s != (slot{}) {
			z.files = append(z.files, o.freezeFile(uint32(event)))
		}
	}
	return z
}

// WriteTo writes the snapshot. Equal offices produce the same bytes, unless they have evicted different files.
func (z *Frozen) WriteTo(to io.Writer) (int64, error) {
	w := frame.NewWriter(to)
	w.Begin(frameHeader)
	w.Raw([]byte(Magic))
	w.U16(snapshotVersion)
	w.End()
	for _, b := range z.ledgers {
		b.write(w)
	}
	for _, write := range z.files {
		write(w)
	}
	w.Begin(frameTrailer)
	w.U64(z.digest)
	w.End()
	return w.Written(), w.Err
}

// Restore reads the office of a group with these seats. It reads nothing after the snapshot. The files of archived
// events go to the archive one after the other, so that they are never in memory together.
func Restore(from io.Reader, seats *shard.State) (*Office, error) {
	r := frame.NewReader(from, maxFrame, ErrBadSnapshot)
	if r.Read() != frameHeader || string(r.Take(len(Magic))) != Magic {
		r.Fail("it does not begin with %s", Magic)
	}
	if v := r.U16(); r.Err == nil && v != snapshotVersion {
		r.Fail("version %d, this release reads %d", v, snapshotVersion)
	}
	r.Done()

	o := New(seats)
	r.Archive = seats.ArchiveTo()
	kind := readAll(r, r.Read(), o.ofGroup(), o.gen, nil)
	beginsFile := func(k frame.Kind) bool { return k == frameFile || k == frameEvicted }
	for r.Err == nil && beginsFile(kind) {
		if kind == frameFile {
			kind = o.restoreFile(r)
		} else {
			kind = o.readEvicted(r)
		}
	}

	if r.Err == nil && kind != frameTrailer {
		r.Fail("a frame of kind %d out of order", kind)
	}
	want := r.U64()
	r.Done()
	if r.Err == nil && o.Digest() != want {
		r.Fail("the digest is %016x, recomputed %016x", want, o.Digest())
	}
	if r.Err == nil {
		const withHistory = false
		if err := o.checkGroup(withHistory); err != nil {
			r.Fail("%v", err)
		}
	}
	return o, r.Err
}

func (o *Office) restoreFile(r *frame.Reader) frame.Kind {
	f, next := readFile(r, o.gen, o.withEvictedPages)
	if r.Err != nil {
		return 0
	}
	o.addRestored(r, f)
	return next
}

func (o *Office) wantNext(r *frame.Reader, event uint32) {
	if int(event) < len(o.slots) {
		r.Fail("the file of event %d comes after that of event %d", event, len(o.slots)-1)
	}
}

func (o *Office) addRestored(r *frame.Reader, f *file) {
	o.wantNext(r, f.event)
	if r.Err != nil {
		return
	}
	if err := o.checkFile(f); err != nil {
		r.Fail("%v", err)
		return
	}
	o.install(f)
	o.evictNow(f)
}

// Check verifies every invariant and returns the first violation. It reads everything.
//
// Among the invariants: a seat that is offered for resale is not booked, unless its payment is awaited. A ticket has at most one
// valid check-in. A booking's valid tickets are for exactly its places, and no two share a code.
func (o *Office) Check() error {
	for event, s := range o.slots {
		if s.archived == nil {
			continue
		}
		f := o.read(uint32(event))
		if err := o.checkFile(f); err != nil {
			return err
		}
		if err := cmp.Or(o.checkNights(f), o.checkArchived(f, s.archived)); err != nil {
			return err
		}
	}
	const withHistory = true
	return o.checkInMemory(withHistory)
}

// CheckLive verifies the invariants of the files in memory, with their evicted pages. It skips the archived files, and the records
// that refer to archived events.
func (o *Office) CheckLive() error {
	const withHistory = false
	return o.checkInMemory(withHistory)
}

func (o *Office) checkInMemory(withHistory bool) error {
	for f := range o.inMemory() {
		if err := o.checkFile(f); err != nil {
			return err
		}
	}
	return o.checkGroup(withHistory)
}

func (o *Office) checkGroup(withHistory bool) error {
	return errors.Join(checkAll(o.ofGroup()), o.unpaid.check(), o.checkMoves(withHistory), o.checkRenewals(), o.checkImports(), o.checkSeriesCounts())
}

// checkNights verifies the money of the file's bundles. It is not part of checkFile, which runs before the office has the file.
func (o *Office) checkNights(f *file) error {
	for payment := range f.journal.byPayment {
		if err := o.seats.CheckNights(f.event, cmp.Or(f.paid.byPayment[payment], payment)); err != nil {
			return fmt.Errorf("event %d: %w", f.event, err)
		}
	}
	return nil
}
