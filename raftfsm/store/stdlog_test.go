package store

import (
	"log"
	"os"
	"testing"
)

func TestImportLeavesTheStandardLoggerAlone(t *testing.T) {
	if _, isFile := log.Writer().(*os.File); !isFile || log.Flags() != log.LstdFlags {
		t.Errorf("the standard logger writes to a %T, with the flags %d", log.Writer(), log.Flags())
	}
}
