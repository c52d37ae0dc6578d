# shellcheck shell=bash
# For scripts that confirm a finding without Faultlab: a real ext4 in a file, and its power failure. It needs root.
# Sourcing this mounts the file system at $disk, and removes everything at the end.

work=$(mktemp -d)
disk=$work/disk

stop_servers() {
    # shellcheck disable=SC2046
    kill -KILL $(jobs -p) || true
    wait
} 2>/dev/null

# A copy of the image has what the kernel has written to the device, and nothing from its page cache.
lose_power() {
    cp "$work/image" "$work/after"
    stop_servers
    umount "$disk"
    mount -o loop "$work/after" "$disk"
}

free_port() { python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])'; }

trap 'stop_servers; umount "$disk"; rm -r "$work"' EXIT
truncate --size 256M "$work/image"
mkfs.ext4 -q "$work/image"
mkdir "$disk"
mount -o loop "$work/image" "$disk"
