// Package sales has the commands of a box office: usher holds, bookings, resale, waitlist and feed.
package sales
