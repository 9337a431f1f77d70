package bootstrap

import (
	"testing"

	"github.com/usherhq/usher/raftfsm/testkit"
)

func TestMain(m *testing.M) {
	testkit.Waiting(8)
	m.Run()
}
