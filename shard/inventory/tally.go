package inventory

// tally maps the ID of a buyer or a network to a count. Counts that fall to 0 are removed.
type tally map[uint64]uint32

const (
	countUp   = 1
	countDown = -1
)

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
