package backend

import (
	"context"
	"reflect"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
)

// An application may give the server a wrapper around Usher's engine. A wrapper that embeds the interface transport.Engine hides the
// engine's method Access, and with it the API keys. A server that mistook such a wrapper for an engine without keys would let
// everybody in, so this file searches for the engines behind a wrapper.
//
// The search must read the wrapper's fields, by reflection: a wrapper may override every method through which its engine could be
// asked. It runs only when a server is configured, and only for wrappers.

// unwrap returns the distinct engines that e is or wraps.
func unwrap(e Engine) []*engine.Engine {
	if v, ok := e.(view); ok {
		return []*engine.Engine{v.Engine}
	}
	s := search{seen: map[reference]bool{}}
	s.walk(reflect.ValueOf(e))
	if len(s.found) == 0 {
		s.probe(e)
	}
	return s.found
}

// Engines returns the engines that are served, as far as they can be found. That is Core if Resolve has identified a single engine that
// routes may call. Otherwise it is the engines that Resolve has found behind the wrapper, which routes must not call.
func (b *Backend) Engines() []*engine.Engine {
	if b.Core != nil {
		return []*engine.Engine{b.Core}
	}
	s := search{found: b.candidateCores}
	if len(s.found) == 0 {
		// Resolve does not search a wrapper if the application authenticates callers itself (Config.Callers). The wrapper's fields may
		// be changing by now, so only probe is safe.
		s.probe(b.Engine)
	}
	return s.found
}

// search collects the distinct engines that it finds behind a wrapper.
type search struct {
	found []*engine.Engine
	seen  map[reference]bool // wrappers may refer to each other
}

// reference identifies a pointer, slice or map. The type is part of it, because a struct's first field has the struct's address.
type reference struct {
	typ     reflect.Type
	address uintptr
}

func (s *search) add(e *engine.Engine) {
	if e != nil && !slices.Contains(s.found, e) {
		s.found = append(s.found, e)
	}
}

// walk searches a wrapper's fields. This works whatever its methods do with a call or with its context.
func (s *search) walk(v reflect.Value) {
	if !v.IsValid() || !mayWrap(v.Type(), maxNesting) {
		return
	}
	if v.Type() == reflect.TypeFor[*engine.Engine]() {
		s.add((*engine.Engine)(v.UnsafePointer())) // Interface would panic for an unexported field
		return
	}
	if k := v.Kind(); k == reflect.Pointer || k == reflect.Slice || k == reflect.Map {
		r := reference{v.Type(), v.Pointer()}
		if s.seen[r] {
			return
		}
		s.seen[r] = true
	}
	switch v.Kind() {
	case reflect.Interface, reflect.Pointer:
		s.walk(v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			s.walk(v.Field(i))
		}
	default:
		for _, element := range v.Seq2() {
			s.walk(element)
		}
	}
}

// maxNesting is how many levels of slices, arrays and maps mayWrap looks through. A bound is needed because such a type can
// contain itself.
const maxNesting = 3

// mayWrap reports whether walk should read values of type t. Other goroutines may be writing to the rest of the application, so walk
// follows a pointer or an interface only if its type looks like an engine (engineLike). A struct is always read, unless it is an element
// of a slice, array or map. An element must look like an engine too.
//
// nesting starts at maxNesting, and falls by one for each slice, array or map around t.
func mayWrap(t reflect.Type, nesting int) bool {
	switch t.Kind() {
	case reflect.Struct:
		return nesting == maxNesting || reflect.PointerTo(t).Implements(engineLike)
	case reflect.Interface, reflect.Pointer:
		return t.Implements(engineLike)
	case reflect.Slice, reflect.Array, reflect.Map:
		return nesting > 0 && mayWrap(t.Elem(), nesting-1)
	}
	return false
}

// engineLike is the interface that makes a type look like an engine.
var engineLike = reflect.TypeFor[interface {
	Hold(context.Context, engine.HoldRequest) (engine.Hold, error)
}]()

// probe finds an engine that no field shows, such as one in a closure or in a global variable. It calls the wrapper's Stale with a
// callback in the context, under the key (*engine.Engine)(nil). If the call reaches Usher's engine, that engine's Stale finds the
// callback, and calls it with itself.
func (s *search) probe(e Engine) {
	defer func() { _ = recover() }() // an application's engine need not implement what it never serves
	reports := make(chan *engine.Engine, 8)
	report := func(found *engine.Engine) {
		select {
		case reports <- found: // a wrapper may call from other goroutines
		default:
		}
	}
	ctx, cancel := context.WithTimeout(context.WithValue(context.Background(), (*engine.Engine)(nil), report), time.Second)
	defer cancel()
	_, _ = e.Stale(ctx, "")
	for len(reports) > 0 {
		s.add(<-reports)
	}
}
