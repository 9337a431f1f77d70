//go:build slow

package payments

import (
	"os"
	"testing"

	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/raftfsm/testkit"
)

func TestMain(m *testing.M) {
	testkit.Waiting(3)
	os.Exit(process.Main(m))
}
