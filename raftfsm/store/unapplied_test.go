package store

import "testing"

func open(t *testing.T, dir string, last, term uint64) *Unapplied {
	t.Helper()
	r, err := OpenUnapplied(dir, last, term)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// sure notes a panic, and reports whether the replica is sure that it never applied the entry.
func sure(t *testing.T, r *Unapplied, index, term uint64) bool {
	t.Helper()
	if err := r.Panicked(index, term); err != nil {
		t.Fatal(err)
	}
	return r.Doubt(index) == ""
}

func TestOnlyEntriesAfterTheStartAreSure(t *testing.T) {
	for _, c := range []struct {
		index, term uint64
		want        bool
	}{{9, 2, false}, {10, 3, false}, {11, 3, true}, {10, 4, true}} { // the last has replaced an uncommitted entry
		dir := t.TempDir()
		if got := sure(t, open(t, dir, 10, 3), c.index, c.term); got != c.want {
			t.Errorf("%+v: sure %v", c, got)
		}
		if got := sure(t, open(t, dir, 20, 5), c.index, c.term); got != c.want {
			t.Errorf("%+v: sure %v after a restart", c, got)
		}
	}
}

// TestPartlyFixedBinary: it applies the entry that panicked, and panics at the next.
func TestPartlyFixedBinary(t *testing.T) {
	dir := t.TempDir()
	sure(t, open(t, dir, 10, 1), 11, 1)
	r := open(t, dir, 13, 1)
	for index := uint64(1); index <= 11; index++ {
		if err := r.Applied(index); err != nil {
			t.Fatal(err)
		}
	}
	if !sure(t, r, 12, 1) || sure(t, open(t, dir, 13, 1), 11, 1) || !sure(t, open(t, dir, 13, 1), 12, 1) {
		t.Error("entry 11 was applied, and entry 12 never")
	}
}
