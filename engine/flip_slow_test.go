//go:build slow

package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
)

func TestFlippedBitInEachByteOfSmallFiles(t *testing.T) {
	t.Parallel()
	d := newSmallDirectory(t, engine.LogStoreWAL)
	for name, file := range d.files {
		if len(file.Data) > 512 {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for at := range file.Data {
				d.flip(t, name, at)
			}
		})
	}
}
