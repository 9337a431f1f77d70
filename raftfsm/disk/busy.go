package disk

import (
	"os"
	"time"
)

const busyFor = 2 * time.Second

// RetryBusy calls op, which opens, renames or removes a file. Windows refuses that while the file is open elsewhere, as in a
// virus scanner, so there op is retried for up to two seconds.
func RetryBusy(op func() error) error { return retry(op, isBusy) }

func retry(op func() error, busy func(error) bool) error {
	err := op()
	backoff := time.Millisecond
	for waited := time.Duration(0); busy(err) && waited < busyFor; {
		time.Sleep(backoff)
		waited += backoff
		backoff = min(2*backoff, 50*time.Millisecond)
		err = op()
	}
	return err
}

// Rename is os.Rename with RetryBusy. The caller must have closed both files.
func Rename(from, to string) error { return RetryBusy(func() error { return os.Rename(from, to) }) }

// Remove is os.Remove with RetryBusy. The caller must have closed the file.
func Remove(path string) error { return RetryBusy(func() error { return os.Remove(path) }) }
