package shard

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/opcode"
)

// Each feature has a cluster version constant of its own, so that a check says what it is waiting for. A feature is explained
// where its constant is used.

// Upgrade makes a group follow the rules of a cluster version from this entry on. Replicas of two releases apply one log, and
// old logs are replayed, so a change to what an existing command does must depend on [State.Version]. The version never falls.
type Upgrade struct{ Version uint32 }

var opUpgrade = opcode.Define[Upgrade](opcode.Op{Number: 70, Since: IsolationVersion})

func (*Upgrade) Op() *opcode.Op { return opUpgrade }

func (c *Upgrade) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Version)
	f.Require(c.Version <= opcode.Newest, "the cluster version is newer than this release") // halt rather than diverge
}

// MinVersion implements [opcode.Versioned].
func (c *Upgrade) MinVersion() uint32 { return c.Version }

func (c *Upgrade) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	// Before RecoveryVersion, removals of personal data were not counted, so a group with a non-empty feed must assume one.
	uncounted := s.version < RecoveryVersion && s.feed.seq > 0
	s.version = max(s.version, c.Version)
	if uncounted {
		s.NoteRemoval()
	}
}

// Version returns the cluster version whose rules the group follows; 0 stands for all before IsolationVersion.
func (s *State) Version() uint32 { return s.version }

func writeVersion(f *frame.Writer, version uint32) {
	if version > 0 {
		f.Begin(frameVersion)
		f.U32(version)
		f.End()
	}
}

func (s *State) readVersion(f *frame.Reader) frame.Kind {
	s.version = f.U32()
	f.Done()
	if s.version == 0 || s.version > opcode.Newest {
		f.Fail("the group has cluster version %d, and this release reads up to %d", s.version, opcode.Newest)
	}
	return f.Read()
}

func mixVersion(h uint64, version uint32, removals uint64) uint64 {
	if version == 0 {
		return h
	}
	if removals > 0 {
		h = frame.Mix(h, removals^frame.K2)
	}
	return frame.Mix(h, uint64(version))
}

// Cluster versions, named for the rules and encodings that they introduce. They are part of the log's format.
const (
	IsolationVersion = 10 // bounds on what one caller can take from the others; the first that a group records
	TicketsVersion   = 11 // individual tickets, and a ledger for each booking
	RecoveryVersion  = 12 // skipped commands and erasures
	CheckoutVersion  = 13 // changes to holds, and more order details
	ConsoleVersion   = 14 // sessions, timed blocks, blocked standing places, exits
	DesignerVersion  = 15 // drafts, and conditional uploads of charts
)

// LineageVersion makes a restored cluster record its origin, and an erasure what it has found.
const LineageVersion = 17

// GuestVersion adds guests, mail, the profiles of venues and the staff list.
const GuestVersion = 17

// TaxVersion adds taxes, fees that depend on the sale, and ticket types with dates and caps.
const TaxVersion = 17

// RequestsVersion adds requests in waiting rooms, and presales.
const RequestsVersion = 17

// SeasonsVersion adds packages, renewals, and bookings whose nights change independently.
const SeasonsVersion = 17

// CapturedResaleVersion makes a resale await the capture of its buyer's payment.
const CapturedResaleVersion = 18

// AcrossGroupsVersion makes a claim for any of several groups' events log its refused items, and the feed report tickets that
// another group has reissued.
const AcrossGroupsVersion = 18

// KeptDeclineVersion replays a kept decline to a retry.
const KeptDeclineVersion = 18

// GuaranteeVersion lets commands override the guarantee of a waiting room.
const GuaranteeVersion = 18

// HistoryVersion lets snapshots store evicted events as compressed blocks.
const HistoryVersion = 18

// PartialSearchVersion lets a waiting room's search for seats stop between two nights, once its log entry has used up its budget
// of work.
const PartialSearchVersion = 18

// LiveVouchersVersion lets only the live counts decide whether a voucher of a series is used up.
const LiveVouchersVersion = 18

// EndedLinksVersion makes a booking count its reissues, and a queue ticket keep its contact if a hold outlasts its session.
// Mailed links depend on both.
const EndedLinksVersion = 18

// OriginsVersion adds CancelSeats.KeepByNight, and makes an exchange record the sale that its tickets came from.
const OriginsVersion = 18

// SpansVersion adds spans.
const SpansVersion = 18

// GuardedChangesVersion has three rules: places that await the payment of a change count for their holder, a booking cannot take
// its own listing, and new tickets can take the indexes of ended ones.
const GuardedChangesVersion = 19

// PlainSpanVersion adds Claim.Settings.
const PlainSpanVersion = 19

// RefundMailVersion makes a mail log record what was said about money and which calendar entries were sent, and the feed report
// that a provider refuses a refund.
const RefundMailVersion = 19
