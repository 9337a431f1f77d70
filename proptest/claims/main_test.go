package claims

import (
	"os"
	"testing"

	"github.com/usherhq/usher/proptest/chance"
)

func TestMain(m *testing.M) { os.Exit(chance.Main(m)) }
