# busy_report.awk: the tables of bench/busy, from the lines of busy_measure.sh and from busy_kar.sh's
#
#   renders PORTS STEP NODE STAGE:REASON COUNT
#
# Exits with 1 if a target is missed.

function row(cluster, name, title, unit) {
    rows++
    row_cluster[rows] = cluster
    row_name[rows] = name
    row_title[rows] = title
    row_unit[rows] = unit
    is_step[rows] = name !~ /^(restart|idle|rss|metrics)$/
    row_of[name] = rows
}

BEGIN {
    GROWTH_MAX = 1.3       # for ten times the ports
    NOISE_US = 500         # the error of subtracting the idle load
    UNINVOLVED_US = 1000
    UNINVOLVED_BYTES = 2000
    PEER_TIME = 0.1
    PEER_MEMORY = 0.2
    row("overlays", "tap", "TAP port", 1000)
    row("overlays", "veth", "veth port", 1000)
    row("overlays", "rated", "rate-limited port", 1000)
    row("overlays", "cni", "CNI ADD", 1000)
    row("overlays", "burst", "60 ADDs at once", 1000)
    row("overlays", "burst_rated", "60 rate-limited ADDs", 1000)
    row("overlays", "link", "a guest's link goes up", 1000)
    row("overlays", "docker", "a veth on docker0", 1000)
    row("overlays", "overlay", "overlay with subnet", 1000)
    row("overlays", "move", "a port moves", 1000)
    row("tenants", "rule", "firewall rule", 1000)
    row("tenants", "tenant", "tenant", 1000)
    row("overlays", "restart", "restart", 1000)
    row("overlays", "idle", "idle, per second", 1000)
    row("tenants", "idle", "idle, with tenants", 1000)
    row("overlays", "rss", "RSS, MiB", 1024)
    row("tenants", "rss", "RSS with tenants, MiB", 1024)
    row("overlays", "metrics", "metrics, kB", 1000)
    row("tenants", "metrics", "metrics with tenants, kB", 1000)
}

$1 == "note" && !noted[$0]++ { print substr($0, 6) }

$1 == "figure" {
    key = $2 SUBSEP $3 SUBSEP $4 SUBSEP $5 SUBSEP $6
    for (i = ++count[key]; i > 1 && sample[key, i - 1] > $7 + 0; i--)
        sample[key, i] = sample[key, i - 1]
    sample[key, i] = $7 + 0
    has_row[$2, $3, $4, $5] = has_size[$2, $4] = 1
    if (!known[$4]++) {
        for (i = ++sizes; i > 1 && size[i - 1] > $4 + 0; i--)
            size[i] = size[i - 1]
        size[i] = $4 + 0
    }
}

$1 == "renders" {
    if (!(($2, $3, $4, $5) in renders))
        reasons[$2, $3, $4] = reasons[$2, $3, $4] " " $5
    renders[$2, $3, $4, $5] += $6
}

function has(who, r, ports) { return (who, row_cluster[r], ports, row_name[r]) in has_row }

# "" if it was not measured.
function median(who, r, ports, column,    key, n, x) {
    key = who SUBSEP row_cluster[r] SUBSEP ports SUBSEP row_name[r] SUBSEP column
    if (!(key in count))
        return ""
    n = count[key]
    x = (sample[key, int((n + 1) / 2)] + sample[key, int(n / 2) + 1]) / 2
    return x < 0 ? 0 : x
}

function total(who, r, ports,    sum, i) {
    sum = median(who, r, ports, "central")
    for (i = 1; i <= 3; i++)
        sum += median(who, r, ports, "n" i)
    return sum
}

function cell(x, unit) { return x == "" ? "" : sprintf(x / unit < 100 && unit > 1 ? "%.1f" : "%.0f", x / unit) }

function verdict(value, limit) {
    missed += value > limit
    return value > limit ? "MISSED" : "met"
}

function costs(who, ports, names,    columns, n, r, i) {
    n = split(names, columns)
    printf "\n%-26s", who ", " ports " ports; ms"
    for (i = 1; i <= n; i++)
        printf " %9s", columns[i] == "bytes" ? "n3, bytes" : columns[i]
    print ""
    for (r = 1; r <= rows; r++) {
        if (!has(who, r, ports))
            continue
        printf "%-26s", row_title[r]
        for (i = 1; i <= n; i++)
            printf " %9s", cell(median(who, r, ports, columns[i]), columns[i] == "bytes" ? 1 : row_unit[r])
        print ""
    }
}

function full_renders(ports,    r, i, k, n, list, line, any) {
    printf "\nfull renders per step, %d ports\n", ports
    for (r = 1; r <= rows; r++) {
        for (i = 1; i <= 3; i++) {
            n = split(reasons[ports, row_name[r], "n" i], list)
            line = ""
            for (k = 1; k <= n; k++)
                line = line sprintf("%s %s %.1f", k > 1 ? "," : "", list[k], renders[ports, row_name[r], "n" i, list[k]])
            if (n)
                printf "%-26s n%d%s\n", row_title[r], i, line
            any += n
        }
    }
    if (!any)
        print "none"
}

function growth(small, large,    limit, r, i, a, b, worst) {
    limit = GROWTH_MAX ^ (log(large / small) / log(10))
    printf "\n%-26s %9s %9s %9s  at most %.2f; a time below %.1f ms counts as that\n",
        "kar, " large " / " small " ports", "n1", "n2", "n3", limit, NOISE_US / 1000
    for (r = 1; r <= rows; r++) {
        if (!has("kar", r, small) || !has("kar", r, large))
            continue
        printf "%-26s", row_title[r]
        worst = 0
        for (i = 1; i <= 3; i++) {
            a = median("kar", r, small, "n" i)
            b = median("kar", r, large, "n" i)
            if (a == "" || b == "") {
                printf " %9s", ""
                continue
            }
            b = (b < NOISE_US ? NOISE_US : b) / (a < NOISE_US ? NOISE_US : a)
            worst = b > worst ? b : worst
            printf " %9.2f", b
        }
        print is_step[r] ? "  " verdict(worst, limit) : ""
    }
}

function target(ports, title, value, format, limit) {
    if (!targets++)
        printf "\n%6s  %-56s %9s %9s\n", "ports", "", "measured", "at most"
    printf "%6d  %-56s " format, ports, title, value
    print limit ? sprintf(" %9s  %s", limit, verdict(value, limit)) : ""
}

function uninvolved(ports,    r) {
    for (r = 1; r <= rows; r++) {
        if (row_name[r] !~ /^(tap|veth|rated|cni)$/ || !has("kar", r, ports))
            continue
        target(ports, row_title[r] ": n3, ms", median("kar", r, ports, "n3") / 1000, "%9.2f", UNINVOLVED_US / 1000)
        target(ports, row_title[r] ": n3, bytes received", median("kar", r, ports, "bytes"), "%9.0f", UNINVOLVED_BYTES)
    }
}

function beside_peer(ports, smaller,    r, limit, more) {
    for (r = 1; r <= rows; r++) {
        if (!has("kar", r, ports) || !has("OVN", r, ports) || !total("OVN", r, ports))
            continue
        limit = row_name[r] ~ /^(veth|rated)$/ ? PEER_TIME : row_name[r] == "rss" ? PEER_MEMORY : 0
        target(ports, row_title[r] ": kar / OVN, all processes", total("kar", r, ports) / total("OVN", r, ports), "%9.3f", limit)
        if (is_step[r])
            target(ports, row_title[r] ": kar / OVN, elapsed",
                median("kar", r, ports, "elapsed") / median("OVN", r, ports, "elapsed"), "%9.3f", limit)
        if (row_name[r] != "rss" || !has("OVN", r, smaller))
            continue
        more = total("OVN", r, ports) - total("OVN", r, smaller)
        if (more > 0)
            target(ports, row_title[r] ": kar / OVN, per further port", (total("kar", r, ports) - total("kar", r, smaller)) / more, "%9.3f", limit)
    }
}

END {
    print "Times are processor time with threads, children and helper daemons, less the idle load."
    for (s = 1; s <= sizes; s++) {
        if (("kar", size[s]) in has_size) {
            costs("kar", size[s], "n1 n2 n3 elapsed bytes")
            full_renders(size[s])
        }
        if (("OVN", size[s]) in has_size)
            costs("OVN", size[s], "n1 n2 n3 elapsed central")
    }
    for (s = 2; s <= sizes; s++)
        if (("kar", size[s]) in has_size)
            growth(size[s - 1], size[s])
    for (s = 1; s <= sizes; s++) {
        uninvolved(size[s])
        beside_peer(size[s], size[s - 1])
    }
    exit missed > 0
}
