package machine

import (
	"io"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/group"
)

// Machine is the state machine of a group. The FSM holds its lock during every call.
type Machine interface {
	Advance(stamp int64) int64 // moves the time forward to an entry's stamp, and returns it
	Now() int64                // of the last entry, unix ms
	// Apply applies a command at the time now. It returns false if this machine has no such command.
	Apply(now int64, e *command.Envelope, out *command.Result) bool
	// Freeze returns the present state. It can be written while the machine applies more commands.
	Freeze() io.WriterTo
	// Restore replaces the state by a snapshot's. On an error the state stays as it was.
	Restore(r io.Reader) error
	// BeginEra is called after a restore from a backup, so that later ids, fencing tokens and epochs differ from the old cluster's.
	BeginEra(seed [32]byte, at int64) error
	Digest() uint64
	// Check verifies every invariant. It parses all evicted events, one at a time.
	Check() error
	// CheckLive is Check without the evicted events.
	CheckLive() error
	// SetArchiving enables the eviction of ended events. It must be called before the machine is used.
	SetArchiving(Archiving)
	// takeDirty appends the events whose seats changed since the last call.
	takeDirty(buf []uint32) []uint32
	// takeChanged appends the events that were created, or whose settings changed, since the last call.
	takeChanged(buf []uint32) []uint32
	// changeCount grows with every change of a checkout, of the feed, or of a venue's integrations. After a restore it may have
	// any value.
	changeCount() uint64
}

// New returns the empty machine of a group. groups is the number of shard groups.
func New(number, groups int) Machine {
	if number == 0 {
		return &Directory{Dir: directory.New(groups)}
	}
	return NewSeats()
}

// Seats is the machine of a shard group. The embedded Group implements most of Machine.
type Seats struct {
	group.Group

	archiving Archiving
}

// NewSeats returns the machine of a shard group without events. It evicts none.
func NewSeats() *Seats {
	m := &Seats{Group: group.New()}
	const never = -1
	m.SetArchiving(Archiving{After: never})
	return m
}

func (m *Seats) takeDirty(buf []uint32) []uint32 { return m.State.TakeDirty(buf) }

func (m *Seats) takeChanged(buf []uint32) []uint32 { return m.Office.TakeChanged(buf) }

func (m *Seats) changeCount() uint64 { return m.State.ChangeCount() }

// Restore replaces the state by a snapshot's, whose ended events go to a new archive.
func (m *Seats) Restore(r io.Reader) error {
	defer m.forgetParsed()
	return m.Group.Restore(r, m.archiving.newArchive(), m.archiving.endedFor())
}

func (m *Seats) Check() error {
	defer m.forgetParsed()
	return m.Group.Check()
}

func (m *Seats) BeginEra(seed [32]byte, at int64) error {
	defer m.forgetParsed()
	return m.Group.BeginEra(seed, at)
}

func (m *Seats) forgetParsed() { m.State.ArchiveTo().ForgetParsed() }

// Directory is the machine of group 0.
type Directory struct {
	Dir *directory.Directory

	archiving Archiving
	archive   frame.Archive // nil: everything stays in memory
}

func (m *Directory) Advance(stamp int64) int64 {
	return m.Dir.Advance(stamp)
}

func (m *Directory) Now() int64 { return m.Dir.Now() }

// Apply applies a command, or refuses it if its API key has been revoked. It returns false if the command is not for the
// directory.
func (m *Directory) Apply(now int64, e *command.Envelope, out *command.Result) bool {
	out.Joined = nil // out is reused, and the directory issues no queue tickets
	if m.Dir.IsRevoked(e.APIKey) {
		*out = command.Refusal(now, apikey.ErrRevoked)
		return directory.Applies(e.Cmd)
	}
	return m.Dir.ApplyFor(e.APIKey, now, e.Cmd, &out.Result)
}

func (m *Directory) BeginEra(seed [32]byte, at int64) error { return m.Dir.Restored(seed, at) }

func (m *Directory) takeDirty(buf []uint32) []uint32 { return buf }

func (m *Directory) takeChanged(buf []uint32) []uint32 { return buf }

func (m *Directory) changeCount() uint64 { return m.Dir.Integrations().Changes }

// Restore reads the snapshot into a new directory, and adopts that only if the snapshot is valid.
func (m *Directory) Restore(r io.Reader) error {
	next := &Directory{Dir: directory.New(m.Dir.Groups())}
	if m.archive != nil {
		next.SetArchiving(m.archiving) // the old archive has nothing of this state
	}
	err := next.read(r)
	if err == nil {
		m.Dir = next.Dir
		m.archive = next.archive
	}
	return err
}

// Check verifies every invariant of the directory. CheckLive does the same.
func (m *Directory) Check() error { return m.Dir.Check() }

func (m *Directory) CheckLive() error { return m.Dir.Check() }
