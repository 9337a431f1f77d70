package chart

import (
	"crypto/sha256"
	"math"
	"strconv"
	"unicode/utf8"
)

// Encode returns the chart's canonical form: Usher's JSON without white space, with fields in a fixed order and coordinates
// rounded to two decimals. It omits absent optional fields, false flags, and empty lists of focal points and drawings. Equal
// charts give equal bytes on every machine, also after Decode. In an invalid chart, a coordinate that is not finite is omitted,
// and invalid UTF-8 becomes U+FFFD.
func (c *Chart) Encode() []byte {
	const baseBytes, bytesPerSeat = 256, 96
	e := encoder(make([]byte, 0, baseBytes+bytesPerSeat*c.Seats()))
	e.open('{')
	e.text("name", c.Name)
	e.list("categories", len(c.Categories), func(i int) { e.category(&c.Categories[i]) })
	e.list("sections", len(c.Sections), func(i int) { e.section(c, &c.Sections[i]) })
	e.list("areas", len(c.Areas), func(i int) { e.area(&c.Areas[i]) })
	e.points("focal_points", c.FocalPoints)
	if len(c.Drawings) > 0 {
		e.list("drawings", len(c.Drawings), func(i int) { e.drawing(&c.Drawings[i]) })
	}
	e.close('}')
	return e
}

// Sum returns the sha256 of a chart's canonical bytes, which identifies the chart.
func Sum(canonical []byte) [32]byte { return sha256.Sum256(canonical) }

// Round rounds v as the canonical form does: to two decimals, with −0 as 0.
func Round(v float64) float64 { return math.Round(v*100)/100 + 0 } // adding 0 turns −0 into 0

// An encoder appends JSON to itself. It avoids encoding/json, which may write numbers and escapes differently in a later release,
// while a chart's sha256 must stay the same.
type encoder []byte

func (e *encoder) category(c *Category) {
	e.text("name", c.Name)
	e.optional("display_name", c.DisplayName)
	e.text("color", c.Color)
}

func (e *encoder) section(c *Chart, s *Section) {
	e.text("name", s.Name)
	e.optional("display_name", s.DisplayName)
	e.flag("unnamed", s.Unnamed)
	e.optional("floor", s.Floor)
	e.optional("view", c.Address(s.View))
	e.coordinate("x", s.X)
	e.coordinate("y", s.Y)
	e.list("rows", len(s.Rows), func(i int) {
		row := &s.Rows[i]
		e.text("name", row.Name)
		e.optional("kind", row.Kind.String())
		e.flag("whole", row.Whole)
		e.optional("view", c.Address(row.View))
		e.list("seats", len(row.Seats), func(k int) { e.seat(c, &row.Seats[k]) })
	})
}

func (e *encoder) seat(c *Chart, s *Seat) {
	e.text("seat_id", s.SeatID)
	e.text("number", s.Number)
	e.text("category", s.Category)
	e.coordinate("x", s.X)
	e.coordinate("y", s.Y)
	e.flag("accessible", s.Accessible)
	e.flag("companion", s.Companion)
	e.flag("restricted_view", s.RestrictedView)
	e.optional("view", c.Address(s.View))
}

func (e *encoder) area(a *Area) {
	e.text("area_id", a.AreaID)
	e.text("name", a.Name)
	e.key("capacity")
	*e = strconv.AppendInt(*e, int64(a.Capacity), 10)
	e.text("category", a.Category)
	e.optional("floor", a.Floor)
	e.coordinate("x", a.X)
	e.coordinate("y", a.Y)
	if len(a.Units) == 0 {
		return
	}
	e.key("units")
	e.open('[')
	for _, name := range a.Units {
		e.comma()
		e.quote(name)
	}
	e.close(']')
}

func (e *encoder) points(key string, points []Point) {
	if len(points) > 0 {
		e.list(key, len(points), func(i int) {
			e.coordinate("x", &points[i].X)
			e.coordinate("y", &points[i].Y)
		})
	}
}

func (e *encoder) list(key string, n int, object func(i int)) {
	e.key(key)
	e.open('[')
	for i := range n {
		e.comma()
		e.open('{')
		object(i)
		e.close('}')
	}
	e.close(']')
}

func (e *encoder) text(key, value string) {
	e.key(key)
	e.quote(value)
}

func (e *encoder) optional(key, value string) {
	if value != "" {
		e.text(key, value)
	}
}

func (e *encoder) flag(key string, on bool) {
	if on {
		e.key(key)
		*e = append(*e, "true"...)
	}
}

func (e *encoder) coordinate(key string, v *float64) {
	if v == nil || math.IsNaN(*v) || math.IsInf(*v, 0) {
		return
	}
	e.key(key)
	*e = strconv.AppendFloat(*e, Round(*v), 'f', -1, 64)
}

// key begins a field. The key is not escaped.
func (e *encoder) key(key string) {
	e.comma()
	*e = append(*e, '"')
	*e = append(*e, key...)
	*e = append(*e, `":`...)
}

func (e *encoder) comma() {
	if last := (*e)[len(*e)-1]; last != '{' && last != '[' {
		*e = append(*e, ',')
	}
}

func (e *encoder) open(bracket byte)  { *e = append(*e, bracket) }
func (e *encoder) close(bracket byte) { *e = append(*e, bracket) }

func (e *encoder) quote(s string) {
	const hex = "0123456789abcdef"
	*e = append(*e, '"')
	for i := 0; i < len(s); {
		c := s[i]
		switch {
		case c == '"' || c == '\\':
			*e = append(*e, '\\', c)
		case c < ' ':
			*e = append(*e, '\\', 'u', '0', '0', hex[c>>4], hex[c&15])
		case c < utf8.RuneSelf:
			*e = append(*e, c)
		default:
			r, size := utf8.DecodeRuneInString(s[i:])
			*e = utf8.AppendRune(*e, r)
			i += size - 1
		}
		i++
	}
	*e = append(*e, '"')
}
