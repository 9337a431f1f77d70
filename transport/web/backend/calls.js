// Made by `.ci/run generate`. Do not edit.

import { Connection, segment } from './connection.js';

export class Backend extends Connection {
  async charts(o) { return this.call('GET', '/v1/charts', o); }
  async putChart(chart_id, body, o) { return this.call('PUT', `/v1/charts/${segment('chart_id', chart_id)}`, o, { body, keyed: true, fileType: 'application/octet-stream' }); }
  async chart(chart_id, o) { return this.call('GET', `/v1/charts/${segment('chart_id', chart_id)}`, o); }
  async deleteChart(chart_id, o) { return this.call('DELETE', `/v1/charts/${segment('chart_id', chart_id)}`, o, { keyed: true }); }
  async chartVersions(chart_id, o) { return this.call('GET', `/v1/charts/${segment('chart_id', chart_id)}/versions`, o); }
  async moveToChart(event_id, body, o) { return this.call('POST', `/v1/events/${segment('event_id', event_id)}/chart`, o, { body, keyed: true }); }
  async saveDraft(chart_id, body, o) { return this.call('PUT', `/v1/charts/${segment('chart_id', chart_id)}/draft`, o, { body, keyed: true }); }
  async draft(chart_id, o) { return this.call('GET', `/v1/charts/${segment('chart_id', chart_id)}/draft`, o); }
  async deleteDraft(chart_id, o) { return this.call('DELETE', `/v1/charts/${segment('chart_id', chart_id)}/draft`, o, { keyed: true }); }
  async drafts(o) { return this.call('GET', '/v1/drafts', o); }
  async createEvent(body, o) { return this.call('POST', '/v1/events', o, { body, keyed: true }); }
  async events(o) { return this.call('GET', '/v1/events', o); }
  async event(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}`, o); }
  async changeEvent(event_id, body, o) { return this.call('PATCH', `/v1/events/${segment('event_id', event_id)}`, o, { body, keyed: true }); }
  async deleteEvent(event_id, o) { return this.call('DELETE', `/v1/events/${segment('event_id', event_id)}`, o, { keyed: true }); }
  async cancelEvent(event_id, body, o) { return this.call('POST', `/v1/events/${segment('event_id', event_id)}/cancel`, o, { body, keyed: true }); }
  async seatList(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/seats`, o); }
  async block(event_id, body, o) { return this.call('POST', `/v1/events/${segment('event_id', event_id)}/seats`, o, { body, keyed: true }); }
  async channelAccess(event_id, body, o) { return this.call('POST', `/v1/events/${segment('event_id', event_id)}/channel`, o, { body }); }
  async blocks(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/blocks`, o); }
  async vouchers(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/vouchers`, o); }
  async addVouchers(event_id, body, o) { return this.call('POST', `/v1/events/${segment('event_id', event_id)}/vouchers`, o, { body, keyed: true, fileType: 'text/csv' }); }
  async withdrawVoucher(event_id, code, o) { return this.call('DELETE', `/v1/events/${segment('event_id', event_id)}/vouchers/${segment('code', code)}`, o, { keyed: true }); }
  async withdrawVouchers(event_id, body, o) { return this.call('POST', `/v1/events/${segment('event_id', event_id)}/vouchers/withdraw`, o, { body, keyed: true, fileType: 'text/csv' }); }
  async heat(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/heat`, o); }
  async calendar(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/series`, o); }
  async changeSeries(event_id, body, o) { return this.call('PATCH', `/v1/events/${segment('event_id', event_id)}/series`, o, { body, keyed: true }); }
  async availability(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/series/availability`, o); }
  async assign(booking_id, body, o) { return this.call('POST', `/v1/bookings/${segment('booking_id', booking_id)}/assign`, o, { body, keyed: true }); }
  async units(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/units`, o); }
  async blockInSeries(event_id, body, o) { return this.call('POST', `/v1/events/${segment('event_id', event_id)}/series/seats`, o, { body, keyed: true }); }
  async addSeriesVouchers(event_id, body, o) { return this.call('POST', `/v1/events/${segment('event_id', event_id)}/series/vouchers`, o, { body, keyed: true, fileType: 'text/csv' }); }
  async withdrawSeriesVouchers(event_id, body, o) { return this.call('POST', `/v1/events/${segment('event_id', event_id)}/series/vouchers/withdraw`, o, { body, keyed: true, fileType: 'text/csv' }); }
  async copyEvent(event_id, body, o) { return this.call('POST', `/v1/events/${segment('event_id', event_id)}/copy`, o, { body, keyed: true }); }
  async adjustStock(stock_id, body, o) { return this.call('POST', `/v1/stocks/${segment('stock_id', stock_id)}/adjustments`, o, { body, keyed: true, combined: 'adjustStock' }); }
  async stockAdjustments(stock_id, o) { return this.call('GET', `/v1/stocks/${segment('stock_id', stock_id)}/adjustments`, o); }
  async stock(stock_id, o) { return this.call('GET', `/v1/stocks/${segment('stock_id', stock_id)}`, o); }
  async stocks(o) { return this.call('GET', '/v1/stocks', o); }
  async adjustEvent(event_id, body, o) { return this.call('POST', `/v1/events/${segment('event_id', event_id)}/adjustments`, o, { body, keyed: true }); }
  async reserve(body, o) { return this.call('POST', '/v1/reservations', o, { body, keyed: true, combined: 'reserve' }); }
  async holds(o) { return this.call('GET', '/v1/reservations', o, { combined: 'holds' }); }
  async quote(body, o) { return this.call('POST', '/v1/quotes', o, { body }); }
  async reservation(hold_id, o) { return this.call('GET', `/v1/reservations/${segment('hold_id', hold_id)}`, o, { combined: 'reservation' }); }
  async changeHold(hold_id, body, o) { return this.call('PATCH', `/v1/reservations/${segment('hold_id', hold_id)}`, o, { body, keyed: true, combined: 'changeHold' }); }
  async release(hold_id, o) { return this.call('DELETE', `/v1/reservations/${segment('hold_id', hold_id)}`, o, { keyed: true, combined: 'release' }); }
  async cancelPayment(hold_id, o) { return this.call('DELETE', `/v1/reservations/${segment('hold_id', hold_id)}/payment`, o); }
  async extend(hold_id, body, o) { return this.call('POST', `/v1/reservations/${segment('hold_id', hold_id)}/extend`, o, { body, keyed: true, combined: 'extend' }); }
  async acceptHold(hold_id, body, o) { return this.call('POST', `/v1/reservations/${segment('hold_id', hold_id)}/accept`, o, { body, keyed: true }); }
  async fence(hold_id, o) { return this.call('GET', `/v1/reservations/${segment('hold_id', hold_id)}/fence`, o, { combined: 'fence' }); }
  async confirm(hold_id, body, o) { return this.call('POST', `/v1/reservations/${segment('hold_id', hold_id)}/confirm`, o, { body, combined: 'confirm' }); }
  async book(body, o) { return this.call('POST', '/v1/bookings', o, { body, keyed: true, combined: 'book' }); }
  async bookings(o) { return this.call('GET', '/v1/bookings', o); }
  async importBookings(body, o) { return this.call('POST', '/v1/bookings/import', o, { body, keyed: true }); }
  async importBookingFile(body, o) { return this.call('POST', '/v1/bookings/import-file', o, { body, keyed: true, fileType: 'text/csv' }); }
  async booking(booking_id, o) { return this.call('GET', `/v1/bookings/${segment('booking_id', booking_id)}`, o, { combined: 'booking' }); }
  async correctOrder(booking_id, body, o) { return this.call('PATCH', `/v1/bookings/${segment('booking_id', booking_id)}`, o, { body, keyed: true }); }
  async cancelAll(booking_id, o) { return this.call('DELETE', `/v1/bookings/${segment('booking_id', booking_id)}`, o, { keyed: true, combined: 'cancelAll' }); }
  async bookingHistory(booking_id, o) { return this.call('GET', `/v1/bookings/${segment('booking_id', booking_id)}/history`, o); }
  async reissueTickets(booking_id, body, o) { return this.call('POST', `/v1/bookings/${segment('booking_id', booking_id)}/reissue`, o, { body, keyed: true }); }
  async cancel(booking_id, body, o) { return this.call('POST', `/v1/bookings/${segment('booking_id', booking_id)}/cancel`, o, { body, keyed: true, combined: 'cancel' }); }
  async previewCancel(booking_id, body, o) { return this.call('POST', `/v1/bookings/${segment('booking_id', booking_id)}/cancel/preview`, o, { body }); }
  async payOut(booking_id, body, o) { return this.call('POST', `/v1/bookings/${segment('booking_id', booking_id)}/payout`, o, { body, keyed: true }); }
  async refundKept(booking_id, body, o) { return this.call('POST', `/v1/bookings/${segment('booking_id', booking_id)}/refund`, o, { body, keyed: true }); }
  async correctTender(booking_id, body, o) { return this.call('POST', `/v1/bookings/${segment('booking_id', booking_id)}/tender`, o, { body, keyed: true }); }
  async recordDispute(booking_id, body, o) { return this.call('POST', `/v1/bookings/${segment('booking_id', booking_id)}/disputes`, o, { body, keyed: true }); }
  async listDisputes(o) { return this.call('GET', '/v1/disputes', o); }
  async moveBooking(booking_id, body, o) { return this.call('POST', `/v1/bookings/${segment('booking_id', booking_id)}/move`, o, { body, keyed: true }); }
  async previewMove(booking_id, body, o) { return this.call('POST', `/v1/bookings/${segment('booking_id', booking_id)}/move/preview`, o, { body }); }
  async putPackage(event_id, name, body, o) { return this.call('PUT', `/v1/events/${segment('event_id', event_id)}/packages/${segment('name', name)}`, o, { body, keyed: true }); }
  async deletePackage(event_id, name, o) { return this.call('DELETE', `/v1/events/${segment('event_id', event_id)}/packages/${segment('name', name)}`, o, { keyed: true }); }
  async packages(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/packages`, o); }
  async packageSeatList(event_id, name, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/packages/${segment('name', name)}/seats`, o); }
  async packageChannelSeats(event_id, name, body, o) { return this.call('POST', `/v1/events/${segment('event_id', event_id)}/packages/${segment('name', name)}/seats`, o, { body }); }
  async startRenewals(event_id, name, body, o) { return this.call('POST', `/v1/events/${segment('event_id', event_id)}/packages/${segment('name', name)}/renewals`, o, { body, keyed: true }); }
  async renewals(event_id, name, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/packages/${segment('name', name)}/renewals`, o); }
  async counter(o) { return this.call('GET', '/v1/counter', o); }
  async reserveAtCounter(body, o) { return this.call('POST', '/v1/counter/reservations', o, { body, keyed: true }); }
  async changeHoldAtCounter(hold_id, body, o) { return this.call('PATCH', `/v1/counter/reservations/${segment('hold_id', hold_id)}`, o, { body, keyed: true }); }
  async quoteAtCounter(body, o) { return this.call('POST', '/v1/counter/quotes', o, { body }); }
  async tillReport(o) { return this.call('GET', '/v1/till/report', o); }
  async closeTill(body, o) { return this.call('POST', '/v1/till/closings', o, { body, keyed: true }); }
  async tillClosings(o) { return this.call('GET', '/v1/till/closings', o); }
  async tickets(booking_id, o) { return this.call('GET', `/v1/bookings/${segment('booking_id', booking_id)}/tickets`, o); }
  async ticketCode(ticket, o) { return this.download(`/v1/tickets/${segment('ticket', ticket)}/code`, o); }
  async ticketKeys(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/ticket-keys`, o); }
  async guests(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/tickets`, o); }
  async doorList(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/door-list`, o); }
  async checkins(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/checkins`, o); }
  async checkIn(body, o) { return this.call('POST', '/v1/checkins', o, { body, keyed: true, combined: 'checkIn' }); }
  async checkin(checkin_id, o) { return this.call('GET', `/v1/checkins/${segment('checkin_id', checkin_id)}`, o, { combined: 'checkin' }); }
  async undoCheckin(checkin_id, o) { return this.call('DELETE', `/v1/checkins/${segment('checkin_id', checkin_id)}`, o); }
  async eventReport(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/report`, o); }
  async venueReport(venue_id, o) { return this.call('GET', `/v1/venues/${segment('venue_id', venue_id)}/report`, o); }
  async attendance(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/attendance`, o); }
  async joinWaitlist(event_id, body, o) { return this.call('POST', `/v1/events/${segment('event_id', event_id)}/waitlist`, o, { body, keyed: true }); }
  async waitlist(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/waitlist`, o); }
  async waitlistEntries(o) { return this.call('GET', '/v1/waitlist', o); }
  async waitlistEntry(entry_id, o) { return this.call('GET', `/v1/waitlist/${segment('entry_id', entry_id)}`, o); }
  async leaveWaitlist(entry_id, o) { return this.call('DELETE', `/v1/waitlist/${segment('entry_id', entry_id)}`, o, { keyed: true }); }
  async changeWaitlistEntry(entry_id, body, o) { return this.call('PUT', `/v1/waitlist/${segment('entry_id', entry_id)}/tickets`, o, { body, keyed: true }); }
  async giveBack(booking_id, body, o) { return this.call('POST', `/v1/bookings/${segment('booking_id', booking_id)}/resale`, o, { body, keyed: true }); }
  async resale(booking_id, o) { return this.call('GET', `/v1/bookings/${segment('booking_id', booking_id)}/resale`, o); }
  async takeBack(booking_id, o) { return this.call('DELETE', `/v1/bookings/${segment('booking_id', booking_id)}/resale`, o, { keyed: true }); }
  async joinQueue(event_id, body, o) { return this.call('POST', `/v1/events/${segment('event_id', event_id)}/queue`, o, { body, keyed: true, combined: 'joinQueue' }); }
  async takeOverPlaces(event_id, body, o) { return this.call('POST', `/v1/events/${segment('event_id', event_id)}/queue/takeover`, o, { body, keyed: true }); }
  async queue(ticket, o) { return this.call('GET', `/v1/queue/${segment('ticket', ticket)}`, o, { combined: 'queue' }); }
  async leaveQueue(ticket, o) { return this.call('DELETE', `/v1/queue/${segment('ticket', ticket)}`, o, { keyed: true }); }
  async setRequest(ticket, body, o) { return this.call('PUT', `/v1/queue/${segment('ticket', ticket)}/request`, o, { body, keyed: true }); }
  async withdrawRequest(ticket, o) { return this.call('DELETE', `/v1/queue/${segment('ticket', ticket)}/request`, o, { keyed: true }); }
  async verifyAdmission(body, o) { return this.call('POST', '/v1/admissions', o, { body, keyed: true }); }
  async room(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/room`, o); }
  async setRoom(event_id, body, o) { return this.call('PATCH', `/v1/events/${segment('event_id', event_id)}/room`, o, { body, keyed: true }); }
  async reportHealth(event_id, body, o) { return this.call('POST', `/v1/events/${segment('event_id', event_id)}/room/health`, o, { body, keyed: true }); }
  async roomDemand(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/room/demand`, o); }
  async onSale(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/onsale`, o); }
  async saleSummary(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/onsale/summary`, o); }
  async invite(event_id, body, o) { return this.call('POST', `/v1/events/${segment('event_id', event_id)}/room/invitations`, o, { body, keyed: true, fileType: 'text/csv' }); }
  async invitations(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/room/invitations`, o); }
  async withdrawInvitation(event_id, code, o) { return this.call('DELETE', `/v1/events/${segment('event_id', event_id)}/room/invitations/${segment('code', code)}`, o, { keyed: true }); }
  async progress(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/room/progress`, o); }
  async draw(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/room/draw`, o); }
  async drawChunk(event_id, draw_id, chunk, o) { return this.download(`/v1/events/${segment('event_id', event_id)}/room/draw/${segment('draw_id', draw_id)}/${segment('chunk', chunk)}`, o); }
  async entrants(event_id, o) { return this.download(`/v1/events/${segment('event_id', event_id)}/room/entrants`, o); }
  async feed(o) { return this.call('GET', '/v1/feed', o); }
  async guestToken(body, o) { return this.call('POST', '/v1/guests', o, { body }); }
  async sendGuestCode(body, o) { return this.call('POST', '/v1/guests/codes', o, { body }); }
  async openLink(body, o) { return this.call('POST', '/v1/guests/links', o, { body }); }
  async rotateGuestSecret(body, o) { return this.call('POST', '/v1/guests/secret/rotate', o, { body, keyed: true }); }
  async checkSale(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/sale-check`, o); }
  async listNetworks(event_id, o) { return this.call('GET', `/v1/events/${segment('event_id', event_id)}/networks`, o); }
  async removeNetwork(event_id, network_id, o) { return this.call('DELETE', `/v1/events/${segment('event_id', event_id)}/networks/${segment('network_id', network_id)}`, o, { keyed: true }); }
  async mailStatus(o) { return this.call('GET', '/v1/mail', o); }
  async bookingMail(booking_id, o) { return this.call('GET', `/v1/bookings/${segment('booking_id', booking_id)}/mail`, o); }
  async resendMail(booking_id, o) { return this.call('POST', `/v1/bookings/${segment('booking_id', booking_id)}/mail`, o, { keyed: true }); }
  async failedMail(o) { return this.call('GET', '/v1/mail/failed', o); }
  async retryMail(o) { return this.call('POST', '/v1/mail/retry', o); }
  async sendOrderLinks(venue_id, body, o) { return this.call('POST', `/v1/venues/${segment('venue_id', venue_id)}/order-links`, o, { body }); }
  async venueWebhooks(venue_id, o) { return this.call('GET', `/v1/venues/${segment('venue_id', venue_id)}/webhooks`, o); }
  async createVenueWebhook(venue_id, body, o) { return this.call('POST', `/v1/venues/${segment('venue_id', venue_id)}/webhooks`, o, { body, keyed: true }); }
  async venueWebhook(venue_id, webhook_id, o) { return this.call('GET', `/v1/venues/${segment('venue_id', venue_id)}/webhooks/${segment('webhook_id', webhook_id)}`, o); }
  async changeVenueWebhook(venue_id, webhook_id, body, o) { return this.call('PATCH', `/v1/venues/${segment('venue_id', venue_id)}/webhooks/${segment('webhook_id', webhook_id)}`, o, { body, keyed: true }); }
  async deleteVenueWebhook(venue_id, webhook_id, o) { return this.call('DELETE', `/v1/venues/${segment('venue_id', venue_id)}/webhooks/${segment('webhook_id', webhook_id)}`, o, { keyed: true }); }
  async rotateVenueWebhookSecret(venue_id, webhook_id, body, o) { return this.call('POST', `/v1/venues/${segment('venue_id', venue_id)}/webhooks/${segment('webhook_id', webhook_id)}/rotate-secret`, o, { body, keyed: true }); }
  async deadLetters(venue_id, webhook_id, o) { return this.call('GET', `/v1/venues/${segment('venue_id', venue_id)}/webhooks/${segment('webhook_id', webhook_id)}/dead-letters`, o); }
  async retryDeadLetters(venue_id, webhook_id, body, o) { return this.call('POST', `/v1/venues/${segment('venue_id', venue_id)}/webhooks/${segment('webhook_id', webhook_id)}/dead-letters/retry`, o, { body, keyed: true }); }
  async dropDeadLetters(venue_id, webhook_id, body, o) { return this.call('POST', `/v1/venues/${segment('venue_id', venue_id)}/webhooks/${segment('webhook_id', webhook_id)}/dead-letters/drop`, o, { body, keyed: true }); }
  async venueOrigins(venue_id, o) { return this.call('GET', `/v1/venues/${segment('venue_id', venue_id)}/origins`, o); }
  async setVenueOrigins(venue_id, body, o) { return this.call('PUT', `/v1/venues/${segment('venue_id', venue_id)}/origins`, o, { body, keyed: true }); }
  async batch(body, o) { return this.call('POST', '/v1/batch', o, { body }); }
  async keys(o) { return this.call('GET', '/v1/keys', o); }
  async createKey(body, o) { return this.call('POST', '/v1/keys', o, { body }); }
  async revokeKey(key_id, o) { return this.call('DELETE', `/v1/keys/${segment('key_id', key_id)}`, o); }
  async audit(o) { return this.call('GET', '/v1/audit', o); }
  async caller(o) { return this.call('GET', '/v1/caller', o); }
  async signInOptions(o) { return this.call('GET', '/v1/sign-in', o); }
  async signIn(body, o) { return this.call('POST', '/v1/sign-in', o, { body }); }
  async signOut(o) { return this.call('DELETE', '/v1/sign-in', o); }
  async mailSignInLink(body, o) { return this.call('POST', '/v1/sign-in/mail', o, { body }); }
  async beginSignIn(o) { return this.call('POST', '/v1/sign-in/oidc', o); }
  async sessions(o) { return this.call('GET', '/v1/sessions', o); }
  async createSignInLink(body, o) { return this.call('POST', '/v1/sessions', o, { body }); }
  async revokeSession(session_id, o) { return this.call('DELETE', `/v1/sessions/${segment('session_id', session_id)}`, o); }
  async staff(o) { return this.call('GET', '/v1/staff', o); }
  async addStaff(body, o) { return this.call('POST', '/v1/staff', o, { body, keyed: true }); }
  async changeStaff(staff_id, body, o) { return this.call('PATCH', `/v1/staff/${segment('staff_id', staff_id)}`, o, { body, keyed: true }); }
  async removeStaff(staff_id, o) { return this.call('DELETE', `/v1/staff/${segment('staff_id', staff_id)}`, o, { keyed: true }); }
  async venues(o) { return this.call('GET', '/v1/venues', o); }
  async venueProfile(venue_id, o) { return this.call('GET', `/v1/venues/${segment('venue_id', venue_id)}`, o); }
  async setVenueProfile(venue_id, body, o) { return this.call('PUT', `/v1/venues/${segment('venue_id', venue_id)}`, o, { body, keyed: true }); }
  async venueLogo(venue_id, o) { return this.download(`/v1/venues/${segment('venue_id', venue_id)}/logo`, o); }
  async setVenueLogo(venue_id, body, o) { return this.call('PUT', `/v1/venues/${segment('venue_id', venue_id)}/logo`, o, { body, keyed: true, fileType: 'application/octet-stream' }); }
  async deleteVenueLogo(venue_id, o) { return this.call('DELETE', `/v1/venues/${segment('venue_id', venue_id)}/logo`, o, { keyed: true }); }
  async venueUsage(venue_id, o) { return this.call('GET', `/v1/venues/${segment('venue_id', venue_id)}/usage`, o); }
  async setVenueQuota(venue_id, body, o) { return this.call('PATCH', `/v1/venues/${segment('venue_id', venue_id)}/quota`, o, { body, keyed: true }); }
  async erase(body, o) { return this.call('POST', '/v1/erasures', o, { body, keyed: true }); }
  async erasure(erasure_id, o) { return this.call('GET', `/v1/erasures/${segment('erasure_id', erasure_id)}`, o); }
  async adminDoctor(o) { return this.call('GET', '/v1/admin/doctor', o); }
  async adminCluster(o) { return this.call('GET', '/v1/admin/cluster', o); }
  async adminBackupStatus(o) { return this.call('GET', '/v1/admin/backup/status', o); }
  async adminBackup(o) { return this.download('/v1/admin/backup', o); }
  async adminOpenPayments(o) { return this.call('GET', '/v1/admin/payments/open', o); }
  async adminEndPayment(body, o) { return this.call('POST', '/v1/admin/payments/end', o, { body }); }
  async adminFailedMessages(o) { return this.call('GET', '/v1/admin/hooks/failed', o); }
  async adminRetryMessages(body, o) { return this.call('POST', '/v1/admin/hooks/retry', o, { body, keyed: true }); }
  async adminDropMessages(body, o) { return this.call('POST', '/v1/admin/hooks/drop', o, { body, keyed: true }); }
}
