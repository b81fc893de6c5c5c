kind: firewall
name: web
spec:
  description: >
    Front end, "public"
  labels: {env: prod, tier: web}
  in:
  - 443/tcp
  - 80,8000:8100/TCP,dns/udp,ICMP,from=10.0.0.5-20,comment="a, \"b\"; c=d"
  - {TCP: [ssh, "5900:5910"], From: [10.0.0.5-10.0.1.20, "fd00::5-fd00::1:0"], comment: office}
---
kind: router
name: acme
spec:
  exit: host
  resolve_pps: 1kpps
  forwards:
  - tcp/2222,to=[fd00::1]:ssh
  - {UDP: dns, to: "vm1:domain", comment: resolver}
