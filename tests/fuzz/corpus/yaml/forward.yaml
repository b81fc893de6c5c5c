kind: router
name: acme
spec:
  exit: host
  forwards: [{tcp: 2222, to: "vm1:22", family: ipv6}]
