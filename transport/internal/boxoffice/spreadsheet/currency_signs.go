package spreadsheet

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/usherhq/usher/engine/payment"
)

// standardSigns lists each currency's code and then its symbols in CLDR 48, in English and in the language of its country.
// golang.org/x/text has only CLDR 32, which lacks the newer currencies.
const standardSigns = "AED دإ, AFN ؋, ALL Lekë, AMD ֏, AOA Kz, ARS $, AUD A$ $, AWG Afl, AZN ₼, BAM KM, BBD $, BDT ৳, BHD دب, BIF FBu, BMD $, BND $, BOB Bs, " +
	"BRL R$, BSD $, BTN Nu, BWP P, BYN Br, BZD $, CAD CA$ $, CDF FC, CLP $, CNY CN¥ ¥, COP $, CRC ₡, CUP $, CZK Kč, DJF Fdj, DKK kr, DOP $ RD$, " +
	"DZD دج DA, EGP E£ جم £E, ERN Nfk, ETB ብር, EUR €, FJD $, FKP £, GBP £, GEL ₾, GHS GH₵, GIP £, GMD D, GNF FG, GTQ Q, GYD $, HKD HK$ $, HNL L, " +
	"HUF Ft, IDR Rp, ILS ₪, INR ₹, IQD دع, IRR ریال, ISK kr, JMD $, JOD دأ, JPY ¥ JP¥, KES Ksh, KGS ⃀ сом, KHR ៛, KMF CF FC, KPW ₩, KRW ₩, " +
	"KWD دك, KYD $, KZT ₸, LAK ₭, LBP L£ لل £LB £L, LKR Rs රු, LRD $, LSL M, LYD دل, MAD دم, MDL L, MGA Ar, MKD ден, MMK K, MNT ₮, MOP MOP$, " +
	"MRU أم UM, MUR Rs, MVR Rf, MWK MK, MXN MX$ $, MYR RM, MZN MTn, NAD $, NGN ₦, NIO C$, NOK kr, NPR Rs नेरू रू, NZD NZ$ $, OMR رع, PAB B/, " +
	"PEN S/, PGK K, PHP ₱, PKR Rs, PLN zł, PYG ₲, QAR رق, RON lei, RUB ₽, RWF RF, SAR رس, SBD $, SCR SR, SDG جس, SEK kr, SGD $, SHP £, SLE Le, " +
	"SOS S, SRD $, SSP £, STN Db, SYP £ لس LS, SZL E, THB ฿, TJS сом, TND دت DT, TOP T$, TRY ₺, TTD $, TWD NT$ $, TZS TSh, UAH ₴, UGX USh, " +
	"USD $ US$, UYU $, UYW UP, UZS soʻm, VES BsS, VND ₫, VUV VT, WST WS$, XAF FCFA, XCD EC$ $, XCG Cg, XOF FCFA, XPF CFPF FCFP, YER ري, ZAR R, " +
	"ZMW ZK K"

// informalSigns lists, in the same form, common symbols and abbreviations that are not in CLDR.
const informalSigns = "AED Dh Dhs درهم, AFN Af Afs, ALL L Lek, AMD դր, AWG ƒ, AZN man, BAM КМ, BBD Bds$, BDT Tk, BHD BD دينار, BND B$, BRL $ reais, BSD B$, " +
	"BYN р руб, CAD C$ Can$, CHF Fr SFr, CNY 元 圆 RMB yuan 人民币, COP Col$, CVE $ Esc, CZK Kc, DKK Dkr, EGP £ LE جنيه, ETB Br birr, EUR euro euros, " +
	"GHS ₵ GH¢, HKD 元 港元, HTG G, HUF forint, IDR rupiah, ILS NIS שח, INR Rs Re रु रू, IQD ID دينار, ISK Ikr, JMD J$, JOD JD دا دينار, JPY 円 yen, " +
	"KES Sh Kshs, KGS som, KRW 원 won, KWD KD دينار, KZT тг, LBP £ LL, LRD L$, LYD LD دينار, MAD Dh Dhs درهم, MDL lei, MKD den, MMK Ks, MOP $ 元, " +
	"MVR MRf, MWK K, MXN Mex$ MN, MZN MT, NAD N$, NGN N, NOK Nkr, NPR NRs रु, OMR RO ريال ریال, PHP P, PLN zl, PYG Gs, QAR QR ريال ریال, RON leu, " +
	"RSD din дин, RUB р руб, RWF FRw, SAR SR ريال ریال \u20c1, SCR Rs, SEK Skr, SGD S$, SOS Sh, SVC ₡, THB บาท baht, TJS SM, TMT m, TND دينار, " +
	"TRY TL, TWD 元 NT NTD, TZS Sh, UAH грн, UGX Sh, USD U$S, UYU $U, UZS сум сўм som sum, VED Bs, VES Bs, VND đ VNĐ đồng, WST $, XAF CFA F, " +
	"XCG ƒ, XOF CFA F, XPF CFP F, YER ريال ریال, ZWG ZiG"

// bySign maps the result of plainSign to currency codes.
var bySign = func() map[string][]string {
	all := map[string][]string{}
	for entry := range strings.SplitSeq(standardSigns+", "+informalSigns, ", ") {
		code, list, _ := strings.Cut(entry, " ")
		for sign := range strings.FieldsSeq(list) {
			forms := []string{sign}
			if !strings.ContainsFunc(sign, unicode.IsLetter) { // as in AU$, $ CA and USD $
				forms = append(forms, code+sign, sign+code, code[:2]+sign, sign+code[:2])
			}
			for _, form := range forms {
				form = plainSign(form)
				if !slices.Contains(all[form], code) {
					all[form] = append(all[form], code)
				}
			}
		}
	}
	return all
}()

func plainSign(sign string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(`. '"״`, r) || unicode.Is(unicode.Cf, r) {
			return -1
		}
		return unicode.ToUpper(r)
	}, norm.NFKC.String(sign))
}

// currenciesOfSign returns the codes that a sign or a code can stand for, nil if it is neither. The caller must not change them.
func currenciesOfSign(sign string) []string {
	sign = plainSign(sign)
	if payment.IsCurrency(sign) {
		return []string{sign}
	}
	return bySign[sign]
}
