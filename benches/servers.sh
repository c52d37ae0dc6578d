#!/usr/bin/env bash
# Shows that runs of real servers repeat, and what sweeps find in them. It needs etcd and redis-server in PATH.
#
#   benches/servers.sh repeat NAME [RUNS]   runs a scenario many times beside two busy loops, and counts the different traces
#   benches/servers.sh find NAME [SECONDS]  sweeps a scenario with random faults until it fails, and shrinks the failure
#   benches/servers.sh pass NAME [SEEDS]    sweeps a scenario with random faults
#
# NAME is a scenario of examples/servers, such as etcd or 'redis#everysec'. Further arguments go to faultlab. Without arguments it
# measures everything, in about half an hour. FAULTLAB and EXAMPLES name another command and its scenarios, such as those of an older commit.
set -euo pipefail
faultlab=${FAULTLAB:-faultlab}
examples=$(cd "${EXAMPLES:-$(dirname "$0")/../examples/servers}" && pwd)
TIMEFORMAT='%R s, of which %U s and %S s of processor time in programs and in the kernel'

if [ $# -eq 0 ]; then
    for name in redis etcd; do "$0" repeat $name; done
    for name in 'redis#everysec' 'sentinel#no-wait' 'etcd#serializable'; do "$0" find "$name"; done
    for name in redis sentinel etcd; do "$0" pass $name; done
    exit
fi

task=$1 name=${2:?name a scenario} count=${3:-}
shift $(($# < 3 ? $# : 3))
case $name in *#*) file=$examples/${name/\#/.toml#} ;; *) file=$examples/$name.toml# ;; esac
work=$(mktemp -d)
busy=()
trap 'kill "${busy[@]}" 2>/dev/null || true; rm -rf "$work"' EXIT
cd "$work"
echo "== $task $name"

# Without the faults of the file, a failure comes from those that the sweep draws.
drawn=(--set fault= --set 'expect.violates=[]' "$@")

case $task in
repeat)
    # BUSY=0 is for a machine that is busy already.
    for _ in $(seq "${BUSY:-2}"); do
        while :; do :; done &
        busy+=($!)
    done
    time for _ in $(seq "${count:-100}"); do
        rm -rf out
        "$faultlab" run "$file" --no-page --quiet "$@" >/dev/null 2>&1 || true
        sha256sum <"$(find out -name trace.jsonl)"
    done | sort | uniq -c
    ;;
find)
    time {
        "$faultlab" sweep "$file" --seeds 200 --fail-fast "${drawn[@]}" >sweep.txt 2>&1 || true
        read -r -a plan < <(grep -o -m1 -- '--seed [0-9]* --class [a-z]*' sweep.txt)
        echo "found with ${plan[*]}"
        "$faultlab" shrink "$file" "${plan[@]}" --within "${count:-200}" --out shrunk.toml "${drawn[@]}" >/dev/null 2>&1
    }
    grep '^about' shrunk.toml
    echo "$(grep -c '^\[\[fault' shrunk.toml) faults and $(grep -c '^\[\[operation' shrunk.toml) listed operations are left"
    ;;
pass)
    time "$faultlab" sweep "$file" --seeds "${count:-200}" "${drawn[@]}"
    ;;
*)
    echo "unknown task \`$task\`: choose repeat, find or pass" >&2
    exit 2
    ;;
esac
