#!/usr/bin/env bash
# web.sh [SECONDS]: the latency of kard's loop under 1,000 slow HTTP and HTTPS clients, beside that
# without clients. Fails when the worst exceeds 20 ms, or when a stalled TLS handshake costs CPU time.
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

exec 3<>/dev/tcp/127.0.0.1/8748
printf '\x16\x03' >&3
sleep 1
read -r before _ <"/proc/$kard_pid/schedstat"
sleep 2
read -r after _ <"/proc/$kard_pid/schedstat"
echo "a stalled TLS handshake: $(((after - before) / 2000)) µs of CPU time a second"
check "which is below 1 % of a core" $((after - before < 20000000)) 1
lab_end
