// Package frametest provides an archive for tests.
package frametest

import (
	"bytes"
	"errors"

	"github.com/usherhq/usher/shard/frame"
)

// ErrFails is the error that an Archive returns while its field Fails is set.
var ErrFails = errors.New("the archive's disk has failed")

// Archive is a frame.Archive in memory, without compression or cache.
type Archive struct {
	Fails bool // nothing can be stored or read
	Loads int  // how often data was decompressed or parsed
}

// Store implements frame.Archive.
func (a *Archive) Store(data []byte) (frame.Stored, error) { return a.Adopt(data) }

// Adopt implements frame.Archive.
func (a *Archive) Adopt(block []byte) (frame.Stored, error) {
	if a.Fails {
		return nil, ErrFails
	}
	return &stored{a, bytes.Clone(block)}, nil
}

// InMemory implements frame.Archive.
func (*Archive) InMemory() frame.Archive { return new(Archive) }

// ForgetParsed implements frame.Archive.
func (*Archive) ForgetParsed() {}

type stored struct {
	in   *Archive
	data []byte
}

func (s *stored) Block() ([]byte, error) {
	if s.in.Fails {
		return nil, ErrFails
	}
	return s.data, nil
}

func (s *stored) Load() ([]byte, error) {
	s.in.Loads++
	return s.Block()
}

func (s *stored) Parsed(parse func([]byte) (any, error)) (any, error) {
	data, err := s.Load()
	if err != nil {
		return nil, err
	}
	return parse(data)
}

func (*stored) Pin(func([]byte) (any, error)) func() { return func() {} }
