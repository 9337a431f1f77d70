package rush

import (
	"errors"
	"slices"
	"sync"
)

// record is the buyers' own list of acknowledged purchases. The audit compares it with each replica, so nothing in it is read
// back from a node.
type record struct {
	mu      sync.Mutex
	sales   []sale
	planted bool
}

type sale struct {
	bookingID string
	holdID    string
	seatIDs   []string // never modified
}

func (r *record) add(s sale) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sales = append(r.sales, s)
}

func (r *record) read() (sales []sale, planted bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.sales), r.planted
}

// Plant adds a seat that was sold twice and a lost sale to the buyers' record, to show that an audit can fail. It changes nothing
// in the cluster, and is idempotent.
func (r *Rush) Plant() error {
	r.record.mu.Lock()
	defer r.record.mu.Unlock()
	if r.record.planted {
		return nil
	}
	for _, genuine := range slices.Backward(r.record.sales) { // the latest sale is the least likely to have been cancelled
		if len(genuine.seatIDs) == 0 {
			continue
		}
		soldTwice := sale{bookingID: genuine.bookingID, holdID: genuine.holdID, seatIDs: genuine.seatIDs[:1]}
		lost := sale{bookingID: "planted", holdID: "planted"}
		r.record.sales = append(r.record.sales, soldTwice, lost)
		r.record.planted = true
		return nil
	}
	return errors.New("no seat has been sold yet")
}
