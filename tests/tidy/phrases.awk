# phrases.awk: prints the private phrases (the file PHRASES) in user-facing text: the string literals
# of C files, the code of the web UI without its comments, and all other files except `code spans`.
BEGIN {
    while ((getline row < PHRASES) > 0) {
        if (row ~ /^#/ || !(cut = index(row, " : ")))
            continue
        pattern[++n] = "[^a-z0-9_-](" substr(row, 1, cut - 1) ")[^a-z0-9_-]"
        term[n] = substr(row, cut + 3)
        any = any (n > 1 ? "|" : "") substr(row, 1, cut - 1)
    }
}

# The line without comments; with only_strings, just its string literals. Adjacent literals are joined.
function visible(line, only_strings,    text, token) {
    while (line != "") {
        if (in_comment) {
            if (!match(line, /\*\//))
                break
            in_comment = 0
            line = substr(line, RSTART + 2)
            continue
        }
        if (!match(line, /\/\*|\/\/|"([^"\\]|\\.)*"|'([^'\\]|\\.)'/))
            return text (only_strings ? (line ~ /[^ \t\\]/ ? "|" : "") : line)
        token = substr(line, RSTART, RLENGTH)
        between = substr(line, 1, RSTART - 1)
        text = text (only_strings ? (between ~ /[^ \t]/ ? "|" : "") : between)
        line = substr(line, RSTART + RLENGTH)
        if (token == "//")
            break
        in_comment = token == "/*"
        if (token ~ /^"/) # one without a space is a name, which is kept for compatibility
            text = text (token ~ / / ? substr(token, 2, length(token) - 2) : "|")
    }
    return text
}

FNR == 1 { in_comment = 0; previous = "" }

{
    if (FILENAME ~ /\.[ch]$/) {
        text = /^#include/ ? "|" : visible($0, 1)
        gsub(/\\n/, " ", text)
    } else {
        text = (FILENAME ~ /\.tsx?$/ ? visible($0, 0) : $0) " "
        if (FILENAME ~ /\.md$/)
            gsub(/`[^`]*`/, "|", text)
        sub(/^[ \t]+/, "", text)
    }
    text = tolower(text)
    joined = " " previous text " " # a phrase may continue from the line before
    for (i = joined ~ any ? 1 : n + 1; i <= n; i++)
        if (match(joined, pattern[i]) && RSTART + RLENGTH > length(previous) + 3)
            printf "%s:%d: \"%s\": write %s\n", FILENAME, FNR, substr(joined, RSTART + 1, RLENGTH - 2), term[i]
    previous = length(text) > 30 ? substr(text, length(text) - 30) : text
    sub(/^[a-z]*/, "", previous)
}
