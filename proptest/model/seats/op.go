package seats

import (
	"fmt"
	"reflect"
	"regexp"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file has helpers that treat all commands alike, through reflection: to read or replace an idempotency key, and to name a command
// in a message.

// Op is a shard.Command, a *Repeated or an *Offer. It never changes after its creation, so several replicas can apply the same log.
type Op any

// Apply runs a command on the real state machine.
func Apply(s *shard.State, now int64, op Op, out *shard.Result) {
	switch c := op.(type) {
	case *Repeated:
		c.apply(s, now, out)
	case *Offer:
		s.Offer(now, c.Item, c.Holder, c.TTL, out)
	default:
		s.Apply(now, op.(shard.Command), out)
	}
}

// fieldOf returns the address of a command's field; nil if it has none with this name and type.
func fieldOf[T any](op Op, name string) (field *T) {
	if f := reflect.ValueOf(op).Elem().FieldByName(name); f.IsValid() {
		field, _ = f.Addr().Interface().(*T)
	}
	return field
}

// keyOf returns the command's idempotency key; nil if it has no such field.
func keyOf(op Op) *inventory.Key { return fieldOf[inventory.Key](op, "Key") }

// eventOf returns the event that the command's idempotency key belongs to.
func eventOf(op Op) (uint32, bool) {
	if c, ok := op.(*shard.Claim); ok && len(c.Items) > 0 {
		return c.Items[0].Event, true
	}
	if event := fieldOf[uint32](op, "Event"); event != nil && keyOf(op) != nil {
		return *event, true
	}
	return 0, false
}

// withKey returns a copy of the command with another key.
func withKey(op Op, k inventory.Key) Op {
	if keyOf(op) == nil {
		return op
	}
	changed := reflect.New(reflect.TypeOf(op).Elem())
	changed.Elem().Set(reflect.ValueOf(op).Elem())
	*keyOf(changed.Interface()) = k
	return changed.Interface()
}

// zeros matches a long run of zero bytes in a printed array.
var zeros = regexp.MustCompile(`( 0){8,}`)

// show formats a command for a failure message.
func show(op Op) string { return zeros.ReplaceAllString(fmt.Sprintf("%T%+v", op, op), " 0…") }

// commandName returns the type's name without its package, e.g. "Hold" for a *shard.Hold.
func commandName(op Op) string { return reflect.TypeOf(op).Elem().Name() }

// answerName names a result of a command, for the counts of what a run has reached.
func answerName(op string, err error) string { return fmt.Sprintf("%s → %v", op, err) }

// pairName names a provider's report in a state of a checkout, for the counts of what a run has reached.
func pairName(st shard.CheckoutState, w shard.Report) string {
	return fmt.Sprintf("report %d in state %d", w, st)
}
