// Package units tests the rooms of a small hotel under random sales and changes. The model reads a stay's places from the engine,
// since package features tests those, and predicts its units. No unit may have two stays on a night, and a request for any room
// may never fail, even after a change of the calendar, which may cost a stay its unit early.
package units
