package inventory

// Unbundle takes hold n out of its bundle. The hold must be in one.
func (e *Event) Unbundle(n uint32) {
	page, slot := e.ownHold(n)
	e.sum -= page.sum(slot, n)
	page.bundles = new(*page.bundles) // a snapshot may still read the old array
	page.bundles[slot] = 0
	e.sum += page.sum(slot, n)
}
