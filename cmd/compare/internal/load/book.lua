-- The least that a booking needs in Valkey: an idempotency key, a check of the hold, a record, a list for the holder and an item for
-- a feed. It has no tickets, prices or audit log.
--
-- KEYS  1 the idempotency key
--       2 the hold, as real.lua has stored it under the claim's key
--       3 the booking, a hash
--       4 the list of the holder's bookings
--       5 the feed, a stream
-- ARGV  1 now, 2 the payment's reference
--
-- It returns the booking's id in the feed, or an error.
local call = redis.call

local stored = call("GET", KEYS[1])
if stored then return stored end

local hold = call("GET", KEYS[2])
if not hold or tonumber(string.match(hold, "=%d+ (%d+)")) < tonumber(ARGV[1]) then return redis.error_reply("expired") end
if call("HSETNX", KEYS[3], "hold", hold) == 0 then return redis.error_reply("booked") end

call("HSET", KEYS[3], "payment", ARGV[2], "at", ARGV[1])
call("RPUSH", KEYS[4], KEYS[3])
local id = call("XADD", KEYS[5], "*", "booked", KEYS[3])
call("SET", KEYS[1], id, "EX", "86400")
return id
