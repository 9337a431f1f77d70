package account

// A command that changes some tickets carries a note: JSON that says how the change alters the booking's tax. The state machine
// copies the note into the journal.

// NoteOfReversedTax returns the note for tickets that leave the night.
func (d *Detail) NoteOfReversedTax(tickets []Ticket) string {
	if !d.Charges.Taxed() {
		return ""
	}
	return poolOf(tickets).times(-1).note()
}

// NoteOfMove returns the note for a change within a night. before and after are all the night's tickets.
func NoteOfMove(c Charges, before, after []Ticket) string {
	change := poolOfNight(c, after)
	change.add(poolOfNight(c, before), -1)
	return change.note()
}

// NoteOfPrices returns the note for new amounts of the night's tickets. The fees per booking stay as they are.
func (d *Detail) NoteOfPrices(after []Ticket) string {
	if !d.Charges.Taxed() {
		return ""
	}
	change := poolOf(after)
	change.add(poolOf(d.Tickets), -1)
	return change.note()
}

// NotesOfPurchase divides the tax of new tickets between a transfer and a surcharge, in proportion.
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
