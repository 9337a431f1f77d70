package cli

import "testing"

func TestCounted(t *testing.T) {
	got := [...]string{Counted(1, "address"), Counted(2, "address"), Counted(0, "seat")}
	if got != [...]string{"1 address", "2 addresses", "0 seats"} {
		t.Errorf("got %q", got)
	}
}
