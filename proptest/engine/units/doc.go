// Package units tests the rooms of a small hotel through the engine, under random sales, changes of stays, cancellations, resales,
// adjustments, chart changes, restarts and passing nights.
//
// Which places a stay has is tested by package features, and is read from the engine here. The model predicts which units follow from
// them. No unit may have two stays on a night, and a request for any room may never fail. Some runs also change the calendar under
// their guests. From then on a stay may lose a unit early, but these two rules still hold.
package units
