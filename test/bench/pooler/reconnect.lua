-- oltp_point_select with a new connection for each query, as a function without a pool has.
require("oltp_common")

function thread_init()
  drv = sysbench.sql.driver()
end

function thread_done() end

function event()
  local connection = drv:connect()
  connection:query("SELECT c FROM sbtest1 WHERE id = " .. sysbench.rand.default(1, sysbench.opt.table_size))
  connection:disconnect()
end
