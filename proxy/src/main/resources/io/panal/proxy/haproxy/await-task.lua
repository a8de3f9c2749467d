-- Holds a request while its service's last task is being replaced. HAProxy has no rule for a pause before version 3.2.
local routes = Map.new("routes.map", Map._beg)
local awaited = Map.new("awaited.map", Map._str)

core.register_action("await_task", { "http-req" }, function(txn)
    local key = txn:get_var("txn.host") .. (txn:get_var("txn.path") or "") .. "/"
    local backend = txn:get_var("txn.backend")
    while txn.sf:stopping() == "0" and core.now().sec < tonumber(awaited:lookup(backend) or "0") do
        core.msleep(200)
        -- Meanwhile the backend may have passed to another service. Without a route, the successor answers 404.
        backend = routes:lookup(key) or routes:lookup((key:gsub("^[^.]+", "*"))) or "successor"
    end
    txn:set_var("txn.backend", backend)
end)
