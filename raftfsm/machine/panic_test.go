package machine

import (
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/shard/frame"
)

const personal = "ada@example.org"

// brittle is an archive and a frozen state that panic with personal data.
type brittle struct{ lost }

func (brittle) Store([]byte) (frame.Stored, error) { panic(personal) }
func (brittle) WriteTo(io.Writer) (int64, error)   { panic(errors.New(personal)) }

func TestPanicWhileWritingIsOnlyAnError(t *testing.T) {
	f, halted, now := endedNight(t, Archiving{After: time.Hour})
	f.Change(func(m Machine) { m.(*Seats).State.SetArchive(brittle{}) })
	_, archiving := f.ArchiveEnded(now)
	_, writing := (&Frozen{State: brittle{}}).WriteTo(io.Discard)
	for _, err := range []error{archiving, writing} {
		if err == nil || !strings.Contains(err.Error(), "machine.brittle.") || strings.Contains(err.Error(), personal) {
			t.Errorf("%v, want the function and not the value", err)
		}
	}
	if holder, err := owner(t, f); holder != "ann" || err != nil || *halted != nil {
		t.Errorf("afterwards the holder is %q: %v, %v", holder, err, *halted)
	}
}
