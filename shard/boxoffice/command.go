package boxoffice

import (
	"fmt"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

// MaxCommand is the most bytes that the fields of a command take. Longer lists are sent in several commands.
const MaxCommand = 96 << 10

// Command is a change that the office makes. Its type is one of those in the table commands.
type Command interface {
	fields.Value
	// Number returns the number of the command's kind in the log. It never changes its meaning.
	Number() uint8
	apply(o *Office, now int64, out *shard.Result)
}

// commands makes an empty command of each kind.
var commands = []func() Command{
	func() Command { return new(Step) },
	func() Command { return new(ChangeEvent) },
	func() Command { return new(CancelEvent) },
	func() Command { return new(EndEvents) },
	func() Command { return new(ChangeChart) },
	func() Command { return new(MoveBooking) },
	func() Command { return new(CancelPlaces) },
	func() Command { return new(PayOrder) },
	func() Command { return new(ChangeOrder) },
	func() Command { return new(ImportBookings) },
	func() Command { return new(JoinWaitlist) },
	func() Command { return new(LeaveWaitlist) },
	func() Command { return new(GiveBack) },
	func() Command { return new(TakeBack) },
	func() Command { return new(CheckIn) },
	func() Command { return new(UndoCheckIn) },
}

var byNumber = func() (all [256]func() Command) {
	for _, empty := range commands {
		all[empty().Number()] = empty
	}
	return all
}()

// Apply applies a command at the time now. out must be empty.
func (o *Office) Apply(now int64, c Command, out *shard.Result) { c.apply(o, now, out) }

// Read reads a command of the kind with this number.
func Read(number uint8, data []byte) (Command, error) {
	empty := byNumber[number]
	if empty == nil {
		return nil, fmt.Errorf("%w: the office has no command %d", fields.ErrDamaged, number)
	}
	c := empty()
	return c, fields.Read(data, c)
}

// Number is the number of the command.
func (*Step) Number() uint8 { return 1 }

// Fields lists the fields of the command.
func (c *Step) Fields(f *fields.Fields) { f.U32(&c.Limit) }

// key lists an idempotency key.
func key(f *fields.Fields, k *inventory.Key) {
	f.Raw(k.Hash[:])
	f.Raw(k.Print[:])
}
