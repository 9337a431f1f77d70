package cli

import (
	"strings"
	"testing"
)

func TestCSVIsChangedOnlyOnATerminal(t *testing.T) {
	const file = "name\r\nä\x1b[2J\u202e\r\n"
	for terminal, want := range map[bool]string{false: file, true: "name\nä\ufffd[2J\ufffd\n"} {
		var out strings.Builder
		to := &Term{Out: &Output{w: &out, terminal: terminal}}
		if err := to.Copy(strings.NewReader(file), "text/csv"); err != nil || out.String() != want {
			t.Errorf("got %q, %v; want %q", &out, err, want)
		}
	}
}
