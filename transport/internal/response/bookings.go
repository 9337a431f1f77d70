package response

import "github.com/usherhq/usher/engine"

// AppendBooking appends the bytes that encoding/json writes for a result of Booking, in a fraction of the time. FuzzBooking fails for
// a field that is forgotten here.
func AppendBooking(to []byte, b *engine.Booking) []byte {
	to = AppendString(to, `{"booking_id":`, b.BookingID)
	to = AppendString(to, `,"code":`, b.Code)
	to = AppendString(to, `,"hold_id":`, b.HoldID)
	to = AppendString(to, `,"event_id":`, b.EventID)
	to = appendPlaces(to, b.SeatIDs, b.Areas)
	to = appendCounts(to, b.Counts)
	if len(b.Items) > 0 {
		to = appendItems(append(to, `,"items":`...), b.Items)
	}
	to = AppendString(to, `,"holder_id":`, b.HolderID)
	to = AppendString(to, `,"payment_id":`, b.PaymentID)
	to = appendNonempty(to, `,"payment_method":`, b.PaymentMethod)
	to = appendNonempty(to, `,"payment_status":`, string(b.PaymentStatus))
	to = appendMoneyIfAny(to, `,"amount":`, b.Amount)
	to = appendMoneyIfAny(to, `,"refunded":`, b.Refunded)
	to = appendMoneyIfAny(to, `,"owed":`, b.Owed)
	if len(b.Tickets) > 0 {
		to = append(to, `,"tickets":[`...)
		for i := range b.Tickets {
			to = append(appendTicket(to, &b.Tickets[i]), ',')
		}
		to = CloseList(to)
	}
	to = AppendString(to, `,"status":`, string(b.Status))
	to = appendTime(to, `,"booked_at":`, b.BookedAt)
	if b.CancelledAt != nil {
		to = appendTime(to, `,"cancelled_at":`, *b.CancelledAt)
	}
	if b.Version != 0 {
		to = AppendUint(to, `,"version":`, b.Version)
	}
	if b.Imported {
		to = append(to, `,"imported":true`...)
	}
	to = appendMoneyIfAny(to, `,"to_return":`, b.ToReturn)
	to = appendNonempty(to, `,"seller":`, b.Seller)
	to = appendNonempty(to, `,"series":`, b.Series)
	to = appendNonempty(to, `,"package":`, b.Package)
	to = appendNonempty(to, `,"through":`, b.Through)
	if len(b.Units) > 0 {
		to = AppendValue(to, `,"units":`, b.Units)
	}
	if b.Tax != nil {
		to = appendTax(append(to, `,"tax":`...), b.Tax)
	}
	if b.Ledger != nil {
		to = AppendValue(to, `,"ledger":`, b.Ledger)
	}
	if len(b.Disputes) > 0 {
		to = AppendValue(to, `,"disputes":`, b.Disputes)
	}
	if len(b.Warnings) > 0 {
		to = AppendValue(to, `,"warnings":`, b.Warnings)
	}
	to = appendOrder(to, &b.OrderDetails)
	if b.TermsAcceptedAt != nil {
		to = appendTime(to, `,"terms_accepted_at":`, *b.TermsAcceptedAt)
	}
	return append(to, '}')
}

func appendTicket(to []byte, t *engine.Ticket) []byte {
	to = AppendString(to, `{"ticket_id":`, t.TicketID)
	to = AppendString(to, `,"event_id":`, t.EventID)
	to = appendNonempty(to, `,"seat_id":`, t.SeatID)
	to = appendNonempty(to, `,"area_id":`, t.AreaID)
	to = appendNonempty(to, `,"section":`, t.Section)
	to = appendNonempty(to, `,"row":`, t.Row)
	to = appendNonempty(to, `,"number":`, t.Number)
	to = appendNonempty(to, `,"category":`, t.Category)
	to = appendNonempty(to, `,"ticket_type":`, t.TicketType)
	to = appendNonempty(to, `,"name":`, t.Name)
	to = appendMoneyIfAny(to, `,"price":`, t.Price)
	if t.Tax != nil {
		to = appendTax(append(to, `,"tax":`...), t.Tax)
	}
	if t.CheckedInAt != nil {
		to = appendTime(to, `,"checked_in_at":`, *t.CheckedInAt)
	}
	return append(to, '}')
}

func appendOrder(to []byte, o *engine.OrderDetails) []byte {
	to = appendNonempty(to, `,"order_reference":`, o.OrderReference)
	if len(o.Names) > 0 {
		to = AppendValue(to, `,"names":`, o.Names)
	}
	to = appendNonempty(to, `,"email":`, o.Email)
	if len(o.Metadata) > 0 {
		to = AppendValue(to, `,"metadata":`, o.Metadata)
	}
	to = appendNonempty(to, `,"buyer_name":`, o.BuyerName)
	if len(o.AcceptedTerms) > 0 {
		to = AppendValue(to, `,"accepted_terms":`, o.AcceptedTerms)
	}
	return appendNonempty(to, `,"language":`, o.Language)
}

func appendNonempty(to []byte, field, value string) []byte {
	if value == "" {
		return to
	}
	return AppendString(to, field, value)
}

func appendMoneyIfAny(to []byte, field string, m *engine.Money) []byte {
	if m == nil {
		return to
	}
	return appendMoney(append(to, field...), *m)
}
