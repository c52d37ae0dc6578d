# shellcheck shell=bash
# Three ZooKeeper servers on the real ext4 of real_disk.sh. $folder has ZooKeeper's jars in lib/, and the Python package kazoo.

# shellcheck source=../real_disk.sh
source "$(dirname "${BASH_SOURCE[0]}")/../real_disk.sh"
port=$(free_port)

for id in 1 2 3; do echo "server.$id=127.0.0.$id:$(free_port):$(free_port);127.0.0.$id:$port"; done >"$work/servers"
for id in 1 2 3; do
    mkdir "$disk/$id"
    echo $id >"$disk/$id/myid"
    printf '%s\n' "dataDir=$disk/$id" initLimit=10 syncLimit=5 admin.enableServer=false | cat - "$work/servers" >"$work/$id.cfg"
done
sync --file-system "$disk"

# start ID..
start() {
    for id; do
        java -cp "$folder/lib/*" org.apache.zookeeper.server.quorum.QuorumPeerMain "$work/$id.cfg" &>"$work/$id.log" &
    done
    sleep 8
}

# ask ID EXPRESSION: prints what an expression of Python gives, with a client of that server.
ask() {
    PYTHONPATH=$folder python3 -c "
from kazoo.client import KazooClient
client = KazooClient('127.0.0.$1:$port')
client.start()
print($2)"
}
