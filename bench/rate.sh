#!/usr/bin/env bash
# rate.sh [MBIT…]: how closely a port's rate_mbit holds. One TCP stream with GSO runs to the guest, then
# one from it, each measured for 4 s after a second of warm-up. The rate is that of Ethernet frames: the
# received payload times 1514 / 1448.
#
#   KARD=build/release/src/kard KARCTL=build/release/cli/karctl bench/rate.sh
here=$(dirname "$0")
. "$here/../tests/netns/lib.sh"
. "$here/../tests/netns/nodes.sh"
. "$here/../tests/netns/guests.sh"
rates=("$@")
[ $# -gt 0 ] || rates=(10 100 1000)

mbit() { # receiver, the sender's address
    on "$1" perl -MIO::Socket::INET -MTime::HiRes=time -e '
        my $s = IO::Socket::INET->new("$ARGV[0]:90") or die "connect: $!";
        my ($began, $bytes, $data) = (time, 0);
        sysread($s, $data, 1 << 20) while time < $began + 1;
        $began = time;
        $bytes += sysread($s, $data, 1 << 20) while time < $began + 4;
        printf "%.2f", $bytes * 1514 / 1448 * 8 / (time - $began) / 1e6' "$2"
}

nodes_make 1
nodes_join
must 1 switch create lan
for i in 1 2; do
    guest_make 1 g$i lan 10.1.0.$i/24
    nsenter --net=/run/netns/g$i socat -U -b 262144 TCP-LISTEN:90,fork OPEN:/dev/zero 2>/dev/null &
done
echo "Mbit/s   to the guest    error   from the guest    error   (target: within 5 %)"
for rate in "${rates[@]}"; do
    must 1 port set g1 --rate-mbit "$rate"
    to=$(mbit g1 10.1.0.2) && from=$(mbit g2 10.1.0.1) || exit 1
    awk -v r="$rate" -v t="$to" -v f="$from" \
        'BEGIN { printf "%6d %14.2f %+6.1f %% %16.2f %+6.1f %%\n", r, t, 100 * (t / r - 1), f, 100 * (f / r - 1) }'
done
