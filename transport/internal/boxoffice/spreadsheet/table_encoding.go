package spreadsheet

import (
	"bytes"
	"fmt"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"

	"github.com/usherhq/usher/engine/chart"
)

// toUTF8 converts text to UTF-8 without a byte order mark. Text that can only be UTF-16 or UTF-8 is read as that. Other
// text is read in the charset that the sender named, by its name in package htmlindex. Without a charset it is read as
// what Excel saves in Western Europe and the Americas, with a warning. If the text cannot be in a Western language,
// toUTF8 returns an error.
func toUTF8(data []byte, charset string) ([]byte, []chart.Problem, error) {
	if text, ok := FromUTF16(data); ok {
		return text, nil, nil
	}
	data = bytes.TrimPrefix(data, []byte("\ufeff"))
	if utf8.Valid(data) {
		return data, nil, nil
	}
	if named, err := htmlindex.Get(charset); err == nil && named != unicode.UTF8 {
		return decode(data, named), nil, nil
	}

	// Nothing says what the encoding is. Guess, and show the user a word that the guess affects.
	name := "Windows-1252"
	guessed := charmap.Windows1252
	if !bytes.ContainsRune(data, '\n') {
		name = "Mac OS Roman"
		guessed = charmap.Macintosh // only old Mac applications end lines with CR alone
	}
	if at := foreignWord(data); at >= 0 {
		return nil, nil, fileError(lineOf(data, at), "the text is neither UTF-8 nor in a Western encoding: save it as \"CSV UTF-8\" or .xlsx, or name its charset in the content type")
	}
	at := bytes.IndexFunc(data, func(r rune) bool { return r == utf8.RuneError })
	return decode(data, guessed), []chart.Problem{{
		Where: lineOf(data, at),
		Problem: fmt.Sprintf("the text is not UTF-8 and was read as %s, %q for one: if names look wrong, save it as \"CSV UTF-8\" or .xlsx",
			name, decode(wordAt(data, at), guessed)),
	}}, nil
}

// lineOf returns the location of the byte at an offset, for messages. Lines may end in LF, CR LF or CR.
func lineOf(data []byte, at int) string {
	return fmt.Sprintf("line %d", 1+max(bytes.Count(data[:at], []byte("\n")), bytes.Count(data[:at], []byte("\r"))))
}

// foreignWord returns the offset of the first run of four consecutive non-ASCII bytes, or -1 if there is none. No word of a
// Western language has such a run.
func foreignWord(data []byte) int {
	run := 0
	for i, b := range data {
		if b < 0x80 {
			run = 0
			continue
		}
		run++
		if run == 4 {
			return i - 3
		}
	}
	return -1
}

// FromUTF16 converts text that can only be UTF-16 to UTF-8, without a byte order mark.
func FromUTF16(data []byte) (text []byte, ok bool) {
	utf16 := utf16Of(data)
	if utf16 == nil {
		return nil, false
	}
	return decode(data, utf16), true
}

// utf16Of returns the UTF-16 encoding of data, nil if data is something else. UTF-16 has a byte order mark, or a zero
// byte beside each ASCII character, such as a separator or digit.
func utf16Of(data []byte) encoding.Encoding {
	switch {
	case bytes.HasPrefix(data, []byte{0xff, 0xfe}):
		return unicode.UTF16(unicode.LittleEndian, unicode.ExpectBOM)
	case bytes.HasPrefix(data, []byte{0xfe, 0xff}):
		return unicode.UTF16(unicode.BigEndian, unicode.ExpectBOM)
	}
	var zeros [2]int // at even and at odd indexes
	head := data[:min(len(data), 4096)]
	for i, b := range head {
		if b == 0 {
			zeros[i%2]++
		}
	}
	switch enough := max(1, len(head)/20); {
	case zeros[1] > enough && zeros[0] == 0:
		return unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	case zeros[0] > enough && zeros[1] == 0:
		return unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	}
	return nil
}

// decode converts text to UTF-8, with U+FFFD for each byte that means nothing.
func decode(data []byte, from encoding.Encoding) []byte {
	text, err := from.NewDecoder().Bytes(data)
	if err != nil {
		return data // unreachable: a decoder returns only the errors of its destination
	}
	return text
}

// wordAt returns the word around a byte, cut to a length that fits into a warning.
func wordAt(data []byte, at int) []byte {
	ends := func(r rune) bool { return strings.ContainsRune(",;\t|\"\r\n", r) }
	const maxSide = 30 // bytes before and after the offset
	earliest := max(0, at-maxSide)
	start := earliest + bytes.LastIndexFunc(data[earliest:at], ends) + 1 // earliest, if no separator precedes the offset
	word := data[start:min(len(data), at+maxSide)]
	if end := bytes.IndexFunc(word, ends); end >= 0 {
		word = word[:end]
	}
	return word
}
