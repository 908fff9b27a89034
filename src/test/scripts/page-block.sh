#!/bin/sh
# Prints the first code block of a Markdown page that contains a text, and fails if there is none.
# Usage: src/test/scripts/page-block.sh PAGE TEXT
exec awk -v text="$2" '
    !/^```/ { block = block $0 "\n"; next }
    inside && index(block, text) { printf "%s", block; found = 1; exit }
    { inside = !inside; block = "" }
    END { exit !found }' "$1"
