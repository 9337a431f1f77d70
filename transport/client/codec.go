package client

import (
	"encoding/json"

	"github.com/usherhq/usher/transport/client/internal/wire"
)

// The types of combined calls implement these interfaces in codec.gen.go.
type (
	encodable interface{ encode(*wire.Encoder) }
	decodable interface{ decode(*wire.Decoder) }
)

func marshal(v any) ([]byte, error) {
	generated, ok := v.(encodable)
	if !ok {
		return json.Marshal(v)
	}
	e := wire.Encoder{Text: make([]byte, 0, 192)} // enough for a usual claim or booking
	generated.encode(&e)
	return e.Text, e.Err
}

func unmarshal[T any](text string) (*T, error) {
	v := new(T)
	if generated, ok := any(v).(decodable); ok {
		d := wire.NewDecoder(text)
		generated.decode(d)
		if d.Done() {
			return v, nil
		}
		v = new(T)
	}
	return v, json.Unmarshal([]byte(text), v)
}
