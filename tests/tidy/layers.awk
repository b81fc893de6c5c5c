# layers.awk: checks the rows `layers` of the rules, which are the first file. The other input has the lines
#     FILE file
#     FILE include HEADER
#     FILE TYPE SYMBOL       as nm reports it; TYPE is U if FILE uses it
# Symbols find what includes cannot: a function that is declared in the header of a lower layer.

function folder(file,   parent) {
    sub(/\/[^\/]*$/, "", file)
    if (file in rank)
        return file
    parent = file
    sub(/\/[^\/]*$/, "", parent)
    return (parent in rank) && !(parent in roots) ? parent : file
}

function check(from, to, what) {
    if ((folder(from) in rank) && (folder(to) in rank) && rank[folder(to)] > rank[folder(from)])
        print from ":1: " what " of the higher layer " folder(to)
}

FNR == NR {
    if ($1 != "layers")
        next
    roots[$2] = 1
    for (i = 4; i <= NF; i++)
        rank[$i == "." ? $2 : $2 "/" $i] = i
    next
}

$2 == "file" {
    for (root in roots)
        if (index($1, root "/") == 1 && !(folder($1) in rank))
            print $1 ":1: its folder is not among the layers of " root
    next
}

$2 == "include" { check($1, "src/" $3, "includes " $3); next }
$2 == "U" { uses[$1 " " $3] = 1; next }
{ defined_in[$3] = $1 }

END {
    for (use in uses) {
        split(use, part, " ")
        if (part[2] in defined_in)
            check(part[1], defined_in[part[2]], "uses " part[2])
    }
}
