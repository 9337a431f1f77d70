-- A confirmation in Valkey. It appends "=booking reference" to the hold, which then stays forever, and adds an item to a feed.
--
-- KEYS  1 the hold, as drop_hold.lua has stored it
--       2 the feed, a stream
-- ARGV  1 now, 2 the reference
--
-- It returns the booking's id in the feed, or an error.
local call = redis.call

local hold = call("GET", KEYS[1])
if not hold then return redis.error_reply("expired") end

local sale = string.find(hold, "=", 1, true)
if sale then
	local booking, reference = string.match(hold, "=(%S+) (.*)", sale)
	if reference ~= ARGV[2] then return redis.error_reply("booked") end
	return booking
end
if tonumber(string.match(hold, "%d+")) < tonumber(ARGV[1]) then return redis.error_reply("expired") end

local booking = call("XADD", KEYS[2], "*", "booked", hold)
call("SET", KEYS[1], hold .. "=" .. booking .. " " .. ARGV[2])
return booking
