// Package stays changes random stays through the engine, and compares them with a plain table of nights.
//
// The stays have several rooms and ticket types, and gaps. They are shifted, extended, shortened and given night by night, while
// events are delayed, payments are in flight, and the engine restarts. The model predicts each result and its price. No room may be sold
// twice, and each preview must equal its result. Package features tests stays together with vouchers, channels, resale and doors.
package stays
