package queue

import "github.com/usherhq/usher/waitroom"

// This file says what holds a line back, in the words of the API. A line is one queue of a waiting room. It may be held back by its
// pace, the admissions in a minute, or by a lack of space in the shop, which is the set of admitted buyers.

// bottleneckNames names the reasons why an automatic pace is below its limit. If nothing is slow, the pace is still ramping up.
var bottleneckNames = [...]string{
	waitroom.NothingSlow: "ramp_up", waitroom.SlowClaims: "usher", waitroom.SlowPayments: "payments", waitroom.SlowShop: "shop",
}

// ReportsNames maps the state of a shop's health reports to its name in the API.
var ReportsNames = [...]string{waitroom.NoReports: "", waitroom.ReportsArriving: "arriving", waitroom.ReportsStopped: "stopped"}

// LimitedBy returns what limits a line's admissions, or "". Whatever has lowered an automatic pace is named even if nobody waits.
func LimitedBy(info *waitroom.RoomInfo) string {
	if !isAdmitting(info) {
		return ""
	}
	waiting := anybodyWaits(info)
	if reason := lackOfSpace(info); waiting && reason != "" {
		return reason
	}

	// There is space, so the pace is the limit: either a lowered automatic pace, or the configured one.
	belowLimit := info.Pace < info.Config.NewPerMinute
	somethingIsSlow := info.Pacing.Bottleneck != waitroom.NothingSlow
	switch {
	case belowLimit && (waiting || somethingIsSlow):
		return bottleneckNames[info.Pacing.Bottleneck]
	case waiting:
		return "new_per_minute"
	}
	return ""
}

// lackOfSpace returns why a line would admit nobody at any pace, or "".
func lackOfSpace(info *waitroom.RoomInfo) string {
	if info.Active >= info.Config.MaxActive {
		return "max_active"
	}
	if info.HeldByGuarantee { // the free places are promised to the buyers who are already admitted
		return "guarantee"
	}
	return ""
}

// waitsForPace reports whether a higher pace would admit more people.
func waitsForPace(info *waitroom.RoomInfo) bool {
	return isAdmitting(info) && anybodyWaits(info) && lackOfSpace(info) == ""
}

// anybodyWaits reports whether somebody waits who could be admitted. It leaves out the buyers who wait only for seats to come back.
func anybodyWaits(info *waitroom.RoomInfo) bool {
	if info.Possible > 0 { // the number of waiting tickets that want an event with seats left
		return true
	}

	// Deferred tickets are kept out of the queue because their network has too many in it. They count while any event has seats.
	anySeatsLeft := info.Left != 0 // Left is a bit set of events
	return info.Deferred > 0 && anySeatsLeft
}

// isAdmitting reports whether a line has opened and is not paused.
func isAdmitting(info *waitroom.RoomInfo) bool {
	return info.Phase != waitroom.Before && !IsPaused(info)
}
