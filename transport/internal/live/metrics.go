package live

import "github.com/prometheus/client_golang/prometheus"

// metrics has no label with a value for each event, seat or holder.
type metrics struct {
	connections   prometheus.Gauge
	subscriptions *prometheus.GaugeVec
	hubs          prometheus.Gauge
	rooms         prometheus.Gauge
	frames        map[string]prometheus.Counter // by frame.label, so that counting a frame costs one map read
	sentBytes     prometheus.Counter
	dropped       prometheus.Counter
	resyncs       prometheus.Counter
	closes        *prometheus.CounterVec
	tick          prometheus.Histogram
	roomTick      prometheus.Histogram
	throttled     prometheus.Counter
}

func newMetrics(registry prometheus.Registerer) (*metrics, error) {
	m := &metrics{
		connections: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "usher_live_connections", Help: "Websockets open.",
		}),
		subscriptions: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "usher_live_subscriptions", Help: "Subscriptions of all websockets, by what they follow.",
		}, []string{"kind"}),
		hubs: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "usher_live_hubs", Help: "Events that have subscribers.",
		}),
		rooms: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "usher_live_rooms", Help: "Waiting rooms with at least one subscribed ticket.",
		}),
		frames: map[string]prometheus.Counter{},
		sentBytes: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "usher_live_sent_bytes_total", Help: "Bytes of frames sent to websockets.",
		}),
		dropped: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "usher_live_dropped_frames_total", Help: "Frames dropped from full queues.",
		}),
		throttled: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "usher_live_throttled_ticks_total", Help: "Ticks in which the budget for frames left some subscribers of an event waiting.",
		}),
		resyncs: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "usher_live_resyncs_total", Help: "Slow readers that got a fresh snapshot in place of what they missed.",
		}),
		closes: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "usher_live_closes_total", Help: "Websockets that the server closed, by close code.",
		}, []string{"code"}),
		tick: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "usher_live_tick_duration_seconds",
			Help:    "Time to read an event's changes and queue them for all its subscribers.",
			Buckets: tickBuckets,
		}),
		roomTick: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "usher_live_room_tick_duration_seconds",
			Help:    "Time to read a waiting room and queue its changes for all subscribers of its tickets.",
			Buckets: tickBuckets,
		}),
	}

	// A frame's label must be one of these.
	frames := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "usher_live_frames_total", Help: "Frames put into the queues of websockets, by kind.",
	}, []string{"type"})
	for _, label := range []string{"snapshot", "recovered", "delta", "heat", "hold", "waitlist", "holder", "settings", "queue", "announcement", "ok", "error", "stale", "fresh", "auth", "answer"} {
		m.frames[label] = frames.WithLabelValues(label)
	}

	if registry == nil {
		return m, nil
	}
	for _, collector := range []prometheus.Collector{
		m.connections, m.subscriptions, m.hubs, m.rooms, frames, m.sentBytes, m.dropped, m.resyncs, m.closes, m.tick, m.roomTick, m.throttled,
	} {
		if err := registry.Register(collector); err != nil {
			return nil, err
		}
	}
	return m, nil
}

// tickBuckets are in seconds.
var tickBuckets = []float64{.00005, .0001, .00025, .0005, .001, .0025, .005, .01, .025, .05, .1, .25}
