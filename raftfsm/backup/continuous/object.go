package continuous

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/cespare/xxhash/v2"
	"github.com/klauspost/compress/s2"

	"github.com/usherhq/usher/raftfsm/backup"
)

// Layout of every object: magic, version (1 byte), flags (1), length of the header (4), the header in JSON, the payload, and
// the xxHash64 of the object's name and all these bytes (8). Integers are little-endian.
//
// The header is never encrypted, because nodes have only a public key and must read it. It holds nothing but indexes, times and
// random names. The checksum is computed after encryption, so it can be verified without the key. A corrupt object is therefore
// never mistaken for a wrong key.
const (
	magic         = "USHEROBJ"
	formatVersion = 1
	objectHead    = len(magic) + 1 + 1 + 4
	objectTrailer = 8

	flagCompressed = 1 // an S2 block: several times as fast as zstd, and the shipper shares its CPUs with the sale
	flagEncrypted  = 2 // after compression

	// payloadBytes is the size at which a segment or a chunk of a snapshot ends. One more entry may follow.
	payloadBytes = 8 << 20
)

// ErrEncrypted is wrapped by the error for an object that cannot be decrypted.
var ErrEncrypted = errors.New("usher: the backup is encrypted")

type badObject struct{ name, why string }

func (e *badObject) Error() string { return fmt.Sprintf("%v: %s", backup.ErrBadBackup, e.what()) }
func (e *badObject) Unwrap() error { return backup.ErrBadBackup }
func (e *badObject) what() string  { return fmt.Sprintf("object %s: %s", e.name, e.why) }

// isBad tells a corrupt or missing object from a failure of the store.
func isBad(err error) bool { return errors.Is(err, backup.ErrBadBackup) }

type object struct {
	name            string
	flags           byte
	header, payload []byte
}

// checksum includes the name, so that an object under a wrong name counts as corrupt.
func checksum(name string, data []byte) uint64 {
	h := xxhash.New()
	_, _ = h.WriteString(name) // a hash never returns an error
	_, _ = h.Write(data)
	return h.Sum64()
}

// encode reuses the memory of buf.
func (o *object) encode(buf []byte) []byte {
	buf = append(buf[:0], magic...)
	buf = append(buf, formatVersion, o.flags)
	buf = binary.LittleEndian.AppendUint32(buf, uint32(len(o.header)))
	buf = append(buf, o.header...)
	buf = append(buf, o.payload...)
	return binary.LittleEndian.AppendUint64(buf, checksum(o.name, buf))
}

// decodeObject verifies an object. The result points into data.
func decodeObject(name string, data []byte) (*object, error) {
	end := len(data) - objectTrailer
	if end < objectHead || binary.LittleEndian.Uint64(data[end:]) != checksum(name, data[:end]) {
		return nil, &badObject{name, "the checksum does not match"}
	}
	if version := data[len(magic)]; version != formatVersion {
		return nil, fmt.Errorf("usher: object %s has version %d, but this release reads version %d", name, version, formatVersion)
	}
	headerLen := int64(binary.LittleEndian.Uint32(data[objectHead-4:]))
	if headerLen > int64(end-objectHead) {
		return nil, &badObject{name, "the header is too long"}
	}
	payloadStart := objectHead + int(headerLen)
	return &object{name: name, flags: data[len(magic)+1], header: data[objectHead:payloadStart], payload: data[payloadStart:end]}, nil
}

func (o *object) readHeader(into any) error {
	if err := json.Unmarshal(o.header, into); err != nil {
		return &badObject{o.name, "header: " + err.Error()}
	}
	return nil
}

func (o *object) open(decrypt func([]byte) ([]byte, error)) (data []byte, err error) {
	data = o.payload
	if o.flags&flagEncrypted != 0 {
		if decrypt == nil {
			return nil, fmt.Errorf("%w, and no key was given", ErrEncrypted)
		}
		data, err = decrypt(data)
		if err != nil {
			return nil, fmt.Errorf("%w, and the key does not open object %s: %w", ErrEncrypted, o.name, err)
		}
	}
	if o.flags&flagCompressed == 0 {
		return data, nil
	}
	if n, err := s2.DecodedLen(data); err != nil || n > 2*payloadBytes {
		return nil, &badObject{o.name, "the payload has an invalid length"}
	}
	data, err = s2.Decode(nil, data)
	if err != nil {
		return nil, &badObject{o.name, err.Error()}
	}
	return data, nil
}
