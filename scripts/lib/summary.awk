# summary.awk: reads tests/needs and the records of results.awk, decides about each skipped section, and
# prints the counts last. Exits with 1 if a test failed, or a section runs in no suite.
#     EVERYTHING   all suites ran, so no section may be left to another one
#     LIST         a file for the sections that were left to another suite
BEGIN { FS = "\t" }

# The variants of a test share its sections.
function key_of(name, what) {
    sub(/\..*/, "", name)
    return name ": " what
}

function fail(key, why) {
    print "FAILED  " key ": runs in no suite: " why
    failed++
}

# "" if another suite can provide the need, or nothing can.
function objection(name, need) {
    if (!(need in provider))
        return "tests/needs does not list " need
    if (provider[need] == "vm" && name ~ /\.vm/)
        return "the VM lacks " description[need]
    if (provider[need] == "vm" && !((name, "needs-" need) in labels))
        return "add " need " to the line \"needs:\" of the test"
    if (provider[need] == "plain" && !((name, "plain") in labels))
        return "add the test to the suite plain"
    return ""
}

function decide(name, key, text,    needs, n, i, why, missing) {
    n = split(text, needs, " ")
    why = n ? "" : "the skip names no need of tests/needs"
    for (i = 1; i <= n && why == ""; i++) {
        why = objection(name, needs[i])
        if (why == "" && provider[needs[i]] == "machine")
            missing = missing (missing ? " and " : "") description[needs[i]]
    }
    if (why != "") {
        fail(key, why)
    } else if (decided[key]++) {
        return
    } else if (key in ran) {
        covered++
    } else if (missing) {
        print "skipped " key ": needs " missing
        skipped++
    } else if (EVERYTHING) {
        fail(key, "no variant of the test reached it")
    } else {
        left++
        if (LIST)
            print key ": needs " text >LIST
    }
}

NR == FNR {
    if (/^[a-z]/) {
        split($0, words, / +/)
        provider[words[1]] = words[2]
        sub(/^[^ ]+ +[^ ]+ +/, "")
        description[words[1]] = $0
    }
    next
}
$1 == "label" { labels[$2, $3] = 1 }
$1 == "test" { passed += $3 == "passed"; failed += $3 == "failed" }
$1 == "section" { ran[key_of($2, $3)] = 1 }
$1 == "skipped" { skips[++skips_n] = $0 }
$1 == "retry" { print $2 ": " $3 }

END {
    for (s = 1; s <= skips_n; s++) {
        split(skips[s], field, "\t")
        decide(field[2], key_of(field[2], field[3]), field[4])
    }
    if (covered)
        print covered " sections ran in another suite of this run, such as vm"
    if (left)
        print left " sections belong to suites outside this run; --long runs them" (LIST ? " (" LIST ")" : "")
    printf "%d passed, %d failed, %d skipped\n", passed, failed, skipped
    exit failed || !(passed + skipped)
}
