#!/usr/bin/env bash
# Measures the test of applications. It needs Go, Python, PostgreSQL and redis-server, and takes about half an hour without arguments.
#
#   benches/applications.sh stores   sweeps each way of tests/cli/programs/stores.py: 50 seeds for a wrong one, and 200 for a right one
#   benches/applications.sh pass     sweeps the mended shop with 200 seeds
#   benches/applications.sh repeat   runs one plan of the shop 100 times, in different shells, folders and limits
set -euo pipefail
faultlab=$(command -v "${FAULTLAB:-faultlab}")
root=$(cd "$(dirname "$0")/.." && pwd)
TIMEFORMAT='%R s, and %U s + %S s of processor time'

if [ $# -eq 0 ]; then
    for task in stores pass repeat; do "$0" $task; done
    exit
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# PostgreSQL runs as another user if this is root.
chmod 755 "$work"
cp "$root"/examples/shop/{shop.toml,schema.sql} "$root"/tests/cli/programs/stores.{py,toml} "$work"
cd "$work"
[ "$1" = stores ] || go build -C "$root/examples/shop" -o "$work/shop" .
echo "== $1"

case $1 in
stores)
    python=$(python3 -c 'import sys; print(sys.executable)')
    while read -r verdict way; do
        if [ "$verdict" = wrong ]; then seeds=50; else seeds=200; fi
        printf '%s %-30s' "$verdict" "$way"
        "$faultlab" sweep stores.toml --seeds $seeds --fail-fast --quiet \
            --set "config.command=['$python', '-S', 'stores.py', '$way']" 2>/dev/null </dev/null | cut -d';' -f1 || true
    done < <("$python" stores.py)
    ;;
pass)
    time "$faultlab" sweep 'shop.toml#' --seeds 200
    ;;
repeat)
    for run in $(seq 100); do
        mkdir -p "from/$run" "temporary/$(printf "%$((run % 20 + 1))s" | tr ' ' t)"
        (
            cd "from/$run"
            ulimit -S -n $((500 + 37 * run)) -s $((4096 + 64 * run))
            umask $((run % 2 * 55 + 22))
            export LANG=x$run HOME=$PWD PATH=$PWD:$PATH TMPDIR=$work/temporary/$(printf "%$((run % 20 + 1))s" | tr ' ' t)
            "$faultlab" run '../../shop.toml#' --seed 4 --class storm --no-files --json | grep -o '"digest":"[^"]*"'
        ) || true
    done | sort | uniq -c
    ;;
*)
    echo "unknown task \`$1\`: choose stores, pass or repeat" >&2
    exit 2
    ;;
esac
