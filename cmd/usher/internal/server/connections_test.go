package server

import (
	"testing"

	"github.com/usherhq/usher/transport"
)

func TestLimitsWithinFiles(t *testing.T) {
	t.Parallel()
	for files, want := range map[int][3]int{
		256: {128, 112, 56}, 1024: {512, 448, 224}, 20_000: {18_000, 15_750, 0}, filesWanted: {58_000, 50_000, 0}, 65_536: {63_536, 50_000, 0},
	} {
		l := limitsWithin(files, transport.Limits{})
		if got := [3]int{l.OpenFiles, l.Connections, l.Callers.AddressSockets}; got != want {
			t.Errorf("%d files: callers, websockets and those of an address are %v, want %v", files, got, want)
		}
	}
	if l := limitsWithin(1024, transport.Limits{Callers: transport.CallerLimits{AddressSockets: -1}}); l.Callers.AddressSockets != -1 {
		t.Errorf("the operator's limit became %d", l.Callers.AddressSockets)
	}
}
