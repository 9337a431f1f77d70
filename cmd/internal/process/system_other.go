//go:build !linux

package process

import (
	"errors"
	"os"
	"syscall"
	"time"
)

// Supported is false, so none of the functions below is called. system_linux.go explains them.
const Supported = false

func childAttributes(syscall.Signal, bool) (*syscall.SysProcAttr, error) { return nil, nil }

func chownUnprivileged(string) error                       { return errors.ErrUnsupported }
func isInMemory(string) bool                               { return false }
func cpuTime(int) (time.Duration, error)                   { return 0, errors.ErrUnsupported }
func SocketPair(string) (ours, theirs *os.File, err error) { return nil, nil, errors.ErrUnsupported }
func ChoosePortLate(_, _ string, _ syscall.RawConn) error  { return errors.ErrUnsupported }
