package storetest

import (
	"testing"

	"github.com/usherhq/usher/engine/objectstore"
)

func TestMemory(t *testing.T) {
	Run(t, func(*testing.T) objectstore.Store { return new(Memory) })
}
