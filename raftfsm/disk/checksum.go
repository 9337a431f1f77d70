package disk

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
)

// A stored JSON object ends with a field that has the CRC-32C of all bytes before that field. An earlier release ignores the field,
// and drops it when it rewrites the object, so a rollback leaves no stale checksum behind.
const (
	checksumName   = `"checksum":`
	checksumPrefix = `"crc32c:`
	checksumFormat = "," + checksumName + checksumPrefix + "%08x\"}\n"
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Damaged returns an error that wraps ErrDamaged and cause, and names the file.
func Damaged(path string, cause error) error {
	return fmt.Errorf("%w: %s: %w", ErrDamaged, path, cause)
}

func checksumField(before []byte) []byte {
	return fmt.Appendf(nil, checksumFormat, crc32.Checksum(before, castagnoli))
}

// EncodeJSON returns v, a struct with at least one field, as JSON with a checksum.
func EncodeJSON(v any) ([]byte, error) {
	raw, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	fields := bytes.TrimSuffix(raw, []byte("}"))
	return append(fields, checksumField(fields)...), nil
}

// DecodeJSON verifies and decodes the result of EncodeJSON. It also decodes an earlier release's object, which has no checksum.
func DecodeJSON(raw []byte, v any) (hasChecksum bool, err error) {
	// Look for both, so that one flipped bit cannot make an object look like an old one.
	hasChecksum = bytes.Contains(raw, []byte(checksumName)) || bytes.Contains(raw, []byte(checksumPrefix))
	end := max(len(raw)-len(checksumField(nil)), 0)
	if hasChecksum && !bytes.Equal(raw[end:], checksumField(raw[:end])) {
		return true, errors.New("the checksum does not match")
	}
	return hasChecksum, json.Unmarshal(raw, v)
}

// WriteJSON atomically and durably replaces a file by the result of EncodeJSON.
func WriteJSON(path string, v any) error {
	raw, err := EncodeJSON(v)
	if err != nil {
		return err
	}
	const durable = true
	return ReplaceFile(path, raw, durable)
}

// ReadJSON reads what WriteJSON has written. The error is ErrDamaged for a corrupt file, and os.ErrNotExist for a missing one.
func ReadJSON(path string, v any) (hasChecksum bool, err error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return false, err
	}
	hasChecksum, err = DecodeJSON(raw, v)
	if err != nil {
		return false, Damaged(path, err)
	}
	return hasChecksum, nil
}
