package txn

import (
	"bytes"
	"cmp"
	"encoding/gob"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/internal/errcode"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// The log keeps an encoded rejection as the response to an idempotency key. It has three parts:
//
//   - the error in the plain form that nodes send to each other;
//   - optionally, the name and the fields of its type. Nodes of two releases read the same bytes, so these are in gob, which
//     tolerates fields that only one side knows;
//   - a hash of its code, because most errors of the engine have no number in the plain form. Releases before cluster version 20
//     neither write nor read it.

const codeHashBytes = 8

func hashOfCode(code string) []byte {
	hash := input.HalfFingerprint(code)
	return hash[:codeHashBytes]
}

// encodeRejection returns at most shard.MaxRejection bytes. If err wraps an error of a registered type, they include its fields,
// provided that these fit.
func encodeRejection(err error) []byte {
	// An erasure does not search rejections, so one that quotes an e-mail address keeps only its code.
	if strings.Contains(err.Error(), "@") {
		return encodeShortRejection(err)
	}

	plain := outcome.Append(nil, err)
	code := hashOfCode(errcode.Of(err).Code)
	for _, pointerType := range rejectionTypes {
		target := reflect.New(pointerType)
		if !errors.As(err, target.Interface()) {
			continue
		}
		buf := bytes.NewBuffer(plain)
		encoder := gob.NewEncoder(buf)
		encoded := encoder.Encode(pointerType.Elem().Name()) == nil && encoder.Encode(Redact(target.Elem().Interface().(error))) == nil
		if encoded && buf.Len()+len(code) <= shard.MaxRejection {
			return append(buf.Bytes(), code...)
		}
	}
	return append(plain, code...)
}

// encodeShortRejection returns at most inventory.MaxShortRejection bytes, which have neither a text nor fields.
func encodeShortRejection(err error) []byte {
	plain := outcome.Append(nil, &remembered{causes: []error{err}})
	return append(plain, hashOfCode(errcode.Of(err).Code)...)
}

// decodeRejection restores an error's code, and its text and fields if they were stored. The result matches inventory.ErrRemembered.
func decodeRejection(data []byte) error {
	rejection := &remembered{causes: []error{inventory.ErrRemembered}}
	plain, rest, err := outcome.Read(data)
	if err == nil {
		rejection.text = plain.Error()
		rejection.causes = append(rejection.causes, plain)
	}
	if typed := decodeTyped(rest); typed != nil {
		rejection.causes = append(rejection.causes, typed)
	}

	// Add a sentinel only if the causes lack the code, since several sentinels can have one code.
	kind := errcode.Of(rejection)
	if stored := entryOfCode(rest); stored != nil && stored.Kind.Code != kind.Code && stored.Kind != errcode.BadRequest {
		rejection.causes = append(rejection.causes, stored.Err)
		kind = stored.Kind
	}
	rejection.text = cmp.Or(rejection.text, "usher: the request was rejected")

	// What has no code that this release knows is reported as invalid, so that clients do not retry.
	if kind == errcode.Internal {
		problem := strings.TrimPrefix(rejection.text, "usher: ")
		rejection.causes = append(rejection.causes, &invalid.FieldError{Field: "Idempotency-Key", Problem: problem})
	}
	return rejection
}

// replayRejection is decodeRejection with the way out, since the cause may have passed.
func replayRejection(data []byte) error {
	return fmt.Errorf("%w%s", decodeRejection(data), errcode.TryAnew)
}

// entryOfCode returns the first entry with the code whose hash ends data, or nil.
func entryOfCode(data []byte) *errcode.Entry {
	at := slices.IndexFunc(errcode.Table, func(e errcode.Entry) bool { return bytes.HasSuffix(data, hashOfCode(e.Kind.Code)) })
	if at < 0 {
		return nil
	}
	return &errcode.Table[at]
}

// claimsToBeFinal reports whether a caller who gets err stops retrying, and takes the request as having failed. It is false for
// rejections that are the same for every attempt anyway, or that are about the caller and not the request.
func claimsToBeFinal(err error) bool {
	if !replicas.IsRejection(err) {
		return false
	}
	kind := errcode.Of(err)
	switch kind.Code {
	case "idempotency_mismatch", "bad_chart", "unauthenticated", "forbidden":
		return false
	}
	const tooManyRequests = 429
	return !kind.Retryable && kind.Status/100 == 4 && kind.Status != tooManyRequests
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
// name of a type is stored, so it must not change. The first type that matches is stored, and a later call's types come first,
// because the errors of a higher layer wrap those of a lower one.
func RegisterRejections(errs ...error) {
	for i, err := range errs {
		rejectionTypes = slices.Insert(rejectionTypes, i, reflect.TypeOf(err))
	}
}

// Redact returns an error of a registered type without personal data, because an erasure does not search rejections. Package engine
// sets it.
var Redact = func(typed error) error { return typed }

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
