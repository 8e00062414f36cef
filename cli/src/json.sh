# Reading and writing JSON and URLs.

PART=$'\037'

# Reads JSON from standard input. A path is dot-separated: holders.0.owner. An asterisk selects all items of a list and
# joins their values with commas: holders.*.owner, rules.*
#
#   json values PATH...        prints a line for each path; it is empty if there is nothing, or null
#   json rows LIST FIELD...    prints a line for each item of a list, with $PART between the fields
#   json members               prints a line for each member of the outermost object: its name, and its value as JSON
#   json items                 prints a line for each string of the outermost list; printf %b restores its control characters
#
# Numbers keep their digits, and objects and lists are printed as JSON. Control characters become spaces, except in items,
# so that a value never spans lines and never moves the cursor of a terminal.
json() {
  LC_ALL=C awk '
    function code(hex,    i, n) { # of four hexadecimal digits
      for (i = 1; i <= 4; i++) n = n * 16 + index("0123456789abcdef", tolower(substr(hex, i, 1))) - 1
      return n
    }
    function utf8(n) {
      if (mode == "items" && (n < 32 || n == 92)) return sprintf("\\0%03o", n)
      if (mode != "items" && (n < 32 || n >= 127 && n < 160)) return " "
      if (n < 128 || !bytes) return sprintf("%c", n)
      if (n < 2048) return sprintf("%c%c", 192 + int(n / 64), 128 + n % 64)
      if (n < 65536) return sprintf("%c%c%c", 224 + int(n / 4096), 128 + int(n / 64) % 64, 128 + n % 64)
      return sprintf("%c%c%c%c", 240 + int(n / 262144), 128 + int(n / 4096) % 64, 128 + int(n / 64) % 64, 128 + n % 64)
    }
    function unescaped(s,    out, i, c, n) {
      while (i = index(s, "\\")) {
        out = out substr(s, 1, i - 1)
        c = substr(s, i + 1, 1)
        s = substr(s, i + 2)
        if (c == "u") {
          n = code(s)
          s = substr(s, 5)
          if (n >= 55296 && n < 56320 && s ~ /^\\u[dD][c-fC-F]/) {
            n = 65536 + (n - 55296) * 1024 + code(substr(s, 3)) - 56320
            s = substr(s, 7)
          } else if (n >= 55296 && n < 57344) n = 65533 # unpaired surrogate
          out = out utf8(n)
        } else if (mode == "items" && index("bfnrt\\", c)) out = out "\\" (c == "\\" ? "0134" : c)
        else out = out (index("bfnrt", c) ? " " : c)
      }
      return out s
    }
    function name() { return kind[depth] == "[" ? size[depth] - 1 : key[depth] }
    function enter(bracket) {
      if (kind[depth] == "[") {
        size[depth]++
        starred[depth + 1] = place[depth] "*" SUBSEP
      } else if (depth) starred[depth + 1] = starred[depth] key[depth] SUBSEP
      if (depth) place[depth + 1] = place[depth] name() SUBSEP
      depth++
      kind[depth] = bracket; size[depth] = 0; begin[depth] = position; named = bracket == "["
    }
    function leave(    text, at) {
      text = substr(input, begin[depth], position - begin[depth] + 1)
      gsub(/[\001-\037]/, " ", text)
      at = substr(place[depth], 1, length(place[depth]) - 1)
      value[at] = text
      items[at] = size[depth]
      if (mode == "members" && depth == 2) print at "\037" text
      depth--
    }
    function found(text, source,    at, star) { # a value that is neither an object nor a list
      if (kind[depth] == "[") {
        size[depth]++
        star = place[depth] "*"
      } else star = starred[depth] key[depth]
      at = place[depth] name()
      if (star in value) value[star] = value[star] "," text; else value[star] = text
      value[at] = text
      if (mode == "members" && depth == 1) print at "\037" source
      if (mode == "items" && depth == 1) print text
    }
    function between(s,    i, c) { # the text between two strings
      for (i = 1; i <= length(s); i++) {
        position++
        c = substr(s, i, 1)
        if (!index("{[]},: \t\r\n", c)) { literal = literal c; continue }
        if (literal != "") { found(literal == "null" ? "" : literal, literal); literal = "" }
        if (c == "{" || c == "[") enter(c)
        else if (c == "}" || c == "]") leave()
        else if (c == ",") named = kind[depth] == "["
        else if (c == ":") named = 1
      }
    }
    BEGIN {
      bytes = length(sprintf("%c%c", 195, 188)) == length("ü") # false if this awk counts characters in every locale
      mode = ARGV[1]
      for (i = 2; i < ARGC; i++) { wanted[i] = ARGV[i]; gsub(/[.]/, SUBSEP, wanted[i]) }
      last = ARGC - 1
      ARGC = 1
    }
    { input = input $0 " " } # not a line break, at which the awk of macOS would also split
    END {
      parts = split(input, part, "\"")
      for (p = 1; p <= parts; p++) {
        between(part[p])
        if (p == parts) break
        s = part[++p]
        while (p < parts && match(part[p], /\\+$/) && RLENGTH % 2) s = s "\"" part[++p]
        position += length(s) + 2
        if (mode != "items") gsub(/[\001-\037\177]|\302[\200-\237]/, " ", s)
        if (named) found(unescaped(s), "\"" s "\""); else key[depth] = unescaped(s)
      }
      if (mode == "values") for (i = 2; i <= last; i++) print value[wanted[i]]
      else if (mode == "rows") for (item = 0; item < items[wanted[2]]; item++) {
        line = ""
        for (i = 3; i <= last; i++) line = line (i > 3 ? "\037" : "") value[wanted[2] SUBSEP item SUBSEP wanted[i]]
        print line
      }
    }' "$@"
}

member() { # path; prints its value in ANSWER
  printf '%s' "$ANSWER" | json values "$1"
}

rows() { # list, fields...; prints a line for each item of the list in ANSWER
  printf '%s' "$ANSWER" | json rows "$@"
}

# Whether standard input is valid JSON. Each value is reduced to a mark, from the inside out, until one remains.
is_json() {
  LC_ALL=C awk '
    { text = text $0 "\n" }
    END {
      if (text ~ /[\001\002]/) exit 1
      gsub(/\\(["\\\/bfnrt]|u[0-9a-fA-F][0-9a-fA-F][0-9a-fA-F][0-9a-fA-F])/, "_", text)
      gsub(/"[^"\\\001-\037]*"/, "\001", text)
      gsub(/true|false|null|-?(0|[1-9][0-9]*)([.][0-9]+)?([eE][-+]?[0-9]+)?/, "\002", text)
      gsub(/[ \t\r\n]/, "", text)
      while (gsub(/\[([\001\002](,[\001\002])*)?\]|[{](\001:[\001\002](,\001:[\001\002])*)?[}]/, "\002", text)) continue
      exit text !~ /^[\001\002]$/
    }'
}

is_json_document() { # text; whether it is a valid object or array
  case $1 in '{'*'}' | '['*']') printf '%s' "$1" | is_json ;; *) return 1 ;; esac
}

# Indents compact JSON. Strings are copied unchanged.
indent_json() {
  LC_ALL=C awk -v RS='"' '
    function newline(    i) { printf "\n"; for (i = 0; i < depth; i++) printf "  " }
    NR > 1 { printf "\"" }
    quoted { printf "%s", $0; quoted = match($0, /\\+$/) && RLENGTH % 2; next }
    {
      for (at = 1; at <= length($0); at++) {
        c = substr($0, at, 1)
        if (substr($0, at, 2) == "{}") { printf "{}"; at++; continue }
        if (c == "}" || c == "]") { depth--; newline() }
        printf "%s", (c == ":" ? ": " : c)
        if (c == "{" || c == "[") depth++
        if (c == "{" || c == "[" || c == ",") newline()
      }
      quoted = 1
    }'
}

quote() { # text; prints it as a JSON string
  local text=$1 i c code
  text=${text//\\/\\\\}
  text=${text//\"/\\\"}
  case $text in
    *[[:cntrl:]]*)
      for ((i = 1; i < 32; i++)); do
        printf -v code '%03o' "$i"
        printf -v c '%b' "\\0$code"
        printf -v code '\\u%04x' "$i"
        text=${text//"$c"/$code}
      done
      ;;
  esac
  printf '"%s"' "$text"
}

encoded() { # text; prints it percent-encoded for a path or query
  local LC_ALL=C text=$1 url="" i c code
  for ((i = 0; i < ${#text}; i++)); do
    c=${text:i:1}
    case $c in
      [A-Za-z0-9._~-]) ;;
      *)
        printf -v code '%d' "'$c"
        printf -v c '%%%02X' "$((code & 255))"
        ;;
    esac
    url=$url$c
  done
  printf '%s' "$url"
}

decoded() { # percent-encoded text; prints it decoded
  printf '%b' "$(printf '%s' "$1" | sed 's/\\/%5C/g; s/%00//g; s/%/\\x/g')"
}
