-- A real claim in Redis: seven commands for named seats, eight for the best available. It writes nothing unless it wins.
--
-- KEYS  1 the idempotency key: the request and its response
--       2 the buyer, a hash: a admission token, u valid until, n seats held (missing before the session begins)
--       3 the counter of holds
--       4 the list of holds, in the order in which they expire
--       5 and up: a key for each named seat; or, for best available, the sorted set of free seats
-- ARGV  1 request, 2 admission token, 3 now, 4 when the hold expires, 5 quantity, 6 the named seats or ""
--
-- It returns "hold expires seat seat ...", or the reason for the refusal.
local PER_HOLDER, ROW_SEATS = 6, 30
local call = redis.call
local request, quantity, seats = ARGV[1] .. "=", tonumber(ARGV[5]), ARGV[6]

local stored = call("GET", KEYS[1])
if stored then
	if string.sub(stored, 1, #request) ~= request then return "key_reused" end
	return string.sub(stored, #request + 1)
end

local buyer = call("HMGET", KEYS[2], "a", "u", "n")
if buyer[1] ~= ARGV[2] or tonumber(buyer[2]) < tonumber(ARGV[3]) then return "not_admitted" end
local held = buyer[3] and buyer[3] + quantity
if (held or quantity) > PER_HOLDER then return "over_limit" end

if seats ~= "" then
	local taken = {}
	for i = 5, #KEYS do
		taken[2 * i - 9], taken[2 * i - 8] = KEYS[i], KEYS[2]
	end
	if call("MSETNX", unpack(taken)) == 0 then return "unavailable" end
else
	-- Members are seat numbers, best first. Take the first that are side by side in one row.
	local from, to, rank = "0", string.format("%d", quantity - 1), 0
	while true do
		local free = call("ZRANGE", KEYS[5], from, to)
		if #free < quantity then return "unavailable" end
		local first = tonumber(free[1])
		if tonumber(free[quantity]) == first + quantity - 1 and first % ROW_SEATS + quantity <= ROW_SEATS then
			call("ZREMRANGEBYRANK", KEYS[5], from, to)
			seats = table.concat(free, " ")
			break
		end
		rank = rank + 1
		from, to = rank, rank + quantity - 1
	end
end

if held then
	call("HSET", KEYS[2], "n", held)
else
	call("HSET", KEYS[2], "n", ARGV[5], "u", ARGV[4]) -- the session begins
end
local response = string.format("%d %s %s", call("INCR", KEYS[3]), ARGV[4], seats)
stored = request .. response
call("RPUSH", KEYS[4], stored)
call("SET", KEYS[1], stored, "EX", "86400")
return response
