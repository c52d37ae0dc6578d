#!/usr/bin/env bash
# Shows the loss without Faultlab, on a real ext4: without_faultlab.sh SERVER [COMMAND]
# It needs root, strace and redis-cli. COMMAND, such as `sync`, runs after the restart.
set -eu
server=$1
# shellcheck source=../real_disk.sh
source "$(dirname "$0")/../real_disk.sh"
port=$(free_port)

start() {
    "$server" --bind 127.0.0.1 --port "$port" --dir "$disk" --appendonly yes --appendfsync always >/dev/null &
    sleep 1
}
ask() { echo "$* -> $(redis-cli -p "$port" "$@" 2>&1 | xargs)"; }

start
ask SADD set first
echo "A kill between the write and its sync:"
strace -qq -o /dev/null -e inject=fdatasync:error=EIO:signal=KILL -p $! &
sleep 1
ask SADD set second
stop_servers
start
${2:-}
echo "After the restart, the client tries again:"
ask SADD set second
ask WAITAOF 1 0 1000
ask SMEMBERS set
lose_power
start
echo "After a power failure:"
ask SMEMBERS set
