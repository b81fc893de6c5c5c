kind: port
name: vm1
spec:
  switch: lan
  address: [10.1.0.5/24, "fd00::5/64"]
  rate_mbit: 2.5Gbit/s
  flood_pps: 0.5k
  mtu: 9000 bytes
---
kind: overlay
name: red
spec: {ageing_s: 1.5h, source_ports: "49152:65535", limit: 1024 entries, mtu: 9KiB}
---
kind: cluster
name: kar
spec: {history_days: 12w, history_mib: 1GiB}
---
kind: port
name: vm2
spec: {rate_mbit: 100MB/s, mtu: 9k, shared: 10.1.0.0/24}
