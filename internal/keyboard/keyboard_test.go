package keyboard

import (
	"crypto/sha512"
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
)

// tickets returns texts in the form of signed tickets. A test of the package that signs them checks real ones.
func tickets() (all []string) {
	encode := base64.RawURLEncoding.EncodeToString
	for i := range 40 {
		signature := sha512.Sum512([]byte{byte(i)})
		head := fmt.Appendf(nil, `{"alg":"EdDSA","kid":%q}`, encode(signature[:6]))
		payload := fmt.Appendf(nil, `{"jti":"tkt_%d","aud":"scala:2030-06-01","seat":"A-1"}`, i)
		all = append(all, encode(head)+"."+encode(payload)+"."+encode(signature[:]))
	}
	return all
}

// typed returns what a computer makes of a scanned text, if it makes layout of the alphabet.
func typed(text, layout string) string {
	runes := []rune(layout)
	return strings.Map(func(r rune) rune { return runes[strings.IndexRune(alphabet, r)] }, text)
}

func TestEachLayoutIsUndone(t *testing.T) {
	faults := map[string]Fault{
		alphabet: "",
		`ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.`: CapsLock,
		// What libxkbcommon makes of these layouts with Caps Lock:
		`ABCDEFGHIJKLMNOPQRSTUVWXZYabcdefghijklmnopqrstuvwxzy0123456789ẞ?.`: Both, // German
		`QBCDEFGHIJKL,NOPARSTUVZXYWqbcdefghijkl?noparstuvzxywÀ&É"'(-È_Ç)°:`: Both, // French
		`ABCDEFGHIJKLMNOPQRSTUVWXZYabcdefghijklmnopqrstuvwxzyÉ+ĚŠČŘŽÝÁÍ=%.`: Both, // Czech
		`ABCDEFGHIJKLMNOPQRSTUVWXZYabcdefghijklmnopqrstuvwxzyÖ123456789Üü.`: Both, // Hungarian
		`ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghıjklmnopqrstuvwxyz0123456789*?Ç`: Both, // Turkish
		`ФИСВУАПРШОЛДЬТЩЗЙКЫЕГМЦЧНЯфисвуапршолдьтщзйкыегмцчня0123456789-_Ю`: Both, // Russian
	}
	for _, layout := range layouts {
		faults[layout] = WrongLayout
		faults[string(withCapsLock(layout))] = Both
	}
	for _, layout := range shiftLocked {
		faults[layout] = Both
	}
	all := tickets()
	for layout, want := range faults {
		for _, ticket := range all {
			got, fault := Recover(typed(ticket, layout))
			// Some layouts differ only in - and _, which not every ticket has.
			if got != ticket || fault != want && strings.Contains(ticket, "-") && strings.Contains(ticket, "_") {
				t.Fatalf("%s: %s became %s, with %q", layout, ticket, got, fault)
			}
		}
	}
}

func TestFaultsThatCannotBeUndoneAreNamed(t *testing.T) {
	ticket := tickets()[0]
	for text, want := range map[string]Fault{
		strings.ToUpper(ticket): CapsLock,
		typed(ticket, `αβψδεφγηιξκλμνοπ;ρστθωςχυζΑΒΨΔΕΦΓΗΙΞΚΛΜΝΟΠ:ΡΣΤΘΩΣΧΥΖ0123456789-_.`): WrongLayout, // Greek, with one capital on two keys
		typed(ticket, `abcsftdhuneimky;qprglvwxjzABCSFTDHUNEIMKY:QPRGLVWXJZ0123456789-_.`): WrongLayout, // Colemak
		strings.ReplaceAll(ticket, ".", "\u00a4"): WrongLayout,
		ticket[:100]:                           "",
		"":                                     "",
		"tkt_0123456789abcdefghjkmnpqrstvwxyz": "",
		"https://example.com/a/ticket/of/another/system": "",
		strings.Repeat("0", 300):                         "",
		"\xff\xfe":                                       "",
	} {
		if got, fault := Recover(text); got != text || fault != want {
			t.Errorf("%s became %s, with %q", text, got, fault)
		}
	}
}
