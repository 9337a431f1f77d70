package live

import (
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/response"
)

// countsFrame encodes a stock's free units by item, for both subprotocols. items must come from a seat map of the same epoch as
// free. id is nil for a delta.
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
