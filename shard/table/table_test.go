package table

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/usherhq/usher/shard/frame"
)

// note is a record that may be forgotten at the time that it is.
type note int64

func (r *note) Sum(n uint32) uint64   { return uint64(*r) * uint64(n) }
func (r *note) KeptUntil() int64      { return int64(*r) }
func (r *note) Write(f *frame.Writer) { f.I64(int64(*r)) }

// notes returns a table of two and a half pages, in which record n is n.
func notes() *Table[note, *note] {
	t := &Table[note, *note]{Due: forever}
	for range 2*RecordsInPage + RecordsInPage/2 {
		n := Add(t, 1)
		Put(t, n, note(n), 1)
	}
	return t
}

func TestFrozenTableStaysAsItWas(t *testing.T) {
	table := notes()
	frozen := Freeze(table)
	Put(table, 3, 99, 2)
	Put(table, Add(table, 2), 1, 2)
	if *frozen.Get(3) != 3 || frozen.Get(table.Last) != nil || *table.Get(3) != 99 {
		t.Errorf("record 3 is %d, and %d in the frozen table", *table.Get(3), *frozen.Get(3))
	}
	if err := errors.Join(Check(&table.Untyped), Check(&frozen.Untyped)); err != nil {
		t.Error(err)
	}
}

func TestOnlyFullPagesAreForgotten(t *testing.T) {
	table := notes()
	dropped := 0
	count := func(uint32, *note) { dropped++ }
	if Forget(table, RecordsInPage-1, 9, count) != 0 || table.Due != RecordsInPage {
		t.Errorf("%d records were forgotten before the last one of a page may be; due at %d", dropped, table.Due)
	}
	if pages := Forget(table, 1000, 9, count); pages != 2 || dropped != 2*RecordsInPage || table.Get(1) != nil || table.Get(table.Last) == nil {
		t.Errorf("%d pages with %d records were forgotten", pages, dropped)
	}

	var b bytes.Buffer
	w := frame.NewWriter(&b)
	Write(&table.Untyped, w, 1)
	w.Begin(2)
	w.End()
	r := frame.NewReader(&b, 1<<20, errors.New("corrupt"))
	again := &Table[note, *note]{Last: table.Last, Due: forever}
	next := Read(again, r, 1, 1, func(_ uint32, n *note) { *n = note(r.I64()) })
	if err := errors.Join(r.Err, Check(&again.Untyped)); err != nil || next != 2 || again.Sum != table.Sum || again.Get(1) != nil {
		t.Errorf("read again: %v, with the sum %d of %d", err, again.Sum, table.Sum)
	}
}

// Check computes each page's due time from all its records.
func TestDueFollowsEveryPut(t *testing.T) {
	table := notes()
	rng := rand.New(rand.NewPCG(1, 2))
	for i := range 5000 {
		until := note(1 + rng.IntN(1+i%200))
		if rng.IntN(100) == 0 {
			until = forever
		}
		n := 1 + rng.Uint32N(table.Last)
		if i%100 == 0 {
			n = Add(table, 1)
		}
		Put(table, n, until, 1)
		if err := Check(&table.Untyped); err != nil {
			t.Fatalf("put %d: %v", i, err)
		}
	}
}
