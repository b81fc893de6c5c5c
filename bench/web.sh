#!/usr/bin/env bash
# web.sh [SECONDS]: the latency of kard's loop under 1,000 slow HTTP and HTTPS clients, beside that
# without clients. Fails when the worst exceeds 20 ms.
#
#   KAR_TESTS=ON scripts/build release kard karctl http_crowd
#   KARD=build/release/src/kard KARCTL=build/release/cli/karctl bench/web.sh
here=$(dirname "$0")
seconds=${1:-5}
. "$here/../tests/netns/lib.sh"
. "$here/../tests/netns/web.sh"

web_restart
karctl init --node n1 >/dev/null
web_crowd 0 sleep "$seconds"
echo "$crowd"
alone=${crowd##* }
for site in http://127.0.0.1 https://0.0.0.0; do
    web_restart "web_listen: ${site#*//}"
    web_crowd 1000 sleep "$seconds"
    echo "$crowd"
    awk -v worst="${crowd##* }" -v alone="$alone" '/^RssAnon/ {
        printf "  the worst is %.1f times that without clients; %.1f MiB\n", worst / alone, $2 / 1024
        exit !(worst > 0 && worst < 20)
    }' "/proc/$kard_pid/status"
    check "${site%%:*}: below 20 ms" $? 0
done
lab_end
