#!/usr/bin/env bash
# Shows the failure without Faultlab, on a real ext4: without_faultlab.sh FOLDER [COMMAND]
# FOLDER has ZooKeeper's jars in lib/, and the Python package kazoo. It needs root. COMMAND, such as `sync`, runs before the power fails.
set -eu
folder=$1
# shellcheck source=../real_disk.sh
source "$(dirname "$0")/../real_disk.sh"
port=$(free_port)

for id in 1 2 3; do echo "server.$id=127.0.0.$id:$(free_port):$(free_port);127.0.0.$id:$port"; done >"$work/servers"
for id in 1 2 3; do
    mkdir "$disk/$id"
    echo $id >"$disk/$id/myid"
    printf '%s\n' "dataDir=$disk/$id" initLimit=10 syncLimit=5 admin.enableServer=false | cat - "$work/servers" >"$work/$id.cfg"
done
sync --file-system "$disk"

start() {
    for id in 1 2 3; do
        java -cp "$folder/lib/*" org.apache.zookeeper.server.quorum.QuorumPeerMain "$work/$id.cfg" &>"$work/$id.log" &
    done
    sleep 8
}

start
PYTHONPATH=$folder python3 -c "
from kazoo.client import KazooClient
client = KazooClient('127.0.0.1:$port')
client.start()
print('created', client.create('/first'))"
${2:-}
lose_power
echo "After a power failure:"
start
for id in 1 2 3; do
    said=$(grep -m1 'No snapshot found' "$work/$id.log" || echo starts)
    echo "server $id, with $(wc -c <"$disk/$id/version-2/snapshot.0") bytes in snapshot.0: $said"
done
