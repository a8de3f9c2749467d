-- Holds a request while its service's last task is being replaced. HAProxy has no rule for a pause before version 3.2.
local awaited = Map.new("awaited.map", Map._str)

core.register_action("await_task", { "http-req" }, function(txn)
    local backend = txn:get_var("txn.backend")
    while txn.sf:stopping() == "0" and core.now().sec < tonumber(awaited:lookup(backend) or "0") do
        core.msleep(100)
        -- By now the backend may belong to another service, so the newest process looks the route up again.
        txn:set_var("txn.backend", "successor")
    end
end)
