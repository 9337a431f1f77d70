package events

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/onsale"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/waitroom"
)

type SummarizedSale struct {
	Event   *catalog.Event
	Reports *report.Service
	Room    *queue.Room // nil if the event has no waiting room
	// Left counts the free and held places of the event, and LeftInRoom those of all events that share its waiting room.
	Left, LeftInRoom int
	Requests         onsale.Requests
}

// Summary adds up the sale. Its history covers the last minutes, or the whole sale for 0.
func (sale SummarizedSale) Summary(ctx context.Context, minutes int) (onsale.Summary, error) {
	totals, movements, err := sale.Reports.Movements(ctx, sale.Event.ID)
	if err != nil {
		return onsale.Summary{}, err
	}
	now, err := txn.Get(ctx, sale.Event, func(v txn.View) (int64, error) { return max(v.Now, v.Seats().Now()) / 1000, nil })
	if err != nil {
		return onsale.Summary{}, err
	}
	summary := onsale.Summary{Revenue: revenueOf(&totals)}
	series := saleSeries{movements: movements, currency: totals.Total.Net.Currency}
	for movement := range movements {
		summary.Tickets += int(movement.Tickets)
		summary.Bookings += int(movement.Bookings)
		if movement.At > now-60 {
			summary.TicketsLastMinute += int(movement.Tickets)
			summary.BookingsLastMinute += int(movement.Bookings)
		}
	}
	if sale.Room != nil {
		info, at, err := sale.Room.Info(ctx)
		if err != nil {
			return onsale.Summary{}, err
		}
		series.line = sale.Room.Samples(&info, at)
		summary.Demand = demandOf(&info, &sale.Requests, &summary, sale.LeftInRoom)
	}
	summary.SellOutSeconds = sellOut(&summary, sale.Left)
	summary.History, summary.StepSeconds = series.history(now, minutes)
	return summary, nil
}

func revenueOf(r *report.Report) []payment.Money {
	all := []payment.Money{}
	for _, sales := range append([]report.Sales{r.Sales}, r.OtherCurrencies...) {
		if sales.Total.Net.Currency != report.NoCurrency {
			all = append(all, sales.Total.Net)
		}
	}
	return all
}

// demandOf assumes that people without a request buy as many tickets as the average booking, or one before the first booking.
func demandOf(info *waitroom.RoomInfo, asked *onsale.Requests, s *onsale.Summary, left int) *onsale.Demand {
	people := int(info.InLobby + info.Waiting + info.Admitted + info.InShop)
	d := &onsale.Demand{People: people, Tickets: max(people-asked.Requests, 0), PlacesLeft: left, Wait: queue.LongestWait(info)}
	if s.Bookings > 0 {
		d.Tickets = (d.Tickets*s.Tickets + s.Bookings/2) / s.Bookings // times the average booking, rounded
	}
	d.Tickets += asked.Tickets
	return d
}

const (
	// minBookingsForForecast is per minute, so that one large order does not count as a trend.
	minBookingsForForecast = 5
	// maxForecastWithoutQueue is in seconds.
	maxForecastWithoutQueue = 30 * 60
)

// sellOut estimates the seconds until the places left are sold, at the last minute's rate. It returns 0 for no forecast.
func sellOut(s *onsale.Summary, left int) int {
	if s.BookingsLastMinute < minBookingsForForecast {
		return 0
	}
	seconds := (60*left + s.TicketsLastMinute - 1) / s.TicketsLastMinute
	demand := s.Demand
	isSoonWithoutQueue := demand == nil && seconds <= maxForecastWithoutQueue
	queueWillBuyAll := demand != nil && demand.Wait != nil && demand.Tickets >= demand.PlacesLeft
	if isSoonWithoutQueue || queueWillBuyAll {
		return seconds
	}
	return 0
}
