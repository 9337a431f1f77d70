package request

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/jsonread"
	"github.com/usherhq/usher/transport/internal/problem"
)

// Fields reads a JSON object, each field by name and once. Done returns the first error, which names the field by its
// path ("seat_ids[3]"). A field that nothing has read is an error too. After an error every read returns a zero value,
// so a request can be read in one go and checked once. encoding/json alone would accept a field given twice or in
// another case, and could not say which element is wrong.
type Fields struct {
	doc     *document
	members []member
	names   uint64 // a Bloom filter of the members' names

	// parent, name and index locate the object for error messages. The body has no parent.
	parent *Fields
	name   string
	index  int
}

const noIndex = -1

type member struct {
	name string
	raw  string // one JSON value, trimmed; "" once it has been read

	// If the value is a list, document.ends has the offsets in raw at which its first elements end.
	firstEnd uint16 // an index in document.ends
	ends     uint16 // how many elements are recorded
}

func nameBit(name string) uint64 { return 1 << ((uint(len(name))*5 + uint(byteAt(name, 0))) % 64) }

type document struct {
	syntax *jsonread.Checker
	err    error
	size   int
	shared bool

	// Pooled storage for all objects of the body.
	objects []Fields
	members []member
	ends    []int // so that reading a list need not scan it again; at most maxEnds

	// What Fields.Value has decoded so far, which is limited because it takes much memory.
	untypedFields, untypedElements int
}

var documents = sync.Pool{New: func() any { return &document{syntax: new(jsonread.Checker)} }}

// ReadObject reads text as one JSON object. Done reports any error.
func ReadObject[T string | []byte](text T) *Fields {
	s := string(text)
	f, withinLimits := readObject(s)
	if !withinLimits {
		return f // the check of the syntax would recurse as deeply as the sender likes
	}
	if bad := f.doc.syntax.Check(s); bad != nil {
		what := "is not valid UTF-8"
		if bad.Syntax != "" {
			what = fmt.Sprintf("is not valid JSON at byte %d: %s", bad.Offset+1, bad.Syntax)
		}
		f.doc.err = problem.BadField("body", what)
		f.members = nil
	}
	return f
}

// ReadPart is ReadObject for a value that was read from another body, and so is well formed.
func ReadPart(text string) *Fields {
	f, _ := readObject(text)
	return f
}

func readObject(text string) (_ *Fields, withinLimits bool) {
	d := documents.Get().(*document)
	d.size = len(text)
	f := d.object(nil, "body", noIndex)
	return f, f.split(text, skipSpace(text, 0), maxMembers)
}

func (d *document) object(parent *Fields, name string, index int) *Fields {
	d.objects = append(d.objects, Fields{doc: d, parent: parent, name: name, index: index})
	return &d.objects[len(d.objects)-1]
}

// Unreadable returns the Fields of a body that could not be read. Done returns err.
func Unreadable(err error) *Fields {
	d := documents.Get().(*document)
	d.err = err
	return d.object(nil, "body", noIndex)
}

// maxShared is the size up to which a body's strings may share its memory, and its own memory is reused.
const maxShared = 4 << 10

// Share lets the strings read from a short body point into its text. That saves allocations, but any of them keeps the whole text
// in memory, so use it only if they are dropped when the request ends.
func (f *Fields) Share() { f.doc.shared = f.doc.size <= maxShared }

// Free lets another body reuse the memory. It is optional. The body's objects must not be used afterwards; the values that were
// read stay valid.
func (f *Fields) Free() {
	if d := f.doc; d.size <= maxShared {
		clear(d.objects)
		clear(d.members)
		*d = document{syntax: d.syntax, objects: d.objects[:0], members: d.members[:0], ends: d.ends[:0]}
		documents.Put(d)
	}
}

// keep makes a piece of the body's text safe to hand to the caller.
func (f *Fields) keep(piece string) string {
	if f.doc.shared {
		return piece
	}
	return strings.Clone(piece)
}

// split finds the members of the object at text[at]. It returns false if it has stopped at a limit.
func (f *Fields) split(text string, at, limit int) bool {
	if c := byteAt(text, at); c != '{' {
		f.fail(f.path(), "must be an object, not "+jsonread.Kind(c))
		_, levels := skipValue(text, at)
		return levels <= MaxDepth
	}
	doc := f.doc
	first := len(f.doc.members)
	at, more := skipOpening(text, at)
	for more && byteAt(text, at) == '"' {
		nameEnd := skipString(text, at)
		name := jsonread.Unquote(text[at:nameEnd])
		valueStart := skipColon(text, nameEnd)
		firstEnd := len(doc.ends)
		end, levels := doc.skipMember(text, valueStart)
		if levels >= MaxDepth {
			f.Refuse(name, fmt.Sprintf("is nested too deeply: a body may have %d levels", MaxDepth))
			return false
		}

		// Duplicates in larger objects are found after the loop.
		if len(f.members) < fewMembers && f.Has(name) {
			f.Refuse(name, "is given twice")
		}
		doc.members = append(doc.members, member{name: name, raw: text[valueStart:end], firstEnd: uint16(firstEnd), ends: uint16(len(doc.ends) - firstEnd)})
		f.names |= nameBit(name)
		f.members = doc.members[first:]
		if len(f.members) > limit {
			f.fail(f.path(), fmt.Sprintf("has more than %d fields", limit))
			return false
		}
		at, more = skipSeparator(text, end)
	}
	if len(f.members) > fewMembers {
		f.refuseTwice()
	}
	return true
}

// maxEnds is enough for the longest common list, the calls of a batch.
const maxEnds = 1024

// skipMember is skipValue, but records where a list's elements end.
func (d *document) skipMember(text string, start int) (_, levels int) {
	if byteAt(text, start) != '[' {
		return skipValue(text, start)
	}
	at, more := skipOpening(text, start)
	for more {
		end, ofElement := skipValue(text, at)
		levels = max(levels, ofElement)
		if len(d.ends) < maxEnds {
			d.ends = append(d.ends, end-start)
		}
		at, more = skipSeparator(text, end)
	}
	return at, levels + 1
}

func (d *document) skipElement(list *member, i, at int) int {
	if i < int(list.ends) {
		return d.ends[int(list.firstEnd)+i]
	}
	end, _ := skipValue(list.raw, at)
	return end
}

// fewMembers is the size up to which duplicates are found by comparing all pairs, which does not allocate.
const fewMembers = 32

func (f *Fields) refuseTwice() {
	seen := make(map[string]bool, len(f.members))
	for _, m := range f.members {
		if seen[m.name] {
			f.Refuse(m.name, "is given twice")
			return
		}
		seen[m.name] = true
	}
}

func (f *Fields) path() string {
	if f.parent == nil {
		return f.name
	}
	return f.parent.pathOf(f.name, f.index)
}

func (f *Fields) pathOf(name string, index int) string {
	if index != noIndex {
		name += "[" + strconv.Itoa(index) + "]"
	}
	if f.parent == nil {
		return name
	}
	return f.path() + "." + name
}

func (f *Fields) fail(field, what string) {
	if f.doc.err == nil {
		f.doc.err = problem.BadField(field, what)
	}
}

func (f *Fields) Refuse(name, what string) { f.fail(f.pathOf(name, noIndex), what) }

func (f *Fields) find(name string) *member {
	if f.names&nameBit(name) == 0 {
		return nil
	}
	for i := range f.members {
		if f.members[i].raw != "" && f.members[i].name == name {
			return &f.members[i]
		}
	}
	return nil
}

const (
	fieldRequired = true
	fieldOptional = false

	emptyAllowed = true
	emptyRefused = false
)

// take returns a member's JSON text, and marks it as read. It returns "" if the member is absent, or after an error.
func (f *Fields) take(name string, required bool) string {
	if f.doc.err != nil {
		return ""
	}
	if m := f.find(name); m != nil {
		raw := m.raw
		m.raw = ""
		return raw
	}
	if required {
		f.Refuse(name, "is missing")
	}
	return ""
}

// Names returns the names of all fields in the sender's order.
func (f *Fields) Names() []string {
	names := make([]string, len(f.members))
	for i := range f.members {
		names[i] = f.keep(f.members[i].name)
	}
	return names
}

func (f *Fields) Failed() error { return f.doc.err }

// Has reports whether a field is given and has not been read.
func (f *Fields) Has(name string) bool { return f.find(name) != nil }

// Text requires a string that is not empty.
func (f *Fields) Text(name string) string {
	return f.string(name, noIndex, f.take(name, fieldRequired), emptyRefused)
}

// OptionalText returns "" for an absent field, and refuses an empty one.
func (f *Fields) OptionalText(name string) string {
	return f.string(name, noIndex, f.take(name, fieldOptional), emptyRefused)
}

// TextOrEmpty accepts an empty or absent field.
func (f *Fields) TextOrEmpty(name string) string {
	return f.string(name, noIndex, f.take(name, fieldOptional), emptyAllowed)
}

func (f *Fields) string(name string, index int, raw string, allowEmpty bool) string {
	switch {
	case raw == "":
	case raw[0] != '"':
		f.fail(f.pathOf(name, index), "must be a string, not "+jsonread.Kind(raw[0]))
	case raw == `""` && !allowEmpty:
		f.Refuse(name, "must not be empty")
	default:
		return f.keep(jsonread.Unquote(raw))
	}
	return ""
}

// Texts requires a list, which may be empty, as may its strings.
func (f *Fields) Texts(name string) []string {
	size := usualList
	if f.doc.size > maxShared { // growing a long list would allocate five times its size
		size = min(f.Len(name), maxElements)
	}
	list := make([]string, 0, size)
	for i, raw := range f.list(name, "strings") {
		list = append(list, f.string(name, i, raw, emptyAllowed))
	}
	if f.doc.err != nil {
		return nil
	}
	return list
}

func (f *Fields) Integer(name string, min, max int64) int64 {
	return f.integer(name, f.take(name, fieldRequired), min, max)
}

// OptionalInteger returns 0 for an absent field.
func (f *Fields) OptionalInteger(name string, min, max int64) int64 {
	return f.integer(name, f.take(name, fieldOptional), min, max)
}

func (f *Fields) integer(name string, raw string, min, max int64) int64 {
	if raw == "" {
		return 0
	}
	if !beginsNumber(raw[0]) {
		f.Refuse(name, "must be a whole number, not "+jsonread.Kind(raw[0]))
		return 0
	}
	n, err := strconv.ParseInt(raw, 10, 64)
	if err != nil || n < min || n > max {
		f.Refuse(name, fmt.Sprintf("must be a whole number from %d to %d", min, max))
		return 0
	}
	return n
}

func beginsNumber(c byte) bool {
	isDigit := '0' <= c && c <= '9'
	return isDigit || c == '-'
}

// TimeIn returns nil for an absent field. timezone applies to a time without an offset.
func (f *Fields) TimeIn(name, timezone string) *time.Time {
	s := f.OptionalText(name)
	if s == "" {
		return nil
	}
	t, err := engine.ParseTime(s, timezone)
	if err != nil {
		f.Refuse(name, err.Error())
		return nil
	}
	return &t
}

func (f *Fields) Object(name string) *Fields { return f.wideObject(name, maxMembers) }

func (f *Fields) wideObject(name string, limit int) *Fields {
	return f.inner(name, noIndex, f.take(name, fieldRequired), limit)
}

// Inner reads raw, from Raw or Any, as the object in field name. A nil raw is an empty object.
func (f *Fields) Inner(name string, raw []byte) *Fields {
	return f.inner(name, noIndex, string(raw), maxMembers)
}

func (f *Fields) inner(name string, index int, raw string, limit int) *Fields {
	inner := f.doc.object(f, name, index)
	if raw != "" {
		inner.split(raw, 0, limit)
	}
	return inner
}

// Raw returns the JSON text of an object that must be given.
func (f *Fields) Raw(name string) []byte {
	raw := append([]byte(nil), f.take(name, fieldRequired)...)
	if raw != nil && raw[0] != '{' {
		f.Refuse(name, "must be an object, not "+jsonread.Kind(raw[0]))
		return nil
	}
	return raw
}

// Done refuses unread fields, and returns the body's first error. The result for an inner object may be ignored, since the outer
// Done returns it too.
func (f *Fields) Done() error {
	if f.doc.err == nil {
		for i := range f.members {
			if f.members[i].raw != "" {
				f.Refuse(cmp.Or(f.members[i].name, `""`), "is not a known field")
			}
		}
	}
	return f.doc.err
}
