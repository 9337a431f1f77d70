package payment

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
)

// decimals follows ISO 4217's list of 17 September 2026. CLDR's numbers in golang.org/x/text cannot replace it: they follow how
// people write amounts, with no decimals for rupiah or Iraqi dinar. transport/web/static/event/money.js has the same table.
var decimals = func() map[string]int {
	all := make(map[string]int, 165)
	for n, codes := range map[int]string{
		0: "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX UYI VND VUV XAF XOF XPF",
		2: "AED AFN ALL AMD AOA ARS AUD AWG AZN BAM BBD BDT BMD BND BOB BOV BRL BSD BTN BWP BYN BZD CAD CDF CHE CHF " +
			"CHW CNY COP COU CRC CUP CVE CZK DKK DOP DZD EGP ERN ETB EUR FJD FKP GBP GEL GHS GIP GMD GTQ GYD HKD HNL " +
			"HTG HUF IDR ILS INR IRR JMD KES KGS KHR KPW KYD KZT LAK LBP LKR LRD LSL MAD MDL MGA MKD MMK MNT MOP MRU " +
			"MUR MVR MWK MXN MXV MYR MZN NAD NGN NIO NOK NPR NZD PAB PEN PGK PHP PKR PLN QAR RON RSD RUB SAR SBD SCR " +
			"SDG SEK SGD SHP SLE SOS SRD SSP STN SVC SYP SZL THB TJS TMT TOP TRY TTD TWD TZS UAH USD USN UYU UZS VED " +
			"VES WST XAD XCD XCG YER ZAR ZMW ZWG",
		3: "BHD IQD JOD KWD LYD OMR TND",
		4: "CLF UYW",
	} {
		for code := range strings.FieldsSeq(codes) {
			all[code] = n
		}
	}
	return all
}()

// Decimals returns a currency's number of decimal places, or 2 if the code is unknown.
func Decimals(currency string) int {
	if n, ok := decimals[currency]; ok {
		return n
	}
	return 2
}

// Step returns the minor units of which a card payment in the currency must be a multiple: 10 if it has three decimals, 100 for
// the ariary, and otherwise 1. See https://docs.stripe.com/currencies.
func Step(currency string) int64 {
	switch {
	case currency == "MGA":
		return 100
	case Decimals(currency) == 3:
		return 10
	}
	return 1
}

// IsCurrency reports whether code is a current ISO 4217 currency.
func IsCurrency(code string) bool {
	_, ok := decimals[code]
	return ok
}

// String returns e.g. "45.00 EUR", "4500 JPY" or "4.500 KWD", and the bare number if there is no currency.
func (m Money) String() string {
	if m.Currency == "" {
		return strconv.FormatInt(m.Amount, 10)
	}
	decimals := Decimals(m.Currency)
	var buffer [24]byte
	digits, negative := bytes.CutPrefix(strconv.AppendInt(buffer[:0], m.Amount, 10), []byte("-"))
	sign := ""
	if negative {
		sign = "-"
	}
	if decimals == 0 {
		return sign + string(digits) + " " + m.Currency
	}

	for len(digits) <= decimals {
		digits = slices.Insert(digits, 0, '0')
	}
	at := len(digits) - decimals
	return sign + string(digits[:at]) + "." + string(digits[at:]) + " " + m.Currency
}
