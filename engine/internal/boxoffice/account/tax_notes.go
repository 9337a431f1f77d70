package account

// A command that changes some tickets carries a "note": JSON that says how the change alters the booking's tax. The state machine
// copies the note into the booking's journal. This file writes these notes, and tax_trail.go reads them. A "night" is the booking's
// share in one event, and poolOf adds up tickets' amounts with their tax.

// NoteOfReversedTax returns the note for tickets of the night that are cancelled, given back or exchanged for another night.
func (d *Detail) NoteOfReversedTax(tickets []Ticket) string {
	if !d.Charges.Taxed() {
		return ""
	}
	return poolOf(tickets).times(-1).note()
}

// NoteOfMove returns the note for a change within a night that has these charges. before and after are all the night's tickets.
func NoteOfMove(c Charges, before, after []Ticket) string {
	change := poolOfNight(c, after)
	change.add(poolOfNight(c, before), -1)
	return change.note()
}

// NoteOfPrices returns the note for new amounts of the night's tickets, which leave the fees per booking as they are.
func (d *Detail) NoteOfPrices(after []Ticket) string {
	if !d.Charges.Taxed() {
		return ""
	}
	change := poolOf(after)
	change.add(poolOf(d.Tickets), -1)
	return change.note()
}

// NotesOfPurchase returns the notes for new tickets that are paid from two sources: money transferred from another night, and a further
// payment by the buyer (the surcharge). The tickets' tax is divided between the two notes in proportion to these amounts.
func NotesOfPurchase(tickets []Ticket, transfer, surcharge int64) (ofTransfer, ofSurcharge string) {
	rest := poolOf(tickets)
	if transfer > 0 {
		ofTransfer = rest.take(transfer).note()
	}
	if surcharge > 0 {
		ofSurcharge = rest.take(surcharge).note()
	}
	return ofTransfer, ofSurcharge
}
