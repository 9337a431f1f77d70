package chart

import (
	"fmt"
	"math"
	"strconv"
	"unicode"
	"unicode/utf8"
)

// IsID reports whether s is a valid seat_id or area_id: 1–64 of the characters A-Z a-z 0-9 . _ -
func IsID(s string) bool {
	if len(s) == 0 || len(s) > MaxID {
		return false
	}
	for i := range len(s) {
		if !isIDByte(s[i]) {
			return false
		}
	}
	return true
}

func isIDByte(c byte) bool {
	switch {
	case 'A' <= c && c <= 'Z', 'a' <= c && c <= 'z', '0' <= c && c <= '9':
		return true
	}
	return c == '.' || c == '_' || c == '-'
}

func isColor(s string) bool {
	if s == "" {
		return true
	}
	hasColorLength := len(s) == len("#rgb") || len(s) == len("#rrggbb")
	if s[0] != '#' || !hasColorLength {
		return false
	}
	_, err := strconv.ParseUint(s[1:], 16, 32)
	return err == nil && s[1] != '+' && s[1] != '-'
}

func textProblem(s string) string {
	if !utf8.ValidString(s) {
		return "is not valid UTF-8"
	}
	if n := utf8.RuneCountInString(s); n > MaxText {
		return fmt.Sprintf("has %d characters; at most %d are allowed", n, MaxText)
	}
	for _, r := range s {
		if unicode.IsControl(r) {
			return fmt.Sprintf("contains the control character %U", r)
		}
	}
	return ""
}

func isCoordinate(v float64) bool { return math.Abs(v) <= MaxCoordinate } // false for NaN too

func (s *Section) hasPositions() bool {
	for j := range s.Rows {
		for k := range s.Rows[j].Seats {
			if seat := &s.Rows[j].Seats[k]; seat.X != nil || seat.Y != nil {
				return true
			}
		}
	}
	return false
}

func quoteShort(s string) string {
	const slack = 16 // an id that is only a little too long is still shown in full
	if len(s) > MaxID+slack {
		return fmt.Sprintf("%+q…", s[:MaxID])
	}
	return strconv.Quote(s)
}
