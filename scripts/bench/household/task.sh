# task.sh LOG INPUT RESULT. The first line of INPUT holds the task's name and its length in seconds.
# Sleeps one second at a time, so that time spent suspended does not count as work, and logs each step.
set -e
log=$1
read -r task seconds <"$2"
attempt=$$-$(date +%N)
record() { echo "$1 $attempt $task $SKEIN_PEER $(date +%s%3N)" >>"$log"; }

record start
for _ in $(seq "$seconds"); do
  sleep 1
  record tick
done
{ echo "$attempt"; cat "$2"; } >"$3"
record end
