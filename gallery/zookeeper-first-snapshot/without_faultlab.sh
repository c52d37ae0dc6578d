#!/usr/bin/env bash
# Shows the failure without Faultlab, on a real ext4: without_faultlab.sh FOLDER [COMMAND]
# FOLDER has ZooKeeper's jars in lib/, and the Python package kazoo. It needs root. COMMAND, such as `sync`, runs before the power fails.
set -eu
folder=$1
# shellcheck source=ensemble.sh
source "$(dirname "$0")/ensemble.sh"

start 1 2 3
ask 1 "'created', client.create('/first')"
${2:-}
lose_power
echo "After a power failure:"
start 1 2 3
for id in 1 2 3; do
    said=$(grep -m1 'No snapshot found' "$work/$id.log" || echo starts)
    echo "server $id, with $(wc -c <"$disk/$id/version-2/snapshot.0") bytes in snapshot.0: $said"
done
