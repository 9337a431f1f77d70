package disk

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// fadvise is a variable so that the simulator's kernel can see the call.
var fadvise = unix.Fadvise

func dropCachedFile(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	err = fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED)
	if err != nil && !errors.Is(err, errors.ErrUnsupported) {
		return errors.Join(&os.PathError{Op: "fadvise", Path: path, Err: err}, f.Close())
	}
	return f.Close()
}
