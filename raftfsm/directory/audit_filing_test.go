package directory

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/audit"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

func filingOf(origin, sequence uint64, result string) AuditFiling {
	return AuditFiling{ID: audit.ID{Origin: origin, Sequence: sequence}, Action: fmt.Sprint(origin, "/", sequence), Result: result}
}

// throughSnapshot returns a directory with the audit log of d, which it encodes and decodes.
func throughSnapshot(t rapid.TB, d *Directory) *Directory {
	next := New(1)
	for _, c := range d.AuditLog().Commands() {
		op := c.Op()
		data, err := new(fields.Fields).Encode(nil, c, op.Number)
		read := op.New()
		if err == nil {
			_, err = new(fields.Fields).Decode(data, read, op.Number)
		}
		if origin, ok := read.(*AuditOrigin); ok && err == nil {
			err = next.RestoreAuditOrigin(origin)
		} else if err == nil {
			err = next.RestoreAuditEntries(read.(*AuditEntries))
		}
		if err != nil || len(data) > opcode.MaxBytes {
			t.Fatalf("%T of %d bytes: %v", c, len(data), err)
		}
	}
	return next
}

// Copies arrive in any order and any number of times, with snapshots in between.
func TestEachEntryIsFiledOnce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := New(1)
		results := map[string]string{}
		t.Repeat(map[string]func(*rapid.T){
			"file": func(t *rapid.T) {
				filing := filingOf(rapid.Uint64Range(1, 2).Draw(t, "origin"), rapid.Uint64Range(0, 7).Draw(t, "sequence"), "")
				if rapid.Bool().Draw(t, "ended") {
					filing.Result = "result of " + filing.Action
				}
				_, known := results[filing.Action]
				if unfiled := d.UnfiledAudit([]*audit.Entry{&filing.Entry}); known != (len(unfiled) == 0) {
					t.Fatalf("%s is known: %t, but unfiled are %v", filing.Action, known, unfiled)
				}
				d.Apply(1, &FileAudit{[]AuditFiling{filing}}, new(shard.Result))
				results[filing.Action] = max(results[filing.Action], filing.Result)
			},
			"snapshot": func(t *rapid.T) { d = throughSnapshot(t, d) },
			"": func(t *rapid.T) {
				got := map[string]string{}
				for e := range d.AuditLog().Newest() {
					got[e.Action] = e.Result
				}
				if !reflect.DeepEqual(got, results) || int(d.audit.last) != len(results) {
					t.Fatalf("the log has %d entries %v, want %v", d.audit.last, got, results)
				}
			},
		})
	})
}

func TestFiledIDsStaySmall(t *testing.T) {
	d := New(1)
	file := func(origin, sequence uint64) {
		d.Apply(1, &FileAudit{[]AuditFiling{filingOf(origin, sequence, "{}")}}, new(shard.Result))
	}
	for odd := range uint64(2) {
		for n := range uint64(rangesInCommand + 1) {
			file(1, 2*n+odd)
		}
		d = throughSnapshot(t, d)
	}
	for origin := range uint64(2 * maxOrigins) {
		file(2+origin, 1)
		file(1, 0)
	}
	want := AuditOrigin{1, []SequenceRange{{0, 2*rangesInCommand + 1}}}
	if filed := d.audit.filed; len(filed) != maxOrigins || !reflect.DeepEqual(filed[maxOrigins-1], want) {
		t.Errorf("there are %d origins, and the last is %v", len(filed), filed[len(filed)-1])
	}
}

func TestFileAuditsFit(t *testing.T) {
	for _, size := range []int{1, 40, audit.MaxAction} {
		filings := make([]AuditFiling, 2*maxFilings)
		for i := range filings {
			filings[i] = filingOf(1, uint64(i), strings.Repeat("r", 2*size))
			filings[i].Action = strings.Repeat("a", size)
		}
		var all []AuditFiling
		for _, c := range FileAudits(filings) {
			if data, err := new(fields.Fields).Encode([]byte{c.Op().Number}, c, 0); err != nil || len(data) > opcode.MaxBytes {
				t.Fatalf("a command has %d bytes: %v", len(data), err)
			}
			all = append(all, c.(*FileAudit).Entries...)
		}
		if !reflect.DeepEqual(all, filings) {
			t.Errorf("the commands have %d of %d entries, or in another order", len(all), len(filings))
		}
	}
}

func TestAuditTextIsThatOfEncodingJSON(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var r AuditRecord
		text := rapid.OneOf(rapid.StringN(0, 5, -1), rapid.StringMatching(`[\x00-\x7f]{0,3}`), rapid.Just("\xff"))
		for _, field := range reflect.ValueOf(&r).Elem().Fields() {
			if field.Kind() == reflect.String {
				field.SetString(text.Draw(t, "text"))
			}
		}
		r.Of = rapid.Uint32().Draw(t, "of")
		r.Status = rapid.IntRange(0, 599).Draw(t, "status")
		for _, record := range []AuditRecord{r, {}} {
			if want, _ := json.Marshal(record); record.Text() != string(want) {
				t.Fatalf("%s, want %s", record.Text(), want)
			}
		}
	})
}
