# shellcheck shell=bash
# After parallel appliers have written to a full-text index, phrase and ngram searches miss rows. So such a log is replayed by one thread.

keep_full_text_in_order() {
  local status=0
  has_log || return 0
  own "SELECT 1 FROM information_schema.STATISTICS WHERE INDEX_TYPE = 'FULLTEXT' LIMIT 1"
  # The log may create the first one. A false alarm, or an image without grep, only costs time
  [ -n "$answer" ] || LC_ALL=C grep -rqiF fulltext "$JOB/log" || status=$?
  [ "$status" != 1 ] && can_apply_in_parallel || return 0
  say 'there may be full-text indexes: the log is replayed by one thread'
  own 'SET GLOBAL replica_parallel_workers = 1'
}
