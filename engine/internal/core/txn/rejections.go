package txn

import (
	"bytes"
	"encoding/gob"
	"errors"
	"reflect"
	"strings"

	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file stores an error as bytes, so that the log can keep it as the response to an idempotency key. Nodes of
// two releases read the same bytes. They are in gob, which tolerates fields that only one side knows.

// rejectionTypes are the errors that keep their fields. It is written only while packages are initialized.
var rejectionTypes = []reflect.Type{reflect.TypeFor[*invalid.FieldError](), reflect.TypeFor[*invalid.UnknownSeatError]()}

// RegisterRejections makes errors of these types, which are pointers to structs, keep their exported fields. Call it from init. The
// name of a type is stored, so it must not change.
func RegisterRejections(errs ...error) {
	for _, err := range errs {
		rejectionTypes = append(rejectionTypes, reflect.TypeOf(err))
	}
}

// encodeRejection returns at most shard.MaxRejection bytes: the error as nodes send it to each other, and then the name and the
// fields of a registered type that it wraps, if they fit.
func encodeRejection(err error) []byte {
	plain := outcome.Append(nil, err)
	for _, t := range rejectionTypes {
		target := reflect.New(t)
		if !errors.As(err, target.Interface()) {
			continue
		}
		buf := bytes.NewBuffer(plain)
		enc := gob.NewEncoder(buf)
		if enc.Encode(t.Elem().Name()) == nil && enc.EncodeValue(target.Elem()) == nil && buf.Len() <= shard.MaxRejection {
			return buf.Bytes()
		}
	}
	return plain
}

// decodeRejection returns an error with the text, the sentinel (for errors.Is) and the fields of the one that was encoded. It is
// also an inventory.ErrRemembered. If this release knows neither its sentinel nor its type, it is reported as an invalid payment
// field, so that clients do not retry it.
func decodeRejection(data []byte) error {
	plain, rest, err := outcome.Read(data)
	if err != nil {
		plain = inventory.ErrRemembered
	}
	r := &remembered{plain.Error(), []error{plain, inventory.ErrRemembered}}
	if typed := decodeTyped(rest); typed != nil {
		r.causes = append(r.causes, typed)
	} else if err != nil || outcome.Number(plain) == 0 {
		r.causes = append(r.causes, &invalid.FieldError{Field: "payment", Problem: strings.TrimPrefix(r.text, "usher: ")})
	}
	return r
}

// decodeTyped returns nil if data has no error of a registered type.
func decodeTyped(data []byte) error {
	var name string
	dec := gob.NewDecoder(bytes.NewReader(data))
	if dec.Decode(&name) != nil {
		return nil
	}
	for _, t := range rejectionTypes {
		if v := reflect.New(t.Elem()); t.Elem().Name() == name && dec.DecodeValue(v) == nil {
			return v.Interface().(error)
		}
	}
	return nil
}

type remembered struct {
	text   string
	causes []error
}

func (e *remembered) Error() string   { return e.text }
func (e *remembered) Unwrap() []error { return e.causes }
