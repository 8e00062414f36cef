# Shell options, constants and messages.

set -euo pipefail

VERSION=0.1.0-SNAPSHOT
SELF=holdfast
OUTPUT=text

# Exit codes other than 0, 1 and 2.
UNREACHABLE=69
NOT_ACQUIRED=75
NOTHING=75
LOST=76
DENIED=77

COMMANDS="status locks who why lock unlock semaphores elections queue cache events backup mirror restore keys certs audit doctor \
verify context completion version help"

say() { printf '%s\n' "$*"; }
note() { printf '%s\n' "$*" >&2; }
fail() { note "holdfast: $*"; exit 1; }
misused() { note "holdfast: $*"; note "See: $SELF help"; exit 2; }
