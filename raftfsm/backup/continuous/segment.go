package continuous

import (
	"encoding/binary"
	"time"

	"github.com/hashicorp/raft"
)

// A segment's payload is a sequence of records:
//
//   - An entry: group (1 byte), type (1), and as varints index, term and the length of the data, then the data. Only
//     commands have data.
//   - A time: timeRecord (1), and unix milliseconds as a varint. All entries up to the next time were committed by then.
const timeRecord = 0xff

// segmentHeader says where the stream stands at the end of a segment.
type segmentHeader struct {
	To []position `json:"to"`
	// Bytes is the size of the run's payloads up to and including this one.
	Bytes int64 `json:"bytes"`
	// Complete is the latest time, in unix milliseconds, up to which the run has every entry that the shipper knew of.
	Complete int64 `json:"complete_ms"`
}

// position is the last entry of a group in the stream.
type position struct {
	Index uint64 `json:"index"`
	// Command is the last entry up to Index that holds commands, or 0 if the run has none. CRC is that entry's checksum: see
	// checkHistory.
	Command uint64 `json:"command,omitempty"`
	CRC     uint32 `json:"crc,omitempty"`
}

func (p *position) advance(l *raft.Log) {
	p.Index = l.Index
	if l.Type == raft.LogCommand {
		p.CRC = entryCRC(l)
		p.Command = l.Index
	}
}

// entryCRC returns the checksum with which a command entry ends, and 0 for other entries.
func entryCRC(l *raft.Log) uint32 {
	if l.Type != raft.LogCommand {
		return 0
	}
	return binary.LittleEndian.Uint32(l.Data[len(l.Data)-4:])
}

func indexes(all []position) []uint64 {
	list := make([]uint64, len(all))
	for g, p := range all {
		list[g] = p.Index
	}
	return list
}

func appendTime(buf []byte, at time.Time) []byte {
	return binary.AppendUvarint(append(buf, timeRecord), uint64(at.UnixMilli()))
}

func appendEntry(buf []byte, group int, l *raft.Log) []byte {
	var data []byte
	if l.Type == raft.LogCommand {
		data = l.Data
	}
	buf = append(buf, byte(group), byte(l.Type))
	buf = binary.AppendUvarint(buf, l.Index)
	buf = binary.AppendUvarint(buf, l.Term)
	buf = binary.AppendUvarint(buf, uint64(len(data)))
	return append(buf, data...)
}

// record is one decoded record of a segment. It is a time if at is not zero, and otherwise an entry.
type record struct {
	at    time.Time
	group int
	entry raft.Log
}

// decodeRecords returns entries whose data points into the payload. The error is a *badObject.
func decodeRecords(name string, data []byte, groups int) (all []record, err error) {
	malformed := false
	readUvarint := func() uint64 {
		v, n := binary.Uvarint(data)
		malformed = malformed || n <= 0
		data = data[max(n, 0):]
		return v
	}

	for len(data) > 1 && !malformed {
		if data[0] == timeRecord {
			data = data[1:]
			all = append(all, record{at: time.UnixMilli(int64(readUvarint())).UTC()})
			continue
		}
		rec := record{group: int(data[0]), entry: raft.Log{Type: raft.LogType(data[1])}}
		data = data[2:]
		rec.entry.Index = readUvarint()
		rec.entry.Term = readUvarint()
		n := readUvarint()
		malformed = malformed || n > uint64(len(data)) || rec.group >= groups
		if !malformed {
			rec.entry.Data, data = data[:n:n], data[n:]
			all = append(all, rec)
		}
	}
	if malformed || len(data) > 0 {
		return nil, &badObject{name, "a record is malformed"}
	}
	return all, nil
}
