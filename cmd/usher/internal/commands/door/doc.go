// Package door has the commands for the doors of a venue: usher tickets and usher checkin.
package door
