# Shell options, constants and messages.

# "sh holdfast" starts another shell, or bash in POSIX mode.
[ -n "${BASH_VERSION:-}" ] || exec bash "$0" "$@"
set -euo pipefail +o posix

VERSION=0.1.0-SNAPSHOT
FEATURE_LEVEL=11
# shellcheck disable=SC2016 # "git archive" replaces the placeholder
BUILD_COMMIT='$Format:%H$'
SELF=holdfast
OUTPUT=text

# Exit codes other than 0, 1 and 2.
UNREACHABLE=69
NOT_ACQUIRED=75
NOTHING=75
LOST=76
DENIED=77

COMMANDS="status node locks who why deadlocks lock unlock session semaphores elections group queue schedule topic cache definitions events backup \
mirror restore keys certs audit doctor load regions verify context completion version help"

say() { printf '%s\n' "$*"; }
note() { printf '%s\n' "$*" >&2; }
fail() { note "holdfast: $*"; exit 1; }
misused() { note "holdfast: $*"; note "See: $SELF help"; exit 2; }
