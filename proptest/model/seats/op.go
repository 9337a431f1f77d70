package seats

import (
	"fmt"
	"reflect"
	"regexp"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Op is a shard.Command, a *Repeated or an *Offer. It never changes after its creation, so several replicas can apply the same log.
type Op any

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

// fieldOf returns nil if op has no field with this name and type.
func fieldOf[T any](op Op, name string) (field *T) {
	if f := reflect.ValueOf(op).Elem().FieldByName(name); f.IsValid() {
		field, _ = f.Addr().Interface().(*T)
	}
	return field
}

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

func withKey(op Op, k inventory.Key) Op {
	if keyOf(op) == nil {
		return op
	}
	changed := reflect.New(reflect.TypeOf(op).Elem())
	changed.Elem().Set(reflect.ValueOf(op).Elem())
	*keyOf(changed.Interface()) = k
	return changed.Interface()
}

var zeros = regexp.MustCompile(`( 0){8,}`)

func show(op Op) string { return zeros.ReplaceAllString(fmt.Sprintf("%T%+v", op, op), " 0…") }

func commandName(op Op) string { return reflect.TypeOf(op).Elem().Name() }

func answerName(op string, err error) string { return fmt.Sprintf("%s → %v", op, err) }

func pairName(st shard.CheckoutState, w shard.Report) string {
	return fmt.Sprintf("report %d in state %d", w, st)
}
