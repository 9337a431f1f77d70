package directory

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/opcode"
)

// An upgraded cluster has records in chunks, finished entries and pending ones. A snapshot in flight keeps its own texts.
func TestRedactAudit(t *testing.T) {
	d := New(1)
	apply := func(commands ...opcode.Command) {
		for _, c := range commands {
			d.Apply(1, c, new(shard.Result))
		}
	}
	actions := func(l AuditLog) (all []string) {
		for e := range l.Newest() {
			all = append(all, e.Action)
		}
		return all
	}
	apply(&Audit{[]byte("one ann")}, &Audit{[]byte("two bob")}, &BeginAudit{Action: "three ann"}, &EndAudit{Number: 3}, &BeginAudit{Action: "four ann"})
	frozen := d.AuditLog()
	apply(&RedactAudit{1, "one"}, &RedactAudit{2, "longer than before"}, &RedactAudit{3, "three"}, &RedactAudit{4, "four"}, &RedactAudit{5, "five"})
	if got := actions(d.AuditLog()); !slices.Equal(got, []string{"four", "three", "two bob", "one"}) || d.Check() != nil {
		t.Errorf("%q, %v", got, d.Check())
	}
	if got := actions(frozen); !slices.Equal(got, []string{"four ann", "three ann", "two bob", "one ann"}) {
		t.Errorf("the frozen log has %q", got)
	}
}
