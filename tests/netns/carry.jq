# carry.jq: the output of ip for addresses, routes, rules, neighbours, proxies and nexthops as sorted
# lines. Left out: what the kernel derives from a link's MAC address, and running timers.
def derived: test("^fe80::.*ff:fe|^fe80::/64$|^ff00::/8$");
def timer(key): if has(key) and .[key] != 4294967295 then .[key] |= . > 70000 else . end;
def no_state: if has("flags") then .flags -= ["linkdown"] else . end;
def ranked(by): group_by(by) | map(to_entries | map(.value + {rank: .key})) | add // [];

[
    (.[0][] | .ifname as $dev | .addr_info | map(select(.local | derived | not)) | ranked(.family)[]
        | timer("valid_life_time") | timer("preferred_life_time") | {address: (. + {$dev})}),
    (.[1] | map(select(.dst | derived | not) | timer("expires") | no_state | del(.nh_info)
            | if .nexthops then .nexthops |= map(no_state) else . end
            | if .nexthops and (.dst | test(":")) then .nexthops |= sort_by(.gateway) else . end)
        | (map(select(.protocol != "kernel")) | ranked([.dst, .table, .metric, .tos, .from])[]),
          (.[] | select(.protocol == "kernel"))
        | {route: .}),
    (.[2][], .[3][] | {rule: .}),
    (.[4][], .[5][] | {neighbour: .}),
    (.[6][] | no_state | del(.resilient_args.unbalanced_time) | {nexthop: .})
] | map(tojson) | sort[]
