package letter

import (
	"fmt"
	"math"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/tax"
	"golang.org/x/text/currency"
	"golang.org/x/text/language"
	"golang.org/x/text/message"
	"golang.org/x/text/number"
)

type locale struct {
	texts *texts
	tag   language.Tag // the language of texts, with the reader's region if that is known
}

func localeOf(m *mail.Message) locale {
	for _, given := range []string{m.Language, m.Venue.Language} {
		base, _, region := language.Make(given).Raw()
		for _, t := range languages {
			if t.Tag == base.String() {
				tag, _ := language.Compose(base, region) // both are valid
				return locale{t, tag}
			}
		}
	}
	return locale{&english, language.English}
}

func (l locale) rightToLeft() bool { return l.texts == &arabic }

func (l locale) american() bool { return l.tag.String() == "en-US" }

// isolate wraps a value in right-to-left text in FIRST STRONG ISOLATE and POP DIRECTIONAL ISOLATE, so that another script is not
// mixed up with the words around it.
func (l locale) isolate(value string) string {
	if l.rightToLeft() {
		return "\u2068" + value + "\u2069"
	}
	return value
}

func (l locale) fill(text string, values ...string) string {
	isolated := make([]any, len(values))
	for i, v := range values {
		isolated[i] = l.isolate(v)
	}
	return fmt.Sprintf(text, isolated...)
}

func (l locale) facts(values ...string) string {
	values = nonEmpty(values...)
	for i, v := range values {
		values[i] = l.isolate(v)
	}
	return strings.Join(values, " · ")
}

func (l locale) date(at time.Time) string {
	if l.american() {
		return at.Format("Monday, January 2, 2006")
	}
	return fmt.Sprintf(l.texts.Date, strings.Fields(l.texts.Weekdays)[at.Weekday()], at.Day(), strings.Fields(l.texts.Months)[at.Month()-1], at.Year())
}

func (l locale) dateAndTime(at time.Time) string {
	return fmt.Sprintf(l.texts.DateAndTime, l.date(at), l.time(at))
}

func (l locale) time(at time.Time) string {
	if l.american() {
		return at.Format("3:04\u00a0PM")
	}
	return at.Format("15:04")
}

// money formats an amount, or returns "" for nil. Package currency knows the symbols, but not where a language puts them.
func (l locale) money(m *payment.Money) string {
	if m == nil {
		return ""
	}
	if m.Amount < 0 { // the sign goes before the symbol
		return "−" + l.money(&payment.Money{Amount: -m.Amount, Currency: m.Currency})
	}
	symbol := Line(m.Currency)
	digits := payment.Decimals(m.Currency)
	if unit, err := currency.ParseISO(m.Currency); err == nil {
		symbol = message.NewPrinter(l.tag).Sprint(currency.Symbol(unit))
	}
	value := l.numbers().Sprint(number.Decimal(float64(m.Amount)/math.Pow10(digits), number.Scale(digits)))

	switch last, _ := utf8.DecodeLastRuneInString(symbol); {
	case l.texts != &english:
		return value + "\u00a0" + symbol
	case unicode.IsLetter(last):
		return symbol + "\u00a0" + value
	}
	return symbol + value
}

func (l locale) percent(p tax.Percent) string {
	return l.numbers().Sprint(number.Percent(float64(p)/tax.MaxPercent, number.MaxFractionDigits(4)))
}

func (l locale) numbers() *message.Printer {
	if l.texts == &arabic {
		return message.NewPrinter(language.English) // the same digits as in dates, seats and codes
	}
	return message.NewPrinter(l.tag)
}
