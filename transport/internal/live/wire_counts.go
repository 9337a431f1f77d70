package live

import (
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/response"
)

// countsFrame returns the text frame that gives a stock's subscribers the free units of some items by name, in both subprotocols.
// items are the areas of a seat map of the same epoch. id is nil for a delta, which is the same for all subscribers.
func countsFrame(id *uint64, stockID string, items []engine.AreaCount, free []engine.AreaFree) []byte {
	b := response.AppendString(beginFrame(nil, id), `"stock_id":`, stockID)
	b = append(b, `,"counts":{`...)
	separator := ""
	for _, area := range free {
		b = response.AppendString(b, separator, items[area.Index].AreaID)
		b = response.AppendInt(b, `:`, area.Free)
		separator = ","
	}
	return append(b, `}}`...)
}
