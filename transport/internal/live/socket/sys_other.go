//go:build !linux

package socket

import "errors"

// On other systems, each socket's reader waits in a read, and all writes go through package net.
const canPoll = false

type events struct{}

func newEvents() (*events, error)               { return nil, errors.ErrUnsupported }
func (*events) arm(uintptr, uint64, bool) error { return errors.ErrUnsupported }
func (*events) run(func(uint64))                {}
func (*events) close()                          {}

func sendNow(uintptr, []byte) int { return 0 }
