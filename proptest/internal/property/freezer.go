package property

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
)

func Snapshot(frozen io.WriterTo) ([]byte, error) {
	var b bytes.Buffer
	n, err := frozen.WriteTo(&b)
	if err == nil && n != int64(b.Len()) {
		err = fmt.Errorf("the snapshot reports %d bytes, but has %d", n, b.Len())
	}
	return b.Bytes(), err
}

// Freezer checks that later commands do not leak into a frozen state, the copy from which a snapshot is written.
type Freezer struct {
	frozen []io.WriterTo
	want   [][]byte
}

// Keep takes two frozen copies of one state. It writes the first now, and leaves the second for Thaw.
func (f *Freezer) Keep(now, later io.WriterTo) error {
	want, err := Snapshot(now)
	f.frozen, f.want = append(f.frozen, later), append(f.want, want)
	return err
}

// Thaw writes the frozen states, and checks that they have not changed.
func (f *Freezer) Thaw() error {
	for i, frozen := range f.frozen {
		if got, err := Snapshot(frozen); err != nil || !bytes.Equal(got, f.want[i]) {
			return cmp.Or(err, errors.New("a frozen state must not change, but it now writes other bytes"))
		}
	}
	*f = Freezer{}
	return nil
}
