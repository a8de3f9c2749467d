-- Runs the rules of a route, and holds a request while its service sleeps, or its last task is being replaced.
--
-- A route with rules has the value BACKEND:ID, which names no backend. Only the last line of the action `route` replaces it,
-- so a request is refused if anything here fails. RuleLines.java writes the rules.
local routes = Map.new("routes.map", Map._beg)
local awaited = Map.new("awaited.map", Map._str)
local rule_lines = Map.new("rules.map", Map._str)
local nodes = Map.new("nodes.map", Map._ip)

local function now()
    local time = core.now()
    return time.sec + time.usec / 1e6
end

local function unescape(text)
    return (text:gsub("%%(%x%x)", function(hex) return string.char(tonumber(hex, 16)) end))
end

-- A table that keeps the last `size` keys that were written, and at most twice as many.
local function cache(size)
    local new, old, count = {}, {}, 0
    return setmetatable({}, {
        __index = function(_, key) return new[key] or old[key] end,
        __newindex = function(_, key, value)
            if not new[key] then count = count + 1 end
            if count > size then new, old, count = {}, new, 1 end
            new[key] = value
        end,
    })
end

-- An id is a digest of the rules, so they never change.
local known_rules = cache(2000)
local function rules_of(id)
    local rules = known_rules[id]
    if rules then return rules end
    rules = {}
    for number = 1, tonumber(id:match("%-(%d+)$")) do
        local line, fields = rule_lines:lookup(id .. "." .. number), {}
        if not line then return nil end
        for field in line:gmatch(",([^,]*)") do fields[#fields + 1] = unescape(field) end
        rules[number] = { kind = line:match("^[^,]+"), name = id .. "." .. number, table.unpack(fields) }
    end
    known_rules[id] = rules
    return rules
end

local function route_of(host, path)
    return routes:lookup(host .. path .. "?") or routes:lookup(host:gsub("^[^.]+", "*") .. path .. "?")
        or routes:lookup("*" .. path .. "?")
end

local function refusal(status, text, name, value)
    local headers = { ["content-type"] = { [0] = "text/plain" } }
    if name then headers[name] = { [0] = value } end
    return { status = status, headers = headers, body = text .. "\n" }
end

local UNDECIDED = refusal(503, "A guard of this route cannot decide now.")
local AMBIGUOUS = refusal(400, "This path can be read as another one.")

-- Token buckets, each stored as the time at which it is full again. Returns a refusal if the bucket is empty.
local buckets = cache(20000)
local function take_token(key, interval, burst)
    local time = now()
    -- The clock may have been set back.
    local used = math.min(math.max((buckets[key] or 0) - time, 0), interval * burst)
    local wait = used - interval * (burst - 1)
    if wait > 0 then return refusal(429, "Too many requests.", "retry-after", tostring(math.ceil(wait))) end
    buckets[key] = time + used + interval
end

-- Rules only note their changes, because the request may still go to another route or process, whose rules need it as it came.
local function change(request, name, values)
    request.changes[name:lower()] = values
end

local function header(request, name)
    local changed = request.changes[name]
    if changed then return changed[0] or "" end
    return request.txn.sf:req_fhdr(name)
end

-- IPv6 gives each host a whole /64.
local function client_of(request)
    local address = request.txn.sf:src()
    return address:find(":") and request.txn.sc:ipmask(address, "32", "64") or address
end

local function target_of(request)
    return request.path .. (request.txn.sf:pathq():match("%?.*") or "")
end

local HOP_BY_HOP = { "connection", "keep-alive", "te", "trailer", "transfer-encoding", "upgrade", "content-length", "expect" }
local function end_to_end(headers)
    for _, name in ipairs(HOP_BY_HOP) do headers[name] = nil end
    return headers
end

-- Sends a question to a socket. Returns what `read` makes of the answer, or nil.
local function ask(name, question, read, seconds)
    local socket = core.tcp()
    -- An auth service's task may be awaited for 50 s, and then has 10 s.
    socket:settimeout(seconds or 65)
    local answer = socket:connect("unix@/" .. name) and socket:send(question) and read(socket)
    socket:close()
    return answer
end

local function read_line(socket)
    return socket:receive("*l")
end

-- Returns nil for a body of more than `room` bytes, or of unknown length.
local function read_body(socket, headers, room)
    local length = headers["content-length"] and tonumber(headers["content-length"][0])
    if length then return length == 0 and "" or length <= room and socket:receive(length) or nil end
    local chunks = {}
    while headers["transfer-encoding"] do
        length = tonumber(read_line(socket) or "", 16)
        if length == 0 then return table.concat(chunks) end
        if not length or length > room then return nil end
        chunks[#chunks + 1], room = socket:receive(length), room - length - 16
        read_line(socket)
    end
end

-- The frontend `auth` has checked this answer, and sends one buffer of it in one piece. Lua reads no more than that.
local ANSWER_BYTES_MAX = 12000
local function read_answer(socket)
    local room = ANSWER_BYTES_MAX
    local status, headers = tonumber((read_line(socket) or ""):match("^HTTP/%S+ (%d+)") or ""), {}
    while status do
        local line = read_line(socket)
        if line == "" then
            if status < 200 then return read_answer(socket) end
            local body = status >= 300 and status ~= 304 and read_body(socket, headers, room)
            return { status = status, headers = end_to_end(headers), body = body }
        end
        local name, value = (line or ""):match("^([^:]+): ?(.*)")
        if not name then return nil end
        room = room - #line - 8
        local values = headers[name:lower()]
        if values then values[#values + 1] = value else headers[name:lower()] = { [0] = value } end
    end
end

-- Each function returns a refusal, or nothing.
local kinds = {}

-- Containers have their node's address, so only an entry for this one address, or for everybody, lets a node in.
local function admits_nodes(network)
    local bits = network:match("/(%d+)$")
    return not bits or bits == "0" or bits == (network:find(":") and "128" or "32")
end

function kinds.allow(rule, request)
    if not rule.networks then
        local networks = {}
        for at, network in ipairs(rule) do networks[at] = assert(core.parse_addr(network)) end
        rule.networks = networks
    end
    if header(request, "x-forwarded-client") ~= "unknown" then
        local client = core.parse_addr(request.txn.sf:src())
        local is_node = nodes:lookup(request.txn.sf:src())
        for at, network in ipairs(rule.networks) do
            if core.match_addr(client, network) and (not is_node or admits_nodes(rule[at])) then return end
        end
    end
    return refusal(403, "This address may not use this route.")
end

function kinds.rate(rule, request)
    return take_token(request.backend .. " " .. rule.name .. " " .. client_of(request), rule[1] / 1e9, tonumber(rule[2]))
end

-- Under another name it is no guard for IsolationMonitor.java, and so does not change when the node's sites are ready.
kinds.dashboard_allow = kinds.allow

-- Holds a request until the dashboard's process listens. The question starts that process: see DashboardLink.java.
function kinds.dashboard()
    local began = now()
    repeat
        local has_asked, admission = pcall(ask, "wake.sock", "request\n", read_line, 5)
        if admission == "ready" then return end
        local waited = math.abs(now() - began)
        -- A daemon that restarts is back within seconds.
        local may_wait = admission == "wait" and waited < 50 or not (has_asked and admission) and waited < 10
        if may_wait then core.msleep(math.floor(math.min(1000, 40 + 40 * waited))) end
    until not may_wait
    local response = refusal(503, "This manager cannot serve the dashboard now: `panal doctor` says why.", "retry-after", "5")
    -- Browsers ignore Retry-After, and would show this text after the daemon is back.
    response.headers.refresh = { [0] = "5" }
    return response
end

function kinds.maintenance(rule)
    local response = refusal(503, rule[1], "retry-after", "60")
    response.headers["content-type"] = { [0] = "text/plain; charset=utf-8" }
    response.headers["cache-control"] = { [0] = "no-store" }
    response.headers["x-content-type-options"] = { [0] = "nosniff" }
    return response
end

function kinds.redirect(rule, request)
    local status = tonumber(rule[2])
    if request.txn.sf:method() ~= "GET" then status = status == 302 and 307 or 308 end
    local port = header(request, "host"):match(":%d+$") or ""
    return refusal(status, "This name has moved.", "location", "https://" .. rule[1] .. port .. target_of(request))
end

-- The keys contain a digest of the users, so no entry goes out of date. Wrong passwords cannot push right ones out.
local right, wrong, checked_until = cache(5000), cache(1000), cache(1000)

-- A client's wrong guesses get an eighth of the daemon's thread, and about two seconds of it at once.
local function check_password(key, client, hash_seconds)
    local interval = math.max(0.5, 8 * hash_seconds)
    local bucket = "guesses " .. interval .. " " .. client
    local too_many = take_token(bucket, interval, math.min(20, 2 + 2 // hash_seconds))
    if too_many then return too_many end
    -- A time, because this function just stops if its client leaves.
    checked_until[key] = now() + 2
    local answer = ask("passwords.sock", key .. "\n", read_line) or ""
    checked_until[key] = 0
    if answer == "wrong" then
        wrong[key] = true
        return
    end
    buckets[bucket] = (buckets[bucket] or 0) - interval
    if not answer:find("^right ") then return UNDECIDED end
    right[key] = answer:sub(#"right " + 1)
end

function kinds.passwords(rule, request)
    local users, realm, user_header, hash_micros = table.unpack(rule)
    local scheme, login = header(request, "authorization"):match("^(%a+) +([%w+/=]+)$")
    if login and #login <= 700 and scheme:lower() == "basic" then
        local key = users .. " " .. login
        while not right[key] and (checked_until[key] or 0) > now() do core.msleep(20) end
        local refused = not (right[key] or wrong[key]) and check_password(key, client_of(request), hash_micros / 1e6)
        if refused then return refused end
        if right[key] then
            if user_header ~= "" then change(request, user_header, { [0] = right[key] }) end
            return
        end
    end
    return refusal(401, "This route needs a password.", "www-authenticate", 'Basic realm="' .. realm .. '"')
end

-- CGI and PHP read an underscore or a dot as a hyphen.
local function spelling(name)
    return (name:gsub("[_.]", "-"))
end

-- The names among `headers` that the changes replace.
local function replaced(headers, changes)
    local changed, names = {}, {}
    for name in pairs(changes) do changed[spelling(name)] = true end
    for name in pairs(headers) do
        if changed[spelling(name)] then names[#names + 1] = name end
    end
    return names
end

-- The rule has a target, a host, a path, and the headers to copy.
function kinds.auth(rule, request)
    local txn = request.txn
    for at = 4, #rule do
        -- The auth service must read these two, even if it replaces them.
        if rule[at] ~= "authorization" and rule[at] ~= "cookie" then change(request, rule[at], {}) end
    end
    local headers = txn.http:req_get_headers()
    for _, name in ipairs(replaced(headers, request.changes)) do headers[name] = nil end
    for name, values in pairs(request.changes) do headers[name] = values end
    -- Some auth services would judge what a client writes into these, instead of its request.
    for name in pairs(headers) do
        if spelling(name):find("^x%-original%-") then headers[name] = {} end
    end
    headers["x-forwarded-host"] = { [0] = request.host .. (txn.sf:req_fhdr("host"):match(":%d+$") or "") }
    headers["x-forwarded-method"] = { [0] = txn.sf:method() }
    headers["x-forwarded-uri"] = { [0] = target_of(request) }
    headers["x-forwarded-target"] = { [0] = rule[1] }
    headers.host = { [0] = rule[2] }
    local lines = { "GET " .. rule[3] .. " HTTP/1.1" }
    for name, values in pairs(end_to_end(headers)) do
        for at = values[0] and 0 or 1, #values do lines[#lines + 1] = name .. ": " .. values[at] end
    end
    local answer = ask("auth.sock", table.concat(lines, "\r\n") .. "\r\n\r\n", read_answer)
    if not answer or answer.status >= 502 then return UNDECIDED end
    if answer.status >= 300 then
        -- For a long page, the client's own request becomes the question.
        if not answer.body and txn.sf:method() == "GET" and header(request, "upgrade") == "" then
            answer.question = { uri = rule[3], changes = headers }
        end
        return answer
    end
    for at = 4, #rule do change(request, rule[at], answer.headers[rule[at]] or {}) end
    -- It may have renewed the session.
    local cookies = answer.headers["set-cookie"] or {}
    for at = 0, #cookies do request.cookies[#request.cookies + 1] = cookies[at] end
end

function kinds.strip(rule, request)
    for _, prefix in ipairs(rule) do
        if request.path:sub(1, #prefix) == prefix then
            local rest = request.path:sub(#prefix + 1)
            if prefix:sub(-1) ~= "/" and (unescape(rest):find("^%.%.") or request.has_guarded_paths and rest:find("^[^/]")) then
                return AMBIGUOUS
            end
            request.path = "/" .. rest:gsub("^/+", "")
            return change(request, "x-forwarded-prefix", { [0] = prefix })
        end
    end
end

function kinds.replace_prefix(rule, request)
    local prefix, repeated, needs_boundary, replacement = table.unpack(rule)
    if request.path:sub(1, #prefix) ~= prefix then return end
    local length = #prefix
    while repeated ~= "" and request.path:sub(length + 1, length + #repeated) == repeated do length = length + #repeated end
    local rest = request.path:sub(length + 1)
    if needs_boundary == "true" and rest:find("^[^/]") then return end
    local splits_segment = prefix:sub(-1) ~= "/" and rest:find("^[^/]")
    if splits_segment and (unescape(rest):find("^%.%.") or request.has_guarded_paths) then return AMBIGUOUS end
    change(request, "x-replaced-path", { [0] = request.path })
    request.path = "/" .. (replacement .. rest):gsub("^/+", "")
end

function kinds.add_prefix(rule, request)
    request.path = rule[1] .. request.path
end

function kinds.request_header(rule, request)
    change(request, rule[1], { [0] = rule[2] ~= "" and rule[2] or nil })
end

-- As in Traefik, the first rule has the last word on an answer.
function kinds.response_header(rule, request)
    table.insert(request.response_headers, 1, rule)
end

-- The origins follow the five values.
function kinds.cors(rule, request)
    local methods, headers, exposed, credentials, max_age = table.unpack(rule)
    local function respond(name, value)
        if value ~= "" then kinds.response_header({ "access-control-" .. name, value }, request) end
    end
    local origin = header(request, "origin")
    for at = 6, #rule do
        local is_below = rule[at]:find("^%.") and origin:find("^https://[a-z0-9.-]+$") and origin:sub(-#rule[at]) == rule[at]
        if rule[at] == "*" or rule[at] == origin or is_below then respond("allow-origin", is_below and origin or rule[at]) end
    end
    respond("allow-credentials", credentials)
    if rule[6] and rule[6] ~= "*" then kinds.response_header({ "vary", "Origin", is_added = true }, request) end
    if request.txn.sf:method() ~= "OPTIONS" or origin == "" or header(request, "access-control-request-method") == "" then
        return respond("expose-headers", exposed)
    end
    respond("allow-methods", methods)
    respond("allow-headers", headers)
    respond("max-age", max_age)
    return { status = 200, headers = {} }
end

-- Another route of this host guards the key rule[1]. An application may read /%41dmin, //admin or /./admin;x as its path.
function kinds.outside(rule, request)
    local host = rule[1]:find("^%*/") and "*" or request.host:gsub("^[^.]+", rule[1]:find("^%*") and "*" or "%0")
    if rule[1]:sub(1, #host + 1) ~= host .. "/" then return end
    request.has_guarded_paths = true
    -- A parser of URLs takes the first segment after two slashes for a host.
    if request.path:find("^/[/\\]") then return AMBIGUOUS end
    if not request.plain_path then
        local segments = {}
        for segment in unescape(unescape(request.path)):lower():gmatch("[^/\\]+") do
            segment = segment:match("^[^;#?\0]*"):match("^.*[^%s.]")
            if segment then segments[#segments + 1] = segment end
        end
        request.plain_path = "/" .. table.concat(segments, "/")
    end
    for _, ending in ipairs({ "?", "/?" }) do
        local key = host .. request.plain_path .. ending
        if key:sub(1, #rule[1]) == rule[1] then return AMBIGUOUS end
    end
end

-- The rule has the hosts, and the keys of the paths, that are not part of the route.
function kinds.exclude(rule, request)
    for _, excluded in ipairs(rule) do
        if excluded == request.host or (request.path .. "?"):sub(1, #excluded) == excluded then
            return refusal(404, "No route has this name.")
        end
        local ambiguous = excluded:find("^/") and kinds.outside({ "*" .. excluded:lower() }, request)
        if ambiguous then return ambiguous end
    end
end

local function judge(txn, host, path, route)
    local backend, id = route:match("^([^:]+):?([^:]*)")
    local request = { txn = txn, host = host, path = path, backend = backend, changes = {}, response_headers = {}, cookies = {} }
    local rules = id == "" and {} or rules_of(id)
    request.refusal = not rules and UNDECIDED
    for _, rule in ipairs(rules or {}) do
        request.refusal = request.refusal or kinds[rule.kind](rule, request)
    end
    return request
end

-- HAProxy does not say when its buffer has no room for a change, hence the assertions.
local function rewrite(txn, request, path)
    if request.path ~= path then assert(txn.http:req_set_path(request.path)) end
    if not next(request.changes) then return end
    local headers = txn.http:req_get_headers()
    for _, name in ipairs(replaced(headers, request.changes)) do txn.http:req_del_header(name) end
    -- The next proxy would drop the headers that Connection names.
    txn.http:req_del_header("connection")
    if headers.connection and headers.upgrade then txn.http:req_add_header("connection", "upgrade") end
    for name, values in pairs(request.changes) do
        for at = 0, values[0] and #values or -1 do
            txn.http:req_add_header(name, values[at])
            assert(txn.f:req_fhdr_cnt(name) > at)
        end
    end
end

-- Requests that wait for a sleeping service are counted anew each second, because one whose client leaves just stops.
-- The first of each round tells RequestCounter.java. Returns about how many there are.
local rounds = {}
local function count_waiting(backend, wait)
    local round = rounds[backend] or { began = 0, count = 0 }
    local age = math.abs(now() - round.began)
    if age >= 1 then
        round = { began = now(), count = 0, former = age < 2 and round.count or 0 }
        rounds[backend] = round
        -- A daemon that is late must not fail the request: the next round tells it again.
        pcall(ask, "waiting.sock", backend .. " " .. math.max(1, round.former) .. "\n", read_line, 1)
    end
    if wait.round ~= round then wait.round, round.count = round, round.count + 1 end
    return math.max(round.count, round.former)
end

-- As in Layout.java.
local ON_DEMAND, WAIT_FOR_TASK = "99999999999", 50

-- HAProxy has no rule for a pause before version 3.2. `wait` is a table of the request.
local function pauses_for(txn, backend, wait)
    local deadline, milliseconds = awaited:lookup(backend) or "0", 200
    if txn.sf:stopping() ~= "0" or now() >= tonumber(deadline) then return false end
    if deadline == ON_DEMAND then
        wait.began = wait.began or now()
        if now() - wait.began >= WAIT_FOR_TASK then return false end
        milliseconds = math.min(200, math.floor(4 + count_waiting(backend, wait) + 10 * math.abs(now() - wait.began)))
    end
    if txn:get_var("txn.is_crowded") then return false end
    core.msleep(milliseconds)
    return true
end

core.register_action("route", { "http-req" }, function(txn)
    local host, path, route = txn:get_var("txn.host"), txn:get_var("txn.path") or "", txn:get_var("txn.backend")
    local wait, judged, request = {}
    txn:set_var("txn.backend", "refusal")
    -- While it waits, the route may get other rules, or pass to another service. Without one, the successor answers 404.
    repeat
        if route ~= judged then judged, request = route, judge(txn, host, path, route) end
        local has_paused = not request.refusal and pauses_for(txn, request.backend, wait)
        route = route_of(host, path)
        if not route or txn.sf:stopping() ~= "0" then return txn:set_var("txn.backend", "successor") end
    until route == judged and not has_paused
    txn:set_priv(request)
    if request.response_headers[1] or request.cookies[1] then txn:set_var("txn.has_headers", true) end
    if request.refusal then
        if not request.refusal.question then return end
        request = { backend = "auth_page", path = path, changes = request.refusal.question.changes, uri = request.refusal.question.uri }
        txn.http:req_set_uri(request.uri)
    end
    rewrite(txn, request, path)
    txn:set_var("txn.backend", request.backend)
end)

core.register_action("await_auth", { "http-req" }, function(txn)
    local wait = {}
    while pauses_for(txn, txn:get_var("txn.backend"), wait) do end
end)

core.register_action("response_headers", { "http-res" }, function(txn)
    for _, rule in ipairs(txn:get_priv().response_headers) do
        if not rule.is_added then txn.http:res_del_header(rule[1]) end
        if rule[2] ~= "" then txn.http:res_add_header(rule[1], rule[2]) end
    end
    for _, cookie in ipairs(txn:get_priv().cookies) do txn.http:res_add_header("set-cookie", cookie) end
end)

-- The default backend: it also answers when the action has failed.
core.register_service("refuse", "http", function(applet)
    local answer = (applet:get_priv() or {}).refusal or UNDECIDED
    local body = answer.body or ""
    applet:set_status(answer.status)
    for name, values in pairs(answer.headers) do
        for at = 0, #values do applet:add_header(name, values[at]) end
    end
    applet:add_header("content-length", tostring(#body))
    applet:start_response()
    if applet.method ~= "HEAD" then applet:send(body) end
end)
