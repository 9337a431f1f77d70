//go:build slow

package season

import (
	"os"
	"testing"

	"github.com/usherhq/usher/proptest/process"
)

func TestMain(m *testing.M) { os.Exit(process.Main(m)) }
