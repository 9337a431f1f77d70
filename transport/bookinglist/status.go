package bookinglist

import (
	"strings"
	"time"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// The statuses that say whether a line's tickets are valid. Others, such as pending, partially refunded and transferred, are
// valid in some systems and not in others.
var (
	valid = spreadsheet.WordSet("paid, booked, confirmed, complete, completed, valid, active, attending, checked in, not checked in, used, unused, scanned, sold, issued, placed, approved, succeeded, " +
		"success, successful, captured, ok, yes, true, free, free order, comp, complimentary, overpaid, payment received, no payment required, Eventbrite completed, PayPal completed, " +
		"wc-completed, wc-processing, bezahlt, überbezahlt, bestätigt, gebucht, gültig, aktiv, abgeschlossen, verkauft, eingecheckt, ja, payé, payée, confirmé, confirmée, valide, validé, validée, " +
		"pagado, pagada, confirmado, confirmada, válido, válida, completado")
	ended = spreadsheet.WordSet("cancelled, canceled, refunded, fully refunded, expired, void, voided, deleted, failed, payment failed, returned, abandoned, declined, rejected, revoked, invalid, " +
		"not attending, charged back, chargeback, wc-refunded, wc-cancelled, wc-failed, storniert, Storno, erstattet, abgelaufen, ungültig, abgebrochen, gelöscht, annulé, annulée, remboursé, " +
		"remboursée, expiré, expirée, cancelado, cancelada, anulado, anulada, reembolsado, reembolsada, caducado, caducada")
	// doubtful has the most common of the others. They show that a column has statuses, whatever its header.
	doubtful = spreadsheet.WordSet("unpaid, not paid, pending, pending payment, payment pending, awaiting payment, overdue, on hold, incomplete, refund, partial refund, partially refunded, return, reversal, " +
		"credit note, cancellation, disputed, transferred, exchanged, waitlist, waitlisted, unbezahlt, nicht bezahlt, ausstehend, Erstattung, Rückerstattung, Stornierung, Gutschrift, Rückgabe, " +
		"Warteliste, impayé, en attente, remboursement, annulation, pendiente, impagado, reembolso, devolución")
)

// isEnded reports whether a status means that the tickets are not valid. It may have several words: Refunded/Canceled.
func isEnded(status string) bool {
	for part := range strings.SplitSeq(status, "/") {
		if !ended[spreadsheet.Word(part)] {
			return false
		}
	}
	return true
}

// A verdict is what a cell says about its line.
type verdict int

const (
	stands verdict = iota + 1
	falls
	undecided
	unreadable // only of dates
)

// cellKey is a text in a column.
type cellKey struct {
	at   int
	text string
}

// endedBy returns the column that says that a line is not to be imported, −1 if none does. If none does and a status is
// unknown, it asks.
func (r *reader) endedBy(row spreadsheet.Row) int {
	doubt := -1
	for _, field := range []int{colStatus, colVoid} {
		for _, at := range r.All(field) {
			switch r.verdictOn(field, at, row.Cell(at)) {
			case falls:
				return at
			case undecided:
				doubt = at
			}
		}
	}
	switch status := row.Cell(doubt); {
	case doubt < 0:
	case r.Columns[doubt].Field == colVoid && spreadsheet.IsAmount(status):
		header := r.Columns[doubt].Header
		r.Ask(row.Number, "column", header, "column %s has the number %s. Choose %s if that much was refunded and the tickets are valid, or %s if they are not",
			spreadsheet.Quote(header), spreadsheet.Quote(status), spreadsheet.Choice("paid_back"), spreadsheet.Choice("void"))
	default:
		r.Ask(row.Number, "status", status, "column %s has %s, which is not known. Choose %s if such tickets are valid, or %s if they are not",
			spreadsheet.Quote(r.Columns[doubt].Header), spreadsheet.Quote(status), spreadsheet.Choice(Import), spreadsheet.Choice(Skip))
	}
	return -1
}

func (r *reader) verdictOn(field, at int, text string) verdict {
	if text == "" {
		return stands
	}
	v := r.verdicts[cellKey{at, text}]
	if v == 0 {
		v = r.judge(field, at, text)
		r.verdicts[cellKey{at, strings.Clone(text)}] = v
	}
	return v
}

func (r *reader) judge(field, at int, text string) verdict {
	// These come before the user's mapping, which is for all columns: 1 may mean active in one, and cancelled in another.
	if field == colVoid && spreadsheet.IsBlank(text) {
		return stands
	} else if field == colVoid && (spreadsheet.Yes[spreadsheet.Word(text)] || r.isDate(text)) {
		return falls
	}
	switch said := r.statuses[spreadsheet.Key(text)]; {
	case said == Import:
		return stands
	case said == Skip, isEnded(text), field == colVoid && r.Columns[at].Mapped() && spreadsheet.IsAmount(text):
		return falls
	case field == colStatus && valid[spreadsheet.Word(text)] && !strings.ContainsAny(text, "(["): // "Paid (refund requested)" says more
		return stands
	}
	return undecided
}

func (r *reader) isDate(text string) bool {
	_, err := r.Dates("day").Read(text, time.UTC)
	return err == nil && !spreadsheet.IsAmount(text)
}
