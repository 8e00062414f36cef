# Tables, sizes, times and confirmation prompts.

print_if_json() { # with -o json, prints the response and succeeds; otherwise fails
  [ "$OUTPUT" = json ] || return 1
  printf '%s' "$ANSWER"
}

# Prints the $PART-separated rows from standard input as an aligned table.
columns() { # headings...
  { (IFS=$PART; printf '%s\n' "$*"); cat; } | LC_ALL=C awk -F "$PART" '
    function width(s) { gsub(/[\200-\277]/, "", s); return length(s) } # in characters, not bytes
    { for (i = 1; i <= NF; i++) { cell[NR, i] = $i; if (width($i) > widest[i]) widest[i] = width($i) } fields[NR] = NF }
    END {
      for (row = 1; row <= NR; row++) {
        line = ""
        for (i = 1; i < fields[row]; i++) line = line sprintf("%s%" (widest[i] - width(cell[row, i]) + 2) "s", cell[row, i], "")
        line = line cell[row, fields[row]]
        sub(/ +$/, "", line)
        print line
      }
    }'
}

format_duration() { # milliseconds; sets TIME
  local seconds=$((${1:-0} / 1000))
  if [ "$seconds" -lt 120 ]; then TIME=$seconds's'
  elif [ "$seconds" -lt 7200 ]; then TIME=$((seconds / 60))m
  elif [ "$seconds" -lt 172800 ]; then TIME=$((seconds / 3600))h
  else TIME=$((seconds / 86400))d
  fi
}
