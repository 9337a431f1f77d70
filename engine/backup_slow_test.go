//go:build slow

package engine_test

import (
	"fmt"
	"io"
	"testing"

	"github.com/usherhq/usher/engine"
)

// TestBackupCutsNoReservation makes backups while holds over three groups are made, extended, booked,
// released, cancelled, and abandoned by coordinators that crash. It restores each backup and lets Usher
// finish what was left open. Then every seat must have the same state on all three nights, and all groups
// must agree with the bundle's home group.
func TestBackupCutsNoReservation(t *testing.T) {
	t.Parallel()
	backups, clock := backupsOfABusyEngine(t, 5, func(e *engine.Engine, w io.Writer) error { return e.Backup(t.Context(), w) })
	for i, raw := range backups {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			for _, p := range partlySoldStays(t, raw, clock) {
				t.Error(p)
			}
		})
	}
}
