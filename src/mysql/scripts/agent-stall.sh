# shellcheck shell=bash
# A group of one counts a joining member for the majority before a view shows it. When that member dies or freezes in this moment, the group can
# agree on nothing any more: writes hang and nobody can join. mysqld does not fence itself, because it sees no lost majority, and it would take
# over a minute to end in good order. So it is killed, and run.sh starts it again. Nothing is lost with it: it has acknowledged nothing since
HALTED_LOOKS=4 # five seconds apart: about as long as a primary that hears no majority waits before it fences itself
halted_query="$(halted_query);" halted=0
kill_if_stalled() {
  if [ "$state $total" != 'ONLINE 1' ] || [ -n "$standalone" ]; then halted=0
  elif [ "$tick" = 0 ]; then
    ask "$halted_query" && [ "$row" = 1 ] && halted=$((halted + 1)) || halted=0
    [ "$halted" -ge "$HALTED_LOOKS" ] || return
    say 'this member is alone in its group, and the group is halted: killing mysqld, so that it starts anew'
    kill -KILL "$(<"$RUN/mysqld.pid")"
  fi
}
