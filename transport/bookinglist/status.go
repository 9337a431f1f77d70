package bookinglist

import (
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// The user is asked about a status that is neither valid nor ended, such as pending or transferred, since it is valid only in
// some systems.
var (
	valid = spreadsheet.WordSet("paid, booked, confirmed, complete, completed, valid, active, attending, checked in, not checked in, checked out, in house, used, unused, scanned, sold, issued, placed, approved, succeeded, " +
		"success, successful, captured, ok, yes, true, free, free order, comp, complimentary, overpaid, payment received, no payment required, Eventbrite completed, PayPal completed, " +
		"wc-completed, wc-processing, bezahlt, überbezahlt, bestätigt, gebucht, gültig, aktiv, abgeschlossen, verkauft, eingecheckt, ausgecheckt, ja, payé, payée, confirmé, confirmée, valide, validé, validée, " +
		"pagado, pagada, confirmado, confirmada, válido, válida, completado")
	ended = spreadsheet.WordSet("cancelled, canceled, refunded, fully refunded, expired, void, voided, deleted, failed, payment failed, returned, abandoned, declined, rejected, revoked, invalid, " +
		"not attending, charged back, chargeback, wc-refunded, wc-cancelled, wc-failed, storniert, Storno, erstattet, abgelaufen, ungültig, abgebrochen, gelöscht, annulé, annulée, remboursé, " +
		"remboursée, expiré, expirée, cancelado, cancelada, anulado, anulada, reembolsado, reembolsada, caducado, caducada")
	// doubtful lists the most common ambiguous statuses. They reveal a status column, whatever its header.
	doubtful = spreadsheet.WordSet("unpaid, not paid, pending, pending payment, payment pending, awaiting payment, overdue, on hold, incomplete, refund, partial refund, partially refunded, return, reversal, " +
		"credit note, cancellation, disputed, transferred, exchanged, waitlist, waitlisted, unbezahlt, nicht bezahlt, ausstehend, Erstattung, Rückerstattung, Stornierung, Gutschrift, Rückgabe, " +
		"Warteliste, impayé, en attente, remboursement, annulation, pendiente, impagado, reembolso, devolución")
)

// invalidatedBy returns the column whose status excludes a line, or else −1, after asking about any unknown status.
func (r *reader) invalidatedBy(row spreadsheet.Row) int {
	unclearColumn := -1
	for _, field := range []int{colStatus, colVoid} {
		for _, at := range r.All(field) {
			switch r.verdictOn(field, at, row.Cell(at)) {
			case ruledOut:
				return at
			case undecided:
				unclearColumn = at
			}
		}
	}

	switch status := row.Cell(unclearColumn); {
	case unclearColumn < 0:
	case r.Columns[unclearColumn].Field == colVoid && spreadsheet.IsAmount(status):
		header := r.Columns[unclearColumn].Header
		r.Ask(row.Number, "column", header, "column %s has the number %s. Choose %s if that much was refunded and the tickets are valid, or %s if they are not",
			spreadsheet.Quote(header), spreadsheet.Quote(status), spreadsheet.Choice("paid_back"), spreadsheet.Choice("void"))
	default:
		r.Ask(row.Number, "status", status, "column %s has %s, which is not known. Choose %s if such tickets are valid, or %s if they are not",
			spreadsheet.Quote(r.Columns[unclearColumn].Header), spreadsheet.Quote(status), spreadsheet.Choice(Import), spreadsheet.Choice(Skip))
	}
	return -1
}

// isInvalidStatus reports whether each word of a status, such as Refunded/Canceled, is in ended.
func isInvalidStatus(status string) bool {
	for word := range strings.SplitSeq(status, "/") {
		if !ended[spreadsheet.Word(word)] {
			return false
		}
	}
	return true
}

// A verdict is the result of checking a cell: whether a status is valid, or whether a date is the event's.
type verdict int

const (
	accepted verdict = iota + 1 // the zero value means that no verdict is cached
	ruledOut
	undecided
	unreadable // only of dates
)

type cellKey struct {
	at   int
	text string
}

func (r *reader) verdictOn(field, at int, text string) verdict {
	if text == "" {
		return accepted
	}
	v := r.verdicts[cellKey{at, text}]
	if v == 0 {
		v = r.judge(field, at, text)
		r.verdicts[cellKey{at, strings.Clone(text)}] = v
	}
	return v
}

func (r *reader) judge(field, at int, text string) verdict {
	// A void column says "cancelled" with a yes or a date. This comes before the user's mapping, which applies to all columns:
	// "1" may mean cancelled here, but active in a status column.
	if field == colVoid {
		if spreadsheet.IsBlank(text) {
			return accepted
		}
		if spreadsheet.Yes[spreadsheet.Word(text)] || r.isDate(text, "day") && !spreadsheet.IsAmount(text) {
			return ruledOut
		}
	}

	switch r.statuses[spreadsheet.Key(text)] {
	case Import:
		return accepted
	case Skip:
		return ruledOut
	}
	switch {
	case isInvalidStatus(text):
		return ruledOut
	case field == colVoid && r.Columns[at].Mapped() && spreadsheet.IsAmount(text):
		// In a column that the user has not mapped, an amount may be a partial refund.
		return ruledOut
	case field == colStatus && valid[spreadsheet.Word(text)] && !strings.ContainsAny(text, "(["): // not "Paid (refund requested)"
		return accepted
	}
	return undecided
}

func (r *reader) isDate(text string, orders ...string) bool {
	return slices.ContainsFunc(orders, func(first string) bool {
		_, err := r.Dates(first).Read(text, time.UTC)
		return err == nil
	})
}
