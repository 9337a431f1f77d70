package directory

// Access holds the credentials and permissions that can change. A restore to an earlier time takes them from the end of its
// backup, so that it does not undo such changes. API keys are left out, since they can only be revoked. The slices and records
// are never changed in place.
type Access struct {
	Staff       []*Staff
	GuestSecret *GuestSecret // may be nil
	Integrations
}

// Access returns the present Access. Later changes do not affect it.
func (d *Directory) Access() Access { return Access{d.staff, d.guestSecret, d.integrations} }

// TakeAccess removes the Access and returns it, so that a restore can put in the later version of each record. Changing one record
// at a time would fail if two people have swapped their addresses.
func (d *Directory) TakeAccess() Access {
	taken := d.Access()
	d.staff = nil
	d.guestSecret = nil
	d.integrations = Integrations{}
	return taken
}
