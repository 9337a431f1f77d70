package clock

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"sync"
	"time"

	"github.com/usherhq/usher/raftfsm/disk"
)

const (
	FileName      = "time.json"
	timeFileEvery = time.Second

	// SpareSuffix ends the name of a synced copy of the file. If a power loss has torn the file, the copy still limits what the wall
	// clock adds.
	SpareSuffix = ".spare"
	spareEvery  = 5 * time.Minute

	// maxDowntime limits the downtime that Load takes from a wall clock that is not synchronized, and so may be wrong by years. The
	// limit is an hour less than the lifetime of idempotency keys, so a request that was in flight can still be retried safely for
	// an hour.
	maxDowntime = 23 * time.Hour
	// synchronizedWithin is how long after the boot a time service may take to set the clock.
	synchronizedWithin = time.Minute
)

var crcTable = crc32.MakeTable(crc32.Castagnoli)

// File is what a node saves about a group's time for its next start.
type File struct {
	Logical  int64         `json:"logical"` // unix milliseconds of the group's time
	Index    uint64        `json:"index"`   // the last log entry that was applied, and so was on disk, at that time
	BootID   string        `json:"boot_id"`
	BootTime time.Duration `json:"boottime"` // nanoseconds since boot
	Wall     int64         `json:"wall"`     // unix milliseconds
	Sum      uint32        `json:"crc32c"`   // CRC-32C of the other fields
}

func (f File) sum() uint32 {
	f.Sum = 0
	raw, err := json.Marshal(f)
	if err != nil {
		panic(err)
	}
	return crc32.Checksum(raw, crcTable)
}

// Encode returns the file's bytes, with a new checksum.
func (f File) Encode() ([]byte, error) {
	f.Sum = f.sum()
	raw, err := json.Marshal(f)
	return append(raw, '\n'), err
}

// ReadFile reads path. The error is disk.ErrDamaged for a corrupt file and os.ErrNotExist for a missing one.
//
// This node's log or snapshot must extend at least to the file's Index. If it does not, acknowledged entries are lost.
// raft-wal loses them silently when a bit flips in a frame header of the last segment.
func ReadFile(path string) (File, error) {
	var f File
	raw, err := os.ReadFile(path)
	if err != nil {
		return f, err
	}
	if err := json.Unmarshal(raw, &f); err != nil {
		return File{}, fmt.Errorf("%w: %s: %w", disk.ErrDamaged, path, err)
	}
	if f.Sum != f.sum() {
		return File{}, fmt.Errorf("%w: %s fails its checksum", disk.ErrDamaged, path)
	}
	return f, nil
}

// Load returns the unix milliseconds at which to start a group's clock: the saved time plus the downtime. After a reboot, the
// wall clock measures that, up to maxDowntime unless it is synchronized. Without a usable file or spare copy, the result is the wall clock's time.
func Load(path string, c Clock) int64 {
	f, err := ReadFile(path)
	if errors.Is(err, disk.ErrDamaged) {
		f, err = ReadFile(path + SpareSuffix)
	}
	if err != nil {
		return c.Wall().UnixMilli()
	}
	return f.Logical + f.downtime(c).Milliseconds()
}

func (f File) downtime(c Clock) time.Duration {
	bootID, since := c.Boot()
	if bootID != "" && bootID == f.BootID {
		return max(0, since-f.BootTime)
	}

	// The group's time would take a thousand times as long to make up for what is not counted here.
	passed := func() time.Duration { return max(0, c.Wall().Truncate(time.Millisecond).Sub(time.UnixMilli(f.Wall))) }
	if passed() > maxDowntime && !awaitSynchronized(c) {
		return min(passed(), maxDowntime)
	}
	return passed()
}

// awaitSynchronized reports whether a time service has set the wall clock. Just after the boot, it waits for that.
func awaitSynchronized(c Clock) bool {
	served, canTell := c.(interface{ Synchronized() bool })
	if !canTell {
		return false
	}
	for !served.Synchronized() {
		if bootID, since := c.Boot(); bootID == "" || since >= synchronizedWithin {
			return false
		}
		time.Sleep(time.Second)
	}
	return true
}

// Keeper writes a group's time beside its log about once a second.
//
// It does not fsync each write, because a file that is some minutes old does no harm: Load adds the time since, and the log must
// reach the old Index too. A torn file fails its checksum.
type Keeper struct {
	path    string
	clock   Clock
	logical *Logical
	applied func() uint64
	onErr   func(error)

	spareDue time.Time // used only by the goroutine

	stop chan struct{}
	done chan struct{}
	once sync.Once
	err  error // of the last write; read it only after done is closed
}

// NewKeeper starts the goroutine that writes path; Close ends it. applied returns the index of the last entry
// applied. onErr (may be nil) is called from that goroutine with the error of each failed write.
func NewKeeper(path string, c Clock, l *Logical, applied func() uint64, onErr func(error)) *Keeper {
	k := &Keeper{
		path: path, clock: c, logical: l, applied: applied, onErr: onErr,
		stop: make(chan struct{}), done: make(chan struct{}),
	}
	go k.run()
	return k
}

// Close writes the file a last time, durably, and ends the goroutine.
func (k *Keeper) Close() error {
	k.once.Do(func() { close(k.stop) })
	<-k.done
	return k.err
}

func (k *Keeper) run() {
	defer close(k.done)
	tick := time.NewTicker(timeFileEvery)
	defer tick.Stop()
	for {
		select {
		case <-k.stop:
			k.err = k.write(k.path, true)
			return
		case <-tick.C:
			if err := k.refresh(); err != nil && k.onErr != nil {
				k.onErr(err)
			}
		}
	}
}

// refresh writes the file. At its first call, and then every spareEvery, it also writes the spare copy and syncs both. Otherwise
// a power loss could bring back the previous run's file, which may be older than maxDowntime, and the group's time would fall
// behind.
func (k *Keeper) refresh() error {
	if time.Now().Before(k.spareDue) {
		return k.write(k.path, false)
	}
	if err := k.write(k.path+SpareSuffix, true); err != nil {
		return err
	}
	if err := k.write(k.path, true); err != nil {
		return err
	}
	k.spareDue = time.Now().Add(spareEvery)
	return nil
}

func (k *Keeper) write(path string, durable bool) error {
	bootID, since := k.clock.Boot()
	f := File{
		Index: k.applied(), Logical: k.logical.Now(), // the index first, so that Logical is not from before that entry
		BootID: bootID, BootTime: since, Wall: k.clock.Wall().UnixMilli(),
	}
	raw, err := f.Encode()
	if err != nil {
		return err
	}
	return disk.ReplaceFile(path, raw, durable)
}
