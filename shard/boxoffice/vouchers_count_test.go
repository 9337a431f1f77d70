package boxoffice

import (
	"errors"
	"testing"
)

// watchedTerms counts the records that are read.
type watchedTerms struct {
	ledger[termsRecord]
	reads int
}

func (l *watchedTerms) get(n uint32) *termsRecord {
	if n != 0 {
		l.reads++
	}
	return l.ledger.get(n)
}

func TestUsedUpVoucherIsNotRecounted(t *testing.T) {
	const uses = 8
	for name, series := range map[string]uint64{"event": 0, "series": 7} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			terms := &Terms{Events: []EventTerms{{Voucher: "V", VoucherUses: uses, Limits: VoucherLimits{Series: series}}}}
			terms.Events[0].SetTickets(1)
			for seat := range uint32(uses) {
				if _, err := w.hold(terms, seat); err != nil {
					t.Fatal(err)
				}
			}
			f := w.o.write(0)
			watched := &watchedTerms{ledger: f.terms.ledger}
			f.terms.ledger = watched
			if _, err := w.hold(terms, uses); !errors.Is(err, ErrVoucherUsedUp) || watched.reads > 0 {
				t.Errorf("%v, after reading %d records", err, watched.reads)
			}
		})
	}
}
