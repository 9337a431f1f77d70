package server

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport"
)

const (
	backupEvery = 24 * time.Hour
	// backupLag is how far a continuous backup may be behind. It is above the usual two seconds, to allow for a failover.
	backupLag = 10 * time.Second
)

func checkBackup(f *nodeFacts) transport.Finding {
	const id, do = "backup", "Start every node with --backup-to URL, or run usher backup --out FILE every hour and keep an encrypted copy off site."
	switch {
	case f.Isolated && f.Backup.Conflict:
		return shouldDo(id, "Nothing is backed up: this isolated copy leaves --backup-to alone, because it may be the original's.", "To rehearse the backup too, restore with --isolated, and give --backup-to an empty location.")
	case f.Backup.Enabled:
		return checkContinuousBackup(id, f)
	case f.Unknown[id] != nil:
		return cannotTell(id, fmt.Sprintf("The time of the last backup could not be read: %v", f.Unknown[id]), do)
	case f.LastBackup.IsZero():
		return shouldDo(id, "The audit log records no backup.", do)
	case f.Now.Sub(f.LastBackup) > backupEvery:
		return shouldDo(id, fmt.Sprintf("The last backup was made on %s. What was sold since would be lost with the disks.", when(f.LastBackup)), do)
	}
	return checkPassed(id, fmt.Sprintf("The last backup was made on %s. The node does not know whether it is kept.", when(f.LastBackup)))
}

func checkContinuousBackup(id string, f *nodeFacts) transport.Finding {
	backup := &f.Backup

	// The lag is rounded up, so that 0.0 appears only if the backup is complete. Operators who move a cluster to another region
	// wait for 0.0 before they shut down the old one.
	status := fmt.Sprintf("The continuous backup is %.1f s behind.", math.Ceil(backup.Lag.Seconds()*10)/10)
	cause := ""
	if backup.Error != "" {
		cause = " It fails: " + backup.Error
	}
	const repair = "Check the store, its credentials and --backup-to on every node. The backup catches up once a node can write to the store."
	const findCause = "The log of the node that shipped has the cause. Make sure that nothing else changes or deletes objects there."
	gaps := backup.Gaps
	if len(gaps) > 0 {
		status += " It has gaps, which cannot be restored: " + listGaps(gaps) + "."
	}

	switch {
	case backup.Conflict:
		return mustDo(id, "Nothing is backed up: --backup-to has the backup of another cluster, such as the one that this was restored from.", "Start every node with an empty location in --backup-to, such as a new prefix.")
	case !backup.Restorable && backup.Error != "":
		return mustDo(id, "No complete continuous backup is known. "+status+cause, repair)
	case !backup.Restorable && len(gaps) > 0:
		return mustDo(id, status, "Wait until the new snapshots are uploaded. "+findCause)
	case !backup.Restorable:
		return shouldDo(id, "The first continuous backup is not complete yet. "+status, "Wait until the snapshots are uploaded, and run usher doctor again.")
	case backup.Lag > backupLag, backup.Error != "":
		return shouldDo(id, status+" What was sold in that time would be lost with the disks."+cause, repair)
	case len(gaps) > 0:
		return shouldDo(id, fmt.Sprintf("%s All other moments since %s can be.", status, when(backup.Oldest)), findCause+" A gap is listed until the retention time has passed.")
	}
	return checkPassed(id, fmt.Sprintf("%s Any moment since %s can be restored.", status, when(backup.Oldest)))
}

// listGaps formats the gaps, rounded outwards to seconds, so that each printed time is valid for usher restore --at.
func listGaps(gaps []engine.BackupGap) string {
	var all []string
	for _, g := range gaps {
		to := "now"
		if !g.To.IsZero() {
			to = g.To.Add(time.Second - time.Nanosecond).UTC().Format(time.RFC3339)
		}
		all = append(all, g.From.Add(-time.Nanosecond).UTC().Format(time.RFC3339)+" to "+to)
	}
	return strings.Join(all, ", ")
}

func checkBackupLocation(f *nodeFacts) transport.Finding {
	const id = "backup_location"
	switch {
	case f.BackupDir == "":
		return noFinding
	case f.Unknown[id] != nil:
		return cannotTell(id, fmt.Sprintf("The file system of the continuous backup could not be read: %v", f.Unknown[id]), "Check that it is not that of the data.")
	case f.BackupOnDataDisk:
		return shouldDo(id, "The continuous backup is on the same file system as the data, and would be lost with it.", "Give --backup-to a bucket, or a directory on another machine.")
	case f.Cluster != nil && len(f.voters()) > 1:
		return cannotTell(id, fmt.Sprintf("The node does not know whether %s is the same directory on all nodes. They take turns writing to it.", f.BackupDir), "Check that it is a shared file system.")
	}
	return checkPassed(id, "The continuous backup is on another file system than the data.")
}

func checkBackupEncryption(f *nodeFacts) transport.Finding {
	const id = "backup_encryption"
	switch {
	case !f.Backup.Enabled:
		return noFinding
	case !f.BackupEncrypted:
		return shouldDo(id, "The continuous backup is not encrypted: whoever can read the store has all bookings and signing keys.", "Start every node with --backup-public-key, from age-keygen.")
	}
	return checkPassed(id, "The continuous backup is encrypted.")
}

func checkIsolation(f *nodeFacts) transport.Finding {
	if !f.Isolated {
		return noFinding
	}
	return mustDo("isolated", "This is an isolated copy, which sends no mail or webhooks and calls no payment provider.", "To sell, restore the original's backup with --replace. Unless this copy was made with --isolated, usher cluster recover --live also makes it live.")
}
