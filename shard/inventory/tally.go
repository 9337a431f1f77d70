package inventory

// tally maps the ID of a buyer or of a network to a count, such as of held seats. Counts that fall to 0 are removed. A nil tally
// is empty.
type tally map[uint64]uint32

// The functions that keep a count current take one of these signs, to say whether something is added or taken away.
const (
	countUp   = 1
	countDown = -1
)

// add adds n, which may be negative, to the count of an ID.
func (t *tally) add(id uint64, n int) {
	if *t == nil {
		*t = make(tally)
	}
	(*t)[id] += uint32(n)
	if n <= 0 && (*t)[id] == 0 {
		delete(*t, id)
	}
}

// trim frees the memory of an empty tally, which a map would keep from the peak of a sale.
func (t *tally) trim() {
	if len(*t) == 0 {
		*t = nil
	}
}
