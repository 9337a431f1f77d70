package directory

import (
	"encoding/json"
	"strconv"
	"unicode/utf8"
)

// MaxAuditText is how long a text in a record may be, in bytes. Longer ones are cut.
const MaxAuditText = 1024

// Text encodes the record as json.Marshal does, which searches and redactions rely on. Escapes take up to six bytes, so the limit
// on each text is halved until the result is within MaxAuditRecord.
func (r AuditRecord) Text() string {
	var buf [512]byte
	for limit := MaxAuditText; ; limit /= 2 {
		r.Action = Truncate(r.Action, limit)
		r.Reason = Truncate(r.Reason, limit)
		r.Made = Truncate(r.Made, limit)
		r.Holder = Truncate(r.Holder, limit)
		text := r.appendJSON(buf[:0])
		if len(text) <= MaxAuditRecord || limit == 0 {
			return string(text)
		}
	}
}

// appendJSON needs an empty buffer. It avoids reflection, because every sale has two records.
func (r *AuditRecord) appendJSON(to []byte) []byte {
	to = appendText(to, `,"k":`, r.KeyID)
	to = appendText(to, `,"e":`, r.Session)
	to = appendText(to, `,"v":`, r.Venues)
	to = appendText(to, `,"n":`, r.Name)
	to = appendText(to, `,"a":`, r.Address)
	to = appendText(to, `,"d":`, r.Action)
	to = appendText(to, `,"r":`, r.Reason)
	to = appendText(to, `,"h":`, r.Holder)
	to = appendText(to, `,"p":`, r.Privilege)
	to = appendNumber(to, `,"of":`, int64(r.Of))
	to = appendNumber(to, `,"s":`, int64(r.Status))
	to = appendText(to, `,"m":`, r.Made)
	to = appendText(to, `,"note":`, r.Note)
	if len(to) == 0 {
		return append(to, "{}"...)
	}
	to[0] = '{' // in place of the first comma
	return append(to, '}')
}

func appendNumber(to []byte, opening string, n int64) []byte {
	if n == 0 {
		return to
	}
	return strconv.AppendInt(append(to, opening...), n, 10)
}

func appendText(to []byte, opening, text string) []byte {
	if text == "" {
		return to
	}
	to = append(to, opening...)
	for _, c := range []byte(text) {
		if c < ' ' || c >= utf8.RuneSelf || c == '"' || c == '\\' || c == '<' || c == '>' || c == '&' {
			quoted, _ := json.Marshal(text)
			return append(to, quoted...)
		}
	}
	return append(append(append(to, '"'), text...), '"')
}

// Truncate cuts a string to at most limit bytes, at a character boundary.
func Truncate(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	for limit > 0 && !utf8.RuneStart(text[limit]) {
		limit--
	}
	return text[:limit]
}
