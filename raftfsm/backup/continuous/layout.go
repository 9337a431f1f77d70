package continuous

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// This file defines the names of the objects in a backup location. A checkpoint is a snapshot of every group, which a manifest
// describes. A segment is an uploaded piece of the log, and a run is a sequence of segments without a gap. HIGH and LOW are the
// hexadecimal digits of maxSeq minus the segment's number. WRITER and PREVIOUS identify who uploaded the segment and the one before
// it. An erasure is a request to remove personal data, which every restore must repeat.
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

// randomName returns 8 hexadecimal digits.
func randomName() string {
	var b [4]byte
	rand.Read(b[:])
	return hex.EncodeToString(b[:])
}

// checkpointID names one attempt at a checkpoint. IDs sort by their number. A new ID gets the number of the latest checkpoint in the
// location, plus one.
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

// parseCheckpointName splits a name of the form checkpoints/ID-TIME. It returns false for any other name.
func parseCheckpointName(name string) (c checkpointName, ok bool) {
	rest := strings.TrimPrefix(name, checkpointDir)
	dash := strings.LastIndexByte(rest, '-')
	at, err := time.Parse(timeLayout, rest[dash+1:])
	c = checkpointName{checkpointID(rest[:max(dash, 0)]), at}
	return c, err == nil && c.id.number() > 0 && c.String() == name
}

// chunkName returns the name of one chunk of a group's state in a checkpoint.
func chunkName(id checkpointID, group, chunk int) string {
	return fmt.Sprintf("%s%s/%02d-%06d", baseDir, id, group, chunk)
}

// segmentName is the name of a segment. A writer is the random name of a session, one period in which a node uploads. Two writers
// may both continue the same segment. So each name also holds the writer of the segment before it, and a listing shows which
// segments belong together.
type segmentName struct {
	run              checkpointID
	seq              uint64    // from 1
	at               time.Time // the last moment that it can restore
	writer, previous string    // the sessions that wrote this segment and the one before
}

func runDir(run checkpointID) string { return logDir + string(run) + "/" }

// segmentPrefix returns the beginning of the name of a run's segment seq, up to the dash after LOW.
func segmentPrefix(run checkpointID, seq uint64) string {
	countdown := maxSeq - seq
	high := countdown >> 12  // the first seven hexadecimal digits
	low := countdown & 0xfff // the last three
	return fmt.Sprintf("%s%07x/%03x-", runDir(run), high, low)
}

func (s segmentName) String() string {
	return fmt.Sprintf("%s%s-%s-%s", segmentPrefix(s.run, s.seq), s.at.UTC().Format(timeLayout), s.writer, s.previous)
}

// parseSegmentName splits a name of the form log/RUN/HIGH/LOW-TIME-WRITER-PREVIOUS. It returns false for any other name.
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
