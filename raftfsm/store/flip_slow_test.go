//go:build slow

package store

import "testing"

func TestFlippedBitInEachByteOfLogAndVote(t *testing.T) { flipLogAndVote(t, 1) }
