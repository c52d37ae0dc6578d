#!/usr/bin/env bash
# Shows the divergence without Faultlab, on a real ext4: without_faultlab.sh FOLDER [COMMAND]
# FOLDER has ZooKeeper's jars in lib/, and the Python package kazoo. It needs root and strace. COMMAND, such as `sync`, runs before the power fails.
set -eu
folder=$1
# shellcheck source=../zookeeper-first-snapshot/ensemble.sh
source "$(dirname "$0")/../zookeeper-first-snapshot/ensemble.sh"

# Of the first two servers, the one with the higher id leads.
start 2 3
leader=$!
start 1
# Opening a session is a write too, so it comes first.
ask 1 "client.create('/first'), __import__('time').sleep(4), client.create('/second')" &>/dev/null &
sleep 2
sync --file-system "$disk"
echo "The leader, server 3, is killed between the write of /second and its sync."
strace -f -qq -o /dev/null -e inject=fdatasync:error=EIO:signal=KILL -p $leader || true
start 3
ask 3 "'created', client.create('/third')"
ask 3 "'server 3 has', sorted(client.get_children('/'))"
${2:-}
lose_power
echo "After a power failure:"
start 1 2 3
for id in 1 2 3; do ask $id "'server $id has', client.sync('/') and sorted(client.get_children('/'))"; done
