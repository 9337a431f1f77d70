package txn

import (
	"bytes"
	"encoding/gob"
	"errors"
	"reflect"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// The log keeps an encoded rejection as the response to an idempotency key. Nodes of two releases read the same bytes, so an
// error's fields are in gob, which tolerates fields that only one side knows.

// encodeRejection returns at most shard.MaxRejection bytes. They begin with the error in the plain form that nodes send to each
// other. If err wraps an error of a registered type, the name and the fields of that type follow, provided that they fit.
func encodeRejection(err error) []byte {
	plain := outcome.Append(nil, err)
	for _, pointerType := range rejectionTypes {
		target := reflect.New(pointerType)
		if !errors.As(err, target.Interface()) {
			continue
		}
		buf := bytes.NewBuffer(plain)
		encoder := gob.NewEncoder(buf)
		encoded := encoder.Encode(pointerType.Elem().Name()) == nil && encoder.EncodeValue(target.Elem()) == nil
		if encoded && buf.Len() <= shard.MaxRejection {
			return buf.Bytes()
		}
	}
	return plain
}

// decodeRejection restores an error's text, sentinel and fields. The result matches inventory.ErrRemembered.
func decodeRejection(data []byte) error {
	plain, rest, err := outcome.Read(data)
	if err != nil {
		plain = inventory.ErrRemembered
	}
	rejection := &remembered{text: plain.Error(), causes: []error{plain, inventory.ErrRemembered}}

	if typed := decodeTyped(rest); typed != nil {
		rejection.causes = append(rejection.causes, typed)
		return rejection
	}

	// If this release knows neither the type nor the sentinel, report an invalid field, so that clients do not retry. Only
	// prepaid requests store rejections, so the field is the payment.
	knowsSentinel := err == nil && outcome.Number(plain) != 0
	if !knowsSentinel {
		problem := strings.TrimPrefix(rejection.text, "usher: ")
		rejection.causes = append(rejection.causes, &invalid.FieldError{Field: "payment", Problem: problem})
	}
	return rejection
}

func decodeTyped(data []byte) error {
	var name string
	decoder := gob.NewDecoder(bytes.NewReader(data))
	if decoder.Decode(&name) != nil {
		return nil
	}
	for _, pointerType := range rejectionTypes {
		if pointerType.Elem().Name() != name {
			continue
		}
		value := reflect.New(pointerType.Elem())
		if decoder.DecodeValue(value) == nil {
			return value.Interface().(error)
		}
	}
	return nil
}

// rejectionTypes is written only during initialization.
var rejectionTypes = []reflect.Type{reflect.TypeFor[*invalid.FieldError](), reflect.TypeFor[*invalid.UnknownSeatError]()}

// RegisterRejections makes errors of these types, which are pointers to structs, keep their exported fields. Call it from init. The
// name of a type is stored, so it must not change.
func RegisterRejections(errs ...error) {
	for _, err := range errs {
		rejectionTypes = append(rejectionTypes, reflect.TypeOf(err))
	}
}

// Final makes a rejection match inventory.ErrRemembered.
func Final(err error) error {
	if !replicas.IsRejection(err) {
		return err
	}
	return &remembered{text: err.Error(), causes: []error{err, inventory.ErrRemembered}}
}

// remembered is a rejection that is final.
type remembered struct {
	text   string
	causes []error
}

func (e *remembered) Error() string   { return e.text }
func (e *remembered) Unwrap() []error { return e.causes }
