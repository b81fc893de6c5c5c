# manual.awk: lists the commands and links of Markdown pages, as PAGE, LINE, TYPE and TEXT with tabs between.
#
#   n1, n2, …  an example and its node: a line of a code block without a language (if the block has
#              prompts, only the lines with one), or a table cell that has nothing but karctl commands
#   mention    any other karctl command in backticks; it may be incomplete
#   link       the target of a relative link
#   anchor     the anchor of a heading
function emit(type, text) { printf "%s\t%d\t%s\t%s\n", FILENAME, FNR, type, text }

function spans(text, type,    span) {
    while (match(text, /`[^`]+`/)) {
        span = substr(text, RSTART + 1, RLENGTH - 2)
        text = substr(text, RSTART + RLENGTH)
        if (span ~ /^karctl /) emit(type, span)
    }
}

/^```/ {
    fenced = !fenced
    commands = $0 == "```" || $0 == "```sh"
    prompts = 0
    next
}

fenced && commands {
    if (continued == "") {
        node = "n1"
        if (match($0, /^(n[0-9])?\$ /)) {
            prompts = 1
            if (RLENGTH > 2) node = substr($0, 1, 2)
            $0 = substr($0, RLENGTH + 1)
        } else if (prompts || !NF) next
    }
    sub(/ +# .*/, "")
    sub(/^ +/, "")
    continued = continued $0
    if (sub(/\\$/, "", continued)) next
    emit(node, continued)
    continued = ""
}

fenced { next }

/^#+ / {
    anchor = tolower($0)
    sub(/^#+ /, "", anchor)
    gsub(/[^a-z0-9 _-]/, "", anchor)
    gsub(/ /, "-", anchor)
    emit("anchor", anchor)
}

{
    for (rest = $0; match(rest, /\]\([^):]+\)/); rest = substr(rest, RSTART + RLENGTH))
        emit("link", substr(rest, RSTART + 2, RLENGTH - 3))
    cells = /^\|/ ? split($0, cell, / \| ?/) : 0
    for (i = 1; i <= cells; i++) spans(cell[i], cell[i] ~ /^(`karctl [^`]*`(, )?)+$/ ? "n1" : "mention")
    if (!cells) spans($0, "mention")
}
