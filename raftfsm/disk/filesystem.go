package disk

import "github.com/usherhq/usher/raftfsm/syserr"

// The reasons for a failed write that WhyFull returns.
const (
	Full     = "full"
	Quota    = "quota"
	ReadOnly = "read-only"
)

// FileSystem is the size and free space of a file system.
type FileSystem struct {
	Free, Total        uint64 // bytes
	FreeInodes, Inodes uint64 // Inodes is 0 where there is no limit
}

// WhyFull returns Full, Quota or ReadOnly if a write failed for that reason, else "".
func WhyFull(err error) string {
	switch {
	case syserr.DiskFull(err):
		return Full
	case syserr.OverQuota(err):
		return Quota
	case syserr.ReadOnly(err):
		return ReadOnly
	}
	return ""
}
