// Package stays changes random stays through the engine, while payments are in flight and the engine restarts. A plain table of
// nights predicts each result and its price. No room may be sold twice, and each preview must equal its result.
package stays
