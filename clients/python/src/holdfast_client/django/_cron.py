"""Finds the common mistakes in a cron expression for the system check, which sends no request.

The cluster interprets the expression, and checks the rest when a worker starts.
"""

import re
from typing import NamedTuple

_MACROS = ("@HOURLY", "@DAILY", "@WEEKLY", "@MONTHLY", "@YEARLY")


class _Field(NamedTuple):
    name: str
    low: int
    high: int
    words: str = ""


_FIELDS = (
    _Field("second", 0, 59),
    _Field("minute", 0, 59),
    _Field("hour", 0, 23),
    _Field("day of month", 1, 31, "L|W"),
    _Field("month", 1, 12, "JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC"),
    _Field("day of week", 0, 7, "MON|TUE|WED|THU|FRI|SAT|SUN|L"),
)


def checked_cron(text: str) -> str:
    if text.strip().upper() in _MACROS:
        return text
    values = text.upper().split()
    if len(values) not in (5, 6):
        raise ValueError("'cron' must have five fields, as in '30 2 * * *', or be a macro such as '@daily'")
    for field, value in zip(_FIELDS[-len(values) :], values, strict=True):
        numbers = [int(number) for number in re.findall(r"(?<![/\d])\d+", value)]  # without steps
        if re.search("[A-Z]", re.sub(field.words, "", value)) or not all(field.low <= n <= field.high for n in numbers):
            raise ValueError(f"the {field.name} in 'cron' must be from {field.low} to {field.high}, but is {value}")
    if any(int(first) > int(last) for first, last in re.findall(r"(\d+)-(\d+)", " ".join(values[:-1]))):
        raise ValueError("a range in 'cron' cannot wrap around; write 22-23,0-2 instead of 22-2")
    if not values[-3].startswith(("*", "?")) and not values[-1].startswith(("*", "?")):
        raise ValueError("'cron' restricts both the day of month and the day of week; replace one of them by *")
    return text
