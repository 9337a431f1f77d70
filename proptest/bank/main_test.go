//go:build slow

package bank

import (
	"os"
	"testing"

	"github.com/usherhq/usher/proptest/process"
)

func TestMain(m *testing.M) { os.Exit(process.Main(m)) }
