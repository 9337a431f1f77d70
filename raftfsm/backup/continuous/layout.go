package continuous

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// These constants name the objects in a location. HIGH and LOW are the hexadecimal digits of maxSeq minus the segment's number.
// WRITER and PREVIOUS identify who uploaded the segment and the one before it. Every restore must repeat the erasures of personal
// data.
//
//	owner/CLUSTER                             the cluster that writes here
//	checkpoints/ID-TIME                       a manifest
//	base/ID/GROUP-PART                        the checkpoint's states
//	log/RUN/HIGH/LOW-TIME-WRITER-PREVIOUS     a segment; RUN is the ID of the run's first checkpoint
//	gaps/FROM-TO                              moments that cannot be restored
//	erasures/NAME                             an erasure; never deleted
//	records/NAME                              what an erasure has found, or the revocation of a key; never deleted
//
// No name is ever written with two different contents, so two nodes that both believe that they should upload do no harm.
const (
	ownerDir      = "owner/"
	checkpointDir = "checkpoints/"
	baseDir       = "base/"
	logDir        = "log/"
	gapDir        = "gaps/"
	ErasureDir    = "erasures/"
	RecordDir     = "records/"

	timeLayout = "20060102T150405.000Z"
	// maxSeq bounds the segments of a run. Names count down from it, so that a list begins with the newest.
	maxSeq = 1<<40 - 1
)

func randomName() string {
	var b [4]byte
	rand.Read(b[:])
	return hex.EncodeToString(b[:])
}

// checkpointID names one attempt at a checkpoint. IDs sort by their number. A new ID's number is one more than that of the
// location's latest checkpoint.
type checkpointID string

func newCheckpointID(number uint64) checkpointID {
	return checkpointID(fmt.Sprintf("%010d-%s", number, randomName()))
}

// number returns 0 for an ID that is malformed or empty.
func (id checkpointID) number() uint64 {
	digits, _, _ := strings.Cut(string(id), "-")
	n, _ := strconv.ParseUint(digits, 10, 63)
	return n
}

// checkpointName is the name of a manifest.
type checkpointName struct {
	id checkpointID
	at time.Time // the first moment that the checkpoint can restore
}

func (c checkpointName) String() string {
	return checkpointDir + string(c.id) + "-" + c.at.UTC().Format(timeLayout)
}

func parseCheckpointName(name string) (c checkpointName, ok bool) {
	rest := strings.TrimPrefix(name, checkpointDir)
	dash := strings.LastIndexByte(rest, '-')
	at, err := time.Parse(timeLayout, rest[dash+1:])
	c = checkpointName{checkpointID(rest[:max(dash, 0)]), at}
	return c, err == nil && c.id.number() > 0 && c.String() == name
}

func chunkName(id checkpointID, group, chunk int) string {
	return fmt.Sprintf("%s%s/%02d-%06d", baseDir, id, group, chunk)
}

// segmentName is the name of a segment. Two sessions may both continue the same segment, so the name has the random names of its
// own writer and of the previous segment's. A listing thus shows which segments belong together.
type segmentName struct {
	run              checkpointID
	seq              uint64    // from 1
	at               time.Time // the last moment that it can restore
	writer, previous string
}

func runDir(run checkpointID) string { return logDir + string(run) + "/" }

// segmentPrefix returns a segment's name up to the dash after LOW.
func segmentPrefix(run checkpointID, seq uint64) string {
	countdown := maxSeq - seq
	high := countdown >> 12
	low := countdown & 0xfff
	return fmt.Sprintf("%s%07x/%03x-", runDir(run), high, low)
}

func (s segmentName) String() string {
	return fmt.Sprintf("%s%s-%s-%s", segmentPrefix(s.run, s.seq), s.at.UTC().Format(timeLayout), s.writer, s.previous)
}

func parseSegmentName(name string) (s segmentName, ok bool) {
	path := strings.Split(name, "/")
	if len(path) != 4 {
		return s, false
	}
	fields := strings.Split(path[3], "-")
	if len(fields) != 4 {
		return s, false
	}
	countdown, seqErr := strconv.ParseUint(path[2]+fields[0], 16, 40)
	at, timeErr := time.Parse(timeLayout, fields[1])
	s = segmentName{run: checkpointID(path[1]), seq: maxSeq - countdown, at: at, writer: fields[2], previous: fields[3]}
	return s, seqErr == nil && timeErr == nil && s.String() == name
}
