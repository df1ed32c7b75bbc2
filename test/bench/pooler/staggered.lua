-- oltp_read_write, whose threads connect one after the other. Hundreds that set up TLS at once on a
-- small machine exceed the 10 s that a login may take.
require("oltp_read_write")

local STAGGER_MICROSECONDS = 50000
local ffi = require("ffi")
ffi.cdef("int usleep(unsigned int);")

local connect = thread_init
function thread_init(id)
  ffi.C.usleep(id * STAGGER_MICROSECONDS)
  connect(id)
end
